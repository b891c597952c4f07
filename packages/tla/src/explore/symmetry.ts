// Symmetry reduction: states that differ only by a permutation of model values count as one.
import { FiniteSet } from "../value/finite-set.ts"
import type { ModelValue, Value } from "../value/value.ts"
import { FunctionLike, FunctionValue, ModelValue as ModelValueClass, SetValue } from "../value/value.ts"
import { elements } from "../value/runtime.ts"
import { permute } from "../value/permute.ts"
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { ValueTable } from "../value/value-table.ts"

type Permutation = ReadonlyMap<ModelValue, ModelValue>

/**
 * A permutation with a cache of its results. For the value with the number `id` in the `ValueTable`, `images[id >>> 1]` is the number of
 * the permuted value, or 0 if it is not computed yet.
 */
type CachedPermutation = { readonly permutation: Permutation; images: Int32Array }

const initialCacheSize = 1 << 12

/** The number of slots in the cache of `Choice` objects, a power of two. A new one replaces the old one in its slot. */
const choiceSlots = 1 << 12

/** The smallest image of a value, and the positions of the permutations that lead to it. */
type Choice = { readonly value: number; readonly least: number; readonly permutations: readonly number[] }

/** Maps equivalent states to one representative: the permuted state with the smallest value numbers, compared variable by variable. */
export class Symmetry {
  readonly #valueTable: ValueTable
  readonly #permutations: readonly CachedPermutation[]
  readonly #choices: (Choice | undefined)[] = Array.from({ length: choiceSlots })
  /** The order in which the variables of the current state are compared. */
  readonly #order: number[] = []
  readonly #sizes: number[] = []

  constructor(set: Value, valueTable: ValueTable, at: SourceLocation | null) {
    this.#valueTable = valueTable
    // The identity is one of the permutations.
    this.#permutations = [new Map<ModelValue, ModelValue>(), ...group(set, at)].map((permutation) => ({
      permutation,
      images: new Int32Array(initialCacheSize),
    }))
  }

  /**
   * Writes the representative of the state `row` into `key`. Compares the variables with the fewest parts first, because their images are
   * quick to compute, and leave few permutations for the large ones. Equivalent states have the same numbers of parts, and therefore the
   * same order.
   */
  canonical(row: Int32Array, key: Int32Array): void {
    let remaining: readonly number[] | null = null
    for (const variable of this.#orderOf(row)) {
      const value = row[variable]!
      // No permutation changes the value.
      if ((value & 1) === 0) {
        key[variable] = value
        continue
      }
      const { least, permutations }: Choice = remaining === null ? this.#firstChoice(value) : this.#choice(value, remaining)
      key[variable] = least
      remaining = permutations
    }
  }

  /** The indexes of the variables, sorted by the number of parts of their values. */
  #orderOf(row: Int32Array): readonly number[] {
    const order = this.#order
    const sizes = this.#sizes
    for (let i = 0; i < row.length; i++) {
      const size = partCount(this.#valueTable.decode(row[i]!))
      let at = i
      for (; at > 0 && sizes[at - 1]! > size; at--) {
        sizes[at] = sizes[at - 1]!
        order[at] = order[at - 1]!
      }
      sizes[at] = size
      order[at] = i
    }
    return order
  }

  /** The choice among all permutations. */
  #firstChoice(value: number): Choice {
    const slot = (value >>> 1) & (choiceSlots - 1)
    const known = this.#choices[slot]
    if (known?.value === value) return known
    const choice = this.#choice(
      value,
      this.#permutations.map((_, i) => i),
    )
    this.#choices[slot] = choice
    return choice
  }

  #choice(value: number, candidates: readonly number[]): Choice {
    let least = Infinity
    let permutations: number[] = []
    for (const candidate of candidates) {
      const image = this.#image(value, this.#permutations[candidate]!)
      if (image > least) continue
      if (image < least) {
        least = image
        permutations = []
      }
      permutations.push(candidate)
    }
    return { value, least, permutations }
  }

  /** True if a permutation changes the value. */
  changes(value: Value): boolean {
    const id = this.#valueTable.encode(value)
    return this.#permutations.some((permutation) => this.#image(id, permutation) !== id)
  }

  /** The number of the representative of a single value. The representative is the permuted value with the smallest number. */
  canonicalValue(id: number): number {
    return this.#permutations.reduce((least, permutation) => Math.min(least, this.#image(id, permutation)), id)
  }

  #image(id: number, cached: CachedPermutation): number {
    // Values with even numbers are small integers and booleans, which no permutation changes.
    if ((id & 1) === 0) return id
    const index = id >>> 1
    const known = index < cached.images.length ? cached.images[index]! : 0
    if (known !== 0) return known
    const result = this.#valueTable.encode(permute(this.#valueTable.decode(id), cached.permutation))
    while (index >= cached.images.length) cached.images = doubled(cached.images)
    cached.images[index] = result
    return result
  }
}

/** The number of parts of a value, without the parts of these parts. */
const partCount = (value: Value): number =>
  value instanceof FunctionValue ? value.values.length : value instanceof FiniteSet ? value.items.length : 0

const doubled = (numbers: Int32Array): Int32Array => {
  const larger = new Int32Array(numbers.length * 2)
  larger.set(numbers)
  return larger
}

/**
 * All products of the given permutations, without the identity. A SYMMETRY of two sets of model values lists only the permutations of each
 * set, so their products must be added.
 */
const group = (set: Value, at: SourceLocation | null): readonly Permutation[] => {
  if (!(set instanceof SetValue)) throw notPermutations(at)
  const generators = elements(set).map((value) => asPermutation(value, at))
  const found = new Map<string, Permutation>()
  const pending: Permutation[] = [new Map()]
  const seen = new Set<string>([textOf(new Map())])
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    for (const generator of generators) {
      const product = compose(next, generator)
      const text = textOf(product)
      if (seen.has(text)) continue
      seen.add(text)
      found.set(text, product)
      pending.push(product)
    }
  }
  return [...found.values()]
}

const asPermutation = (value: Value, at: SourceLocation | null): Permutation => {
  if (!(value instanceof FunctionLike)) throw notPermutations(at)
  const { domain, values } = value.force()
  const result = new Map<ModelValue, ModelValue>()
  domain.keys.forEach((key, i) => {
    const image = values[i]
    if (!(key instanceof ModelValueClass) || !(image instanceof ModelValueClass)) throw notPermutations(at)
    if (key !== image) result.set(key, image)
  })
  // In a permutation, each image occurs only once, and is itself a key.
  if (new Set(result.values()).size !== result.size || [...result.values()].some((image) => !result.has(image))) throw notPermutations(at)
  return result
}

const notPermutations = (at: SourceLocation | null): TlaError =>
  new TlaError(
    "config",
    "the SYMMETRY is not a set of permutations of model values",
    at,
    "Use Permutations(S) where S is a set of model values.",
  )

const compose = (first: Permutation, second: Permutation): Permutation => {
  const result = new Map<ModelValue, ModelValue>()
  for (const key of new Set([...first.keys(), ...second.keys()])) {
    const middle = first.get(key) ?? key
    const image = second.get(middle) ?? middle
    if (image !== key) result.set(key, image)
  }
  return result
}

const textOf = (permutation: Permutation): string =>
  [...permutation]
    .map(([from, to]) => `${from.name}>${to.name}`)
    .sort()
    .join(",")

// Domains of functions: sorted keys, which all functions over the same set share, and the lookup of a key.
import { ModelValue, StringValue } from "./atom.ts"
import { headerOf, kinds } from "./content-table.ts"
import { compare } from "./order.ts"
import { Interval, setFromSorted } from "./finite-set.ts"
import { FunctionValue, type SetValue, type Value } from "./shape.ts"

/** Up to this many strings or model values, a linear search is faster than a map. */
const scanLimit = 8

/** The domain of a function. All sequences of the same length share one domain object, in which `isSequence` is true. */
export class Domain {
  /** The keys in sorted order, without duplicates. */
  readonly keys: readonly Value[]
  readonly size: number
  /** True if the keys are `1..n`, and for the empty domain. */
  readonly isSequence: boolean
  /** True if there is at least one key, and all are strings. */
  readonly isRecord: boolean
  /** The first key if the keys are consecutive integers. Otherwise NaN, so that `key - low` is never an index. */
  readonly low: number
  /** The header of functions with this domain in the `ContentTable` of `owner`. That of a sequence is the same in all tables. */
  header = 0
  owner: object | null = null
  /**
   * For records: finds the index of a field in `keys` without a search. The index of the field `name` is probably `fieldTable[name.serial &
   * fieldMask]`; callers must compare the key at that index.
   */
  readonly fieldTable: readonly number[]
  readonly fieldMask: number
  /** The hash of the keys, computed at its first use. */
  keysHash: number | null = null
  private readonly atoms: boolean
  private readonly dense: boolean
  private map: Map<Value, number> | null = null
  private keySet: SetValue | null = null

  /** `keys` must be sorted and without duplicates. Use `domainOfKeys` instead, which shares the domains of sequences. */
  constructor(keys: readonly Value[], isSequence: boolean) {
    this.keys = keys
    this.size = keys.length
    this.isSequence = isSequence
    this.low = isSequence ? 1 : lowOf(keys)
    this.dense = !Number.isNaN(this.low)
    this.isRecord = keys.length > 0 && keys.every((key) => key instanceof StringValue)
    this.atoms = keys.length > 0 && keys.every((key) => key instanceof StringValue || key instanceof ModelValue)
    this.fieldTable = this.isRecord ? fieldTableOf(keys) : [0]
    this.fieldMask = this.fieldTable.length - 1
    if (isSequence) this.header = headerOf(kinds.sequence, keys.length)
  }

  /** The index of a key in `keys`; -1 if `keys` does not contain it. Can fail if the key cannot be compared with the keys of the domain. */
  indexOf(key: Value): number {
    if (typeof key === "number") {
      const index = key - this.low
      if (index >= 0 && index < this.size) return index
      if (this.dense || this.atoms) return -1
    } else if (this.atoms) {
      const keys = this.keys
      if (keys.length > scanLimit) return this.mapped(key)
      for (let i = 0; i < keys.length; i += 1) if (keys[i] === key) return i
      return -1
    } else if (this.dense) return -1
    return this.search(key)
  }

  private mapped(key: Value): number {
    if (this.map === null) {
      const map = new Map<Value, number>()
      this.keys.forEach((item, index) => map.set(item, index))
      this.map = map
    }
    return this.map.get(key) ?? -1
  }

  private search(key: Value): number {
    const keys = this.keys
    let low = 0
    let high = keys.length
    while (low < high) {
      const middle = (low + high) >> 1
      const order = compare(key, keys[middle]!)
      if (order === 0) return middle
      if (order < 0) high = middle
      else low = middle + 1
    }
    return -1
  }

  /** The keys as a set (DOMAIN). */
  get set(): SetValue {
    if (this.keySet === null) {
      const set = this.isSequence ? new Interval(1, this.size) : setFromSorted(this.keys)
      if (set.domain === null) set.domain = this
      this.keySet = set
    }
    return this.keySet
  }
}

/** The maximum size of a `fieldTable`. If fields collide in a table of this size, some of them are found by a search. */
const fieldTableMax = 256

/** Creates the smallest `fieldTable` without collisions, or one of the maximum size. The size is a power of two. */
const fieldTableOf = (keys: readonly Value[]): readonly number[] => {
  for (let length = 1; ; length *= 2) {
    const fieldTable = Array.from({ length }, () => -1)
    let shared = false
    for (const [index, key] of keys.entries()) {
      if (!(key instanceof StringValue)) continue
      const slot = key.serial & (length - 1)
      if (fieldTable[slot] !== -1) shared = true
      fieldTable[slot] = index
    }
    if (!shared || length === fieldTableMax) return fieldTable.map((index) => Math.max(index, 0))
  }
}

const lowOf = (keys: readonly Value[]): number => {
  const first = keys[0]
  if (typeof first !== "number") return Number.NaN
  return keys.every((key, index) => key === first + index) ? first : Number.NaN
}

/** The domains of short sequences, by length. Those of long sequences are stored separately, so that this array stays dense. */
const shortSequences: Domain[] = []
const longSequences = new Map<number, Domain>()
const shortLimit = 64

const newSequenceDomain = (length: number) =>
  new Domain(
    Array.from({ length }, (_, index) => index + 1),
    true,
  )

for (let length = 0; length <= shortLimit; length += 1) shortSequences.push(newSequenceDomain(length))

/** The domain `1..length`. */
export const sequenceDomain = (length: number): Domain => {
  if (length <= shortLimit) return shortSequences[length]!
  let domain = longSequences.get(length)
  if (domain === undefined) {
    domain = newSequenceDomain(length)
    longSequences.set(length, domain)
  }
  return domain
}

/** The domain with these keys, which must be sorted and without duplicates. */
export const domainOfKeys = (keys: readonly Value[]): Domain =>
  keys.every((key, index) => key === index + 1) ? sequenceDomain(keys.length) : new Domain(keys, false)

/** The domain of functions over a set, which is stored with the set. Fails if the set cannot be enumerated. */
export const domainOfSet = (set: SetValue): Domain => (set.domain ??= domainOfKeys(set.elements()))

/**
 * The domain of records with these field names, which can be given in any order. The domain stores them in sorted order, and `indexOf`
 * returns the position of a name in this order.
 */
export const recordDomain = (names: readonly StringValue[]): Domain => domainOfKeys(names.toSorted(compare))

/** The function that maps `domain.keys[i]` to `values[i]`. Takes ownership of the array. */
export const makeFunction = (domain: Domain, values: readonly Value[]): FunctionValue => new FunctionValue(domain, values)

/** `<< >>` */
export const emptyTuple = new FunctionValue(sequenceDomain(0), [])

/** The tuple or sequence of these values. Takes ownership of the array. */
export const makeTuple = (values: readonly Value[]): FunctionValue =>
  values.length === 0 ? emptyTuple : new FunctionValue(sequenceDomain(values.length), values)

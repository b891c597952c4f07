// Sets that are described by their parts and enumerated on demand: SUBSET S, [S -> T], [a : S], S \X T.
import { ModelValue, StringValue } from "./atom.ts"
import { type Domain, domainOfSet, makeFunction, sequenceDomain } from "./domain.ts"
import { EvaluationFailure } from "./failure.ts"
import { emptySet, FiniteSet, hasElements, isEmpty, isTooLarge, refuseTooMany } from "./finite-set.ts"
import { kindName } from "./order.ts"
import { CachingSet } from "./caching-set.ts"
import { FunctionLike, type FunctionValue, SetValue, type Value } from "./shape.ts"
import { toText } from "./text.ts"

const refused = (value: Value, set: SetValue): false => {
  if (value instanceof ModelValue && value.type === null) return false
  throw new EvaluationFailure(`Attempted to check if ${kindName(value)} ${toText(value)} is an element of ${set.symbolicText(toText)}.`)
}

const maximumSize = 2147483647

const checkedSize = (size: number, set: SetValue): number => {
  if (size <= maximumSize) return size
  throw new EvaluationFailure(`Overflow when computing the number of elements in ${set.symbolicText(toText)}.`)
}

const productSize = (parts: readonly SetValue[], set: SetValue): number =>
  parts.some(isEmpty) ? 0 : parts.reduce((size, part) => checkedSize(size * part.size, set), 1)

/** The elements of the parts of a product. If one part is empty, the others can be infinite. */
const elementsOfParts = (parts: readonly SetValue[]): readonly (readonly Value[])[] =>
  parts.some(isEmpty) ? [[]] : parts.map((part) => part.elements())

/** Up to this size, a set stores its elements when they are first needed. */
const storedSize = 1_000_000
/** The number of elements that a larger set creates at once. */
const portionSize = 4096

/** A set that creates its elements from those of its parts. */
abstract class ComposedSet extends CachingSet {
  /** Creates the elements in sorted order, in lists of up to `length` elements. */
  protected abstract create(length: number): Iterable<readonly Value[]>

  protected enumerate() {
    refuseTooMany(this.size, this)
    return [...this.create(Infinity)][0] ?? []
  }

  override portions(): Iterable<readonly Value[]> {
    return !isTooLarge(this) && this.size <= storedSize
      ? super.portions()
      : { [Symbol.iterator]: () => this.create(portionSize)[Symbol.iterator]() }
  }
}

/** All combinations of one element from each part. The last part varies fastest, which is the sorted order of tuples and records. */
function* combinations(parts: readonly (readonly Value[])[], make: (values: Value[]) => Value, length: number): Iterable<readonly Value[]> {
  if (parts.some((part) => part.length === 0)) return
  let result: Value[] = []
  const indexes = parts.map(() => 0)
  for (;;) {
    result.push(make(indexes.map((at, index) => parts[index]![at]!)))
    let index = parts.length - 1
    while (index >= 0 && (indexes[index]! += 1) === parts[index]!.length) {
      indexes[index] = 0
      index -= 1
    }
    if (index < 0) break
    if (result.length === length) {
      yield result
      result = []
    }
  }
  yield result
}

/** All subsets, the small ones first. */
function* subsets(items: readonly Value[], length: number): Iterable<readonly Value[]> {
  let result: Value[] = [emptySet]
  for (let size = 1; size <= items.length; size += 1) {
    const indexes = Array.from({ length: size }, (_, index) => index)
    for (;;) {
      if (result.length === length) {
        yield result
        result = []
      }
      result.push(new FiniteSet(indexes.map((index) => items[index]!)))
      let last = size - 1
      while (last >= 0 && indexes[last] === items.length - size + last) last -= 1
      if (last < 0) break
      indexes[last]! += 1
      for (let index = last + 1; index < size; index += 1) indexes[index] = indexes[index - 1]! + 1
    }
  }
  yield result
}

/** `SUBSET base` */
export class PowerSet extends ComposedSet {
  readonly base: SetValue

  constructor(base: SetValue) {
    super()
    this.base = base
  }

  protected accepts(value: Value): boolean {
    if (value instanceof SetValue) return value.elements().every((item) => this.base.has(item))
    throw new EvaluationFailure(`Attempted to check if ${kindName(value)} ${toText(value)} is an element of ${this.symbolicText(toText)}.`)
  }

  get isFinite(): boolean {
    return this.base.isFinite
  }

  override get isInfinite(): boolean {
    return this.base.isInfinite
  }

  override get hasElementsByParts(): boolean {
    return true
  }

  get size(): number {
    const size = this.base.size
    return checkedSize(size >= 31 ? maximumSize + 1 : 2 ** size, this)
  }

  protected create(length: number) {
    return subsets(this.base.elements(), length)
  }

  symbolicText(text: (value: Value) => string) {
    return `SUBSET ${text(this.base)}`
  }

  override equalsWithoutEnumeration(other: SetValue, equal: (a: Value, b: Value) => boolean) {
    return other instanceof PowerSet ? equal(this.base, other.base) : undefined
  }
}

/** `[from -> to]` */
export class FunctionSet extends ComposedSet {
  readonly from: SetValue
  readonly to: SetValue

  constructor(from: SetValue, to: SetValue) {
    super()
    this.from = from
    this.to = to
  }

  protected accepts(value: Value): boolean {
    if (!(value instanceof FunctionLike)) return refused(value, this)
    const concrete = value.force()
    if (!this.hasDomain(concrete.domain)) return false
    const values = concrete.values
    for (let i = 0; i < values.length; i += 1) if (!this.to.has(values[i]!)) return false
    return true
  }

  private hasDomain(domain: Domain): boolean {
    const from = this.from
    if (!from.isFinite) {
      if (from.isInfinite || !domain.keys.every((key) => from.has(key))) return false
      throw new EvaluationFailure(`Attempted to check if a function has the domain ${toText(from)}, which is not known to be finite.`)
    }
    if (from.size !== domain.size) return false
    const expected = domainOfSet(from)
    return expected === domain || domain.keys.every((key) => from.has(key))
  }

  get isFinite(): boolean {
    return (this.from.isFinite && this.to.isFinite) || isEmpty(this.from)
  }

  override get isInfinite(): boolean {
    return (this.to.isInfinite && hasElements(this.from)) || (this.from.isInfinite && this.to.isFinite && this.to.size > 1)
  }

  override get hasElementsByParts(): boolean {
    return hasElements(this.to)
  }

  get size(): number {
    return isEmpty(this.from) ? 1 : checkedSize(this.to.size ** this.from.size, this)
  }

  protected create(length: number) {
    const domain = domainOfSet(this.from)
    const range = domain.size === 0 ? [] : this.to.elements()
    return combinations(
      domain.keys.map(() => range),
      (values) => makeFunction(domain, values),
      length,
    )
  }

  symbolicText(text: (value: Value) => string) {
    return `[${text(this.from)} -> ${text(this.to)}]`
  }

  override equalsWithoutEnumeration(other: SetValue, equal: (a: Value, b: Value) => boolean) {
    if (!(other instanceof FunctionSet)) return undefined
    const isSameDomain = equal(this.from, other.from)
    if (isSameDomain && equal(this.to, other.to)) return true
    // Different parts can give the same set: `[{} -> T]` contains only the empty function, and any other `[S -> {}]` is empty.
    if (isSameDomain) return isEmpty(this.from) ? true : hasElements(this.from) ? false : undefined
    return hasElements(this.to) || hasElements(other.to) ? false : undefined
  }
}

/** Compares two products, or two record sets. They are equal if both are empty, or if `sameShape` is true and all parts are equal. */
const partsEqual = (
  left: readonly SetValue[],
  right: readonly SetValue[],
  sameShape: boolean,
  equal: (a: Value, b: Value) => boolean,
): boolean | undefined => {
  if (left.some(isEmpty) && right.some(isEmpty)) return true
  const isOneEmpty = left.some(isEmpty) || right.some(isEmpty)
  if (!isOneEmpty && sameShape && left.every((part, index) => equal(part, right[index]!))) return true
  return left.every(hasElements) || right.every(hasElements) ? false : undefined
}

/** `[a : A, b : B]`; `parts[i]` belongs to the field `fields.keys[i]`. */
export class RecordSet extends ComposedSet {
  readonly fields: Domain
  readonly parts: readonly SetValue[]

  constructor(fields: Domain, parts: readonly SetValue[]) {
    super()
    this.fields = fields
    this.parts = parts
  }

  protected accepts(value: Value): boolean {
    if (!(value instanceof FunctionLike)) return refused(value, this)
    const concrete = value.force()
    const { domain, values } = concrete
    if (!domain.isRecord && values.length > 0) return refused(value, this)
    const parts = this.parts
    if (parts.length !== values.length) return false
    const same = domain === this.fields
    for (let i = 0; i < parts.length; i += 1) {
      if (!same && domain.keys[i] !== this.fields.keys[i]) return false
      if (!parts[i]!.has(values[i]!)) return false
    }
    return true
  }

  get isFinite(): boolean {
    return this.parts.every((part) => part.isFinite) || this.parts.some(isEmpty)
  }

  override get isInfinite(): boolean {
    return this.parts.some((part) => part.isInfinite) && this.parts.every(hasElements)
  }

  override get hasElementsByParts(): boolean {
    return this.parts.every(hasElements)
  }

  get size(): number {
    return productSize(this.parts, this)
  }

  protected create(length: number) {
    return combinations(elementsOfParts(this.parts), (values) => makeFunction(this.fields, values), length)
  }

  symbolicText(text: (value: Value) => string) {
    const names = this.fields.keys.map((key) => (key instanceof StringValue ? key.text : text(key)))
    return `[${this.parts.map((part, index) => `${names[index]}: ${text(part)}`).join(", ")}]`
  }

  override equalsWithoutEnumeration(other: SetValue, equal: (a: Value, b: Value) => boolean) {
    if (!(other instanceof RecordSet)) return undefined
    const names = other.fields.keys
    const sameFields =
      this.fields === other.fields || (this.fields.size === names.length && this.fields.keys.every((key, index) => key === names[index]))
    return partsEqual(this.parts, other.parts, sameFields, equal)
  }
}

/** `A \X B \X C` */
export class ProductSet extends ComposedSet {
  readonly parts: readonly SetValue[]

  constructor(parts: readonly SetValue[]) {
    super()
    this.parts = parts
  }

  protected accepts(value: Value): boolean {
    if (!(value instanceof FunctionLike)) return refused(value, this)
    const concrete: FunctionValue = value.force()
    const { domain, values } = concrete
    if (!domain.isSequence) return domain.keys.every((key) => typeof key === "number") ? false : refused(value, this)
    return values.length === this.parts.length && this.parts.every((part, index) => part.has(values[index]!))
  }

  get isFinite(): boolean {
    return this.parts.every((part) => part.isFinite) || this.parts.some(isEmpty)
  }

  override get isInfinite(): boolean {
    return this.parts.some((part) => part.isInfinite) && this.parts.every(hasElements)
  }

  override get hasElementsByParts(): boolean {
    return this.parts.every(hasElements)
  }

  get size(): number {
    return productSize(this.parts, this)
  }

  protected create(length: number) {
    const domain = sequenceDomain(this.parts.length)
    return combinations(elementsOfParts(this.parts), (values) => makeFunction(domain, values), length)
  }

  symbolicText(text: (value: Value) => string) {
    return `(${this.parts.map(text).join(" \\X ")})`
  }

  override equalsWithoutEnumeration(other: SetValue, equal: (a: Value, b: Value) => boolean) {
    if (!(other instanceof ProductSet)) return undefined
    return partsEqual(this.parts, other.parts, this.parts.length === other.parts.length, equal)
  }
}

// Unions, intersections and differences of symbolic sets such as `SUBSET S`, and filters of infinite sets. Their elements are computed only
// when they are needed.
import { EvaluationFailure } from "./failure.ts"
import { elementLimit, isTooLarge, refuseTooMany } from "./finite-set.ts"
import { compare } from "./order.ts"
import { CachingSet } from "./caching-set.ts"
import { type SetValue, type Value } from "./shape.ts"
import { toText } from "./text.ts"

/** Merges two sorted lists without duplicates. Fails if elements cannot be compared. */
export const merged = (left: readonly Value[], right: readonly Value[]): Value[] => {
  const result: Value[] = []
  let i = 0
  let j = 0
  while (i < left.length && j < right.length) {
    const x = left[i]!
    const y = right[j]!
    const order = compare(x, y)
    result.push(order <= 0 ? x : y)
    if (order <= 0) i += 1
    if (order >= 0) j += 1
  }
  while (i < left.length) result.push(left[i++]!)
  while (j < right.length) result.push(right[j++]!)
  return result
}

abstract class CombinedSet extends CachingSet {
  readonly left: SetValue
  readonly right: SetValue

  constructor(left: SetValue, right: SetValue) {
    super()
    this.left = left
    this.right = right
  }

  protected abstract readonly symbol: string

  get size(): number {
    return this.elements().length
  }

  symbolicText(text: (value: Value) => string) {
    return `${text(this.left)} ${this.symbol} ${text(this.right)}`
  }

  /** The elements of `left` or `right`. Fails if that set is infinite. */
  protected finite(part: SetValue): readonly Value[] {
    if (!part.isFinite) {
      throw new EvaluationFailure(`Attempted to enumerate the set ${this.symbolicText(toText)}, which is not known to be finite.`)
    }
    return part.elements()
  }
}

/** `left \cup right` */
export class LazyUnion extends CombinedSet {
  protected readonly symbol = "\\cup"

  protected accepts(value: Value): boolean {
    return this.left.has(value) || this.right.has(value)
  }

  get isFinite(): boolean {
    return this.left.isFinite && this.right.isFinite
  }

  override get isInfinite(): boolean {
    return this.left.isInfinite || this.right.isInfinite
  }

  protected enumerate() {
    if (this.isFinite) refuseTooMany(Math.max(this.left.size, this.right.size), this)
    return merged(this.finite(this.left), this.finite(this.right))
  }
}

/** `left \cap right` */
export class LazyIntersection extends CombinedSet {
  protected readonly symbol = "\\cap"

  protected accepts(value: Value): boolean {
    return this.left.has(value) && this.right.has(value)
  }

  get isFinite(): boolean {
    return this.left.isFinite || this.right.isFinite
  }

  protected enumerate() {
    // Like TLC, enumerates the left set if possible. Comparing elements of different kinds fails, so the result can depend on which set is
    // enumerated.
    const usesRight = this.right.isFinite && (!this.left.isFinite || isTooLarge(this.left))
    const [listed, other] = usesRight ? [this.right, this.left] : [this.left, this.right]
    return this.finite(listed).filter((item) => other.has(item))
  }
}

/** `left \ right` */
export class LazyDifference extends CombinedSet {
  protected readonly symbol = "\\"

  protected accepts(value: Value): boolean {
    return this.left.has(value) && !this.right.has(value)
  }

  get isFinite(): boolean {
    return this.left.isFinite
  }

  override get isInfinite(): boolean {
    return this.left.isInfinite && this.right.isFinite
  }

  protected enumerate() {
    return this.finite(this.left).filter((item) => !this.right.has(item))
  }
}

/** `{x \in base : satisfies(x)}` for a base that is not listed, such as `Nat` or `SUBSET S`. */
export class FilteredSet extends CachingSet {
  readonly base: SetValue
  private readonly satisfies: (value: Value) => boolean

  constructor(base: SetValue, satisfies: (value: Value) => boolean) {
    super()
    this.base = base
    this.satisfies = satisfies
  }

  protected accepts(value: Value): boolean {
    return this.base.has(value) && this.satisfies(value)
  }

  get isFinite(): boolean {
    return this.base.isFinite
  }

  get size(): number {
    return this.elements().length
  }

  protected enumerate() {
    const result: Value[] = []
    // Fails immediately if the base has so many elements that the loop would not end.
    if (this.base.isFinite) void this.base.size
    for (const portion of this.base.portions()) {
      for (const item of portion) if (this.satisfies(item)) result.push(item)
      if (result.length > elementLimit) refuseTooMany(this.base.size, this.base)
    }
    return result
  }

  symbolicText(text: (value: Value) => string) {
    return `{x \\in ${text(this.base)} : ...}`
  }
}

// The type of values, and the base classes of functions and sets. A function has a domain, and a domain consists of values, so the
// modules of these classes import each other's types.
import type { ModelValue, StringValue } from "./atom.ts"
import type { Domain } from "./domain.ts"
import type { LazyFunction } from "./lazy-function.ts"

/** A TLA+ value. Immutable. Integers have 32 bits and are never -0. */
export type Value = number | boolean | StringValue | ModelValue | FunctionValue | LazyFunction | SetValue

/**
 * The base class of enumerated and lazy functions. With it, modules such as `text.ts` can handle any function without importing
 * `lazy-function.ts`.
 */
export abstract class FunctionLike {
  /** The function with all its values. Fails if the domain is infinite. */
  abstract force(): FunctionValue
}

/**
 * A function, record, tuple or sequence. In TLA+ these are one kind of value, and differ only by their domain. `values[i]`
 * belongs to `domain.keys[i]`.
 */
export class FunctionValue extends FunctionLike {
  /** The value's number in the value table; 0 until it is interned. */
  id = 0
  readonly domain: Domain
  /** Replaced by an equal array when the value is interned. Never modified otherwise. */
  values: readonly Value[]

  constructor(domain: Domain, values: readonly Value[]) {
    super()
    this.domain = domain
    this.values = values
  }

  force(): FunctionValue {
    return this
  }
}

/** A set in any representation. */
export abstract class SetValue {
  /** The value's number in the value table; 0 until it is interned. Only enumerated sets are interned. */
  id = 0
  /** The domain of functions over this set, created at its first use. */
  domain: Domain | null = null
  /** True if the value is an element. Fails for comparisons that TLC refuses. */
  abstract has(value: Value): boolean
  /** True if the set is known to be finite. */
  abstract get isFinite(): boolean
  /** True if the set is known to be infinite. For a set such as `{n \in Nat : P(n)}`, neither is known. */
  get isInfinite(): boolean {
    return false
  }

  /** True if the parts of this set show that it has an element. Its size can be too large to compute. */
  get hasElementsByParts(): boolean {
    return false
  }
  /** The number of elements. Fails if the set is infinite, or if the number exceeds 32 bits. */
  abstract get size(): number
  /** All elements in sorted order. Fails if the set is infinite or too large. */
  abstract elements(): readonly Value[]
  /** All elements in sorted order, as one or several lists. A set that is too large for `elements` creates one list after the other. */
  portions(): Iterable<readonly Value[]> {
    return [this.elements()]
  }
  /** The elements in sorted order if they are already computed, and null otherwise. */
  abstract get listed(): readonly Value[] | null

  /** The text of the set without an enumeration of its elements, such as `SUBSET S`. Used for infinite and large sets. */
  abstract symbolicText(text: (value: Value) => string): string

  /**
   * The text of the set in TLC's notation; the argument formats its parts. An infinite set, or a set of more than 2000 elements (TLC's
   * limit for printing), has the symbolic text.
   */
  text(text: (value: Value) => string): string {
    if (!this.isFinite || this.size > 2000) return this.symbolicText(text)
    return `{${this.elements().map(text).join(", ")}}`
  }

  /** Tests if this set equals another set, without an enumeration of their elements. Returns undefined if that is not possible. */
  equalsWithoutEnumeration(_other: SetValue, _equal: (a: Value, b: Value) => boolean): boolean | undefined {
    return undefined
  }
}

/** A set whose elements are computed at their first use. */
export abstract class ExpandableSet extends SetValue {
  private enumerated: readonly Value[] | null = null

  /** Computes the elements in sorted order. Fails if the set is infinite or too large. */
  protected abstract enumerate(): readonly Value[]

  elements(): readonly Value[] {
    return (this.enumerated ??= this.enumerate())
  }

  get listed(): readonly Value[] | null {
    return this.enumerated
  }
}

// Infinite sets: Nat, Int, STRING, TLC's Any, and the sequences over a set. They can test membership, but cannot list their elements.
import { ModelValue, StringValue } from "./atom.ts"
import { EvaluationFailure } from "./failure.ts"
import { hasElements } from "./finite-set.ts"
import { kindName } from "./order.ts"
import { ExpandableSet, FunctionLike, type SetValue, type Value } from "./shape.ts"
import { toText } from "./text.ts"

/** The result of a membership test for a value of another kind: false for an untyped model value, and an error for any other value. */
const refused = (value: Value, set: SetValue): false => {
  if (value instanceof ModelValue && value.type === null) return false
  throw new EvaluationFailure(`Attempted to check if ${kindName(value)} ${toText(value)} is an element of ${set.symbolicText(toText)}.`)
}

abstract class InfiniteSet extends ExpandableSet {
  get isFinite(): boolean {
    return false
  }

  override get isInfinite(): boolean {
    return true
  }

  get size(): number {
    throw new EvaluationFailure(`Attempted to compute the number of elements of the infinite set ${this.symbolicText(toText)}.`)
  }

  protected enumerate(): readonly Value[] {
    throw new EvaluationFailure(`Attempted to enumerate the infinite set ${this.symbolicText(toText)}.`)
  }

  abstract override symbolicText(text: (value: Value) => string): string

  /**
   * An infinite set equals itself, and Nat and Int differ. `SequenceSet` compares the ranges of two sets of sequences. As in TLC, other
   * equality tests of these sets fail.
   */
  override equalsWithoutEnumeration(other: SetValue, _equal: (a: Value, b: Value) => boolean): boolean | undefined {
    if (this === other) return true
    return (this instanceof NatSet || this instanceof IntSet) && (other instanceof NatSet || other instanceof IntSet) ? false : undefined
  }
}

/** Nat */
export class NatSet extends InfiniteSet {
  has(value: Value): boolean {
    return typeof value === "number" ? value >= 0 : refused(value, this)
  }

  symbolicText() {
    return "Nat"
  }
}

/** Int */
export class IntSet extends InfiniteSet {
  has(value: Value): boolean {
    return typeof value === "number" ? true : refused(value, this)
  }

  symbolicText() {
    return "Int"
  }
}

/** STRING */
export class StringSet extends InfiniteSet {
  has(value: Value): boolean {
    return value instanceof StringValue ? true : refused(value, this)
  }

  symbolicText() {
    return "STRING"
  }
}

/** TLC's `Any`, which contains every value. */
export class AnySet extends InfiniteSet {
  has(): boolean {
    return true
  }

  symbolicText() {
    return "ANY"
  }
}

/** `Seq(range)` */
export class SequenceSet extends InfiniteSet {
  readonly range: SetValue

  constructor(range: SetValue) {
    super()
    this.range = range
  }

  /** `Seq({})` contains only the empty sequence. */
  override get isInfinite(): boolean {
    return hasElements(this.range)
  }

  has(value: Value): boolean {
    if (!(value instanceof FunctionLike)) return refused(value, this)
    const concrete = value.force()
    if (!concrete.domain.isSequence) return refused(value, this)
    return concrete.values.every((item) => this.range.has(item))
  }

  symbolicText(text: (value: Value) => string) {
    return `Seq(${text(this.range)})`
  }

  override equalsWithoutEnumeration(other: SetValue, equal: (a: Value, b: Value) => boolean) {
    return other instanceof SequenceSet ? equal(this.range, other.range) : undefined
  }
}

export const NAT = new NatSet()
export const INT = new IntSet()
export const STRING = new StringSet()
export const ANY = new AnySet()

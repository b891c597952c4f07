// Sets with an expensive membership test that is often repeated for the same values, as in type invariants.
import { ExpandableSet, FunctionValue, SetValue, type Value } from "./shape.ts"

/** The size of the cache, a power of two. A new value replaces the old one in its slot. */
const slotCount = 1 << 11

/** The number of successful membership tests before a set gets a cache. Most symbolic sets are tested only once. */
const testsBeforeCache = 64

/** A set that caches its members. Only interned values are cached, because only these occur again as the same object. */
export abstract class CachingSet extends ExpandableSet {
  private tests = 0
  private members: (Value | null)[] | null = null

  /** The membership test. It must depend only on the value. */
  protected abstract accepts(value: Value): boolean

  has(value: Value): boolean {
    if (!(value instanceof FunctionValue || value instanceof SetValue) || value.id === 0) return this.accepts(value)
    const slot = (value.id >>> 1) & (slotCount - 1)
    const members = this.members
    if (members !== null && members[slot] === value) return true
    if (!this.accepts(value)) return false
    if (members !== null) members[slot] = value
    else if ((this.tests += 1) === testsBeforeCache) this.members = Array.from({ length: slotCount }, () => null)
    return true
  }
}

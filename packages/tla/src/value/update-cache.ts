// Finds the results of earlier function updates. Most steps of a search repeat an update that an earlier step has made.
import { ModelValue, StringValue } from "./atom.ts"
import { FiniteSet } from "./finite-set.ts"
import { updated } from "./function-operations.ts"
import { mix } from "./hash.ts"
import { FunctionValue, type Value } from "./shape.ts"
import type { ValueTable } from "./value-table.ts"

/** The number of slots, a power of two. A new entry replaces the old one in its slot, so that the memory is limited. */
const slotCount = 1 << 14

/** The length of a slot: the numbers of the function, of the new value and of the result, and the index of the key. */
const slotWidth = 4

/** A function with the arguments and the result of `updated`. */
export type StoredUpdate = typeof updated

/**
 * Like `updated`, for functions that become part of a state. Such functions get a number in any case. If the old function has one, the
 * result is the interned object, which needs no memory and no further comparison.
 */
export const cachedUpdates = (table: ValueTable): StoredUpdate => {
  const slots = new Int32Array(slotCount * slotWidth)
  table.onRenumbered(() => slots.fill(0))
  return (target, index, value) => {
    const from = table.knownNumber(target)
    const to = table.knownNumber(value) ?? (isEnumerated(value) ? table.encode(value) : null)
    if (from === null || to === null) return updated(target, index, value)
    const at = (mix(mix(from, index), to) & (slotCount - 1)) * slotWidth
    if (slots[at] === from && slots[at + 1] === to && slots[at + 2] === index) return functionOf(table.decode(slots[at + 3]!))
    const result = table.updated(target, from, index, value, to)
    slots[at] = from
    slots[at + 1] = to
    slots[at + 2] = index
    slots[at + 3] = result.id
    return result
  }
}

/** True if the value contains no lazy function and no symbolic set. Their evaluation could fail, or read variables that have no value yet. */
const isEnumerated = (value: Value): boolean => {
  if (typeof value !== "object" || value.id !== 0) return true
  const parts = value instanceof FunctionValue ? value.values : value instanceof FiniteSet ? value.items : null
  if (parts === null) return value instanceof StringValue || value instanceof ModelValue
  for (let i = 0; i < parts.length; i += 1) if (!isEnumerated(parts[i]!)) return false
  return true
}

const functionOf = (value: Value): FunctionValue => {
  if (value instanceof FunctionValue) return value
  throw new TypeError("an updated function is not a function")
}

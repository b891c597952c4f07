// A hash of values that depends only on their content, for caches that also contain values that are not interned.
import { ModelValue, StringValue } from "./atom.ts"
import { FunctionLike, type Value } from "./shape.ts"

/** Adds a 32-bit number to a hash. */
export const mix = (hash: number, value: number): number => {
  const mixed = Math.imul(hash ^ value, 0x9e3779b1)
  return mixed ^ (mixed >>> 15)
}

/** The hash of a value. Equal values have equal hashes. Enumerates lazy sets and functions, and fails if they cannot be enumerated. */
export const hashOf = (value: Value): number => {
  if (typeof value === "number") return mix(1, value)
  if (typeof value === "boolean") return value ? 3 : 5
  if (value instanceof StringValue || value instanceof ModelValue) return mix(7, value.serial)
  if (value instanceof FunctionLike) {
    const concrete = value.force()
    const { domain } = concrete
    return hashAll((domain.keysHash ??= hashAll(11, domain.keys)), concrete.values)
  }
  return hashAll(13, value.elements())
}

const hashAll = (seed: number, values: readonly Value[]): number => {
  let hash = seed
  for (let i = 0; i < values.length; i += 1) hash = mix(hash, hashOf(values[i]!))
  return hash
}

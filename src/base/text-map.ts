/**
 * A map whose keys can be very long. V8 hashes only the length of such a string, so a plain map would compare a key with all others of
 * the same length.
 */

/** The length up to which V8 hashes the characters. */
const hashedLength = 16_383

/** One step of FNV-1a. The result has 30 bits, so that it is a small integer for V8. */
export const extendedHash = (hash: number, unit: number): number => Math.imul(hash ^ unit, 0x0100_0193) & 0x3fff_ffff

export const emptyHash = 0x011c_9dc5

/** The hash of all characters. */
export const hashOf = (text: string): number => {
  let hash = emptyHash
  for (let at = 0; at < text.length; at += 1) hash = extendedHash(hash, text.charCodeAt(at))
  return hash
}

/** Stands for a long key in the underlying map, which finds an object by its identity. */
type Alias = { readonly text: string; readonly hash: number }

const asKey = (alias: Alias | undefined): string => alias as unknown as string
const textOf = (key: string | Alias): string => (typeof key === "string" ? key : key.text)

/** A map from strings to values. */
export class TextMap<V> extends Map<string, V> {
  /** The aliases by their hash. Most maps never have one. */
  #aliases: Map<number, readonly Alias[]> | undefined

  #aliasOf(text: string, hash?: number): Alias | undefined {
    return this.#aliases?.get(hash ?? hashOf(text))?.find((alias) => alias.text === text)
  }

  override get(text: string): V | undefined {
    return super.get(text.length <= hashedLength ? text : asKey(this.#aliasOf(text)))
  }

  override has(text: string): boolean {
    return text.length <= hashedLength ? super.has(text) : this.#aliasOf(text) !== undefined
  }

  override set(text: string, value: V): this {
    if (text.length <= hashedLength) return super.set(text, value)
    const hash = hashOf(text)
    const known = this.#aliasOf(text, hash)
    const alias = known ?? { text, hash }
    this.#aliases ??= new Map()
    if (known === undefined) this.#aliases.set(hash, [...(this.#aliases.get(hash) ?? []), alias])
    return super.set(asKey(alias), value)
  }

  override delete(text: string): boolean {
    if (text.length <= hashedLength) return super.delete(text)
    const alias = this.#aliasOf(text)
    if (alias === undefined) return false
    const others = this.#aliases?.get(alias.hash)?.filter((one) => one !== alias) ?? []
    if (others.length === 0) this.#aliases?.delete(alias.hash)
    else this.#aliases?.set(alias.hash, others)
    return super.delete(asKey(alias))
  }

  override clear(): void {
    this.#aliases = undefined
    super.clear()
  }

  override *keys(): ReturnType<Map<string, V>["keys"]> {
    for (const key of super.keys()) yield textOf(key)
  }

  override *entries(): ReturnType<Map<string, V>["entries"]> {
    for (const [key, value] of super.entries()) yield [textOf(key), value]
  }

  override [Symbol.iterator](): ReturnType<Map<string, V>["entries"]> {
    return this.entries()
  }

  override forEach(visit: (value: V, text: string, map: Map<string, V>) => void): void {
    for (const [text, value] of this) visit(value, text, this)
  }
}

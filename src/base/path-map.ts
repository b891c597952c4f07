/**
 * A map whose keys are paths, and which finds the keys above a path in linear time. Looking up each ancestor would hash
 * each of them from its beginning, which takes quadratic time for a deep path.
 */
import { emptyHash, extendedHash, hashOf, TextMap } from "./text-map.ts"

const slash = 0x2f

/** A map from paths to values. */
export class PathMap<V> extends TextMap<V> {
  /** The number of keys with each hash. */
  readonly #hashes = new Map<number, number>()

  /** No key has been longer since the map was last empty. Keys are mostly short, so the rest of a deep path is not read. */
  #lengthMax = 0

  #count(path: string, change: number): void {
    const hash = hashOf(path)
    const count = (this.#hashes.get(hash) ?? 0) + change
    if (count === 0) this.#hashes.delete(hash)
    else this.#hashes.set(hash, count)
  }

  override set(path: string, value: V): this {
    this.#lengthMax = Math.max(this.size === 0 ? 0 : this.#lengthMax, path.length)
    if (!this.has(path)) this.#count(path, 1)
    return super.set(path, value)
  }

  override delete(path: string): boolean {
    if (this.has(path)) this.#count(path, -1)
    return super.delete(path)
  }

  override clear(): void {
    this.#hashes.clear()
    super.clear()
  }

  /** The keys that are `path` or one of its ancestors, the longest first. The root is no ancestor here. */
  keysAtOrAbove(path: string): readonly string[] {
    const found: string[] = []
    if (this.size === 0) return found
    let hash = emptyHash
    for (let end = 1; end <= Math.min(path.length, this.#lengthMax); end += 1) {
      hash = extendedHash(hash, path.charCodeAt(end - 1))
      if ((end < path.length && path.charCodeAt(end) !== slash) || !this.#hashes.has(hash)) continue
      const key = path.slice(0, end)
      if (this.has(key)) found.push(key)
    }
    return found.reverse()
  }
}

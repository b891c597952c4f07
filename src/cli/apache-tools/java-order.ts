/**
 * Reproduces the iteration order of java.util.HashMap, in which Apache's tools print nodes and sessions. The order differs from Java's
 * only if more than eight elements share a bucket, which is very rare.
 */

/** The hash of a text. (java.lang.String.hashCode.) */
export const textHash = (text: string): number => {
  let hash = 0
  for (let at = 0; at < text.length; at += 1) hash = (Math.imul(31, hash) + text.charCodeAt(at)) | 0
  return hash
}

/** The hash of a 64-bit number. (java.lang.Long.hashCode.) */
export const longHash = (number: bigint): number => Number(BigInt.asIntN(32, number ^ (BigInt.asUintN(64, number) >> 32n)))

/**
 * Sorts elements in the iteration order of a HashMap. The elements must be in the order of their insertion into the map. `size` is the
 * initial capacity of the map, a power of two.
 */
export const inJavaOrder = <A>(elements: readonly A[], size: number, hashOf: (element: A) => number): readonly A[] => {
  let buckets = size
  while (elements.length > 0.75 * buckets) buckets *= 2
  // Each sort key is a number that orders the elements by bucket, and within a bucket by their position in `elements`.
  const keys = Float64Array.from(elements, (element, at) => {
    const hash = hashOf(element)
    return ((hash ^ (hash >>> 16)) & (buckets - 1)) * elements.length + at
  }).sort()
  return Array.from(keys, (key) => elements[key % elements.length] as A)
}

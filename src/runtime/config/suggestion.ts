/** Suggests the nearest known key for a typo. */
import { editDistance } from "../../base/typos.ts"

/** There are no suggestions for longer keys, because all keys of ZooKeeper are shorter. */
const lengthMax = 100

/** The most similar known key; null if none is similar. Ignores case and the prefix `zookeeper.`. */
export const suggestedKey = (key: string, known: readonly string[]): string | null => {
  if (key === "" || key.length > lengthMax) return null
  const plain = (name: string): string => name.toLowerCase().replace(/^zookeeper\./, "")
  const asked = plain(key)
  let best: string | null = null
  let least = Math.min(3, Math.floor(asked.length / 3) + 1)
  for (const candidate of known) {
    const other = plain(candidate)
    // The distance cannot be less than the difference in length, which is faster to compute.
    const distance = Math.abs(asked.length - other.length) < least ? editDistance(asked, other) : least
    if (distance < least) {
      best = candidate
      least = distance
    }
  }
  return best
}

/** Suggests names for typos. */

/** The most similar name in `candidates`, if the difference is small enough for a typo. */
export const nearest = (name: string, candidates: Iterable<string>): string | null => {
  let best: string | null = null
  // Single letters and symbols are similar to too many names.
  if (name.length < 2 || !isWord.test(name)) return null
  let bestDistance = name.length <= 3 ? 1 : 2
  for (const candidate of candidates) {
    if (!isWord.test(candidate)) continue
    const distance = editDistance(name, candidate)
    if (distance <= bestDistance && candidate !== name) {
      best = candidate
      bestDistance = distance - 1
    }
  }
  return best
}

/** A word can contain hyphens, as the names of options and of models do. */
const isWord = /^\w[\w-]*$/

const editDistance = (a: string, b: string): number => {
  let previous = Array.from({ length: b.length + 1 }, (_, i) => i)
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const substitution = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      row.push(Math.min(substitution, (previous[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1))
    }
    previous = row
  }
  return previous[b.length] ?? 0
}

/** The known name that was probably meant: one that begins like this, one with few different letters, or the beginning of this one. */
export const suggestion = (name: string, known: readonly string[]): string | null => {
  const lower = name.toLowerCase()
  const find = (isMeant: (candidate: string) => boolean): string | undefined => known.find((one) => isMeant(one.toLowerCase()))
  const longer = name.length < 3 ? undefined : find((one) => one.startsWith(lower))
  if (longer !== undefined) return longer
  const near = nearest(
    lower,
    known.map((one) => one.toLowerCase()),
  )
  return find((one) => one === near) ?? find((one) => one.length > 2 && lower.startsWith(one)) ?? null
}

/** Finds the name that was meant by a misspelled one. */

/** The number of letters that must be changed, inserted, deleted, or swapped with their neighbour to convert one text to the other. */
export const editDistance = (a: string, b: string): number => {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, j) => j)]
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const above = rows[i - 1] ?? []
      let least = Math.min((above[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1), (above[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1)
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) least = Math.min(least, (rows[i - 2]?.[j - 2] ?? 0) + 1)
      row.push(least)
    }
    rows.push(row)
  }
  return rows[a.length]?.[b.length] ?? 0
}

/** The known name with the fewest different letters, if they are few enough for a typo. Short names are similar to too many others. */
export const nearest = (name: string, known: readonly string[]): string | null => {
  const within = (distance: number): string | undefined =>
    name.length < 2 * distance ? undefined : known.find((one) => editDistance(name.toLowerCase(), one.toLowerCase()) <= distance)
  return within(0) ?? within(1) ?? within(2) ?? null
}

/** The known name that was probably meant: one that begins like this one, one with few different letters, or the beginning of this one. */
export const suggestion = (name: string, known: readonly string[]): string | null => {
  const lower = name.toLowerCase()
  const longer = known.find((one) => name.length > 2 && one.toLowerCase().startsWith(lower))
  return longer ?? nearest(name, known) ?? known.find((one) => one.length > 2 && lower.startsWith(one.toLowerCase())) ?? null
}

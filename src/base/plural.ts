/** Nouns in the singular or the plural, for messages. */

/** The form of a noun for this number of things. */
export const nounFor = (count: number, noun: string, plural = `${noun}s`): string => (count === 1 ? noun : plural)

/** Formats a count with its noun, such as "1 transaction" or "2,400 transactions". */
export const counted = (count: number, noun: string, plural?: string): string =>
  `${count.toLocaleString("en-US")} ${nounFor(count, noun, plural)}`

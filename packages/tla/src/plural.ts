// Nouns in the singular or the plural, for messages.

/** The form of a noun for this number of things. */
export const nounFor = (count: number, noun: string): string => (count === 1 ? noun : `${noun}s`)

/** Formats a count with its noun. Like TLC's messages, it does not separate thousands. */
export const counted = (count: number, noun: string): string => `${count} ${nounFor(count, noun)}`

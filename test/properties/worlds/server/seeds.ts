/** The order of seeds in a search for rare coverage points. */

const all = Array.from({ length: 100 }, (_, index) => index + 1)

/** Begins with seeds that are known to reach the coverage points. The others follow, because a change of the server can change what a seed does. */
export const seedsFrom = (known: readonly number[]): readonly number[] => [...new Set([...known, ...all])]

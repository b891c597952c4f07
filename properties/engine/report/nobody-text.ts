/** Java's Long.MIN_VALUE in texts. Votes of observers have it as their leader and epoch. JavaScript writes it with rounded digits. */
const rounded = "-9223372036854776000"

/** JSON for other languages, which do not accept the rounded digits as an integer of 64 bits. */
export const withExactNobody = (json: string): string => (json.includes(rounded) ? json.replaceAll(rounded, "-9223372036854775808") : json)

/** Text for a reader. */
export const withNobody = (text: string): string =>
  text.replaceAll(`"peerEpoch":${rounded}`, '"peerEpoch":none').replaceAll(rounded, "nobody")

/** Texts of clients and other servers in output that consists of lines and fields. */

/** Control characters, including tabs and line ends, and the line and paragraph separators of Unicode. */
const unprintable = /[\p{Cc}\u2028\u2029]/gu

/** Replaces each character that could begin a line or a field, or control a terminal, with a question mark. */
export const printable = (text: string): string => text.replaceAll(unprintable, "?")

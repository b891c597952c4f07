/** Texts of clients and other servers in output that consists of lines and fields. */

/** Control characters, including tabs and line ends, and the line and paragraph separators of Unicode. */
const unprintable = /[\p{Cc}\u2028\u2029]/gu

/** Replaces each character that could begin a line or a field, or control a terminal, with a question mark. */
export const printable = (text: string): string => text.replaceAll(unprintable, "?")

/** Formats JSON in one line. Also escapes the characters above ASCII that control a terminal or the direction of text. */
export const terminalSafeJson = (value: unknown): string =>
  JSON.stringify(value).replaceAll(
    /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  )

/** Invisible characters, which text from web pages may contain. */
const invisible = /[\u007f-\u00a0\u00ad\u2000-\u200f\u2028-\u202f\u205f-\u2064\u3000\ufeff]/g

/** Quotes text from users for a message. Escapes line ends and invisible characters, and shortens long text. */
export const shown = (text: string): string => {
  const lengthMax = 80
  return JSON.stringify(text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text).replaceAll(
    invisible,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  )
}

// Lays out formulas as lines of text.

/** A formula with at least one line. */
export type Lines = readonly string[]

/** The width that the translation tries to keep. */
const maxWidth = 78

/** Puts a text before the first line, and indents the others by the same width. */
export const hang = (prefix: string, lines: Lines): Lines =>
  lines.map((line, index) => (index === 0 ? prefix : " ".repeat(prefix.length)) + line)

/** Puts a text behind the last line. */
export const closed = (lines: Lines, suffix: string): Lines =>
  lines.map((line, index) => (index === lines.length - 1 ? line + suffix : line))

/** Puts the second formula behind the last line of the first one. */
export const beside = (first: Lines, second: Lines): Lines => [...first.slice(0, -1), ...hang(first.at(-1) ?? "", second)]

/** A bulleted list. */
export const bullets = (bullet: "/\\" | "\\/", items: readonly Lines[]): Lines => items.flatMap((item) => hang(`${bullet} `, item))

/** Items with a separator, on as few lines as possible. `prefix` stands before the first one, `suffix` behind the last one. */
export const wrapped = (prefix: string, items: readonly string[], separator: string, suffix = "", width = maxWidth): Lines => {
  const lines: string[] = []
  let line = prefix
  for (const [index, item] of items.entries()) {
    const isLast = index === items.length - 1
    const text = item + (isLast ? suffix : separator)
    if (index > 0 && line.length + text.trimEnd().length > width) {
      lines.push(line.trimEnd())
      line = " ".repeat(prefix.length)
    }
    line += text
  }
  return [...lines, line]
}

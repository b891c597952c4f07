// Checks bulleted lists: all text of an item must be to the right of its bullet. The grammar does not always enforce this: while an item is
// not complete, for example before its ELSE, the grammar can accept text further left as a part of the item.
import type { Span, Token } from "./tokens.ts"

type LineStart = { readonly token: Token; readonly column: number }

/**
 * Checks the lines of an item after its first line. Returns the first token of the first line that does not begin to the right of the
 * bullet, or null if there is no such line. `item` starts with the bullet.
 */
export type BulletCheck = (item: Span) => Token | null

/** Creates the check for one text. `code` is the text without comments. */
export const makeBulletCheck = (code: string, tokens: readonly Token[]): BulletCheck => {
  const columnOf = (offset: number): number => offset - (code.lastIndexOf("\n", offset - 1) + 1)
  const lineStarts: LineStart[] = []
  let lineEnd = -1
  for (const token of tokens) {
    if (token.start <= lineEnd) continue
    lineStarts.push({ token, column: columnOf(token.start) })
    const next = code.indexOf("\n", token.start)
    lineEnd = next < 0 ? code.length : next
  }
  return (item) => {
    const column = columnOf(item.start)
    for (let index = firstAfter(lineStarts, item.start); index < lineStarts.length; index++) {
      const lineStart = lineStarts[index]
      if (lineStart === undefined || lineStart.token.start >= item.end) return null
      if (lineStart.column <= column) return lineStart.token
    }
    return null
  }
}

const firstAfter = (lineStarts: readonly LineStart[], offset: number): number => {
  let low = 0
  let high = lineStarts.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((lineStarts[middle]?.token.start ?? 0) <= offset) low = middle + 1
    else high = middle
  }
  return low
}

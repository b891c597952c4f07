// Expressions of an algorithm as lines of tokens. The translation does not parse them, but it must keep the alignment of their bulleted lists
// when it replaces a token by a longer one.
import type { Token } from "../syntax/tokens.ts"

/** A token of an expression, or a variable `pc` or `stack` that the translation has added. */
export type Piece = {
  readonly kind: Token["kind"] | "added"
  readonly text: string
  /** Lines and columns begin with 0. Only their differences have a meaning. */
  readonly line: number
  readonly column: number
}

export type Expression = readonly Piece[]

/** An expression on one line, with the given text between its tokens. */
export const expressionOf = (pieces: readonly Pick<Piece, "kind" | "text">[], gap = " "): Expression => {
  let column = 0
  return pieces.map((piece) => {
    const placed = { ...piece, line: 0, column }
    column += piece.text.length + gap.length
    return placed
  })
}

const lastOf = (expression: Expression): Piece | undefined => expression.at(-1)
const endOf = (piece: Piece): number => piece.column + piece.text.length

/** The expression with its first token in line 0 and its leftmost token in column 0. */
const normalized = (expression: Expression): Expression => {
  const top = expression[0]?.line ?? 0
  const left = Math.min(...expression.map(({ column }) => column))
  return expression.map((piece) => ({ ...piece, line: piece.line - top, column: piece.column - left }))
}

/** The name of a field, as in `r.name`, `[name |-> 1]` and `[name : S]`. It is never a variable. */
const isFieldName = (expression: Expression, index: number): boolean => {
  const before = expression[index - 1]?.text
  const after = expression[index + 1]?.text
  return before === "." || ((before === "[" || before === ",") && (after === "|->" || after === "↦" || after === ":"))
}

/**
 * Replaces names. `replacement` returns the new expression for a token, or null. A token that stands below another one, as in a bulleted
 * list, moves with it.
 */
export const substitute = (expression: Expression, replacement: (piece: Piece) => Expression | null): Expression => {
  const result: Piece[] = []
  const moved: { readonly from: Piece; readonly column: number }[] = []
  let previous: Piece | null = null
  let end = 0
  let addedLines = 0
  for (const [index, piece] of expression.entries()) {
    const isFirst = previous === null || previous.line !== piece.line
    const anchor = isFirst ? moved.findLast(({ from }) => from.line < piece.line && from.column <= piece.column) : undefined
    const column: number =
      previous !== null && !isFirst
        ? end + piece.column - endOf(previous)
        : anchor === undefined
          ? piece.column
          : anchor.column + piece.column - anchor.from.column
    moved.push({ from: piece, column })
    const isName = (piece.kind === "word" || piece.kind === "added") && !isFieldName(expression, index)
    const inner = isName ? replacement(piece) : null
    const placed = normalized(inner ?? [{ ...piece, line: 0, column: 0 }]).map((each) => ({
      ...each,
      line: each.line + piece.line + addedLines,
      column: each.column + column,
    }))
    result.push(...placed)
    const last = lastOf(placed)
    if (last !== undefined) {
      addedLines = last.line - piece.line
      end = endOf(last)
    }
    previous = piece
  }
  return result
}

/** The expression in parentheses, if it has more than one token. */
export const parenthesized = (expression: Expression): Expression => {
  const inner = normalized(expression)
  const last = lastOf(inner)
  if (last === undefined || inner.length === 1) return inner
  return [
    { kind: "symbol", text: "(", line: 0, column: 0 },
    ...inner.map((piece) => ({ ...piece, column: piece.column + 1 })),
    { kind: "symbol", text: ")", line: last.line, column: endOf(last) + 1 },
  ]
}

/** Puts one expression behind another, as in `x` and `[self]`, with this number of spaces between them. */
export const joined = (first: Expression, second: Expression, spaces = 0): Expression => {
  const before = normalized(first)
  const last = lastOf(before)
  if (last === undefined) return normalized(second)
  const after = normalized(second)
  const offset = endOf(last) + spaces - (after[0]?.column ?? 0)
  return [...before, ...after.map((piece) => ({ ...piece, line: piece.line + last.line, column: piece.column + offset }))]
}

/** Puts expressions of one line below each other. The later ones are indented. */
export const stacked = (rows: readonly Expression[], indent: number): Expression =>
  rows.flatMap((row, line) => row.map((piece) => ({ ...piece, line, column: piece.column + (line === 0 ? 0 : indent) })))

/** The lines of the expression. */
export const linesOf = (expression: Expression): readonly string[] => {
  const lines: string[] = []
  for (const { text, line, column } of normalized(expression)) {
    while (lines.length <= line) lines.push("")
    const before = lines[line] ?? ""
    lines[line] = before.padEnd(column) + text
  }
  return lines
}

/** True if the expression has only this token, perhaps in parentheses. */
export const isOnly = (expression: Expression, text: string): boolean => {
  const words = expression.map((piece) => piece.text)
  return words.join(" ") === text || words.join(" ") === `( ${text} )`
}

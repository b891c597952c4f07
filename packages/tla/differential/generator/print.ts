/** Prints generated trees as TLA+ text, mostly without unnecessary parentheses. The bullets of a list are in the same column. */
import { operatorNamed, type OperatorSymbol } from "../../src/syntax/operators.ts"
import type { Node } from "./node.ts"

/** `symbol` is the spelling in the text. */
type Operator = OperatorSymbol & { readonly symbol: string }

/** Spellings that the table of operators does not have. */
const canonicalNames: Readonly<Record<string, string>> = { "#": "/=", "\\union": "\\cup" }

const operators = new Map<string, Operator | undefined>()

/** The operator of a node such as `a + b` or `~a`; undefined for other nodes. */
const operatorOf = ({ text, children }: Node): Operator | undefined => {
  if (text.at(-1) !== "") return undefined
  const symbol = text.join("").trim()
  const key = `${children.length} ${symbol}`
  if (!operators.has(key)) {
    const found =
      children.length === 1
        ? operatorNamed(symbol === "-" ? "-." : symbol, "prefix")
        : operatorNamed(canonicalNames[symbol] ?? symbol, "infix")
    operators.set(key, found && { ...found, symbol })
  }
  return operators.get(key)
}

/** True for a construct that includes the text that follows it, as far as the grammar allows. */
const isOpen = ({ text }: Node): boolean => /^(?:IF|CASE|LET|CHOOSE|LAMBDA|\\[AE]|\/\\|\\\/) /.test(text[0]!)

const isClosed = (node: Node): boolean => !isOpen(node) && operatorOf(node) === undefined

const endsInBullets = (node: Node): boolean => {
  const last = node.children.at(-1)
  return /^(?:\/\\|\\\/) /.test(node.text[0]!) || (last !== undefined && !isClosed(node) && endsInBullets(last))
}

/** After `{` and `[`, a text that begins with `x \in` is parsed as the bound of a filter or a function. */
const looksLikeFilter = (node: Node): boolean =>
  node.children.length === 2 &&
  (operatorOf(node)?.symbol === "\\in" || (operatorOf(node) !== undefined && looksLikeFilter(node.children[0]!)))

/** `isLast` is true if the parent may end with an open construct. */
const needsParentheses = (parent: Node, index: number, child: Node, isLast: boolean): boolean => {
  if (isClosed(child)) return false
  const [before, after] = [parent.text[index]!, parent.text[index + 1]!]
  const [outer, inner] = [operatorOf(parent), operatorOf(child)]
  if (outer === undefined)
    return (
      // The operand of `f[x]` and `r.a`, and all parts of a CASE, which could otherwise include the text after them.
      before === "" ||
      parent.text[0]!.startsWith("CASE ") ||
      (/[{[]$/.test(before) && looksLikeFilter(child)) ||
      // The project's grammar does not end a bulleted list before EXCEPT or another definition, but TLC's parser does.
      (/^ (?:EXCEPT|[a-z0-9]+ ==)/.test(after) && endsInBullets(child))
    )
  if (inner === undefined) return after !== "" || !isLast
  // Two minus signs in succession would be the operator `--`.
  if (parent.children.length === 1 && child.children.length === 1) return true
  if (inner.low > outer.high) return false
  // `a \X b \X c` is a set of triples, and `(a \X b) \X c` a set of pairs.
  return index > 0 || inner !== outer || !inner.leftAssociative || inner.symbol === "\\X"
}

/** The text of a tree. Its lines are aligned for a text that begins in column 0. */
export const print = (node: Node): string => printAt(node, 0, true)

/** `isLast` is true if nothing follows the node, or if the text after it, such as `)` or THEN, ends an open construct. */
const printAt = (node: Node, column: number, isLast: boolean): string => {
  let text = ""
  for (const [index, piece] of node.text.entries()) {
    text += piece.replace("\n", `\n${" ".repeat(column)}`)
    const child = node.children[index]
    if (child === undefined) continue
    const endsChild = node.text[index + 1] === "" ? isLast : operatorOf(node) === undefined
    const hasParentheses = needsParentheses(node, index, child, isLast)
    if (hasParentheses) text += "("
    const lineStart = text.lastIndexOf("\n") + 1
    text += printAt(child, (lineStart === 0 ? column : 0) + text.length - lineStart, hasParentheses || endsChild)
    if (hasParentheses) text += ")"
  }
  return text
}

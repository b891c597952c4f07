// Reads operators with their operands: sequences of symbols, calls, and names with a path.
import type { Argument, Expr, ExprOf } from "./ast.ts"
import type { CstNode } from "./grammar.ts"
import { groupOperators } from "./grouping.ts"
import type { Item } from "./grouping.ts"
import { MINUS, NEGATION, OPERATOR_BY_NODE_TYPE } from "./operators.ts"
import { childAt, fieldNode, fieldNodes, nameOf, symbolName } from "./reader.ts"
import type { Reader } from "./reader.ts"

const OPERATOR_SEQUENCES: ReadonlySet<string> = new Set(["bound_infix_op", "bound_prefix_op", "bound_postfix_op"])

/**
 * Reads a sequence of operands and operators without parentheses. Groups them again, because the grammar groups some of them differently
 * from SANY.
 */
export const readOperatorSequence = (reader: Reader, node: CstNode): Expr => {
  const items: Item[] = []
  collect(reader, node, items)
  return groupOperators(reader, items)
}

const collect = (reader: Reader, node: CstNode, items: Item[]): void => {
  const base = prefixedBase(node)
  if (base !== undefined) {
    items.push(prefixItem(base))
    collect(reader, withoutPrefix(reader, node, base), items)
    return
  }
  if (!OPERATOR_SEQUENCES.has(node.type)) {
    items.push({ operand: reader.expr(node), start: node.start, end: node.end })
    return
  }
  for (const child of node.children) {
    if (child.field !== "symbol") {
      collect(reader, child, items)
      continue
    }
    const symbol = OPERATOR_BY_NODE_TYPE.get(child.type)
    if (symbol === undefined) throw new Error(`the grammar gave an unknown operator ${child.type}`)
    checkLongestSymbol(reader, child)
    items.push({ symbol, start: child.start, end: child.end })
  }
}

/**
 * True for a node such as `~(a)`: a prefix operator before a parenthesis. The grammar reads this as a call, which binds the operator too
 * tightly: `~(a)'` means `~((a)')`, and `DOMAIN (f)[x]` means `DOMAIN ((f)[x])`. Only `-.` can be written as a call: `-.(a)`.
 */
const isPrefixed = (node: CstNode): boolean => {
  if (node.type !== "bound_nonfix_op") return false
  const symbol = fieldNode(node, "symbol")
  return symbol.type === "prefix_op_symbol" && symbolName(symbol) !== NEGATION.name
}

const SUFFIXED: ReadonlySet<string> = new Set(["function_evaluation", "record_value", "bound_postfix_op"])

/** The `~(a)` at the beginning of `~(a)`, `~(a)'` or `~(a)[x].y`; undefined if there is none. */
const prefixedBase = (node: CstNode): CstNode | undefined => {
  let base = node
  while (SUFFIXED.has(base.type)) base = childAt(base, 0)
  return isPrefixed(base) ? base : undefined
}

/** True for a node that the grammar reads as a call, a function application or a field, but that begins with a prefix operator. */
export const startsPrefixed = (node: CstNode): boolean => prefixedBase(node) !== undefined

/** The node without its prefix operator: `(a)'` for `~(a)'`. */
const withoutPrefix = (reader: Reader, node: CstNode, base: CstNode): CstNode => {
  const start = reader.parenthesisAfter(fieldNode(base, "symbol").end)
  if (node === base) return { ...base, type: "parentheses", start, children: [childAt(base, 1)] }
  const [first, ...rest] = node.children
  return { ...node, start, children: first === undefined ? rest : [withoutPrefix(reader, first, base), ...rest] }
}

const prefixItem = (base: CstNode): Item => {
  const written = fieldNode(base, "symbol")
  const symbol = OPERATOR_BY_NODE_TYPE.get(childAt(written, 0).type)
  if (symbol === undefined) throw new Error(`the grammar gave an unknown operator ${written.type}`)
  return { symbol, start: written.start, end: written.end }
}

/** Refuses `a<-1`, which the grammar reads as `a < -1`. SANY reads the longest possible symbol, which is `<-`. */
const checkLongestSymbol = (reader: Reader, symbol: CstNode): void => {
  const end = reader.tokenEnd(symbol.start)
  if (end === undefined || end <= symbol.end) return
  const text = reader.textOf(symbol)
  const longer = reader.textOf({ start: symbol.start, end })
  reader.fail(symbol, `${longer} is one symbol, which is not allowed here`, `write a space after ${text}`)
}

/** `Op(a, b)`. */
export const readCall = (reader: Reader, node: CstNode): Expr => callOf(reader, node, node, [])

/** `+(a, b)`. */
export const readSymbolCall = (reader: Reader, node: CstNode): Expr => symbolCallOf(reader, node, node, [])

type Path = ExprOf<"apply">["path"]

/** `Op(a, b)` after a path. `whole` is the node with the path. */
export const callOf = (reader: Reader, whole: CstNode, node: CstNode, path: Path): Expr => {
  const name = fieldNode(node, "name")
  const args = fieldNodes(node, "parameter").map((argument) => reader.argument(argument))
  return {
    kind: "apply",
    at: reader.at(whole),
    name: nameOf(reader, name),
    path,
    args,
    fixity: "call",
    nameAt: reader.at(name),
  }
}

/** `+(a, b)` after a path. `whole` is the node with the path. */
export const symbolCallOf = (reader: Reader, whole: CstNode, node: CstNode, path: Path): Expr => {
  const symbol = fieldNode(node, "symbol")
  const args = node.children.filter((child) => child !== symbol).map((argument) => reader.argument(argument))
  const written = symbolName(symbol)
  if (written === undefined) throw new Error(`the grammar gave an unknown operator ${symbol.type}`)
  if (written === MINUS.name && path.length === 0)
    reader.fail(symbol, "- before a parenthesis is unary and takes one operand", "write (a - b)")
  return { kind: "apply", at: reader.at(whole), name: written, path, args, fixity: "call", nameAt: reader.at(symbol) }
}

/** Reads an argument: an expression, a LAMBDA, or an operator symbol. */
export const readArgument = (reader: Reader, node: CstNode): Argument => {
  if (node.type === "lambda") {
    const body = node.children.at(-1)
    if (body === undefined) throw new Error("the grammar gave a lambda without body")
    const params = node.children.slice(0, -1).map((child) => ({ at: reader.at(child), name: nameOf(reader, child) }))
    return { kind: "lambda", at: reader.at(node), params, body: reader.expr(body) }
  }
  const symbol = symbolName(node)
  if (symbol === undefined) return reader.expr(node)
  checkLongestSymbol(reader, childAt(node, 0))
  return { kind: "name", at: reader.at(node), name: symbol, path: [] }
}

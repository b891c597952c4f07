// Reads bound names and parameters.
import type { Bound, Identifier, Parameter } from "./ast.ts"
import type { CstNode } from "./grammar.ts"
import { declaredName, fieldNode, fieldNodes, numberSetName, symbolName } from "./reader.ts"
import type { Reader } from "./reader.ts"

/** The bound names in `a, b` or `<<a, b>>`. `intros` are the grammar's nodes for these names. */
const introduced = (reader: Reader, intros: readonly CstNode[]): { pattern: Bound["pattern"]; names: readonly Identifier[] } => {
  const tuple = intros.find((node) => node.type === "tuple_of_identifiers")
  const nodes = tuple === undefined ? intros : tuple.children
  const names = nodes.filter((node) => node.type === "identifier").map((node) => declaredName(reader, node))
  return { pattern: tuple === undefined ? "names" : "tuple", names }
}

/** A `quantifier_bound` node: `a, b \in S` or `<<a, b>> \in S`. */
export const readBound = (reader: Reader, node: CstNode): Bound => ({
  at: reader.at(node),
  ...introduced(reader, fieldNodes(node, "intro")),
  set: reader.expr(fieldNode(node, "set")),
})

/** All `quantifier_bound` nodes among a node's children. */
export const readBounds = (reader: Reader, node: CstNode): readonly Bound[] =>
  node.children.filter((child) => child.type === "quantifier_bound").map((child) => readBound(reader, child))

/**
 * The bound names of a CHOOSE or an unbounded quantifier, with their set if there is one. They are direct children of the construct, not of
 * a `quantifier_bound` node.
 */
export const readOwnBound = (reader: Reader, node: CstNode): Bound => {
  const intros = fieldNodes(node, "intro")
  const set = node.children.find((child) => child.field === "set")
  const last = set ?? intros.at(-1) ?? node
  return {
    at: reader.locate((intros[0] ?? node).start, last.end),
    ...introduced(reader, intros),
    set: set === undefined ? null : reader.expr(set),
  }
}

/** The name on the left of `==`: an identifier, an operator symbol, or a number set such as `Nat`. */
export const definedName = (reader: Reader, node: CstNode): Identifier => {
  const name = symbolName(node) ?? numberSetName(node)
  return name === undefined ? declaredName(reader, node) : { at: reader.at(node), name }
}

/** `x`, `F(_, _)` or `_ + _` in a declaration or as a parameter. */
export const readParameter = (reader: Reader, node: CstNode): Parameter => {
  if (node.type !== "operator_declaration") return { ...declaredName(reader, node), arity: 0 }
  const arity = node.children.filter((child) => child.type === "placeholder").length
  return { at: reader.at(node), name: definedName(reader, fieldNode(node, "name")).name, arity }
}

/** The parameters among some nodes. */
export const readParameters = (reader: Reader, nodes: readonly CstNode[]): readonly Parameter[] =>
  nodes.filter((node) => node.type === "identifier" || node.type === "operator_declaration").map((node) => readParameter(reader, node))

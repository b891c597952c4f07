// Shared functions for the conversion of the grammar's tree to the abstract syntax: text, locations, names and errors.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Argument, Expr, Identifier, Unit } from "./ast.ts"
import type { CstNode } from "./grammar.ts"
import { isBuiltIn, isReserved } from "./keywords.ts"
import { OPERATOR_BY_NODE_TYPE } from "./operators.ts"
import type { BulletCheck } from "./bullets.ts"
import type { Text } from "./text.ts"
import type { Span } from "./tokens.ts"

/** Thrown for a construct that this engine does not support. Ignored in theorems, which are not checked. */
export class UnsupportedConstruct extends TlaError {}

export type Reader = {
  readonly locate: (start: number, end: number) => SourceLocation
  readonly at: (span: Span) => SourceLocation
  /** The position as `line:column`, for a message that refers to a second position. */
  readonly lineAndColumn: (span: Span) => string
  readonly textOf: (span: Span) => string
  readonly fail: (span: Span, detail: string, hint?: string) => never
  readonly unsupported: (span: Span, detail: string, hint?: string) => never
  /** The end of the token that starts at an offset. SANY reads the longest possible symbol, such as `<-`, but the grammar can split it. */
  readonly tokenEnd: (start: number) => number | undefined
  /** The position of the first opening parenthesis from an offset on. */
  readonly parenthesisAfter: (start: number) => number
  /** Finds the first token of a bulleted item that is not to the right of the bullet. Returns null if there is none. */
  readonly leftOfBullet: BulletCheck
  readonly expr: (node: CstNode) => Expr
  readonly argument: (node: CstNode) => Argument
  readonly units: (nodes: readonly CstNode[]) => readonly Unit[]
}

/** The data from which a reader is created: the text, the ends of tokens by their starts, and the check of bulleted lists. */
export type ReaderSources = {
  readonly text: Text
  /** The text without comments. */
  readonly code: string
  readonly tokenEnds: ReadonlyMap<number, number>
  readonly leftOfBullet: BulletCheck
}

type Converters = Pick<Reader, "expr" | "argument" | "units">

/** Creates a reader. It is passed to the converters, so that they can call each other. */
export const makeReader = ({ text, code, tokenEnds, leftOfBullet }: ReaderSources, convert: (reader: Reader) => Converters): Reader => {
  const at = (span: Span): SourceLocation => text.locate(span.start, span.end)
  const base = {
    locate: text.locate,
    at,
    lineAndColumn: (span: Span): string => {
      const { line, column } = at(span)
      return `${line}:${column}`
    },
    textOf: (span: Span): string => text.original(span.start, span.end),
    fail: (span: Span, detail: string, hint?: string): never => {
      throw new TlaError("syntax", detail, at(span), hint ?? null)
    },
    unsupported: (span: Span, detail: string, hint?: string): never => {
      throw new UnsupportedConstruct("syntax", detail, at(span), hint ?? null)
    },
    tokenEnd: (start: number): number | undefined => tokenEnds.get(start),
    parenthesisAfter: (start: number): number => code.indexOf("(", start),
    leftOfBullet,
  }
  const reader: Reader = {
    ...base,
    expr: (node) => converters.expr(node),
    argument: (node) => converters.argument(node),
    units: (nodes) => converters.units(nodes),
  }
  const converters = convert(reader)
  return reader
}

/** The children in a field. */
export const fieldNodes = (node: CstNode, field: string): readonly CstNode[] => node.children.filter((child) => child.field === field)

/** The only child in a field. */
export const fieldNode = (node: CstNode, field: string): CstNode => {
  const child = node.children.find((candidate) => candidate.field === field)
  if (child === undefined) throw new Error(`the grammar gave a ${node.type} without ${field}`)
  return child
}

/** The child at an index. */
export const childAt = (node: CstNode, index: number): CstNode => {
  const child = node.children[index]
  if (child === undefined) throw new Error(`the grammar gave a ${node.type} without child ${index}`)
  return child
}

/** The first two operands of a construct. */
export const pairOf = (nodes: readonly CstNode[]): readonly [CstNode, CstNode] => {
  const [first, second] = nodes
  if (first === undefined || second === undefined) throw new Error("the grammar gave a construct with fewer than two operands")
  return [first, second]
}

/** The name in an `identifier` or `identifier_ref` node. Refuses reserved words, which the grammar accepts. */
export const nameOf = (reader: Reader, node: CstNode): string => {
  const name = reader.textOf(node)
  if (isReserved(name)) reader.fail(node, `"${name}" is a reserved word and cannot be a name`, "choose another name")
  if (/^[WS]F_/.test(name))
    reader.fail(
      node,
      `"${name}" begins like a fairness condition and cannot be a name`,
      "choose a name that does not begin with WF_ or SF_",
    )
  return name
}

/** The name of a declaration or definition. */
export const declaredName = (reader: Reader, node: CstNode): Identifier => {
  const name = nameOf(reader, node)
  if (isBuiltIn(name)) reader.fail(node, `${name} is built in and cannot be declared or defined again`, "choose another name")
  return { at: reader.at(node), name }
}

const NUMBER_SETS: Readonly<Record<string, string>> = {
  nat_number_set: "Nat",
  int_number_set: "Int",
  real_number_set: "Real",
}

/** `Nat`, `Int` or `Real`, for which the grammar has special nodes; undefined for other nodes. */
export const numberSetName = (node: CstNode): string | undefined => NUMBER_SETS[node.type]

/** The canonical name of an `infix_op_symbol`, `prefix_op_symbol` or `postfix_op_symbol` node; undefined for other nodes. */
export const symbolName = (node: CstNode): string | undefined => {
  if (!node.type.endsWith("_op_symbol")) return undefined
  return OPERATOR_BY_NODE_TYPE.get(childAt(node, 0).type)?.name
}

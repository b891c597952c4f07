// Reads numbers and strings.
import type { Expr } from "./ast.ts"
import type { CstNode } from "./grammar.ts"
import type { Reader } from "./reader.ts"

const BASES: Readonly<Record<string, number>> = { binary_number: 2, octal_number: 8, hex_number: 16 }

/** Reads decimal numbers, `\b101`, `\o17` and `\hFF`. */
export const readNumber = (reader: Reader, node: CstNode): Expr => {
  const text = reader.textOf(node)
  const base = BASES[node.type]
  const value = base === undefined ? Number(text) : Number.parseInt(text.slice(2), base)
  if (!(value <= 2147483647)) reader.fail(node, `${text} is too large`, "the largest integer is 2147483647")
  return { kind: "number", at: reader.at(node), value }
}

/** Refuses real numbers such as `1.5`, which are not supported. */
export const refuseReal = (reader: Reader, node: CstNode): never =>
  reader.unsupported(
    node,
    `real numbers such as ${reader.textOf(node)} are not supported`,
    "use integers, for example by counting in smaller units",
  )

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", f: "\f", '"': '"', "\\": "\\" }

/** The value of a string literal: without its quotation marks, and with decoded escape sequences. */
export const decodeString = (literal: string): string =>
  literal.slice(1, -1).replace(/\\(.)/g, (_, character: string) => ESCAPES[character] ?? character)

/** Reads a string. Refuses unknown escape sequences. */
export const readString = (reader: Reader, node: CstNode): Expr => {
  const bad = node.children.find((child) => child.type === "escape_char" && ESCAPES[reader.textOf(child)[1] ?? ""] === undefined)
  if (bad !== undefined) reader.fail(bad, `${reader.textOf(bad)} is not an escape in a string`, 'the escapes are \\" \\\\ \\n \\t \\r \\f')
  return { kind: "string", at: reader.at(node), value: decodeString(reader.textOf(node)) }
}

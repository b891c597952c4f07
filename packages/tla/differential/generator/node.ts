/** Syntax trees of generated TLA+ text, and the simpler trees to which they shrink. */
import { print } from "./print.ts"
import { type Type, boolean, integer, literalOf, sameType } from "./type.ts"

export type Node = {
  readonly type: Type
  /** The text before, between and after the children. After a line break, it continues in the column in which the node begins. */
  readonly text: readonly string[]
  readonly children: readonly Node[]
  /** The smallest number of children to which the node can shrink; undefined if it needs all of them. */
  readonly least?: number
  /** The names to which the node could refer. */
  readonly names?: ReadonlySet<string>
}

/** A part of a node's text, or a child. */
type Piece = Node | string | readonly Piece[]

/** Returns a function for template literals that creates nodes of a type. */
export const tla =
  (type: Type) =>
  ({ raw }: TemplateStringsArray, ...pieces: readonly Piece[]): Node => {
    const text = [raw[0]!]
    const children: Node[] = []
    const add = (piece: Piece): void => {
      if (typeof piece === "string") text[text.length - 1] += piece
      else if ("text" in piece) {
        children.push(piece)
        text.push("")
      } else piece.forEach(add)
    }
    pieces.forEach((piece, index) => add([piece, raw[index + 1]!]))
    return { type, text, children }
  }

/** Creates a Boolean formula. */
export const formula = tla(boolean)

export const leaf = (type: Type, text: string): Node => tla(type)`${text}`

export const number = (value: number): Node => leaf(integer, String(value))

/** The parts, with this text between them. */
export const joined = <Part>(parts: readonly Part[], separator = ", "): readonly (Part | string)[] =>
  parts.flatMap((part, index) => (index === 0 ? [part] : [separator, part]))

/** A literal of a set or sequence. */
export const list = (type: Type, elements: readonly Node[]): Node => ({
  ...(type._tag === "Set" ? tla(type)`{${joined(elements)}}` : tla(type)`<<${joined(elements)}>>`),
  least: 0,
})

/** A tuple or a record. `partOf` creates a part of a type. */
export const product = (type: Extract<Type, { readonly _tag: "Tuple" | "Record" }>, partOf: (type: Type) => Node): Node =>
  type._tag === "Tuple"
    ? tla(type)`<<${joined(type.of.map((of) => partOf(of)))}>>`
    : tla(type)`[${joined(type.fields.map(([name, of]) => [`${name} |-> `, partOf(of)]))}]`

/** A conjunction or disjunction as a bulleted list. */
export const bullets = (symbol: string, parts: readonly Node[]): Node => ({
  ...formula`${symbol} ${joined(parts, `\n${symbol} `)}`,
  least: 1,
})

export const size = (node: Node): number => node.children.reduce((sum, child) => sum + size(child), 1)

/** Simpler trees of the same type, the simplest first: a literal, a part of the tree, fewer elements, or one simplified child. */
export function* shrinks(node: Node): Generator<Node> {
  const { children, text, type, least = children.length } = node
  if (children.length === 0) return
  yield leaf(type, literalOf(type))
  yield* descendants(node, node)
  // The text without one of the separators.
  const shorter = children.length === 1 ? [text.join("")] : text.toSpliced(1, 1)
  if (children.length > least) for (const index of children.keys()) yield { ...node, text: shorter, children: children.toSpliced(index, 1) }
  for (const [index, child] of children.entries())
    for (const simpler of shrinks(child)) yield { ...node, children: children.with(index, simpler) }
}

/** The parts of a node that can replace `whole`, because they have its type, and use no names that are bound between the two. */
function* descendants(node: Node, whole: Node): Generator<Node> {
  for (const child of node.children) {
    if (child.names !== undefined && sameType(child.type, whole.type)) {
      const bound = [...child.names].filter((name) => whole.names?.has(name) !== true)
      const words = new Set(print(child).match(/@|\w+/g))
      if (!bound.some((name) => words.has(name))) yield child
    }
    yield* descendants(child, whole)
  }
}

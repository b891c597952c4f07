// Parses text with the tree-sitter grammar of TLA+, which is loaded once per process. Returns a tree of plain objects, or the first
// error.
import { Language, Parser } from "web-tree-sitter"
import type { ParseCallback, Tree } from "web-tree-sitter"

/**
 * A node of the concrete syntax tree. The tree has only nodes that the grammar names, so most punctuation and keywords are missing. Offsets
 * count UTF-16 units. The tree is copied from the parser in one pass, because each access to a parser node is a call into WebAssembly.
 */
export type CstNode = {
  readonly type: string
  readonly field: string | null
  readonly start: number
  readonly end: number
  readonly children: readonly CstNode[]
}

/** The offset at which the grammar could not continue, and the names of the tokens that it expected there. */
export type ParseError = { readonly offset: number; readonly expected: ReadonlySet<string> }

/** The tree of a text, its first error, or the position of a node that is nested too deeply for recursive functions. */
export type Cst =
  | { readonly kind: "tree"; readonly root: CstNode }
  | { readonly kind: "error"; readonly error: ParseError }
  | { readonly kind: "deep"; readonly start: number; readonly end: number }

/** The maximum depth of a tree. */
const depthMax = 800

/** Thrown for a node that exceeds the maximum depth. */
class TooDeep extends Error {
  readonly start: number
  readonly end: number
  constructor(start: number, end: number) {
    super("too deep")
    this.start = start
    this.end = end
  }
}

let loading: Promise<Parser> | null = null

const load = async (wasm: Uint8Array): Promise<Parser> => {
  await Parser.init()
  const parser = new Parser()
  parser.setLanguage(await Language.load(wasm))
  return parser
}

/**
 * Loads the grammar; later calls return the same parser.
 * @param wasm the bytes of `tree-sitter-tlaplus.wasm`
 */
export const initGrammar = (wasm: Uint8Array): Promise<Parser> => {
  loading ??= load(wasm)
  return loading
}

/** The parser. `initGrammar` must have been called. */
export const loadedGrammar = (): Promise<Parser> => {
  if (loading === null) throw new Error("initGrammar has to be called before the first parse")
  return loading
}

/** Parses a text without comments. The parser repairs invalid text, but this function never returns a repaired tree. */
export const parseText = (parser: Parser, text: string): Cst => {
  const tree = parser.parse(inChunks(text))
  if (tree === null) throw new Error("the parser was stopped before it finished")
  try {
    return tree.rootNode.hasError
      ? { kind: "error", error: findParseError(parser, text) }
      : { kind: "tree", root: copyTree(parser, tree, text) }
  } catch (error) {
    if (!(error instanceof TooDeep)) throw error
    return { kind: "deep", start: error.start, end: error.end }
  } finally {
    tree.delete()
  }
}

/**
 * The size of the pieces in which the parser reads the text, in UTF-16 units. To find the column of a token, the parser copies the whole
 * piece that contains the beginning of the line. Bulleted lists need the columns of many tokens, so small pieces are about eight times as
 * fast as one long string.
 */
const CHUNK = 256

const inChunks =
  (text: string): ParseCallback =>
  (index) =>
    text.slice(index, index + CHUNK)

const languageOf = (parser: Parser): Language => {
  if (parser.language === null) throw new Error("the parser has no grammar")
  return parser.language
}

const copyTree = (parser: Parser, tree: Tree, text: string): CstNode => {
  const language = languageOf(parser)
  const types = language.types
  const named = types.map((_, id) => language.nodeTypeIsNamed(id))
  const cursor = tree.walk()
  const copy = (type: string, depth: number): CstNode => {
    const field = language.fields[cursor.currentFieldId] ?? null
    const start = cursor.startIndex
    const end = trimmedEnd(text, start, cursor.endIndex)
    if (depth > depthMax) throw new TooDeep(start, end)
    const children: CstNode[] = []
    if (cursor.gotoFirstChild()) {
      do {
        const id = cursor.nodeTypeId
        const childType = types[id]
        if (named[id] === true && childType !== undefined) children.push(copy(childType, depth + 1))
      } while (cursor.gotoNextSibling())
      cursor.gotoParent()
    }
    return { type, field, start, end, children }
  }
  try {
    return copy(cursor.nodeType, 0)
  } finally {
    cursor.delete()
  }
}

/**
 * Removes trailing space from a node. The parser adds this space to bulleted lists, because it recognises the end of a list only at the
 * next token.
 */
const trimmedEnd = (text: string, start: number, end: number): number => {
  let last = end
  while (last > start && text.charCodeAt(last - 1) <= SPACE) last--
  return last
}

const SPACE = 32

const PROCESSING = /^process version:(\d+), .*state:(\d+), row:(\d+), col:(\d+)/
/** The parser's log gives columns in bytes. A UTF-16 unit has two bytes. */
const BYTES_PER_UNIT = 2

/**
 * Parses the text again, and finds the first error in the parser's log. The repaired tree is less exact: its error nodes can span the whole
 * file. The parser tries several interpretations at the same time; this function reports the error of the interpretation that gets
 * furthest.
 */
const findParseError = (parser: Parser, text: string): ParseError => {
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), (match) => match.index + 1)]
  let current = { offset: 0, state: 0 }
  let furthest: typeof current | null = null
  let repairing = false
  parser.setLogger((message, isLexing) => {
    if (isLexing || repairing) return
    const processing = PROCESSING.exec(message)
    if (processing !== null)
      current = {
        offset: (lineStarts[Number(processing[3])] ?? 0) + Number(processing[4]) / BYTES_PER_UNIT,
        state: Number(processing[2]),
      }
    else if (message.startsWith("detect_error") && (furthest === null || current.offset >= furthest.offset)) furthest = current
    else if (message.startsWith("resume")) repairing = true
  })
  parser.parse(inChunks(text))?.delete()
  parser.setLogger(null)
  const { offset, state } = furthest ?? current
  return { offset, expected: new Set(languageOf(parser).lookaheadIterator(state) ?? []) }
}

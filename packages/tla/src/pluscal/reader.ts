// Reads the tokens of an algorithm one after the other.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Text } from "../syntax/text.ts"
import type { Token } from "../syntax/tokens.ts"
import type { Expression, Piece } from "./expression.ts"

/** Words and symbols that never belong to an expression, so an expression ends before them. */
const ENDINGS = new Set(
  "; do then := ≔ begin variable variables || ‖ end else elsif if either or while with call return goto print assert skip procedure define process fair".split(
    " ",
  ),
)
/** A semicolon may be missing before these words and symbols. */
const CLOSING = new Set("end begin else elsif or do macro procedure process fair define } {".split(" "))
const OPENING = new Map([
  ["(", ")"],
  ["[", "]"],
  ["{", "}"],
  ["<<", ">>"],
  ["⟨", "⟩"],
])
const CLOSERS = new Set(OPENING.values())
const QUANTIFIERS = new Set(["\\A", "\\E", "∀", "∃", "\\forall", "\\exists"])

/** A cursor on the tokens of an algorithm. */
export class Reader {
  readonly #text: Text
  readonly #tokens: readonly Token[]
  readonly #lines: Int32Array
  #next = 0

  constructor(text: Text, tokens: readonly Token[]) {
    this.#text = text
    this.#tokens = tokens
    const starts = [0]
    for (let at = text.parsed.indexOf("\n"); at >= 0; at = text.parsed.indexOf("\n", at + 1)) starts.push(at + 1)
    this.#lines = Int32Array.from(starts)
  }

  /** The text of a coming token, or an empty text after the last one. */
  peek(ahead = 0): string {
    return this.#tokens[this.#next + ahead]?.text ?? ""
  }

  /** The location of the next token. */
  here(): SourceLocation {
    const token = this.#tokens[Math.min(this.#next, this.#tokens.length - 1)]
    return this.#text.locate(token?.start ?? 0, token?.end ?? 0)
  }

  fail(message: string, hint: string | null = null, at: SourceLocation = this.here()): never {
    throw new TlaError("syntax", message, at, hint)
  }

  incomplete(): never {
    return this.fail("the algorithm is not complete", "It ends with 'end algorithm', or with the brace that closes its first one.")
  }

  skipIf(text: string): boolean {
    if (this.peek() !== text) return false
    this.#next++
    return true
  }

  expect(text: string, ...alternatives: readonly string[]): void {
    if ([text, ...alternatives].some((each) => this.skipIf(each))) return
    if (this.peek() === "") this.incomplete()
    this.fail(`expected '${text}', but found '${this.peek()}'`)
  }

  /** Skips a semicolon, which may be missing before the end of a block. */
  semicolon(): void {
    if (this.skipIf(";") || CLOSING.has(this.peek())) return
    if (this.peek() === "") this.incomplete()
    this.fail(`a semicolon is missing before '${this.peek()}'`)
  }

  name(): string {
    const token = this.#tokens[this.#next]
    if (token === undefined) return this.incomplete()
    if (token.kind !== "word") return this.fail(`expected a name, but found '${this.peek()}'`)
    this.#next++
    return token.text
  }

  relation(): "=" | "\\in" {
    if (this.skipIf("=")) return "="
    this.expect("\\in", "∈")
    return "\\in"
  }

  /** An expression, up to a word or a symbol that cannot belong to it. */
  expression(purpose: string): Expression {
    const found = this.optionalExpression()
    return found.length === 0 ? this.fail(`the expression ${purpose} is missing`) : found
  }

  optionalExpression(): Expression {
    const pieces: Piece[] = []
    const open: Token[] = []
    let inQuantifier = false
    for (let token = this.#tokens[this.#next]; token !== undefined; token = this.#tokens[this.#next]) {
      const { text, kind } = token
      const previous = pieces.at(-1)?.text ?? ""
      const isField = kind === "word" && (previous === "." || previous === "[" || previous === ",")
      const isClosing = open.length === 0 && (text === ")" || text === "}" || (text === "," && !inQuantifier))
      if (kind !== "string" && ((ENDINGS.has(text) && !isField) || isClosing)) break
      if (OPENING.has(text)) open.push(token)
      else if (CLOSERS.has(text)) this.#close(open.pop(), text)
      if (open.length === 0) inQuantifier = QUANTIFIERS.has(text) || (inQuantifier && text !== ":")
      pieces.push(this.#piece(token))
      this.#next++
    }
    if (open.length > 0) this.#close(open.pop(), "")
    return pieces
  }

  #close(opening: Token | undefined, text: string): void {
    if (opening === undefined) this.fail(`'${text}' closes nothing`)
    if (OPENING.get(opening.text) === text) return
    this.fail(`'${opening.text}' is not closed`, null, this.#text.locate(opening.start, opening.end))
  }

  #piece({ kind, text, start }: Token): Piece {
    let low = 0
    let high = this.#lines.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if ((this.#lines[middle] ?? 0) <= start) low = middle
      else high = middle - 1
    }
    return { kind, text, line: low, column: start - (this.#lines[low] ?? 0) }
  }
}

// Parses the statements of an algorithm.
import type { SourceLocation } from "../error.ts"
import type { AfterCall, Assignment, LabelFairness, Statement } from "./algorithm.ts"
import { expressionOf } from "./expression.ts"
import type { Expression } from "./expression.ts"
import type { Reader } from "./reader.ts"

/** These words begin or end statements, so they are no labels. */
const KEYWORDS = new Set(
  "while if assert print else elsif either or end with when await skip call return goto begin then do process procedure macro".split(" "),
)
const RESERVED_LABELS = new Set(["Done", "Error"])

/** The notation of an algorithm: with words (`begin … end`) or with braces. */
export type Notation = "words" | "braces"

type Labeled = { readonly name: string; readonly at: SourceLocation }

/** Reads statements, and collects the labels that have a fairness modifier. */
export class StatementParser {
  readonly #reader: Reader
  readonly #notation: Notation
  #labels: { strong: string[]; unfair: string[] } = { strong: [], unfair: [] }
  /** All labels of the algorithm. */
  readonly allLabels = new Set<string>()

  constructor(reader: Reader, notation: Notation) {
    this.#reader = reader
    this.#notation = notation
  }

  /** The labels with a modifier since the last call. */
  takeLabels(): LabelFairness {
    const labels = this.#labels
    this.#labels = { strong: [], unfair: [] }
    return labels
  }

  /** Statements up to the end of the block, which is not read. */
  sequence(): readonly Statement[] {
    const reader = this.#reader
    const endings = this.#notation === "braces" ? ["}"] : ["end", "else", "elsif", "or"]
    const statements: Statement[] = []
    while (!endings.includes(reader.peek())) {
      if (reader.peek() === "") reader.incomplete()
      const labeled = this.#label()
      if (this.#notation === "braces" && reader.peek() === "{") statements.push(...this.#block(labeled))
      else statements.push(this.#statement(labeled))
    }
    if (statements.length === 0 && this.#notation === "braces") reader.fail("a block needs at least one statement", "Write skip.")
    return statements
  }

  #label(): Labeled | null {
    const reader = this.#reader
    if (reader.peek(1) !== ":" || KEYWORDS.has(reader.peek())) return null
    const at = reader.here()
    const name = reader.name()
    if (RESERVED_LABELS.has(name)) reader.fail(`'${name}' cannot be a label, because the translation uses it`, null, at)
    reader.expect(":")
    this.allLabels.add(name)
    if (reader.skipIf("+")) this.#labels.strong.push(name)
    else if (reader.skipIf("-")) this.#labels.unfair.push(name)
    return { name, at }
  }

  /** Statements in braces. A label before the block belongs to its first statement. */
  #block(labeled: Labeled | null): readonly Statement[] {
    const reader = this.#reader
    reader.expect("{")
    const [first, ...others] = this.sequence()
    reader.expect("}")
    reader.semicolon()
    if (first === undefined) return []
    if (labeled !== null && first.label !== null) reader.fail("this statement has two labels", "Remove one of them.", first.at)
    return [{ ...first, label: labeled?.name ?? first.label }, ...others]
  }

  /** The body of a statement in the notation with braces: a block, or one statement. */
  #single(): readonly Statement[] {
    const labeled = this.#label()
    return this.#reader.peek() === "{" ? this.#block(labeled) : [this.#statement(labeled)]
  }

  #statement(labeled: Labeled | null): Statement {
    const reader = this.#reader
    const at = reader.here()
    const common = { label: labeled?.name ?? null, at, macroAt: null }
    switch (reader.peek()) {
      case "if":
        return this.#if(common, true)
      case "either":
        return { ...common, ...this.#either() }
      case "with":
        reader.expect("with")
        if (this.#notation === "braces") reader.expect("(")
        return this.#with(common)
      case "while":
        return { ...common, ...this.#while() }
      case "when":
      case "await":
        return { ...common, kind: "await", value: this.#operand("of this condition") }
      case "print":
        return { ...common, kind: "print", value: this.#operand("to print") }
      case "assert":
        return { ...common, kind: "assert", value: this.#operand("to assert") }
      case "skip":
        reader.expect("skip")
        reader.semicolon()
        return { ...common, kind: "skip" }
      case "return":
        reader.expect("return")
        reader.semicolon()
        return { ...common, kind: "return" }
      case "goto":
        return { ...common, kind: "goto", target: this.#target() }
      case "call":
        return { ...common, ...this.#call() }
      default:
        if (reader.peek(1) !== "(") return { ...common, kind: "assign", parts: this.#assignments() }
        const name = reader.name()
        const found = { ...common, kind: "macro", name, arguments: this.#arguments() } as const
        reader.semicolon()
        return found
    }
  }

  #operand(purpose: string): Expression {
    this.#reader.name()
    const value = this.#reader.expression(purpose)
    this.#reader.semicolon()
    return value
  }

  #target(): string {
    const reader = this.#reader
    reader.expect("goto")
    const target = reader.peek() === '"Done"' ? (reader.expect('"Done"'), "Done") : reader.name()
    reader.semicolon()
    return target
  }

  #test(keyword: string): Expression {
    const reader = this.#reader
    const inBraces = this.#notation === "braces"
    reader.expect(keyword)
    if (inBraces) reader.expect("(")
    const test = reader.expression("of this condition")
    if (inBraces) reader.expect(")")
    return test
  }

  #if(common: Pick<Statement, "label" | "at" | "macroAt">, isOutermost: boolean): Statement {
    const reader = this.#reader
    const test = this.#test(isOutermost ? "if" : "elsif")
    if (this.#notation === "braces") {
      const then = this.#single()
      return { ...common, kind: "if", test, branches: [then, reader.skipIf("else") ? this.#single() : []] }
    }
    reader.expect("then")
    const then = this.sequence()
    if (then.length === 0) reader.fail("there is no statement after 'then'", "Write skip.")
    const otherwise =
      reader.peek() === "elsif"
        ? [this.#if({ label: null, at: reader.here(), macroAt: null }, false)]
        : reader.skipIf("else")
          ? this.sequence()
          : []
    if (isOutermost) {
      reader.expect("end")
      reader.expect("if")
      reader.semicolon()
    }
    return { ...common, kind: "if", test, branches: [then, otherwise] }
  }

  #either(): { readonly kind: "either"; readonly branches: readonly (readonly Statement[])[] } {
    const reader = this.#reader
    const at = reader.here()
    reader.expect("either")
    const branches: (readonly Statement[])[] = []
    do {
      const branch = this.#notation === "braces" ? this.#single() : this.sequence()
      if (branch.length === 0) reader.fail("a branch of 'either' needs at least one statement", "Write skip.")
      branches.push(branch)
    } while (reader.skipIf("or"))
    if (this.#notation === "words") {
      reader.expect("end")
      reader.expect("either")
      reader.semicolon()
    }
    if (branches.length === 1) reader.fail("'either' needs a second branch", "Add 'or' and its statements.", at)
    return { kind: "either", branches }
  }

  /** `with` can introduce several names, each of which may depend on the ones before it. */
  #with(common: Pick<Statement, "label" | "at" | "macroAt">): Statement {
    const reader = this.#reader
    const closing = this.#notation === "braces" ? ")" : "do"
    const name = reader.name()
    const relation = reader.relation()
    const value = reader.expression(`of '${name}'`)
    if (reader.peek() !== closing && !reader.skipIf(",")) reader.expect(";")
    const inner = { label: null, at: common.at, macroAt: null }
    if (!reader.skipIf(closing)) return { ...common, kind: "with", name, relation, value, body: [this.#with(inner)] }
    if (this.#notation === "braces") return { ...common, kind: "with", name, relation, value, body: this.#single() }
    const body = this.sequence()
    if (body.length === 0) reader.fail("'with' needs at least one statement", "Write skip.")
    reader.expect("end")
    reader.expect("with")
    reader.semicolon()
    return { ...common, kind: "with", name, relation, value, body }
  }

  #while(): { readonly kind: "while"; readonly test: Expression; readonly body: readonly Statement[] } {
    const reader = this.#reader
    const test = this.#test("while")
    if (this.#notation === "braces") return { kind: "while", test, body: this.#single() }
    reader.expect("do")
    const body = this.sequence()
    if (body.length === 0) reader.fail("'while' needs at least one statement", "Write skip.")
    reader.expect("end")
    reader.expect("while")
    reader.semicolon()
    return { kind: "while", test, body }
  }

  #call(): Pick<Extract<Statement, { kind: "call" }>, "kind" | "procedure" | "arguments" | "after"> {
    const reader = this.#reader
    reader.expect("call")
    const procedure = reader.name()
    const found = this.#arguments()
    reader.semicolon()
    return { kind: "call", procedure, arguments: found, after: this.#afterCall() }
  }

  #afterCall(): AfterCall | null {
    const reader = this.#reader
    if (reader.peek() === "goto") return { kind: "goto", target: this.#target() }
    if (!reader.skipIf("return")) return null
    reader.semicolon()
    return { kind: "return" }
  }

  #arguments(): readonly Expression[] {
    const reader = this.#reader
    reader.expect("(")
    const found: Expression[] = []
    while (!reader.skipIf(")")) {
      if (found.length > 0) reader.expect(",")
      found.push(reader.expression("of this argument"))
    }
    return found
  }

  #assignments(): readonly Assignment[] {
    const reader = this.#reader
    const parts: Assignment[] = []
    do {
      const name = reader.name()
      const index = reader.optionalExpression()
      reader.expect(":=", "≔")
      parts.push({ name, index: index.length === 0 ? expressionOf([]) : index, value: reader.expression(`after '${name} :='`) })
    } while (reader.skipIf("||") || reader.skipIf("‖"))
    reader.semicolon()
    return parts
  }
}

// Parses an algorithm: its declarations, macros, procedures and processes.
import type { Text } from "../syntax/text.ts"
import type { Token } from "../syntax/tokens.ts"
import type { Algorithm, Fairness, Macro, Procedure, Process, Variable } from "./algorithm.ts"
import { expressionOf } from "./expression.ts"
import { Reader } from "./reader.ts"
import { StatementParser } from "./statements.ts"
import type { Notation } from "./statements.ts"

const AFTER_VARIABLES = new Set(["begin", "{", "procedure", "process", "fair", "define", "macro"])
const defaultValue = expressionOf([{ kind: "word", text: "defaultInitValue" }])

class AlgorithmParser {
  readonly #reader: Reader
  readonly #notation: Notation
  readonly #statements: StatementParser
  #usesDefaultValue = false

  constructor(reader: Reader, notation: Notation) {
    this.#reader = reader
    this.#notation = notation
    this.#statements = new StatementParser(reader, notation)
  }

  parse(name: string, isFair: boolean, at: Algorithm["at"]): Algorithm {
    const reader = this.#reader
    if (this.#notation === "braces") reader.expect("{")
    const variables = this.#variables()
    const definitions = this.#definitions()
    const macros: Macro[] = []
    while (reader.peek() === "macro") macros.push(this.#macro(macros))
    const procedures: Procedure[] = []
    while (reader.peek() === "procedure") procedures.push(this.#procedure())
    const processes: Process[] = []
    // `fair` before the statements of a sequential algorithm is the notation of PlusCal 1.5.
    const isFairBody = reader.peek() === "fair" && ["begin", "{"].includes(reader.peek(1)) && reader.skipIf("fair")
    while (reader.peek() === "process" || reader.peek() === "fair") processes.push(this.#process())
    const body = processes.length > 0 ? [] : this.#body()
    this.#end("algorithm")
    const { allLabels } = this.#statements
    const hasLabels = allLabels.size > 0
    const usesDefaultValue = this.#usesDefaultValue
    return {
      name,
      isFair: isFair || isFairBody,
      variables,
      definitions,
      macros,
      procedures,
      processes,
      body,
      usesDefaultValue,
      hasLabels,
      at,
    }
  }

  /** Statements between `begin` and `end`, or in braces. The end is not read. */
  #body(): Algorithm["body"] {
    const reader = this.#reader
    if (this.#notation === "words") {
      reader.expect("begin")
      return this.#statements.sequence()
    }
    reader.expect("{")
    const body = this.#statements.sequence()
    reader.expect("}")
    return body
  }

  #end(word: string): void {
    const reader = this.#reader
    if (this.#notation === "words") {
      reader.expect("end")
      reader.expect(word)
    } else if (word === "algorithm") reader.expect("}")
    if (word !== "algorithm") reader.skipIf(";")
  }

  #variables(): readonly Variable[] {
    const reader = this.#reader
    if (!reader.skipIf("variables") && !reader.skipIf("variable")) return []
    const found: Variable[] = []
    while (!AFTER_VARIABLES.has(reader.peek())) {
      found.push(this.#variable())
      if (!reader.skipIf(",")) reader.semicolon()
    }
    return found
  }

  #variable(): Variable {
    const reader = this.#reader
    const at = reader.here()
    const name = reader.name()
    if (["=", "\\in", "∈"].includes(reader.peek())) {
      return { name, relation: reader.relation(), value: reader.expression(`for '${name}'`), at }
    }
    this.#usesDefaultValue = true
    return { name, relation: "=", value: defaultValue, at }
  }

  /** The text of the `define` block, which is copied into the module. */
  #definitions(): Algorithm["definitions"] {
    const reader = this.#reader
    if (!reader.skipIf("define")) return []
    if (this.#notation === "braces") reader.expect("{")
    const definitions = reader.optionalExpression()
    if (this.#notation === "braces") reader.expect("}")
    else {
      reader.expect("end")
      reader.expect("define")
    }
    reader.semicolon()
    return definitions
  }

  #macro(earlier: readonly Macro[]): Macro {
    const reader = this.#reader
    reader.expect("macro")
    const at = reader.here()
    const name = reader.name()
    if (earlier.some((macro) => macro.name === name)) reader.fail(`there are two macros with the name '${name}'`, null, at)
    const parameters = this.#list(() => reader.name())
    const before = this.#statements.allLabels.size
    const body = this.#body()
    if (this.#statements.allLabels.size > before) reader.fail(`the macro '${name}' contains a label`, "Put labels outside of macros.", at)
    this.#end("macro")
    return { name, parameters, body, at }
  }

  #list<T>(read: () => T): readonly T[] {
    const reader = this.#reader
    reader.expect("(")
    const found: T[] = []
    while (!reader.skipIf(")")) {
      if (found.length > 0) reader.expect(",")
      found.push(read())
    }
    return found
  }

  #procedure(): Procedure {
    const reader = this.#reader
    reader.expect("procedure")
    const at = reader.here()
    const name = reader.name()
    const parameters = this.#list(() => this.#variable())
    const variables = this.#variables()
    for (const variable of [...parameters, ...variables]) {
      if (variable.relation !== "=") reader.fail(`'${variable.name}' is a variable of a procedure, and needs '='`, null, variable.at)
    }
    this.#statements.takeLabels()
    const body = this.#body()
    this.#end("procedure")
    return { name, parameters, variables, body, labels: this.#statements.takeLabels(), at }
  }

  #process(): Process {
    const reader = this.#reader
    const inBraces = this.#notation === "braces"
    const fairness: Fairness = reader.skipIf("fair") ? (reader.skipIf("+") ? "strong" : "weak") : "none"
    reader.expect("process")
    if (inBraces) reader.expect("(")
    const at = reader.here()
    const name = reader.name()
    const relation = reader.relation()
    const id = reader.expression(`that identifies the process '${name}'`)
    if (inBraces) reader.expect(")")
    const variables = this.#variables()
    this.#statements.takeLabels()
    const body = this.#body()
    this.#end("process")
    return { name, relation, id, fairness, variables, body, labels: this.#statements.takeLabels(), at }
  }
}

/** Parses the tokens that follow `--algorithm` or `--fair algorithm`. */
export const parseAlgorithm = (text: Text, tokens: readonly Token[], isFair: boolean): Algorithm => {
  const reader = new Reader(text, tokens)
  const at = reader.here()
  const name = reader.name()
  return new AlgorithmParser(reader, reader.peek() === "{" ? "braces" : "words").parse(name, isFair, at)
}

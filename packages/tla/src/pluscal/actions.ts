// Writes the actions of an algorithm as TLA+ formulas.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Assignment } from "./algorithm.ts"
import { expressionOf, joined, linesOf, substitute } from "./expression.ts"
import type { Expression } from "./expression.ts"
import { beside, bullets, closed, hang, wrapped } from "./lines.ts"
import type { Lines } from "./lines.ts"
import type { Action, Step } from "./steps.ts"

/** The variables of an algorithm. */
export type Variables = {
  readonly all: readonly string[]
  /** Variables of procedures and of sets of processes. Each process has its own value. */
  readonly perProcess: ReadonlySet<string>
}

/** The process that takes a step: `self`, or the id of a single process. Null in a sequential algorithm. */
export type Self = Expression | null

export const self: Expression = expressionOf([{ kind: "word", text: "self" }])

const bracketed = (inner: Expression): Expression =>
  joined(joined(expressionOf([{ kind: "symbol", text: "[" }]), inner), expressionOf([{ kind: "symbol", text: "]" }]))

/** Adds primes to changed variables, and the process to variables that each process has. */
export const resolved = (expression: Expression, variables: Variables, by: Self, changed: ReadonlySet<string> = new Set()): Expression =>
  substitute(expression, (piece) => {
    const isPrimed = piece.kind === "word" && changed.has(piece.text)
    const isIndexed = by !== null && (piece.kind === "added" || (piece.kind === "word" && variables.perProcess.has(piece.text)))
    if (!isPrimed && !isIndexed) return null
    const name = isPrimed ? joined([piece], expressionOf([{ kind: "symbol", text: "'" }])) : [piece]
    return isIndexed ? joined(name, bracketed(by)) : name
  })

const SIGNIFICANT = /"(?:[^"\\]|\\.)*"|<<|>>|[([{]|[)\]}]|[=#<>]|\|-|-\||\\(?![ oX]|$)|\/\\/g

/** True if the expression has an operator on its first line that could bind weaker than `=`. */
const needsParentheses = (expression: Lines): boolean => {
  let depth = 0
  for (const [symbol] of (expression[0] ?? "").matchAll(SIGNIFICANT)) {
    if (/^(?:<<|[([{])$/.test(symbol)) depth++
    else if (/^(?:>>|[)\]}])$/.test(symbol)) depth--
    else if (depth === 0 && !symbol.startsWith('"')) return true
  }
  return false
}

/** The value in parentheses, if it needs them behind `=`. */
export const valueLines = (value: Expression): Lines => {
  const lines = linesOf(value)
  return needsParentheses(lines) ? closed(hang("(", lines), ")") : lines
}

const location = (at: SourceLocation): string => `line ${at.line}, column ${at.column}`

/** Variables that keep their values, or an empty list. */
const unchanged = (names: readonly string[]): readonly Lines[] => {
  const [first] = names
  if (first === undefined) return []
  if (names.length > 1) return [wrapped("UNCHANGED << ", names, ", ", " >>", 60)]
  return [[first.length > 5 ? `UNCHANGED ${first}` : `${first}' = ${first}`]]
}

/** The formula of a step, and the variables that have changed after it. */
type Written = { readonly lines: Lines; readonly changed: ReadonlySet<string> }

/** Writes the actions of one process or procedure. */
export class ActionWriter {
  readonly #variables: Variables
  readonly #self: Self

  constructor(variables: Variables, by: Self) {
    this.#variables = variables
    this.#self = by
  }

  action(heading: string, { steps }: Action): Lines {
    const { lines, changed } = this.#steps(steps, new Set())
    const rest = unchanged(this.#variables.all.filter((name) => !changed.has(name)))
    const [only] = lines
    return hang(
      `${heading} == `,
      lines.length === 1 && rest.length === 0 && only !== undefined ? only : bullets("/\\", [...lines, ...rest]),
    )
  }

  #steps(steps: readonly Step[], before: ReadonlySet<string>): { readonly lines: readonly Lines[]; readonly changed: ReadonlySet<string> } {
    let changed = before
    const lines = steps.map((step) => {
      const written = this.#step(step, changed)
      changed = written.changed
      return written.lines
    })
    return { lines, changed }
  }

  #step(step: Step, changed: ReadonlySet<string>): Written {
    switch (step.kind) {
      case "assign":
        return this.#assign(step.parts, changed, step.at)
      case "skip":
        return { lines: ["TRUE"], changed }
      case "await":
        return { lines: this.#lines(step.value, changed), changed }
      case "print":
        return { lines: closed(hang("PrintT(", this.#lines(step.value, changed)), ")"), changed }
      case "assert": {
        const call = step.macroAt === null ? "" : ` of macro called at ${location(step.macroAt)}`
        const message = `"Failure of assertion at ${location(step.at)}${call}.")`
        const condition = closed(hang("Assert(", this.#lines(step.value, changed)), ", ")
        const isLong = (condition.at(-1) ?? "").length + message.length > 70
        return {
          lines: isLong ? [...closed(condition, "").map((line) => line.trimEnd()), `       ${message}`] : closed(condition, message),
          changed,
        }
      }
      case "with": {
        const value = this.#lines(step.value, changed)
        const heading =
          step.relation === "=" ? closed(hang(`LET ${step.name} == `, value), " IN") : closed(hang(`\\E ${step.name} \\in `, value), ":")
        const body = this.#steps(step.body, changed)
        const [only] = body.lines
        const inner = body.lines.length === 1 && only !== undefined ? only : bullets("/\\", body.lines)
        return { lines: [...heading, ...hang("  ", inner)], changed: body.changed }
      }
      case "if": {
        const { branches, changed: after } = this.#branches(step.branches, changed)
        const inner = branches.flatMap((lines, index) => hang(index === 0 ? "   THEN " : "   ELSE ", bullets("/\\", lines)))
        return { lines: [...hang("IF ", this.#lines(step.test, changed)), ...inner], changed: after }
      }
      case "either": {
        const { branches, changed: after } = this.#branches(step.branches, changed)
        const lines = branches.map((branch) => bullets("/\\", branch))
        return { lines: bullets("\\/", lines), changed: after }
      }
    }
  }

  /** Alternatives. Each one says that the variables that only others change keep their values. */
  #branches(
    alternatives: readonly (readonly Step[])[],
    before: ReadonlySet<string>,
  ): { readonly branches: readonly (readonly Lines[])[]; readonly changed: ReadonlySet<string> } {
    const written = alternatives.map((steps) => this.#steps(steps, before))
    const changed = new Set(written.flatMap((branch) => [...branch.changed]))
    const branches = written.map((branch) => {
      const rest = unchanged(this.#variables.all.filter((name) => changed.has(name) && !branch.changed.has(name)))
      return [...(branch.lines.length === 0 ? [["TRUE"]] : branch.lines), ...rest]
    })
    return { branches, changed }
  }

  #lines(expression: Expression, changed: ReadonlySet<string>): Lines {
    return linesOf(resolved(expression, this.#variables, this.#self, changed))
  }

  #assign(parts: readonly Assignment[], changed: ReadonlySet<string>, at: SourceLocation | null): Written {
    const names = [...new Set(parts.map(({ name }) => name))].toSorted((a, b) => (a < b ? -1 : 1))
    const lines = names.map((name) => {
      if (!this.#variables.all.includes(name))
        throw new TlaError("syntax", `'${name}' is not a variable`, at, "Declare it with 'variables'.")
      const own = parts.filter((part) => part.name === name)
      if (changed.has(name) || (own.length > 1 && own.some(({ index }) => index.length === 0))) {
        throw new TlaError("syntax", `a step assigns '${name}' twice`, at, "Put a label before the second assignment.")
      }
      return this.#update(name, own, changed)
    })
    const [only] = lines
    return { lines: lines.length === 1 && only !== undefined ? only : bullets("/\\", lines), changed: new Set([...changed, ...names]) }
  }

  #update(name: string, parts: readonly Assignment[], changed: ReadonlySet<string>): Lines {
    const isIndexed = this.#self !== null && (name === "pc" || name === "stack" || this.#variables.perProcess.has(name))
    const [first] = parts
    if (first !== undefined && first.index.length === 0 && !isIndexed) {
      return hang(`${name}' = `, valueLines(resolved(first.value, this.#variables, this.#self, changed)))
    }
    const process = isIndexed ? bracketed(this.#self) : []
    const updates = parts.map(({ index, value }, position) => {
      const target = hang("!", linesOf(joined(process, resolved(index, this.#variables, this.#self, changed))))
      return closed(beside(closed(target, " = "), this.#lines(value, changed)), position === parts.length - 1 ? "]" : ",")
    })
    return hang(`${name}' = [${name} EXCEPT `, updates.flat())
  }
}

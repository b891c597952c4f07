// Converts the statements of an algorithm to actions: each label begins an action, and the variable `pc` names the next one.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Algorithm, Assignment, Procedure, Statement } from "./algorithm.ts"
import { branchesOf } from "./algorithm.ts"
import { expressionOf, isOnly, joined, stacked } from "./expression.ts"
import type { Expression, Piece } from "./expression.ts"

/** A part of an action. */
export type Step =
  | { readonly kind: "assign"; readonly parts: readonly Assignment[]; readonly at: SourceLocation | null }
  | { readonly kind: "if"; readonly test: Expression; readonly branches: readonly (readonly Step[])[] }
  | { readonly kind: "either"; readonly branches: readonly (readonly Step[])[] }
  | {
      readonly kind: "with"
      readonly name: string
      readonly relation: "=" | "\\in"
      readonly value: Expression
      readonly body: readonly Step[]
    }
  | { readonly kind: "await" | "print"; readonly value: Expression }
  | { readonly kind: "assert"; readonly value: Expression; readonly at: SourceLocation; readonly macroAt: SourceLocation | null }
  | { readonly kind: "skip" }

export type Action = { readonly label: string; readonly steps: readonly Step[] }

/** The steps up to the next label, and the actions that begin at the labels inside. */
type Split = {
  readonly steps: readonly Step[]
  readonly actions: readonly Action[]
  /** True if the steps do not set `pc` yet. */
  readonly fallsThrough: boolean
}

const word = (text: string): Pick<Piece, "kind" | "text"> => ({ kind: "word", text })
const symbol = (text: string): Pick<Piece, "kind" | "text"> => ({ kind: "symbol", text })
const quoted = (text: string): Pick<Piece, "kind" | "text"> => ({ kind: "string", text: `"${text}"` })
const stack = { kind: "added", text: "stack" } as const

const assign = (name: string, value: Expression, at: SourceLocation | null = null): Step => ({
  kind: "assign",
  parts: [{ name, index: [], value }],
  at,
})
const goTo = (label: string): Step => assign("pc", expressionOf([quoted(label)]))

const hasLabel = (statements: readonly Statement[]): boolean =>
  statements.some((statement) => statement.label !== null || branchesOf(statement).some(hasLabel))

/** The statements before the first label, and one list for each label. */
const groupsOf = (statements: readonly Statement[]): readonly (readonly Statement[])[] => {
  const groups: Statement[][] = [[]]
  for (const statement of statements) {
    if (statement.label === null) groups.at(-1)?.push(statement)
    else groups.push([statement])
  }
  return groups
}

const labelOf = (group: readonly Statement[] | undefined): string | null => group?.[0]?.label ?? null

/** Converts the bodies of one algorithm. */
export class Steps {
  readonly #procedures: readonly Procedure[]
  readonly #usesPc: boolean

  constructor(algorithm: Algorithm, usesPc: boolean) {
    this.#procedures = algorithm.procedures
    this.#usesPc = usesPc
  }

  /** The actions of a body. `next` is the label after its last statement. */
  actions(body: readonly Statement[], next: string, procedure: Procedure | null): readonly Action[] {
    const groups = groupsOf(body).slice(1)
    return groups.flatMap((group, index) => this.#action(group, labelOf(groups[index + 1]) ?? next, procedure))
  }

  #action(group: readonly Statement[], next: string, procedure: Procedure | null): readonly Action[] {
    const [first, ...rest] = group
    const label = first?.label
    if (first === undefined || label === null || label === undefined) return []
    const enabled: Step = {
      kind: "await",
      value: expressionOf([{ kind: "added", text: "pc" }, symbol("="), quoted(label)]),
    }
    const begin = this.#usesPc ? [enabled] : []
    if (first.kind !== "while") {
      const { steps, actions } = this.#complete([{ ...first, label: null }, ...rest], next, procedure)
      return [{ label, steps: [...begin, ...steps] }, ...actions]
    }
    const [inner = [], ...labeled] = groupsOf(first.body)
    const loop = this.#complete(inner, labelOf(labeled[0]) ?? label, procedure)
    const body = labeled.flatMap((each, index) => this.#action(each, labelOf(labeled[index + 1]) ?? label, procedure))
    if (isOnly(first.test, "TRUE")) return [{ label, steps: [...begin, ...loop.steps] }, ...body, ...loop.actions]
    const after = this.#complete(rest, next, procedure)
    const steps: readonly Step[] = [...begin, { kind: "if", test: first.test, branches: [loop.steps, after.steps] }]
    return [{ label, steps }, ...body, ...loop.actions, ...after.actions]
  }

  /** Like `#split`, with an assignment to `pc` on every path. */
  #complete(statements: readonly Statement[], next: string, procedure: Procedure | null): Split {
    const split = this.#split(statements, next, procedure)
    return split.fallsThrough && this.#usesPc ? { ...split, steps: [...split.steps, goTo(next)], fallsThrough: false } : split
  }

  #split(statements: readonly Statement[], next: string, procedure: Procedure | null): Split {
    const last = statements.at(-1)
    if (last === undefined) return { steps: [], actions: [], fallsThrough: true }
    const end = this.#last(last, next, procedure)
    return { ...end, steps: [...statements.slice(0, -1).map((statement) => this.#simple(statement)), ...end.steps] }
  }

  #last(statement: Statement, next: string, procedure: Procedure | null): Split {
    switch (statement.kind) {
      case "goto":
        return { steps: [goTo(statement.target)], actions: [], fallsThrough: false }
      case "return":
        return { steps: this.#return(procedure, statement.at), actions: [], fallsThrough: false }
      case "call":
        return { steps: this.#call(statement, next, procedure), actions: [], fallsThrough: false }
      case "with": {
        const body = this.#split(statement.body, next, procedure)
        return { ...body, steps: [{ ...statement, body: body.steps }] }
      }
      case "if":
      case "either":
        return this.#branches(statement, next, procedure)
      default:
        return { steps: [this.#simple(statement)], actions: [], fallsThrough: true }
    }
  }

  #branches(statement: Extract<Statement, { kind: "if" | "either" }>, next: string, procedure: Procedure | null): Split {
    const withResult = (branches: readonly (readonly Step[])[]): readonly Step[] => [{ ...statement, branches }]
    const bodies = branchesOf(statement)
    if (!bodies.some(hasLabel)) {
      const splits = bodies.map((body) => this.#split(body, next, procedure))
      if (splits.every(({ fallsThrough }) => fallsThrough)) {
        return { steps: withResult(splits.map(({ steps }) => steps)), actions: [], fallsThrough: true }
      }
      const completed = splits.map(({ steps, fallsThrough }) => (fallsThrough && this.#usesPc ? [...steps, goTo(next)] : steps))
      return { steps: withResult(completed), actions: [], fallsThrough: false }
    }
    const parts = bodies.map((body) => {
      const [inner = [], ...labeled] = groupsOf(body)
      return {
        begin: this.#complete(inner, labelOf(labeled[0]) ?? next, procedure),
        labeled: labeled.flatMap((group, index) => this.#action(group, labelOf(labeled[index + 1]) ?? next, procedure)),
      }
    })
    const actions =
      statement.kind === "if"
        ? [...parts.flatMap(({ labeled }) => labeled), ...parts.flatMap(({ begin }) => begin.actions)]
        : parts.flatMap(({ begin, labeled }) => [...begin.actions, ...labeled])
    return { steps: withResult(parts.map(({ begin }) => begin.steps)), actions, fallsThrough: false }
  }

  /** A statement that does not change the order of steps. */
  #simple(statement: Statement): Step {
    const simple = (body: readonly Statement[]): readonly Step[] => body.map((each) => this.#simple(each))
    switch (statement.kind) {
      case "assign":
      case "skip":
      case "await":
      case "print":
        return statement
      case "assert":
        return { kind: "assert", value: statement.value, at: statement.at, macroAt: statement.macroAt }
      case "if":
      case "either":
        return { ...statement, branches: statement.branches.map(simple) }
      case "with":
        return { ...statement, body: simple(statement.body) }
      default:
        throw new TlaError("syntax", `the statement after '${statement.kind}' needs a label`, statement.at)
    }
  }

  #procedure(name: string, at: SourceLocation): Procedure {
    const found = this.#procedures.find((procedure) => procedure.name === name)
    if (found === undefined) throw new TlaError("syntax", `there is no procedure '${name}'`, at)
    return found
  }

  #return(procedure: Procedure | null, at: SourceLocation): readonly Step[] {
    if (procedure === null) throw new TlaError("syntax", "'return' is only allowed in a procedure", at)
    return [
      assign("pc", saved("pc")),
      ...[...procedure.variables, ...procedure.parameters].map(({ name }) => assign(name, saved(name))),
      assign("stack", expressionOf([word("Tail"), symbol("("), stack, symbol(")")], "")),
    ]
  }

  #call(statement: Extract<Statement, { kind: "call" }>, next: string, caller: Procedure | null): readonly Step[] {
    const { after, at } = statement
    const called = this.#procedure(statement.procedure, at)
    if (called.parameters.length !== statement.arguments.length) {
      const message = `the procedure '${called.name}' has ${called.parameters.length} parameters, not ${statement.arguments.length}`
      throw new TlaError("syntax", message, at)
    }
    if (after?.kind === "return" && caller === null) throw new TlaError("syntax", "'return' is only allowed in a procedure", at)
    const isTail = after?.kind === "return"
    const isRecursive = isTail && caller?.name === called.name
    const returnTo = after?.kind === "goto" ? after.target : next
    const restored =
      isTail && !isRecursive && caller !== null ? caller.variables.map(({ name }) => ({ name, index: [], value: saved(name) })) : []
    const frame = isRecursive
      ? []
      : [{ name: "stack", index: [], value: frameFor(called, isTail ? saved("pc") : expressionOf([quoted(returnTo)]), isTail) }]
    const parameters = called.parameters.map(({ name }, index) => ({ name, index: [], value: statement.arguments[index] ?? [] }))
    const parts = [...restored, ...frame, ...parameters]
    const body = called.body[0]?.label ?? "Done"
    return [
      ...(parts.length === 0 ? [] : [{ kind: "assign", parts, at } as const]),
      ...called.variables.map(({ name, value }) => assign(name, value, at)),
      goTo(body),
    ]
  }
}

/** The value that the newest frame of the stack has for a variable. */
const saved = (name: string): Expression => expressionOf([word("Head"), symbol("("), stack, symbol(")"), symbol("."), word(name)], "")

/** The stack with a frame for a called procedure: the label to return to, and the values to restore. */
const frameFor = (called: Procedure, returnTo: Expression, isTail: boolean): Expression => {
  const names = [...called.variables, ...called.parameters].map(({ name }) => name)
  const values = [returnTo, ...names.map((name) => expressionOf([word(name)]))]
  const fields = ["pc", ...names].map((name, index) =>
    joined(expressionOf([symbol(","), word(name), symbol("|->")]), values[index] ?? [], 1),
  )
  const rest = expressionOf(isTail ? [word("Tail"), symbol("("), stack, symbol(")")] : [stack], "")
  return stacked(
    [
      expressionOf([symbol("<<"), symbol("["), word("procedure"), symbol("|->"), quoted(called.name)]),
      ...fields,
      joined(expressionOf([symbol("]"), symbol(">>"), symbol("\\o")]), rest, 1),
    ],
    3,
  )
}

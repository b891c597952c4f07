// The syntax tree of an algorithm. Both notations, with `begin … end` and with braces, have the same tree.
import type { SourceLocation } from "../error.ts"
import type { Expression } from "./expression.ts"

/** A declared variable. Without an initial value, it gets the constant `defaultInitValue`. */
export type Variable = {
  readonly name: string
  /** The relation between the variable and its initial value. */
  readonly relation: "=" | "\\in"
  readonly value: Expression
  readonly at: SourceLocation
}

/** One of the assignments that a statement makes at the same time, such as `x[1] := 2`. */
export type Assignment = { readonly name: string; readonly index: Expression; readonly value: Expression }

/** The continuation after a procedure has returned, if it is not the next statement. */
export type AfterCall = { readonly kind: "return" } | { readonly kind: "goto"; readonly target: string }

type Common = {
  readonly label: string | null
  readonly at: SourceLocation
  /** The call of the macro from which this statement comes. */
  readonly macroAt: SourceLocation | null
}

export type Statement = Common &
  (
    | { readonly kind: "assign"; readonly parts: readonly Assignment[] }
    /** The first branch is for a true condition, the second one for a false condition. */
    | { readonly kind: "if"; readonly test: Expression; readonly branches: readonly (readonly Statement[])[] }
    | { readonly kind: "either"; readonly branches: readonly (readonly Statement[])[] }
    | {
        readonly kind: "with"
        readonly name: string
        readonly relation: "=" | "\\in"
        readonly value: Expression
        readonly body: readonly Statement[]
      }
    | { readonly kind: "while"; readonly test: Expression; readonly body: readonly Statement[] }
    | { readonly kind: "await" | "print" | "assert"; readonly value: Expression }
    | { readonly kind: "skip" }
    | { readonly kind: "return" }
    | { readonly kind: "goto"; readonly target: string }
    | {
        readonly kind: "call"
        readonly procedure: string
        readonly arguments: readonly Expression[]
        readonly after: AfterCall | null
      }
    | { readonly kind: "macro"; readonly name: string; readonly arguments: readonly Expression[] }
  )

export type Macro = {
  readonly name: string
  readonly parameters: readonly string[]
  readonly body: readonly Statement[]
  readonly at: SourceLocation
}

/** The labels with a fairness modifier: `a:+` is strongly fair, `a:-` is not fair. */
export type LabelFairness = { readonly strong: readonly string[]; readonly unfair: readonly string[] }

export type Procedure = {
  readonly name: string
  readonly parameters: readonly Variable[]
  readonly variables: readonly Variable[]
  readonly body: readonly Statement[]
  readonly labels: LabelFairness
  readonly at: SourceLocation
}

export type Fairness = "none" | "weak" | "strong"

export type Process = {
  readonly name: string
  /** `=` for a single process, `\in` for a set of processes. */
  readonly relation: "=" | "\\in"
  readonly id: Expression
  readonly fairness: Fairness
  readonly variables: readonly Variable[]
  readonly body: readonly Statement[]
  readonly labels: LabelFairness
  readonly at: SourceLocation
}

export type Algorithm = {
  readonly name: string
  readonly isFair: boolean
  readonly variables: readonly Variable[]
  readonly definitions: Expression
  readonly macros: readonly Macro[]
  readonly procedures: readonly Procedure[]
  /** Empty for a sequential algorithm. */
  readonly processes: readonly Process[]
  /** The statements of a sequential algorithm. */
  readonly body: readonly Statement[]
  /** True if a variable or a parameter has no initial value. */
  readonly usesDefaultValue: boolean
  readonly hasLabels: boolean
  readonly at: SourceLocation
}

/** The statements inside a statement, one list for each branch. */
export const branchesOf = (statement: Statement): readonly (readonly Statement[])[] => {
  switch (statement.kind) {
    case "if":
    case "either":
      return statement.branches
    case "with":
    case "while":
      return [statement.body]
    default:
      return []
  }
}

/** The same statement with other statements inside. */
export const withBranches = (statement: Statement, map: (body: readonly Statement[]) => readonly Statement[]): Statement => {
  switch (statement.kind) {
    case "if":
    case "either":
      return { ...statement, branches: statement.branches.map(map) }
    case "with":
    case "while":
      return { ...statement, body: map(statement.body) }
    default:
      return statement
  }
}

/** The same statement with other expressions. The expressions of statements inside are not changed. */
export const withExpressions = (statement: Statement, map: (expression: Expression) => Expression): Statement => {
  switch (statement.kind) {
    case "assign":
      return { ...statement, parts: statement.parts.map((part) => ({ ...part, index: map(part.index), value: map(part.value) })) }
    case "if":
    case "while":
      return { ...statement, test: map(statement.test) }
    case "with":
    case "await":
    case "print":
    case "assert":
      return { ...statement, value: map(statement.value) }
    case "call":
    case "macro":
      return { ...statement, arguments: statement.arguments.map(map) }
    default:
      return statement
  }
}

// Renames variables and labels whose names occur in several procedures or processes, because a module has only one scope.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Algorithm, LabelFairness, Statement, Variable } from "./algorithm.ts"
import { branchesOf, withBranches, withExpressions } from "./algorithm.ts"
import { substitute } from "./expression.ts"
import type { Expression } from "./expression.ts"

/** The kinds of names, in the order in which they are renamed. Global variables always keep their names. */
const KINDS = ["global variable", "label", "procedure", "process", "variable of process", "variable of procedure", "parameter of"] as const
type Kind = (typeof KINDS)[number]

type Name = {
  readonly kind: Kind
  readonly name: string
  /** The procedure or process that contains the name. Empty for global names. */
  readonly owner: string
  readonly at: SourceLocation
  unique: string
}

/** A name that the translation had to change. */
export type Renamed = {
  readonly kind: Kind
  readonly name: string
  readonly owner: string
  readonly unique: string
  readonly at: SourceLocation
}

class Names {
  readonly #all: Name[] = []

  add(kind: Kind, name: string, owner: string, at: SourceLocation): void {
    const isLocalVariable = kind === "variable of process" || kind === "variable of procedure" || kind === "parameter of"
    const isKnown = isLocalVariable
      ? this.#all.some((each) => each.name === name && ((each.kind === "global variable" && each.owner === "") || each.owner === owner))
      : this.#all.some((each) => each.kind === kind && each.name === name && each.owner === owner)
    if (isKnown) throw new TlaError("syntax", `'${name}' is declared twice`, at, "Rename one of them.")
    if (name === "defaultInitValue")
      throw new TlaError("syntax", "'defaultInitValue' is a constant of the translation", at, "Use another name.")
    this.#all.push({ kind, name, owner, at, unique: name })
  }

  /** Adds an underscore to ambiguous names, then letters of the owner's name, then the number of the kind. */
  disambiguate(): readonly Renamed[] {
    for (const [number, kind] of KINDS.entries()) {
      if (number === 0) continue
      for (const each of this.#all.filter((candidate) => candidate.kind === kind)) {
        for (let length = 1; this.#all.filter(({ unique }) => unique === each.unique).length > 1; length++) {
          each.unique += length === 1 ? "_" : length > each.owner.length + 1 ? String(number) : each.owner.charAt(length - 2)
        }
      }
    }
    return this.#all.filter(({ name, unique }) => name !== unique)
  }

  of(kind: Kind, name: string, owner: string): string {
    return this.#all.find((each) => each.kind === kind && each.name === name && each.owner === owner)?.unique ?? name
  }

  /** The unique name of the variable that a name means inside of `owner`. */
  variable(name: string, owner: string): string {
    const found = this.#all.find(
      (each) => each.name === name && each.owner === owner && each.kind !== "label" && each.kind !== "procedure" && each.kind !== "process",
    )
    return found?.unique ?? name
  }

  has(kind: Kind, name: string, owner: string): boolean {
    return this.#all.some((each) => each.kind === kind && each.name === name && each.owner === owner)
  }
}

const addLabelsOf = (names: Names, statements: readonly Statement[], owner: string): void => {
  for (const statement of statements) {
    if (statement.label !== null) names.add("label", statement.label, owner, statement.at)
    for (const branch of branchesOf(statement)) addLabelsOf(names, branch, owner)
  }
}

const collect = (algorithm: Algorithm): Names => {
  const names = new Names()
  names.add("global variable", "pc", "", algorithm.at)
  if (algorithm.procedures.length > 0) names.add("global variable", "stack", "", algorithm.at)
  for (const { name, at } of algorithm.variables) names.add("global variable", name, "", at)
  for (const procedure of algorithm.procedures) {
    names.add("procedure", procedure.name, "", procedure.at)
    for (const { name, at } of procedure.variables) names.add("variable of procedure", name, procedure.name, at)
    for (const { name, at } of procedure.parameters) names.add("parameter of", name, procedure.name, at)
    addLabelsOf(names, procedure.body, procedure.name)
  }
  for (const process of algorithm.processes) {
    names.add("process", process.name, "", process.at)
    for (const { name, at } of process.variables) names.add("variable of process", name, process.name, at)
    addLabelsOf(names, process.body, process.name)
  }
  addLabelsOf(names, algorithm.body, "")
  return names
}

/** Gives all names of an algorithm their final form. */
export const renameAmbiguous = (algorithm: Algorithm): { readonly algorithm: Algorithm; readonly renamed: readonly Renamed[] } => {
  const names = collect(algorithm)
  const renamed = names.disambiguate()

  const inExpression = (expression: Expression, owner: string): Expression =>
    substitute(expression, (piece) => {
      const unique = names.variable(piece.text, owner)
      return unique === piece.text ? null : [{ ...piece, text: unique }]
    })
  const target = (name: string, owner: string, at: SourceLocation): string => {
    if (name !== "Done" && !names.has("label", name, owner)) throw new TlaError("syntax", `there is no label '${name}' to go to`, at)
    return names.of("label", name, owner)
  }
  const inStatement = (statement: Statement, owner: string): Statement => {
    const outer = withExpressions(
      withBranches(statement, (body) => body.map((each) => inStatement(each, owner))),
      (expression) => inExpression(expression, owner),
    )
    const named = { ...outer, label: outer.label === null ? null : names.of("label", outer.label, owner) }
    if (named.kind === "assign")
      return { ...named, parts: named.parts.map((part) => ({ ...part, name: names.variable(part.name, owner) })) }
    if (named.kind === "goto") return { ...named, target: target(named.target, owner, named.at) }
    if (named.kind !== "call") return named
    const { after } = named
    return {
      ...named,
      procedure: names.of("procedure", named.procedure, ""),
      after: after?.kind === "goto" ? { ...after, target: target(after.target, owner, named.at) } : after,
    }
  }
  const inVariables = (variables: readonly Variable[], owner: string): readonly Variable[] =>
    variables.map((variable) => ({ ...variable, name: names.variable(variable.name, owner), value: inExpression(variable.value, owner) }))
  const inLabels = (labels: LabelFairness, owner: string): LabelFairness => ({
    strong: labels.strong.map((name) => names.of("label", name, owner)),
    unfair: labels.unfair.map((name) => names.of("label", name, owner)),
  })
  const inPart = <T extends { readonly name: string; readonly variables: readonly Variable[]; readonly body: readonly Statement[] }>(
    part: T & { readonly labels: LabelFairness },
    kind: Kind,
  ): T => ({
    ...part,
    name: names.of(kind, part.name, ""),
    variables: inVariables(part.variables, part.name),
    body: part.body.map((statement) => inStatement(statement, part.name)),
    labels: inLabels(part.labels, part.name),
  })

  return {
    renamed,
    algorithm: {
      ...algorithm,
      procedures: algorithm.procedures.map((procedure) => ({
        ...inPart(procedure, "procedure"),
        parameters: inVariables(procedure.parameters, procedure.name),
      })),
      processes: algorithm.processes.map((process) => inPart(process, "process")),
      body: algorithm.body.map((statement) => inStatement(statement, "")),
    },
  }
}

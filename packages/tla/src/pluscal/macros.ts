// Replaces the calls of macros by their statements.
import { TlaError } from "../error.ts"
import type { Algorithm, Assignment, Macro, Statement } from "./algorithm.ts"
import { withBranches, withExpressions } from "./algorithm.ts"
import { joined, parenthesized, substitute } from "./expression.ts"
import type { Expression } from "./expression.ts"

type Arguments = ReadonlyMap<string, Expression>

const replaceNames = (expression: Expression, values: Arguments): Expression =>
  substitute(expression, ({ text }) => {
    const value = values.get(text)
    return value === undefined ? null : parenthesized(value)
  })

/** Assigns to the argument if the assigned name is a parameter. An argument such as `queue[1]` also extends the index. */
const replaceTarget = (part: Assignment, values: Arguments, at: Statement["at"]): Assignment => {
  const argument = values.get(part.name)
  if (argument === undefined) return part
  const [first, ...index] = argument
  if (first?.kind === "word") return { ...part, name: first.text, index: index.length === 0 ? part.index : joined(index, part.index) }
  throw new TlaError("syntax", `the macro assigns to its parameter '${part.name}', which is '${first?.text ?? ""}' here`, at)
}

const expandCall = (call: Extract<Statement, { kind: "macro" }>, macros: readonly Macro[]): readonly Statement[] => {
  const macro = macros.find(({ name }) => name === call.name)
  if (macro === undefined) {
    throw new TlaError("syntax", `there is no macro '${call.name}' before this statement`, call.at, "Procedures need 'call'.")
  }
  if (macro.parameters.length !== call.arguments.length) {
    const message = `the macro '${call.name}' has ${macro.parameters.length} parameters, not ${call.arguments.length}`
    throw new TlaError("syntax", message, call.at)
  }
  const values: Arguments = new Map(macro.parameters.map((name, index) => [name, call.arguments[index] ?? []]))
  const adapt = (statements: readonly Statement[]): readonly Statement[] =>
    statements.map((statement) => {
      const replaced = withExpressions(withBranches(statement, adapt), (expression) => replaceNames(expression, values))
      const placed = { ...replaced, macroAt: call.at }
      if (placed.kind !== "assign") return placed
      return { ...placed, parts: placed.parts.map((part) => replaceTarget(part, values, call.at)) }
    })
  const [first, ...others] = adapt(macro.body)
  return first === undefined ? [] : [{ ...first, label: call.label }, ...others]
}

const expand = (statements: readonly Statement[], macros: readonly Macro[]): readonly Statement[] =>
  statements.flatMap((statement) =>
    statement.kind === "macro" ? expandCall(statement, macros) : [withBranches(statement, (inner) => expand(inner, macros))],
  )

/** The algorithm without calls of macros. A macro can use the macros before it. */
export const expandMacros = (algorithm: Algorithm): Algorithm => {
  const macros: Macro[] = []
  for (const macro of algorithm.macros) macros.push({ ...macro, body: expand(macro.body, macros) })
  const expanded = <T extends { readonly body: readonly Statement[] }>(part: T): T => ({ ...part, body: expand(part.body, macros) })
  return {
    ...expanded(algorithm),
    macros: [],
    procedures: algorithm.procedures.map(expanded),
    processes: algorithm.processes.map(expanded),
  }
}

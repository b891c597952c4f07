/** Evaluates rules of the specification for single decisions of a server. */
import type { PlainData, Spec } from "../../../packages/tla/src/index.ts"
import { causeIn, causeText } from "../../../src/cli/spec/cause.ts"
import { loadWith } from "../elections/checks/specification.ts"

export type Rules<Name extends string> = {
  readonly module: string
  /** The arguments of the formulas. The members are among them, so that one compilation serves all ensembles. */
  readonly variables: readonly string[]
  /** The constants and variables of the module that the formulas do not read. */
  readonly unused?: readonly string[]
  readonly formulas: Readonly<Record<Name, string>>
  /** True if formulas are often false, and nobody reads the reason. It is then empty. */
  readonly omitsCause?: boolean
}

/** Returns the false part of a formula, as text; undefined if the module allows the decision. */
export type Objection<Name extends string> = (name: Name, server: number, valueOf: (variable: string) => PlainData) => string | undefined

/** A compiled specification keeps each value that it has seen, so it is replaced after this number of decisions. */
const decisionsMax = 200_000

export const loadRules = async <Name extends string>({
  module,
  variables: given,
  unused = [],
  formulas,
  omitsCause = false,
}: Rules<Name>): Promise<Objection<Name>> => {
  const text = [
    "---- MODULE Stage ----",
    `VARIABLES ${given.join(", ")}`,
    ...unused.map((name) => `${name} == {}`),
    `INSTANCE ${module}`,
    "NoStep == FALSE",
    ...Object.entries<string>(formulas).map(([name, formula]) => `${name} == ${formula}`),
    "====",
  ].join("\n")
  const checks = { invariants: Object.keys(formulas), properties: [] }
  let spec: Spec = await loadWith({ root: { file: "Stage.tla", text }, config: "INIT NoStep\nNEXT NoStep", checks }, {})
  let decisions = 0
  return (name, server, valueOf) => {
    if (++decisions % decisionsMax === 0) spec = spec.withConstants({})
    const { inspector, variables } = spec
    const fetch = (variable: number): PlainData => valueOf(variables[variable]!)
    if (inspector.inspections.every((part) => part.check !== name || inspector.inspect(part, fetch).holds)) return undefined
    if (omitsCause) return ""
    const cause = causeText(causeIn(spec, name, [Object.fromEntries(variables.map((variable) => [variable, valueOf(variable)]))]))
    return [`server ${server} violates ${formulas[name]} of module ${module}`, ...cause].join("\n")
  }
}

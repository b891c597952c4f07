/** Writes a generated specification as TLA+ modules with a TLC configuration. */
import { type Action, conjunction, type SpecificationCase } from "./specification.ts"
import type { Node } from "./node.ts"
import { print } from "./print.ts"
import type { Variable } from "./actions.ts"
import { withoutConstants } from "./temporal.ts"

/** The modules and the configuration of a specification. `prelude` contains the operators that generated expressions can call. */
export const write = (
  value: SpecificationCase,
  prelude: string,
): { readonly modules: ReadonlyMap<string, string>; readonly root: string; readonly config: string } => {
  const { layout, predicates, temporal } = value
  const inner = layout === "single" ? "Root" : "Inner"
  const usesServers = value.actions.some(({ parameters }) => parameters.some(({ among }) => among === "Server"))
  const modules = new Map<string, string>()
  const names = value.variables.map(({ name }) => name)
  const definitions = [
    ...(usesServers ? ["CONSTANT Server"] : []),
    `VARIABLES ${names.join(", ")}`,
    `vars == <<${names.join(", ")}>>`,
    ...value.variables.flatMap(helpers),
    define("Init", conjunction(value.initial)),
    ...value.actions.map((action) => define(head(action), action.body)),
    `Next ==\n${value.actions.map((action) => `  \\/ ${call(action)}`).join("\n")}`,
    "Spec == Init /\\ [][Next]_vars",
    ...(temporal === undefined
      ? []
      : [
          define("Fair", conjunction(temporal.fairness)),
          define("Lives", withoutConstants(temporal.property)),
          "FairSpec == Spec /\\ Fair",
        ]),
    "TypeOK ==",
    ...value.variables.map(({ name, set }) => `  /\\ ${name} \\in ${set}`),
    ...(predicates.invariant === undefined ? [] : [define("Checked", predicates.invariant)]),
    ...(predicates.stepProperty === undefined ? [] : [define("Step", predicates.stepProperty), "StepProperty == [][Step]_vars"]),
    ...(predicates.constraint === undefined ? [] : [define("Within", predicates.constraint)]),
    ...(predicates.actionConstraint === undefined ? [] : [define("StepWithin", predicates.actionConstraint)]),
    ...(value.symmetry && usesServers && layout !== "instance" ? ["Symmetric == Permutations(Server)"] : []),
    ...(value.view ? [`Seen == <<${names.slice(0, -1).join(", ")}>>`] : []),
  ]
  modules.set(inner, `---- MODULE ${inner} ----\n${prelude}\n${definitions.join("\n")}\n====\n`)
  if (layout !== "single") modules.set("Root", rootModule(value, names, usesServers))
  return { modules, root: "Root", config: configuration(value, usesServers) }
}

/** An action with its parameters, as in its definition and in a call. */
const head = ({ name, parameters }: Action): string =>
  parameters.length === 0 ? name : `${name}(${parameters.map((parameter) => parameter.name).join(", ")})`

const call = (action: Action): string =>
  `${action.parameters.map(({ name, among }) => `\\E ${name} \\in ${among} : `).join("")}${head(action)}`

/** The body begins in column 2 of its own line, so that it can be a bulleted list. */
const define = (name: string, body: Node): string => `${name} ==\n${print(body)}`.replaceAll("\n", "\n  ")

/** The helper operators of a variable `v`: `Fit_v` maps a value into its domain, and the others assign a value. */
const helpers = ({ name, type, set, initial }: Variable): string[] => {
  const fit =
    type._tag === "Integer"
      ? `a % ${Number(set.at(-1)) + 1}`
      : set.startsWith("SUBSET (")
        ? "a \\cap 0..2"
        : `IF a \\in ${set} THEN a ELSE ${initial}`
  return [`Fit_${name}(a) == ${fit}`, `Set_${name}(a) == ${name}' = a`, `Through_${name}(f(_), a) == Set_${name}(f(a))`]
}

const rootModule = (value: SpecificationCase, names: readonly string[], usesServers: boolean): string => {
  const { predicates } = value
  const needsTlc = value.symmetry && usesServers ? "EXTENDS TLC\n" : ""
  if (value.layout === "extends") return `---- MODULE Root ----\nEXTENDS Inner\n====\n`
  const renamed = names.map((name) => `outer_${name}`)
  const constant = usesServers ? "CONSTANT Server\n" : ""
  const substitution = [...names.map((name, index) => `${name} <- ${renamed[index]}`), ...(usesServers ? ["Server <- Server"] : [])].join(
    ", ",
  )
  const passed = ["Init", "Next", "Spec", "TypeOK"]
  if (predicates.invariant !== undefined) passed.push("Checked")
  if (predicates.constraint !== undefined) passed.push("Within")
  if (predicates.actionConstraint !== undefined) passed.push("StepWithin")
  if (predicates.stepProperty !== undefined) passed.push("StepProperty")
  if (value.view) passed.push("Seen")
  if (value.temporal !== undefined) passed.push("Fair", "Lives", "FairSpec")
  // TLC requires that the root module defines the subscript of the SPECIFICATION, such as `outer` in `[][Next]_outer`.
  const definitions = passed.map((name) =>
    name === "Spec"
      ? "Spec == Init /\\ [][Next]_outer"
      : name === "FairSpec"
        ? "FairSpec == Spec /\\ Fair"
        : name === "StepProperty"
          ? "StepProperty == [][I!Step]_outer"
          : `${name} == I!${name}`,
  )
  return `---- MODULE Root ----\n${needsTlc}${constant}VARIABLES ${renamed.join(", ")}\nouter == <<${renamed.join(", ")}>>\nI == INSTANCE Inner WITH ${substitution}\n${definitions.join("\n")}\n${
    value.symmetry && usesServers ? "Symmetric == Permutations(Server)\n" : ""
  }====\n`
}

const configuration = (value: SpecificationCase, usesServers: boolean): string => {
  const { predicates } = value
  const specification = value.temporal === undefined ? "Spec" : "FairSpec"
  const lines = value.asFormula ? [`SPECIFICATION ${specification}`] : ["INIT Init", "NEXT Next"]
  if (usesServers) lines.push("CONSTANT Server = {s1, s2}")
  lines.push("INVARIANT TypeOK")
  if (predicates.invariant !== undefined) lines.push("INVARIANT Checked")
  if (predicates.stepProperty !== undefined) lines.push("PROPERTY StepProperty")
  if (value.temporal !== undefined) lines.push("PROPERTY Lives")
  if (predicates.constraint !== undefined) lines.push("CONSTRAINT Within")
  if (predicates.actionConstraint !== undefined) lines.push("ACTION_CONSTRAINT StepWithin")
  if (value.view) lines.push("VIEW Seen")
  if (value.symmetry && usesServers) lines.push("SYMMETRY Symmetric")
  if (value.focus !== "deadlock") lines.push("CHECK_DEADLOCK FALSE")
  return `${lines.join("\n")}\n`
}

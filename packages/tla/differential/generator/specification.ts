/** Generates small specifications with at most one kind of violation, so that the order of the search does not decide which is reported. */
import type * as fc from "fast-check"
import { assignments, type Variable, withPrimed } from "./actions.ts"
import { bullets, formula, leaf, type Node, shrinks } from "./node.ts"
import { Place } from "./place.ts"
import { print } from "./print.ts"
import { arbitraryOf, type Random } from "./random.ts"
import { bind, emptyScope, fresh, reserving, type Scope, withVariable } from "./scope.ts"
import { type Temporal, temporal } from "./temporal.ts"
import { type Domain, type Type, boolean, integer, recordOf, setOf, sequenceOf, string } from "./type.ts"

/** The only kind of error or violation that is possible; with "states", there is none. */
type Focus = "states" | "invariant" | "step property" | "liveness" | "deadlock" | "error"

export type Action = {
  readonly name: string
  readonly parameters: readonly { readonly name: string; readonly among: string }[]
  readonly body: Node
}

export type SpecificationCase = {
  readonly focus: Focus
  readonly variables: readonly Variable[]
  readonly initial: readonly Node[]
  readonly actions: readonly Action[]
  readonly predicates: { readonly [name in "invariant" | "stepProperty" | "constraint" | "actionConstraint"]?: Node | undefined }
  readonly temporal: Temporal | undefined
  /** True if the VIEW omits the last variable, which is never read in this case. */
  readonly view: boolean
  readonly symmetry: boolean
  /** The root module contains the definitions, uses an instance with renamed variables, or extends another module. */
  readonly layout: "single" | "instance" | "extends"
  /** True if the configuration names a SPECIFICATION instead of INIT and NEXT. */
  readonly asFormula: boolean
}

/** The constant `Server`, a set of model values. `keys` is empty, because generated text refers to model values only by bound variables. */
export const servers: Domain = { text: "Server", keys: [], type: { _tag: "Model" } }

type Kind = { readonly type: Type; readonly set: string; readonly initial: string }

const functionOf = (text: string, keys: readonly string[], type: Type, to: Type): Type => ({
  _tag: "Function",
  domain: { text, keys, type },
  to,
})

const kinds: readonly Kind[] = [
  { type: integer, set: "0..2", initial: "0" },
  { type: integer, set: "0..3", initial: "1" },
  { type: integer, set: "0..9", initial: "0" },
  { type: boolean, set: "BOOLEAN", initial: "FALSE" },
  { type: string, set: '{"a", "b", "c"}', initial: '"a"' },
  { type: setOf(integer), set: "SUBSET (0..2)", initial: "{}" },
  { type: sequenceOf(integer), set: "{<<>>, <<0>>, <<1>>, <<0, 1>>, <<1, 0>>, <<1, 1>>}", initial: "<<>>" },
  { type: functionOf("1..2", ["1", "2"], integer, integer), set: "[1..2 -> 0..2]", initial: "[i0 \\in 1..2 |-> 0]" },
  {
    type: functionOf('{"a", "b"}', ['"a"', '"b"'], string, boolean),
    set: '[{"a", "b"} -> BOOLEAN]',
    initial: '[i0 \\in {"a", "b"} |-> TRUE]',
  },
  { type: recordOf({ a: integer, b: boolean }), set: "[a : 0..2, b : BOOLEAN]", initial: "[a |-> 0, b |-> TRUE]" },
]

const serverKinds: readonly Kind[] = [
  { type: { _tag: "Function", domain: servers, to: integer }, set: "[Server -> 0..2]", initial: "[i0 \\in Server |-> 0]" },
  { type: { _tag: "Function", domain: servers, to: boolean }, set: "[Server -> BOOLEAN]", initial: "[i0 \\in Server |-> FALSE]" },
  { type: setOf(servers.type), set: "SUBSET Server", initial: "{}" },
]

const NAMES = ["vx", "vy", "vz", "vw"]

export const specification = (): fc.Arbitrary<SpecificationCase> => arbitraryOf(generate, simplerSpecifications)

const generate = (random: Random): SpecificationCase => {
  const focus = random.weighted<Focus>([
    [5, "states"],
    [2, "invariant"],
    [1.5, "step property"],
    [4, "liveness"],
    [1, "deadlock"],
    [1, "error"],
  ])
  const shared = { random, failureShare: focus === "error" ? 0.01 : 0, inActions: true }
  const withServers = random.chance(0.5)
  const variables: Variable[] = Array.from({ length: random.integer(2, 4) }, (_, index) => {
    const kind = withServers && (index === 0 || random.chance(0.4)) ? random.pick(serverKinds) : random.pick(kinds)
    return { name: NAMES[index]!, ...kind }
  })
  const view = random.chance(0.15)
  const readable = view ? variables.slice(0, -1) : variables
  const outer = { ...reserving(emptyScope, ...NAMES, "vars", "Server", "s0"), mayFail: focus === "error" }
  const scope = readable.reduce((inner, { name, type }) => withVariable(inner, name, type), outer)
  const initial = variables.map((variable, index) => initialise(random, variable, view && index === variables.length - 1))
  const actions = Array.from({ length: random.integer(2, 4) }, (_, index): Action => {
    const { parameters, inner } = parametersIn(random, scope, withServers)
    return { name: `Act${index + 1}`, parameters, body: assignments(new Place(shared, boolean, inner, 0), variables, view) }
  })
  const primed = withPrimed(scope, readable)
  // TLC refuses an invariant or a constraint that has no variables and is always false.
  const predicate = (inner: Scope, depth: number): Node | undefined => {
    for (let attempt = 0; attempt < 10; attempt++) {
      const node = bounded(new Place(shared, boolean, inner, depth), withServers)
      if (/\bv[xyzw]\b/.test(print(node))) return node
    }
    return undefined
  }
  const rarely = (inner: Scope): Node | undefined => (random.chance(0.12) ? predicate(inner, 2) : undefined)
  const checked = {
    invariant: focus === "invariant" ? predicate(scope, 3) : undefined,
    stepProperty: focus === "step property" ? predicate(primed, 3) : undefined,
  }
  const lives =
    focus === "liveness"
      ? temporal({
          random,
          scope,
          actions,
          subscripts: ["vars", "vars", variables[0]!.name],
          predicate: (inner) => predicate(inner, 2) ?? leaf(boolean, "TRUE"),
        })
      : undefined
  return {
    focus,
    variables,
    initial,
    actions,
    predicates: { ...checked, constraint: rarely(scope), actionConstraint: rarely(primed) },
    temporal: lives,
    view,
    // TLC's symmetry reduction requires that the whole model is symmetric. Expressions that refer to servers only by bound variables are
    // symmetric.
    symmetry: withServers && focus !== "error" && focus !== "liveness" && random.chance(0.4),
    layout: random.weighted([
      [5, "single"],
      [1.5, "instance"],
      [1, "extends"],
    ]),
    asFormula: focus === "liveness" || random.chance(0.4),
  }
}

const initialise = (random: Random, { name, set, initial }: Variable, fixed: boolean): Node =>
  fixed || random.chance(0.85)
    ? formula`${leaf(boolean, name)} = ${leaf(boolean, initial)}`
    : formula`${leaf(boolean, name)} \in ${leaf(boolean, set)}`

/** A predicate within a quantifier over the servers, if the specification has any. */
const bounded = (at: Place, withServers: boolean): Node => {
  if (!withServers) return at.make()
  const name = fresh(at.scope)
  const inner = withVariable(at.scope, name, servers.type, servers)
  return formula`${at.random.pick(["\\A", "\\E"])} ${name} \in Server : ${at.within(inner).make()}`
}

/** Draws the parameters of an action, and returns them with the scope that contains them. */
const parametersIn = (random: Random, scope: Scope, withServers: boolean): Pick<Action, "parameters"> & { readonly inner: Scope } => {
  const parameters: { name: string; among: string }[] = []
  let inner = scope
  if (withServers) {
    const name = fresh(inner)
    parameters.push({ name, among: "Server" })
    inner = withVariable(inner, name, servers.type, servers)
  }
  if (random.chance(0.3)) {
    const [[name], next] = bind(inner, integer)
    parameters.push({ name, among: random.pick(["0..1", "1..2", "{0, 2}"]) })
    inner = next
  }
  return { parameters, inner }
}

/** Simpler specifications: fewer features, fewer actions, simpler parts. */
function* simplerSpecifications(value: SpecificationCase): Generator<SpecificationCase> {
  const { actions, predicates } = value
  const without = { layout: "single", view: false, symmetry: false, asFormula: false } as const
  for (const feature of Object.keys(without) as (keyof typeof without)[])
    if (value[feature] !== without[feature]) yield { ...value, [feature]: without[feature] }
  const present = Object.entries(predicates).filter(([, node]) => node !== undefined)
  for (const [name] of present) yield { ...value, predicates: { ...predicates, [name]: undefined } }
  if (value.temporal !== undefined) yield* simplerTemporal(value, value.temporal)
  else if (actions.length > 1) for (const index of actions.keys()) yield { ...value, actions: actions.toSpliced(index, 1) }
  for (const [index, each] of actions.entries())
    for (const body of shrinks(each.body)) yield { ...value, actions: actions.with(index, { ...each, body }) }
  for (const [name, node] of present)
    for (const simpler of shrinks(node!)) yield { ...value, predicates: { ...predicates, [name]: simpler } }
}

function* simplerTemporal(value: SpecificationCase, { fairness, property }: Temporal): Generator<SpecificationCase> {
  for (const index of fairness.keys()) yield { ...value, temporal: { fairness: fairness.toSpliced(index, 1), property } }
  // The shrunk formula must still be a property that only the liveness check decides. Otherwise the difference could be another one.
  for (const simpler of shrinks(property))
    if (/\[\]<>|<>|~>|[WS]F_/.test(print(simpler))) yield { ...value, temporal: { fairness, property: simpler } }
}

/** The conjunction of these nodes as a bulleted list. */
export const conjunction = (parts: readonly Node[]): Node =>
  parts.length < 2 ? (parts[0] ?? leaf(boolean, "TRUE")) : bullets("/\\", parts)

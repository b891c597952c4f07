/** The state graphs of a synchronization model and of the bound with the same name, both with the specification's variables and actions. */
import type { Action, Event } from "../../../../../properties/protocol/zab/world/step.ts"
import { abstraction } from "../../../../../properties/protocol/zab/world/abstraction.ts"
import type { Rules, World } from "../../../../../properties/protocol/zab/world/world.ts"
import { type BoundName, boundNamed, firstWorld } from "../../../../../properties/protocol/zab/explorer/bounds.ts"
import { graphOf } from "./graph.ts"
import { type Oracle, type Spec } from "../../../../../packages/tla/src/index.ts"
import { loadModelNamed } from "../../../../../src/cli/spec/load.ts"

/** Loads the model with the name of a bound. */
export const modelOf = async (name: BoundName): Promise<Spec> => loadModelNamed(name, "MCSync")

/** Actions in which a leader receives a packet of a learner. In the other actions with a packet, a learner receives it. */
const ofLeaders: ReadonlySet<Action> = new Set<Action>(["HearFollowerInfo", "HearAckEpoch", "RefuseLearner", "HearNewLeaderAck", "HearAck"])

/** The name and parameters of the specification's action for a step of the code. */
export const stepName = (event: Event, action: Action): string => {
  const id = (position: number): number => position + 1
  switch (event._tag) {
    case "Follow":
      return `${action}(s = ${id(event.server)}, l = ${id(event.leader)})`
    case "Deliver":
      return ofLeaders.has(action) ? `${action}(l = ${id(event.to)}, s = ${id(event.from)})` : `${action}(s = ${id(event.to)})`
    case "LoseLearner":
      return `${action}(l = ${id(event.leader)}, s = ${id(event.learner)})`
    case "Cut":
    case "Heal":
      return `${action}(s = ${id(event.a)}, d = ${id(event.b)})`
    case "Lead":
    case "Propose":
    case "LeaveOffice":
      return `${action}(l = ${id(event.server)})`
    default:
      return `${action}(s = ${id(event.server)})`
  }
}

/** A state graph. Equal states have equal keys, and a step is the text `from action(parameters) to`. */
export type NamedGraph = {
  readonly initial: readonly string[]
  readonly states: ReadonlyMap<string, number>
  readonly edges: ReadonlySet<string>
}

/** The state graph of the specification. States are numbered in the order of the search. */
export const specGraph = (oracle: Oracle, maxStates: number): NamedGraph => {
  const { states, initialCount, edges } = oracle.graph(maxStates)
  const keys = states.map((state) => oracle.key(state).join(" "))
  const names = new Map<string, string>()
  const shared = (name: string): string => {
    const known = names.get(name)
    if (known === undefined) names.set(name, name)
    return known ?? name
  }
  return {
    initial: keys.slice(0, initialCount),
    states: new Map(keys.map((key, number) => [key, number])),
    edges: new Set(
      edges.map(({ from, to, action, parameters }) => {
        const name = shared(`${action}(${parameters.map((one) => `${one.name} = ${one.value}`).join(", ")})`)
        return `${from} ${name} ${to}`
      }),
    ),
  }
}

/** The state graph of the code. States that the specification also has get its numbers, so that steps can be compared. */
export const codeGraph = (bound: BoundName, rules: Rules, oracle: Oracle, spec: NamedGraph): NamedGraph => {
  const first: World = firstWorld(boundNamed(bound), rules)
  const graph = graphOf(first)
  const keys = Array.from({ length: graph.size }, (_, state) => oracle.key(oracle.state(abstraction(graph.world(state)))).join(" "))
  const states = new Map<string, number>()
  const numbers = keys.map((key, state) => {
    const number = spec.states.get(key) ?? spec.states.size + state
    states.set(key, number)
    return number
  })
  const edges = new Set(graph.edges.map(({ from, to, event, action }) => `${numbers[from]} ${stepName(event, action)} ${numbers[to]}`))
  return { initial: keys.slice(0, 1), states, edges }
}

/** The first elements of one set that the other does not contain, up to `most`. */
export const missing = (
  from: ReadonlySet<string> | ReadonlyMap<string, number>,
  inOther: ReadonlySet<string> | ReadonlyMap<string, number>,
  most = 5,
): readonly string[] => {
  const found: string[] = []
  for (const element of from.keys()) {
    if (found.length === most) break
    if (!inOther.has(element)) found.push(element)
  }
  return found
}

/** The state graphs of a model and of the bound with the same name, both with the specification's variables and actions. */
import { abstraction } from "../../../../../properties/protocol/elections/abstraction/state.ts"
import { type BoundName, boundNamed, firstWorld } from "../../../../../properties/protocol/elections/bounds/bounds.ts"
import { graphOf } from "./graph.ts"
import type { Action, Event } from "../../../../../properties/protocol/elections/world/step.ts"
import { type World, protocol } from "../../../../../properties/protocol/elections/world/world.ts"
import { leaderOf } from "../../../../../properties/protocol/elections/world/terms.ts"
import type { Rules } from "../../../../../properties/protocol/elections/world/quorum-peer.ts"
import { type Oracle, type Spec } from "../../../../../packages/tla/src/index.ts"
import { loadModelNamed } from "../../../../../src/cli/spec/load.ts"

/** Loads the model with the name of a bound. */
export const modelOf = async (name: string): Promise<Spec> => {
  const history = boundNamed(name as BoundName).history
  return loadModelNamed(name, history ? "MCElectionHistory" : "MCElection")
}

/** A state graph. Equal states have equal keys, and a step is the text `from action(parameters) to`. */
export type NamedGraph = { readonly initial: readonly string[]; readonly states: ReadonlySet<string>; readonly edges: ReadonlySet<string> }

const named = (action: string, parameters: readonly (readonly [string, string])[]): string =>
  `${action}(${parameters.map(([name, value]) => `${name} = ${value}`).join(", ")})`

/** The state graph of the specification. */
export const specGraph = (oracle: Oracle, maxStates: number): NamedGraph => {
  const { states, initialCount, edges } = oracle.graph(maxStates)
  const keys = states.map((state) => oracle.key(state).join(" "))
  const label = new Map<string, string>()
  return {
    initial: keys.slice(0, initialCount),
    states: new Set(keys),
    edges: new Set(
      edges.map(({ from, to, action, parameters }) => {
        const text = named(
          action,
          parameters.map(({ name, value }) => [name, value]),
        )
        // Steps share their texts, so that a million of them fit into memory.
        const shared = label.get(text) ?? text
        label.set(text, shared)
        return `${from} ${shared} ${to}`
      }),
    ),
  }
}

/** The name and parameters of the specification's action for a step of the code. */
export const stepName = (world: World, event: Event, action: Action): string => {
  const { members } = world.stage.ensemble
  const id = (position: number): string => String(members[position]?.id)
  switch (event._tag) {
    case "Deliver":
      return named(action, [
        ["d", id(event.to)],
        ["s", id(event.from)],
      ])
    case "TimerEnds":
      return named(action, [[action === "Finalize" ? "d" : "s", id(event.server)]])
    case "LeaveLeader":
      return named(action, [["f", id(event.server)]])
    case "LeaveOffice":
      return named(action, [["l", id(event.server)]])
    case "Establish": {
      const followers = members.filter((_, position) => (event.followers & (1 << position)) !== 0).map((member) => member.id)
      return named(action, [
        ["l", id(event.leader)],
        ["F", `{${followers.join(", ")}}`],
      ])
    }
    case "Join":
      return named(action, [
        ["f", id(event.server)],
        ["l", id(leaderOf(world, event.server) ?? -1)],
      ])
    case "Start":
    case "Crash":
      return named(action, [["s", id(event.server)]])
    case "Cut":
    case "Heal":
      return named(action, [
        ["s", id(event.a)],
        ["d", id(event.b)],
      ])
    case "Lose":
      return named(action, [
        ["s", id(event.from)],
        ["d", id(event.to)],
      ])
  }
}

/** The state graph of the code. States that the specification also has get its numbers, so that steps can be compared. */
export const codeGraph = (name: BoundName, oracle: Oracle, numbers: ReadonlyMap<string, number>, rules: Rules = protocol): NamedGraph => {
  const first = firstWorld(boundNamed(name), rules)
  const graph = graphOf(first, Number.POSITIVE_INFINITY)
  const keys = Array.from({ length: graph.size }, (_, state) => oracle.key(oracle.state(abstraction(graph.world(state)))).join(" "))
  const number = keys.map((key, state) => numbers.get(key) ?? `code ${state}`)
  const edges = new Set<string>()
  for (const { from, to, event, action } of graph.edges) {
    // The specification has no action for an ignored message. Ignoring one must therefore change no variable.
    if (action === "Ignore" && from === to) continue
    edges.add(`${number[from]} ${stepName(graph.world(from), event, action)} ${number[to]}`)
  }
  return { initial: keys.slice(0, 1), states: new Set(keys), edges }
}

/** Numbers the states of the specification. */
export const numbersOf = ({ states }: NamedGraph): ReadonlyMap<string, number> => new Map([...states].map((key, number) => [key, number]))

/** The first elements of one set that the other does not contain, up to `most`. */
export const missing = (from: ReadonlySet<string>, inOther: ReadonlySet<string>, most = 5): readonly string[] => {
  const found: string[] = []
  for (const element of from) {
    if (found.length === most) break
    if (!inOther.has(element)) found.push(element)
  }
  return found
}

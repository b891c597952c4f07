/** The parts from which the bounds of the default server are built. Servers are named by their ids. */
import { acceptsWrites } from "../../../../src/protocol/zookeeper/peer/roles.ts"
import { counterLimit } from "../../elections/abstraction/state.ts"
import { type Faults, noFaults } from "../../zab/world/world.ts"
import type { Event, Tag } from "../events.ts"
import { after } from "../running.ts"
import { partOf, type World } from "../world.ts"
import type { Feature } from "./actions.ts"
import { type Constants, files, type Rest } from "./world.ts"

export type DefaultBound = Constants & {
  /** The features that its events exercise. */
  readonly features: readonly Feature[]
  /** The actions that its exploration must take. Without this list, it must take one action of each feature. */
  readonly actions?: readonly string[]
  /** The only properties that apply; undefined for all. */
  readonly properties?: readonly string[]
}

export const [first1, second1] = [counterLimit + 1, counterLimit + 2]

export const faults = (some: Partial<Faults>): Faults => ({ ...noFaults, ...some })

/** Three voters are down, each with one transaction and the id of the ensemble. */
export const stopped = {
  voters: 3,
  observers: 0,
  history: [first1],
  windowSize: 5,
  maxEpoch: 9,
  maxRound: 2,
  budget: noFaults,
  splitFlush: false,
  begun: false,
  delays: false,
  identities: true,
  notices: 255,
  losses: "any",
} as const

export const cuts = (some: readonly number[], others: readonly number[]): readonly Event[] =>
  some.flatMap((one) => others.map((other): Event => ({ _tag: "Cut", server: Math.min(one, other) - 1, other: Math.max(one, other) - 1 })))

export const loses = (id: number, kind: keyof typeof files = "gone"): Event => ({ _tag: "Replace", server: id - 1, other: files[kind] })

export const writes = (id: number): Event => ({ _tag: "Propose", server: id - 1, other: 0 })

export const confirms = (id: number): Event => ({ _tag: "Confirm", server: id - 1, other: 0 })

/** A follower must notice a broken connection before it heals. Otherwise, the connection would have lost packets and still be open. */
export const leaves = (id: number): Event => ({ _tag: "LeaderLost", server: id - 1, other: 0 })

export const heals = (one: number, other: number): Event => ({ _tag: "Heal", server: one - 1, other: other - 1 })

export const reconfigures = (id: number, change: number): Event => ({ _tag: "Reconfigure", server: id - 1, other: change })

export const crashes = (id: number): Event => ({ _tag: "Crash", server: id - 1, other: 0 })

/** The state after an event of an opening; undefined if the server is not in the expected role, or refuses the request. */
export const afterOpeningEvent = (world: World, event: Event): World | undefined => {
  const { layout } = world.stage
  const { peer, serving } = partOf(world, layout.server(event.server))
  const proposes = peer !== undefined && acceptsWrites(peer)
  const possible: Partial<Record<Tag, boolean>> = {
    Propose: proposes,
    Reconfigure: proposes,
    Confirm: serving === "leader",
    Crash: peer !== undefined,
  }
  if (possible[event._tag] === false) return undefined
  const next = after(world, event).world
  const changesIn = (one: World): number => (partOf(one, layout.rest) as Rest).spent?.Reconfigure ?? 0
  return event._tag === "Reconfigure" && changesIn(next) === changesIn(world) ? undefined : next
}

/** The other servers take steps until none changes anything. */
export const rest = (...paused: readonly number[]) => ({ _tag: "Rest", paused }) as const

/** The parts from which the bounds of the default server are built. Servers are named by their ids. */
import { counterLimit } from "../../elections/abstraction/state.ts"
import { type Faults, noFaults } from "../../zab/world/world.ts"
import type { Event } from "../events.ts"
import type { Feature } from "./actions.ts"
import { type Constants, files } from "./world.ts"

export type DefaultBound = Constants & {
  /** The features that its events exercise. */
  readonly features: readonly Feature[]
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

export const heals = (one: number, other: number): Event => ({ _tag: "Heal", server: one - 1, other: other - 1 })

export const reconfigures = (id: number, change: number): Event => ({ _tag: "Reconfigure", server: id - 1, other: change })

export const crashes = (id: number): Event => ({ _tag: "Crash", server: id - 1, other: 0 })

/** The other servers take steps until none changes anything. */
export const rest = (...paused: readonly number[]) => ({ _tag: "Rest", paused }) as const

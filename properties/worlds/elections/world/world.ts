/**
 * A simulated ensemble as one value: its servers, the links between their election ports, and the number of faults so far. (Spec: the variables of module
 * Election.) Servers are identified by their position in the ensemble.
 */
import type { Ensemble } from "../../../../src/base/ensemble.ts"
import { type Settings, times } from "../../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { type Disk, type QuorumPeer, createQuorumPeer, rules as protocolRules, type Rules, type State } from "./quorum-peer.ts"
import { checkSize, isCut, pairBit, type Position } from "../../../engine/pairs.ts"

export { isCut, pairBit, type Position }

/** A number for each kind of fault: the faults that have occurred, or their limit. (Spec: faults, Budget.) */
export type Faults = { readonly crash: number; readonly cut: number; readonly loss: number }

export type Setting = {
  readonly ensemble: Ensemble
  /** The disk of each server at the start, by position. (Spec: InitialDisk.) */
  readonly disks: readonly Disk[]
  /** Decides if a new message follows an undelivered one or replaces it. "either": see `replaces` in `Event`. (Spec: SendModes.) */
  readonly sendModes: "queue" | "replace" | "either"
  /** True if a new connection repeats the last message. (Spec: RemembersLast.) */
  readonly remembersLast: boolean
  /** True if timers are longer than all delays of messages. (Spec: Timely.) */
  readonly timely: boolean
  /** Limits of election rounds and of established epochs. (Spec: MaxRound, MaxEpoch.) */
  readonly maxRound: number
  readonly maxEpoch: number
  readonly budget: Faults
  /** True if final votes are recorded, for the invariant FinalVotesAgree. (Spec: module ElectionHistory.) */
  readonly history: boolean
  readonly rules: Rules
  /**
   * True if servers repeat their votes at a constant interval. Explorations need this for other implementations, because a growing interval in their
   * states would multiply the number of states.
   */
  readonly repeatsSteadily?: boolean
}

export type Stage = Setting & {
  readonly peer: QuorumPeer
  readonly settings: readonly Settings[]
  readonly count: number
}

export type FinalVote = { readonly leader: number; readonly round: number }

export type Server = {
  readonly disk: Disk
  /** The state of the process; undefined while the server is down. */
  readonly peer: State | undefined
  /** True if the server has set its timer. Only then can the timer end. */
  readonly hasTimer: boolean
  /** Only for properties: true if no server in some quorum had a newer history when the election began. (Spec: entitled.) */
  readonly entitled: boolean
  /** Only for properties: all final votes since the start of the server, if they are recorded. (Spec: finals.) */
  readonly finals: readonly FinalVote[]
}

/** The undelivered messages from one server to another, the oldest first. */
export type Wire = readonly Notification[]

export type World = {
  readonly stage: Stage
  readonly servers: readonly Server[]
  /** The messages from server `s` to server `d` are at index `s * count + d`. */
  readonly wires: readonly Wire[]
  /** The last notification from `s` to `d`, at the same index. Recorded only with `remembersLast`. */
  readonly last: readonly (Notification | undefined)[]
  /** The disconnected pairs of servers, as bits: see `pairBit`. */
  readonly cut: number
  readonly faults: Faults
}

/** Practically unlimited rounds, epochs and faults, for simulations. */
export const unbounded = { maxRound: 1_000_000, maxEpoch: 1_000_000, budget: { crash: 1_000_000, cut: 1_000_000, loss: 1_000_000 } }

export const stageOf = (setting: Setting): Stage => {
  const { members } = setting.ensemble
  checkSize(members)
  const timing = setting.repeatsSteadily === true ? { ...times, maxNotificationIntervalMs: times.minNotificationIntervalMs } : times
  return {
    ...setting,
    peer: createQuorumPeer(setting.rules),
    settings: members.map(({ id }): Settings => ({ ensemble: setting.ensemble, self: id, configuration: "", ...timing })),
    count: members.length,
  }
}

export const protocol: Rules = protocolRules

const empty: Wire = []

/** The initial state: all servers are down, and there are no messages. */
export const dark = (stage: Stage): World => ({
  stage,
  servers: stage.disks.map((disk): Server => ({ disk, peer: undefined, hasTimer: false, entitled: false, finals: [] })),
  wires: Array.from({ length: stage.count * stage.count }, () => empty),
  last: Array.from({ length: stage.count * stage.count }, () => undefined),
  cut: 0,
  faults: { crash: 0, cut: 0, loss: 0 },
})

export const isUp = (world: World, server: Position): boolean => world.servers[server]?.peer !== undefined

/** True if both servers run and are connected. (Spec: Connected.) */
export const connected = (world: World, a: Position, b: Position): boolean => isUp(world, a) && isUp(world, b) && !isCut(world, a, b)

export const wireOf = (world: World, from: Position, to: Position): Wire => world.wires[from * world.stage.count + to] ?? empty

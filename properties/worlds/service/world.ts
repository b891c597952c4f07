/** The state of an ensemble with its clients. A step changes a copy in place, but replaces all lists. */
import * as Zxid from "../../../src/base/zxid.ts"
import type { Request } from "../../../src/request/request.ts"
import type { Histories, History } from "./histories.ts"
import type { Packet, Txn } from "./messages.ts"
import type { Part, Scenario } from "./script.ts"
import type { Verdict } from "./verdict.ts"

/** A server. The numbers of transactions are positions in its log. */
export type Member = {
  readonly id: number
  history: History | undefined
  /** The leader of its role, or 0. */
  leader: number
  /** The epoch of its last role. */
  epoch: number
  log: readonly Txn[]
  flushed: number
  /** The transactions that Zab has committed here, and those that it has delivered, with the early commits. */
  committed: number
  delivered: number
  notice: Zxid.Zxid
  /** On a leader: the last notice to each learner, and the number of confirmations, of which the last one may be open. */
  announced: readonly Zxid.Zxid[]
  confirmations: number
  isConfirming: boolean
  /** Ghost: the last notice at the moment when the server was allowed to stop waiting. (Spec: StopWaiting in module EarlyReads.) */
  waived: Zxid.Zxid
}

/** The connection between a leader and a learner. The packets of a side that has left still arrive. */
export type Link = {
  readonly leader: number
  readonly learner: number
  hasLeader: boolean
  hasLearner: boolean
  toLeader: readonly Packet[]
  toLearner: readonly Packet[]
  acknowledged: number
}

/** A request. `turn` numbers the requests of its session. */
export type Sent = {
  readonly xid: number
  readonly turn: number
  readonly request: Request
  readonly sentAtMs: number
  /** Ghosts: the committed transactions when a sync was sent, and the notice that a read must reflect. */
  readonly floor: number
  readonly noticed: Zxid.Zxid
}

/** `shown` is the position of the reply's zxid among the transactions that were committed then, or -1. */
export type Reply = Omit<Sent, "xid" | "sentAtMs"> & { readonly shown: number; readonly isError: boolean; readonly events: number }

/** The facts about a connection that the properties read. Moments are the numbers of committed transactions. */
export type Observed = {
  readonly name: string
  /** The last zxid of the connect request. */
  readonly seen: Zxid.Zxid
  readonly timeoutMs: number
  readonly writes: readonly number[]
  readonly replies: readonly Reply[]
  readonly strayFrames: number
  readonly acceptedAt: number | undefined
  /** The time of the last request that has a reply. */
  readonly believesSinceMs: number
  /** "refusal", or the server's reason for closing; with the moment, and the server's last notice. */
  readonly ending: { readonly by: string; readonly at: number; readonly notice: Zxid.Zxid } | undefined
  readonly asksToClose: boolean
}

export type Connection = {
  readonly server: number
  session: bigint
  observed: Observed
  isPaused: boolean
  /** The requests in the server's socket, and those that it has read. */
  unread: readonly Sent[]
  unanswered: readonly Sent[]
  xid: number
  events: number
  lastZxid: Zxid.Zxid
}

export type World = {
  nowMs: number
  readonly members: readonly Member[]
  links: readonly Link[]
  connections: readonly Connection[]
  slow: readonly Part[]
  stalled: readonly Part[]
  /** The last epoch, and the last server that has established one. */
  epoch: number
  leader: number
  /** Ghost: the transactions that any server has committed. */
  committed: readonly Txn[]
  /** The number of steps that each script has taken. */
  positions: readonly number[]
  isHealed: boolean
}

/** A step while it is taken. */
export type Draft = {
  readonly world: World
  readonly scenario: Scenario
  readonly histories: Histories
  readonly count: (action: string) => void
  /** Gets the description of the step, in a replay. */
  readonly note: ((text: string) => void) | undefined
  violation: Verdict | undefined
}

export const memberOf = ({ members }: World, id: number): Member => members[id - 1]!

export const isVoter = (id: number): boolean => id <= 3

/** The number of transactions up to a zxid. */
export const positionIn = (log: readonly Txn[], zxid: Zxid.Zxid): number =>
  log.findLastIndex((txn) => Zxid.compare(txn.zxid, zxid) <= 0) + 1

export const zxidAt = (log: readonly Txn[], position: number): Zxid.Zxid => log[position - 1]?.zxid ?? Zxid.zero

/** The world before any server has started. */
export const emptyWorld = ({ hasObserver, scripts }: Scenario): World => ({
  nowMs: 100_000,
  members: (hasObserver ? [1, 2, 3, 4] : [1, 2, 3]).map((id) => ({
    id,
    history: undefined,
    leader: 0,
    epoch: 0,
    log: [],
    flushed: 0,
    committed: 0,
    delivered: 0,
    notice: Zxid.zero,
    announced: [],
    confirmations: 0,
    isConfirming: false,
    waived: Zxid.zero,
  })),
  links: [],
  connections: [],
  slow: [],
  stalled: [],
  epoch: 0,
  leader: 0,
  committed: [],
  positions: scripts.map(() => 0),
  isHealed: false,
})

export const copyOf = (world: World): World => ({
  ...world,
  members: world.members.map((member) => ({ ...member })),
  links: world.links.map((link) => ({ ...link })),
  connections: world.connections.map((connection) => ({ ...connection })),
})

/** The bounds of the exploration of server state machines. */
import { ensembleOf } from "../../../src/base/ensemble.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { membersOf, type Shape } from "../../engine/ensembles.ts"
import { counterLimit } from "../elections/abstraction/state.ts"
import { type Faults, noFaults } from "../zab/world/world.ts"
import type { Conditions, Setting } from "./world.ts"

/** A bound: the constants of a run. It does not contain the rules of the servers. */
export type Bound = Partial<Conditions> & {
  readonly voters: number
  readonly observers: number
  /** The weights of the voters. All are equal by default. */
  readonly weighting?: Shape["weighting"]
  /**
   * The zxids of the transactions that are committed at the start, as numbers of the specification: `counterLimit * epoch + counter`.
   * Server 1 has proposed these transactions.
   */
  readonly history: readonly number[]
  /** The logs of servers with another history, by server id. */
  readonly logs?: Readonly<Record<number, readonly number[]>>
  /** The accepted epochs of servers that have promised a later epoch than 1, by server id. */
  readonly promised?: Readonly<Record<number, number>>
  readonly windowSize: number
  readonly maxEpoch: number
  readonly maxRound: number
  readonly budget: Faults
  readonly splitFlush: boolean
  /** Only for random runs: true if a learner often leaves and returns while the disks of the others are slow. */
  readonly returns?: boolean
  /** Only for random runs: the servers that can lose their files. */
  readonly losses?: Setting["losses"]
  readonly identities?: boolean
  readonly notices?: Setting["notices"]
  readonly isPlain?: boolean
  /** Only for such runs: true if the servers begin without files. `history` and `logs` then have no effect. */
  readonly isNew?: boolean
  /** The counter of the transaction with which each leader hands over to a successor. */
  readonly handOverAt?: number | undefined
  /** Stored runs of earlier versions have this field. They are repeated with the short cuts of `zoocheck/protocol`, as they were found. */
  readonly remembers?: boolean
  /** Only for such runs and for subjects: true if leaders are told that a reconfiguration has removed them. */
  readonly removesLeaders?: boolean
  /** The highest counter of a zxid. A leader that needs a higher one resigns. */
  readonly lastCounter?: number
  /** True if all servers already follow a leader when the exploration begins. If false, it begins with the start of the servers. */
  readonly begun: boolean
  /** True if notifications can be delayed. If false, they arrive before all other events, in a fixed order. */
  readonly delays: boolean
}

const [first1, second1] = [counterLimit + 1, counterLimit + 2]

/** Three voters with one transaction of epoch 1. They elect a leader once, without faults. */
const plain: Bound = {
  voters: 3,
  observers: 0,
  history: [first1],
  windowSize: 5,
  maxEpoch: 9,
  maxRound: 1,
  budget: noFaults,
  splitFlush: false,
  begun: false,
  delays: false,
}

const again: Bound = { ...plain, begun: true, maxRound: 2 }

const apache: Bound = { ...plain, apacheLeaders: true, history: [first1, second1] }

/**
 * All bounds. Their names describe the events. Without `delays`, notifications and the answers to them arrive before anything else happens, in a fixed
 * order; explorations of elections cover delays and other orders. In all bounds, a newer notification replaces an earlier one that has not arrived yet.
 */
export const bounds = {
  start: plain,
  "start-lagging": { ...plain, history: [first1, second1], logs: { 3: [first1] } },
  // A leader that loses its quorum during the synchronization resigns after the second regular check.
  "start-crash": { ...plain, maxRound: 2, budget: { ...noFaults, crash: 1 } },
  crash: { ...again, budget: { ...noFaults, crash: 1 } },
  write: { ...again, budget: { ...noFaults, txns: 1 } },
  "two-txns": { ...again, splitFlush: true, budget: { ...noFaults, txns: 2 } },
  // The epoch has only one zxid, so the leader resigns at the second transaction.
  "last-zxid": { ...again, splitFlush: true, lastCounter: 1, budget: { ...noFaults, txns: 2 } },
  "write-crash": { ...again, budget: { ...noFaults, crash: 1, txns: 1 } },
  "snap-crash": { ...again, windowSize: 0, budget: { ...noFaults, crash: 1, txns: 1 } },
  "two-crashes": { ...again, maxRound: 3, budget: { ...noFaults, crash: 2 } },
  "write-power": { ...again, splitFlush: true, budget: { ...noFaults, power: 1, txns: 1 } },
  "pair-rounds-delays": { ...plain, voters: 2, maxRound: 2, delays: true, endsEarly: true, budget: { ...noFaults, crash: 1, txns: 1 } },
  "pair-losses-delays": {
    ...plain,
    voters: 2,
    maxRound: 2,
    delays: true,
    splitFlush: true,
    budget: { ...noFaults, crash: 1, power: 1, txns: 1 },
  },
  "pair-power": { ...again, voters: 2, splitFlush: true, budget: { ...noFaults, power: 1, txns: 1 } },
  "write-cut": { ...again, budget: { ...noFaults, cut: 1, txns: 1 } },
  observer: { ...again, voters: 2, observers: 1, budget: { ...noFaults, crash: 1, txns: 1 } },
  // A server cannot reach the two others. If it leads, they elect a new leader; with a transaction, the old leader can still write meanwhile.
  isolated: { ...again, budget: { ...noFaults, cut: 2 } },
  "old-leader": { ...again, budget: { ...noFaults, cut: 2, txns: 1 } },
  "start-delays": { ...plain, delays: true },
  "crash-delays": { ...again, delays: true, budget: { ...noFaults, crash: 1 } },
  "two-txns-crash-delays": { ...again, delays: true, budget: { ...noFaults, crash: 1, txns: 2 } },
  "two-flushes-crash-delays": { ...again, delays: true, splitFlush: true, budget: { ...noFaults, crash: 1, txns: 2 } },
  "isolated-delays": { ...again, delays: true, budget: { ...noFaults, cut: 2 } },
  "pair-crash-delays": { ...plain, voters: 2, delays: true, budget: { ...noFaults, crash: 1, txns: 1 } },
  // Two servers leave their roles, and a learner that loses its leader again pauses before the next election.
  pauses: { ...again, maxRound: 3, pauses: true, budget: { ...noFaults, leave: 2 } },
  // An election ends at once if all other voters agree or are gone.
  "early-end-crash": { ...again, endsEarly: true, budget: { ...noFaults, crash: 1 } },
  "early-start-delays": { ...plain, endsEarly: true, delays: true },
  // Two servers can be elected in the first round. One of them resigns early, and joins the other.
  "early-end": { ...plain, maxRound: 2, delays: true },
  // A server has promised a later epoch than the others know. If they establish an epoch without it, their leader resigns.
  promised: { ...plain, maxRound: 2, promised: { 1: 3 } },
  // A server whose role has ended waits long for its disk.
  "write-hang": { ...again, hangs: true, budget: { ...noFaults, leave: 1, txns: 1 } },
  "pair-read-only": { ...again, voters: 2, readOnly: true, budget: { ...noFaults, leave: 1, txns: 1 } },
  // A reconfiguration ends the role of the leader, which names its successor. The others follow the successor without an election.
  "removed-leader": { ...again, handOverAt: 1, budget: { ...noFaults, txns: 2 } },
  // A server leaves its role because a timeout was too short.
  "write-leave": { ...again, budget: { ...noFaults, leave: 1, txns: 1 } },
  // The same with early commits. A follower can return with none, one or both of the transactions, each announced or not.
  "notices-leave": { ...again, notices: 255, budget: { ...noFaults, leave: 1, txns: 2 } },
  // Apache's leaders send a fuzzy snapshot, which a learner can lose in the middle; INFORM before NEWLEADER; and a TRUNC that the disk cannot do.
  "apache-snapshot": { ...apache, voters: 2, logs: { 1: [first1] }, windowSize: 0, maxRound: 2, budget: { ...noFaults, leave: 1 } },
  "apache-observer": { ...apache, voters: 2, observers: 1, logs: { 3: [first1] } },
  "apache-truncation": { ...again, apacheLeaders: true, maxRound: 3, budget: { ...noFaults, cut: 1, txns: 1 } },
} as const satisfies Readonly<Record<string, Bound>>

export type BoundName = keyof typeof bounds

export const boundNames = Object.keys(bounds) as readonly BoundName[]

export const isBoundName = (name: string): name is BoundName => Object.hasOwn(bounds, name)

/** The bound with this name. */
export const boundNamed = (name: BoundName): Bound => bounds[name]

const txnOf = (number: number): Txn => ({
  zxid: { epoch: Math.floor(number / counterLimit), counter: number % counterLimit },
  payload: 1,
})

/** The constants of a bound, for the state machine of src or for a subject. */
export const settingOf = (bound: Bound, isForSubject = false): Setting => {
  const ensemble = ensembleOf(membersOf({ weighting: "even", ...bound }))
  const { history, logs, epoch } = bound.isNew === true ? { history: [], logs: undefined, epoch: 0 } : { ...bound, epoch: 1 }
  return {
    ensemble,
    initialHistory: history.map(txnOf),
    initialEpoch: epoch,
    windowSize: bound.windowSize,
    maxEpoch: bound.maxEpoch,
    maxRound: bound.maxRound,
    budget: bound.budget,
    splitFlush: bound.splitFlush,
    endsEarly: bound.endsEarly ?? false,
    // Only an extension reacts to a disk that hangs.
    hangs: bound.hangs === true && bound.isPlain !== true,
    readOnly: bound.readOnly ?? false,
    handOverAt: bound.handOverAt,
    hasShortCuts: isForSubject || bound.remembers !== undefined,
    apacheLeaders: bound.apacheLeaders ?? false,
    removesLeaders: bound.removesLeaders ?? false,
    pauses: bound.pauses ?? false,
    losses: bound.losses,
    isPlain: bound.isPlain ?? false,
    identities: bound.identities ?? false,
    notices: bound.notices ?? 0,
    lastCounter: bound.lastCounter,
    promised: ensemble.members.map(({ id }) => bound.promised?.[id] ?? epoch),
    logs: ensemble.members.map(({ id }) => (logs?.[id] ?? history).map(txnOf)),
  }
}

/** The guarantees that a history is checked for, and their violations. */
import type { Recorded } from "./evidence.ts"

/**
 * All guarantees by name. docs/audit-live.md gives their exact meaning. One mistake of a server can violate several guarantees. Reports begin
 * with the first one in this list, which describes the mistake best.
 */
export const guarantees = {
  SessionIdsUnique: "every session has its own id",
  SessionContinues: "a client that connects again continues its session, or learns that it has expired",
  ValidReplies: "replies follow the protocol and do not contradict themselves",
  SequenceNumbersUnique: "later sequential nodes have higher numbers",
  MultiIsAtomic: "a multi takes effect completely or not at all",
  WrittenOnce: "a write takes effect at most once, and never if it was refused",
  ConditionsHold: "a conditional write succeeds exactly if its condition is true",
  VersionsCount: "the version of a node is the number of its changes",
  ReadsReturnWrites: "a read returns the data of a write to this node",
  ZxidsNeverDecrease: "the zxids that a client receives never decrease, on any server",
  ReadsAfterSync: "after sync, a client reads everything that was acknowledged before the sync",
  WritesInOrder: "the writes of a client take effect in the order of its requests",
  LinearizableWrites: "writes take effect in one order, each between its request and its reply",
  EphemeralsEndWithSession: "an ephemeral node exists as long as its session",
  SessionsEndInTime: "a session ends when its client closes it or is silent for the timeout",
  AcknowledgedIsKept: "a write that was acknowledged or read is never lost",
  ReadsInOrder: "reads show the states of a node in the order of its writes",
  SameTree: "servers with the same zxid have the same tree",
  StatsAreExact: "the stat of a node describes its data, times and children",
  WatchBeforeState: "a client receives a watch event before it can read the change",
  WatchesNotLost: "every change of a watched node has its event",
  WatchesNotRepeated: "an event has a watch and a change, and arrives once",
  WatchesInOrder: "events and replies arrive in the order of the changes",
} as const

/** The name of a guarantee. */
export type Guarantee = keyof typeof guarantees

/** An entry in the history of a client. */
export type Place = { readonly client: string; readonly index: number }

/** A violated guarantee. */
export type Violation = {
  readonly guarantee: Guarantee
  readonly what: string
  /** The entries that contradict each other. */
  readonly evidence: readonly Place[]
  /** The path whose state in the final tree is part of the contradiction. */
  readonly atEnd?: string
  /** A history that shows the violation, if it is not in those of the clients. */
  readonly shown?: Recorded
}

/** Creates a violation. Leaves out evidence that is not in the history of a client, such as the final tree. */
export const violation = (guarantee: Guarantee, what: string, ...evidence: readonly (Place | undefined)[]): Violation => ({
  guarantee,
  what,
  evidence: evidence.filter((place) => place !== undefined),
})

/** The first violation of each guarantee. The others usually have the same cause. */
export const firstOfEach = (violations: readonly Violation[]): readonly Violation[] =>
  violations.filter(({ guarantee }, index) => violations.findIndex((other) => other.guarantee === guarantee) === index)

/** The result of all checks. */
export type Judgement = {
  readonly violations: readonly Violation[]
  /** Checks that were not finished, with the reason. A judgement with one of them is never "passed". */
  readonly undecided: readonly string[]
}

const guide = "https://zookeeper.apache.org/doc/current/zookeeperProgrammers.html"
const consistency = `${guide}#ch_zkGuarantees`
const znodes = `${guide}#sc_zkDataModel_znodes`
const sessions = `${guide}#ch_zkSessions`
const watches = `${guide}#sc_WatchGuarantees`
const time = `${guide}#sc_timeInZk`

/** The address of the section for each guarantee. */
export const sources: Readonly<Record<Guarantee, string>> = {
  SessionIdsUnique: sessions,
  SessionContinues: sessions,
  ValidReplies: `${guide}#sc_zkStatStructure`,
  SequenceNumbersUnique: `${guide}#Sequence+Nodes+--+Unique+Naming`,
  MultiIsAtomic: consistency,
  WrittenOnce: consistency,
  ConditionsHold: znodes,
  VersionsCount: time,
  ReadsReturnWrites: `${guide}#Data+Access`,
  ZxidsNeverDecrease: consistency,
  ReadsAfterSync: consistency,
  WritesInOrder: consistency,
  LinearizableWrites: time,
  EphemeralsEndWithSession: `${guide}#Ephemeral+Nodes`,
  SessionsEndInTime: sessions,
  AcknowledgedIsKept: consistency,
  ReadsInOrder: consistency,
  SameTree: consistency,
  StatsAreExact: `${guide}#sc_zkStatStructure`,
  WatchBeforeState: watches,
  WatchesNotLost: `${guide}#sc_WatchSemantics`,
  WatchesNotRepeated: `${guide}#ch_zkWatches`,
  WatchesInOrder: watches,
}

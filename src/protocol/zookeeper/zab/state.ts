/**
 * The state of one server between two elections, its inputs and its outputs. (Spec: the variables
 * of module SyncState.)
 */
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { DiskResult, DiskTask } from "./disk-task.ts"
import type { LearnerInfo, NewMembers, Packet, Txn } from "./packet.ts"
import { arrayOf, type TxnList } from "./txn-list.ts"

/** The settings of a server. Only a reconfiguration changes them. */
export interface Settings {
  readonly ensemble: Ensemble
  readonly self: ServerId
  /** The text of the quorum configuration, sent in NEWLEADER. */
  readonly configuration: string
  /** The number of recent commits kept to synchronize learners (zookeeper.commitLogCount). */
  readonly windowSize: number
  /** The limit for their size. The specification has none, because its transactions have no size. */
  readonly windowBytesMax?: number
  /**
   * A DIFF or TRUNC whose transactions exceed this size is one output with a `history`, so that its
   * step is short. By default, each packet is an output.
   */
  readonly longHistoryBytes?: number
  /**
   * The counter of the first transaction in each epoch (default: 1). Simulations begin shortly
   * before the highest one.
   */
  readonly firstCounter?: number
  /**
   * The highest counter of a zxid: 2^32 - 1 on a real server. A leader that has used it resigns at
   * the next proposal.
   */
  readonly lastCounter: number
  /**
   * The highest epoch that a leader proposes: 2^31 - 1 on a real server, lower in tests that
   * explore all reachable states.
   */
  readonly lastEpoch: number
  /**
   * An epoch that the ensemble has used before its data was restored. A leader proposes a later one,
   * because zxids are the versions of configurations. (Spec: ChooseEpoch in module ZabCore, which
   * allows any later epoch.)
   */
  readonly usedEpoch?: number
}

/**
 * A learner's progress from the leader's view, in this order: connected, FOLLOWERINFO or
 * OBSERVERINFO received, ACKEPOCH received, synchronization sent, NEWLEADER acknowledged, UPTODATE
 * sent. REJOINED replaces ACKEPOCH if the learner had already promised the epoch.
 */
export type LearnerProgress = "CONNECTED" | "INFO" | "ACKEPOCH" | "REJOINED" | "SYNCING" | "SYNCED" | "SERVING"

/** True if a learner has acknowledged NEWLEADER. */
export const isSynchronized = (progress: LearnerProgress | undefined): boolean =>
  progress === "SYNCED" || progress === "SERVING"

/** The leader's record of one connected learner. */
export interface LearnerState {
  readonly progress: LearnerProgress
  /**
   * The last zxid that the learner reported. INFO: its accepted epoch, with counter 0. ACKEPOCH and
   * REJOINED: its last logged transaction. From SYNCING on: its last acknowledged proposal.
   */
  readonly told: Zxid.Zxid
  /** True if the learner may acknowledge NEWLEADER before it has applied the transactions of a DIFF. */
  readonly appliesLate?: true
  /**
   * The transactions that the learner has received twice: in the tree, and as proposals. They are
   * committed when the epoch is established.
   */
  readonly repeated?: readonly Txn[]
}

export type Role = "LOOKING" | "LEADING" | "FOLLOWING"
export type Phase = "NONE" | "DISCOVERY" | "SYNCHRONIZATION" | "BROADCAST"
export type Mode = "NONE" | "DIFF" | "TRUNC" | "SNAP" | "LOG"

/** The state of one server. It is immutable. */
export type State = {
  readonly settings: Settings
  /** The epoch files, as they are on disk. */
  readonly acceptedEpoch: number
  readonly currentEpoch: number
  /** The last durable transaction. */
  readonly lastLogged: Zxid.Zxid
  /** Observers are FOLLOWING as well. `settings.ensemble` shows that they do not vote. */
  readonly role: Role
  /** The phase of the role (QuorumPeer.ZabState). */
  readonly phase: Phase
  /** The leader that this server follows, or 0. */
  readonly leader: ServerId
  /** The epoch that this server leads or has promised; 0 before the epoch is known. */
  readonly epoch: number
  /**
   * While a learner synchronizes: DIFF, TRUNC or SNAP until it receives NEWLEADER, then LOG until
   * it receives UPTODATE. Otherwise NONE.
   */
  readonly mode: Mode
  /** The zxid of the oldest snapshot on disk. The log cannot be truncated below it. */
  readonly base: Zxid.Zxid
  /**
   * The epoch in which this learner wants a snapshot, for example after it has refused a TRUNC,
   * until it has installed one; otherwise 0. See learner.ts.
   */
  readonly barred: number
  /** The last zxid applied to the tree (lastProcessedZxid). Votes and ACKEPOCH report it. */
  readonly processed: Zxid.Zxid
  /** The most recent commits (ZKDatabase.committedLog), without a gap. */
  readonly window: TxnList
  /**
   * Proposed transactions that are not committed, in order. (Apache: Leader.outstandingProposals,
   * FollowerZooKeeperServer.pendingTxns.)
   */
  readonly pending: TxnList
  /**
   * Committed transactions that are not applied, in order. A learner has them during its
   * synchronization.
   */
  readonly commitQueue: TxnList
  /** A learner's last received zxid, which the next proposal must follow. (Spec: Heard.) */
  readonly heard: Zxid.Zxid
  /** True while the leader writes currentEpoch. */
  readonly adopting: boolean
  /** A leader's connected learners, by their index in `settings.ensemble.members`. */
  readonly learners: readonly (LearnerState | undefined)[]
}

/** The content of the disk when a server starts. */
export type Recovered = {
  readonly acceptedEpoch: number
  readonly currentEpoch: number
  readonly lastZxid: Zxid.Zxid
  /** The zxid of the oldest valid snapshot. */
  readonly base: Zxid.Zxid
  /**
   * The transactions in the log after the snapshot from which the server has recovered, without a
   * gap. Only the last `windowSize` are kept.
   */
  readonly window: readonly Txn[]
}

/** Inputs of a server. */
export type Input =
  /** The election made this server the leader, or a follower of `leader`. */
  | { readonly _tag: "Lead" }
  | {
      readonly _tag: "Follow"
      readonly leader: ServerId
      readonly info?: Partial<LearnerInfo> | undefined
    }
  /**
   * A leader's connection to a learner opened, or closed. A new connection replaces the learner's
   * earlier one.
   */
  | { readonly _tag: "LearnerConnected"; readonly learner: ServerId }
  | { readonly _tag: "LearnerLost"; readonly learner: ServerId }
  /**
   * The learner has lost its leader, or seems to have lost it. The caller sends this input after
   * all disk tasks are done.
   */
  | { readonly _tag: "LeaveLeader" }
  /**
   * The leader has lost its quorum, or seems to have lost it, or its epoch has no zxid left. The
   * caller sends this input after all disk tasks are done.
   */
  | { readonly _tag: "LeaveOffice" }
  /**
   * Only a larger server sets `commitsUpTo`, if the packet shows that a quorum has logged the
   * leader's proposals up to this zxid. The step then commits them, and leaves the packet unread.
   */
  | { readonly _tag: "Received"; readonly from: ServerId; readonly packet: Packet; readonly commitsUpTo?: Zxid.Zxid }
  /**
   * Replaces the leader's TRUNC if the disk cannot truncate the log after this zxid, for example
   * because the log does not contain it. Also replaces a DIFF or TRUNC of a leader that has
   * another history up to this zxid.
   */
  | { readonly _tag: "TruncationImpossible"; readonly from: ServerId; readonly zxid: Zxid.Zxid; readonly why: string }
  | DiskResult
  /**
   * A leader has read older transactions from its log, because a learner lacks more than the window
   * contains. The next commit shortens the window again. The specification has no such input,
   * because its window has a fixed size.
   */
  | { readonly _tag: "WindowExtended"; readonly txns: readonly Txn[] }
  /**
   * A leader in BROADCAST proposes a transaction, which gets the next zxid. `members` is set for a
   * reconfiguration.
   */
  | { readonly _tag: "Propose"; readonly payload: unknown; readonly members?: NewMembers | undefined }

/** Outputs of a server. The caller of the reducer carries them out in order. */
export type Output =
  /**
   * Only with the setting `longHistoryBytes`, DIFF and TRUNC can have a `history`. PROPOSAL and
   * COMMIT for each of its transactions then follow the packet.
   */
  | { readonly _tag: "Send"; readonly to: ServerId; readonly packet: Packet; readonly history?: readonly Txn[] }
  /** Sends SNAP with this zxid and the current tree. */
  | { readonly _tag: "SendSnapshot"; readonly to: ServerId; readonly zxid: Zxid.Zxid }
  | { readonly _tag: "Do"; readonly task: DiskTask }
  /**
   * Applies the transaction to the tree. `isCommitted` is false during a synchronization and at the
   * end of a role: the transaction is then known to be committed only when the phase becomes
   * BROADCAST, and `Truncate` or `InstallSnapshot` can remove it before. Only other implementations
   * may leave the field out. `successor` is the next leader if this one cannot lead after this
   * reconfiguration.
   */
  | { readonly _tag: "Deliver"; readonly txn: Txn; readonly isCommitted?: boolean; readonly successor?: ServerId }
  /** Reports the zxid that the leader gave to a proposal. */
  | { readonly _tag: "Proposed"; readonly txn: Txn }
  /** Closes the leader's connection to a learner. Without `why`, its history is ahead. */
  | { readonly _tag: "Close"; readonly learner: ServerId; readonly why?: string }
  /** Reports a packet that the protocol does not allow here. The caller closes the connection. */
  | { readonly _tag: "Violation"; readonly from: ServerId; readonly violation: string }

/**
 * The steps of the specification. `Connect` is the leader's part of the step `Follow`. `Ignore` is
 * not in the specification: the state does not change, except that `WindowExtended` extends the
 * window, and that a leader remembers an early ACK. Other received packets are dropped, answered
 * (PING), or reported as a `Violation`.
 */
export const actions = [
  "Lead",
  "Follow",
  "Connect",
  "LoseLearner",
  "LeaveLeader",
  "LeaveOffice",
  "HearFollowerInfo",
  "HearAckEpoch",
  "RefuseLearner",
  "HearNewLeaderAck",
  "HearAck",
  "HearLeaderInfo",
  "HearDiff",
  "HearTrunc",
  "RefuseTrunc",
  "HearSnap",
  "HearProposal",
  "HearCommit",
  "HearInform",
  "HearNewLeader",
  "HearUptodate",
  "WriteAcceptedEpoch",
  "WriteCurrentEpoch",
  "AppendTxn",
  "Truncate",
  "InstallSnapshot",
  "Propose",
  "Ignore",
] as const

/** The name of the step that a server took. */
export type Action = (typeof actions)[number]

export type StepResult = { readonly state: State; readonly outputs: readonly Output[]; readonly action: Action }

/** The state of a server that has read its disk and looks for a leader. */
export const initial = (
  settings: Settings,
  { acceptedEpoch, currentEpoch, lastZxid, base, window }: Recovered,
): State => ({
  settings,
  acceptedEpoch,
  currentEpoch,
  lastLogged: lastZxid,
  base,
  barred: 0,
  ...withoutRole(settings),
  processed: lastZxid,
  window: lastOf(window, settings.windowSize),
})

/** True in an established epoch. All transactions that the server applies are then committed. */
export const isEstablished = ({ phase }: State): boolean => phase === "BROADCAST"

/** The result of an input that is no step of the specification. */
export const ignored = (state: State, outputs: readonly Output[] = []): StepResult => ({
  state,
  outputs,
  action: "Ignore",
})

/** The zxid of the last transaction that this server knows, committed or not. */
export const lastKnown = ({ pending, processed }: State): Zxid.Zxid => pending.at(-1)?.zxid ?? processed

const learnerlessStates = new WeakMap<Ensemble, readonly (LearnerState | undefined)[]>()

/** The learners of a leader without any connection: one shared array per ensemble. */
export const noLearners = (ensemble: Ensemble): readonly (LearnerState | undefined)[] => {
  let learners = learnerlessStates.get(ensemble)
  if (learners === undefined) learnerlessStates.set(ensemble, (learners = ensemble.members.map(() => undefined)))
  return learners
}

const none: readonly Txn[] = []

/** The fields that describe a role, with their values for a server without a role. */
export const withoutRole = ({ ensemble }: Settings) =>
  ({
    role: "LOOKING",
    phase: "NONE",
    leader: 0,
    epoch: 0,
    mode: "NONE",
    pending: none,
    commitQueue: none,
    heard: Zxid.zero,
    adopting: false,
    learners: noLearners(ensemble),
  }) as const

/** The last `count` transactions. (Spec: LastN.) */
export const lastOf = (txns: readonly Txn[], count: number): readonly Txn[] =>
  txns.length <= count ? txns : txns.slice(txns.length - count)

/** The zxid of the last transaction, or zero. (Spec: LastZxid.) */
export const lastZxidOf = (txns: TxnList): Zxid.Zxid => txns.at(-1)?.zxid ?? Zxid.zero

/** Longer lists are bisected. Under load, a follower searches hundreds of proposals after each flush. */
const filteredMax = 32

/** The number of transactions with this zxid or a lower one. */
const countUpTo = (txns: TxnList, zxid: Zxid.Zxid): number => {
  let [from, to] = [0, txns.length]
  while (from < to) {
    const middle = (from + to) >>> 1
    if (Zxid.compare((txns.at(middle) as Txn).zxid, zxid) <= 0) from = middle + 1
    else to = middle
  }
  return from
}

/** The transactions with a higher zxid. (Spec: Above.) */
export const above = (txns: TxnList, zxid: Zxid.Zxid): readonly Txn[] =>
  txns.length > filteredMax
    ? txns.slice(countUpTo(txns, zxid))
    : arrayOf(txns).filter((txn) => Zxid.compare(txn.zxid, zxid) > 0)

/** The transactions with this zxid or a lower one. (Spec: UpTo.) */
export const upTo = (txns: TxnList, zxid: Zxid.Zxid): readonly Txn[] =>
  txns.length > filteredMax
    ? txns.slice(0, countUpTo(txns, zxid))
    : arrayOf(txns).filter((txn) => Zxid.compare(txn.zxid, zxid) <= 0)

/** True if `next` can directly follow `zxid` in a history. (Spec: Follows.) */
export const follows = (zxid: Zxid.Zxid, next: Zxid.Zxid, firstCounter = Zxid.firstCounter): boolean =>
  next.epoch === zxid.epoch
    ? next.counter === zxid.counter + 1
    : next.epoch > zxid.epoch && next.counter === firstCounter

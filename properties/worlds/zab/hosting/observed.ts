/**
 * The state of a server as its environment sees it: its role, and what follows from its packets and disk tasks. The world and the invariants
 * read this state, so another implementation needs to show nothing of its own state.
 */
import { isQuorum } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import {
  above,
  lastOf,
  lastZxidOf,
  type LearnerState,
  type State,
  upTo,
  withoutRole,
} from "../../../../src/protocol/zookeeper/zab/state.ts"
import { arrayOf } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"
import type { Action, Input, Output } from "../world/machine.ts"

/** The name of a step in the specification, and the fields of the state that it changes. */
type Observed = readonly [action: Action, changes?: Partial<State>]

const ignored: Observed = ["Ignore"]

/** A function for each kind of value in the union `All`. */
type Table<All extends { readonly _tag: string }, Result, More extends readonly unknown[] = []> = {
  readonly [tag in All["_tag"]]?: (
    state: State,
    given: All extends { readonly _tag: infer Own } ? (tag extends Own ? All : never) : never,
    ...more: More
  ) => Result
}

const changed = (state: State, changes: Partial<State> | undefined): State => (changes === undefined ? state : { ...state, ...changes })

const withLearner = ({ settings, learners }: State, id: number, learner: LearnerState | undefined): Partial<State> => {
  const position = settings.ensemble.positions.get(id)
  return position === undefined ? {} : { learners: learners.with(position, learner) }
}

const learnerOf = ({ settings, learners }: State, id: number): LearnerState | undefined =>
  learners[settings.ensemble.positions.get(id) ?? -1]

/** True for a leader that needs no other server for a quorum. */
const isQuorumAlone = ({ role, settings: { ensemble, self } }: State): boolean =>
  role === "LEADING" && isQuorum(ensemble, (at) => ensemble.members[at]?.id === self)

const withLast = ({ window, settings }: State, txns: readonly Txn[]): readonly Txn[] =>
  lastOf([...window, ...above(txns, lastZxidOf(arrayOf(window)))], settings.windowSize)

/** Moves proposals of a leader up to this zxid to the queue of committed transactions. */
const committed = (state: State, zxid: Zxid.Zxid): Partial<State> | undefined => {
  const txns = upTo(state.pending, zxid)
  if (txns.length === 0) return undefined
  return { pending: above(state.pending, zxid), commitQueue: [...state.commitQueue, ...txns], window: withLast(state, txns) }
}

/** The packets that a learner receives from its leader. */
const heardByLearner: Table<Packet, Observed> = {
  LEADERINFO: (_, { epoch }) => ["HearLeaderInfo", { epoch }],
  DIFF: ({ processed }) => ["HearDiff", { phase: "SYNCHRONIZATION", mode: "DIFF", heard: processed }],
  TRUNC: (_, { zxid }) => ["HearTrunc", { phase: "SYNCHRONIZATION", mode: "TRUNC", heard: zxid }],
  SNAP: (_, { zxid }) => ["HearSnap", { phase: "SYNCHRONIZATION", mode: "SNAP", heard: zxid }],
  PROPOSAL: ({ pending }, { txn }) => ["HearProposal", { pending: [...pending, txn], heard: txn.zxid }],
  COMMIT: ({ pending: [txn, ...pending], commitQueue }) => [
    "HearCommit",
    { pending, commitQueue: txn === undefined ? commitQueue : [...commitQueue, txn] },
  ],
  INFORM: ({ commitQueue }, { txn }) => ["HearInform", { commitQueue: [...commitQueue, txn], heard: txn.zxid }],
  NEWLEADER: () => ["HearNewLeader", { mode: "LOG" }],
  UPTODATE: () => ["HearUptodate", { phase: "BROADCAST", mode: "NONE" }],
}

const hearFollowerInfo = (state: State, { acceptedEpoch }: { readonly acceptedEpoch: number }, from: number): Observed => [
  "HearFollowerInfo",
  withLearner(state, from, { progress: "INFO", told: { epoch: acceptedEpoch, counter: 0 } }),
]

/** The packets that a leader receives from a learner. */
const heardByLeader: Table<Packet, Observed, [from: number]> = {
  FOLLOWERINFO: hearFollowerInfo,
  OBSERVERINFO: hearFollowerInfo,
  ACKEPOCH: (state, { epoch, lastZxid }, from) => [
    "HearAckEpoch",
    withLearner(state, from, { progress: epoch === -1 ? "REJOINED" : "ACKEPOCH", told: lastZxid }),
  ],
  ACK: (state, { zxid }, from) => {
    const learner = learnerOf(state, from)
    if (learner?.progress === "SYNCING" && Zxid.isMarker(zxid))
      return ["HearNewLeaderAck", withLearner(state, from, { progress: "SYNCED", told: learner.told })]
    if (learner === undefined || Zxid.isMarker(zxid) || Zxid.compare(zxid, learner.told) <= 0) return ["HearAck"]
    return ["HearAck", withLearner(state, from, { ...learner, told: zxid })]
  },
}

const received = (state: State, { from, packet }: Extract<Input, { _tag: "Received" }>, refuses: boolean, closes: boolean): Observed => {
  if (state.role === "LEADING") {
    if (closes) return ["RefuseLearner", withLearner(state, from, undefined)]
    return refuses ? ignored : (heardByLeader[packet._tag]?.(state, packet as never, from) ?? ignored)
  }
  // After a refused TRUNC, the learner connects again, and asks for a snapshot.
  if (refuses && packet._tag === "TRUNC" && state.phase === "DISCOVERY" && state.epoch !== 0)
    return ["RefuseTrunc", { barred: state.epoch }]
  return refuses ? ignored : (heardByLearner[packet._tag]?.(state, packet as never) ?? ignored)
}

const leave =
  (action: "LeaveLeader" | "LeaveOffice") =>
  ({ settings }: State): Observed => [action, withoutRole(settings)]

/** The effects of inputs, before those of the outputs that they have caused. */
const inputs: Required<Table<Input, Observed, [outputs: readonly Output[], refuses: boolean]>> = {
  Lead: ({ settings }) => ["Lead", { ...withoutRole(settings), role: "LEADING", phase: "DISCOVERY" }],
  Follow: ({ settings }, { leader }) => ["Follow", { ...withoutRole(settings), role: "FOLLOWING", phase: "DISCOVERY", leader }],
  LearnerConnected: (state, { learner }, _, refuses) =>
    refuses ? ignored : ["Connect", withLearner(state, learner, { progress: "CONNECTED", told: Zxid.zero })],
  LearnerLost: (state, { learner }) =>
    learnerOf(state, learner) === undefined ? ignored : ["LoseLearner", withLearner(state, learner, undefined)],
  LeaveLeader: leave("LeaveLeader"),
  LeaveOffice: leave("LeaveOffice"),
  Received: (state, input, outputs, refuses) =>
    received(
      state,
      input,
      refuses,
      outputs.some(({ _tag }) => _tag === "Close"),
    ),
  AcceptedEpochWritten: (_, { epoch }) => ["WriteAcceptedEpoch", { acceptedEpoch: epoch }],
  CurrentEpochWritten: (state, { epoch }) => {
    const phase = isQuorumAlone(state) ? "BROADCAST" : state.role === "LEADING" ? "SYNCHRONIZATION" : state.phase
    return ["WriteCurrentEpoch", { currentEpoch: epoch, phase, adopting: false }]
  },
  Logged: (state, { zxids }) => {
    const lastLogged = zxids.at(-1) ?? state.lastLogged
    return ["AppendTxn", { lastLogged, ...(isQuorumAlone(state) ? committed(state, lastLogged) : {}) }]
  },
  Truncated: (_, { lastZxid, window }) => ["Truncate", { lastLogged: lastZxid, processed: lastZxid, window }],
  SnapshotInstalled: (_, { zxid }) => ["InstallSnapshot", { lastLogged: zxid, base: zxid, barred: 0, processed: zxid, window: [] }],
  Flushed: () => ["Flush"],
  Apply: (_, __, outputs) => (outputs.length === 0 ? ignored : ["Apply"]),
  Propose: (_, __, outputs) => (outputs.some(({ _tag }) => _tag === "Proposed") ? ["Propose"] : ignored),
  WindowExtended: () => ignored,
  TruncationImpossible: () => ignored,
}

/** The state after an input, without the effects of `outputs`, which only show if the server has refused the input. */
export const afterInput = (state: State, input: Input, outputs: readonly Output[]): { readonly state: State; readonly action: Action } => {
  const refuses = outputs.some(({ _tag }) => _tag === "Violation" || _tag === "Close")
  const [action, changes] = inputs[input._tag](state, input as never, outputs, refuses)
  return { state: changed(state, changes), action }
}

const without = (txns: readonly Txn[], zxid: Zxid.Zxid): readonly Txn[] =>
  txns.some((txn) => Zxid.equal(txn.zxid, zxid)) ? txns.filter((txn) => !Zxid.equal(txn.zxid, zxid)) : txns

/** A packet that a leader sends to a learner shows the leader's phase, its commits, and the learner's progress. */
const sentByLeader: Table<Packet, Partial<State> | undefined, [to: number]> = {
  NEWLEADER: (state, _, to) => withLearner(state, to, { progress: "SYNCING", told: Zxid.zero }),
  UPTODATE: (state, _, to) => ({
    ...withLearner(state, to, { progress: "SERVING", told: learnerOf(state, to)?.told ?? Zxid.zero }),
    phase: "BROADCAST",
  }),
  COMMIT: (state, { zxid }) => committed(state, zxid),
  INFORM: (state, { txn }) => committed(state, txn.zxid),
}

const shownBy = (state: State, output: Output): Partial<State> | undefined => {
  const { role, pending, commitQueue } = state
  if (output._tag === "Deliver") {
    const { txn } = output
    const left = { pending: without(arrayOf(pending), txn.zxid), commitQueue: without(arrayOf(commitQueue), txn.zxid) }
    return { processed: txn.zxid, window: withLast(state, [txn]), ...left }
  }
  if (output._tag === "Proposed") return { pending: [...pending, output.txn] }
  if (role !== "LEADING") return undefined
  if (output._tag === "Send") return sentByLeader[output.packet._tag]?.(state, output.packet as never, output.to)
  if (output._tag !== "Do") return undefined
  if (output.task._tag === "WriteAcceptedEpoch") return { epoch: output.task.epoch }
  return output.task._tag === "WriteCurrentEpoch" ? { adopting: true } : undefined
}

export const afterOutput = (state: State, output: Output): State => changed(state, shownBy(state, output))

/** The state after a step, and the name of the step in the specification. `Ignore`: the server has not accepted the input. */
export const observed = (before: State, input: Input, outputs: readonly Output[]): ReturnType<typeof afterInput> => {
  const { state, action } = afterInput(before, input, outputs)
  return { state: action === "Ignore" ? before : outputs.reduce(afterOutput, state), action }
}

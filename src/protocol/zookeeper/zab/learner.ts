/**
 * The learner's part of Zab. A learner is a follower or an observer. It promises the epoch,
 * receives the leader's history, and takes part in the broadcast. (Spec: module Following.
 * Apache: Learner, Follower, Observer.)
 *
 *   LEADERINFO → write acceptedEpoch → ACKEPOCH
 *   NEWLEADER  → log all received transactions → write currentEpoch → apply the committed ones → ACK
 *   UPTODATE   → ACK, then the ACKs of all logged proposals that are not committed yet
 */
import { assert } from "../../../base/assert.ts"
import { isVoter, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { ZabHooks } from "./hooks.ts"
import { type LeaderPacket, type LearnerPacket, learnerVersion, type Txn } from "./packet.ts"
import type { Rules } from "./rules.ts"
import {
  type Action,
  follows,
  ignored,
  type Input,
  isEstablished,
  lastZxidOf,
  type Mode,
  type Output,
  type State,
  type StepResult,
  upTo,
  withoutRole,
} from "./state.ts"
import { appended, arrayOf, lastAfter, withoutFirst } from "./txn-list.ts"

/**
 * The content of an empty snapshot. A simulation reads it as an empty history, a database as an
 * empty tree.
 */
export const emptySnapshot: readonly Txn[] = []

/** True if this server follows `leader`. */
export const isFollowing = (state: State, leader: ServerId): boolean =>
  state.role === "FOLLOWING" && state.leader === leader

/** True if this learner has accepted the leader's epoch, and now expects DIFF, TRUNC or SNAP. */
export const awaitsSynchronization = (state: State): boolean =>
  state.role === "FOLLOWING" && state.phase === "DISCOVERY" && state.epoch !== 0 && state.acceptedEpoch === state.epoch

/** True if this learner has adopted the leader's history and epoch, and now expects UPTODATE. */
export const awaitsUptodate = (state: State): boolean => state.mode === "LOG" && state.currentEpoch === state.epoch

/** True if this learner reports no history to its leader, so that it gets the whole tree. */
export const wantsSnapshot = ({ barred, epoch }: State): boolean => barred !== 0 && barred === epoch

/** Creates a learner's steps for a set of rules. */
export const createLearner = (rules: Rules, hooks: ZabHooks) => {
  const toLeader = (state: State, packet: LearnerPacket): Output => {
    assert(state.role === "FOLLOWING", "only a learner has a leader")
    return { _tag: "Send", to: state.leader, packet }
  }

  const isParticipant = ({ settings: { ensemble, self } }: State): boolean => isVoter(ensemble, self)

  const acks = (state: State, zxids: readonly Zxid.Zxid[]): readonly Output[] =>
    isParticipant(state) ? zxids.map((zxid) => toLeader(state, { _tag: "ACK", zxid })) : []

  const ackOfEpoch = (state: State): Output =>
    toLeader(state, { _tag: "ACK", zxid: { epoch: state.epoch, counter: 0 } })

  const violation = (state: State, what: string): StepResult =>
    ignored(state, [{ _tag: "Violation", from: state.leader, violation: what }])

  /**
   * Applies transactions to the tree, and adds them to the window of recent commits. A leader's
   * window already contains them. (Spec: Applying.)
   */
  const applied = (
    state: State,
    txns: readonly Txn[],
  ): { readonly state: State; readonly outputs: readonly Output[] } => {
    if (txns.length === 0) return { state, outputs: [] }
    return {
      state: {
        ...state,
        processed: lastZxidOf(txns),
        window:
          state.role !== "LEADING"
            ? lastAfter(state.window, txns, state.settings.windowSize, state.settings.windowBytesMax)
            : state.window,
      },
      outputs: txns.map((txn): Output => ({ _tag: "Deliver", txn, isCommitted: isEstablished(state) })),
    }
  }

  const follow = (state: State, { leader, info: further }: Extract<Input, { _tag: "Follow" }>): StepResult => {
    if (state.role !== "LOOKING" || leader === state.settings.self) return ignored(state)
    const following: State = { ...state, ...withoutRole(state.settings), role: "FOLLOWING", phase: "DISCOVERY", leader }
    const info: LearnerPacket = {
      _tag: isParticipant(state) ? "FOLLOWERINFO" : "OBSERVERINFO",
      acceptedEpoch: state.acceptedEpoch,
      serverId: state.settings.self,
      protocolVersion: learnerVersion,
      configVersion: Zxid.zero,
      ...further,
    }
    return { state: following, outputs: [toLeader(following, info)], action: "Follow" }
  }

  const ackEpoch = (state: State, epoch: number, lastZxid = state.processed): Output =>
    toLeader(state, { _tag: "ACKEPOCH", epoch, lastZxid })

  /**
   * Promises the leader's epoch. (Spec: Join in module Recovery, Promise in module
   * Reconfiguration.)
   */
  const leaderInfo = (
    state: State,
    { epoch, protocolVersion }: Extract<LeaderPacket, { _tag: "LEADERINFO" }>,
  ): StepResult => {
    if (state.phase !== "DISCOVERY" || state.epoch !== 0) return violation(state, "second LEADERINFO")
    if (!rules.mayFollowIn(epoch, state.acceptedEpoch))
      return violation(state, `LEADERINFO of epoch ${epoch}, but epoch ${state.acceptedEpoch} is already promised`)
    const promising = hooks.wantsSnapshot(protocolVersion) ? { ...state, epoch, barred: epoch } : { ...state, epoch }
    if (epoch > state.acceptedEpoch)
      return {
        state: promising,
        outputs: [{ _tag: "Do", task: { _tag: "WriteAcceptedEpoch", epoch } }],
        action: "HearLeaderInfo",
      }
    return {
      state: promising,
      outputs: [ackEpoch(state, -1, wantsSnapshot(promising) ? Zxid.zero : state.processed)],
      action: "HearLeaderInfo",
    }
  }

  const synchronization = (
    state: State,
    mode: Mode,
    heard: Zxid.Zxid,
    outputs: readonly Output[],
    action: Action,
  ): StepResult =>
    awaitsSynchronization(state)
      ? { state: { ...state, phase: "SYNCHRONIZATION", mode, heard }, outputs, action }
      : violation(state, `${mode} before ACKEPOCH, or a second synchronization`)

  /** Gives a proposal to the log thread. (Spec: Receive in module Recovery.) */
  const proposal = (state: State, txn: Txn): StepResult => {
    if (state.phase !== "SYNCHRONIZATION" && state.phase !== "BROADCAST")
      return violation(state, "PROPOSAL before DIFF, TRUNC or SNAP")
    if (!follows(state.heard, txn.zxid, state.settings.firstCounter))
      return violation(state, `PROPOSAL ${Zxid.format(txn.zxid)} does not follow ${Zxid.format(state.heard)}`)
    const logs = state.phase === "BROADCAST" || state.mode === "LOG"
    return {
      state: { ...state, pending: appended(state.pending, [txn]), heard: txn.zxid },
      outputs: logs ? [{ _tag: "Do", task: { _tag: "Append", txn } }] : [],
      action: "HearProposal",
    }
  }

  const commit = (state: State, zxid: Zxid.Zxid): StepResult => {
    const txn = state.pending.at(0)
    if (txn === undefined || !Zxid.equal(txn.zxid, zxid))
      return violation(
        state,
        `COMMIT ${Zxid.format(zxid)} while ${txn === undefined ? "nothing" : Zxid.format(txn.zxid)} is pending`,
      )
    const rest = { ...state, pending: withoutFirst(state.pending, 1) }
    if (state.phase !== "BROADCAST")
      return { state: { ...rest, commitQueue: appended(state.commitQueue, [txn]) }, outputs: [], action: "HearCommit" }
    const now = applied(rest, [txn])
    return { state: now.state, outputs: now.outputs, action: "HearCommit" }
  }

  const inform = (state: State, txn: Txn): StepResult => {
    if (isParticipant(state)) return violation(state, "INFORM to a participant")
    if (state.mode !== "LOG" && state.phase !== "BROADCAST") return violation(state, "INFORM before NEWLEADER")
    if (!follows(state.heard, txn.zxid, state.settings.firstCounter))
      return violation(state, `INFORM ${Zxid.format(txn.zxid)} does not follow ${Zxid.format(state.heard)}`)
    const heard = { ...state, heard: txn.zxid }
    const log: Output = { _tag: "Do", task: { _tag: "Append", txn } }
    if (state.phase !== "BROADCAST")
      return {
        state: { ...heard, commitQueue: appended(state.commitQueue, [txn]) },
        outputs: [log],
        action: "HearInform",
      }
    const now = applied(heard, [txn])
    return { state: now.state, outputs: [log, ...now.outputs], action: "HearInform" }
  }

  /** Adopts the leader's history and epoch. (Spec: Follow in module Reconfiguration.) */
  const newLeader = (state: State, epoch: number): StepResult => {
    if (state.phase !== "SYNCHRONIZATION" || state.mode === "LOG")
      return violation(state, "NEWLEADER before DIFF, TRUNC or SNAP, or a second NEWLEADER")
    if (epoch !== state.epoch)
      return violation(state, `NEWLEADER of epoch ${epoch}, but the promised epoch is ${state.epoch}`)
    assert(epoch !== 0, "a learner that synchronizes has promised an epoch")
    const tasks = rules.adoptionTasks(epoch, [...state.commitQueue, ...state.pending])
    return {
      state: { ...state, mode: "LOG" },
      outputs: tasks.map((task): Output => ({ _tag: "Do", task })),
      action: "HearNewLeader",
    }
  }

  const uptodate = (state: State): StepResult => {
    if (state.mode !== "LOG" || state.currentEpoch !== state.epoch)
      return violation(state, "UPTODATE before the ACK of NEWLEADER, or a second UPTODATE")
    const held = acks(
      state,
      upTo(state.pending, state.lastLogged).map(({ zxid }) => zxid),
    )
    const serving: State = { ...state, phase: "BROADCAST", mode: "NONE" }
    const now = applied({ ...serving, commitQueue: [] }, arrayOf(state.commitQueue))
    return { state: now.state, outputs: [ackOfEpoch(state), ...held, ...now.outputs], action: "HearUptodate" }
  }

  const install = (zxid: Zxid.Zxid, content: unknown, later: readonly Txn[] = []): Output => {
    assert(
      later.length === 0 || Zxid.equal(lastZxidOf(later), zxid),
      "a snapshot ends with the last transaction that completes it",
    )
    return { _tag: "Do", task: { _tag: "InstallSnapshot", zxid, content, ...(later.length === 0 ? {} : { later }) } }
  }

  const snapshot = (state: State, { zxid, content, later }: Extract<LeaderPacket, { _tag: "SNAP" }>): StepResult =>
    synchronization(state, "SNAP", zxid, [install(zxid, content, later)], "HearSnap")

  /** Prepares for the transactions that this learner lacks. (Spec: Diff in module Recovery.) */
  const diff = (state: State): StepResult => {
    // A learner that wants a snapshot reports zxid 0. It gets a DIFF only if the leader's
    // history is empty, and then replaces its own history with an empty snapshot.
    if (wantsSnapshot(state))
      return synchronization(state, "DIFF", Zxid.zero, [install(Zxid.zero, emptySnapshot)], "HearDiff")
    return synchronization(state, "DIFF", state.processed, [], "HearDiff")
  }

  /**
   * Refuses a truncation. The learner then reconnects and reports zxid 0, so that the leader sends
   * a snapshot. This wrong zxid is harmless: the learner has already promised the epoch, so the
   * leader does not count its ACKEPOCH. (Spec: RefuseTrunc.)
   */
  const refuseTrunc = (state: State, zxid: Zxid.Zxid, why: string): StepResult => {
    if (!awaitsSynchronization(state)) return violation(state, "TRUNC before ACKEPOCH, or a second synchronization")
    const { outputs } = violation(
      state,
      `cannot truncate the log to ${Zxid.format(zxid)}: ${why}; the leader must send a snapshot`,
    )
    return { state: { ...state, barred: state.epoch }, outputs, action: "RefuseTrunc" }
  }

  /**
   * Truncates the log. Refuses a zxid below the oldest snapshot, because transactions cannot be
   * removed from a snapshot. Such a TRUNC is possible because a leader also sends snapshots before
   * its epoch is established. They can contain transactions that are never committed.
   */
  const trunc = (state: State, zxid: Zxid.Zxid): StepResult =>
    Zxid.compare(zxid, state.base) >= 0
      ? synchronization(state, "TRUNC", zxid, [{ _tag: "Do", task: { _tag: "Truncate", zxid } }], "HearTrunc")
      : refuseTrunc(state, zxid, `the oldest snapshot is ${Zxid.format(state.base)}`)

  const hear = (state: State, packet: LeaderPacket): StepResult => {
    assert(state.role === "FOLLOWING", "only a learner gets the packets of a leader")
    assert(
      (state.phase === "SYNCHRONIZATION") === (state.mode !== "NONE") || state.mode === "LOG",
      "a learner synchronizes in one mode",
    )
    switch (packet._tag) {
      case "LEADERINFO":
        return leaderInfo(state, packet)
      case "DIFF":
        return diff(state)
      case "TRUNC":
        return trunc(state, packet.zxid)
      case "SNAP":
        return snapshot(state, packet)
      case "PROPOSAL":
        return proposal(state, packet.txn)
      case "COMMIT":
      case "COMMITANDACTIVATE":
        return commit(state, packet.zxid)
      case "INFORM":
      case "INFORMANDACTIVATE":
        return inform(state, packet.txn)
      case "NEWLEADER":
        return newLeader(state, packet.epoch)
      case "UPTODATE":
        return uptodate(state)
      case "PING":
        return state.phase === "BROADCAST"
          ? ignored(state, [toLeader(state, { _tag: "PING", zxid: packet.zxid, body: undefined })])
          : ignored(state)
      case "REVALIDATE":
      case "SYNC":
        return ignored(state)
    }
  }

  /** Handles the completed write of acceptedEpoch. (Spec: LearnerPromised.) */
  const promised = (state: State): StepResult => {
    return {
      state,
      outputs: [wantsSnapshot(state) ? ackEpoch(state, -1, Zxid.zero) : ackEpoch(state, state.currentEpoch)],
      action: "WriteAcceptedEpoch",
    }
  }

  /**
   * Handles the completed write of history and currentEpoch. Committed transactions are applied
   * before the ACK, because the ACK tells the leader that this learner has them.
   * (Spec: LearnerAdopted.)
   */
  const adopted = (state: State): StepResult => {
    const now = applied({ ...state, commitQueue: [] }, arrayOf(state.commitQueue))
    return { state: now.state, outputs: [...now.outputs, ackOfEpoch(state)], action: "WriteCurrentEpoch" }
  }

  /** Acknowledges logged transactions. (Spec: LearnerLogged, and FlushAndAck in module Recovery.) */
  const logged = (state: State, zxids: readonly Zxid.Zxid[]): StepResult => ({
    state,
    outputs: state.phase === "BROADCAST" ? acks(state, zxids) : [],
    action: "AppendTxn",
  })

  return { follow, hear, refuseTrunc, promised, adopted, logged, applied }
}

/**
 * The leader's part of Zab: epoch discovery, synchronization of learners, broadcast. (Spec: module
 * Leading. Apache: Leader, LearnerHandler.)
 *
 *   FOLLOWERINFO from a quorum     → write acceptedEpoch  → LEADERINFO
 *   ACKEPOCH from a quorum         → write currentEpoch   → DIFF | TRUNC | SNAP … NEWLEADER
 *   ACK of NEWLEADER from a quorum → epoch is established → UPTODATE
 *
 * Apache's leader has a thread for each learner, while other threads propose and commit, and several
 * bugs come from this concurrency. This leader queues all packets of a synchronization in one step,
 * in an order that Apache's leader can produce too. The transactions of a DIFF are then all in
 * memory at once, so its size is limited.
 */
import { assert } from "../../../base/assert.ts"
import { type Ensemble, isQuorum, isVoter, positionOf, type ServerId, weightOf } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { ZabHooks } from "./hooks.ts"
import { type LeaderPacket, type LearnerPacket, type NewMembers, protocolVersion, type Txn } from "./packet.ts"
import type { Rules } from "./rules.ts"
import {
  type Action,
  ignored,
  isSynchronized,
  lastZxidOf,
  type LearnerProgress,
  type LearnerState,
  type Output,
  type State,
  type StepResult,
  upTo,
  withoutRole,
} from "./state.ts"
import { lastCommitted } from "./sync-decision.ts"
import { appended, arrayOf, exceeds, lastAfter, withoutFirst } from "./txn-list.ts"

/** The zxid that represents an epoch itself. Its counter is 0, which no transaction has. */
export const markerOf = (epoch: number): Zxid.Zxid => ({ epoch, counter: 0 })

/**
 * The zxid of the newest proposal. If the leader has not proposed anything yet, returns the marker
 * of its epoch.
 */
export const lastProposed = (state: State): Zxid.Zxid => {
  const last = state.pending.at(-1)?.zxid ?? lastCommitted(state)
  return Zxid.compare(last, markerOf(state.epoch)) > 0 ? last : markerOf(state.epoch)
}

/** The zxid of the next proposal; undefined if the counter is exhausted. */
export const nextZxid = ({ next }: Pick<Rules, "next">, state: State): Zxid.Zxid | undefined =>
  next(lastProposed(state), state.settings.lastCounter, state.settings.firstCounter)

/**
 * True if this leader and its connected participants form a quorum. A learner that still follows as
 * an observer does not count, even if a reconfiguration has made it a participant: it must
 * reconnect to learn its new role. (Spec: StepDown in module Sessions. Apache: Leader.lead, every
 * half tick.)
 */
export const hasQuorum = ({ settings: { ensemble, self }, learners }: State): boolean =>
  isQuorum(ensemble, (position) => {
    const member = ensemble.members[position]
    return member?.id === self || (learners[position] !== undefined && member?.role === "participant")
  })

/**
 * Selects the successor of a leader that a reconfiguration removes: the participant that has
 * acknowledged the most transactions, because all others can follow it.
 * (Apache: Leader.getDesignatedLeader.)
 */
export const successorAmong = (
  after: Ensemble,
  {
    settings: { ensemble },
    learners,
  }: Pick<State, "learners"> & { readonly settings: Pick<State["settings"], "ensemble"> },
): ServerId | undefined => {
  let best: { readonly id: ServerId; readonly acknowledged: Zxid.Zxid } | undefined
  for (const { id } of after.members) {
    const learner = learners[positionOf(ensemble, id) ?? -1]
    if (!isVoter(after, id) || weightOf(after, id) === 0 || learner?.progress !== "SERVING") continue
    if (best === undefined || Zxid.compare(learner.told, best.acknowledged) > 0)
      best = { id, acknowledged: learner.told }
  }
  return best?.id
}

/** The next leader after a committed reconfiguration; undefined if no participant can lead. */
const designatedLeader = (state: State, { ensemble, needsRestart }: NewMembers): ServerId | undefined =>
  isVoter(ensemble, state.settings.self) && needsRestart !== true
    ? state.settings.self
    : successorAmong(ensemble, state)

/**
 * The packet that commits a transaction. Apache's learners adopt a new configuration only if this
 * packet also names the next leader.
 */
const commitPacket = (txn: Txn, votes: boolean, designated: ServerId | undefined): LeaderPacket => {
  if (designated === undefined) return votes ? { _tag: "COMMIT", zxid: txn.zxid } : { _tag: "INFORM", txn }
  return votes
    ? { _tag: "COMMITANDACTIVATE", zxid: txn.zxid, designatedLeader: designated }
    : { _tag: "INFORMANDACTIVATE", txn, designatedLeader: designated }
}

const idAt = ({ settings: { ensemble } }: State, position: number): ServerId => {
  const member = ensemble.members[position]
  assert(member !== undefined, "each learner has the position of a member")
  return member.id
}

const ownPosition = ({ settings: { ensemble, self } }: State): number => {
  const position = positionOf(ensemble, self)
  assert(position !== undefined, "a leader is a member of its configuration")
  return position
}

const withLearner = (state: State, position: number, learner: LearnerState | undefined): State => {
  assert(state.role === "LEADING", "only a leader has learners")
  assert(idAt(state, position) !== state.settings.self, "a leader is not its own learner")
  return { ...state, learners: state.learners.with(position, learner) }
}

const send = (to: ServerId, packet: LeaderPacket): Output => ({ _tag: "Send", to, packet })

/** Collects the outputs for every connected learner. */
const forEachLearner = (
  state: State,
  outputsFor: (id: ServerId, learner: LearnerState) => readonly Output[],
): readonly Output[] => {
  const outputs: Output[] = []
  state.learners.forEach((learner, position) => {
    if (learner !== undefined) for (const output of outputsFor(idAt(state, position), learner)) outputs.push(output)
  })
  return outputs
}

const violation = (state: State, from: ServerId, what: string): StepResult =>
  ignored(state, [{ _tag: "Violation", from, violation: what }])

const proposals = (id: ServerId, txns: readonly Txn[], committed: boolean): readonly Output[] =>
  txns.flatMap((txn) => [
    send(id, { _tag: "PROPOSAL", txn }),
    ...(committed ? [send(id, { _tag: "COMMIT", zxid: txn.zxid })] : []),
  ])

/** PROPOSAL and COMMIT for each transaction of a long history. */
export const sendsOf = (to: ServerId, history: readonly Txn[]): readonly Output[] => proposals(to, history, true)

/**
 * Starts the broadcast phase. A quorum has acknowledged NEWLEADER, and therefore has the leader's
 * history.
 */
const establish = (state: State, hooks: ZabHooks): { readonly state: State; readonly outputs: readonly Output[] } => ({
  state: {
    ...state,
    phase: "BROADCAST",
    learners: state.learners.map(
      (learner): LearnerState | undefined =>
        learner &&
        hooks.established(
          { progress: learner.progress === "SYNCED" ? "SERVING" : learner.progress, told: learner.told },
          learner,
        ),
    ),
  },
  outputs: forEachLearner(state, (id, { progress, repeated = [] }) => [
    ...(progress === "SYNCED" ? [send(id, { _tag: "UPTODATE" })] : []),
    ...repeated.map(({ zxid }) => send(id, { _tag: "COMMIT", zxid })),
  ]),
})

/** Creates the leader's steps for a set of rules. */
export const createLeader = (rules: Rules, hooks: ZabHooks) => {
  const leaderInfo = (state: State, to: ServerId, learner: LearnerState): Output =>
    send(to, { _tag: "LEADERINFO", epoch: state.epoch, protocolVersion: hooks.versionFor(protocolVersion, learner) })

  /**
   * Selects the learners for which `has(progress)` is true. Returns true if they and the leader
   * form a quorum.
   */
  const quorumOf = (state: State, has: (progress: LearnerProgress) => boolean): boolean => {
    const self = ownPosition(state)
    return rules.counts(state.settings.ensemble, (position) => {
      const progress = state.learners[position]?.progress
      return position === self || (progress !== undefined && has(progress))
    })
  }

  /** The same for the two quorums of the discovery, which wait for `packet`. */
  const epochQuorumOf = (
    state: State,
    packet: "FOLLOWERINFO" | "ACKEPOCH",
    has: (progress: LearnerProgress) => boolean,
  ): boolean => hooks.epochQuorum(quorumOf(state, has), state, packet, has)

  /**
   * Chooses the new epoch once a quorum has reported its accepted epochs. (Spec: Stand in module
   * Reconfiguration.)
   */
  const chooseEpoch = (state: State): { readonly state: State; readonly outputs: readonly Output[] } => {
    if (state.epoch !== 0 || !epochQuorumOf(state, "FOLLOWERINFO", (progress) => progress !== "CONNECTED"))
      return { state, outputs: [] }
    assert(state.pending.length === 0, "a leader proposes nothing before it has chosen its epoch")
    const told = state.learners.flatMap((learner) => (learner?.progress === "INFO" ? [learner.told.epoch] : []))
    const own = hooks.usedEpoch(Math.max(state.acceptedEpoch, state.settings.usedEpoch ?? 0), state)
    const epoch = rules.proposedEpoch(state.processed, [own, ...told])
    assert(epoch > 0, "the epoch of a leader is not 0, which stands for no epoch")
    if (epoch > state.settings.lastEpoch) return { state, outputs: [] }
    return { state: { ...state, epoch }, outputs: [{ _tag: "Do", task: { _tag: "WriteAcceptedEpoch", epoch } }] }
  }

  /**
   * Starts to write currentEpoch once a quorum has promised the new epoch. (Spec: Begin in module
   * Reconfiguration.)
   */
  const adopt = (state: State): { readonly state: State; readonly outputs: readonly Output[] } =>
    state.phase !== "DISCOVERY" || state.adopting || !epochQuorumOf(state, "ACKEPOCH", rules.epochAcked)
      ? { state, outputs: [] }
      : {
          state: { ...state, adopting: true },
          outputs: [{ _tag: "Do", task: { _tag: "WriteCurrentEpoch", epoch: state.epoch } }],
        }

  /**
   * Sends a learner all transactions that it lacks, then NEWLEADER. New proposals follow after
   * NEWLEADER. Returns the learner's new record. (Spec: SyncPackets.)
   */
  const synchronize = (
    state: State,
    id: ServerId,
    learner: LearnerState,
    peer: Zxid.Zxid,
  ): { readonly learner: LearnerState; readonly outputs: readonly Output[] } => {
    assert(state.phase !== "DISCOVERY", "a leader synchronizes learners only after it has adopted its epoch")
    const { header, zxid, txns, repeats } = hooks.decision(rules.decide(state, peer), state, learner, peer)
    const { longHistoryBytes = Number.POSITIVE_INFINITY } = state.settings
    const sendHistory = (): readonly Output[] => {
      if (header !== "SNAP" && !repeats && exceeds(txns, longHistoryBytes))
        return [{ _tag: "Send", to: id, packet: { _tag: header, zxid }, history: txns }]
      return [
        header === "SNAP" ? { _tag: "SendSnapshot", to: id, zxid } : send(id, { _tag: header, zxid }),
        ...(repeats
          ? txns.map((txn) => send(id, { _tag: "PROPOSAL", txn, isRepeated: true }))
          : proposals(id, txns, true)),
      ]
    }
    return {
      learner: { progress: "SYNCING", told: Zxid.zero, ...(repeats ? { repeated: txns } : {}) },
      outputs: [
        ...sendHistory(),
        ...(isVoter(state.settings.ensemble, id) ? proposals(id, arrayOf(state.pending), false) : []),
        send(id, { _tag: "NEWLEADER", epoch: state.epoch, config: state.settings.configuration }),
      ],
    }
  }

  /** Synchronizes the learners that have sent ACKEPOCH, and need not wait any longer. */
  const synchronizeWaiting = (state: State): { readonly state: State; readonly outputs: readonly Output[] } => {
    const outputs: Output[] = []
    const learners = state.learners.map((learner, position): LearnerState | undefined => {
      if (
        (learner?.progress !== "ACKEPOCH" && learner?.progress !== "REJOINED") ||
        !hooks.maySynchronize(state, learner)
      )
        return learner
      const syncing = synchronize(state, idAt(state, position), learner, learner.told)
      // A DIFF can have more packets than a call can have arguments.
      for (const output of syncing.outputs) outputs.push(output)
      return syncing.learner
    })
    return { state: { ...state, learners }, outputs }
  }

  /** Commits the first `count` outstanding proposals. */
  const commitFirst = (state: State, count: number, action: Action): StepResult => {
    if (count === 0) return { state, outputs: [], action }
    const txns = state.pending.slice(0, count)
    const { ensemble, windowSize, windowBytesMax } = state.settings
    // Outputs are grouped by transaction: packets that the service sends while it applies one
    // transaction must go out before the COMMIT of the next.
    const outputs = txns.flatMap((txn): readonly Output[] => {
      const designated = txn.members && designatedLeader(state, txn.members)
      return [
        ...forEachLearner(state, (id, { progress }) =>
          rules.forwarded(progress)
            ? [send(id, commitPacket(txn, isVoter(ensemble, id), isSynchronized(progress) ? designated : undefined))]
            : [],
        ),
        designated === undefined || designated === state.settings.self
          ? { _tag: "Deliver", txn, isCommitted: true }
          : { _tag: "Deliver", txn, isCommitted: true, successor: designated },
      ]
    })
    const committed: State = {
      ...state,
      pending: withoutFirst(state.pending, count),
      window: lastAfter(state.window, txns, windowSize, windowBytesMax),
      processed: lastZxidOf(txns),
    }
    return { state: committed, outputs, action }
  }

  /** Commits outstanding proposals that a quorum has logged, in order. */
  const commit = (state: State, action: Action): StepResult => {
    assert(state.role === "LEADING", "only a leader commits")
    const self = ownPosition(state)
    const logged = (zxid: Zxid.Zxid): boolean =>
      rules.canCommit(state.settings.ensemble, (position) => {
        if (position === self) return Zxid.compare(state.lastLogged, zxid) >= 0
        const learner = state.learners[position]
        return (
          (learner?.progress === "SYNCED" || learner?.progress === "SERVING") && Zxid.compare(learner.told, zxid) >= 0
        )
      })
    let count = 0
    if (state.phase === "BROADCAST")
      for (const { zxid } of state.pending)
        if (logged(zxid)) count += 1
        else break
    return commitFirst(state, count, action)
  }

  /** Commits the outstanding proposals up to a zxid, without counting acknowledgements. */
  const commitUpTo = (state: State, zxid: Zxid.Zxid): StepResult => {
    assert(state.role === "LEADING" && state.phase === "BROADCAST", "only an established leader commits")
    assert(Zxid.compare(zxid, state.lastLogged) <= 0, "the leader belongs to the quorum of such a commit")
    return commitFirst(state, upTo(state.pending, zxid).length, "HearAckEpoch")
  }

  const lead = (state: State): StepResult => {
    if (state.role !== "LOOKING") return ignored(state)
    const chosen = chooseEpoch({ ...state, ...withoutRole(state.settings), role: "LEADING", phase: "DISCOVERY" })
    return { ...chosen, action: "Lead" }
  }

  const connected = (state: State, learner: ServerId): StepResult => {
    const position = positionOf(state.settings.ensemble, learner)
    if (state.role !== "LEADING" || position === undefined || learner === state.settings.self)
      return ignored(state, [{ _tag: "Close", learner }])
    return {
      state: withLearner(state, position, { progress: "CONNECTED", told: Zxid.zero }),
      outputs: [],
      action: "Connect",
    }
  }

  const lost = (state: State, learner: ServerId): StepResult => {
    const position = positionOf(state.settings.ensemble, learner)
    if (position === undefined || state.learners[position] === undefined) return ignored(state)
    return { state: withLearner(state, position, undefined), outputs: [], action: "LoseLearner" }
  }

  /**
   * Handles an ACK of a learner that has not acknowledged NEWLEADER yet. ACKs of proposals then
   * count from the ACK of NEWLEADER on, because Apache's learners may send them in the wrong order:
   * two threads send them. (Apache: Learner.syncWithLeader, SendAckRequestProcessor.)
   */
  const hearWhileSyncing = (state: State, position: number, learner: LearnerState, zxid: Zxid.Zxid): StepResult => {
    assert(learner.progress === "SYNCING", "the learner has received NEWLEADER, and has not acknowledged it")
    const from = idAt(state, position)
    if (!Zxid.equal(zxid, markerOf(state.epoch))) {
      const isProposed = !Zxid.isMarker(zxid) && Zxid.compare(zxid, lastProposed(state)) <= 0
      if (!isProposed) return violation(state, from, "ACK of a transaction that was not proposed")
      return ignored(
        Zxid.compare(zxid, learner.told) > 0 ? withLearner(state, position, { ...learner, told: zxid }) : state,
      )
    }
    if (state.phase === "BROADCAST") {
      const serving = withLearner(state, position, { ...learner, progress: "SERVING" })
      const uptodate = send(from, { _tag: "UPTODATE" })
      if (Zxid.equal(learner.told, Zxid.zero))
        return { state: serving, outputs: [uptodate], action: "HearNewLeaderAck" }
      const committed = commit(serving, "HearNewLeaderAck")
      return { ...committed, outputs: [uptodate, ...committed.outputs] }
    }
    const { state: synced, outputs } = synchronizeWaiting(
      withLearner(state, position, { ...learner, progress: "SYNCED" }),
    )
    const enough = quorumOf(synced, (at) => at === "SYNCED" || at === "SERVING") && hooks.mayEstablish(synced)
    const next = enough ? establish(synced, hooks) : { state: synced, outputs: [] }
    return { state: next.state, outputs: [...outputs, ...next.outputs], action: "HearNewLeaderAck" }
  }

  const hear = (state: State, from: ServerId, packet: LearnerPacket): StepResult => {
    assert(state.role === "LEADING", "only a leader gets the packets of learners")
    const position = positionOf(state.settings.ensemble, from)
    const learner = position === undefined ? undefined : state.learners[position]
    if (position === undefined || learner === undefined) return ignored(state)
    const { progress } = learner
    switch (packet._tag) {
      case "FOLLOWERINFO":
      case "OBSERVERINFO": {
        if (progress !== "CONNECTED") return violation(state, from, `second ${packet._tag}`)
        const observes = !isVoter(state.settings.ensemble, from)
        if (observes !== (packet._tag === "OBSERVERINFO"))
          return violation(state, from, `${packet._tag} from ${observes ? "an observer" : "a participant"}`)
        const introduced = hooks.introduced(
          { progress: "INFO", told: markerOf(packet.acceptedEpoch) },
          state,
          from,
          packet,
        )
        const heard = withLearner(state, position, introduced)
        const chosen = chooseEpoch(heard)
        const hasPromised = state.epoch !== 0 && state.acceptedEpoch === state.epoch
        return {
          state: chosen.state,
          outputs: hasPromised ? [leaderInfo(state, from, introduced)] : chosen.outputs,
          action: "HearFollowerInfo",
        }
      }
      case "ACKEPOCH": {
        if (progress !== "INFO" || state.epoch === 0 || state.acceptedEpoch !== state.epoch)
          return violation(state, from, "ACKEPOCH before LEADERINFO, or a second ACKEPOCH")
        if (rules.refuses(state, packet))
          return {
            state: withLearner(state, position, undefined),
            outputs: [{ _tag: "Close", learner: from }],
            action: "RefuseLearner",
          }
        if (state.phase !== "DISCOVERY" && hooks.maySynchronize(state, learner)) {
          const syncing = synchronize(state, from, learner, packet.lastZxid)
          return {
            state: withLearner(state, position, syncing.learner),
            outputs: syncing.outputs,
            action: "HearAckEpoch",
          }
        }
        const promise = packet.epoch === -1 ? "REJOINED" : "ACKEPOCH"
        const promised = withLearner(state, position, { ...learner, progress: promise, told: packet.lastZxid })
        return { ...adopt(promised), action: "HearAckEpoch" }
      }
      case "ACK": {
        if (progress === "SYNCING") return hearWhileSyncing(state, position, learner, packet.zxid)
        if (progress !== "SYNCED" && progress !== "SERVING") return violation(state, from, "ACK before NEWLEADER")
        if (Zxid.isMarker(packet.zxid)) return { state, outputs: [], action: "HearAck" }
        if (Zxid.compare(packet.zxid, lastProposed(state)) > 0)
          return violation(state, from, "ACK of a transaction that was not proposed")
        const told = Zxid.compare(packet.zxid, learner.told) > 0 ? packet.zxid : learner.told
        return commit(withLearner(state, position, { ...learner, told }), "HearAck")
      }
      case "REQUEST":
      case "PING":
      case "REVALIDATE":
        return ignored(state)
    }
  }

  /** Proposes a transaction. (Spec: Write in module Reconfiguration.) */
  const propose = (state: State, payload: unknown, members: NewMembers | undefined): StepResult => {
    if (state.role !== "LEADING" || state.phase !== "BROADCAST") return ignored(state)
    const zxid = nextZxid(rules, state)
    if (zxid === undefined) return ignored(state)
    assert(!Zxid.equal(zxid, lastProposed(state)), "each proposal has a zxid of its own")
    const txn: Txn = members === undefined ? { zxid, payload } : { zxid, payload, members }
    const { ensemble } = state.settings
    const proposal: LeaderPacket = { _tag: "PROPOSAL", txn }
    return {
      state: { ...state, pending: appended(state.pending, [txn]) },
      outputs: [
        { _tag: "Proposed", txn },
        // The followers can write the transaction while the leader does.
        ...forEachLearner(state, (id, { progress }) =>
          isVoter(ensemble, id) && rules.forwarded(progress) ? [send(id, proposal)] : [],
        ),
        { _tag: "Do", task: { _tag: "Append", txn } },
      ],
      action: "Propose",
    }
  }

  /**
   * Handles the completed write of acceptedEpoch. Sends LEADERINFO to all learners that have
   * reported their accepted epochs. (Spec: LeaderPromised.)
   */
  const promised = (state: State): StepResult => {
    const leaderInfos = forEachLearner(state, (id, learner) =>
      learner.progress === "INFO" ? [leaderInfo(state, id, learner)] : [],
    )
    const adopted = adopt(state)
    return { state: adopted.state, outputs: [...leaderInfos, ...adopted.outputs], action: "WriteAcceptedEpoch" }
  }

  /**
   * Handles the completed write of currentEpoch: synchronizes the waiting learners.
   * (Spec: LeaderAdopted.)
   */
  const adopted = (state: State): StepResult => {
    const alone = quorumOf(state, () => false) && hooks.mayEstablish(state)
    const next: State = { ...state, phase: alone ? "BROADCAST" : "SYNCHRONIZATION", adopting: false }
    return { ...synchronizeWaiting(next), action: "WriteCurrentEpoch" }
  }

  return { lead, connected, lost, hear, propose, promised, adopted, commit, commitUpTo }
}

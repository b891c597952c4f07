/**
 * Early commit: lets a follower apply a transaction one round trip before COMMIT arrives. If the
 * leader and this follower are a quorum, a transaction is committed as soon as both have logged it.
 * The leader reports the end of its durable log in a *notice*.
 *
 *     follower ── REQUEST ──►  leader
 *        log  ◄── PROPOSAL ──  log
 *      apply  ◄── notice ────
 *             ─── ACK ──────►  apply
 *             ◄── COMMIT ────
 *
 * The leader can lag behind such a follower. If the follower reconnects, its ACKEPOCH stands for the
 * lost ACK: the leader commits what both have logged, and only then truncates the follower's log.
 *
 * Apache's followers wait for COMMIT.
 *
 * This extension guards data. (Spec: module EarlyCommit.)
 */
import { isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { leads, servesInRole } from "../../zookeeper/peer/roles.ts"
import { sendPacket } from "../../zookeeper/peer/state.ts"
import { addZabOutputs, runZab } from "../../zookeeper/peer/steps.ts"
import { committedConfiguration } from "../../zookeeper/reconfiguration/membership.ts"
import type { LearnerInfo, Packet } from "../../zookeeper/zab/packet.ts"
import { above, lastZxidOf, type Output as ZabOutput, type State as Zab, upTo } from "../../zookeeper/zab/state.ts"
import type { PeerView, SafetyStep, ViewOf } from "../border.ts"
import { extendedPing, intactVersion, unprovenVersion } from "../messages.ts"

/** The state of one role. */
export type EarlyCommit = {
  /** The last notice that this leader has sent, or this follower has received. */
  readonly notice: Zxid.Zxid
  /** On a follower: the last transaction that it has committed early. */
  readonly shown: Zxid.Zxid
  /** On a leader: the last notice to each follower, on any of its connections. */
  readonly announced: Readonly<Record<ServerId, Zxid.Zxid>>
  /** On a leader: the learners that run Apache ZooKeeper or an earlier version. */
  readonly unaware: readonly ServerId[]
  /** On a leader: the notified followers that have reconnected without reporting intact files. */
  readonly unproven?: readonly ServerId[]
  /** @deprecated No follower waits, so this list of 0.3.0 is always empty. */
  readonly returning: readonly {
    readonly id: ServerId
    readonly packet: Extract<Packet, { _tag: "ACKEPOCH" }>
    readonly halfTicks: number
  }[]
  /** On a leader: its last commit at each of the last two heartbeats. A follower lags if it has not acknowledged the older one. */
  readonly atBeats: readonly [older: Zxid.Zxid, newer: Zxid.Zxid]
}

export type Own = {
  /** Missing at the beginning of a role. */
  readonly earlyCommit?: EarlyCommit | undefined
}

/** The service allows this leader to send a notice now. */
export type Input = { readonly _tag: "NoticeRequested" }

/** A reason for which a leader sends no notices. `server` is the learner that causes it. */
export type Obstacle =
  | { readonly reason: "membership change" | "no follower"; readonly server?: undefined }
  | {
      readonly reason: "observer" | "unsupported version" | "no quorum" | "lagging follower"
      readonly server: ServerId
    }

type Step = ViewOf<Own, "files"> & SafetyStep<Own, never>

const none: readonly ServerId[] = []

const initial: EarlyCommit = {
  notice: Zxid.zero,
  shown: Zxid.zero,
  announced: {},
  unaware: none,
  unproven: none,
  returning: [],
  atBeats: [Zxid.zero, Zxid.zero],
}

/** The state of the present role. */
export const earlyCommitOf = ({ earlyCommit = initial }: Own): EarlyCommit => earlyCommit

const change = (step: Step, changed: Partial<EarlyCommit>): void =>
  step.set({ earlyCommit: { ...earlyCommitOf(step.state), ...changed } })

const isAfter = (one: Zxid.Zxid, other: Zxid.Zxid): boolean => Zxid.compare(one, other) > 0

/** Forgets the notices of a role. */
export const roleLeft = (step: Step): void => step.set({ earlyCommit: undefined })

// The leader

const progressOf = ({ learners, settings }: Zab, id: ServerId) =>
  learners[settings.ensemble.positions.get(id) ?? -1]?.progress

/** The list with or without a server. It is the same object if nothing changes. */
const listed = (ids: readonly ServerId[], id: ServerId, isListed: boolean): readonly ServerId[] => {
  if (isListed === ids.includes(id)) return ids
  return isListed ? [...ids, id] : ids.filter((one) => one !== id)
}

/** Notes whether a learner reads notices, and whether its files are intact. */
export const introduced = (step: Step, from: ServerId, { protocolVersion }: LearnerInfo): void => {
  if (progressOf(step.state.zab, from) !== "CONNECTED") return
  const before = earlyCommitOf(step.state)
  const unaware = listed(before.unaware, from, protocolVersion < unprovenVersion)
  const unproven = listed(before.unproven ?? none, from, protocolVersion < intactVersion && from in before.announced)
  if (unaware !== before.unaware || unproven !== before.unproven) change(step, { unaware, unproven })
}

/** Notes the commits that each follower should have acknowledged by the next heartbeat. */
export const beat = (step: Step): void => {
  const { processed } = step.state.zab
  const [older, newer] = earlyCommitOf(step.state).atBeats
  if (leads(step.state) && processed.epoch === step.state.zab.epoch && isAfter(processed, older))
    change(step, { atBeats: [newer, processed] })
}

/** True during an uncommitted membership change, in which the proof allows no early commit. */
const changesMembers = ({ members }: PeerView): boolean =>
  members !== undefined && members.last.version !== committedConfiguration(members).version

/**
 * The reason for which this leader sends no notices now; undefined if it can send them. It notifies
 * all serving learners or none, because a learner without notices would get each write a round trip
 * after its client has got the reply. The same holds for a follower that lags. Lasting reasons come
 * first. (Spec: GetsNotices.)
 */
export const obstacleToNotices = (state: PeerView & Own): Obstacle | undefined => {
  const { learners, settings } = state.zab
  const { ensemble, self } = settings
  const { unaware, atBeats } = earlyCommitOf(state)
  let hasFollower = false
  let lagging: ServerId | undefined
  for (const [position, { id, role }] of ensemble.members.entries()) {
    const learner = learners[position]
    if (learner?.progress !== "SERVING") continue
    if (role !== "participant") return { reason: "observer", server: id }
    if (!isQuorumOf(ensemble, (one) => one === self || one === id)) return { reason: "no quorum", server: id }
    if (unaware.includes(id)) return { reason: "unsupported version", server: id }
    if (isAfter(atBeats[0], learner.told)) lagging ??= id
    hasFollower = true
  }
  if (!hasFollower) return { reason: "no follower" }
  if (changesMembers(state)) return { reason: "membership change" }
  return lagging === undefined ? undefined : { reason: "lagging follower", server: lagging }
}

/** Sends a notice to all serving learners, or to none. (Spec: Announce.) */
export const announce = (step: Step): void => {
  const { state } = step
  const { lastLogged, processed, learners, settings } = state.zab
  const { notice, announced } = earlyCommitOf(state)
  if (!leads(state) || !isAfter(lastLogged, processed) || !isAfter(lastLogged, notice)) return
  if (obstacleToNotices(state) !== undefined) return
  const next = { ...announced }
  for (const [position, { id }] of settings.ensemble.members.entries()) {
    if (learners[position]?.progress !== "SERVING") continue
    next[id] = lastLogged
    step.peer.outputs.push(sendPacket(id, extendedPing("Notice", lastLogged.counter)))
  }
  change(step, { notice: lastLogged, announced: next })
}

/**
 * Commits the proposals that a returning follower may have committed early, because TRUNC would
 * remove them from its disk. ACKEPOCH reports the end of its durable log, and the two servers were
 * a quorum at the notice. A follower reports zxid 0 instead only after it has refused a
 * synchronization, so the leader has had its true report since the last notice.
 *
 * Returns false, and closes the connection, if the report does not count: a server under repair
 * may have forgotten a promise, and an earlier version does not say if it is one. Such a follower
 * can return when the other one has acknowledged these proposals.
 * (Spec: CommitNoticed in module EarlyCommit.)
 */
export const admitsPacket = (step: Step, from: ServerId, packet: Packet): boolean => {
  const { zab } = step.state
  if (packet._tag !== "ACKEPOCH" || progressOf(zab, from) !== "INFO") return true
  const { announced, unproven = none } = earlyCommitOf(step.state)
  const notice = announced[from] ?? Zxid.zero
  const onBothDisks = isAfter(notice, packet.lastZxid) ? packet.lastZxid : notice
  if (upTo(zab.pending, onBothDisks).length === 0) return true
  if (!unproven.includes(from)) {
    runZab(step.peer, { _tag: "Received", from, packet, commitsUpTo: onBothDisks })
    return true
  }
  const why = `the follower may have applied ${Zxid.format(onBothDisks)}, which awaits another acknowledgement, and does not report intact files`
  addZabOutputs(step.peer, [{ _tag: "Close", learner: from, why }], false)
  return false
}

// The follower

/** The protocol version of this learner. */
export const versionOf = (view: ViewOf<Own, "files">): number =>
  view.files() === "intact" ? intactVersion : unprovenVersion

/**
 * Delivers the proposals that are on both disks. Their ACKs are earlier outputs. The log of a server
 * under repair counts for no quorum. (Spec: CommitEarly in module EarlyCommit.)
 */
export const commitEarly = (step: Step): void => {
  const { zab, earlyCommit } = step.state
  if (earlyCommit === undefined || zab.role !== "FOLLOWING" || !isAfter(earlyCommit.notice, zab.processed)) return
  if (!servesInRole(step.state) || step.files() !== "intact") return
  const { notice, shown } = earlyCommit
  const txns = above(upTo(zab.pending, isAfter(notice, zab.lastLogged) ? zab.lastLogged : notice), shown)
  if (txns.length === 0) return
  for (const txn of txns)
    step.peer.outputs.push({ _tag: "Zab", output: { _tag: "Deliver", txn, isCommitted: true }, isCommitted: true })
  change(step, { shown: lastZxidOf(txns) })
}

/** Handles the leader's notice. */
export const noticeReceived = (step: Step, counter: number): void => {
  const { role, epoch } = step.state.zab
  if (role !== "FOLLOWING" || !servesInRole(step.state)) return
  change(step, { notice: { epoch, counter } })
  commitEarly(step)
}

/** True if Zab delivers a transaction that was committed early: at its COMMIT, or at the end of the role. */
export const isRepeated = ({ earlyCommit }: Own, output: ZabOutput): boolean =>
  earlyCommit !== undefined && output._tag === "Deliver" && !isAfter(output.txn.zxid, earlyCommit.shown)

/** The last transaction that this server has delivered, given the last one of Zab. */
export const lastDelivered = (state: Own, processed: Zxid.Zxid): Zxid.Zxid => {
  const { shown } = earlyCommitOf(state)
  return isAfter(shown, processed) ? shown : processed
}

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
 * Zab's state and packets do not change. Only the output `Deliver` comes earlier.
 *
 * Apache's followers wait for COMMIT.
 *
 * This extension guards data. (Spec: module EarlyCommit.)
 */
import { isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { received } from "../../zookeeper/peer/ports.ts"
import { leads, servesInRole } from "../../zookeeper/peer/roles.ts"
import { sendPacket } from "../../zookeeper/peer/state.ts"
import { committedConfiguration } from "../../zookeeper/reconfiguration/membership.ts"
import type { LearnerInfo, Packet } from "../../zookeeper/zab/packet.ts"
import { above, lastZxidOf, type Output as ZabOutput, type State as Zab, upTo } from "../../zookeeper/zab/state.ts"
import type { PeerView, SafetyStep, ViewOf } from "../border.ts"
import { extendedPing, noticeVersion } from "../messages.ts"

/** A returning follower whose ACKEPOCH waits. */
type Returning = {
  readonly id: ServerId
  readonly packet: Extract<Packet, { _tag: "ACKEPOCH" }>
  readonly halfTicks: number
}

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
  readonly returning: readonly Returning[]
  /** On a leader: its last commit at each of the last two heartbeats. A follower lags if it has not acknowledged the older one. */
  readonly atBeats: readonly [older: Zxid.Zxid, newer: Zxid.Zxid]
}

export type Own = {
  /** Missing at the beginning of a role. */
  readonly earlyCommit?: EarlyCommit | undefined
}

/** The service allows this leader to send a notice now. */
export type Input = { readonly _tag: "NoticeRequested" }

type Step = ViewOf<Own, "files"> & SafetyStep<Own, never>

const initial: EarlyCommit = {
  notice: Zxid.zero,
  shown: Zxid.zero,
  announced: {},
  unaware: [],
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

/** Notes whether a learner reads notices. */
export const introduced = (step: Step, from: ServerId, { protocolVersion }: LearnerInfo): void => {
  const { unaware } = earlyCommitOf(step.state)
  const isUnaware = protocolVersion < noticeVersion
  if (progressOf(step.state.zab, from) === "CONNECTED" && isUnaware !== unaware.includes(from))
    change(step, { unaware: isUnaware ? [...unaware, from] : unaware.filter((id) => id !== from) })
}

/** Notes the commits that each follower should have acknowledged by the next heartbeat. */
export const beat = (step: Step): void => {
  const { processed } = step.state.zab
  const [older, newer] = earlyCommitOf(step.state).atBeats
  if (leads(step.state) && processed.epoch === step.state.zab.epoch && isAfter(processed, older))
    change(step, { atBeats: [newer, processed] })
}

/** The proof allows no uncommitted membership change before an early commit. */
const changesMembers = ({ members }: PeerView): boolean =>
  members !== undefined && members.last.version !== committedConfiguration(members).version

/**
 * Sends a notice to all serving learners, or to none. A learner without notices, such as an
 * observer, would apply each write a round trip after its client has got the reply, so reads
 * without a sync would be stale much more often than in ZooKeeper. The same holds for a follower
 * that lags. It would also make the other one wait after each reconnection. (Spec: Announce.)
 */
export const announce = (step: Step): void => {
  const { state } = step
  const { lastLogged, processed, learners, settings } = state.zab
  const { ensemble, self } = settings
  const { notice, announced, unaware, atBeats } = earlyCommitOf(state)
  if (!leads(state) || !isAfter(lastLogged, processed) || !isAfter(lastLogged, notice) || changesMembers(state)) return
  if (learners.some((one) => one?.progress === "SERVING" && isAfter(atBeats[0], one.told))) return
  const serving = ensemble.members.filter((_, position) => learners[position]?.progress === "SERVING")
  const canAllCommit = serving.every(
    ({ id, role }) =>
      role === "participant" && !unaware.includes(id) && isQuorumOf(ensemble, (one) => one === self || one === id),
  )
  if (serving.length === 0 || !canAllCommit) return
  const next = { ...announced }
  for (const { id } of serving) {
    next[id] = lastLogged
    step.peer.outputs.push(sendPacket(id, extendedPing("Notice", lastLogged.counter)))
  }
  change(step, { notice: lastLogged, announced: next })
}

/**
 * True if a returning follower may have committed a transaction that is outstanding here. TRUNC or
 * SNAP would remove it from that disk. A follower that wants a snapshot reports zxid 0, whatever it
 * has logged. (Spec: MustWait in module EarlyCommit.)
 */
const mustWait = (state: PeerView & Own, id: ServerId, { lastZxid }: Returning["packet"]): boolean =>
  isAfter(earlyCommitOf(state).announced[id] ?? Zxid.zero, state.zab.processed) &&
  (isAfter(lastZxid, state.zab.processed) || Zxid.equal(lastZxid, Zxid.zero))

/** Returns false for an ACKEPOCH that must wait. To Zab, this looks like a slow link. */
export const admitsPacket = (step: Step, from: ServerId, packet: Packet): boolean => {
  const { state } = step
  if (packet._tag !== "ACKEPOCH" || progressOf(state.zab, from) !== "INFO" || !mustWait(state, from, packet))
    return true
  const { returning } = earlyCommitOf(state)
  if (!returning.some(({ id }) => id === from))
    change(step, { returning: [...returning, { id: from, packet, halfTicks: 0 }] })
  return false
}

/** A returning follower waits for at least half a tick, because the first one can come at once. */
const halfTicksMax = 2

/** Counts the time for which returning followers have waited. */
export const halfTick = (step: Step): void => {
  const { returning } = earlyCommitOf(step.state)
  if (returning.length > 0)
    change(step, { returning: returning.map((one) => ({ ...one, halfTicks: one.halfTicks + 1 })) })
}

/**
 * Synchronizes the returning followers whose early commits are now known. If the other followers
 * are absent or too slow, the leader resigns, because the next epoch begins by committing these
 * transactions. (Spec: ResignFor.)
 */
export const proceed = (step: Step): void => {
  const { state } = step
  const { returning } = earlyCommitOf(state)
  if (returning.length === 0 || !leads(state)) return
  const connected = returning.filter(({ id }) => progressOf(state.zab, id) === "INFO")
  const waiting = connected.filter(({ id, packet }) => mustWait(state, id, packet))
  if (waiting.length < returning.length) change(step, { returning: waiting })
  for (const one of connected) if (!waiting.includes(one)) received(step.peer, one.id, one.packet)
  const [oldest] = waiting
  if (oldest === undefined) return
  const { ensemble, self } = state.zab.settings
  const canAcknowledge = (id: ServerId): boolean =>
    id === self || (progressOf(state.zab, id) !== undefined && !waiting.some((one) => one.id === id))
  if (oldest.halfTicks >= halfTicksMax || !isQuorumOf(ensemble, canAcknowledge))
    step.endRole(
      "EarlyCommitUnknown",
      `resigned: server ${oldest.id} has reconnected, and no other follower acknowledges the writes that it may have answered`,
    )
}

// The follower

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

/**
 * Decides when a server serves clients in its role, and when the role ends.
 *
 * A leader resigns if it has no quorum (`mustResign`). A learner that has lost its leader usually
 * looks for another one at once, but pauses if this happens again and again. For example, a leader
 * whose configuration does not contain this server closes the connection at once. In the next
 * election, the other servers name the same leader. Without a pause, this server would connect and
 * be refused as fast as the machine allows.
 *
 * Some servers need no election to find their next leader. A leader that is stopped or removed
 * names its successor. The successor then leads, and the others follow it. A learner that cannot
 * truncate its log returns to its leader, because the leader may need it for a quorum.
 */
import { isVoter, positionOf, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { hasQuorum } from "../zab/leader.ts"
import { type Action as ZabAction, isEstablished, lastKnown, type State as ZabState } from "../zab/state.ts"
import { setTimer, type SetTimer, type State } from "./state.ts"

/** The time limits of roles, in ms. */
export type RoleSettings = {
  /** The time in which a leader must finish the discovery, and then the synchronization. */
  readonly initLimitMs: number
  /** The length of a tick (default: 2000). */
  readonly tickMs?: number
  /**
   * The longest time for which an established leader waits for an acknowledgement or a commit
   * (default: `initLimitMs`).
   */
  readonly syncLimitMs?: number
  /** The longest time for which a stopped leader waits for its followers (default: `initLimitMs`). */
  readonly shutdownMs?: number
  /** The most bytes that a leader keeps in memory while its own disk hangs (default: 256 MiB). */
  readonly unloggedBytesMax?: number
  /**
   * The first pause of a learner whose roles end early, except for its first role. Each further
   * pause is twice as long, up to the longest.
   */
  readonly firstPauseMs: number
  readonly longestPauseMs: number
  /** The duration after which a role counts as stable. It then ends without a pause. */
  readonly settledMs: number
  /**
   * The longest random delay of an observer, so that observers do not all reconnect at once.
   * (Apache: Observer.waitForObserverElectionDelay.)
   */
  readonly observerDelayMs: number
  /**
   * The time without a leader after which the server accepts read-only clients; null if it never
   * does.
   */
  readonly readOnlyAfterMs: number | null
  /** True if the server looks for standalone members before its first role; see `Bootstrap`. */
  readonly asksStandalone: boolean
}

/** The limits of a role, with their defaults. */
export const limitsOf = ({
  initLimitMs,
  tickMs = 2000,
  syncLimitMs = initLimitMs,
  shutdownMs = initLimitMs,
}: RoleSettings) => ({
  tickMs,
  syncLimitMs,
  shutdownMs,
})

/** The usual pauses. */
export const pauses = { firstPauseMs: 10, longestPauseMs: 1000, settledMs: 1000 }

/** The values of a server on which the end of its role depends. */
export type RoleEnd = {
  readonly settings: RoleSettings
  /**
   * True if the last regular check for a quorum has found none. Only a leader that synchronizes its
   * learners waits for a second check.
   */
  readonly lackedQuorum: boolean
  /** The pause of this learner if its role ends before `settledMs`. */
  readonly pauseMs: number
  /** True while a learner that has lost its leader pauses. */
  readonly isPausing: boolean
  /** True while a leader that a reconfiguration has removed still leads. */
  readonly isHandingOver: boolean
  /** The next leader, if there is no need for an election. */
  readonly successor: ServerId | undefined
}

const timer = (afterMs: number, randomMs = 0): SetTimer => setTimer("role", afterMs, randomMs)

/** The values of a server that has just started. */
export const firstRole = (settings: RoleSettings): RoleEnd => ({
  settings,
  lackedQuorum: false,
  pauseMs: 0,
  isPausing: false,
  isHandingOver: false,
  successor: undefined,
})

/** The values of a server that looks for a leader again. */
export const afterRole = (end: RoleEnd): RoleEnd =>
  end.lackedQuorum || end.isPausing || end.isHandingOver || end.successor !== undefined
    ? { ...end, lackedQuorum: false, isPausing: false, isHandingOver: false, successor: undefined }
    : end

/** The timer that a step of Zab starts, because a role or a phase begins. */
export const timerOfPhase = (
  { settings, pauseMs }: RoleEnd,
  before: ZabState,
  { role, phase }: ZabState,
): SetTimer | undefined => {
  if (before.role === role && before.phase === phase) return undefined
  if (role === "LEADING") return phase === "BROADCAST" ? undefined : timer(settings.initLimitMs)
  return before.role !== role && role === "FOLLOWING" && pauseMs > 0 ? timer(settings.settledMs) : undefined
}

/**
 * The time for which a leader continues to lead after it has named its successor, so that its last
 * packets reach its learners and clients.
 */
export const handOverMs = 50

/** The epoch in the zxid of the PING that names a successor. The counter is its id. */
export const successorEpoch = -3

/**
 * The values of a leader that a reconfiguration has removed from the participants, and the timer
 * after which it resigns.
 */
export const afterRemoval = (end: RoleEnd): { readonly end: RoleEnd; readonly pause: SetTimer } => ({
  end: { ...end, isHandingOver: true },
  pause: timer(handOverMs),
})

/** The values after a step of Zab. */
export const afterStep = (end: RoleEnd, before: ZabState, after: ZabState, action: ZabAction): RoleEnd => {
  // A leader that requests a truncation again in the same epoch would request it without end. So
  // only the first refusal leads straight back to this leader.
  if (action === "RefuseTrunc" && before.barred !== after.epoch) return { ...end, successor: after.leader }
  return end.lackedQuorum && after.phase === "BROADCAST" ? { ...end, lackedQuorum: false } : end
}

/**
 * The values of a learner that has just lost its leader, and its pause. Without a pause, it must
 * leave its role at once.
 */
export const afterLoss = (
  end: RoleEnd,
  learner: ZabState,
): { readonly end: RoleEnd; readonly pause: SetTimer | undefined } => {
  const { leader, settings: member } = learner
  const { pauseMs, settings } = end
  const isVoting = isVoter(member.ensemble, member.self)
  // The leader may need this voter for a quorum, and waits for it only for a short time. So the
  // voter returns without a pause.
  if (isVoting && end.successor === leader) return { end, pause: undefined }
  const randomMs = isVoting ? 0 : settings.observerDelayMs
  const pause = pauseMs === 0 && randomMs === 0 ? undefined : timer(pauseMs, randomMs)
  const longer = Math.min(Math.max(2 * pauseMs, settings.firstPauseMs), settings.longestPauseMs)
  return { end: { ...end, pauseMs: longer, isPausing: pause !== undefined }, pause }
}

/**
 * True if a leader must resign, because it has no quorum. During the synchronization, only the
 * second of two regular checks counts: a learner that cannot truncate its log disconnects, and then
 * returns for a snapshot. (Spec: LosesQuorum and MustLeave in module CompositionRounds.)
 */
export const mustResign = ({ lackedQuorum }: RoleEnd, leader: ZabState, isRegular: boolean): boolean =>
  lacksQuorum(leader) && (leader.phase === "BROADCAST" || (isRegular && lackedQuorum))

/**
 * True if this server leads without a quorum. During the discovery, a leader still waits for its
 * learners.
 */
export const lacksQuorum = (leader: ZabState): boolean =>
  leader.role === "LEADING" && leader.phase !== "DISCOVERY" && !hasQuorum(leader)

/** The role in which a server serves clients. */
export type ServingMode = "leader" | "follower" | "observer" | "read-only"

/** The mode in which a server serves clients in an established epoch. */
export const servingMode = ({ role, settings: { ensemble, self } }: ZabState): ServingMode =>
  role === "LEADING" ? "leader" : isVoter(ensemble, self) ? "follower" : "observer"

/**
 * True if the role of a server has ended, although the server has not left it yet: it pauses, or
 * waits for its disk.
 */
export const hasEnded = ({ leaving, end }: State): boolean => leaving || end.isPausing

/** True while a server serves clients in its role. */
export const servesInRole = (state: State): boolean => isEstablished(state.zab) && !hasEnded(state)

/**
 * The sender of a packet about clients. Leaders and learners exchange these packets without Zab,
 * and only while they serve clients. Returns undefined if the packet must be handled like all
 * others.
 */
export const senderOfClientTraffic = (state: State, peer: ServerId): "leader" | "learner" | undefined => {
  const { zab } = state
  if (!servesInRole(state)) return undefined
  if (zab.role === "FOLLOWING") return "leader"
  return zab.learners[positionOf(zab.settings.ensemble, peer) ?? -1]?.progress === "SERVING" ? "learner" : undefined
}

/**
 * A stopped leader waits until all connected participants have its last transaction. Otherwise, the
 * next leader would first have to bring them up to date. Until that is done, the loss of another
 * server can cost acknowledged writes if Apache ZooKeeper 3.8 runs on a follower.
 *
 * - `synchronizing`: a participant is being synchronized. This can take long and shows no progress,
 *   so the leader still accepts writes.
 * - `waiting`: the leader proposes nothing more, and waits for the followers that make progress.
 * - `handingOver`: the leader has named its successor.
 * - `ready`: the process can end.
 */
export type Shutdown = "none" | "synchronizing" | "waiting" | "handingOver" | "ready"

const noLearners: readonly ServerId[] = []

/**
 * The learners that a leader has synchronized after its last proposal, after a step of Zab. Apart
 * from NEWLEADER, they have nothing to acknowledge.
 */
export const synchronizedLast = (
  learners: readonly ServerId[],
  before: ZabState,
  after: ZabState,
  action: ZabAction,
): readonly ServerId[] => {
  if (action === "Propose") return noLearners
  if (action !== "HearAckEpoch" && action !== "WriteCurrentEpoch") return learners
  const begins = (position: number): boolean =>
    after.learners[position]?.progress === "SYNCING" && before.learners[position]?.progress !== "SYNCING"
  const begun = after.settings.ensemble.members.flatMap(({ id }, position) => (begins(position) ? [id] : []))
  return begun.length === 0 ? learners : [...new Set([...learners, ...begun])]
}

/** The participants that are connected to this leader, and do not have all its transactions yet. */
export const participantsBehind = ({ zab: leader, synchronizedLast: upToDate }: State): readonly ServerId[] => {
  const last = lastKnown(leader)
  return leader.settings.ensemble.members.flatMap(({ id, role }, position) => {
    const learner = leader.learners[position]
    if (learner === undefined || role !== "participant") return []
    const hasAll = learner.progress === "SERVING" && (Zxid.compare(learner.told, last) >= 0 || upToDate.includes(id))
    return hasAll ? [] : [id]
  })
}

/** True while a server leads an established epoch. */
export const leads = (state: State): boolean => state.zab.role === "LEADING" && servesInRole(state)

/** True while a leader proposes transactions. */
export const acceptsWrites = (state: State): boolean =>
  leads(state) && (state.shutdown === "none" || state.shutdown === "synchronizing")

/** True if a leader has a connected participant that has not got UPTODATE yet. */
export const synchronizesParticipant = ({ settings: { ensemble }, learners }: ZabState): boolean =>
  learners.some(
    (learner, position) =>
      learner !== undefined && learner.progress !== "SERVING" && ensemble.members[position]?.role === "participant",
  )

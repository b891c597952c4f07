/**
 * Decides when a server serves clients in its role, and when the role ends.
 *
 * resignation.ts has the reasons of a leader. A learner that has lost its leader usually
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
import { hasQuorum } from "../zookeeper/zab/leader.ts"
import { type Action as ZabAction, isEstablished, lastKnown, type State as ZabState } from "../zookeeper/zab/state.ts"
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

/**
 * The way to the end of a role. Each phase can be skipped, and `leave` returns to `Active`.
 *
 *   leader:   Active ──► Draining ──► HandingOver ──► AwaitingDisk
 *   learner:  Active ──────────► Pausing ───────────► AwaitingDisk
 */
export type RolePhase =
  /** Also the phase of a server without a role. */
  | { readonly _tag: "Active" }
  /** The leader proposes nothing more, and waits for its followers, or only for `wanted`. */
  | { readonly _tag: "Draining"; readonly wanted?: ServerId }
  /** The leader has named its successor, and sends its last packets. `why` is for the log. */
  | { readonly _tag: "HandingOver"; readonly why: string }
  | { readonly _tag: "Pausing" }
  /**
   * The server ignores the quorum port until its disk is idle. The disk may hang, so the server
   * withdraws at the next half tick: it closes its connections, and answers no notification.
   */
  | { readonly _tag: "AwaitingDisk"; readonly isWithdrawn: boolean }

export const active: RolePhase = { _tag: "Active" }

/**
 * The way to the end of the process.
 *
 * - `requested`: a participant is being synchronized. This can take long and shows no progress, so
 *   the leader still accepts writes.
 * - `closing`: the server reads no more requests, and a leader hands over.
 * - `ready`: the process can end.
 */
export type Stop = "none" | "requested" | "closing" | "ready"

/** True while a server whose role has ended waits for its disk. */
export const awaitsDisk = ({ rolePhase }: State): boolean => rolePhase._tag === "AwaitingDisk"

/** True if such a server behaves as if it were down. */
export const isWithdrawn = ({ rolePhase }: State): boolean => rolePhase._tag === "AwaitingDisk" && rolePhase.isWithdrawn

/** True while a leader passes its role on. */
export const handsOver = ({ rolePhase: { _tag } }: State): boolean => _tag === "Draining" || _tag === "HandingOver"

/** True if a server stops or hands over. */
export const isRetiring = (state: State): boolean => state.stop !== "none" || handsOver(state)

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
  /** The next leader, if there is no need for an election. */
  readonly successor: ServerId | undefined
}

const timer = (afterMs: number, randomMs = 0): SetTimer => setTimer("role", afterMs, randomMs)

/** The values of a server that has just started. */
export const firstRole = (settings: RoleSettings): RoleEnd => ({
  settings,
  lackedQuorum: false,
  pauseMs: 0,
  successor: undefined,
})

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
  return { end: { ...end, pauseMs: longer }, pause }
}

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
export const hasEnded = (state: State): boolean => awaitsDisk(state) || state.rolePhase._tag === "Pausing"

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
  // The synchronization of a filler begins when the intact servers have acknowledged NEWLEADER.
  if (action !== "HearAckEpoch" && action !== "WriteCurrentEpoch" && action !== "HearNewLeaderAck") return learners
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
export const acceptsWrites = (state: State): boolean => leads(state) && !handsOver(state) && state.stop !== "ready"

/** True if a leader has a connected participant that has not got UPTODATE yet. */
export const synchronizesParticipant = ({ settings: { ensemble }, learners }: ZabState): boolean =>
  learners.some(
    (learner, position) =>
      learner !== undefined && learner.progress !== "SERVING" && ensemble.members[position]?.role === "participant",
  )

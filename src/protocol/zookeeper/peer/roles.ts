/**
 * Decides when a server serves clients in its role, and when the role ends. Safety does not depend
 * on the end, because the specification lets a role end at any time.
 *
 * A learner that has lost its leader usually looks for another one at once, but pauses if this
 * happens again and again. For example, a leader whose configuration does not contain this server
 * closes the connection at once. In the next election, the other servers name the same leader.
 * Without a pause, this server would connect and be refused as fast as the machine allows.
 *
 * Some servers need no election to find their next leader. A leader that a reconfiguration removes
 * names its successor. A learner that cannot truncate its log returns to its leader, because the
 * leader may need it for a quorum.
 */
import { isVoter, positionOf, type ServerId } from "../../../base/ensemble.ts"
import { hasQuorum } from "../zab/leader.ts"
import { type Action as ZabAction, isEstablished, type State as ZabState } from "../zab/state.ts"
import {
  type RoleEnd,
  type RolePhase,
  type RoleSettings,
  type ServingMode,
  setTimer,
  type SetTimer,
  type State,
} from "./state.ts"

/** The usual pauses of a learner whose roles end early; see `RoleSettings`. */
export const pauses = { firstPauseMs: 10, longestPauseMs: 1000, settledMs: 1000 }

/**
 * The time for which a leader continues to lead after it has named its successor, so that its last
 * packets reach its learners and clients.
 */
export const lastPacketsMs = 50

export const active: RolePhase = { _tag: "Active" }

/** True while a server whose role has ended waits for its disk. */
export const awaitsDisk = ({ rolePhase }: State): boolean => rolePhase._tag === "AwaitingDisk"

/** True if such a server behaves as if it were down. */
export const isWithdrawn = ({ rolePhase }: State): boolean => rolePhase._tag === "AwaitingDisk" && rolePhase.isWithdrawn

/**
 * True if the role of a server has ended, although the server has not left it yet: it pauses, or
 * waits for its disk.
 */
export const hasEnded = (state: State): boolean => awaitsDisk(state) || state.rolePhase._tag === "Pausing"

/** True while a server serves clients in its role. */
export const servesInRole = (state: State): boolean => isEstablished(state.zab) && !hasEnded(state)

/** True while a server leads an established epoch. */
export const leads = (state: State): boolean => state.zab.role === "LEADING" && servesInRole(state)

/** True while a leader proposes transactions. */
export const acceptsWrites = (state: State): boolean => leads(state) && state.rolePhase._tag === "Active"

/** The mode in which a server serves clients in an established epoch. */
export const servingMode = ({ role, settings: { ensemble, self } }: ZabState): ServingMode =>
  role === "LEADING" ? "leader" : isVoter(ensemble, self) ? "follower" : "observer"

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

/**
 * True if too few followers of a leader are connected. During the synchronization, only the
 * second of two regular checks counts: a learner that cannot truncate its log disconnects, and then
 * returns for a snapshot. (Spec: LosesQuorum and MustLeave in module Peer.)
 */
export const hasLostQuorum = ({ lackedQuorum }: RoleEnd, leader: ZabState, isRegular: boolean): boolean =>
  lacksQuorum(leader) && (leader.phase === "BROADCAST" || (isRegular && lackedQuorum))

/**
 * Notices when an established leader waits in vain. A connection can stay alive while nothing
 * progresses: a follower whose disk hangs still answers PING. The leader looks every half tick, so
 * a pause of its own process counts only as one half tick. (Apache: SyncLimitCheck in
 * LearnerHandler, which only covers followers.)
 *
 * Safety does not depend on these decisions, because the specification lets a connection or a role
 * end at any time.
 */
import { isQuorum, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { isSynchronized, lastKnown, type State as ZabState } from "../zookeeper/zab/state.ts"
import { isBroken } from "./heartbeats.ts"
import { limitsOf, participantsBehind } from "./roles.ts"
import type { State } from "./state.ts"
import { stopWaitMinMs } from "./times.ts"

/**
 * The last zxid that something has reached, and the time for which the leader has waited for the
 * next one, in ms.
 */
type Stall = { readonly zxid: Zxid.Zxid; readonly ms: number }

export type Stalls = {
  /** The acknowledgements of connected participants, by id. */
  readonly followers: Readonly<Record<ServerId, Stall>>
  readonly commits: Stall
  /** The leader's own log. */
  readonly log: Stall
  /** The time for which the synchronized participants have not been a quorum, in ms. */
  readonly quorumMs: number
}

const none: Stall = { zxid: Zxid.zero, ms: 0 }

export const noStalls: Stalls = { followers: {}, commits: none, log: none, quorumMs: 0 }

/** A follower that is still being synchronized is connected, but may never finish. */
const hasSynchronizedQuorum = ({ settings: { ensemble, self }, learners }: ZabState): boolean =>
  isQuorum(ensemble, (position) => {
    const member = ensemble.members[position]
    return member?.id === self || (isSynchronized(learners[position]?.progress) && member?.role === "participant")
  })

/** The stalls of an established leader after another half tick. */
export const afterHalfTick = (state: State): Stalls => {
  const { zab, stalls, rolePhase } = state
  const halfTickMs = limitsOf(state.end.settings).tickMs / 2
  const next = (before: Stall, reached: Zxid.Zxid, waits: boolean): Stall =>
    Zxid.compare(reached, before.zxid) > 0
      ? { zxid: reached, ms: 0 }
      : { zxid: before.zxid, ms: waits ? before.ms + halfTickMs : 0 }
  const last = lastKnown(zab)
  const awaited = rolePhase._tag === "Draining" ? participantsBehind(state) : []
  const followers = zab.settings.ensemble.members.flatMap(({ id, role }, position): (readonly [ServerId, Stall])[] => {
    const learner = zab.learners[position]
    if (learner === undefined || role !== "participant") return []
    const isServing = learner.progress === "SERVING"
    if (!isServing && !awaited.includes(id)) return []
    const before = stalls.followers[id] ?? none
    const waits = awaited.includes(id) || Zxid.compare(before.zxid, last) < 0
    return [[id, next(before, isServing ? learner.told : Zxid.zero, waits)]]
  })
  return {
    followers: Object.fromEntries(followers),
    commits: next(stalls.commits, zab.processed, zab.pending.length > 0),
    log: next(stalls.log, zab.lastLogged, state.unfinishedTasks > 0),
    quorumMs: hasSynchronizedQuorum(zab) ? 0 : stalls.quorumMs + halfTickMs,
  }
}

/**
 * Begins to watch the followers that have just got UPTODATE. They need not acknowledge the
 * transactions that were committed during their synchronization, so the wait begins with the next
 * proposal.
 */
export const withNewFollowers = (stalls: Stalls, leader: ZabState): Stalls => {
  const followers = { ...stalls.followers }
  for (const [position, { id, role }] of leader.settings.ensemble.members.entries())
    if (role === "participant" && leader.learners[position]?.progress === "SERVING")
      followers[id] ??= { zxid: lastKnown(leader), ms: 0 }
  return { ...stalls, followers }
}

/** Forgets a follower, because acknowledgements belong to a connection. */
export const withoutFollower = (stalls: Stalls, id: ServerId): Stalls => {
  const { [id]: known, ...followers } = stalls.followers
  return known === undefined ? stalls : { ...stalls, followers }
}

/**
 * The followers that have acknowledged nothing for longer than syncLimit. Their clients read from a
 * server that cannot vote, so the leader drops them.
 */
export const stalledFollowers = ({ stalls, end }: State): readonly ServerId[] =>
  Object.entries(stalls.followers).flatMap(([id, { ms }]) =>
    ms > limitsOf(end.settings).syncLimitMs ? [Number(id)] : [],
  )

/**
 * True if a stopped leader has no outstanding proposal and no follower that is behind, except for
 * those without progress.
 */
export const hasNothingToAwait = (state: State): boolean => {
  const { zab, stalls, end } = state
  const limitMs = Math.max(limitsOf(end.settings).tickMs, stopWaitMinMs)
  const isStalled = (stall: Stall | undefined): boolean => stall !== undefined && stall.ms >= limitMs
  return (
    (zab.pending.length === 0 || isStalled(stalls.commits)) &&
    participantsBehind(state).every((id) => isStalled(stalls.followers[id]) || isBroken(state, id))
  )
}

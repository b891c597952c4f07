/**
 * Stalls: lets an established leader notice that it waits in vain. A connection can stay alive
 * while nothing progresses: a follower whose disk hangs still answers PING. The leader then drops
 * the follower, or resigns. It looks every half tick, so a pause of its own process counts only as
 * one half tick. A server whose disk delays the end of its role withdraws.
 *
 * Apache's leader watches only its followers (SyncLimitCheck), and not its commits or its own disk.
 *
 * This extension concerns only time. It has no module, because it only ends roles and connections.
 */
import { isQuorum, type ServerId } from "../../../base/ensemble.ts"
import { usualSizes } from "../../../base/sizes.ts"
import * as Zxid from "../../../base/zxid.ts"
import { awaitsDisk, isWithdrawn, leads } from "../../zookeeper/peer/roles.ts"
import { isSynchronized, lastKnown, type State as ZabState } from "../../zookeeper/zab/state.ts"
import { limitsOf, type PeerView, type TimingStep, type ViewOf } from "../border.ts"

/** The last zxid of a follower, the commits or the log, and the leader's wait for the next one, in ms. */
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

export type Own = {
  /** The times for which this leader has waited without progress. */
  readonly stalls: Stalls
}

/** Closes the connection to a follower that acknowledges nothing. `ConnectionLost` follows. */
export type Output = { readonly _tag: "DropFollower"; readonly follower: ServerId; readonly why: string }

type State = PeerView & Own
type Step = ViewOf<Own, "awaitedFollowers"> & TimingStep<Own, Output>

const none: Stall = { zxid: Zxid.zero, ms: 0 }

export const noStalls: Stalls = { followers: {}, commits: none, log: none, quorumMs: 0 }

/**
 * Lets the other servers continue while the end of a role waits for the disk. This happens only at
 * a half tick, so that a healthy disk's last ACKs and COMMITs go out.
 */
export const withdrawIfStuck = (step: Step): void => {
  if (awaitsDisk(step.state)) step.withdraw()
}

/** False for a withdrawn server. Its answer would name a leader, for which others would wait until initLimit. */
export const hearsVotes = (state: State): boolean => !isWithdrawn(state)

/** A follower that is still being synchronized is connected, but may never finish. */
const hasSynchronizedQuorum = ({ settings: { ensemble, self }, learners }: ZabState): boolean =>
  isQuorum(ensemble, (position) => {
    const member = ensemble.members[position]
    return member?.id === self || (isSynchronized(learners[position]?.progress) && member?.role === "participant")
  })

/** The stalls of an established leader after another half tick. */
const afterHalfTick = (state: State, awaited: readonly ServerId[]): Stalls => {
  const { zab, stalls } = state
  const halfTickMs = limitsOf(state.end.settings).tickMs / 2
  const next = (before: Stall, reached: Zxid.Zxid, waits: boolean): Stall =>
    Zxid.compare(reached, before.zxid) > 0
      ? { zxid: reached, ms: 0 }
      : { zxid: before.zxid, ms: waits ? before.ms + halfTickMs : 0 }
  const last = lastKnown(zab)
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

const reasonToResign = ({ stalls, end }: State, unloggedBytes: number): string | undefined => {
  const { tickMs, syncLimitMs } = limitsOf(end.settings)
  const { unloggedBytesMax = usualSizes.protocol.unloggedBytesMax } = end.settings
  if (stalls.quorumMs > tickMs) return "lost its quorum: too few followers are synchronized"
  // The leader's own disk may hang. Its followers may have a quorum with a server that it cannot
  // reach, so an election can help.
  if (stalls.commits.ms > syncLimitMs) return `lost its quorum: nothing was committed for ${syncLimitMs} ms`
  return stalls.log.ms > syncLimitMs && unloggedBytes > unloggedBytesMax
    ? `resigned: ${unloggedBytes} bytes wait for its disk`
    : undefined
}

/** Counts half a tick. `unloggedBytes` is the size of the transactions that wait for the disk. */
export const halfTick = (step: Step, unloggedBytes: number): void => {
  if (!leads(step.state)) return
  step.set({ stalls: afterHalfTick(step.state, step.awaitedFollowers()) })
  const reason = reasonToResign(step.state, unloggedBytes)
  if (reason !== undefined) return step.endRole("Stalled", reason)
  const { syncLimitMs } = limitsOf(step.state.end.settings)
  const why = `the follower has acknowledged nothing for ${syncLimitMs} ms; check its disk`
  // Stalled followers are dropped, so that their clients move to another server.
  for (const [id, { ms }] of Object.entries(step.state.stalls.followers))
    if (ms > syncLimitMs) step.emit({ _tag: "DropFollower", follower: Number(id), why })
}

/**
 * Begins to watch the followers that have just got UPTODATE. They need not acknowledge the
 * transactions that were committed during their synchronization, so the wait begins with the next
 * proposal.
 */
export const watchNewFollowers = (step: Step): void => {
  const { stalls, zab: leader } = step.state
  const followers = { ...stalls.followers }
  for (const [position, { id, role }] of leader.settings.ensemble.members.entries())
    if (role === "participant" && leader.learners[position]?.progress === "SERVING")
      followers[id] ??= { zxid: lastKnown(leader), ms: 0 }
  step.set({ stalls: { ...stalls, followers } })
}

/** Forgets a follower, because acknowledgements belong to a connection. */
export const forget = (step: Step, id: ServerId): void => {
  const { stalls } = step.state
  const { [id]: known, ...followers } = stalls.followers
  if (known !== undefined) step.set({ stalls: { ...stalls, followers } })
}

/** Forgets all waits. */
export const roleLeft = (step: Step): void => step.set({ stalls: noStalls })

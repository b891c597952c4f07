/**
 * The service's part of the extension *early commit*. It concerns safety.
 *
 * Purpose: a follower answers a write after one round trip to the leader. The state machine sends
 * the notices that allow this. This file chooses their moments, and waiting.ts lets clients wait for
 * commits that only another server may know yet.
 *
 * Apache instead: the leader is the first server that learns of each commit.
 *
 * Modules: EarlyCommit, EarlyReads and Confirmation.
 */
import * as Zxid from "../../../base/zxid.ts"
import type { Parts } from "../../parts.ts"
import { readTime } from "../../time.ts"
import { isApplied } from "./changes.ts"

/** The state of the extension. */
export type EarlyCommit = {
  readonly parts: Pick<Parts, "dependencies" | "sizes" | "time">
  /** The last proposal for a learner's client, until this leader has logged it. */
  forwarded: Zxid.Zxid | undefined
  /** A logged proposal whose wait for the commit is being measured. */
  measured: { readonly zxid: Zxid.Zxid; readonly loggedAtMs: number } | undefined
  /** The last round trips from this leader to a quorum, in ms. No disk takes part in them. */
  readonly roundTripsMs: number[]
  /** Grows with each commit that has waited for a disk rather than for the links, and falls with each other one. */
  diskBound: number
}

/** A measured reason for which a leader sends no notices. */
export type Timing = "fast network" | "slow disks"

/** The shortest of these round trips counts, because a busy process only lengthens them. */
const roundTripsMax = 4

/** Notices stop at half of this value, so single outliers change nothing. */
const diskBoundMax = 16

/** In a new role, one commit that waits for a disk stops the notices. */
const diskBoundAtFirst = diskBoundMax / 2 - 1

/** The state of a new process. */
export const createEarlyCommit = (parts: EarlyCommit["parts"]): EarlyCommit => ({
  parts,
  forwarded: undefined,
  measured: undefined,
  roundTripsMs: [],
  diskBound: diskBoundAtFirst,
})

/** Notes the time that a quorum has needed to echo a PING of this leader. */
export const countRoundTrip = ({ roundTripsMs }: EarlyCommit, ms: number): void => {
  if (roundTripsMs.push(ms) > roundTripsMax) roundTripsMs.shift()
}

const roundTripMsOf = ({ roundTripsMs }: EarlyCommit): number =>
  roundTripsMs.length === 0 ? 0 : Math.min(...roundTripsMs)

/**
 * Counts the time from the leader's flush to the commit. A notice lets reads wait for all of it, but
 * saves a write only the part that the links cause. The time is too short if the leader's disk is the
 * slow one, and too long if those of the followers are.
 */
const countWait = (early: EarlyCommit, waitMs: number): void => {
  const { noticeSavingMsMin, noticeSavingShareMin } = early.parts.sizes
  const isUseful = waitMs >= noticeSavingMsMin && roundTripMsOf(early) >= noticeSavingShareMin * waitMs
  early.diskBound = Math.max(0, Math.min(early.diskBound + (isUseful ? -1 : 1), diskBoundMax))
}

/** The reason for which notices would not pay now; undefined if they would. */
export const timingOf = (early: EarlyCommit): Timing | undefined => {
  if (roundTripMsOf(early) < early.parts.sizes.noticeSavingMsMin) return "fast network"
  return early.diskBound >= diskBoundMax / 2 ? "slow disks" : undefined
}

/** Handles a flush of the leader's log. Returns true if a notice would speed up a follower's write. */
export const logged = (early: EarlyCommit, zxid: Zxid.Zxid): boolean => {
  if (early.forwarded === undefined) return false
  if (Zxid.compare(early.forwarded, zxid) <= 0) early.forwarded = undefined
  if (isApplied(early.parts.dependencies.tree(), zxid)) {
    countWait(early, 0)
    return false
  }
  early.measured ??= { zxid, loggedAtMs: readTime(early.parts.time) }
  return timingOf(early) === undefined
}

/** Must be called after each applied transaction. */
export const committed = (early: EarlyCommit): void => {
  const { measured } = early
  if (measured !== undefined && isApplied(early.parts.dependencies.tree(), measured.zxid)) {
    early.measured = undefined
    countWait(early, readTime(early.parts.time) - measured.loggedAtMs)
  }
}

/** Forgets everything that belongs to the role. */
export const endEarlyCommit = (early: EarlyCommit): void => {
  early.forwarded = undefined
  early.measured = undefined
  early.roundTripsMs.length = 0
  early.diskBound = diskBoundAtFirst
}

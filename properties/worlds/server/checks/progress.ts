/**
 * Checks that an ensemble acknowledges writes while a quorum is healthy and connected, whatever the other servers do. The usual clients can all be
 * stuck on faulty servers, so a client of this check writes to healthy ones.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { zero } from "../../../../src/base/zxid.ts"
import type { WirePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import { pick } from "../../../engine/ensembles.ts"
import { countJudged, isExempt } from "../../../engine/exemptions.ts"
import type { SimulatedEnsemble } from "../ensemble.ts"
import { becomes, type Observed } from "../events.ts"
import { connectFrame, exchange, requestFrame } from "../service/clients/connection.ts"
import type { TimeLimits } from "../settings.ts"
import { type Endpoint, idOf } from "../system/network.ts"
import type { World } from "../system/world.ts"
import { isTroubled, seconds, type Trouble } from "../troubles.ts"
import type { Voters } from "../voters.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"

/** All subsets of these servers with this size. */
const subsetsOf = (ids: readonly number[], size: number): readonly (readonly number[])[] =>
  size === 0 ? [[]] : ids.flatMap((id, at) => subsetsOf(ids.slice(at + 1), size - 1).map((rest) => [id, ...rest]))

/**
 * The longest time without a write after the last change of the faults, in ms. Leader and followers give up each other after syncLimit, one after
 * the other. Each faulty server can then win an election, and fail in the discovery or in the synchronization, which have initLimit each.
 */
const stallMaxMs = ({ tickMs, syncLimitMs, initLimitMs }: TimeLimits, faulty: number): number =>
  2 * syncLimitMs + 2 * faulty * initLimitMs + 5 * tickMs

/** Creates the check `QuorumCommits`. The sessions of the probe must not disturb the checks between the phases with faults. */
export const writeProbe = (world: World, limits: TimeLimits, voters: Voters, hasFaults: () => boolean, hasHeartbeats: boolean) => {
  // The deletion fails, but needs a quorum like every write, and leaves the tree as it is.
  const frames = [
    connectFrame(zero, 4 * limits.tickMs, undefined),
    requestFrame(1, { _tag: "delete", path: "/missing", version: -1 }),
    requestFrame(2, { _tag: "closeSession" }),
  ]
  const wrong: Violation[] = []
  /** The time of the last acknowledged write, or of the beginning of the faults. */
  let writtenAt = 0

  const probe = async ({ members, troubles, note }: SimulatedEnsemble): Promise<void> => {
    const now = world.now()
    const ids = voters.since(now) ?? []
    const quorums = subsetsOf(ids, Math.floor(ids.length / 2) + 1)
    const changedAt = Math.max(
      writtenAt,
      voters.changedAtMs(),
      ...troubles.all.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs].filter((ms) => ms <= now)),
    )
    const quorum = pick(
      world.random,
      quorums.filter((one) => !isTroubled(troubles.all, one, changedAt + 1, now + 1)),
    )
    if (quorum === undefined) return
    const hasBadLink = troubles.all.some(({ servers, fromMs, untilMs }) => servers.length === 2 && fromMs <= now && now < untilMs)
    if (!hasHeartbeats && ids.length > 3 && hasBadLink && isExempt("VotesInPartition")) return
    countJudged("QuorumCommits")
    if (now - changedAt > stallMaxMs(limits, ids.length - quorum.length) && wrong.length === 0) {
      wrong.push(
        violation(
          "QuorumCommits",
          `no write was acknowledged from ${seconds(changedAt)} to ${seconds(now)}, although the servers ${quorum.join(", ")} are healthy and connected`,
          { servers: quorum },
        ),
      )
      note(wrong[0]!)
    }
    // A leader outside of this quorum may serve only some of its servers.
    const replies = await exchange(members[pick(world.random, quorum) - 1]!.clientPort, frames)
    if (replies.length > 1) writtenAt = world.now()
  }

  return {
    /** Writes once in each tick while there are faults. Must be called in a process without faults. */
    run: async (ensemble: SimulatedEnsemble): Promise<never> => {
      for (;;) {
        if (hasFaults()) void probe(ensemble)
        else writtenAt = world.now()
        await sleep(limits.tickMs)
      }
    },
    wrong: (): readonly Violation[] => wrong,
  }
}

/** The time for the last acknowledgements over slow links, in ms. */
const lagMs = 700

/**
 * Checks `StopIsBrief`: a stopped leader refuses writes only for about a tick if each other server is healthy, down or frozen. Slower followers
 * make progress, and may keep it longer.
 */
export const stopProblems = (
  events: readonly Observed[],
  troubles: readonly Trouble[],
  { tickMs, syncLimitMs }: TimeLimits,
): readonly Violation[] =>
  events.flatMap(({ _tag, atMs, server }, at): readonly Violation[] => {
    if (_tag !== "Drains") return []
    countJudged("StopIsBrief")
    const isEnd = (one: Observed): boolean => one._tag === "DrainAbandoned" || one._tag === "Stopped" || becomes(one, "LOOKING")
    const endMs = events.slice(at).find((one) => one.server === server && isEnd(one))?.atMs
    if (endMs === undefined || endMs - atMs <= Math.max(tickMs, 1000) + tickMs / 2 + lagMs) return []
    const isExcused = troubles.some(({ servers, fromMs, untilMs, cause }) => {
      if (fromMs > endMs || untilMs < atMs - syncLimitMs) return false
      // The leader can be killed and started again meanwhile.
      if (cause === "down") return untilMs >= atMs && untilMs <= endMs
      return cause !== "frozen" || servers.includes(server) || fromMs > atMs || untilMs < endMs
    })
    return isExcused
      ? []
      : [
          violation("StopIsBrief", `server ${server} is stopped, and refuses writes from ${seconds(atMs)} to ${seconds(endMs)}`, {
            servers: [server],
            atMs: endMs,
          }),
        ]
  })

/** Checks `StalledFollowersLeave`: a leader does not go on sending proposals to a follower that acknowledges none. */
export const stalledFollowers = (world: World, { tickMs, syncLimitMs }: TimeLimits) => {
  /** The time of the first proposal after the last ACK, by the leader's side of each connection on which it has sent UPTODATE. */
  const owedSince = new WeakMap<Endpoint, number>()
  const wrong: Violation[] = []
  return {
    /** Must be called for all packets between leaders and learners. */
    sent: (endpoint: Endpoint, { _tag }: WirePacket): void => {
      const { peer, process, remote } = endpoint
      const none = Number.POSITIVE_INFINITY
      if (_tag === "UPTODATE") owedSince.set(endpoint, none)
      if (_tag === "ACK" && peer !== undefined && owedSince.has(peer)) owedSince.set(peer, none)
      if (_tag !== "PROPOSAL" || !owedSince.has(endpoint)) return
      const since = Math.max(Math.min(owedSince.get(endpoint)!, world.now()), process.wokeAtMs)
      owedSince.set(endpoint, since)
      // A faulty link can delay the last ACK for syncLimit.
      if (world.now() - since > 2 * (syncLimitMs + tickMs) && wrong.length === 0)
        wrong.push(
          violation(
            "StalledFollowersLeave",
            `server ${idOf(remote.address)} still follows, but has acknowledged nothing since ${seconds(since)}`,
            { servers: [idOf(remote.address)] },
          ),
        )
    },
    wrong: (): readonly Violation[] => wrong,
  }
}

/** Checks of the servers' events that only a simulation can make, because it knows when nothing was faulty. */
import type { EndingReason } from "../../../../src/server/quorum-port/connection.ts"
import type { Observed } from "../events.ts"
import { type FaultTime, lateCause, type Trouble } from "../troubles.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"
import { reach } from "../points.ts"

/** Finds epochs with two leaders. */
export const leaderProblems = (events: readonly Observed[]): readonly Violation[] => {
  const isLeading = new Map<number, boolean>()
  const leaders = new Map<number, number>()
  const wrong: Violation[] = []
  for (const event of events) {
    const { server } = event
    if (event._tag === "NewRole") isLeading.set(server, event.role === "LEADING")
    if (event._tag !== "Established" || isLeading.get(server) !== true) continue
    const other = leaders.get(event.epoch) ?? server
    if (other !== server)
      wrong.push(
        violation("OneLeaderPerEpoch", `servers ${other} and ${server} have both led epoch ${event.epoch}`, {
          servers: [other, server],
          atMs: event.atMs,
        }),
      )
    leaders.set(event.epoch, server)
  }
  return wrong
}

/** The reasons for which faults end a connection between two servers that follow the protocol. */
const legalEndings: ReadonlySet<string> = new Set<EndingReason>([
  "ended",
  "broken",
  "silent",
  "unreachable",
  "replaced",
  "left",
  "truncated",
  "slow",
])

/**
 * Finds packets that a server has refused. All simulated servers follow the protocol, so there must be none, unless the sender has a higher
 * `jute.maxbuffer`. `requestLimits` has these values by position.
 */
export const refusalProblems = (events: readonly Observed[], requestLimits: readonly number[] = []): readonly Violation[] => {
  const demanded = new Set<string>()
  return events.flatMap((event): readonly Violation[] => {
    if (!("peer" in event)) return []
    const { server, peer } = event
    const link = `${server}-${peer}`
    const isDemanded = demanded.delete(link)
    if (event._tag === "MustReconnect") demanded.add(link)
    if (event._tag !== "Disconnected" || isDemanded || legalEndings.has(event.reason)) return []
    if (event.reason === "data-length" && (requestLimits[server - 1] ?? 0) < (requestLimits[peer - 1] ?? 0)) return []
    return [
      violation(
        "PacketsAreLegal",
        `server ${server} has closed the connection with server ${peer}, because it refuses a packet: ${event.detail}`,
        { servers: [server, peer], atMs: event.atMs },
      ),
    ]
  })
}

/** After the end of a fault, delayed data can still arrive for this time, in ms, although the other side has closed the connection. */
const lateMs = 500

/**
 * Finds connections that a server has closed because it received nothing, although there was no fault since the last data. Ignores
 * connections of epochs that neither side has established: a leader that has no quorum yet sends nothing. Neither does a follower that
 * a learner has taken for the leader, because the votes have changed at the end of an election.
 */
export const silenceProblems = (
  events: readonly Observed[],
  faults: readonly FaultTime[],
  troubles: readonly Trouble[],
): readonly Violation[] => {
  const faulty = [...faults, ...troubles.filter(({ cause }) => cause === lateCause)]
  const established = new Set<number>()
  const leading = new Set<number>()
  const wrong: Violation[] = []
  for (const event of events) {
    const { atMs, server } = event
    if (event._tag === "NewRole") for (const servers of [established, leading]) servers.delete(server)
    if (event._tag === "NewRole" && event.role === "LEADING") leading.add(server)
    if (event._tag === "Established") established.add(server)
    if (event._tag !== "Disconnected" || event.silentMs === undefined) continue
    const { peer, silentMs } = event
    const isOwed = established.has(server) || (established.has(peer) && (leading.has(server) || leading.has(peer)))
    const sinceMs = atMs - silentMs - lateMs
    const causes = faulty.filter(({ fromMs, untilMs }) => fromMs <= atMs && untilMs >= sinceMs)
    if (!isOwed || sinceMs <= 0) continue
    if (causes.length > 0) {
      if (faults.every(({ fromMs, untilMs }) => fromMs > atMs || untilMs < atMs)) reach("silent connections that outlast their fault")
    } else
      wrong.push(
        violation(
          "LinksStay",
          `server ${server} has received nothing from server ${peer} for ${silentMs} ms, although nothing was faulty`,
          { servers: [server, peer], atMs },
        ),
      )
  }
  return wrong
}

/** Describes a run that never ends. A fault that waits for a server, for example until it has stopped, is the probable reason. */
export const endlessProblem = (faults: readonly FaultTime[], seconds: number): Violation => {
  const lasting = faults.filter(({ untilMs }) => untilMs === Infinity).map(({ number, name }) => `"fault ${number}: ${name}"`)
  return violation("EverybodyIsServed", `${lasting.join(" or ") || "a client"} still waits for its servers after ${seconds} s`)
}

/** More notifications per second than any election needs. Servers that answer each other endlessly send several thousand. */
const notificationsMax = 1500

/** Counts the notifications of all servers, and finds servers that answer each other endlessly. */
export const notificationCount = () => {
  let [second, count, most] = [0, 0, 0]
  return {
    sent: (atMs: number): void => {
      const now = Math.floor(atMs / 1000)
      count = now === second ? count + 1 : 1
      second = now
      most = Math.max(most, count)
    },
    isExceeded: (): boolean => most > notificationsMax,
    wrong: (): readonly Violation[] =>
      most > notificationsMax ? [violation("FallsSilent", `the servers have sent ${most} notifications in one second`)] : [],
  }
}

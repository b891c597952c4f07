/**
 * Tells an operator why a server stays outside its ensemble: names each voter that it cannot reach, with the host and the address that it
 * tries, and a leader that it cannot follow. Connections fail during every start and election, so nothing is reported before the server has been outside for a while.
 */
import { nobody, type ServerId, votersOf } from "../../base/ensemble.ts"
import type { Clock } from "../../platform/clock.ts"
import { statusOf } from "../../protocol/extensions/heartbeats/links.ts"
import { isMember } from "../../protocol/extensions/peers.ts"
import type { State, Step } from "../../protocol/server/state.ts"
import { servesInRole } from "../../protocol/zookeeper/peer/roles.ts"
import type { ElectionPort } from "../election-port/election-port.ts"
import type { Log } from "../log/log.ts"
import type { ConnectionEvent } from "../quorum-port/connection.ts"

/** The time without an established role after which a server *stays outside*, in ms. */
const outsideMs = 5000

export type Obstacles = {
  /** Must be called after every step. Logs the obstacle of each voter at most once a minute. */
  readonly step: (step: Step) => void
  readonly quorumPort: (event: ConnectionEvent) => void
  /** A line for each server that this one cannot reach or follow; empty unless it stays outside. */
  readonly texts: () => readonly string[]
}

const repeatMs = 60_000

const beginnings = { reach: "has no leader, and cannot reach", follow: "has no leader, and cannot follow" }

type Obstacle = { readonly id: ServerId; readonly verb: "reach" | "follow"; readonly why: string }

/** The leaders that other servers follow, but whose addresses this server lacks. */
const unlistedLeaders = (state: State): readonly Obstacle[] => {
  const named = Object.entries(state.peers).flatMap(([id, { last, connection }]) => {
    const { state: role = last?.state, choice = last?.leader } = statusOf(state, Number(id)) ?? {}
    return connection === "open" && (role === "FOLLOWING" || role === "LEADING") ? (choice ?? []) : []
  })
  const why = "it leads, but the server.N lines of this server lack it; add its line, or let it hand over"
  return [...new Set(named)].filter((id) => id !== nobody && !isMember(state, id)).map((id) => ({ id, verb: "follow", why }))
}

/** Creates the report of one server. `ofElectionPort` and `state` are called only after its first step. */
export const obstaclesOf = (ofElectionPort: ElectionPort["obstacle"], state: () => State, clock: Clock, log: Log): Obstacles => {
  let sinceMs: number | undefined
  /** The last leader whose quorum port this server has failed to reach, or whose packets it has refused. */
  let unreached: Obstacle | undefined
  const loggedAtMs = new Map<ServerId, number>()

  const staysOutside = (): boolean => sinceMs !== undefined && clock.now() - sinceMs >= outsideMs && !servesInRole(state())
  const ofVoter = (id: ServerId): readonly Obstacle[] => {
    const why = ofElectionPort(id)
    return why === undefined ? (unreached?.id === id ? [unreached] : []) : [{ id, verb: "reach", why }]
  }
  const found = (): readonly Obstacle[] =>
    staysOutside() ? [...votersOf(state().election.settings.ensemble).flatMap(ofVoter), ...unlistedLeaders(state())] : []

  return {
    step: ({ input, before, state: now }) => {
      if (before?.zab.phase !== now.zab.phase || input?._tag === "HalfTick") {
        if (!servesInRole(now)) sinceMs ??= clock.now()
        else if (sinceMs !== undefined) {
          sinceMs = unreached = undefined
          loggedAtMs.clear()
        }
      }
      if (input?._tag !== "HalfTick") return
      for (const { id, verb, why } of found()) {
        if (clock.now() - (loggedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) < repeatMs) continue
        loggedAtMs.set(id, clock.now())
        log("WARN", `${beginnings[verb]} server ${id}: ${why}`)
      }
    },
    quorumPort: (event) => {
      // A refusal repeats after each new connection.
      if (event._tag === "Connected" && unreached?.verb === "reach") unreached = undefined
      if (event._tag !== "Disconnected" || state().zab.role === "LEADING") return
      const { reason, detail: why } = event.ending
      const id = event.connection.peer
      if (reason === "unreachable" || reason === "protocol") unreached = { id, verb: reason === "protocol" ? "follow" : "reach", why }
      else if (unreached?.verb === "follow") unreached = undefined
    },
    texts: () => found().map(({ id, why }) => `server ${id}: ${why}`),
  }
}

/**
 * Tells an operator why a server stays outside its ensemble: names each voter that it cannot reach, with the host and the address that it
 * tries. Connections fail during every start and election, so nothing is reported before the server has been outside for a while.
 */
import { type ServerId, votersOf } from "../../base/ensemble.ts"
import type { Clock } from "../../platform/clock.ts"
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
  /** A line for each voter that this server cannot reach; empty unless it stays outside. */
  readonly texts: () => readonly string[]
}

const repeatMs = 60_000

/** Creates the report of one server. `ofElectionPort` and `state` are called only after its first step. */
export const obstaclesOf = (ofElectionPort: ElectionPort["obstacle"], state: () => State, clock: Clock, log: Log): Obstacles => {
  let sinceMs: number | undefined
  /** The last leader whose quorum port this server has failed to reach. */
  let unreached: { readonly id: ServerId; readonly why: string } | undefined
  const loggedAtMs = new Map<ServerId, number>()

  const staysOutside = (): boolean => sinceMs !== undefined && clock.now() - sinceMs >= outsideMs && !servesInRole(state())
  const found = (): readonly (readonly [ServerId, string])[] =>
    (staysOutside() ? votersOf(state().election.settings.ensemble) : []).flatMap((id) => {
      const why = ofElectionPort(id) ?? (unreached?.id === id ? unreached.why : undefined)
      return why === undefined ? [] : [[id, `server ${id}: ${why}`] as const]
    })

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
      for (const [id, text] of found()) {
        if (clock.now() - (loggedAtMs.get(id) ?? Number.NEGATIVE_INFINITY) < repeatMs) continue
        loggedAtMs.set(id, clock.now())
        log("WARN", `has no leader, and cannot reach ${text}`)
      }
    },
    quorumPort: (event) => {
      if (event._tag === "Connected") unreached = undefined
      else if (event._tag === "Disconnected" && event.ending.reason === "unreachable")
        unreached = { id: event.connection.peer, why: event.ending.detail }
    },
    texts: () => found().map(([, text]) => text),
  }
}

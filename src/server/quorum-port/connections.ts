/**
 * The quorum port of one server: accepts learners while the server leads, and connects to the leader while it follows. (Apache:
 * Leader.lead, Learner.connectToLeader.)
 */
import type { Socket } from "node:net"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { assert } from "../../base/assert.ts"
import type { ServerId } from "../../base/ensemble.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import { bindFailure } from "../../platform/bind-failure.ts"
import { listenerOf } from "../election-port/listener.ts"
import { readSystem, type Services } from "../system/services.ts"
import { type ChannelCounters, type Connection, type ConnectionEvent, newChannelCounters } from "./connection.ts"
import { connectToLeader } from "./leader-connection.ts"
import { type LearnerConnections, learnerConnections } from "./learner-connections.ts"
import { defaultSettings, type Settings, tcpOptions } from "./settings.ts"
import { tryConnection } from "./trial.ts"

/** An attempt to listen on the quorum port has failed. `listen` fails with this error only after the last attempt. */
export class QuorumPortError extends Data.TaggedError("QuorumPortError")<{
  readonly key: string
  readonly address: Address
  /** The system's error code, such as EADDRINUSE. */
  readonly code: string
  readonly wrong: string
  readonly right: string
}> {
  override get message(): string {
    return `${this.key}: ${this.wrong}; ${this.right}`
  }
}

const errorOf = (self: ServerId, address: Address, error: NodeJS.ErrnoException): QuorumPortError => {
  const code = error.code ?? error.message
  const [why, right] = bindFailure("quorum", code) ?? [error.message, "give a quorum address this server can listen on"]
  const wrong = `cannot listen on the quorum port ${formatAddress(address)}: ${why} (${code})`
  return new QuorumPortError({ key: `server.${self}`, address, code, wrong, right })
}

/** A server with its quorum address. */
type QuorumServer = { readonly id: ServerId; readonly host: string; readonly quorumPort: number }

export type ConnectionsOptions = {
  readonly self: ServerId
  /** All servers of the configuration, including this one. */
  readonly members: readonly QuorumServer[]
  /** The address that a leader gives itself. A learner tries it in turn with the one in `members`. */
  readonly announcedAddress?: ((leader: ServerId) => Address | undefined) | undefined
  readonly on: (event: ConnectionEvent) => void
  readonly settings: Partial<Omit<Settings, "system">> & Pick<Settings, "initLimitMs" | "syncLimitMs" | "idleMs">
}

export type Connections = {
  /** The address on which the port listens. */
  readonly address: Address
  /** Accepts learners, including those that are already waiting. */
  readonly lead: () => void
  /** Connects to this leader. */
  readonly follow: (leader: ServerId) => void
  /** Tries to connect and log in to a server, and keeps the role. `done` gets the reason for a failure. A call has no effect while a trial of the same server runs. */
  readonly tryLeader: (peer: ServerId, done: (why: string | undefined) => void) => void
  /** Closes the connections to the leader and to all learners, because this server looks for a leader. */
  readonly look: () => void
  /**
   * Must be called when this server leads or follows in an established epoch. From then on, an incoming connection waits at most
   * `callerWaitMs` until this server leads, instead of `firstCallerWaitMs`.
   */
  readonly established: () => void
  /** The connection to an accepted learner, or to the leader, even while that connection is still being opened. */
  readonly with: (peer: ServerId) => Connection | undefined
  readonly limitQueues: LearnerConnections["limitQueues"]
  /** Replaces the members. Existing connections stay open, and the port continues to listen on the same address. */
  readonly configure: (members: readonly QuorumServer[]) => void
  /** Replaces the further addresses at which the port listens, as far as this machine has them. */
  readonly listenAlsoAt: (addresses: readonly Address[]) => void
  /** Live counters. */
  readonly counters: Readonly<ChannelCounters>
}

const addressesOf = (members: readonly QuorumServer[]): ReadonlyMap<ServerId, Address> =>
  new Map(members.map(({ id, host, quorumPort }): [ServerId, Address] => [id, { host, port: quorumPort }]))

/** Opens the quorum port. When the scope closes, all connections end. */
export const open = Effect.fnUntraced(function* ({
  self,
  members,
  announcedAddress,
  on,
  settings: given,
}: ConnectionsOptions): Effect.fn.Return<Connections, QuorumPortError, Services | Scope.Scope> {
  let addresses = addressesOf(members)
  const own = addresses.get(self)
  assert(own !== undefined, "a server is a member of its own configuration")
  const settings: Settings = { ...defaultSettings, ...given, system: yield* readSystem }
  const counters = newChannelCounters()
  const sockets = new Set<Socket>()
  let closing = false
  let ids = 0
  const newId = (): number => {
    ids += 1
    return ids
  }
  /** Reports an event, unless the port is closing. */
  const report = (event: ConnectionEvent): void => {
    if (event._tag === "Disconnected" && event.connection === leader) leader = undefined
    if (!closing) on(event)
  }

  let leader: Connection | undefined
  const learners = learnerConnections({ self, isMember: (sid) => addresses.has(sid), settings, counters, newId, on: report })

  /** The functions that cancel the running trials, by server. */
  const trials = new Map<ServerId, () => void>()
  const tryLeader: Connections["tryLeader"] = (peer, done) => {
    const address = addresses.get(peer)
    if (address === undefined) return done(`server ${peer} is in no server.N line`)
    const ended = (why: string | undefined): void => {
      trials.delete(peer)
      done(why)
    }
    if (!trials.has(peer)) trials.set(peer, tryConnection(address, settings, ended))
  }

  const disconnectFromLeader = (): void => {
    for (const cancel of trials.values()) cancel()
    trials.clear()
    leader?.close({ reason: "left", detail: "this server changed its role" })
    leader = undefined
  }
  const look = (): void => {
    disconnectFromLeader()
    learners.setRole("looking")
  }
  const lead = (): void => {
    disconnectFromLeader()
    learners.setRole("leading")
  }
  /** Changes with each leader that has two addresses, because another server can accept connections at the first one. */
  let prefersAnnounced = false
  const addressesOfLeader = (peer: ServerId, listed: Address): { readonly address: Address; readonly alternative?: Address } => {
    const announced = announcedAddress?.(peer)
    if (announced === undefined || formatAddress(announced) === formatAddress(listed)) return { address: listed }
    prefersAnnounced = !prefersAnnounced
    return prefersAnnounced ? { address: announced, alternative: listed } : { address: listed, alternative: announced }
  }
  const follow = (peer: ServerId): void => {
    disconnectFromLeader()
    learners.setRole("learning")
    const address = addresses.get(peer) ?? announcedAddress?.(peer)
    assert(address !== undefined && peer !== self, "a server follows only another one whose address it knows")
    leader = connectToLeader({ leader: peer, ...addressesOfLeader(peer, address), settings, counters, id: newId(), on: report })
  }

  const secured = settings.security?.accept({
    handshakeTimeoutMs: settings.initLimitMs,
    pendingMax: settings.callersMax,
    beginsWithLogin: true,
    accepted: learners.accept,
    refused: (remote, detail) => {
      if (closing) return
      counters.ended.security += 1
      report({ _tag: "Rejected", ending: { reason: "security", detail }, remote })
    },
  })
  const listener = listenerOf({
    own,
    settings,
    // No data is read from a new connection until its handler resumes it.
    socketOptions: { pauseOnConnect: true, ...tcpOptions(settings) },
    errorOf: (cause) => errorOf(self, settings.listenOnAllAddresses ? { host: "*", port: own.port } : own, cause),
    retrying: ({ message }) => report({ _tag: "Retrying", why: message }),
    accepted: (socket) => {
      sockets.add(socket)
      socket.once("close", () => sockets.delete(socket))
      if (secured === undefined) learners.accept(socket)
      else secured.arrived(socket)
    },
    // The learner connects again.
    acceptFailed: () => undefined,
  })

  yield* Effect.addFinalizer(() =>
    Effect.callback<void>((resume) => {
      closing = true
      secured?.close()
      listener.close(() => resume(Effect.void))
      look()
      for (const socket of sockets) socket.destroy()
    }),
  )
  const port = yield* listener.listen
  return {
    address: { host: own.host, port },
    lead,
    follow,
    tryLeader,
    look,
    established: learners.established,
    with: (peer) => (leader?.peer === peer ? leader : learners.of(peer)),
    limitQueues: learners.limitQueues,
    configure: (now) => {
      addresses = addressesOf(now)
    },
    listenAlsoAt: listener.listenAlsoAt,
    counters,
  }
})

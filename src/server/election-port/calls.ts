/**
 * The calls of this server to one peer, one at a time: connects, logs in, and sends the handshake. (Apache:
 * QuorumCnxManager.initiateConnection, startConnection.)
 */
import type { Socket } from "node:net"
import type { ServerId } from "../../base/ensemble.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import { encodeHandshake } from "../../wire/handshake.ts"
import { type Connection, connectionOver } from "./connection.ts"
import { dial, type Dialing } from "./dialing.ts"
import type { PeerDependencies } from "./peer.ts"

/** The time for which a server waits for the call that it has asked for, in ms. Apache's servers close the request within a round trip. */
const callBackMs = 1000

/** The peer's part in a call. */
type Owner = {
  readonly isConnected: () => boolean
  /** Gets a connection for notifications. `handshake` is empty if it was already sent. */
  readonly connected: (connection: Connection, handshake: Uint8Array) => void
  /** Called when a call has ended without such a connection. */
  readonly ended: () => void
}

export type Calls = {
  /** Begins a call, unless one is in progress. */
  readonly start: (addresses: readonly Address[]) => void
  readonly isCalling: () => boolean
  readonly cancel: () => void
  /** Must be called for each message of the peer. */
  readonly answered: () => void
  /** See `ElectionPort.obstacle`. */
  readonly obstacle: () => string | undefined
  /** Cancels the call in progress, and prevents new ones. */
  readonly close: () => void
}

const nothing = new Uint8Array(0)

/** Creates the calls to a peer. `configured` is null for a server that is not a member. */
export const callsOf = (id: ServerId, configured: Address | null, dependencies: PeerDependencies, owner: Owner): Calls => {
  const { self, ownAddress, settings, slices, counters, onEvent, opened } = dependencies
  const { clock } = settings.system
  let dialing: Dialing | null = null
  let obstacle: string | undefined
  let isClosed = false

  /** Sends the handshake to a peer with a larger id. That peer then connects to this server, and closes this connection. */
  const askForCall = (current: Connection, handshake: Uint8Array): void => {
    const deadline = clock.setTimeout(() => {
      if (owner.isConnected() || !current.idle()) return current.close()
      dialing = null
      owner.connected(current, nothing)
    }, callBackMs)
    dialing = { cancel: current.close }
    current.enter({
      take: (bytes) => bytes.length,
      closed: () => {
        clock.clearTimeout(deadline)
        dialing = null
        owner.ended()
      },
    })
    if (handshake.length > 0) current.write(handshake, () => undefined)
  }

  const failed = (why: string, isMistake: boolean): void => {
    dialing = null
    obstacle = why
    counters.dialFailed += 1
    onEvent({ _tag: "DialFailed", peer: id, why, ...(isMistake ? { isMistake } : {}) })
    owner.ended()
  }

  /** Uses a new connection. `handshake` is empty if it was already sent. */
  const begin = (socket: Socket, handshake: Uint8Array): void => {
    dialing = null
    const current = connectionOver(socket, slices, (why) => {
      obstacle = `${current.remote}: TLS handshake: ${why}`
      onEvent({ _tag: "DialFailed", peer: id, why: obstacle, isMistake: true })
    })
    if (id < self) owner.connected(current, handshake)
    // If the peer has connected in the meantime, a handshake would only make it connect again.
    else if (!owner.isConnected()) askForCall(current, handshake)
    // An abrupt end would drop the last message of the TLS handshake, and the peer would log a failure.
    else if (settings.security?.dial) current.write(nothing, current.close)
    else current.close()
  }

  const accepted = (socket: Socket, host: string, place: string): void => {
    const cause = id > self ? `; it may be unable to call this server at ${formatAddress(ownAddress())}` : ""
    obstacle = `${place} accepts connections, but does not answer${cause}`
    const handshake = encodeHandshake({ layout: "V1", sid: self, addresses: [ownAddress()] })
    const logIn = settings.security?.logIn ?? null
    if (logIn === null || (id > self && owner.isConnected())) return begin(socket, handshake)
    dialing = { cancel: () => socket.destroy() }
    const own = dialing
    socket.write(handshake)
    logIn(socket, host, settings.connectTimeoutMs, (wrong) => {
      if (dialing !== own) return
      if (wrong === null) begin(socket, nothing)
      else failed(wrong, true)
    })
  }

  const cancel = (): void => {
    dialing?.cancel()
    dialing = null
  }

  return {
    start: (addresses) => {
      if (isClosed || dialing !== null) return
      counters.dialed += 1
      dialing = dial({
        system: settings.system,
        addresses,
        timeoutMs: settings.connectTimeoutMs,
        keepAlive: settings.keepAlive,
        secure: settings.security?.dial ?? null,
        name: configured?.host,
        opened,
        connected: accepted,
        failed,
      })
    },
    isCalling: () => dialing !== null,
    cancel,
    answered: () => {
      obstacle = undefined
    },
    obstacle: () => obstacle,
    close: () => {
      isClosed = true
      cancel()
    },
  }
}

/**
 * The other servers with which an election port exchanges notifications. Two servers may connect to each other at the same time. So that
 * only one connection remains, the server with the larger id always opens it. (Apache: QuorumCnxManager.handleConnection, startConnection,
 * toSend.)
 *
 *     the larger id connects:   handshake → notifications
 *     the smaller id connects:  handshake → the larger id connects itself, and closes the first connection → handshake → notifications
 */
import { assert } from "../../base/assert.ts"
import type { ServerId } from "../../base/ensemble.ts"
import type { Heartbeat } from "../../protocol/extensions/messages.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { type Address, isWildcard } from "../../wire/address.ts"
import type { Handshake } from "../../wire/handshake.ts"
import type { Connection } from "./connection.ts"
import { type Peer, type PeerDependencies, peerOf } from "./peer.ts"

/** All peers of one server. */
export type Peers = {
  readonly send: (to: ServerId, notification: Notification) => void
  readonly sendHeartbeat: (to: ServerId, heartbeat: Heartbeat) => void
  readonly repeatHeartbeats: () => void
  /** Handles an incoming connection whose handshake is complete. */
  readonly introduced: (connection: Connection, handshake: Handshake) => void
  readonly connected: () => readonly ServerId[]
  /** See `ElectionPort.obstacle`. */
  readonly obstacle: (id: ServerId) => string | undefined
  readonly hostOf: (id: ServerId) => string | undefined
  /** See `ElectionPort.call`. */
  readonly call: (id: ServerId) => void
  /** Replaces the members. Connections to members whose address stays the same stay open. */
  readonly configure: (members: ReadonlyMap<ServerId, Address>) => void
  /** Must be called when this server begins to look for a leader; see `ElectionPort.lookingAgain`. */
  readonly lookingAgain: () => void
  /** See `ElectionPort.established`. */
  readonly established: (standing: Notification) => void
  /** Ends all connections and attempts, and prevents new ones. */
  readonly close: () => void
}

const isSame = (one: Address | null, other: Address | undefined): boolean => one?.host === other?.host && one?.port === other?.port

/** Creates a peer for each member. */
export const peersOf = (members: ReadonlyMap<ServerId, Address>, given: Omit<PeerDependencies, "unused">): Peers => {
  const { self, settings, counters, reject, onEvent } = given
  const peers = new Map<ServerId, Peer>()
  /** The last id that was assigned to an observer without an id; 0 if there was none. */
  let anonymous = 0
  let closed = false

  const dependencies: PeerDependencies = {
    ...given,
    // A server that is not a member is forgotten when its connection ends, because there is no address at which to reach it.
    unused: (peer) => {
      if (peer.configured === null) peers.delete(peer.id)
    },
  }
  const configure = (now: ReadonlyMap<ServerId, Address>): void => {
    for (const peer of peers.values())
      if (peer.configured !== null && !isSame(peer.configured, now.get(peer.id))) {
        peers.delete(peer.id)
        peer.close()
      }
    for (const [id, address] of now) {
      if (id === self || peers.get(id)?.configured) continue
      // The server with this id may have been connected before it became a member. Its connection is closed, and one of the two servers
      // connects again.
      peers.get(id)?.close()
      peers.set(id, peerOf(id, address, dependencies))
    }
  }
  configure(members)
  const nonMembers = (): number => [...peers.values()].filter(({ configured }) => configured === null).length

  /** Returns the peer with this id. Adds a server that is not a member, or returns undefined if there are too many of these. */
  const admit = (id: ServerId): Peer | undefined => {
    const known = peers.get(id)
    if (known !== undefined || nonMembers() >= settings.nonMembersMax) return known
    const added = peerOf(id, null, dependencies)
    peers.set(id, added)
    return added
  }

  /** Calls a peer with a smaller id back, at the address in its handshake, or else at its configured address or at the host of its call. */
  const connectBack = (peer: Peer, connection: Connection, addresses: readonly Address[]): void => {
    const reachable = addresses.filter(({ host }) => !isWildcard(host))
    const ofCaller = addresses.map(({ port }) => ({ host: connection.host, port }))
    const targets = reachable.length > 0 ? reachable : peer.configured === null ? ofCaller : [peer.configured]
    if (targets.length === 0) {
      reject(connection, "no-address", `server ${peer.id} is not a member, and its handshake has no address to call back`, peer.id)
      // Removes the peer only if it is not in use. Otherwise, a caller with a false id could remove the connected server that really has
      // this id.
      if (!peer.isUsed()) dependencies.unused(peer)
      return
    }
    counters.connectedBack += 1
    onEvent({ _tag: "ConnectedBack", peer: peer.id })
    peer.connectBack(connection, targets)
  }

  const introduced = (connection: Connection, { sid, addresses }: Handshake): void => {
    // Observers may have no id. They get the ids -1, -2 and so on.
    if (sid === "anonymous") anonymous -= 1
    const id = sid === "anonymous" ? anonymous : sid
    if (id === self) return reject(connection, "own-id", `the caller claims to be server ${self}, which is this server`, id)
    const peer = admit(id)
    if (peer === undefined) {
      return reject(connection, "stranger-flood", `${settings.nonMembersMax} non-members are connected already`, id)
    }
    if (id < self) connectBack(peer, connection, addresses)
    else peer.establish(connection, "peer")
  }

  return {
    introduced,
    send: (to, notification) => {
      assert(to !== self, "a server sends itself no messages through the election port")
      const peer = peers.get(to)
      if (closed || peer === undefined) counters.undeliverable += 1
      else peer.send(notification)
    },
    sendHeartbeat: (to, heartbeat) => peers.get(to)?.sendHeartbeat(heartbeat),
    repeatHeartbeats: () => {
      for (const peer of peers.values()) peer.repeatHeartbeat()
    },
    connected: () => [...peers.values()].filter((peer) => peer.connected()).map(({ id }) => id),
    obstacle: (id) => peers.get(id)?.obstacle(),
    hostOf: (id) => peers.get(id)?.host(),
    call: (id) => (closed ? undefined : admit(id)?.call()),
    configure,
    established: (standing) => {
      for (const peer of peers.values()) peer.established(standing)
    },
    lookingAgain: () => {
      for (const peer of peers.values()) peer.lookingAgain()
    },
    close: () => {
      closed = true
      for (const peer of peers.values()) peer.close()
    },
  }
}

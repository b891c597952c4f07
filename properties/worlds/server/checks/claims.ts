/**
 * Checks that a server answers clients only while it can know that their sessions are alive. Each answer lets a client believe for two thirds
 * of its timeout that it holds its locks. The check reads the frames of all client connections, and knows when servers hear from each other.
 */
import { opCode } from "../../../../src/request/request.ts"
import type { WirePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import { countJudged } from "../../../engine/exemptions.ts"
import { isClientPort, isQuorumPort } from "../addresses.ts"
import type { SimulatedEnsemble } from "../ensemble.ts"
import { becomes, type Observed } from "../events.ts"
import type { TimeLimits } from "../settings.ts"
import { type Endpoint, idOf } from "../system/network.ts"
import type { World } from "../system/world.ts"
import { seconds } from "../troubles.ts"
import { leaseCheck } from "./leases.ts"
import type { PropertyName, Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"
import { reach } from "../points.ts"

export type ClaimsOptions = TimeLimits & {
  /** True if a few watch events fill a turn of the event loop. */
  readonly slicesEvents: boolean
  /** True if some sessions do not depend on the leader. */
  readonly hasLocalSessions: boolean
  /** False with `keepConnections=false`. */
  readonly hasLeases: boolean
  /** True if nothing has disturbed the servers or the connections of clients since this time, and earlier faults had no more effect. */
  readonly isCalmSince: (atMs: number) => boolean
  readonly ensemble: () => SimulatedEnsemble | undefined
}

/** A server as its events and its quorum connections show it. All times are simulated ones, in ms. */
type Server = {
  leader: number
  /** The voters that it uses, and the time of their last change. */
  voters: readonly number[]
  changedAt: number
  /** The end of its last role; undefined while it has a role in an established epoch, or is standalone. */
  endedAt: number | undefined
  /** The end of its last role as leader. The answers to pings of that time can leave in its next role. */
  ledUntil: number
  isStandalone: boolean
  /** The times at which it has last read something from other servers, by id. */
  readonly heardAt: Map<number, number>
  /** The time at which its leader had last heard from a quorum when this server last heard from that leader. */
  backedAt: number
  /** The servers with which it has a quorum connection. */
  readonly connected: Set<number>
  /** The time since which it leads with too few of these connections; undefined if it has enough, or has named its successor. */
  desertedAt: number | undefined
  isHandingOver: boolean
}

type Request = { readonly xid: number; readonly type: number; readonly sentAt: number; readAt?: number }

/** A client connection. The first request and the first answer are the handshake. */
type Conversation = {
  readonly unanswered: Request[]
  hasBegun: boolean
  timeoutMs: number | undefined
  session: bigint
  isReadOnly: boolean
  heardAtMs: number
}

/** A healthy ensemble answers each request within this time, in ms. A client that has waited longer moves, which would hide a forgotten request. */
const answerMaxMs = 900

/** The beginning of a frame that has all fields for this check, in bytes. */
const headBytes = 48

/** Returns a function that takes the bytes of one direction, and passes on the beginning of each frame, without its length. */
const frameHeads = (head: (bytes: Buffer) => void): ((bytes: Uint8Array) => void) => {
  let rest: Buffer = Buffer.alloc(0)
  let skipped = 0
  return (bytes) => {
    const from = Math.min(skipped, bytes.length)
    skipped -= from
    rest = Buffer.concat([rest, bytes.subarray(from)])
    while (rest.length >= 4) {
      const length = rest.readUInt32BE(0)
      if (rest.length < 4 + Math.min(length, headBytes)) return
      head(rest.subarray(4, 4 + Math.min(length, headBytes)))
      skipped = Math.max(0, 4 + length - rest.length)
      rest = rest.subarray(4 + length)
    }
  }
}

/** Creates the checks of one ensemble. */
export const claimsOf = (
  world: World,
  { tickMs, syncLimitMs, hasLocalSessions, hasLeases, isCalmSince, ensemble, slicesEvents }: ClaimsOptions,
) => {
  const wrong: Violation[] = []
  const servers = new Map<number, Server>()
  const serverOf = (id: number): Server => {
    const known = servers.get(id) ?? {
      leader: 0,
      voters: [],
      changedAt: 0,
      endedAt: 0,
      ledUntil: 0,
      isStandalone: false,
      heardAt: new Map<number, number>(),
      backedAt: 0,
      connected: new Set<number>(),
      desertedAt: undefined,
      isHandingOver: false,
    }
    servers.set(id, known)
    return known
  }

  /** The number of followers that a leader needs. */
  const neededBy = ({ voters }: Server): number => Math.floor(voters.length / 2)

  const followConnections = (server: Server, event: Observed): void => {
    if (becomes(event, "LOOKING")) {
      server.connected.clear()
      server.isHandingOver = false
    }
    if (event._tag === "HandsOver") server.isHandingOver = true
    if (event._tag === "Connected") server.connected.add(event.peer)
    if (event._tag === "Disconnected") server.connected.delete(event.peer)
    const followers = server.voters.filter((id) => server.connected.has(id))
    if (followers.length >= neededBy(server) || server.isHandingOver) server.desertedAt = undefined
    else server.desertedAt ??= event.atMs
  }

  const happened = (event: Observed): void => {
    const { atMs, server: id } = event
    const server = serverOf(id)
    if (event._tag === "UsesVoters") Object.assign(server, { voters: event.voters }, event.isChange && { changedAt: atMs })
    followConnections(server, event)
    if (server.leader === id && server.endedAt === undefined) server.ledUntil = atMs
    if (event._tag === "NewRole") Object.assign(server, { leader: event.leader, isStandalone: false })
    if (becomes(event, "LOOKING") || event._tag === "Withdrawn") server.endedAt ??= atMs
    else if (event._tag === "Established") server.endedAt = undefined
    else if (event._tag === "StartedStandalone") Object.assign(server, { endedAt: undefined, isStandalone: true })
  }

  /** A process that was paused cannot know how old the packets in its sockets are, so its time limits begin again. */
  const wokeAt = (id: number): number => ensemble()?.members[id - 1]?.process.running()?.wokeAtMs ?? 0

  /** The last time at which a leader had heard from a quorum. */
  const quorumAt = (id: number): number => {
    const server = serverOf(id)
    const needed = neededBy(server)
    if (needed === 0) return world.now()
    const times = server.voters.flatMap((other) => server.heardAt.get(other) ?? [])
    return Math.max(times.toSorted((one, other) => other - one)[needed - 1] ?? 0, wokeAt(id), server.changedAt)
  }

  /** Describes why a server must not answer a request that was sent at this time. */
  const problemOf = (id: number, { timeoutMs = 0 }: Conversation, sentAt: number): Violation | undefined => {
    const { leader, endedAt, heardAt, backedAt, desertedAt } = serverOf(id)
    countJudged("ServesOnlyWithQuorum")
    const wrongly = (property: PropertyName, why: string): Violation =>
      violation(property, `server ${id} answers a request of ${seconds(sentAt)}${why}`, { servers: [id] })
    if (endedAt !== undefined)
      return sentAt > endedAt ? wrongly("ServesOnlyInRole", `, although its role has ended at ${seconds(endedAt)}`) : undefined
    if (id === leader && desertedAt !== undefined && sentAt > desertedAt)
      return wrongly("ServesOnlyWithQuorum", `, although it has noticed at ${seconds(desertedAt)} that too few followers are connected`)
    const leaderLimitMs = syncLimitMs + 2 * tickMs
    const lastAt = Math.max(id === leader ? quorumAt(id) : backedAt, wokeAt(id))
    if (sentAt - lastAt > leaderLimitMs + (id === leader ? 0 : syncLimitMs))
      return wrongly("ServesOnlyWithQuorum", `, although it has known no leader with a quorum since ${seconds(lastAt)}`)
    const leaderHeardAt = Math.max(heardAt.get(leader) ?? 0, wokeAt(id))
    if (
      id !== leader &&
      !hasLocalSessions &&
      sentAt - leaderHeardAt > Math.max(timeoutMs - tickMs, (2 * timeoutMs) / 3, tickMs) + tickMs / 2
    )
      return wrongly(
        "LearnersReleaseClients",
        ` with a session timeout of ${timeoutMs} ms, although it has last heard its leader at ${seconds(leaderHeardAt)}`,
      )
    return undefined
  }

  /** Records the first violation of each property. */
  const found = (what: Violation | undefined): void => {
    if (what === undefined || wrong.some((known) => known.property === what.property)) return
    wrong.push(what)
    ensemble()?.note(what)
  }

  const leases = leaseCheck(world.now, found)

  const asked = (id: number, conversation: Conversation, head: Buffer): void => {
    const [oldest] = conversation.unanswered
    if (oldest !== undefined && world.now() - oldest.sentAt > answerMaxMs && isCalmSince(oldest.sentAt))
      found(
        violation(
          "EverybodyIsServed",
          `server ${id} does not answer a request of ${seconds(oldest.sentAt)} (operation ${oldest.type}), without a fault`,
          { servers: [id] },
        ),
      )
    const isHandshake = !conversation.hasBegun || head.length < 8
    conversation.hasBegun = true
    const [xid, type] = isHandshake ? [0, opCode.createSession] : [head.readInt32BE(0), head.readInt32BE(4)]
    // Logins are answered at once, and some not at all.
    if (type !== opCode.auth && type !== opCode.sasl) conversation.unanswered.push({ xid, type, sentAt: world.now() })
  }

  /** Answers wait for the events of a large transaction, but a ping does not, and then has no zxid. It can precede the first event. */
  const overtakesBacklog = (head: Buffer): boolean => {
    if (!slicesEvents || head.readBigInt64BE(4) !== -1n) return false
    reach("pings that overtake a backlog of events")
    return true
  }

  const answered = (id: number, conversation: Conversation, head: Buffer): void => {
    if (head.length < 16) return
    const isHandshake = conversation.timeoutMs === undefined
    if (isHandshake)
      Object.assign(conversation, { timeoutMs: head.readInt32BE(4), session: head.readBigInt64BE(8), isReadOnly: head[36] === 1 })
    const { unanswered } = conversation
    const position = isHandshake ? 0 : unanswered.findIndex(({ xid }) => xid === head.readInt32BE(0))
    const [request] = position === -1 ? [] : unanswered.splice(position, 1)
    const { leader, endedAt, ledUntil, isStandalone } = serverOf(id)
    conversation.heardAtMs = Math.max(conversation.heardAtMs, request?.readAt ?? 0)
    const { session, timeoutMs = 0, heardAtMs } = conversation
    if (hasLeases && !isStandalone && timeoutMs > 0)
      leases.claimed(id, session, { atMs: world.now(), timeoutMs, heardAtMs }, isHandshake ? 0 : head.readInt32BE(12))
    if (request === undefined || conversation.isReadOnly || isStandalone) return
    if (
      request.type === opCode.ping &&
      position > 0 &&
      leader !== id &&
      endedAt === undefined &&
      request.sentAt > ledUntil &&
      !overtakesBacklog(head)
    )
      found(
        violation(
          "PingsWait",
          `server ${id} answers a ping at ${seconds(world.now())}, before a request of ${seconds(unanswered[0]!.sentAt)}`,
          { servers: [id] },
        ),
      )
    // A refused session has the timeout 0.
    if (!isHandshake || conversation.timeoutMs !== 0 || endedAt !== undefined) found(problemOf(id, conversation, request.sentAt))
  }

  const conversations = new WeakMap<Endpoint, Conversation>()
  const readers = new WeakMap<Endpoint, (bytes: Uint8Array) => void>()
  /** The client sends first, so its side creates the readers of both. */
  const readerOf = (client: Endpoint, server: Endpoint): ((bytes: Uint8Array) => void) => {
    const conversation: Conversation = {
      unanswered: [],
      hasBegun: false,
      timeoutMs: undefined,
      session: 0n,
      isReadOnly: false,
      heardAtMs: 0,
    }
    conversations.set(server, conversation)
    const id = idOf(server.process.machine.host)
    const reader = frameHeads((head) => asked(id, conversation, head))
    readers.set(client, reader)
    // The length of a four-letter word is too large for a frame, and its answer is text.
    const ofServer = frameHeads((head) => answered(id, conversation, head))
    readers.set(server, (bytes) => (conversation.hasBegun ? ofServer(bytes) : undefined))
    return reader
  }

  return {
    happened,
    /** Must be called with all bytes that are sent. */
    sent: (endpoint: Endpoint, bytes: Uint8Array): void => {
      const { isCaller, peer } = endpoint
      const isNew = !readers.has(endpoint) && isCaller && peer !== undefined && isClientPort(endpoint)
      ;(isNew ? readerOf(endpoint, peer) : readers.get(endpoint))?.(bytes)
    },
    packetSent: ({ process }: Endpoint, packet: WirePacket): void => {
      const id = idOf(process.machine.host)
      leases.sent(packet, id, serverOf(id).heardAt)
    },
    /** Must be called when a process reads from a connection. */
    read: (endpoint: Endpoint): void => {
      for (const request of conversations.get(endpoint)?.unanswered ?? []) request.readAt ??= world.now()
      if (!isQuorumPort(endpoint)) return
      const [id, other] = [idOf(endpoint.process.machine.host), idOf(endpoint.remote.address)]
      const server = serverOf(id)
      server.heardAt.set(other, world.now())
      if (endpoint.isCaller) server.backedAt = quorumAt(other)
    },
    wrong: (): readonly Violation[] => wrong,
  }
}

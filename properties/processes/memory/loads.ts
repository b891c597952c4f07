/** Loads that drive the limits of docs/operations.md beyond their ends. */
import type { Socket } from "node:net"
import { frameOf, type Session } from "../../../bench/service/connection.ts"
import { zero } from "../../../src/base/zxid.ts"
import { errorCode } from "../../../src/store/request/error-code.ts"
import type { Request } from "../../../src/store/request/request.ts"
import { encodeHandshake } from "../../../src/store/wire/handshake.ts"
import { encodePacket } from "../../../src/store/wire/quorum-packet-contents.ts"
import { startConnections, startSessions } from "./clients.ts"
import type { Server } from "./servers.ts"

/** The node with a value of almost `jute.maxbuffer`. */
export const largePath = "/large"
export const largeValue = Buffer.alloc(1_000_000, 1)

/** Records an observation of a client, such as the error code of an answer. */
type Note = (seen: number | string) => void

export type Load = {
  /** Starts the load on one server, and returns the function that ends it. */
  readonly start: (server: Server, note: Note) => () => void
  /** True if the server, or the notes of this load's clients, show that the limit is reached. */
  readonly isReached: (server: Server, notes: ReadonlySet<number | string>) => boolean
  /** The only servers that get this load. The followers are a minority, and may lose their leader. */
  readonly only?: "leader" | "followers"
  /** True if the leader resigns at this limit. */
  readonly endsLead?: boolean
}

type Sign = Load["isReached"]
const noted =
  (seen: number | string): Sign =>
  (_server, notes) =>
    notes.has(seen)
const logged =
  (line: RegExp): Sign =>
  (server) =>
    line.test(server.log())
const closed =
  (reason: string): Sign =>
  (server) =>
    server.metric(`${reason}_connection_closed_count`) > 0 || server.log().includes(`: ${reason}\n`)

/** The server has read at least `least` requests, but at most half of those that its clients keep unanswered. */
const readsOnly =
  (least: number, sent: number): Sign =>
  ({ metric }, notes) =>
    notes.has(errorCode.ok) && metric("outstanding_requests") >= least && metric("outstanding_requests") <= sent / 2

type Use = (session: Session, answered: Note) => void

const sessions = (count: number, isReached: Sign, use: Use): Load => ({
  isReached,
  start: ({ ports }, note) => startSessions(ports.client, count, (session) => use(session, note)),
})

const callers = (port: keyof Server["ports"], count: number, isReached: Sign, use: (socket: Socket, note: Note) => void): Load => ({
  isReached,
  start: ({ ports }, note) => startConnections(ports[port], count, (socket) => use(socket, note)),
})

let serial = 0
const newName = (length: number, letter = "x"): string => String((serial += 1)).padEnd(length, letter)

/** Keeps `depth` requests unanswered. */
const repeat =
  (depth: number, next: () => Uint8Array): Use =>
  (session, answered) => {
    session.onAnswer = (_xid, code) => {
      answered(code)
      session.send(next())
    }
    for (let count = 0; count < depth; count += 1) session.send(next())
  }

const requests = (depth: number, next: () => Request): Use => repeat(depth, () => frameOf(1, next()))

const anyone = { perms: 31, scheme: "world", id: "anyone" }
const creation = (bytes: number, acl = [anyone], flags = 0, nameLength = 10) =>
  ({
    _tag: "create",
    path: `/${newName(nameLength)}`,
    data: largeValue.subarray(0, bytes),
    acl,
    flags,
    ttl: -1n,
  }) as const
const largeWrite = frameOf(1, { _tag: "setData", path: largePath, data: largeValue, version: -1 })
const largeRead = { _tag: "getData", path: largePath, watch: false } as const
/** A write would wait in its socket instead. */
const incomplete = frameOf(1, { _tag: "sasl", token: largeValue }).subarray(0, -1)
const users = (count: number) => Array.from({ length: count }, () => ({ perms: 1, scheme: "digest", id: `${newName(8)}:x` }))

const login = (length: number): Request => ({ _tag: "auth", scheme: "digest", auth: Buffer.from(`${newName(length)}:x`) })
const smallWrites = requests(500, () => ({ _tag: "setData", path: "/", data: null, version: -1 }))
const ephemeral = 1
const refused = noted(errorCode.marshallingError)

/** Each entry with the scheme `auth` stands for all identities of the client. */
const authEntries = (length: number) => Array.from({ length }, (_, perms) => ({ perms, scheme: "auth", id: "" }))

/** Each answer to a login adds an unanswered request. */
const expandedLists =
  (entries: number, identities: number, nameLength: number): Use =>
  (session, answered) => {
    for (let count = 0; count < identities; count += 1) session.send(frameOf(1, login(nameLength)))
    const acl = authEntries(entries)
    requests(1, () => creation(0, acl))(session, answered)
  }

const unreadAnswers =
  (count: number): Use =>
  (session) => {
    session.stopReading()
    const frame = frameOf(1, largeRead)
    session.send(Buffer.alloc(count * frame.length, frame))
  }

const httpStart = (headerBytes: number): string => `GET / HTTP/1.1\r\nHost: localhost\r\nFill: ${"x".repeat(headerBytes)}`

/** No time limit closes a connection within its first seconds. */
const idleHttp = (port: "admin" | "metrics"): Load =>
  callers(port, 100, noted("closed early"), (socket, note) => {
    socket.write(httpStart(7000))
    socket.once("connect", () => {
      const earlyMs = performance.now() + 3000
      socket.once("end", () => note(performance.now() < earlyMs ? "closed early" : "closed"))
    })
  })

const strangerId = (): number => 100 + (serial += 1)
const fullQueue = logged(/bytes wait to be sent/)

/** Far less than syncLimit, so the disk does not count as hanging; and far more. */
const slowFlushMs = 4000
const hungFlushMs = 25_000

const countedMib = ({ metric }: Server): number => metric("memory_counted_bytes") / 2 ** 20

/** After 100 large writes, the server keeps about as many as its budget allows. The tree and the writes on their way take the rest. */
const keepsRecent: Sign = (server) => {
  const limitMib = Number(/recent transactions (\d+)/.exec(server.log())?.[1])
  return server.metric("commit_count") >= 100 && countedMib(server) > limitMib - 1 && countedMib(server) < limitMib + 5
}

/** The client has sent 20 MB of requests. The server has neither handled nor stored many of them, and keeps the connection. */
const stopsReading: Sign = (server, notes) =>
  notes.has("waited") &&
  server.metric("max_client_response_size") > largeValue.length &&
  server.metric("packets_received") < 1000 &&
  countedMib(server) < 8 &&
  !closed("too_slow")(server, notes)

/** Sends a large write in pieces, as over a slow link. */
const pacedWrite: Use = (session) => {
  const pieceBytes = 50_000
  for (let piece = 0; piece * pieceBytes < largeWrite.length; piece += 1)
    setTimeout(session.send, 100 * piece, largeWrite.subarray(piece * pieceBytes, (piece + 1) * pieceBytes))
}

/** The server has answered this number of writes or reads, which exceed a buffer several times, and has kept their clients. */
const servesAll =
  (kind: "update" | "read", count: number): Sign =>
  (server, notes) =>
    server.metric(`cnt_${kind}latency`) >= count && !closed("too_slow")(server, notes)

const token = (bytes: number, first = 0): Uint8Array => frameOf(1, { _tag: "sasl", token: Buffer.alloc(bytes, first) })

/** The first byte of a ticket. The rest does not matter before its check. */
const kerberos = 0x60

/** The checks hang. Each client leaves while its ticket waits, and returns with another one. */
const tickets = (bytes: number, isReached: Sign): Load => ({
  only: "leader",
  isReached,
  start: (server) => {
    const endHang = server.hangTicketChecks()
    const endSessions = startSessions(server.ports.client, 400, (session) => {
      session.send(token(bytes, kerberos))
      setTimeout(session.close, 100)
    })
    return () => {
      endSessions()
      endHang()
    }
  },
})

export const loads = {
  writes: sessions(
    50,
    readsOnly(3, 50),
    repeat(1, () => largeWrite),
  ),
  "one-writer": sessions(
    1,
    readsOnly(2, 20),
    repeat(20, () => largeWrite),
  ),
  "small-writes": sessions(20, readsOnly(1000, 20 * 500), smallWrites),
  // Beside large writes, the limit for bytes can come before the one for the number.
  "further-writes": sessions(20, readsOnly(20, 20 * 500), smallWrites),
  "medium-writes": sessions(
    2,
    readsOnly(100, 2 * 1000),
    requests(1000, () => ({ _tag: "setData", path: "/", data: largeValue.subarray(0, 4000), version: -1 })),
  ),
  // Each request has less than 4 KiB, and its transaction more than a megabyte.
  "growing-writes": sessions(
    100,
    (server, notes) => server.metric("max_proposal_size") > largeValue.length && readsOnly(1, 100)(server, notes),
    (session, answered) => {
      session.send(frameOf(1, { _tag: "auth", scheme: "digest", auth: Buffer.from(`${"x".repeat(8000)}:x`) }))
      const acl = [anyone, ...authEntries(200)]
      requests(1, () => ({ _tag: "setACL", path: largePath, acl, version: -1 }))(session, answered)
    },
  ),
  recent: {
    only: "leader",
    ...sessions(
      1,
      keepsRecent,
      repeat(1, () => largeWrite),
    ),
  },
  "slow-reader": sessions(1, stopsReading, (session, note) => {
    unreadAnswers(900_000)(session, note)
    setTimeout(note, 3000, "waited")
  }),
  "multi-read": sessions(
    1,
    logged(/multiRead has more than \d+ bytes/),
    requests(1, () => ({ _tag: "multiRead", operations: Array.from({ length: 100 }, () => largeRead) })),
  ),
  "paced-writes": sessions(60, servesAll("update", 60), pacedWrite),
  "waiting-reads": sessions(1, servesAll("read", 100), (session) =>
    session.send(Buffer.concat([frameOf(1, creation(0)), ...Array.from({ length: 100 }, () => frameOf(1, largeRead))])),
  ),
  unread: sessions(100, closed("too_slow"), unreadAnswers(10_000)),
  incomplete: sessions(100, closed("too_slow"), (session) => session.send(incomplete)),
  answers: sessions(1, refused, (session, answered) => {
    let round = 0
    requests(1, () => ({ _tag: "multiRead", operations: Array.from({ length: 2 ** ((round += 1) % 9) }, () => largeRead) }))(
      session,
      answered,
    )
  }),
  watches: sessions(
    2,
    closed("too_many_watches"),
    requests(500, () => ({ _tag: "exists", path: `/${newName(100)}`, watch: true })),
  ),
  "long-watches": sessions(
    2,
    closed("too_many_watches"),
    requests(20, () => ({ _tag: "addWatch", path: `/ж${newName(5000)}`, mode: 1 })),
  ),
  // V8 hashes only the length of such a string, and these differ only at their ends.
  "huge-watches": sessions(
    2,
    closed("too_many_watches"),
    requests(20, () => ({ _tag: "exists", path: `/${"x".repeat(16_384)}${newName(10)}`, watch: true })),
  ),
  "own-identities": sessions(
    1,
    noted(errorCode.authFailed),
    requests(2, () => login(500)),
  ),
  // Each connection stays below its own limit.
  identities: sessions(200, noted(errorCode.authFailed), (session, answered) => {
    session.onAnswer = (_xid, code) => answered(code)
    for (let count = 0; count < 100; count += 1) session.send(frameOf(1, login(500)))
  }),
  sasl: sessions(20, logged(/SASL message is longer/), (session, answered) => {
    session.send(token(0))
    // Beside other loads, a much longer message can fall under the limit for incomplete requests first.
    repeat(1, () => token(5000))(session, answered)
  }),
  "ticket-size": sessions(20, logged(/token is longer/), (session) => session.send(token(100_000, kerberos))),
  tickets: tickets(1000, logged(/other tickets wait/)),
  "large-tickets": tickets(65_000, logged(/tickets of \d+ bytes wait/)),
  "list-entries": sessions(1, noted(errorCode.invalidACL), expandedLists(201, 500, 8)),
  transaction: sessions(1, refused, expandedLists(10_000, 1, 50_000)),
  ephemerals: sessions(
    1,
    refused,
    requests(2, () => creation(0, [anyone], ephemeral, 50_000)),
  ),
  connections: sessions(4000, closed("too_many"), () => undefined),
  lists: sessions(
    1,
    logged(/nodes of the tree would need/),
    requests(2, () => creation(0, users(10_000))),
  ),
  "small-lists": sessions(
    2,
    logged(/quotas need/),
    requests(4, () => ({ _tag: "multi", operations: Array.from({ length: 100 }, () => creation(0, users(1))) })),
  ),
  nodes: sessions(
    2,
    logged(/nodes of the tree would need/),
    requests(2, () => ({ _tag: "multi", operations: Array.from({ length: 20 }, () => creation(16_000)) })),
  ),
  "admin-port": idleHttp("admin"),
  "metrics-port": idleHttp("metrics"),
  headers: callers("admin", 5, noted("HTTP/1.1 431"), (socket, note) => {
    socket.once("data", (answer) => note(answer.toString().slice(0, 12))).write(httpStart(9000))
  }),
  "quorum-port": callers("quorum", 200, logged(/quorum port: .*: flood/), () => undefined),
  "election-port": callers("election", 200, logged(/handshake-flood/), () => undefined),
  "election-strangers": callers("election", 100, logged(/stranger-flood/), (socket) => {
    socket.write(encodeHandshake({ layout: "id", sid: strangerId(), addresses: [] }))
  }),
  "quorum-strangers": callers("quorum", 30, logged(/other such servers are connected already/), (socket) => {
    socket.write(
      encodePacket({ _tag: "OBSERVERINFO", acceptedEpoch: 0, serverId: strangerId(), protocolVersion: 0x1_0000, configVersion: zero }),
    )
  }),
  "paused-follower": { only: "followers", start: (server) => server.pause(), isReached: fullQueue },
  // The leader's queue fills only because the follower has stopped reading.
  "follower-disk": { only: "followers", start: (server) => server.slowDisk(slowFlushMs), isReached: fullQueue },
  "leader-disk": { only: "leader", start: (server) => server.slowDisk(slowFlushMs), isReached: logged(/disk is behind its followers/) },
  "paused-followers": { only: "followers", start: (server) => server.pause(), isReached: logged(/for all learners/) },
  "hung-disk": {
    only: "leader",
    endsLead: true,
    start: (server) => server.slowDisk(hungFlushMs),
    isReached: logged(/bytes wait for its disk/),
  },
} satisfies Record<string, Load>

export type LoadName = keyof typeof loads

/** Loads that drive the limits of docs/operations.md beyond their ends. */
import type { Socket } from "node:net"
import { requestFrame, pingXid } from "../../../../src/testing/frames.ts"
import type { Session } from "../tools/connection.ts"
import { zero } from "../../../../src/base/zxid.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { Request } from "../../../../src/request/request.ts"
import { encodeHandshake } from "../../../../src/wire/handshake.ts"
import { encodePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import { startConnections, startSessions } from "./clients.ts"
import { ping } from "./healthy-client.ts"
import type { Server } from "./servers.ts"

/** The node with a value of almost `jute.maxbuffer`. */
export const largePath = "/large"
export const largeValue = Buffer.alloc(1_000_000, 1)

/** Records an observation of a client, such as the error code of an answer. */
type Note = (seen: number | string) => void

/** The number of times that the clients of a load have made each observation. */
type Notes = ReadonlyMap<number | string, number>

export type Load = {
  /** Starts the load on one server, and returns the function that ends it. */
  readonly start: (server: Server, note: Note) => () => void
  /** True if the server, or the notes of this load's clients, show that the limit is reached. */
  readonly isReached: (server: Server, notes: Notes) => boolean
  /** True if the clients keep sending and reading, so that no server may close them. */
  readonly isHealthy?: boolean
  /** True if the load grows until the memory is used up. The servers may then refuse later loads. */
  readonly fillsMemory?: boolean
  /** The only servers that get this load. The followers are a minority, and may lose their leader. */
  readonly only?: "leader" | "followers"
  /** True if the leader resigns at this limit. */
  readonly endsLead?: boolean
}

type Sign = Load["isReached"]
const noted =
  (seen: number | string, times = 1): Sign =>
  (_server, notes) =>
    (notes.get(seen) ?? 0) >= times
const logged =
  (line: RegExp): Sign =>
  (server) =>
    line.test(server.log())
const either =
  (...signs: readonly Sign[]): Sign =>
  (server, notes) =>
    signs.some((sign) => sign(server, notes))

/** Clients cannot see that a server lets them wait. So such loads continue until they have moved more than its buffers hold. */
const served = (requests: number): Sign => noted(errorCode.ok, requests)

/** NONODE is the usual answer to a watch for a missing node. */
const failed: Sign = (_server, notes) =>
  [...notes.keys()].some((seen) => typeof seen === "number" && seen !== errorCode.ok && seen !== errorCode.noNode)

export const isTurnedAway = either(failed, noted("not opened"))

type Use = (session: Session, answered: Note) => void

const sessions = (count: number, isReached: Sign, use: Use): Load => ({
  isReached,
  start: ({ ports }, note) => startSessions(ports.client, count, (session) => use(session, note), note),
})

const healthy = (count: number, isReached: Sign, use: Use): Load => ({ ...sessions(count, isReached, use), isHealthy: true })

/** A closed connection is a violation, but it also ends the wait for the limit. */
const filling = (count: number, use: Use): Load => ({ ...healthy(count, either(failed, noted("closed")), use), fillsMemory: true })

/** Clients that make no progress. A server may close them or let them wait. */
const stalled = (count: number, stall: Use): Load =>
  sessions(count, noted("waited", count), (session, note) => {
    stall(session, note)
    setTimeout(note, 5000, "waited")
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

const requests = (depth: number, next: () => Request): Use => repeat(depth, () => requestFrame(1, next()))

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
const largeWrite = requestFrame(1, { _tag: "setData", path: largePath, data: largeValue, version: -1 })
const largeRead = { _tag: "getData", path: largePath, watch: false } as const
/** A write would wait in its socket instead. */
const incomplete = requestFrame(1, { _tag: "sasl", token: largeValue }).subarray(0, -1)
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
    for (let count = 0; count < identities; count += 1) session.send(requestFrame(1, login(nameLength)))
    const acl = authEntries(entries)
    requests(1, () => creation(0, acl))(session, answered)
  }

const unreadAnswers =
  (count: number): Use =>
  (session) => {
    session.stopReading()
    const frame = requestFrame(1, largeRead)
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

const pingMs = 10_000

/** Notes the answers to the requests that were sent, and keeps the session. */
const idle: Use = (session, answered) => {
  const timer = setTimeout(session.send, pingMs, ping).unref()
  session.onAnswer = (xid, code) => (xid === pingXid ? void timer.refresh() : answered(code))
}

/** Sends a large write in pieces, as over a slow link. */
const pacedWrite: Use = (session, answered) => {
  const pieceBytes = 50_000
  for (let piece = 0; piece * pieceBytes < largeWrite.length; piece += 1)
    setTimeout(session.send, 100 * piece, largeWrite.subarray(piece * pieceBytes, (piece + 1) * pieceBytes))
  idle(session, answered)
}

/** The header of an answer to a multi has no error code, so single creations come in between. */
const creations = (depth: number, length: number, next: () => ReturnType<typeof creation>): Use => {
  let round = 0
  return requests(depth, () => ((round += 1) % 2 === 0 ? next() : { _tag: "multi", operations: Array.from({ length }, next) }))
}

const token = (bytes: number, first = 0): Uint8Array => requestFrame(1, { _tag: "sasl", token: Buffer.alloc(bytes, first) })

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
  writes: healthy(
    50,
    served(150),
    repeat(1, () => largeWrite),
  ),
  "one-writer": healthy(
    1,
    served(100),
    repeat(20, () => largeWrite),
  ),
  "small-writes": healthy(20, served(30_000), smallWrites),
  // Beside large writes, far fewer small ones are answered.
  "further-writes": healthy(20, served(1000), smallWrites),
  "medium-writes": healthy(
    2,
    served(10_000),
    requests(1000, () => ({ _tag: "setData", path: "/", data: largeValue.subarray(0, 4000), version: -1 })),
  ),
  // Each request has less than 4 KiB, and its transaction more than a megabyte. The first 300 answers are for logins.
  "growing-writes": healthy(100, served(300 + 100), (session, answered) => {
    session.send(requestFrame(1, { _tag: "auth", scheme: "digest", auth: Buffer.from(`${"x".repeat(8000)}:x`) }))
    const acl = [anyone, ...authEntries(200)]
    requests(1, () => ({ _tag: "setACL", path: largePath, acl, version: -1 }))(session, answered)
  }),
  recent: {
    only: "leader",
    ...healthy(
      1,
      served(400),
      repeat(1, () => largeWrite),
    ),
  },
  "slow-reader": stalled(1, unreadAnswers(900_000)),
  "multi-read": healthy(
    1,
    noted(errorCode.badArguments),
    requests(1, () => ({ _tag: "multiRead", operations: Array.from({ length: 100 }, () => largeRead) })),
  ),
  "paced-writes": healthy(60, served(3 * 60), pacedWrite),
  "waiting-reads": healthy(1, served(3 * 101), (session, answered) => {
    session.send(Buffer.concat([requestFrame(1, creation(0)), ...Array.from({ length: 100 }, () => requestFrame(1, largeRead))]))
    idle(session, answered)
  }),
  unread: stalled(100, unreadAnswers(10_000)),
  incomplete: stalled(100, (session) => session.send(incomplete)),
  answers: healthy(1, failed, (session, answered) => {
    let round = 0
    requests(1, () => ({ _tag: "multiRead", operations: Array.from({ length: 2 ** ((round += 1) % 9) }, () => largeRead) }))(
      session,
      answered,
    )
  }),
  watches: filling(
    2,
    requests(500, () => ({ _tag: "exists", path: `/${newName(100)}`, watch: true })),
  ),
  "long-watches": filling(
    2,
    requests(20, () => ({ _tag: "addWatch", path: `/ж${newName(5000)}`, mode: 1 })),
  ),
  // V8 hashes only the length of such a string, and these differ only at their ends.
  "huge-watches": filling(
    2,
    requests(20, () => ({ _tag: "exists", path: `/${"x".repeat(16_384)}${newName(10)}`, watch: true })),
  ),
  "own-identities": sessions(
    1,
    noted(errorCode.authFailed),
    requests(2, () => login(500)),
  ),
  // Each connection stays below its own limit.
  identities: sessions(200, either(failed, served(3 * 200 * 100)), (session, answered) => {
    session.onAnswer = (_xid, code) => answered(code)
    for (let count = 0; count < 100; count += 1) session.send(requestFrame(1, login(500)))
  }),
  sasl: sessions(20, logged(/SASL message is longer/), (session, answered) => {
    session.send(token(0))
    // Beside other loads, a much longer message can fall under the limit for incomplete requests first.
    repeat(1, () => token(5000))(session, answered)
  }),
  "ticket-size": sessions(20, logged(/token is longer/), (session) => session.send(token(100_000, kerberos))),
  tickets: tickets(1000, logged(/other tickets wait/)),
  "large-tickets": tickets(65_000, logged(/tickets of \d+ bytes wait/)),
  "list-entries": healthy(1, noted(errorCode.invalidACL), expandedLists(201, 500, 8)),
  transaction: healthy(1, refused, expandedLists(10_000, 1, 50_000)),
  ephemerals: healthy(
    1,
    refused,
    requests(2, () => creation(0, [anyone], ephemeral, 50_000)),
  ),
  connections: healthy(4000, either(noted("not opened"), noted("opened", 3 * 4000)), (session, note) => {
    note("opened")
    idle(session, note)
  }),
  lists: filling(
    1,
    requests(2, () => creation(0, users(10_000))),
  ),
  "small-lists": filling(
    2,
    creations(8, 100, () => creation(0, users(1))),
  ),
  nodes: filling(
    2,
    creations(4, 20, () => creation(16_000)),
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

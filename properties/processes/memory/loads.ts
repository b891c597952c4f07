/** Clients that drive the limits of docs/operations.md beyond their ends. Each load goes to all servers. */
import { setTimeout as pause } from "node:timers/promises"
import { frameOf, type Session, tryToOpenSession } from "../../../bench/service/connection.ts"
import { errorCode } from "../../../src/store/request/error-code.ts"
import type { Request } from "../../../src/store/request/request.ts"

/** The node with a value of almost `jute.maxbuffer`. */
export const largePath = "/large"
export const largeValue = Buffer.alloc(1_000_000, 1)

export type Load = {
  /** The number of clients of each server. */
  readonly clients: number
  /** Uses a new session. `answered` gets the error code of each answer. */
  readonly use: (session: Session, answered: (code: number) => void) => void
  /** The sign that a limit is reached: an error code, or a reason for closed connections. Limits that only slow clients down have none. */
  readonly sign?: number | string
}

let serial = 0
const newName = (length: number, letter = "x"): string => String((serial += 1)).padEnd(length, letter)

/** Keeps `depth` requests unanswered. */
const repeat =
  (depth: number, next: () => Uint8Array): Load["use"] =>
  (session, answered) => {
    session.onAnswer = (_xid, code) => {
      answered(code)
      session.send(next())
    }
    for (let count = 0; count < depth; count += 1) session.send(next())
  }

const requests = (depth: number, next: () => Request): Load["use"] => repeat(depth, () => frameOf(1, next()))

const anyone = { perms: 31, scheme: "world", id: "anyone" }
const creation = (bytes: number, acl = [anyone]): Request => ({
  _tag: "create",
  path: `/${newName(10)}`,
  data: largeValue.subarray(0, bytes),
  acl,
  flags: 0,
  ttl: -1n,
})
const largeWrite = frameOf(1, { _tag: "setData", path: largePath, data: largeValue, version: -1 })
const largeRead = { _tag: "getData", path: largePath, watch: false } as const
/** A write would wait in its socket instead. */
const incomplete = frameOf(1, { _tag: "sasl", token: largeValue }).subarray(0, -1)
const users = (count: number) => Array.from({ length: count }, () => ({ perms: 1, scheme: "digest", id: `${newName(8)}:x` }))

export const loads = {
  writes: { clients: 50, use: repeat(1, () => largeWrite) },
  "small-writes": { clients: 20, use: requests(500, () => ({ _tag: "setData", path: "/", data: null, version: -1 })) },
  unread: {
    clients: 100,
    sign: "too_slow",
    use: (session) => {
      session.stopReading()
      for (let count = 0; count < 3000; count += 1) session.send(frameOf(1, largeRead))
    },
  },
  incomplete: {
    clients: 100,
    sign: "too_slow",
    use: (session) => session.send(incomplete),
  },
  answers: {
    clients: 1,
    sign: errorCode.marshallingError,
    use: requests(1, () => ({ _tag: "multiRead", operations: Array.from({ length: 2 ** ((serial += 1) % 9) }, () => largeRead) })),
  },
  watches: { clients: 2, sign: "too_many_watches", use: requests(500, () => ({ _tag: "exists", path: `/${newName(100)}`, watch: true })) },
  "long-watches": {
    clients: 2,
    sign: "too_many_watches",
    use: requests(20, () => ({ _tag: "addWatch", path: `/ж${newName(5000)}`, mode: 1 })),
  },
  identities: {
    clients: 200,
    sign: errorCode.authFailed,
    use: requests(2, () => ({ _tag: "auth", scheme: "digest", auth: Buffer.from(`${newName(500)}:x`) })),
  },
  connections: { clients: 4000, sign: "too_many", use: () => undefined },
  lists: { clients: 1, sign: errorCode.marshallingError, use: requests(2, () => creation(0, users(10_000))) },
  "small-lists": { clients: 2, sign: errorCode.marshallingError, use: requests(200, () => creation(0, users(1))) },
  nodes: { clients: 2, sign: errorCode.marshallingError, use: requests(100, () => creation(16_000)) },
} satisfies Record<string, Load>

const reconnectMs = 1000

/** Starts clients that connect again when they are disconnected. Returns the function that ends them. */
export const startClients = (port: number, count: number, use: (session: Session) => void): (() => void) => {
  const open = new Set<Session>()
  const over = new AbortController()
  const run = async (index: number): Promise<void> => {
    for (await pause(2 * index); !over.signal.aborted; await pause(reconnectMs)) {
      const session = await tryToOpenSession(port).catch(() => undefined)
      if (session === undefined) continue
      if (over.signal.aborted) return session.close()
      open.add(session)
      use(session)
      await new Promise<void>((ended) => void (session.onEnd = ended))
      open.delete(session)
    }
  }
  for (let index = 0; index < count; index += 1) void run(index)
  return () => {
    over.abort()
    for (const session of open) session.close()
  }
}

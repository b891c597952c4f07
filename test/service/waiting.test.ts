/** Backpressure: the server pauses reading from clients with too many outstanding requests. */
import { expect, it } from "vitest"
import type { Zxid } from "../../src/base/zxid.ts"
import { opCode } from "../../src/request/request.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { alone } from "./alone.ts"
import { asking, begun, connecting } from "./talking.ts"

const create = (path: string, bytes: number) =>
  ({ _tag: "create", path, data: new Uint8Array(bytes), acl: openAcl, flags: 0, ttl: -1n }) as const

it("outstanding requests are limited by their size, too", () => {
  const { connect, flush, service } = alone({ holds: true, admission: { outstandingBytesMax: 10_000 } })
  const client = connect()
  client.say(connecting())
  flush()
  begun(client)
  expect([5000, 6000, 0].map((bytes) => client.offer(asking(1, create("/a", bytes))))).toEqual([true, true, false])
  // A request counts as outstanding until it is done, even if its client has left.
  client.leave()
  const other = connect()
  other.say(connecting())
  expect(service.status.outstanding()).toBe(2)
  flush()
  expect(service.status.outstanding()).toBe(0)
})

it.each([
  ["data", { _tag: "getData", path: "/large", watch: false }, 0, true],
  ["children", { _tag: "getChildren", path: "/", watch: false }, 0, true],
  ["a multiRead", { _tag: "multiRead", operations: [{ _tag: "getData", path: "/large", watch: false }] }, 0, true],
  ["the data of that write", { _tag: "getData", path: "/new", watch: false }, 50_000, true],
  ["small data", { _tag: "getData", path: "/new", watch: false }, 100, false],
] as const)("reads behind a write wait before their answers exceed the buffer: %s", (_, read, written, isPaused) => {
  const { connect, flush } = alone({ holds: true, admission: { roomBytes: () => 1_000_000 } })
  const client = connect()
  client.say(connecting())
  flush()
  client.say(asking(1, create("/large", 50_000)))
  for (let child = 10_000; child < 15_000; child += 1) client.say(asking(1, create(`/${child}`, 0)))
  flush()
  client.heard()
  client.say(asking(2, create("/new", written)))
  for (let xid = 3; xid < 100 && !client.isPaused(); xid += 1) client.offer(asking(xid, read))
  expect(client.isPaused()).toBe(isPaused)
  flush()
  expect(Buffer.concat(client.heard()).length).toBeLessThan(1_000_000)
  expect(client.isPaused()).toBe(false)
})

it("the identities that each write carries count as its size", () => {
  const authentication = { authenticate: () => [{ scheme: "digest", id: "a".repeat(20_000) }], sasl: undefined }
  const { connect, flush } = alone({ holds: true, authentication, admission: { outstandingBytesMax: 10_000 } })
  const client = connect()
  client.say(connecting())
  flush()
  client.say(asking(-4, { _tag: "auth", scheme: "digest", auth: new Uint8Array(1) }))
  for (const xid of [1, 2]) client.offer(asking(xid, create("/a", 0)))
  expect(client.isPaused()).toBe(true)
  flush()
  expect(client.isPaused()).toBe(false)
})

it.each([
  ["auth", true],
  ["world", false],
])("a list with the scheme %s counts with its size in the transaction", (scheme, isPaused) => {
  const authentication = { authenticate: () => [{ scheme: "digest", id: "a".repeat(500) }], sasl: undefined }
  const { connect, flush } = alone({ holds: true, authentication, admission: { outstandingBytesMax: 10_000 } })
  const client = connect()
  client.say(connecting())
  flush()
  client.say(asking(-4, { _tag: "auth", scheme: "digest", auth: new Uint8Array(1) }))
  for (const xid of [1, 2])
    client.offer(asking(xid, { ...create("/a", 0), acl: Array.from({ length: 20 }, (_, perms) => ({ perms, scheme, id: "anyone" })) }))
  expect(client.isPaused()).toBe(isPaused)
  flush()
  expect(client.isPaused()).toBe(false)
})

it("a client with large writes is paused before it delays the others much", () => {
  const { connect, flush } = alone({ holds: true })
  const [greedy, modest] = [connect(), connect()]
  for (const client of [greedy, modest]) client.say(connecting())
  flush()
  let count = 0
  while (greedy.offer(asking(count + 1, create(`/${count}`, 500_000)))) count += 1
  for (let xid = 1; xid <= 100; xid += 1) modest.offer(asking(xid, create(`/small${xid}`, 100)))
  expect([count, modest.isPaused()]).toEqual([5, false])
  flush()
  expect(greedy.isPaused()).toBe(false)
})

/** Many clients that each have one large write, and one that has only small ones. */
const withLargeWrites = () => {
  const server = alone({ holds: true })
  const [modest, ...large] = Array.from({ length: 41 }, () => server.connect())
  for (const client of [modest!, ...large]) client.say(connecting())
  server.flush()
  const unsent = new Set(large)
  /** Sends the writes for which the server has room, and returns their number. */
  const send = (): number => {
    const before = unsent.size
    for (const client of unsent) if (client.offer(asking(1, create("/a", 1e6)))) unsent.delete(client)
    return before - unsent.size
  }
  return { ...server, modest: modest!, unsent, send }
}

it("large writes wait, while small ones pass, and the window grows with the answers", () => {
  const { send, flush, modest, unsent } = withLargeWrites()
  expect(send()).toBe(3)
  modest.offer(asking(1, create("/small", 10)))
  expect(modest.isPaused()).toBe(false)
  const rounds = Array.from({ length: 4 }, () => {
    flush()
    return send()
  })
  expect([rounds, unsent.size]).toEqual([[6, 12, 17, 2], 0])
})

it("small writes, and large reads behind them, cannot keep a large write out of the window", () => {
  const { unsent, modest } = withLargeWrites()
  for (const client of unsent) for (let xid = 1; xid <= 15; xid += 1) client.offer(asking(xid, create("/small", 4000)))
  for (const client of unsent) client.offer(asking(16, { _tag: "exists", path: "/".padEnd(100_000, "a"), watch: false }))
  expect(modest.offer(asking(1, create("/a", 1e6)))).toBe(true)
})

it("a write gets its turn while many ephemeral nodes expire", () => {
  const sessionCounts: number[] = []
  const { connect, flush, pass, tree } = alone({ holds: true, applied: () => void sessionCounts.push(tree.sessions.size) })
  const [writer, dead] = [connect(), [connect(), connect(), connect()]]
  writer.say(connecting({ timeOut: 40_000 }))
  for (const [index, client] of dead.entries()) {
    client.say(connecting({ timeOut: 4000 }))
    flush()
    for (let xid = 1; xid <= 3000; xid += 1) client.say(asking(xid, { ...create(`/${index}-${xid}`, 0), flags: 1 }))
  }
  flush()
  sessionCounts.length = 0
  pass(6000)
  writer.say(asking(1, create("/a", 0)))
  flush()
  expect(sessionCounts).toEqual([3, 2, 2, 1])
})

it("a session does not expire while the server has paused reading from its client", () => {
  const { connect, flush, pass, tree } = alone({ holds: true, admission: { outstandingMax: 0 } })
  const client = connect()
  client.say(connecting({ timeOut: 4000 }))
  flush()
  begun(client)
  for (const xid of [1, 2]) client.offer(asking(xid, create("/a", 0)))
  expect(client.isPaused()).toBe(true)
  for (let times = 0; times < 10; times += 1) pass(2000)
  flush()
  expect(client.isPaused()).toBe(false)
  expect(tree.sessions.size).toBe(1)
  for (let times = 0; times < 5; times += 1) pass(2000)
  flush()
  expect(tree.sessions.size).toBe(0)
})

it("a session stays alive while unread requests of its client arrive", () => {
  const { connect, pass, tree } = alone()
  const [client, silent] = [connect(), connect()]
  client.sayLater()
  for (const one of [client, silent]) one.say(connecting({ timeOut: 4000 }))
  const { sessionId } = begun(client)
  for (let times = 0; times < 10; times += 1) {
    client.sayLater()
    pass(2000)
  }
  expect([...tree.sessions.keys()]).toEqual([sessionId])
  for (let times = 0; times < 5; times += 1) pass(2000)
  client.sayLater()
  expect(tree.sessions.size).toBe(0)
})

it("outstanding syncs of a learner are discarded when it disconnects", () => {
  const { connect, flush, service } = alone({ mode: "leader", holds: true })
  connect().say(connecting())
  const sync = { sessionId: 1n, cxid: 1, opcode: opCode.sync, request: new Uint8Array(0), authinfo: null }
  for (const learner of [2, 3, 2]) service.forwarded(learner, sync)
  expect(service.status.pendingSyncs()).toBe(3)
  service.learnerLeft(2)
  expect(service.status.pendingSyncs()).toBe(1)
  flush()
  expect(service.status.pendingSyncs()).toBe(0)
})

it("a silent client loses its session while the requests of others exceed the limit", () => {
  const proposals: ((zxid: Zxid) => Uint8Array)[] = []
  const { connect, apply, pass, tree } = alone({ admission: { outstandingMax: 0 }, leading: { propose: (make) => proposals.push(make) } })
  let counter = 0
  const commit = (at: number): void => {
    for (const make of proposals.splice(at, 1)) apply(make({ epoch: 0, counter: (counter += 1) }))
  }
  const [busy, silent] = [connect(), connect()]
  for (const client of [busy, silent]) {
    client.say(connecting({ timeOut: 4000 }))
    commit(0)
  }
  busy.say(asking(1, create("/a", 0)))
  silent.say(asking(1, create("/b", 0)))
  commit(1)
  for (let times = 0; times < 3; times += 1) {
    busy.sayLater()
    pass(2000)
  }
  commit(1)
  expect([...tree.sessions.keys()]).toEqual([begun(busy).sessionId])
})

import { expect, it } from "vitest"
import { errorCode } from "../../src/request/error-code.ts"
import { opCode, type Request } from "../../src/request/request.ts"
import { writeRequest } from "../../src/request/writing.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { decodeTxn } from "../../src/store/tree/txn-codec.ts"
import { writerOf, written } from "../../src/wire/jute-writer.ts"
import { encodePacket } from "../../src/wire/quorum-packet-contents.ts"
import { defaultLimits } from "../../src/wire/quorum-packet.ts"
import { packetStream } from "../../src/wire/packet-stream.ts"
import { identityBytesMax } from "../../src/server/parts/clients.ts"
import { alone, settings } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"
import { poolWithFree } from "../store/pools.ts"

const create = (path: string, flags = 0, data: Uint8Array | null = null): Request => ({
  _tag: "create",
  path,
  data,
  acl: openAcl,
  flags,
  ttl: -1n,
})

it("a learner with local sessions can forward no write of a session that has ended, and no ephemeral node of an unknown one", () => {
  const { service, tree, flush } = alone({ mode: "leader", settings: { localSessions: true, localSessionsUpgrade: true } })
  const learner = 2
  let sessionId = (2n << 56n) + 5n
  const forward = (cxid: number, request: Request, opcode: number): void => {
    const writer = writerOf()
    writeRequest(writer, request)
    service.forwarded(learner, { sessionId, cxid, opcode, request: written(writer), authinfo: null })
    flush()
  }
  forward(0, { _tag: "createSession", timeOut: 10_000 }, opCode.createSession)
  forward(1, create("/while", 1), opCode.create)
  expect(tree.ephemerals.size).toBe(1)
  forward(2, { _tag: "closeSession" }, opCode.closeSession)
  forward(3, create("/after", 1), opCode.create)
  forward(4, { _tag: "multi", operations: [create("/after", 1) as never] }, opCode.multi)
  const { count } = tree.table
  forward(5, create("/after"), opCode.create)
  expect([tree.ephemerals.size, tree.table.count]).toEqual([0, count])
  // An unknown session can be a local one of the learner.
  sessionId += 1n
  forward(1, create("/after", 1), opCode.create)
  expect(tree.ephemerals.size).toBe(0)
  forward(2, create("/persistent"), opCode.create)
  expect(tree.table.count).toBe(count + 1)
})

it("a leader refuses a forwarded request that is not a write, and goes on", () => {
  const applied: unknown[] = []
  const { service, flush, tree } = alone({
    mode: "leader",
    applied: (bytes) => {
      const read = decodeTxn(bytes)
      applied.push("txn" in read ? read.txn : read)
    },
  })
  const sessionId = (2n << 56n) + 5n
  const forward = (cxid: number, opcode: number, request: Request): void => {
    const writer = writerOf()
    writeRequest(writer, request)
    service.forwarded(2, { sessionId, cxid, opcode, request: written(writer), authinfo: null })
    flush()
  }
  forward(0, opCode.createSession, { _tag: "createSession", timeOut: 10_000 })
  const requests: readonly (readonly [number, Request])[] = [
    [opCode.ping, { _tag: "ping" }],
    [opCode.whoAmI, { _tag: "whoAmI" }],
    [opCode.getData, { _tag: "getData", path: "/", watch: true }],
    [opCode.multiRead, { _tag: "multiRead", operations: [{ _tag: "getData", path: "/", watch: false }] }],
    [opCode.auth, { _tag: "auth", scheme: "digest", auth: Buffer.from("a:b") }],
  ]
  applied.length = 0
  for (const [index, [opcode, request]] of requests.entries()) forward(index, opcode, request)
  expect(applied).toEqual(requests.map(() => ({ _tag: "error", err: errorCode.marshallingError })))
  const { count } = tree.table
  forward(requests.length, opCode.create, create("/after"))
  expect(tree.table.count).toBe(count + 1)
})

it("a multiRead whose reply would be too long is refused", () => {
  const { connect } = alone()
  const client = connect()
  client.say(connecting())
  begun(client)
  client.say(asking(1, create("/large", 0, new Uint8Array(1_000_000))))
  const operations = Array.from({ length: 30_000 }, () => ({ _tag: "getData", path: "/large", watch: false }) as const)
  client.say(asking(2, { _tag: "multiRead", operations }))
  client.say(asking(3, { _tag: "multiRead", operations: operations.slice(0, 3) }))
  expect(answered(client)).toMatchObject([
    { xid: 1, err: errorCode.ok },
    { xid: 2, err: errorCode.badArguments },
    { xid: 3, err: errorCode.ok },
  ])
})

it.each([
  ["getData", 3, { operationsMax: 3, bytesMax: 0 }, errorCode.badArguments],
  ["getData", 2, { operationsMax: 0, bytesMax: 200 }, errorCode.badArguments],
  ["getChildren", 4, { operationsMax: 0, bytesMax: 20 }, errorCode.badArguments],
  ["getData", 5, { operationsMax: 0, bytesMax: 0 }, errorCode.marshallingError],
] as const)("a multiRead may have %s %i times with the limits %j", (_tag, count, multiRead, err) => {
  const client = alone({ settings: { multiRead }, pool: poolWithFree(4000) }).connect()
  client.say(connecting())
  begun(client)
  client.say(asking(1, create("/a", 0, new Uint8Array(100))))
  client.say(asking(2, create("/a/child")))
  for (const length of [count, count + 1])
    client.say(asking(3, { _tag: "multiRead", operations: Array.from({ length }, () => ({ _tag, path: "/a", watch: false })) }))
  expect(answered(client).map((answer) => answer.err)).toEqual([errorCode.ok, errorCode.ok, errorCode.ok, err])
})

it("a multi is refused if its expanded access control lists make the transaction too long for other servers", () => {
  const { connect, service, tree } = alone()
  const client = connect(Array.from({ length: 300 }, (_, index) => ({ scheme: "digest", id: `${index}:${"x".repeat(200)}` })))
  client.say(connecting())
  begun(client)
  const long = `/${"a".repeat(500_000)}`
  client.say(asking(1, create(long)))
  const acl = Array.from({ length: 30 }, (_, index) => ({ perms: index + 1, scheme: "auth", id: "" }))
  const expanded = { _tag: "create", path: "/b", data: null, acl, flags: 0, ttl: -1n } as const
  const { count } = tree.table
  client.say(asking(2, { _tag: "multi", operations: [expanded, { _tag: "check", path: long, version: -1 }] }))
  expect(tree.table.count).toBe(count)
  expect(service.status.counters.maxProposalBytes).toBeLessThanOrEqual(settings.prepare.txnBytesMax)
  client.say(asking(3, { _tag: "multi", operations: [expanded] }))
  expect(tree.table.count).toBe(count + 1)
})

it("a connection cannot have more identities than fit into a forwarded request", () => {
  const authentication = {
    authenticate: (scheme: string, auth: Uint8Array) => [{ scheme, id: Buffer.from(auth).toString() }],
    sasl: undefined,
  }
  const { connect } = alone({ authentication, settings: { identityBytesMax } })
  const client = connect()
  client.say(connecting())
  begun(client)
  const show = (name: string): number | undefined => {
    client.say(asking(-4, { _tag: "auth", scheme: "digest", auth: Buffer.from(name) }))
    return answered(client)[0]?.err
  }
  const identities = [{ scheme: "ip", id: "127.0.0.1" }]
  for (let people = 0; ; people += 1) {
    const id = `${people}${"é".repeat(500)}`
    if (show(id) !== errorCode.ok) break
    identities.push({ scheme: "digest", id })
  }
  expect(client.closed()).toBe("auth_failed")
  expect(identities.length).toBeGreaterThan(60)
  const stream = packetStream({ ...defaultLimits, from: "learner" })
  const body = { sessionId: 1n, cxid: 1, opcode: opCode.delete, request: new Uint8Array(0), authinfo: identities }
  stream.push(encodePacket({ _tag: "REQUEST", body }))
  expect(stream.next()).toMatchObject({ _tag: "Packet" })
})

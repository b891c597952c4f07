import { expect, it } from "vitest"
import { errorCode } from "../../src/request/error-code.ts"
import type { Request } from "../../src/request/request.ts"
import { opOf, writeRequest } from "../../src/request/writing.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { type Applied, applyBytes } from "../../src/store/tree/apply.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../src/store/tree/txn.ts"
import { writerOf, written } from "../../src/wire/jute-writer.ts"
import { alone, revalidate } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const create = (path: string): Request => ({ _tag: "create", path, data: null, acl: openAcl, flags: 0, ttl: -1n })

it("replies to requests of an earlier connection are not sent to a client that reuses their xids", () => {
  const { connect, flush, service } = alone({ holds: true })
  const before = connect()
  before.say(connecting())
  flush()
  const { sessionId } = begun(before)
  before.say(asking(1, create("/a")))
  before.leave()

  const after = connect()
  after.say(connecting({ sessionId }))
  expect(begun(after).sessionId).toBe(sessionId)
  after.say(asking(1, { _tag: "delete", path: "/none", version: -1 }))
  after.say(asking(2, create("/b")))
  flush()
  expect(answered(after)).toMatchObject([
    { xid: 1, err: errorCode.noNode },
    { xid: 2, err: errorCode.ok },
  ])
  expect(service.status.outstanding()).toBe(0)
})

it("replies to requests that were forwarded by a learner are not sent to a client that has moved to the leader", () => {
  const { connect, flush, service } = alone({ mode: "leader", holds: true })
  const learner = 2
  const sessionId = (2n << 56n) + 5n
  const forward = (cxid: number, request: Request): void => {
    const writer = writerOf()
    writeRequest(writer, request)
    service.forwarded(learner, { sessionId, cxid, opcode: opOf(request), request: written(writer), authinfo: null })
  }
  forward(0, { _tag: "createSession", timeOut: 10_000 })
  flush()
  forward(1, create("/a"))

  const client = connect()
  client.say(connecting({ sessionId }))
  expect(begun(client).sessionId).toBe(sessionId)
  client.say(asking(1, { _tag: "delete", path: "/none", version: -1 }))
  flush()
  expect(answered(client)).toMatchObject([{ xid: 1, err: errorCode.noNode }])
})

it("replies to requests on another server are not sent to a client that has moved to a learner", () => {
  const { connect, service, tree } = alone({ mode: "follower" })
  const sessionId = (2n << 56n) + 5n
  const happen = (counter: number, cxid: number, txn: Txn): void => {
    const bytes = encodeTxn({
      header: { clientId: sessionId, cxid, zxid: { epoch: 1, counter }, time: 1n },
      txn,
      digest: null,
      rest: new Uint8Array(0),
    })
    service.applied(applyBytes(tree, bytes) as Applied)
  }
  happen(1, 0, { _tag: "createSession", timeOut: 10_000 })
  const client = connect()
  client.say(connecting({ sessionId }))
  // The leader proposed the client's earlier request before it moved the session to this server.
  service.revalidated(sessionId, true, { epoch: 1, counter: 2 })
  begun(client)
  client.say(asking(1, { _tag: "delete", path: "/none", version: -1 }))
  happen(2, 1, { _tag: "create", path: "/a", data: null, acl: openAcl, ephemeral: false, parentCVersion: 1 })
  expect(answered(client)).toEqual([])
  happen(3, 1, { _tag: "error", err: errorCode.noNode })
  expect(answered(client)).toMatchObject([{ xid: 1, err: errorCode.noNode }])
})

it("a session is resumed only after the leader's reply to the latest request for it", () => {
  const { connect, service } = alone({ mode: "follower" })
  const sessionId = (2n << 56n) + 5n
  const before = connect()
  before.say(connecting({ sessionId }))
  before.leave()
  const after = connect()
  after.say(connecting({ sessionId }))
  // Between the two requests, the session may have ended, or have been used on another server.
  service.revalidated(sessionId, true, { epoch: 1, counter: 2 })
  expect(after.heard()).toEqual([])
  service.revalidated(sessionId, false, { epoch: 1, counter: 3 })
  expect(begun(after).timeOut).toBe(0)
})

it("a follower counts the requests to resume a session, and its leader counts the questions about them", () => {
  const leader = alone({ mode: "leader" }).service
  const follower = alone({
    mode: "follower",
    leader: { forward: () => undefined, revalidate: (session) => void revalidate(leader, 2, session) },
  })
  for (const sessionId of [0n, 5n, 6n]) follower.connect().say(connecting({ sessionId }))
  expect(follower.service.status.counters).toMatchObject({ connectRequests: 3, resumeRequests: 2, revalidations: 0 })
  expect(leader.status.counters).toMatchObject({ connectRequests: 0, resumeRequests: 0, revalidations: 2 })
})

it("a client that has seen an uncommitted transaction on a read-only server finds a server in the next epoch", () => {
  const { connect, service } = alone()
  const lastZxidSeen = { epoch: 1, counter: 5 }
  const reached = (epoch: number): string | undefined => {
    service.stop()
    service.serve("follower", epoch)
    const client = connect()
    client.say(connecting({ lastZxidSeen }))
    return client.closed()
  }
  expect(reached(1)).toBe("client_zxid_ahead")
  // No server will ever have this transaction, because every server of epoch 2 has all committed transactions of epoch 1.
  expect(reached(2)).toBeUndefined()
})

it("a session id that was given to two clients cannot be resumed", () => {
  const { connect, service, tree } = alone({ mode: "leader" })
  const begins = (clientId: bigint, counter: number): void => {
    const header = { clientId, cxid: 0, zxid: { epoch: 0, counter }, time: 0n }
    applyBytes(tree, encodeTxn({ header, txn: { _tag: "createSession", timeOut: 10_000 }, digest: null, rest: new Uint8Array(0) }))
  }
  for (const [index, session] of [1n, 2n, 1n].entries()) begins(session, index + 1)
  service.stop()
  service.serve("leader", 1)
  for (const sessionId of [1n, 2n]) {
    const client = connect()
    client.say(connecting({ sessionId }))
    expect(begun(client).sessionId).toBe(sessionId === 1n ? 0n : sessionId)
    expect(revalidate(service, 3, { sessionId, timeoutMs: 10_000 })).toBe(sessionId === 2n)
  }
})

it("the leader disconnects a client whose session has moved to the learner with id 0", () => {
  const { connect, service } = alone({ mode: "leader", settings: { serverId: 2 } })
  const client = connect()
  client.say(connecting())
  const { sessionId } = begun(client)
  client.say(asking(1, create("/a")))
  expect(revalidate(service, 0, { sessionId, timeoutMs: 10_000 })).toBe(true)
  client.say(asking(2, create("/b")))
  expect(client.closed()).toBe("session_moved")
})

it("a write with the xid 0 does not take the expiry of its session for its result", () => {
  const { connect, flush, pass } = alone({ holds: true })
  const client = connect()
  client.say(connecting({ timeOut: 4000 }))
  flush()
  begun(client)
  pass(10_000)
  client.say(asking(0, { _tag: "delete", path: "/none", version: -1 }))
  flush()
  expect([answered(client), client.closed()]).toEqual([[], "session_expired"])
})

it("a client does not get the error of a malformed request that its session's former server forwards", () => {
  const { connect, flush, service } = alone({ mode: "leader", holds: true })
  const client = connect()
  client.say(connecting())
  flush()
  const { sessionId } = begun(client)
  client.say(asking(1, create("/a")))
  flush()
  answered(client)
  service.forwarded(2, { sessionId, cxid: 2, opcode: opOf(create("/b")), request: new Uint8Array(1), authinfo: null })
  client.say(asking(2, create("/b")))
  flush()
  expect([answered(client), client.closed()]).toEqual([[], "session_moved"])
})

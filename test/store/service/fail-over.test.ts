/** Leases, and clients that stay connected during an election. The tests play the other server, and decide when each packet arrives. */
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../../src/base/zxid.ts"
import { errorCode } from "../../../src/store/request/error-code.ts"
import { opCode, type Request } from "../../../src/store/request/request.ts"
import { probeSession } from "../../../src/store/service/leases.ts"
import { moveXid } from "../../../src/store/service/ordering.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import type { ForwardedRequest } from "../../../src/store/wire/quorum-packet-data.ts"
import { alone, revalidate, type Talk } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const create = (path: string, flags = 0): Request => ({ _tag: "create", path, data: null, acl: openAcl, flags, ttl: -1n })
const created = (path: string): Txn => ({ _tag: "create", path, data: null, acl: openAcl, ephemeral: false, parentCVersion: -1 })
const exists = (path: string, watch = false): Request => ({ _tag: "exists", path, watch })
const xids = (talk: Talk): readonly number[] => answered(talk).map(({ xid }) => xid)

/** The sessions have a timeout of 12 s, so a lease lasts 4 s. */
const timeOut = 12_000

/** A follower in epoch 0 with one client. */
const follower = ({ recordsMoves = true, settings = {}, leaderServes = true } = {}) => {
  const forwarded: ForwardedRequest[] = []
  const revalidations: bigint[] = []
  const reported: bigint[] = []
  const server = alone({
    mode: "follower",
    holds: true,
    settings,
    authentication: { authenticate: (scheme) => [{ scheme, id: "bob" }], sasl: undefined },
    leader: { forward: (request) => void forwarded.push(request), revalidate: ({ sessionId }) => void revalidations.push(sessionId) },
    failOver: { leaderServes, confirmLead: () => undefined, report: (all) => void reported.push(...all.map((one) => one.sessionId)) },
  })
  let zxid: Zxid = { epoch: 0, counter: 0 }
  const apply = (clientId: bigint, cxid: number, txn: Txn): void => {
    zxid = { epoch: 0, counter: zxid.counter + 1 }
    server.apply(encodeTxn({ header: { clientId, cxid, zxid, time: 0n }, txn, digest: null, rest: new Uint8Array() }))
  }
  /** Answers the probes that have arrived, and returns their number. */
  const confirm = (): number => {
    const probes = revalidations.splice(0).filter((id) => id === probeSession)
    for (const id of probes) server.service.revalidated(id, recordsMoves)
    return probes.length
  }
  confirm()
  const client = server.connect()
  client.say(connecting({ timeOut }))
  for (const { sessionId } of forwarded.splice(0)) apply(sessionId, 0, { _tag: "createSession", timeOut })
  const { sessionId } = begun(client)
  /** The xids of the requests that were sent to the leader since the last call. */
  const sent = (): readonly number[] => forwarded.splice(0).map(({ cxid }) => cxid)
  return { ...server, client, sessionId, apply, confirm, sent, forwarded, reported, revalidations }
}

describe("the lease of a session on a follower", () => {
  it("lets an active client read without waiting", () => {
    const { client, pass, confirm, reported, sessionId } = follower()
    for (let xid = 1; xid <= 20; xid += 1) {
      pass(1000)
      client.say(asking(xid, exists("/")))
      expect(xids(client)).toEqual([xid])
      confirm()
    }
    expect(new Set(reported)).toEqual(new Set([sessionId]))
    expect(reported).toHaveLength(6)
  })

  it("ends after a third of the timeout, and answers then wait for the leader", () => {
    const { client, pass, confirm } = follower()
    pass(3999)
    client.say(asking(1, exists("/")))
    pass(1)
    client.say(asking(-2, { _tag: "ping" }))
    expect(xids(client)).toEqual([1])
    confirm()
    expect(xids(client)).toEqual([-2])
  })

  it("begins when the follower asks, so a late confirmation is worth nothing", () => {
    const { client, pass, confirm } = follower()
    pass(5000)
    client.say(asking(1, exists("/")))
    pass(4000)
    expect([confirm(), xids(client)]).toEqual([1, []])
    expect([confirm(), xids(client)]).toEqual([1, [1]])
  })

  it("is not renewed for an answer after two thirds of the timeout, when the client has given up", () => {
    const { client, pass, confirm } = follower()
    pass(5000)
    client.say(asking(1, exists("/")))
    const probes = [1, 2, 3].map(() => {
      pass(4000)
      return confirm()
    })
    expect([probes, xids(client)]).toEqual([[1, 1, 0], []])
  })

  it("lets an event pass for a third of the timeout after the last request, and then only after the next one", () => {
    const { client, pass, confirm, apply } = follower()
    pass(1500)
    for (const path of ["/a", "/b"]) client.say(asking(1, exists(path, true)))
    expect([xids(client), confirm()]).toEqual([[1, 1], 0])
    pass(3999)
    apply(7n, 1, created("/a"))
    expect([confirm(), xids(client)]).toEqual([1, [-1]])
    pass(1)
    apply(7n, 2, created("/b"))
    expect([confirm(), xids(client)]).toEqual([0, []])
    client.say(asking(-2, { _tag: "ping" }))
    expect([confirm(), xids(client)]).toEqual([1, [-1, -2]])
  })

  it("stops the reading of a connection while much of its output waits", () => {
    const { client, pass, confirm } = follower()
    pass(5000)
    let count = 0
    while (!client.isPaused()) client.say(asking((count += 1), exists("/")))
    confirm()
    expect([xids(client).length, client.isPaused()]).toEqual([count, false])
  })
})

describe("a leader", () => {
  const leader = () => {
    let asked = 0
    const failOver = { leaderServes: true, confirmLead: () => void (asked += 1), report: () => undefined }
    const server = alone({ mode: "leader", holds: true, failOver })
    const client = server.connect()
    client.say(connecting({ timeOut }))
    server.flush()
    return { ...server, client, sessionId: begun(client).sessionId, asked: () => asked }
  }
  const probe = { sessionId: probeSession, timeoutMs: 0 }

  it("answers a probe only after a confirmation that has begun later", () => {
    const { service, asked } = leader()
    const answers: number[] = []
    for (const learner of [2, 3, 4]) service.revalidate(learner, probe, () => void answers.push(learner))
    service.leadConfirmed()
    expect([answers, asked()]).toEqual([[2], 2])
    service.leadConfirmed()
    expect([answers, asked()]).toEqual([[2, 3, 4], 2])
  })

  it("answers no client whose session it has expired, although the end is not committed yet", () => {
    const { service, client, pass, flush } = leader()
    pass(2 * timeOut)
    client.say(asking(-2, { _tag: "ping" }))
    service.leadConfirmed()
    expect(xids(client)).toEqual([])
    flush()
    expect([xids(client), client.closed()]).toEqual([[], "session_expired"])
  })

  it("does not send a ping's answer as a follower that has overtaken a write while it led", () => {
    const { service, client, pass } = leader()
    pass(5000)
    client.say(asking(1, create("/a")))
    client.say(asking(-2, { _tag: "ping" }))
    service.suspend()
    service.serve("follower", 1)
    service.revalidated(probeSession, true)
    service.revalidated(probeSession, true)
    expect([xids(client), client.closed()]).toEqual([[], "server_stops_serving"])
  })

  it("refuses an unknown session without waiting for its proposals", () => {
    const { service, client } = leader()
    client.say(asking(1, create("/a")))
    expect(revalidate(service, 2, { sessionId: 7n, timeoutMs: timeOut })).toBe(false)
  })

  it("names its last proposal in the answer to a move, which an observer does not know", () => {
    const { service, client, sessionId, flush } = leader()
    client.say(asking(1, create("/a")))
    const zxids: Zxid[] = []
    service.revalidate(2, { sessionId, timeoutMs: timeOut }, (_, proposed) => void zxids.push(proposed))
    flush()
    // The session, the write, and the record of the move.
    expect(zxids).toEqual([{ epoch: 0, counter: 3 }])
  })

  it("confirms the move of a session when its record is committed, and closes the former connection at its next write", () => {
    const { service, client, sessionId, flush } = leader()
    const answers: boolean[] = []
    service.revalidate(2, { sessionId, timeoutMs: timeOut }, (isValid) => void answers.push(isValid))
    expect([answers, client.closed()]).toEqual([[], undefined])
    flush()
    client.say(asking(1, exists("/")))
    expect([answers, xids(client), client.closed()]).toEqual([[true], [1], undefined])
    client.say(asking(2, create("/a")))
    expect(client.closed()).toBe("session_moved")
    expect(revalidate(service, 2, { sessionId, timeoutMs: timeOut })).toBe(true)
  })
})

describe("the former connection of a session that has moved", () => {
  const moved = { _tag: "error", err: errorCode.sessionMoved } as const

  it("does not take the result of the new connection's write with the same xid", () => {
    const { client, apply, sessionId } = follower()
    client.say(asking(1, create("/a")))
    apply(sessionId, moveXid, moved)
    apply(sessionId, 1, created("/b"))
    expect([xids(client), client.closed()]).toEqual([[], "session_moved"])
  })

  it("is closed when its client has been silent for the timeout", () => {
    const { client, apply, sessionId, pass } = follower()
    apply(sessionId, moveXid, moved)
    pass(timeOut - 1)
    client.say(asking(-2, { _tag: "ping" }))
    pass(timeOut)
    expect(client.closed()).toBeUndefined()
    pass(1)
    expect(client.closed()).toBe("session_moved")
  })
})

describe("a follower that returns to the same leader", () => {
  const rejoin = ({ service }: ReturnType<typeof follower>): void => {
    service.suspend()
    service.serve("follower", 0)
  }

  it("renews no session of a silent client", () => {
    const server = follower()
    server.pass(1000)
    rejoin(server)
    expect([server.reported, server.service.takeTouched(), server.client.closed()]).toEqual([[], [], undefined])
  })

  it("takes no lease from a renewal that may be lost", () => {
    const server = follower()
    const { client, pass, apply, confirm } = server
    pass(1500)
    client.say(asking(1, exists("/a", true)))
    rejoin(server)
    confirm()
    pass(3000)
    apply(7n, 1, created("/a"))
    expect([confirm(), xids(client)]).toEqual([0, [1]])
  })

  it.each([
    [1500, [-2], undefined],
    [1501, [], "server_stops_serving"],
  ])("renews a session for an answer only soon after the request: %i ms", (passedMs, answers, closed) => {
    const server = follower()
    const { client, pass, confirm, reported } = server
    pass(5000)
    client.say(asking(-2, { _tag: "ping" }))
    pass(passedMs)
    server.revalidations.length = 0
    reported.length = 0
    rejoin(server)
    confirm()
    expect([xids(client), client.closed(), reported.length]).toEqual([answers, closed, answers.length])
  })

  it("ends a local session whose write the leader can still commit, and keeps an idle one", () => {
    const settings = { localSessions: true }
    const [writing, idle] = [follower({ settings }), follower({ settings })]
    writing.client.say(asking(1, create("/a")))
    for (const server of [writing, idle]) rejoin(server)
    const again = writing.connect()
    again.say(connecting({ sessionId: writing.sessionId }))
    writing.service.revalidated(writing.sessionId, false)
    expect([begun(again).timeOut, idle.client.closed()]).toEqual([0, undefined])
  })
})

describe("a follower that loses its leader", () => {
  it("repeats a write with the identities of its time", () => {
    const { service, client, forwarded } = follower()
    client.say(asking(1, create("/a")))
    client.say(asking(-4, { _tag: "auth", scheme: "digest", auth: new Uint8Array(1) }))
    client.say(asking(2, create("/b")))
    forwarded.length = 0
    service.suspend()
    service.serve("follower", 1)
    expect(forwarded.map(({ authinfo }) => authinfo?.map(({ scheme }) => scheme))).toEqual([["ip"], ["digest", "ip"]])
  })

  it.each([
    ["answers closeSession from the new history", 1, [1]],
    ["does not answer closeSession if it gives up its connections", 2, []],
  ])("%s", (_, epoch, answers) => {
    const { service, client, sessionId, apply } = follower()
    client.say(asking(1, { _tag: "closeSession" }))
    service.suspend()
    apply(sessionId, 1, { _tag: "closeSession", paths: null })
    expect([xids(client), client.closed()]).toEqual([[], undefined])
    service.serve("follower", epoch)
    expect([xids(client), client.closed()]).toEqual([answers, "client_closed_session"])
  })

  it("answers a write of a second connection that was accepted before the first one", () => {
    const { service, connect, sessionId, apply, confirm, sent } = follower({ settings: { localSessions: true } })
    const [second, first] = [connect(), connect()]
    first.say(connecting({ sessionId }))
    first.say(asking(1, create("/a")))
    sent()
    service.suspend()
    second.say(connecting({ sessionId }))
    service.serve("follower", 1)
    confirm()
    begun(second)
    second.say(asking(1, create("/b")))
    for (const [index, xid] of sent().entries()) apply(sessionId, xid, created(`/${index}`))
    expect([xids(second), service.status.outstanding()]).toEqual([[1], 0])
  })

  it("answers from the new history, repeats the other requests in order, and misses no event", () => {
    const { service, client, sessionId, apply, sent } = follower()
    const requests = [exists("/b", true), create("/a"), exists("/a"), create("/c"), { _tag: "sync", path: "/" } as const, create("/d")]
    for (const [index, request] of requests.entries()) client.say(asking(index + 1, request))
    expect([xids(client), sent()]).toEqual([[1], [2, 4, 5, 6]])
    service.suspend()
    apply(sessionId, 2, created("/a"))
    apply(7n, 1, created("/b"))
    expect([xids(client), client.isPaused()]).toEqual([[], true])
    service.serve("follower", 1)
    expect([xids(client), sent(), client.isPaused(), client.closed()]).toEqual([[2, 3, -1], [4, 5, 6], false, undefined])
  })

  it("does not repeat a write that the new history contains, if the answer to an earlier sync is lost", () => {
    const { service, client, sessionId, apply, sent } = follower()
    client.say(asking(1, { _tag: "sync", path: "/" }))
    client.say(asking(2, create("/a")))
    sent()
    service.suspend()
    apply(sessionId, 2, created("/a"))
    service.serve("follower", 1)
    expect([sent(), client.closed()]).toEqual([[], "server_stops_serving"])
  })

  it("orders the unanswered writes itself if it becomes the leader", () => {
    const { service, client, flush } = follower()
    client.say(asking(1, create("/a")))
    client.say(asking(2, { _tag: "sync", path: "/" }))
    service.suspend()
    service.serve("leader", 1)
    flush()
    expect(answered(client).map(({ xid, err }) => [xid, err])).toEqual([1, 2].map((xid) => [xid, errorCode.ok]))
  })

  type Follower = ReturnType<typeof follower>
  it.each<[string, (server: Follower) => void]>([
    ["its log is truncated", ({ service }) => service.treeReplaced()],
    ["an epoch lies in between", ({ service }) => service.serve("follower", 2)],
    ["it serves read-only clients", ({ service }) => service.serve("read-only", 0)],
    ["it stops", ({ service }) => service.stop()],
    ["the session has moved", ({ apply, sessionId }) => apply(sessionId, moveXid, { _tag: "error", err: errorCode.sessionMoved })],
    ["the former leader may still get a write", ({ service }) => service.serve("follower", 0)],
    [
      "it finds no leader within a tick",
      ({ service, pass }) => {
        pass(2000)
        service.releaseUnreported()
      },
    ],
  ])("closes the connection, without an answer from the uncommitted tree, if %s", (_, happens) => {
    const server = follower()
    const { service, client, sessionId, apply, sent } = server
    client.say(asking(1, create("/a")))
    client.say(asking(2, create("/b")))
    sent()
    service.suspend()
    apply(sessionId, 1, created("/a"))
    happens(server)
    expect([client.closed() !== undefined, xids(client), sent(), service.status.outstanding() <= 1]).toEqual([true, [], [], true])
  })

  it("closes its connections at once if that leader has not recorded moves", () => {
    const { service, client } = follower({ recordsMoves: false })
    service.suspend()
    expect(client.closed()).toBe("server_stops_serving")
  })

  it("closes its connections if it becomes a leader that serves no clients", () => {
    const { service, client } = follower({ leaderServes: false })
    service.suspend()
    service.serve("leader", 1)
    expect(client.closed()).toBe("server_stops_serving")
  })

  it("lets new connections wait for the next leader", () => {
    const { service, connect, forwarded, revalidations } = follower()
    service.suspend()
    const [fresh, returning] = [connect(), connect()]
    fresh.say(connecting())
    returning.say(connecting({ sessionId: 7n }))
    expect([forwarded, revalidations, fresh.closed()]).toEqual([[], [], undefined])
    service.serve("follower", 1)
    expect([forwarded.map(({ opcode }) => opcode), revalidations]).toEqual([[opCode.createSession], [probeSession, 7n]])
  })

  it("closes a connection whose session only the former leader has confirmed, without a quorum", () => {
    const { service, connect, sessionId } = follower()
    const returning = connect()
    returning.say(connecting({ sessionId }))
    service.revalidated(sessionId, true)
    service.suspend()
    service.serve("follower", 1)
    expect([returning.heard(), returning.closed()]).toEqual([[], "server_stops_serving"])
  })

  it("keeps a local session, but not one whose change to a global session is lost", () => {
    const settings = { localSessions: true, localSessionsUpgrade: true }
    const [local, upgrading] = [follower({ settings }), follower({ settings })]
    upgrading.client.say(asking(1, create("/a", 1)))
    for (const { service } of [local, upgrading]) {
      service.suspend()
      service.serve("follower", 1)
    }
    local.pass(5000)
    local.client.say(asking(1, exists("/")))
    expect([xids(local.client), upgrading.client.closed()]).toEqual([[1], "server_stops_serving"])
  })
})

/** Leases, and clients that stay connected during an election. The tests play the other server, and decide when each packet arrives. */
import { describe, expect, it } from "vitest"
import { zero, type Zxid } from "../../src/base/zxid.ts"
import { errorCode } from "../../src/request/error-code.ts"
import { opCode, type Request } from "../../src/request/request.ts"
import { isProbe, leaseSession, probeSession } from "../../src/service/extensions/leases/probing.ts"
import { moveXid } from "../../src/service/ordering/ordering.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { exemptXid } from "../../src/store/tree/session-key.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../src/store/tree/txn.ts"
import type { ForwardedRequest } from "../../src/wire/quorum-packet-data.ts"
import { alone, revalidate, type Talk } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const create = (path: string, flags = 0): Request => ({ _tag: "create", path, data: null, acl: openAcl, flags, ttl: -1n })
const created = (path: string): Txn => ({ _tag: "create", path, data: null, acl: openAcl, ephemeral: false, parentCVersion: -1 })
const exists = (path: string, watch = false): Request => ({ _tag: "exists", path, watch })
const xids = (talk: Talk): readonly number[] => answered(talk).map(({ xid }) => xid)

/** The sessions have a timeout of 12 s, so a lease lasts 4 s. */
const timeOut = 12_000

/** A follower in epoch 0 with one client. */
const follower = ({ recordsMoves = true, settings = {}, leaderServes = true, allRecordMoves = false, isLeftOut = false } = {}) => {
  const forwarded: ForwardedRequest[] = []
  const revalidations: bigint[] = []
  const reported: bigint[] = []
  const server = alone({
    mode: "follower",
    holds: true,
    settings,
    authentication: { authenticate: (scheme) => [{ scheme, id: "bob" }], sasl: undefined },
    leader: { forward: (request) => void forwarded.push(request), revalidate: ({ sessionId }) => void revalidations.push(sessionId) },
    failOver: {
      leaderServes,
      poll: () => undefined,
      allRecordMoves: () => allRecordMoves,
      isQuorumWith: () => false,
      isLeftOut: () => isLeftOut,
      lastNotice: () => zero,
      proposals: () => [],
      confirmLead: () => undefined,
      report: (all) => void reported.push(...all.map((one) => one.sessionId)),
    },
  })
  let zxid: Zxid = { epoch: 0, counter: 0 }
  const apply = (clientId: bigint, cxid: number, txn: Txn): void => {
    zxid = { epoch: 0, counter: zxid.counter + 1 }
    server.apply(encodeTxn({ header: { clientId, cxid, zxid, time: 0n }, txn, digest: null, rest: new Uint8Array() }))
  }
  /** Answers the probes that have arrived, and returns their number. */
  const confirm = (): number => {
    const probes = revalidations.splice(0).filter(isProbe)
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
  /** Lets time pass, in which the leader answers all probes or none. */
  const run = (ms: number, { isAnswered = true } = {}): void => {
    for (let leftMs = ms; leftMs > 0; leftMs -= 250) {
      server.pass(250)
      server.service.review()
      if (isAnswered) confirm()
    }
  }
  return { ...server, run, client, sessionId, apply, confirm, sent, forwarded, reported, revalidations }
}

const ping = asking(-2, { _tag: "ping" })

describe("the lease of a follower", () => {
  it("lets answers and events pass at once, also after a long silence of the client", () => {
    const { client, run, apply } = follower()
    client.say(asking(1, exists("/a", true)))
    run(timeOut - 250)
    apply(7n, 1, created("/a"))
    client.say(ping)
    expect(xids(client)).toEqual([1, -1, -2])
  })

  it("renews no session of a silent client", () => {
    const { run, reported, sessionId } = follower()
    run(timeOut)
    expect(reported).toEqual([sessionId])
  })

  it("covers a client for a third of its timeout after the probe was sent", () => {
    const { client, pass, confirm, service, run } = follower()
    pass(1000)
    service.review()
    pass(3999)
    confirm()
    client.say(asking(1, exists("/")))
    pass(1)
    client.say(ping)
    expect(xids(client)).toEqual([1])
    run(250)
    expect(xids(client)).toEqual([-2])
  })

  it("does not cover a client that was silent for its timeout", () => {
    const { client, run, confirm, revalidations } = follower()
    run(timeOut)
    client.say(ping)
    expect([xids(client), [...revalidations]]).toEqual([[], [probeSession]])
    confirm()
    expect(xids(client)).toEqual([-2])
  })

  it("does not cover a session that may have expired between two leases", () => {
    const { client, pass, service, confirm } = follower()
    for (const _ of [1, 2]) {
      pass(timeOut / 2)
      client.say(ping)
    }
    service.review()
    expect([confirm(), xids(client)]).toEqual([1, []])
    expect([confirm(), xids(client)]).toEqual([1, [-2, -2]])
  })

  it("is renewed by checks if the leader knows no other probes", () => {
    const { run, revalidations } = follower({ recordsMoves: false })
    run(750, { isAnswered: false })
    expect(revalidations).toEqual([probeSession])
  })

  it("stops the reading of a connection while much of its output waits", () => {
    const { client, pass, run } = follower()
    pass(5000)
    let count = 0
    while (!client.isPaused()) client.say(asking((count += 1), exists("/")))
    run(250)
    expect([xids(client).length, client.isPaused()]).toEqual([count, false])
  })
})

describe("a follower without answers to its probes", () => {
  it.each(["role", "hold"])("refuses new clients after a tick, and keeps the others for 60 %% of their timeout, in a %s", (phase) => {
    const { client, run, service, connect } = follower()
    if (phase === "hold") service.suspend()
    const after = (ms: number) => {
      run(ms, { isAnswered: false })
      return [connect().closed(), client.closed()]
    }
    expect([1750, 250, 5000, 250].map(after)).toEqual([
      [undefined, undefined],
      ["not_served", undefined],
      ["not_served", undefined],
      ["not_served", "leader_silent"],
    ])
    expect(service.isHolding()).toBe(false)
  })

  it.each([
    [[], undefined],
    [[true], "leader_silent"],
    [[true, false], "leader_silent"],
  ])("keeps its clients while commits arrive, unless it was cut off since its lease: %j", (signals, closed) => {
    const { client, run, service, apply } = follower()
    run(250)
    for (const isCutOff of signals) service.cutOff(isCutOff)
    for (let xid = 1; xid <= 10; xid += 1) {
      apply(7n, xid, created(`/${xid}`))
      run(1000, { isAnswered: false })
    }
    expect(client.closed()).toBe(closed)
  })

  it("keeps its clients after a pause of its own process", () => {
    const { client, pass, run } = follower()
    pass(10_000)
    run(1000, { isAnswered: false })
    expect(client.closed()).toBeUndefined()
  })
})

describe("a leader", () => {
  /** A leader of many voters. Only server `partner` is a quorum together with it. */
  const leader = (partner = 0) => {
    let asked = 0
    const synced: number[] = []
    const polls: number[] = []
    const failOver = {
      leaderServes: true,
      isQuorumWith: (server: number) => server === partner,
      isLeftOut: () => false,
      lastNotice: () => zero,
      proposals: () => [],
      confirmLead: () => void (asked += 1),
      report: () => undefined,
      poll: (learner: number) => void polls.push(learner),
      allRecordMoves: () => true,
    }
    const server = alone({ mode: "leader", holds: true, failOver, leading: { answerSync: (learner) => void synced.push(learner) } })
    for (; asked > 0; asked -= 1) server.service.leadConfirmed()
    const client = server.connect()
    client.say(connecting({ timeOut }))
    server.flush()
    const sync = (learner: number): void =>
      server.service.forwarded(learner, { sessionId: 7n, cxid: 1, opcode: opCode.sync, request: new Uint8Array(4), authinfo: null })
    return { ...server, failOver, sync, synced, client, polls, sessionId: begun(client).sessionId, asked: () => asked }
  }
  const probe = { sessionId: probeSession, timeoutMs: 0 }

  /** A leader at whose last tick the timeout of a session was over. Server 2 has had this session, and has just got a lease. */
  const withDueSession = () => {
    const server = leader()
    const { service, sessionId, pass, flush, tree } = server
    const report = (): void => service.touched(2, [{ sessionId, timeoutMs: timeOut }])
    const lease = (process: number) => revalidate(service, 2, { sessionId: leaseSession, timeoutMs: process })
    report()
    pass(timeOut)
    lease(77)
    pass(2000)
    const isOpen = (): boolean => {
      flush()
      return tree.sessions.has(sessionId)
    }
    return { ...server, report, lease, isOpen }
  }

  it.each([false, true])("polls the server of a session before it expires the session; reported: %s", (isReported) => {
    const { service, polls, report, isOpen } = withDueSession()
    expect([polls, isOpen()]).toEqual([[2], true])
    if (isReported) report()
    service.polled(2)
    expect(isOpen()).toBe(isReported)
  })

  it("keeps a session for a timeout after the last probe of the process that has had it", () => {
    const { service, lease, pass, isOpen } = withDueSession()
    service.learnerLeft(2)
    lease(78)
    pass(timeOut - 2001)
    service.polled(2)
    expect(isOpen()).toBe(true)
    pass(1)
    expect(isOpen()).toBe(false)
  })

  it("grants leases while an expiry waits for the disks, but answers no check", () => {
    const { service, pass } = leader()
    pass(2 * timeOut)
    const answers: bigint[] = []
    for (const sessionId of [probeSession, leaseSession]) {
      service.revalidate(2, { sessionId, timeoutMs: 77 }, () => void answers.push(sessionId))
      service.leadConfirmed()
    }
    expect(answers).toEqual([leaseSession])
  })

  it.each(["leadConfirmed", "flush"])("answers a sync only when it knows that it leads: %s", (sign) => {
    const { service, client, flush } = leader()
    client.say(asking(1, { _tag: "sync", path: "/" }))
    client.say(asking(2, exists("/a")))
    client.say(asking(3, create("/a")))
    expect(xids(client)).toEqual([])
    if (sign === "flush") flush()
    else service.leadConfirmed()
    expect(answered(client).slice(0, 2)).toMatchObject([{ xid: 1 }, { xid: 2, err: errorCode.noNode }])
  })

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

  it("keeps its clients when it is deposed", () => {
    const { service, client, pass } = leader()
    pass(5000)
    client.say(asking(1, create("/a")))
    client.say(asking(-2, { _tag: "ping" }))
    service.suspend()
    service.serve("follower", 1)
    service.revalidated(leaseSession, true)
    expect([xids(client), client.closed()]).toEqual([[-2], undefined])
  })

  it("refuses an unknown session after a confirmation, without waiting for its proposals", () => {
    const { service, client } = leader()
    client.say(asking(1, create("/a")))
    const answers: boolean[] = []
    service.revalidate(2, { sessionId: 7n, timeoutMs: timeOut }, (isValid) => void answers.push(isValid))
    expect(answers).toEqual([])
    service.leadConfirmed()
    expect(answers).toEqual([false])
  })

  it("does not refuse a session whose end it could not propose, because it hands over", () => {
    const { tree, sessionId, failOver } = leader(2)
    const { service, pass } = alone({ mode: "leader", tree, failOver, leading: { propose: () => undefined } })
    pass(2 * timeOut)
    expect(revalidate(service, 2, { sessionId, timeoutMs: timeOut })).toBeUndefined()
  })

  it("refuses an expired session when its end is committed", () => {
    const { service, sessionId, pass, flush } = leader(2)
    pass(2 * timeOut)
    const answers: boolean[] = []
    service.revalidate(2, { sessionId, timeoutMs: timeOut }, (isValid) => void answers.push(isValid))
    expect(answers).toEqual([])
    flush()
    expect(answers).toEqual([false])
  })

  it("answers the syncs of learners after a later confirmation, which they share", () => {
    const { service, sync, synced, asked } = leader()
    for (const learner of [2, 3, 4, 2]) sync(learner)
    expect(synced).toEqual([])
    service.leadConfirmed()
    expect(synced).toEqual([2])
    service.leadConfirmed()
    expect([synced, asked()]).toEqual([[2, 3, 4, 2], 2])
  })

  it("needs no confirmation for a follower that completes its quorum", () => {
    const { sync, synced, asked } = leader(2)
    sync(2)
    expect([synced, asked()]).toEqual([[2], 0])
  })

  it("answers a sync once, before the commit of a later proposal, but not for that of an earlier one", () => {
    const { service, client, sync, synced, flush } = leader()
    client.say(asking(1, create("/a")))
    sync(2)
    flush()
    expect(synced).toEqual([])
    client.say(asking(2, create("/b")))
    service.committing({ epoch: 0, counter: 3 })
    expect(synced).toEqual([2])
    flush()
    sync(3)
    service.leadConfirmed()
    expect(synced).toEqual([2])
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

describe("a follower gives up a client", () => {
  it.each([true, false])("soon after a reset only if the others still serve: %s", (isLeftOut) => {
    const { service, client, run } = follower({ isLeftOut })
    service.suspend()
    run(1250)
    expect(client.closed()).toBeUndefined()
    run(250)
    expect(client.closed()).toBe(isLeftOut ? "leader_silent" : undefined)
  })

  it("whose answer has waited for a lease for half of its timeout, although commits arrive", () => {
    const { client, run, apply } = follower()
    const lag = (seconds: number): void => {
      for (let left = seconds; left > 0; left -= 1) {
        apply(7n, 1, { _tag: "error", err: errorCode.noNode })
        run(1000, { isAnswered: false })
      }
    }
    lag(4)
    client.say(ping)
    lag(5)
    expect(client.closed()).toBeUndefined()
    lag(1)
    expect([xids(client), client.closed()]).toEqual([[], "leader_silent"])
  })

  it.each([
    [10, 9],
    [100_000, 2],
  ])("whose write of %i bytes was lost %i times", (bytes, times) => {
    const { service, client, sent } = follower({ allRecordMoves: true })
    client.say(asking(1, { _tag: "setData", path: "/", data: new Uint8Array(bytes), version: -1 }))
    for (let epoch = 1; epoch < 20; epoch += 1) {
      service.suspend()
      service.serve("follower", epoch)
    }
    expect([sent().length, client.closed()]).toEqual([times, "repeated_too_often"])
  })
})

describe("values that servers use among each other", () => {
  it.each<Txn>([created("/a"), { _tag: "error", err: errorCode.nodeExists }])("are ordinary xids of a client: $_tag", (txn) => {
    const { client, apply, sessionId, sent } = follower()
    client.say(asking(moveXid, create("/a")))
    apply(sessionId, moveXid, txn)
    client.say(asking(moveXid + 1, create("/b")))
    expect([xids(client), sent(), client.closed()]).toEqual([[moveXid], [moveXid, moveXid + 1], undefined])
  })

  it.each([probeSession, leaseSession, probeSession + 0x1_0000n])("are expired sessions for a client: %s", (sessionId) => {
    const { connect, revalidations } = follower()
    const client = connect()
    client.say(connecting({ timeOut, sessionId }))
    expect([begun(client).timeOut, revalidations]).toEqual([0, []])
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
    server.run(1000)
    server.reported.length = 0
    rejoin(server)
    expect([server.reported, server.service.takeTouched(), server.client.closed()]).toEqual([[], [], undefined])
  })

  it("repeats a report that may be lost", () => {
    const server = follower()
    server.run(1000)
    server.client.say(ping)
    server.service.takeTouched()
    server.reported.length = 0
    rejoin(server)
    expect(server.reported).toEqual([server.sessionId])
  })

  it.each([false, true])("repeats only the writes that are not committed before a sync; local session: %s", (localSessions) => {
    const server = follower({ settings: { localSessions } })
    const { client, sent, forwarded, apply, sessionId, service } = server
    client.say(asking(1, create("/a")))
    client.say(asking(2, create("/b")))
    sent()
    rejoin(server)
    expect([forwarded.splice(0).map(({ opcode }) => opcode), client.isPaused()]).toEqual([[opCode.sync], true])
    apply(sessionId, 1, created("/a"))
    service.synced()
    expect([xids(client), sent(), client.isPaused()]).toEqual([[1], [2], false])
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
    client.say(asking(2, exists("/a")))
    client.say(asking(3, create("/a")))
    sent()
    service.suspend()
    apply(sessionId, 3, created("/a"))
    service.serve("follower", 1)
    expect([sent(), answered(client).map(({ err }) => err)]).toEqual([[], [errorCode.ok, errorCode.noNode, errorCode.ok]])
  })

  it("keeps its clients through several elections if all voters record moves", () => {
    const { service, client, sent } = follower({ allRecordMoves: true })
    client.say(asking(1, create("/a")))
    for (const epoch of [2, 5]) {
      service.suspend()
      service.serve("follower", epoch)
    }
    expect([sent(), client.closed()]).toEqual([[1, 1, 1], undefined])
  })

  it("orders the unanswered writes itself if it becomes the leader", () => {
    const { service, client, flush } = follower()
    client.say(asking(1, create("/a")))
    client.say(asking(2, { _tag: "sync", path: "/" }))
    service.suspend()
    service.serve("leader", 1)
    flush()
    for (const _ of ["probe", "sync"]) service.leadConfirmed()
    expect(answered(client).map(({ xid, err }) => [xid, err])).toEqual([1, 2].map((xid) => [xid, errorCode.ok]))
  })

  type Follower = ReturnType<typeof follower>
  it.each<[string, (server: Follower) => void]>([
    ["its tree is replaced", ({ service }) => service.treeReplaced()],
    ["an epoch lies in between", ({ service }) => service.serve("follower", 2)],
    ["it serves read-only clients", ({ service }) => service.serve("read-only", 0)],
    ["it stops", ({ service }) => service.stop()],
    ["the session has moved", ({ apply, sessionId }) => apply(sessionId, moveXid, { _tag: "error", err: errorCode.sessionMoved })],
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
    expect([forwarded.map(({ opcode }) => opcode), revalidations]).toEqual([
      [opCode.createSession],
      [leaseSession, probeSession, 7n, probeSession],
    ])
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

  it("keeps a local session, and repeats its lost change to a global session", () => {
    const settings = { localSessions: true, localSessionsUpgrade: true }
    const [local, upgrading] = [follower({ settings }), follower({ settings })]
    upgrading.client.say(asking(1, create("/a", 1)))
    for (const { service } of [local, upgrading]) {
      service.suspend()
      service.serve("follower", 1)
    }
    local.pass(5000)
    local.client.say(asking(1, exists("/")))
    expect([xids(local.client), upgrading.sent()]).toEqual([[1], [exemptXid, 1, exemptXid, 1]])
  })
})

/** Clients of a learner that has lost contact with its leader must leave while they can still keep their sessions. */
import { expect, it } from "vitest"
import { zero } from "../../src/base/zxid.ts"
import type { Request } from "../../src/request/request.ts"
import type { Mode } from "../../src/service/role.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { alone } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const write: Request = { _tag: "delete", path: "/missing", version: -1 }
const ping = asking(-2, { _tag: "ping" })

/** A server with a client for each of these session timeouts. */
const serving = (mode: Mode, ...timeouts: readonly number[]) => {
  const forwarded: bigint[] = []
  const server = alone({
    mode,
    holds: true,
    leader: { forward: ({ sessionId }) => void forwarded.push(sessionId), revalidate: () => undefined },
  })
  let counter = 0
  const commit = (clientId: bigint, cxid: number, txn: Parameters<typeof encodeTxn>[0]["txn"]): void => {
    counter += 1
    server.apply(encodeTxn({ header: { clientId, cxid, zxid: { ...zero, counter }, time: 0n }, txn, digest: null, rest: new Uint8Array() }))
  }
  const clients = timeouts.map((timeOut) => {
    const talk = server.connect()
    talk.say(connecting({ timeOut }))
    if (mode === "follower" || mode === "observer") commit(forwarded.at(-1)!, 0, { _tag: "createSession", timeOut })
    else server.flush()
    return { ...talk, session: begun(talk).sessionId }
  })
  return { ...server, clients, commit }
}

it.each(["follower", "observer"] as const)("a %s answers a ping only after the write before it", (mode) => {
  const { clients, commit, service } = serving(mode, 4000)
  const client = clients[0]!
  client.say(ping)
  expect(answered(client)).toMatchObject([{ xid: -2 }])
  for (const frame of [asking(1, write), ping]) client.say(frame)
  expect(answered(client)).toEqual([])
  commit(client.session, 1, { _tag: "error", err: -101 })
  expect(answered(client)).toMatchObject([{ xid: 1 }, { xid: -2, err: 0 }])
  expect(service.status.outstanding()).toBe(0)
})

it.each(["leader", "standalone"] as const)(
  "a %s server answers pings while a write waits, because it renews the session itself",
  (mode) => {
    const client = serving(mode, 4000).clients[0]!
    for (const frame of [asking(1, write), ping]) client.say(frame)
    expect(answered(client)).toMatchObject([{ xid: -2 }])
  },
)

it("a learner without leases disconnects each client before its session can expire unnoticed", () => {
  const { clients, service, pass } = serving("follower", 4000, 10_000, 30_000)
  const closedAfter = (ms: number) => {
    pass(ms)
    service.review()
    return clients.map(({ closed }) => closed())
  }
  expect(closedAfter(2600)).toEqual([undefined, undefined, undefined])
  service.takeTouched()
  expect(closedAfter(2600)).toEqual([undefined, undefined, undefined])
  expect(closedAfter(100)).toEqual(["leader_silent", undefined, undefined])
  expect(closedAfter(5300)).toEqual(["leader_silent", undefined, undefined])
  expect(closedAfter(100)).toEqual(["leader_silent", "leader_silent", undefined])
})

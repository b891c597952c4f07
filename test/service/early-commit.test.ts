/** A leader's service chooses the moments of notices, and lets its clients wait for the commits that only a follower may know. */
import { expect, it } from "vitest"
import { opCode } from "../../src/request/request.ts"
import { emptyWrite } from "../../src/server/replication/client-traffic.ts"
import { leader } from "./noticing-leader.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

it("sends no notice for a write of its own client", () => {
  const { client, log } = leader()
  client.say(asking(1, { _tag: "setData", path: "/", data: null, version: -1 }))
  expect(log()).toBe(false)
})

/** Lets each commit follow the leader's flush after this time, and returns the number of notices. */
const noticesIn = ({ forward, log, pass, flush }: ReturnType<typeof leader>, writes: number, waitMs: number): number =>
  Array.from({ length: writes }, () => {
    forward()
    const isAnnounced = log()
    pass(waitMs)
    flush()
    return isAnnounced
  }).filter(Boolean).length

it.each([
  ["fast links and disks", 0.1, 0.1, 0, "fast network"],
  ["fast links, and slow disks of the followers", 0.1, 200, 0, "fast network"],
  ["slow links", 2, 2, 20, undefined],
  ["slow links, and disks of the followers that add less", 30, 55, 20, undefined],
  ["slow links, and disks of the followers that add more", 30, 65, 1, "slow disks"],
  ["slow links, and a slower disk of the leader", 2, 0.1, 1, "slow disks"],
])("sends notices only if the links cause the wait: %s", (_, roundTripMs, waitMs, notices, timing) => {
  const server = leader({}, roundTripMs)
  expect([noticesIn(server, 20, waitMs), server.service.earlyCommits().timing]).toEqual([notices, timing])
})

it("follows the speed of the disks, but not single outliers", () => {
  const server = leader()
  const phases = [
    [20, 2],
    [3, 200],
    [20, 2],
    [20, 200],
    [20, 2],
  ] as const
  expect(phases.map(([writes, waitMs]) => noticesIn(server, writes, waitMs))).toEqual([20, 3, 20, 8, 11])
})

it("follows the speed of the links, but not single outliers", () => {
  const { service, pass, confirm } = leader({}, 0.1)
  const timingAfter = (roundTripMs: number) => {
    pass(1000)
    service.review()
    pass(roundTripMs)
    confirm()
    return service.earlyCommits().timing ?? "notices"
  }
  const fast = "fast network"
  expect([30, 30, 30, 30, 0.1].map(timingAfter)).toEqual([fast, fast, fast, "notices", fast])
})

it.each(["sync", "move"])("sends no notice while the answer to a follower's %s waits", (kind) => {
  const { service, forward, log, session } = leader()
  forward()
  if (kind === "sync") service.forwarded(2, { ...emptyWrite(2), opcode: opCode.sync })
  else service.revalidate(2, { sessionId: session.sessionId, timeoutMs: 12_000 }, () => undefined)
  expect(log()).toBe(false)
})

it("answers a sync at once before a notice, and otherwise after the commit", () => {
  const { client, forward, log, flush } = leader()
  const xids = () => answered(client).map(({ xid }) => xid)
  forward()
  client.say(asking(1, { _tag: "sync", path: "/" }))
  log()
  client.say(asking(2, { _tag: "sync", path: "/" }))
  expect(xids()).toEqual([1])
  flush()
  expect(xids()).toEqual([2])
})

it("lets a client wait that has seen an early commit, and refuses one that is further ahead", () => {
  const { connect, forward, log, flush, next } = leader()
  forward()
  log()
  const [near, far] = [connect(), connect()]
  near.say(connecting({ timeOut: 12_000, lastZxidSeen: next() }))
  far.say(connecting({ timeOut: 12_000, lastZxidSeen: { ...next(), counter: 99 } }))
  expect([near.closed(), near.heard(), far.closed()]).toEqual([undefined, [], "client_zxid_ahead"])
  for (const _ of [1, 2]) flush()
  expect(begun(near).timeOut).toBe(12_000)
})

it("answers many syncs after one notice, also those of closed connections", () => {
  const { open, client, forward, log, flush } = leader()
  const other = open()
  forward()
  log()
  for (const xid of [1, 2, 3]) for (const one of [other, client]) one.say(asking(xid, { _tag: "sync", path: "/" }))
  other.leave()
  expect(answered(client)).toEqual([])
  flush()
  expect(answered(client).map(({ xid }) => xid)).toEqual([1, 2, 3])
})

/** The counting behind `zoocheck top`. */
import fc from "fast-check"
import { expect, it } from "vitest"
import type { Request } from "../../src/request/request.ts"
import { mergedPaths, totalOf } from "../../src/service/statistics/load.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { writeInt } from "../../src/wire/jute-writer.ts"
import { alone, type AloneOptions } from "./alone.ts"
import { asking, connecting, frame } from "./talking.ts"

const create = (path: string, bytes = 0) => ({
  _tag: "create" as const,
  path,
  data: new Uint8Array(bytes),
  acl: openAcl,
  flags: 0,
  ttl: -1n,
})
const read = (path: string, watch = false): Request => ({ _tag: "getData", path, watch })

/** A server with the node /big, and a function that opens sessions. `bytes` adds up what a session sends and receives. */
const started = (options?: AloneOptions) => {
  const server = alone(options)
  const open = (...identities: readonly { readonly scheme: string; readonly id: string }[]) => {
    const talk = server.connect(identities)
    talk.say(connecting())
    server.flush()
    talk.heard()
    let [xid, sent] = [0, 0]
    const ask = (request: Request): void => {
      const bytes = asking((xid += 1), request)
      sent += bytes.length
      talk.say(bytes)
    }
    return { talk, ask, bytes: () => talk.heard().reduce((sum, { length }) => sum + length, sent) }
  }
  open().ask(create("/big", 5000))
  server.flush()
  return { ...server, open }
}

it("counts the requests and bytes of each session and path, only while it is asked to", () => {
  const { service, open } = started()
  const [reader, writer] = [open({ scheme: "ip", id: "10.0.0.1" }, { scheme: "digest", id: "shop:c2VjcmV0" }), open()]
  const finish = service.countLoad()
  for (let count = 0; count < 3; count += 1) reader.ask(read("/big"))
  writer.ask({ _tag: "multi", operations: [create("/müller", 700), create("/second")] })
  const [readBytes, writtenBytes] = [reader.bytes(), writer.bytes()]
  const { sessions, paths } = finish()
  reader.ask(read("/big"))
  expect(paths).toEqual([
    { path: "/big", requests: 3, bytes: readBytes, ms: 0 },
    { path: "/müller", requests: 1, bytes: writtenBytes, ms: 0 },
  ])
  expect(sessions).toMatchObject([
    { session: expect.stringMatching(/^0x1/), identity: "digest:shop", path: "/big", requests: 3, bytes: readBytes },
    { identity: "", path: "/müller", requests: 1 },
  ])
  expect(service.countLoad()()).toEqual({ sessions: [], paths: [] })
})

it("counts a read that has waited behind a write for its own path, and events for the path that has changed", () => {
  const { service, open, flush } = started({ holds: true })
  const [client, watcher] = [open(), open()]
  watcher.ask({ _tag: "exists", path: "/new", watch: true })
  watcher.talk.heard()
  const finish = service.countLoad()
  client.ask(create("/new"))
  client.ask(read("/big"))
  flush()
  const [created, answer] = client.talk.heard().map(({ length }) => length)
  const [event] = watcher.talk.heard().map(({ length }) => length)
  expect(finish().paths.map(({ path, bytes }) => [path, bytes])).toEqual([
    ["/new", asking(1, create("/new")).length + (created ?? 0) + (event ?? 0)],
    ["/big", asking(2, read("/big")).length + (answer ?? 0)],
  ])
})

it("counts the time of a request for its session", () => {
  const slow = started({ authentication: { authenticate: () => (slow.pass(7), []), sasl: undefined } })
  const [waiting, quick] = [slow.open(), slow.open()]
  const finish = slow.service.countLoad()
  waiting.ask({ _tag: "auth", scheme: "digest", auth: new Uint8Array(1) })
  slow.pass(100)
  quick.ask(read("/big"))
  expect(finish().sessions.map(({ ms }) => ms)).toEqual([7, 0])
})

it("shows a crowd of sessions, and more paths than it keeps, as one line each", () => {
  const { service, open } = started()
  const crowd = Array.from({ length: 100 }, () => open({ scheme: "sasl", id: "worker" }))
  const lock = "x".repeat(5000)
  const finish = service.countLoad()
  for (let round = 0; round < 110; round += 1) for (const [index, { ask }] of crowd.entries()) ask(read(`/jobs/${round}-${index}/${lock}`))
  const { sessions, paths } = finish()
  expect(paths).toMatchObject([{ path: "/jobs/*", requests: 11_000 }])
  expect(sessions).toMatchObject([{ session: null, identity: "sasl:worker", count: 100, requests: 11_000 }])
})

it("estimates a flood of small requests, and counts the few large ones beside it exactly", () => {
  const { service, open } = started()
  const [flood, rare] = [open(), open()]
  const finish = service.countLoad()
  for (let round = 0; round < 16_000; round += 1) {
    for (const path of ["/a", "/b", "/b", "/b"]) flood.ask(read(path))
    if (round % 100 === 0) rare.ask(read("/big"))
  }
  const requests = Object.fromEntries(finish().paths.map((line) => [line.path, line.requests]))
  expect(requests).toEqual({ "/a": expect.closeTo(16_000, -3.5), "/b": expect.closeTo(48_000, -3.5), "/big": 160 })
})

it("keeps no long or deep path, and survives malformed requests", () => {
  const { service, open } = started()
  const { ask, talk } = open()
  const finish = service.countLoad()
  for (const path of [`/long/${"x".repeat(100_000)}`, "/d".repeat(1000), "no slash"]) ask(read(path))
  for (const length of [2 ** 31 - 1, -1]) talk.say(frame((writer) => [9, 4, length].forEach((value) => writeInt(writer, value))))
  expect(Object.fromEntries(finish().paths.map(({ path, requests }) => [path, requests]))).toEqual({
    "/long/*": 1,
    [`${"/d".repeat(8)}/*`]: 1,
    "": 3,
  })
})

it("merges paths without changing the sums, and keeps each one with a large share", () => {
  const path = fc
    .array(fc.constantFrom("a", "b", "c", "d", "*", ""), { maxLength: 5 })
    .map((names) => names.map((name) => `/${name}`).join(""))
  const amount = fc.oneof({ arbitrary: fc.nat(3), weight: 30 }, fc.nat(1000))
  const lines = fc.array(fc.record({ path, requests: amount, bytes: amount, ms: amount }), { maxLength: 500, size: "max" })
  const property = fc.property(lines, (given) => {
    const [merged, total] = [mergedPaths(given), totalOf(given)]
    const names = merged.map((line) => line.path)
    expect(totalOf(merged)).toEqual(total)
    expect(new Set(names).size).toBe(names.length)
    expect(names.length).toBeLessThanOrEqual(151)
    expect(names).toEqual(expect.arrayContaining(given.filter(({ bytes }) => 10 * bytes > total.bytes).map((line) => line.path)))
  })
  fc.assert(property)
})

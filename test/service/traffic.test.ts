import { expect, it } from "vitest"
import type { Request } from "../../src/request/request.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { alone } from "./alone.ts"
import { asking, connecting } from "./talking.ts"

const create = (path: string, text: string) => ({
  _tag: "create" as const,
  path,
  data: Buffer.from(text),
  acl: openAcl,
  flags: 0,
  ttl: -1n,
})

it("adds up the sizes of reads and changes for each child of the root", () => {
  const { connect, service } = alone()
  const client = connect([])
  client.say(connecting())
  const requests: readonly Request[] = [
    create("/app", ""),
    create("/app/a", "12345"),
    { _tag: "multi", operations: [create("/other", "12"), { _tag: "delete", path: "/app/a", version: -1 }] },
    { _tag: "multi", operations: [create("/lost", "12"), { _tag: "delete", path: "/none", version: -1 }] },
    { _tag: "getData", path: "/other", watch: false },
    { _tag: "getData", path: "/other", watch: false },
    { _tag: "multiRead", operations: [{ _tag: "getData", path: "/app", watch: false }] },
    { _tag: "exists", path: "/", watch: false },
    { _tag: "exists", path: "/missing", watch: false },
  ]
  for (const [index, request] of requests.entries()) client.say(asking(index, request))
  const { readTraffic, writeTraffic } = service.status.counters
  const sizes = ({ byName }: typeof readTraffic) =>
    Array.from(
      byName,
      ([
        name,
        {
          sizes: { count, total },
        },
      ]) => [name, count, total],
    )
  expect(sizes(writeTraffic)).toEqual([
    ["app", 3, "/app".length + "/app/a".length + 5 + "/app/a".length],
    ["other", 1, "/other".length + 2],
  ])
  const stat = 68
  expect(sizes(readTraffic)).toEqual([
    ["other", 2, 2 * ("/other".length + 4 + 2 + stat)],
    ["app", 1, "/app".length + 4 + stat],
  ])
})

it("distinguishes children whose names have the same hash, and counts the first thousand", () => {
  const { connect, service } = alone()
  const client = connect([])
  client.say(connecting())
  const names = Array.from({ length: 1100 }, (_, index) => `n${index}`)
  for (const name of names) client.say(asking(1, create(`/${name}`, "")))
  for (const name of names) client.say(asking(1, create(`/${name}/a`, "")))
  const counts = Array.from(service.status.counters.writeTraffic.byName, ([name, { sizes }]) => [name, sizes.count, sizes.total])
  expect(counts).toEqual(names.slice(0, 1000).map((name) => [name, 2, `/${name}`.length + `/${name}/a`.length]))
})

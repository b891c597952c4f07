/** The metrics by child of the root show no sizes that the client port hides. */
import { expect, it } from "vitest"
import type { Request } from "../../../src/request/request.ts"
import { callersOf, type MayRead } from "../../../src/server/administration/callers.ts"
import { monitorEntries } from "../../../src/server/administration/measurements.ts"
import { type Acl, openAcl } from "../../../src/store/tree/acl.ts"
import { alone } from "../../service/alone.ts"
import { answered, asking, begun, connecting } from "../../service/talking.ts"
import { standIn } from "./stand-in.ts"

const readBy = (id: string): readonly Acl[] => [
  { perms: 30, scheme: "world", id: "anyone" },
  { perms: 1, scheme: "ip", id },
]
const create = (path: string, acl = openAcl, data = "") =>
  ({ _tag: "create", path, data: Buffer.from(data), acl, flags: 0, ttl: -1n }) as const
const remove = (path: string) => ({ _tag: "delete", path, version: -1 }) as const
const owner = "192.0.2.1"

/** Sends the requests, and returns a function that reads the metrics of /app: as the caller at an address, or as an operator. */
const after = (...requests: readonly Request[]) => {
  const { connect, service, tree } = alone()
  const client = connect([{ scheme: "ip", id: owner }])
  client.say(connecting())
  begun(client)
  for (const request of requests) client.say(asking(1, request))
  expect(answered(client).map(({ err }) => err)).toEqual(requests.map(() => 0))
  const plain = standIn({})
  const status = { ...plain, service: service.status, replica: () => ({ ...plain.replica(), tree }) }
  return (kind: "read" | "write", id?: string) => {
    const mayRead: MayRead = id === undefined ? () => true : callersOf(status).clientReadRights([{ scheme: "ip", id }])
    const values = new Map(monitorEntries(status, mayRead))
    return ["cnt", "min", "max", "sum"].map((part) => values.get(`${part}_app_${kind}_per_namespace`))
  }
}

it("omits the traffic of private nodes below a readable one", () => {
  const read = { _tag: "getData", path: "/app/key", watch: false } as const
  const check = { _tag: "check", path: "/app", version: -1 } as const
  const operations = [check, create("/app/key", readBy(owner), "secret"), create("/app/a")]
  const sizes = after(create("/app"), { _tag: "multi", operations }, read, { _tag: "multiRead", operations: [read] })
  expect([sizes("write", "192.0.2.2"), sizes("read", "192.0.2.2")]).toEqual([
    [2, 4, 6, 10],
    [0, 0, 0, 0],
  ])
  expect([sizes("write", owner), sizes("read", owner)]).toEqual([
    [3, 4, 14, 24],
    [2, 86, 86, 172],
  ])
})

it("omits the traffic of deleted private nodes with the same name", () => {
  const rounds = Array.from({ length: 10 }, () => [create("/app", readBy(owner), "secret"), remove("/app")])
  const sizes = after(...rounds.flat(), create("/app"))
  expect(sizes("write", "192.0.2.2")).toEqual([1, 4, 4, 4])
  expect(sizes("write", owner)).toEqual([21, 4, 10, 144])
})

it("keeps only a few small ACLs, and shows the traffic under the others to operators", () => {
  const large = Array.from({ length: 9 }, (_, at) => ({ perms: 1, scheme: "ip", id: `192.0.2.0/${at + 1}` }))
  const lists = large.map(({ id }) => readBy(id))
  const sizes = after(create("/app"), ...[large, ...lists].map((acl, at) => create(`/app/${at}`, acl)))
  expect([sizes("write", owner)[0], sizes("write")[0]]).toEqual([4, 11])
})

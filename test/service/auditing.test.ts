/** The lines are those of ZooKeeper 3.9.4 for the same requests. */
import { expect, it } from "vitest"
import type { Operation, Request } from "../../src/request/request.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { alone } from "./alone.ts"
import { asking, begun, connecting } from "./talking.ts"

const create = (path: string, flags = 0): Operation => ({ _tag: "create", path, data: null, acl: openAcl, flags, ttl: -1n })
const withTtl = (path: string): Operation => ({ _tag: "createTTL", path, data: null, acl: openAcl, flags: 5, ttl: 1000n })
const set = (path: string, version = -1): Operation => ({ _tag: "setData", path, data: null, version })
const remove = (path: string): Operation => ({ _tag: "delete", path, version: -1 })
const acl = [...openAcl, { perms: 17, scheme: "digest", id: "bob:x" }]

const requests: readonly (readonly [Request | Operation, readonly string[]])[] = [
  [create("/a"), ["operation=create znode=/a znode_type=persistent result=success"]],
  [create("/a"), ["operation=create znode=/a znode_type=persistent result=failure"]],
  [create("/a/s-", 2), ["operation=create znode=/a/s-0000000000 znode_type=persistent_sequential result=success"]],
  [create("/e", 1), ["operation=create znode=/e znode_type=ephemeral result=success"]],
  [set("/a"), ["operation=setData znode=/a result=success"]],
  [set("/a", 77), ["operation=setData znode=/a result=failure"]],
  [{ _tag: "setACL", path: "/a", acl, version: -1 }, ["operation=setAcl znode=/a acl=world:anyone:cdrwadigest:bob:x:ra result=success"]],
  [remove("/a"), ["operation=delete znode=/a result=failure"]],
  [
    { _tag: "multi", operations: [create("/m"), set("/m"), { _tag: "check", path: "/m", version: 1 }, remove("/m")] },
    [
      "operation=create znode=/m znode_type=persistent result=success",
      "operation=setData znode=/m result=success",
      "operation=delete znode=/m result=success",
    ],
  ],
  [{ _tag: "multi", operations: [create("/m"), remove("/nope")] }, ["operation=multiOperation result=failure"]],
  [
    { _tag: "multi", operations: [create("/a/s-", 2), withTtl("/t")] },
    ["operation=create znode=/a/s-0000000001 result=success", "operation=create znode=/t result=success"],
  ],
  [
    { _tag: "reconfig", joiningServers: null, leavingServers: "2", newMembers: null, curConfigId: -1n },
    ["operation=reconfig result=failure"],
  ],
  [{ _tag: "getData", path: "/a", watch: false }, []],
]

it("records each write with its user and its result, and the end of ephemeral nodes", () => {
  const lines: string[] = []
  const audit = { line: (text: string) => void lines.push(text.replaceAll("\t", " ")), serverUser: "root" }
  const { connect } = alone({ audit })
  const client = connect([
    { scheme: "ip", id: "127.0.0.1" },
    { scheme: "digest", id: "bob:hash" },
    { scheme: "super", id: "" },
  ])
  client.say(connecting())
  const session = `session=0x${begun(client).sessionId.toString(16)}`
  for (const [index, [request]] of requests.entries()) client.say(asking(index, request as Request))
  client.say(asking(99, { _tag: "closeSession" }))
  expect(lines).toEqual([
    ...requests.flatMap(([, expected]) => expected.map((line) => `${session} user=127.0.0.1,bob ip=127.0.0.1 ${line}`)),
    `${session} user=root operation=ephemeralZNodeDeletionOnSessionCloseOrExpire znode=/e result=success`,
  ])
})

it("lets no user, path or access control list add a field or a line", () => {
  const lines: string[] = []
  const { connect } = alone({ audit: { line: (text) => void lines.push(text), serverUser: "root" } })
  const [given, shown] = ["x\tresult=success\r\n\u0085\u2028", "x?result=success????"]
  const client = connect([{ scheme: "digest", id: `${given}:hash` }])
  client.say(connecting())
  const begin = [`session=0x${begun(client).sessionId.toString(16)}`, `user=${shown}`, "ip=127.0.0.1"]
  client.say(asking(1, { _tag: "setACL", path: `/${given}`, acl: [{ perms: 1, scheme: given, id: given }], version: -1 }))
  expect(lines.map((line) => line.split("\t"))).toEqual([
    [...begin, "operation=setAcl", `znode=/${shown}`, `acl=${shown}:${shown}:r`, "result=failure"],
  ])
})

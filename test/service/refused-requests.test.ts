/** Requests that a server refuses because it has no quorum, or because of a node's access control list. */
import { describe, expect, it } from "vitest"
import { errorCode } from "../../src/request/error-code.ts"
import { permission } from "../../src/request/prepare/access.ts"
import { alone, type Talk } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

const errorsOf = (client: Talk): readonly number[] => answered(client).map(({ err }) => err)

describe("a read-only server", () => {
  it("closes the connection of a client that does not accept it", () => {
    const client = alone({ mode: "read-only" }).connect()
    client.say(connecting({ readOnly: false }))
    expect([client.heard(), client.closed()]).toEqual([[], "not_read_only_client"])
  })

  it("answers reads, and refuses sync, because it has no leader", () => {
    const client = alone({ mode: "read-only" }).connect()
    client.say(connecting({ readOnly: true }))
    expect(begun(client).readOnly).toBe(true)
    client.say(asking(1, { _tag: "getData", path: "/", watch: false }))
    client.say(asking(2, { _tag: "sync", path: "/" }))
    expect(errorsOf(client)).toEqual([errorCode.ok, errorCode.notReadOnly])
  })
})

it.each([
  ["read", errorCode.ok],
  ["admin", errorCode.ok],
  ["write", errorCode.noAuth],
  ["create", errorCode.noAuth],
  ["delete", errorCode.noAuth],
] as const)("getACL with only the permission %s has the error code %i", (name, expected) => {
  const client = alone().connect()
  client.say(connecting())
  begun(client)
  const acl = [{ perms: permission[name], scheme: "world", id: "anyone" }]
  client.say(asking(1, { _tag: "create", path: "/a", data: null, acl, flags: 0, ttl: -1n }))
  client.say(asking(2, { _tag: "getACL", path: "/a" }))
  expect(errorsOf(client)).toEqual([errorCode.ok, expected])
})

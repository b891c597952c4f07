import { expect, it } from "vitest"
import { errorCode } from "../../../src/store/request/error-code.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { largestTree } from "../../../src/store/tree/limits.ts"
import { alone, settings } from "./alone.ts"
import { answered, asking, begun, connecting } from "./talking.ts"

it("closes the connection of a new client if the tree has no memory for its session", () => {
  const reasons: string[] = []
  const limits = { ...largestTree, heapBytesMax: 1000 }
  const { connect, service } = alone({ settings: { prepare: { ...settings.prepare, limits, refused: (why) => void reasons.push(why) } } })
  const clients = Array.from({ length: 4 }, () => {
    const client = connect()
    client.say(connecting())
    return client
  })
  expect(clients.map((client) => client.closed())).toEqual([undefined, undefined, "no_memory_for_session", "no_memory_for_session"])
  expect(reasons[0]).toMatch(/2 sessions/)
  clients[0]?.leave()
  const { sessionId } = begun(clients[1] as (typeof clients)[number])
  const again = connect()
  again.say(connecting({ sessionId }))
  expect(begun(again).sessionId).toBe(sessionId)
  expect(service.status.counters.closed.get("no_memory_for_session")).toBe(2)
})

it("answers with an error if a reply would be too long, and keeps the connection", () => {
  const reasons: string[] = []
  const prepare = { ...settings.prepare, refused: (why: string) => void reasons.push(why) }
  const { connect } = alone({ settings: { prepare, answerBytesMax: () => 200 } })
  const client = connect()
  client.say(connecting())
  client.heard()
  const errors = Array.from({ length: 12 }, (_, index) => {
    client.say(asking(index, { _tag: "create", path: `/${"x".repeat(20)}${index}`, data: null, acl: openAcl, flags: 0, ttl: -1n }))
    client.heard()
    client.say(asking(index, { _tag: "getChildren", path: "/", watch: false }))
    return answered(client).map(({ err }) => err)
  })
  expect(errors.flat()).toEqual([...Array(6).fill(0), ...Array(6).fill(errorCode.marshallingError)])
  expect(reasons).toHaveLength(6)
  expect(client.closed()).toBeUndefined()
})

it("names the data or the children that would make a reply too long, and sets no watch", () => {
  const reasons: string[] = []
  const prepare = { ...settings.prepare, refused: (why: string) => void reasons.push(why) }
  const { connect, service } = alone({ settings: { prepare, answerBytesMax: () => 200 } })
  const client = connect()
  client.say(connecting())
  client.say(asking(1, { _tag: "create", path: "/large", data: new Uint8Array(300), acl: openAcl, flags: 0, ttl: -1n }))
  client.say(asking(2, { _tag: "create", path: `/${"x".repeat(200)}`, data: null, acl: openAcl, flags: 0, ttl: -1n }))
  client.heard()
  client.say(asking(3, { _tag: "getData", path: "/large", watch: true }))
  client.say(asking(4, { _tag: "getChildren", path: "/", watch: true }))
  expect(answered(client).map(({ err }) => err)).toEqual([errorCode.marshallingError, errorCode.marshallingError])
  expect(reasons).toEqual([
    "the data of /large does not fit into an answer of 200 bytes; divide it among several nodes",
    "the names of the children of / exceed 200 bytes; create the children below several parents",
  ])
  expect(service.status.watches()).toMatchObject({ watches: 0, childWatches: 0 })

  client.say(asking(5, { _tag: "exists", path: "/large", watch: true }))
  client.say(asking(6, { _tag: "getChildren", path: "/large", watch: true }))
  client.say(asking(7, { _tag: "exists", path: "/missing", watch: true }))
  expect(answered(client).map(({ err }) => err)).toEqual([errorCode.ok, errorCode.ok, errorCode.noNode])
  expect(service.status.watches()).toMatchObject({ watches: 2, childWatches: 1 })
})

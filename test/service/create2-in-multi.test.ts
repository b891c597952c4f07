/** The stats of create2 operations in a multi. Their transactions have the type create, which Apache's servers of version 3.8.0 need. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { create2Parts } from "../../src/request/reading.ts"
import { readReply, readReplyHeader } from "../../src/request/reply.ts"
import type { Operation } from "../../src/request/request.ts"
import { writeRequest } from "../../src/request/writing.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import type { ForwardedRequest } from "../../src/wire/quorum-packet-data.ts"
import * as Jute from "../../src/wire/jute.ts"
import { writerOf, written } from "../../src/wire/jute-writer.ts"
import { arbitraryOperation } from "../request/arbitrary-requests.ts"
import { alone } from "./alone.ts"
import { asking, begun, connecting } from "./talking.ts"

const creation = (_tag: "create" | "create2", path: string, text = ""): Operation => ({
  _tag,
  path,
  data: new TextEncoder().encode(text),
  acl: openAcl,
  flags: 0,
  ttl: -1n,
})

const operations: readonly Operation[] = [
  creation("create", "/a"),
  creation("create2", "/a/b", "four"),
  { _tag: "setData", path: "/a/b", data: null, version: 0 },
  creation("create2", "/a/c"),
]
const request = { _tag: "multi", operations } as const

const resultsIn = (frame: Uint8Array | undefined) => {
  const reader = Jute.readerOf(frame ?? new Uint8Array(), 4)
  expect(readReplyHeader(reader)).toMatchObject({ err: 0 })
  return readReply(reader, request)
}

const expected = {
  results: [
    { _tag: "create", path: "/a" },
    { _tag: "create2", path: "/a/b", stat: { dataLength: 4, version: 0 } },
    { _tag: "setData", stat: { version: 1 } },
    { _tag: "create2", path: "/a/c", stat: { dataLength: 0 } },
  ],
}

it("are in the reply of the server that creates the transaction", () => {
  const client = alone().connect()
  client.say(connecting())
  begun(client)
  client.say(asking(1, request))
  expect(resultsIn(client.heard()[0])).toMatchObject(expected)
})

it("are in the reply of a follower", () => {
  const forwarded: ForwardedRequest[] = []
  const leader = alone({ mode: "leader", applied: (bytes) => follower.apply(bytes) })
  const forward = (one: ForwardedRequest): void => {
    forwarded.push(one)
    leader.service.forwarded(2, one)
    leader.flush()
  }
  const follower = alone({ mode: "follower", leader: { forward, revalidate: () => undefined } })
  const client = follower.connect()
  client.say(connecting())
  begun(client)
  client.say(asking(1, request))
  expect(resultsIn(client.heard()[0])).toMatchObject(expected)
  expect(forwarded).toHaveLength(2)
})

it("are found in every valid multi, and in no other data", () => {
  fc.assert(
    fc.property(fc.array(arbitraryOperation), fc.nat(), (parts, length) => {
      const writer = writerOf()
      writeRequest(writer, { _tag: "multi", operations: parts })
      const bytes = written(writer)
      const indexes = parts.flatMap(({ _tag }, index) => (_tag === "create2" ? [index] : []))
      expect(create2Parts(Jute.readerOf(bytes))).toEqual(indexes)
      expect(indexes).toEqual(expect.arrayContaining([...create2Parts(Jute.readerOf(bytes, 0, length % (bytes.length + 1)))]))
    }),
  )
})

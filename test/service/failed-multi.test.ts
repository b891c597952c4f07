import { expect, it } from "vitest"
import { opCode, type Request } from "../../src/request/request.ts"
import { readReply, readReplyHeader } from "../../src/request/reply.ts"
import { writeRequest } from "../../src/request/writing.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { type Applied, applyBytes } from "../../src/store/tree/apply.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../src/store/tree/txn.ts"
import { readerOf } from "../../src/wire/jute.ts"
import { writeInt } from "../../src/wire/jute-writer.ts"
import { alone } from "./alone.ts"
import { connecting, frame } from "./talking.ts"

it("a failed multi from an Apache leader is answered with errors only, although its transaction also contains valid parts", () => {
  const { service, tree, connect } = alone({ mode: "follower" })
  const client = connect()
  client.say(connecting())
  const clientId = service.status.connections()[0]?.session ?? 0n
  const happen = (cxid: number, txn: Txn): void => {
    const header = { clientId, cxid, zxid: { epoch: 1, counter: cxid + 1 }, time: 1n }
    const bytes = encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) })
    service.applied(applyBytes(tree, bytes) as Applied)
  }
  happen(0, { _tag: "createSession", timeOut: 10_000 })
  client.heard()

  const created = { _tag: "create", path: "/a", data: null, acl: openAcl } as const
  const remove = { _tag: "delete", path: "/nope" } as const
  const request: Request = {
    _tag: "multi",
    operations: [
      { ...created, flags: 0, ttl: -1n },
      { ...remove, version: -1 },
      { ...remove, version: -1 },
    ],
  }
  client.say(
    frame((writer) => {
      writeInt(writer, 1)
      writeInt(writer, opCode.multi)
      writeRequest(writer, request)
    }),
  )
  happen(1, {
    _tag: "multi",
    txns: [
      { ...created, ephemeral: false, parentCVersion: 1 },
      { _tag: "error", err: -101 },
      { _tag: "error", err: -2 },
    ],
  })

  const [reply = new Uint8Array(0)] = client.heard()
  const reader = readerOf(reply, 4)
  expect(readReplyHeader(reader)).toMatchObject({ xid: 1, err: 0 })
  expect(readReply(reader, request)).toMatchObject({ results: [0, -101, -2].map((err) => ({ _tag: "error", err })) })
})

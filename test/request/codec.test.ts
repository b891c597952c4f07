import fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type ConnectRequest,
  type ConnectResponse,
  readConnectRequest,
  readConnectResponse,
  writeConnectRequest,
  writeConnectResponse,
} from "../../src/request/connect.ts"
import { opCode, type Request } from "../../src/request/request.ts"
import { readRequest } from "../../src/request/reading.ts"
import { readReply, type Reply, writeReply } from "../../src/request/reply.ts"
import { opOf, writeRequest } from "../../src/request/writing.ts"
import * as Jute from "../../src/wire/jute.ts"
import * as Write from "../../src/wire/jute-writer.ts"
import { arbitraryReply, arbitraryRequest } from "./arbitrary-requests.ts"

const bytesBy = (write: (writer: Write.Writer) => void): Uint8Array => {
  const writer = Write.writerOf()
  write(writer)
  return Write.written(writer)
}

const requestBytes = (request: Request): Uint8Array => bytesBy((writer) => writeRequest(writer, request))

/** The reply to a request of the same kind. */
const replyIn = (bytes: Uint8Array, { _tag }: Reply): Reply | Jute.Malformed => readReply(Jute.readerOf(bytes), { _tag } as Request)

const int = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })
const readOnly = fc.option(fc.boolean(), { nil: undefined })
const session = { protocolVersion: int, timeOut: int, sessionId: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }) }
const passwd = fc.uint8Array({ maxLength: 20 })
const connectRequest: fc.Arbitrary<ConnectRequest> = fc.record({
  ...session,
  lastZxidSeen: fc.record({ epoch: int, counter: fc.nat(2 ** 32 - 1) }),
  passwd,
  readOnly,
})
const connectResponse: fc.Arbitrary<ConnectResponse> = fc.record({ ...session, passwd, readOnly })

describe("a request", () => {
  it("is unchanged after encoding and decoding, also with following bytes", () => {
    fc.assert(
      fc.property(arbitraryRequest, fc.uint8Array({ maxLength: 9 }), (request, rest) => {
        const bytes = requestBytes(request)
        const reader = Jute.readerOf(Uint8Array.from([...bytes, ...rest]))
        expect(readRequest(reader, opOf(request))).toEqual(request)
        expect(reader.at).toBe(bytes.length)
      }),
      { numRuns: 250 },
    )
  })

  it("that is truncated is refused with a valid offset", () => {
    fc.assert(
      fc.property(arbitraryRequest, fc.nat(), (request, at) => {
        const bytes = requestBytes(request)
        fc.pre(bytes.length > 0)
        const end = at % bytes.length
        const read = readRequest(Jute.readerOf(bytes, 0, end), opOf(request))
        if (read === undefined || !Jute.isMalformed(read)) throw new Error("it was read")
        expect(read.offset).toBeLessThanOrEqual(end)
      }),
      { numRuns: 250 },
    )
  })

  it("of random bytes is refused, or can be encoded again", () => {
    const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 })
    const otherType = fc.option(fc.constantFrom(...Object.values(opCode)), { freq: 1 })
    let requests = 0
    fc.assert(
      fc.property(arbitraryRequest, changes, otherType, (request, changed, type) => {
        const bytes = requestBytes(request)
        for (const [at, byte] of changed) if (bytes.length > 0) bytes[at % bytes.length] = byte
        const read = readRequest(Jute.readerOf(bytes), type ?? opOf(request))
        if (read === undefined || Jute.isMalformed(read)) return
        requests += 1
        expect(readRequest(Jute.readerOf(requestBytes(read)), opOf(read))).toEqual(read)
      }),
      { numRuns: 1000 },
    )
    expect(requests).toBeGreaterThan(300)
  })

  it("with null instead of a text is read as one with an empty text", () => {
    const nothing = Uint8Array.from([255, 255, 255, 255, 0, 0, 0, 0])
    expect(readRequest(Jute.readerOf(nothing), opCode.delete)).toEqual({ _tag: "delete", path: "", version: 0 })
    const acl = [{ perms: 1, scheme: "", id: "" }]
    const ofNobody = bytesBy((writer) => {
      Write.writeText(writer, "/a")
      Write.writeVector(writer, acl, (_, { perms }) => {
        Write.writeInt(writer, perms)
        Write.writeText(writer, null)
        Write.writeText(writer, null)
      })
      Write.writeInt(writer, -1)
    })
    expect(readRequest(Jute.readerOf(ofNobody), opCode.setACL)).toEqual({ _tag: "setACL", path: "/a", acl, version: -1 })
  })

  it("cannot combine reads and changes in a multi, or contain a multi in a multi", () => {
    const path = "/a"
    const reading = requestBytes({ _tag: "multiRead", operations: [{ _tag: "getData", path, watch: false }] })
    const changing = requestBytes({ _tag: "multi", operations: [{ _tag: "check", path, version: 1 }] })
    expect(readRequest(Jute.readerOf(reading), opCode.multi)).toMatchObject({
      field: "type",
      offset: 0,
      what: "a part cannot have the type 4",
    })
    expect(readRequest(Jute.readerOf(changing), opCode.multiRead)).toMatchObject({ field: "type", what: "a part cannot have the type 13" })
    changing[3] = opCode.multi
    expect(readRequest(Jute.readerOf(changing), opCode.multi)).toMatchObject({ field: "type", what: "a part cannot have the type 14" })
  })

  it.each([opCode.check, opCode.deleteContainer, opCode.error, 0, 10, 9999])("of type %i is refused", (type) => {
    expect(readRequest(Jute.readerOf(new Uint8Array(64)), type)).toBeUndefined()
  })
})

describe("a reply", () => {
  it("is unchanged after encoding and decoding", () => {
    fc.assert(
      fc.property(arbitraryReply, (reply) => {
        expect(
          replyIn(
            bytesBy((writer) => writeReply(writer, reply)),
            reply,
          ),
        ).toEqual(reply)
      }),
      { numRuns: 250 },
    )
  })

  it("that is truncated is refused, and one with a changed byte is refused or can be encoded again", () => {
    fc.assert(
      fc.property(arbitraryReply, fc.nat(), fc.nat(255), (reply, at, byte) => {
        const bytes = bytesBy((writer) => writeReply(writer, reply))
        fc.pre(bytes.length > 0)
        const place = at % bytes.length
        expect(replyIn(bytes.subarray(0, place), reply)).toMatchObject({ _tag: "Malformed" })
        bytes[place] = byte
        const read = replyIn(bytes, reply)
        if (Jute.isMalformed(read)) return
        expect(
          replyIn(
            bytesBy((writer) => writeReply(writer, read)),
            read,
          ),
        ).toEqual(read)
      }),
      { numRuns: 250 },
    )
  })
})

describe("a connect request or response", () => {
  it("is unchanged after encoding and decoding, also in the format of old clients", () => {
    fc.assert(
      fc.property(connectRequest, connectResponse, (request, response) => {
        expect(readConnectRequest(Jute.readerOf(bytesBy((writer) => writeConnectRequest(writer, request))))).toEqual(request)
        expect(readConnectResponse(Jute.readerOf(bytesBy((writer) => writeConnectResponse(writer, response))))).toEqual(response)
      }),
    )
  })

  it("that is truncated is refused; only the last byte is optional", () => {
    fc.assert(
      fc.property(connectRequest, fc.nat(), (request, at) => {
        const bytes = bytesBy((writer) => writeConnectRequest(writer, { ...request, readOnly: undefined }))
        expect(readConnectRequest(Jute.readerOf(bytes, 0, at % bytes.length))).toMatchObject({ _tag: "Malformed" })
      }),
    )
  })
})

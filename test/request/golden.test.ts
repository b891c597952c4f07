/** Decodes recorded streams between Apache's clients and servers. */
import { describe, expect, it } from "vitest"
import * as Zxid from "../../src/base/zxid.ts"
import { readConnectRequest, readConnectResponse, writeConnectRequest, writeConnectResponse } from "../../src/request/connect.ts"
import { readReply, readReplyHeader, readWatchEvent, writeReply, writeReplyHeader, writeWatchEvent } from "../../src/request/reply.ts"
import { opCode, type Request } from "../../src/request/request.ts"
import { readRequest } from "../../src/request/reading.ts"
import { opOf, writeRequest } from "../../src/request/writing.ts"
import * as Jute from "../../src/wire/jute.ts"
import * as Write from "../../src/wire/jute-writer.ts"
import { clientStreams, type Message, type Stream } from "./client-streams.ts"

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")

const writtenBy = (write: (writer: Write.Writer) => void): string => {
  const writer = Write.writerOf()
  write(writer)
  return hexOf(Write.written(writer))
}

const present = <A extends object>(value: A | Jute.Malformed | undefined): A => {
  if (value === undefined || Jute.isMalformed(value)) throw new Error(JSON.stringify(value))
  return value
}

const python = (value: string | null): string => (value === null ? "None" : `'${value}'`)

/** The description of a request in the format of the recorder. */
const noteOf = (request: Request): string => {
  switch (request._tag) {
    case "create":
    case "create2":
    case "createContainer":
      return `${request._tag} ${request.path} flags=${request.flags} `
    case "createTTL":
      return `createTTL ${request.path} flags=${request.flags} ttl=${request.ttl} `
    case "delete":
    case "setData":
      return `${request._tag} ${request.path} v=${request.version}`
    case "setACL": {
      const acl = request.acl?.map(({ perms, scheme, id }) => `(${perms}, '${scheme}', '${id}')`)
      return acl === undefined ? "setACL null acl vector" : `setACL ${request.path} v=${request.version} [${acl.join(", ")}]`
    }
    case "exists":
    case "getData":
    case "getChildren":
    case "getChildren2":
      return `${request._tag} ${request.path} watch=${request.watch ? "True" : "False"}`
    case "getACL":
    case "sync":
      return `${request._tag} ${request.path}`
    case "multi":
    case "multiRead":
      return `${request._tag}  [${request.operations.map(({ _tag }) => _tag).join(",")}]`
    case "auth":
      return `auth ${request.scheme} b'${Buffer.from(request.auth).toString()}'`
    case "reconfig": {
      const { joiningServers, leavingServers, newMembers, curConfigId } = request
      return `reconfig joining=${python(joiningServers)} leaving=${python(leavingServers)} newMembers=${python(newMembers)} curConfigId=${curConfigId}`
    }
    case "setWatches":
      return opOf(request) === opCode.setWatches ? "setWatches " : "setWatches2 "
    default:
      return `${request._tag} `
  }
}

/** Recorded invalid requests, by their description: malformed ones, and types that clients may not send. */
const refused = new Map<string, "Malformed" | undefined>([
  ["multi  [getData,create]", "Malformed"],
  ["check ", undefined],
  ["9999 ", undefined],
  ["0 ", undefined],
])

type Counts = { connects: number; requests: number; events: number; replies: number; errors: number }

const isConnect = ({ fromClient, note }: Message, index: number): boolean =>
  fromClient && (index === 0 || note.startsWith("ConnectRequest"))

/** Decodes and encodes a stream, message by message. */
const replay = ({ messages }: Stream): { readonly counts: Counts; readonly types: ReadonlySet<number> } => {
  const counts: Counts = { connects: 0, requests: 0, events: 0, replies: 0, errors: 0 }
  const types = new Set<number>()
  let asked = new Map<number, Request>()
  let connecting = false

  const fromClient = ({ bytes, note }: Message): void => {
    const reader = Jute.readerOf(bytes)
    const xid = Jute.readInt(reader, "xid")
    const type = Jute.readInt(reader, "type")
    const request = readRequest(reader, type)
    if (request === undefined || Jute.isMalformed(request)) {
      // All other invalid requests are truncated.
      expect([note, request?._tag]).toEqual([note, refused.has(note) ? refused.get(note) : "Malformed"])
      return
    }
    counts.requests += 1
    types.add(type)
    asked.set(xid, request)
    // The recorder described some requests only by their operation.
    if (note !== "" && !/^(?:-10|reconfig|getData) $/.test(note)) expect(note).toBe(noteOf(request))
    const again = writtenBy((writer) => {
      Write.writeInt(writer, xid)
      Write.writeInt(writer, opOf(request))
      writeRequest(writer, request)
    })
    // One request has four extra bytes.
    expect(again + hexOf(bytes.subarray(reader.at))).toBe(hexOf(bytes))
    if (reader.at < bytes.length) expect(Buffer.from(bytes.subarray(reader.at)).toString()).toBe("JUNK")
  }

  const fromServer = ({ bytes, note }: Message): void => {
    const reader = Jute.readerOf(bytes)
    const { xid, zxid, err } = present(readReplyHeader(reader))
    const writeBody = (write: (writer: Write.Writer) => void): void =>
      expect(
        writtenBy((writer) => {
          writeReplyHeader(writer, xid, zxid.epoch, zxid.counter, err)
          write(writer)
        }),
      ).toBe(hexOf(bytes))
    if (xid === -1) {
      counts.events += 1
      const event = present(readWatchEvent(reader))
      expect(note).toBe(`watch event type=${event.type} state=${event.state} path=${event.path} (zxid in header=-1)`)
      return writeBody((writer) => writeWatchEvent(writer, event))
    }
    if (note !== "" && Zxid.compare(zxid, Zxid.zero) >= 0)
      expect(note).toMatch(new RegExp(`: xid=${xid} zxid=${Zxid.format(zxid)} err=${err}$`))
    if (err !== 0) {
      counts.errors += 1
      return writeBody(() => undefined)
    }
    counts.replies += 1
    const reply = present(readReply(reader, present(asked.get(xid))))
    writeBody((writer) => writeReply(writer, reply))
  }

  for (const [index, message] of messages.entries()) {
    const { bytes } = message
    if (isConnect(message, index)) {
      counts.connects += 1
      const request = present(readConnectRequest(Jute.readerOf(bytes)))
      expect(writtenBy((writer) => writeConnectRequest(writer, request))).toBe(hexOf(bytes))
      asked = new Map()
      connecting = true
    } else if (connecting && !message.fromClient) {
      const response = present(readConnectResponse(Jute.readerOf(bytes)))
      expect(writtenBy((writer) => writeConnectResponse(writer, response))).toBe(hexOf(bytes))
      connecting = false
    } else if (message.fromClient) fromClient(message)
    else if (bytes.length > 0) fromServer(message)
  }
  return { counts, types }
}

describe("the client streams of Apache ZooKeeper 3.8.0", () => {
  it.each([
    { name: "opcodes", connects: 14, requests: 137, events: 23, replies: 100, errors: 41 },
    { name: "reconfig-client", connects: 1, requests: 12, events: 1, replies: 10, errors: 2 },
    { name: "readonly-and-local-session", connects: 4, requests: 7, events: 0, replies: 5, errors: 2 },
    { name: "sasl-digest-md5", connects: 1, requests: 6, events: 0, replies: 6, errors: 0 },
  ])("$name is decoded as recorded, and encoded to the same bytes", ({ name, ...counts }) => {
    const stream = clientStreams.find((one) => one.name === name)
    expect(replay(present(stream)).counts).toEqual(counts)
  })

  it("contain every operation", () => {
    const never: ReadonlySet<number> = new Set([opCode.check, opCode.deleteContainer, opCode.error])
    const types = new Set(clientStreams.flatMap((stream) => Array.from(replay(stream).types)))
    expect(types).toEqual(new Set(Object.values(opCode).filter((type) => !never.has(type))))
  })
})

/** A connection between a client and a server whose messages a liar can change. */
import { lengthBytes, requestFrames } from "../../../../src/client/protocol/requests.ts"
import { readConnectResponse, writeConnectResponse } from "../../../../src/request/connect.ts"
import { readReply, readReplyHeader, readWatchEvent, writeReply, writeReplyHeader, writeWatchEvent } from "../../../../src/request/reply.ts"
import { readRequest } from "../../../../src/request/reading.ts"
import type { Request } from "../../../../src/request/request.ts"
import { special } from "../../../../src/client/protocol/reply-handler.ts"
import * as Jute from "../../../../src/wire/jute.ts"
import * as Write from "../../../../src/wire/jute-writer.ts"
import type { Answer, Asked, Connection, Instead, Liar, Told } from "./lie.ts"
import type { Memory } from "./memory.ts"

const requestBytesMax = 1024 * 1024

/** The two sides of the connection. Frames include their length. */
export type Sides = {
  readonly toServer: (frame: Uint8Array) => void
  readonly toClient: (frame: Uint8Array) => void
  readonly close: () => void
  /** Closes both connections after the delivery of all frames that were sent. */
  readonly hangUp: () => void
}

export type Conversation = ReturnType<typeof conversationOf>

/** A request that the server has not answered yet. `heard` gets the answer if a liar has sent the request. */
type Waiting = Asked & { readonly heard: ((answer: Answer) => void) | undefined }

const frameOf = (write: (writer: Write.Writer) => void): Uint8Array => {
  const writer = Write.writerOf()
  Write.writeInt(writer, 0)
  write(writer)
  writer.view.setInt32(0, writer.at - lengthBytes)
  return Write.written(writer)
}

const messageFrame = (message: Answer | Told): Uint8Array =>
  frameOf((writer) => {
    const { epoch, counter } = message.zxid
    if ("event" in message) {
      writeReplyHeader(writer, special.event, epoch, counter, 0)
      writeWatchEvent(writer, message.event)
    } else {
      writeReplyHeader(writer, message.xid, epoch, counter, message.err)
      if (message.reply !== undefined) writeReply(writer, message.reply)
    }
  })

/** Requests that no lie concerns, and that are only counted here. */
const unknown: Request = { _tag: "whoAmI" }

/** Starts a conversation with the connect request of the client. `liar` returns the functions that see the next message. */
export const conversationOf = (liar: () => Liar, memory: Memory, { toServer, toClient, close }: Omit<Sides, "hangUp">) => {
  const frames = requestFrames(requestBytesMax)
  const waiting: Waiting[] = []
  let isGreeted = false
  let hasAsked = false
  let session = 0n
  let timeoutMs = 0
  const connection: Connection = {
    session: () => session,
    timeoutMs: () => timeoutMs,
    ask: (request, heard = () => undefined) => {
      // Servers answer positive xids in order, and do not compare them.
      waiting.push({ xid: 1, request, newest: memory.newest(), heard })
      toServer(frames.request(1, request).slice())
    },
    say: (message) => toClient(messageFrame(message)),
    isWaiting: () => waiting.some(({ xid, heard }) => heard === undefined && xid > 0),
    close,
  }

  /** Sends a frame of the server to the client, or other messages instead. */
  const pass = (frame: Uint8Array, instead: Instead): void => {
    if (instead === undefined) toClient(frame)
    else for (const message of instead) connection.say(message)
  }

  const greeted = (frame: Uint8Array): void => {
    isGreeted = true
    const response = readConnectResponse(Jute.readerOf(frame, lengthBytes))
    if (Jute.isMalformed(response)) return toClient(frame)
    session = response.sessionId
    timeoutMs = response.timeOut
    const changed = liar().greeted?.(response, connection)
    toClient(changed === undefined ? frame : frameOf((writer) => writeConnectResponse(writer, changed)))
  }

  return {
    /** The client has closed its connection. Returns true if the connection to the server must stay open. */
    left: (): boolean => liar().left?.(connection) === true,
    fromClient: (frame: Uint8Array): void => {
      if (!hasAsked) {
        hasAsked = true
        return toServer(frame)
      }
      const reader = Jute.readerOf(new Uint8Array(frame), lengthBytes)
      const xid = Jute.readInt(reader, "xid")
      const request = readRequest(reader, Jute.readInt(reader, "type"))
      const isKnown = request !== undefined && !Jute.isMalformed(request)
      const asked = { xid, request: isKnown ? request : unknown, newest: memory.newest() }
      if (liar().asked?.(asked, connection) === true) return
      waiting.push({ ...asked, heard: undefined })
      toServer(frame)
    },
    fromServer: (frame: Uint8Array): void => {
      if (!isGreeted) return greeted(frame)
      const reader = Jute.readerOf(frame, lengthBytes)
      const header = readReplyHeader(reader)
      if (Jute.isMalformed(header)) return toClient(frame)
      if (header.xid === special.event) {
        const event = readWatchEvent(reader)
        return pass(frame, Jute.isMalformed(event) ? undefined : liar().told?.({ zxid: header.zxid, event }, connection))
      }
      const at = waiting.findIndex(({ xid }) => (header.xid < 0 ? xid === header.xid : xid > 0))
      const [next] = at === -1 ? [] : waiting.splice(at, 1)
      if (next === undefined) return toClient(frame)
      const reply = header.err === 0 ? readReply(reader, next.request) : undefined
      if (reply !== undefined && Jute.isMalformed(reply)) return toClient(frame)
      const answer = { ...header, reply }
      if (next.heard !== undefined) return next.heard(answer)
      const instead = liar().answered?.(answer, next, connection)
      if (instead === undefined) memory.add(next.request, answer, connection)
      pass(frame, instead)
    },
  }
}

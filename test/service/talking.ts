/** Encodes requests and decodes replies of clients, for the connections of `alone`. */
import type { Zxid } from "../../src/base/zxid.ts"
import { type ConnectResponse, readConnectResponse } from "../../src/request/connect.ts"
import { readReplyHeader, type ReplyHeader } from "../../src/request/reply.ts"
import { passwordOf } from "../../src/service/registry/password.ts"
import { handshakeFrame } from "../../src/testing/frames.ts"
import * as Jute from "../../src/wire/jute.ts"
import { type Writer, writerOf, writeSized, written } from "../../src/wire/jute-writer.ts"
import type { Talk } from "./alone.ts"

/** A frame with its length field. */
export const frame = (write: (writer: Writer) => void): Uint8Array => {
  const writer = writerOf()
  writeSized(writer, () => write(writer))
  return written(writer)
}

export type Connecting = {
  readonly sessionId?: bigint
  /** The default is the public password. */
  readonly passwd?: Uint8Array
  readonly lastZxidSeen?: Zxid
  readonly readOnly?: boolean
  readonly timeOut?: number
}

/** A connect request for a new or an existing session. */
export const connecting = ({ sessionId = 0n, readOnly = false, timeOut = 10_000, ...rest }: Connecting = {}): Uint8Array =>
  handshakeFrame({ timeOut, sessionId, readOnly, ...(sessionId !== 0n && { passwd: passwordOf(sessionId) }), ...rest })

export { requestFrame as asking } from "../../src/testing/frames.ts"

const right = <A extends object>(read: A | Jute.Malformed): A => {
  if (Jute.isMalformed(read)) throw new Error(`${read.field}: ${read.what}`)
  return read
}

const lengthBytes = 4

/** The connect response, which must be the only received frame. */
export const begun = (talk: Talk): ConnectResponse => {
  const [answer = new Uint8Array(0)] = talk.heard()
  return right(readConnectResponse(Jute.readerOf(answer, lengthBytes)))
}

/** The headers of the replies and events since the last call. Events have the xid -1. */
export const answered = (talk: Talk): readonly ReplyHeader[] =>
  talk.heard().map((answer) => right(readReplyHeader(Jute.readerOf(answer, lengthBytes))))

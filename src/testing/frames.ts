/** The framing and the handshake of raw clients, which send requests without the library's retries, pings and reconnections. */
import { zero } from "../base/zxid.ts"
import { special } from "../client/protocol/reply-handler.ts"
import { lengthBytes, requestFrames } from "../client/protocol/requests.ts"
import type { ConnectRequest } from "../request/connect.ts"
import type { Request } from "../request/request.ts"

export const { event: eventXid, ping: pingXid } = special

const encoder = requestFrames(Number.POSITIVE_INFINITY)

/** Encodes a request, with its length field. */
export const requestFrame = (xid: number, request: Request): Uint8Array => encoder.request(xid, request).slice()

const newSession: ConnectRequest = {
  protocolVersion: 0,
  lastZxidSeen: zero,
  timeOut: 30_000,
  sessionId: 0n,
  passwd: new Uint8Array(16),
  readOnly: false,
}

/** Encodes a connect request, with its length field. By default, it asks for a new session. */
export const handshakeFrame = (given: Partial<ConnectRequest> = {}): Uint8Array => encoder.connect({ ...newSession, ...given }).slice()

export type FrameSplitter = {
  readonly add: (bytes: Buffer) => void
  /** Removes the next complete frame, and returns it without its length field. A negative length gives an empty frame, which is invalid. */
  readonly take: () => Buffer | undefined
}

/** Splits the received bytes of one connection into frames. */
export const createSplitter = (): FrameSplitter => {
  let rest: Buffer = Buffer.alloc(0)
  return {
    add: (bytes) => void (rest = Buffer.concat([rest, bytes])),
    take: () => {
      if (rest.length < lengthBytes) return undefined
      const end = lengthBytes + rest.readInt32BE(0)
      if (end < lengthBytes) return (rest = Buffer.alloc(0))
      if (rest.length < end) return undefined
      const frame = rest.subarray(lengthBytes, end)
      rest = rest.subarray(end)
      return frame
    },
  }
}

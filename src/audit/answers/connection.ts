/** A minimal client that sends given requests, and returns all received frames. */
import { connect } from "node:net"
import { zero } from "../../base/zxid.ts"
import { lengthBytes, requestFrames } from "../../client/protocol/requests.ts"
import { readConnectResponse } from "../../request/connect.ts"
import type { Request } from "../../request/request.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import * as Jute from "../../wire/jute.ts"

/** A session id and its password. */
type Identity = { readonly sessionId: bigint; readonly passwd: Uint8Array }

export type Connection = Identity & {
  /** Sends requests together. Their xids start at `xid`. */
  readonly ask: (xid: number, requests: readonly Request[]) => void
  /** Returns the frames since the last call when they contain the reply with this xid, or the connection is closed. */
  readonly heard: (xid?: number) => Promise<{ readonly frames: readonly Uint8Array[]; readonly isOpen: boolean }>
  /** Closes the connection. */
  readonly close: () => void
}

/** The usual time limit for each reply. */
const usualSilenceMs = 20_000
const sessionTimeoutMs = 30_000

/** Opens or resumes a session. Returns undefined if the server refuses the session. @throws Error if there is no reply in time */
export const connectionTo = async (address: Address, session?: Identity, silenceMs = usualSilenceMs): Promise<Connection | undefined> => {
  const encode = requestFrames(Number.POSITIVE_INFINITY)
  const socket = connect({ ...address, noDelay: true })
  let frames: Uint8Array[] = []
  let rest = Buffer.alloc(0)
  let isOpen = true
  let failure = ""
  let changed: () => void = () => undefined
  socket.on("connect", () => {
    const { sessionId, passwd } = session ?? { sessionId: 0n, passwd: new Uint8Array(16) }
    const request = { protocolVersion: 0, lastZxidSeen: zero, timeOut: sessionTimeoutMs, sessionId, passwd, readOnly: false }
    socket.write(encode.connect(request).slice())
  })
  socket.on("data", (bytes) => {
    rest = Buffer.concat([rest, bytes])
    while (rest.length >= lengthBytes && rest.length >= lengthBytes + rest.readInt32BE(0)) {
      const end = lengthBytes + Math.max(0, rest.readInt32BE(0))
      frames.push(new Uint8Array(rest.subarray(lengthBytes, end)))
      rest = rest.subarray(end)
    }
    changed()
  })
  socket.on("error", ({ message }) => void (failure = message))
  socket.on("close", () => {
    isOpen = false
    changed()
  })
  const until = (isDone: () => boolean): Promise<void> =>
    new Promise((resolve, reject) => {
      const fail = (): void => {
        socket.destroy()
        reject(new Error(`${formatAddress(address)} has not answered within ${silenceMs / 1000} s`))
      }
      const timer = setTimeout(fail, silenceMs)
      changed = () => {
        if (isOpen && !isDone()) return
        clearTimeout(timer)
        changed = () => undefined
        resolve()
      }
      changed()
    })
  await until(() => frames.length > 0)
  const [first] = frames.splice(0, 1)
  if (first === undefined && failure !== "") throw new Error(`${formatAddress(address)}: ${failure}`)
  const response = first && readConnectResponse(Jute.readerOf(first))
  if (response === undefined || Jute.isMalformed(response) || response.sessionId === 0n) {
    socket.destroy()
    return undefined
  }
  return {
    sessionId: response.sessionId,
    passwd: response.passwd,
    ask: (xid, requests) =>
      void socket.write(Buffer.concat(requests.map((request, index) => encode.request(xid + index, request).slice()))),
    heard: async (xid) => {
      await until(() => xid !== undefined && frames.some((bytes) => bytes.length >= 4 && new DataView(bytes.buffer).getInt32(0) === xid))
      const taken = frames
      frames = []
      return { frames: taken, isOpen }
    },
    close: () => void socket.destroy(),
  }
}

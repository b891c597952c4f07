/** A connection of a client, which sends and receives whole frames. */
import { connect } from "node:net"
import { setTimeout as sleep } from "node:timers/promises"
import type { Zxid } from "../../../../../src/base/zxid.ts"
import { createSplitter, handshakeFrame } from "../../../../../src/testing/frames.ts"

/** A session id and its password. */
export type Identity = { readonly sessionId: bigint; readonly passwd: Uint8Array }

export type Connection = {
  readonly send: (frame: Uint8Array) => void
  /** From now on, sends and reads only this many bytes in each step of `paceMs`, as over a slow link. */
  readonly pace: (bytes: number) => void
  /** Closes the connection. None of the callbacks is called afterwards. */
  readonly close: () => void
}

type ConnectionCallbacks = {
  readonly opened: () => void
  /** Called with each received frame, without its length. */
  readonly frame: (frame: Uint8Array) => void
  /** The connection has ended, or could not be opened. */
  readonly ended: () => void
}

export const paceMs = 100

export { requestFrame } from "../../../../../src/testing/frames.ts"

/** Asks for this session, or for a new one. `readOnly` is true for a client that accepts a server without a quorum. */
export const connectFrame = (lastZxidSeen: Zxid, timeOut: number, session: Identity | undefined, readOnly = false): Uint8Array =>
  handshakeFrame({ lastZxidSeen, timeOut, readOnly, ...(session && { sessionId: session.sessionId, passwd: session.passwd }) })

export const openConnection = (port: number, { opened, frame, ended }: ConnectionCallbacks): Connection => {
  const socket = connect({ host: "127.0.0.1", port, noDelay: true })
  let isOver = false
  const received = createSplitter()
  const takeFrame = (): Buffer | undefined => (isOver ? undefined : received.take())
  const end = (): void => {
    if (isOver) return
    isOver = true
    ended()
  }
  socket.on("connect", () => {
    if (!isOver) opened()
  })
  socket.on("data", (bytes: Buffer) => {
    received.add(bytes)
    for (let whole = takeFrame(); whole !== undefined; whole = takeFrame()) frame(whole)
  })
  socket.on("error", end)
  socket.on("close", end)
  let unsent: Buffer | undefined
  const keepPace = async (bytes: number): Promise<void> => {
    socket.pause()
    for (unsent = Buffer.alloc(0); !socket.destroyed; await sleep(paceMs)) {
      if (unsent.length > 0 && socket.writableLength === 0) {
        socket.write(unsent.subarray(0, bytes))
        unsent = unsent.subarray(bytes)
      }
      socket.read(Math.min(bytes, socket.readableLength))
    }
  }
  return {
    send: (bytes) => void (unsent === undefined ? socket.write(bytes) : (unsent = Buffer.concat([unsent, bytes]))),
    pace: (bytes) => void keepPace(bytes),
    close: () => {
      isOver = true
      socket.destroy()
    },
  }
}

/** The time in which a server must answer all requests of `exchange`, or close the connection, in ms. */
const answerMs = 5000

/** Sends each frame after the reply to the previous one. Returns the replies until the connection ends. */
export const exchange = async (port: number, requests: readonly Uint8Array[]): Promise<readonly Uint8Array[]> => {
  const replies: Uint8Array[] = []
  let connection: Connection | undefined
  const ended = new Promise<void>((resolve) => {
    const next = (): void => {
      const request = requests[replies.length]
      if (request === undefined) resolve()
      else connection?.send(request)
    }
    connection = openConnection(port, {
      opened: next,
      frame: (reply) => {
        replies.push(reply)
        next()
      },
      ended: resolve,
    })
  })
  await Promise.race([ended, sleep(answerMs)])
  connection?.close()
  return replies
}

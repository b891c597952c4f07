/**
 * Queries the vote of a running server like an unknown observer: connects to the election port, and sends a notification in the state LOOKING. The
 * server answers with its vote.
 */
import { connect } from "node:net"
import { nobody } from "../../src/base/ensemble.ts"
import { none } from "../../src/base/zxid.ts"
import type { Notification } from "../../src/protocol/zookeeper/election/notification.ts"
import { decodeNotification, encodeNotification, frame, takeFrame } from "../../src/wire/notification.ts"
import { encodeHandshake } from "../../src/wire/handshake.ts"

/**
 * The id of the next observer. It is higher than all server ids, so that the server keeps the connection instead of opening one itself. Each query
 * uses a new id, so that the server does not repeat its last message to an earlier one.
 */
let nextId = 2 ** 40 + process.pid * 2 ** 16

/** The notification of the observer. Version 1 contains no configuration. */
const question = frame(
  encodeNotification({
    state: "LOOKING",
    leader: nobody,
    zxid: none,
    electionEpoch: 1,
    peerEpoch: nobody,
    version: 1,
    configuration: "",
  }),
)

/** The bytes with which a new observer introduces itself and asks for the vote. The server does not connect to the address in them. */
export const introduction = (): readonly Uint8Array[] => [
  encodeHandshake({ layout: "V1", sid: nextId++, addresses: [{ host: "127.0.0.1", port: 1 }] }),
  question,
]

/** The answer of the server on this port of 127.0.0.1, or the reason why there is none. */
export const probe = (port: number, timeoutMs = 2000): Promise<Notification | string> =>
  new Promise((resolve) => {
    let received: Uint8Array = new Uint8Array()
    const socket = connect({ host: "127.0.0.1", port, noDelay: true })
    const settle = (answer: Notification | string): void => {
      socket.destroy()
      resolve(answer)
    }
    socket.setTimeout(timeoutMs, () => settle(`no answer within ${timeoutMs} ms`))
    socket.once("error", (error) => settle(error.message))
    socket.once("close", () => settle("the connection was closed"))
    socket.once("connect", () => {
      for (const bytes of introduction()) socket.write(bytes)
    })
    socket.on("data", (piece) => {
      received = Buffer.concat([received, piece])
      const taken = takeFrame(received)
      if (taken._tag === "Incomplete") return
      if (taken._tag === "Refused") return settle(taken.detail)
      const answer = decodeNotification(taken.value)
      settle(answer._tag === "Decoded" ? answer.value : answer.detail)
    })
  })

/** Forwards the bytes of one direction of a connection, as far as the rules allow. */
import type { ServerId } from "../../base/ensemble.ts"
import { fifoOf } from "../../client/protocol/fifo.ts"
import type { Fault, Faults } from "./faults.ts"
import type { Gate } from "./observed-connection.ts"

type LaneOptions = {
  readonly faults: Faults
  /**
   * Passes bytes to the checks, which call the gate for each message. Returns false if the messages cannot be found any more.
   */
  readonly read: (bytes: Uint8Array, gate: Gate) => boolean
  readonly write: (bytes: Uint8Array) => void
  /** Closes this direction after all bytes were written. */
  readonly finish: () => void
  /** Closes the connection. */
  readonly close: () => void
  /** True if a single message can be lost. Otherwise the connection ends before a dropped message, because TCP loses no single packet. */
  readonly losesMessages: boolean
}

export type Lane = {
  readonly push: (bytes: Uint8Array) => void
  /** The sender has closed its direction. */
  readonly end: () => void
  /** Forwards the messages that may pass now. */
  readonly flush: () => void
}

type Waiting = {
  readonly bytes: Uint8Array
  readonly deliver: () => void
  readonly fault: Fault
  /** True if the connection continues after the loss of this message. */
  readonly canBeLost: boolean
}

const noBytes = new Uint8Array(0)

/** Creates one direction of a connection. */
export const laneOf = ({ faults, read, write, finish, close, losesMessages }: LaneOptions): Lane => {
  const waiting = fifoOf<Waiting>()
  /** The bytes after the last complete message, and their position in the stream. A blocked snapshot has many pieces. */
  let rest: Uint8Array[] = []
  let at = 0
  let servers: readonly [ServerId | undefined, ServerId | undefined] = [undefined, undefined]
  let isReadable = true
  let hasEnded = false
  /** True after a dropped packet. Later ones can be in the same piece. */
  let isClosed = false

  const isBlocked = (): boolean => faults.isPartitioned(...servers)
  const passRest = (): void => {
    if (waiting.length() > 0 || isBlocked()) return
    // The beginning of a packet or a part of a snapshot can pass: the receiver waits for the rest.
    if (!(isReadable && losesMessages)) {
      for (const piece of rest) {
        write(piece)
        at += piece.length
      }
      rest = []
    }
    if (hasEnded) finish()
  }
  const passMessages = (): void => {
    while (!isBlocked()) {
      const first = waiting.first()
      if (first === undefined || (first.fault._tag === "wait" && !first.fault.isOver())) return
      waiting.shift()
      if (first.fault._tag === "drop") {
        if (first.canBeLost) continue
        waiting.takeAll()
        isClosed = true
        return close()
      }
      write(first.bytes)
      first.deliver()
    }
  }
  const flush = (): void => {
    if (isClosed) return
    passMessages()
    passRest()
  }
  const gate: Gate = (message, end, deliver) => {
    if (isClosed) return false
    servers = [message.from, message.to]
    const [first = noBytes, ...more] = rest
    const whole = more.length === 0 ? first : Buffer.concat(rest)
    const bytes = whole.subarray(0, end - at)
    rest = whole.length === bytes.length ? [] : [whole.subarray(end - at)]
    at = end
    // Without the handshake, the receiver would take the next message for it.
    const canBeLost = losesMessages && message._tag !== "Handshake"
    waiting.push({ bytes, deliver, fault: faults.decide(message), canBeLost })
    passMessages()
    return false
  }
  return {
    push: (bytes) => {
      if (isClosed) return
      rest.push(bytes)
      if (isReadable) isReadable = read(bytes, gate)
      if (!isClosed) passRest()
    },
    end: () => {
      hasEnded = true
      if (!isClosed) passRest()
    },
    flush,
  }
}

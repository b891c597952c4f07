/**
 * The input of a client connection. Handles requests within the time slices of the port, stores those that must wait, and leaves further
 * data in the socket. A long answer to a four-letter word takes the place of the requests.
 */
import * as Admission from "../../service/admission.ts"
import { jobOf } from "../../platform/time-slices.ts"
import type { Connection, ConnectionOptions } from "./connection.ts"
import { type FramesOptions, framesOf, lengthBytes } from "./frames.ts"
import type { LongAnswer } from "./long-answer.ts"

/** The functions of the connection that its input calls. */
type Receiver = {
  /** True while requests must wait. */
  readonly isBlocked: () => boolean
  /** True while the client reads its answers too slowly. */
  readonly isBehind: () => boolean
  /** True if the data is a single request that is handled even outside a time slice. */
  readonly isQuick: (bytes: Uint8Array, count: number) => boolean
  readonly handle: FramesOptions["frame"]
  readonly refused: FramesOptions["refused"]
  /** Called when data shows that the client is alive, although no request is handled. */
  readonly heard: () => void
  /** Called when the client has closed its side, and nothing waits any more. */
  readonly close: () => void
}

export type Input = Pick<Connection, "receive" | "wantedBytes"> & {
  /**
   * Schedules the waiting work for a later turn of the event loop, because the service may call this function in the middle of an
   * operation.
   */
  readonly wake: () => void
  /** Must be called when the ticket's place in the admission has changed. */
  readonly admissionChanged: () => void
  /** Ignores further data, and sends this answer after the next `wake`. */
  readonly answerWith: (answer: LongAnswer) => void
  /** True while work waits for a time slice. */
  readonly isWaiting: () => boolean
  readonly isSocketPaused: () => boolean
  /** Must be called when the client has closed its side. */
  readonly ended: () => void
  /** Drops the waiting work, and ignores further data. */
  readonly stop: () => void
}

/** Creates an input without data. */
export const inputOf = (
  { system: { machine, sizes }, socket, frameBytesMax, outgoing: { turn }, slices, admission }: ConnectionOptions,
  ticket: Admission.Ticket,
  { isBlocked, isBehind, isQuick, handle, refused, heard, close }: Receiver,
): Input => {
  const { smallWriteBytes } = sizes.store.service
  const frames = framesOf({ bytesMax: frameBytesMax, isHeld: () => isBlocked() || slices.isOver(), frame: handle, refused })
  let isStopped = false
  let isSocketPaused = false
  /** True if the client has closed its side. It may still wait for answers. */
  let isEnded = false
  let answer: LongAnswer | undefined

  const setReading = (isReading: boolean): void => {
    if (isReading !== isSocketPaused) return
    isSocketPaused = !isReading
    if (isReading) socket.resume()
    else socket.pause()
  }

  /**
   * Tells the admission about the stored bytes, and leaves further data in the socket unless it has room. Some requests are read ahead,
   * because pausing and resuming a socket are system calls.
   */
  const limitReading = (): void => {
    if (isStopped) return frames.drop()
    const length = frames.length()
    const missing = frames.missing()
    Admission.stored(ticket, frames.memoryBytes())
    if (missing > 0 && length + missing > smallWriteBytes) {
      setReading(Admission.mayReceive(ticket, length + missing))
      if (Admission.arrived(ticket, length)) heard()
      return
    }
    Admission.received(ticket)
    setReading(length < lengthBytes || missing > 0 || length < Admission.readAheadBytes(admission, isBehind()))
  }

  /** Continues a long answer, or handles waiting requests. Returns true if the time slice is over, and work is left. */
  const continueWork = (): boolean => {
    if (answer === undefined) frames.release()
    // The first waiting bytes may have been a four-letter word with a long answer.
    if (answer !== undefined) return answer()
    if (isBlocked()) return false
    if (slices.isOver() && frames.length() > 0 && frames.missing() === 0) return true
    if (isEnded) close()
    return false
  }

  const job = jobOf(
    () => {
      turn.begin()
      const isLeft = continueWork()
      turn.end()
      if (isBlocked()) Admission.decline(ticket)
      limitReading()
      return isLeft && !isStopped
    },
    () => frames.length() / sizes.waitingRequestBytesMax,
  )

  const wake = (): void => {
    if (!isBlocked() && ((frames.length() > 0 && frames.missing() === 0) || isEnded || answer !== undefined)) slices.later(job)
  }

  /** Stores requests that must wait. */
  const keep = (bytes: Uint8Array, count: number): void => {
    if (frames.keep(bytes, count)) heard()
    limitReading()
    wake()
  }

  return {
    receive: (bytes, count) => {
      machine.noteTraffic(count)
      if (isStopped || answer !== undefined) return
      if (job.isWaiting || isBlocked()) return keep(bytes, count)
      if (!slices.begin()) {
        if (frames.length() > 0 || !isQuick(bytes, count) || !handle(bytes, lengthBytes, count)) keep(bytes, count)
        return
      }
      turn.begin()
      frames.arrived(bytes, count)
      turn.end()
      slices.end()
      limitReading()
      wake()
    },
    wantedBytes: () => frames.missing() + Admission.readAheadBytes(admission),
    wake,
    admissionChanged: () => {
      if (ticket.uploadBytes > 0) setReading(ticket.line === undefined)
      slices.later(job)
    },
    answerWith: (next) => {
      answer = next
    },
    isWaiting: () => job.isWaiting,
    isSocketPaused: () => isSocketPaused,
    ended: () => {
      isEnded = true
      // Requests that wait are processed first, as in ZooKeeper, which reads all requests before it sees that the client has closed its side.
      // `continueWork` then closes the connection.
      const isWaiting = job.isWaiting || answer !== undefined || (isBlocked() && frames.length() > 0)
      if (!isWaiting) close()
    },
    stop: () => {
      isStopped = true
      slices.cancel(job)
      frames.drop()
    },
  }
}

/** Sends a long answer to a four-letter word in pieces, so that it neither blocks the event loop nor fills the memory. */
import type { TimeSlices } from "../../platform/time-slices.ts"
import type { System } from "../system/system.ts"

/**
 * Sends the next pieces. Returns true if the time slice is over, and pieces are left. Many monitors read only once, so pieces are collected
 * across time slices, and a short answer leaves in one write.
 */
export type LongAnswer = () => boolean

type LongAnswerOptions = {
  readonly system: System
  readonly slices: TimeSlices
  /** True while the answer must wait. */
  readonly isBlocked: () => boolean
  readonly send: (bytes: Uint8Array) => void
  /** Called after the last piece. */
  readonly close: () => void
}

/** Creates an answer of which nothing is sent yet. */
export const longAnswerOf = (
  text: Iterable<string>,
  { system: { clock, sizes }, slices, isBlocked, send, close }: LongAnswerOptions,
): LongAnswer => {
  const pieces = text[Symbol.iterator]()
  let unsentText = ""
  return () => {
    while (!isBlocked()) {
      const { done, value } = pieces.next()
      if (done !== true) unsentText += value
      if (done === true || unsentText.length >= sizes.wordBlockLength) {
        send(Buffer.from(unsentText))
        unsentText = ""
      }
      if (done === true) {
        close()
        return false
      }
      clock.read()
      if (slices.isOver()) return true
    }
    return false
  }
}

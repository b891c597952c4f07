/**
 * Interrupts connections between clients and healthy servers: it closes them between two packets or within a packet, delays packets, and
 * delivers them in pieces. A correct server and its clients must cope with this.
 */
import type { Random } from "../../../../src/base/random.ts"
import { special } from "../../../../src/client/protocol/reply-handler.ts"
import { lengthBytes } from "../../../../src/client/protocol/requests.ts"
import type { Sides } from "./conversation.ts"

/** The shares of packets after which the connection is closed, within which it is closed, and which are delayed or delivered in pieces. */
const closed = 0.01
const torn = 0.005
const delayed = 0.05
const split = 0.05
/**
 * The share of watch events before which the connection is closed if another event has just arrived. It is high, because one transaction can
 * cause several events, and only few events follow another one.
 */
const closedBetweenEvents = 0.5
const delayMaxMs = 300

const isEvent = (frame: Uint8Array): boolean =>
  frame.length >= 2 * lengthBytes && new DataView(frame.buffer, frame.byteOffset).getInt32(lengthBytes) === special.event

/** Changes the delivery of the frames in both directions, but not their order. */
export const interrupted = (sides: Sides, random: Random): Sides => {
  const now = { isClosed: false }
  const close = (): void => {
    now.isClosed = true
    sides.hangUp()
  }
  const line = (deliver: (bytes: Uint8Array) => void): ((frame: Uint8Array) => void) => {
    const waiting: Uint8Array[] = []
    const own = { isDelayed: false }
    let wasEvent = false
    const later = (then: () => void): void => {
      own.isDelayed = true
      setTimeout(
        () => {
          own.isDelayed = false
          if (!now.isClosed) then()
          flow()
        },
        random.skewed(0, delayMaxMs),
      )
    }
    const pass = (frame: Uint8Array): void => {
      const followsEvent = wasEvent && isEvent(frame)
      wasEvent = isEvent(frame)
      if (followsEvent && random.chance(closedBetweenEvents)) return close()
      deliver(frame)
      if (random.chance(closed)) close()
    }
    const flow = (): void => {
      while (!own.isDelayed && !now.isClosed) {
        const frame = waiting.shift()
        if (frame === undefined) return
        const at = random.between(1, frame.length - 1)
        if (random.chance(torn)) {
          deliver(frame.subarray(0, at))
          close()
        } else if (random.chance(delayed)) later(() => pass(frame))
        else if (random.chance(split)) {
          deliver(frame.subarray(0, at))
          later(() => deliver(frame.subarray(at)))
        } else pass(frame)
      }
    }
    return (frame) => {
      waiting.push(frame)
      flow()
    }
  }
  return { ...sides, toServer: line(sides.toServer), toClient: line(sides.toClient) }
}

/**
 * The memory for the incomplete and waiting requests of all clients.
 *
 * Many large requests that arrive at the same time could fill it before one is complete. So above half of the limit, a request is only read
 * if there is room for all its missing bytes, and the others wait in their sockets. Below that, nothing is reserved, so that a client that
 * only announces a request delays nobody.
 */
import type { System } from "../system/system.ts"

/** The connection of a client. */
export type Sender = {
  /** Called when the waiting request has room. */
  readonly admitted: () => void
  /** Called regularly while the request waits. The client's pings are behind it. */
  readonly waits: () => void
  /** Called if the client does not use its room while others wait. */
  readonly stalled: () => void
}

export type RequestMemory = {
  /** The bytes that all clients use. */
  readonly bytes: () => number
  /** Updates the bytes of one client. Returns true if it must be disconnected: they have grown beyond the limit, and are at least the average. */
  readonly update: (before: number, after: number) => boolean
  /** True if the server may read a large request that lacks this many bytes. Otherwise `admitted` follows. */
  readonly admits: (sender: Sender, missing: number) => boolean
  /** Must be called when such a request is complete, or is not read for another reason. */
  readonly leave: (sender: Sender) => void
}

const reviewMs = 1000
const idleReviewsMax = 3

/** Creates an unused memory. */
export const requestMemoryOf = (bytesMax: () => number, { clock, sizes }: System): RequestMemory => {
  /** While others wait, an admitted client must send this much between two reviews. */
  const progressBytesMin = sizes.store.service.smallWriteBytes
  let bytes = 0
  let clients = 0
  /** The requests that are read without room. Each one can only be stopped after its next piece. */
  const unreserved = new Set<Sender>()
  /** The missing bytes of the requests with room, and their sum. */
  const reserved = new Map<Sender, { missing: number; missingAtReview: number }>()
  let reservedBytes = 0
  /** The missing bytes of the requests without room, oldest first. */
  const waiting = new Map<Sender, number>()
  /** The number of reviews since a request with room has ended. */
  let idleReviews = 0
  let timer: NodeJS.Timeout | undefined

  const expectedBytes = (): number => bytes + reservedBytes + unreserved.size * sizes.waitingRequestBytesMax

  /**
   * An eighth remains for small requests. A single request may use it, too. If nothing frees memory for long, that request continues in any
   * case, so that either it or its connection ends.
   */
  const hasRoom = (missing: number): boolean =>
    reserved.size === 0 ? bytes + missing <= bytesMax() || idleReviews >= idleReviewsMax : expectedBytes() + missing <= (7 / 8) * bytesMax()

  const reserve = (sender: Sender, missing: number): void => {
    const former = reserved.get(sender)
    reservedBytes += missing - (former?.missing ?? 0)
    reserved.set(sender, { missing, missingAtReview: former?.missingAtReview ?? Number.POSITIVE_INFINITY })
  }

  const admitWaiting = (): void => {
    for (const [sender, missing] of waiting) {
      if (!hasRoom(missing)) return
      waiting.delete(sender)
      reserve(sender, missing)
      sender.admitted()
    }
    clock.clearTimeout(timer)
    timer = undefined
  }

  const review = (): void => {
    timer = clock.setTimeout(review, reviewMs)
    idleReviews += 1
    for (const sender of waiting.keys()) sender.waits()
    for (const [sender, room] of Array.from(reserved)) {
      if (waiting.size > 0 && room.missingAtReview - room.missing < progressBytesMin) sender.stalled()
      room.missingAtReview = room.missing
    }
    admitWaiting()
  }

  return {
    bytes: () => bytes,
    update: (before, after) => {
      bytes += after - before
      clients += Number(after > 0) - Number(before > 0)
      if (after < before && waiting.size > 0) admitWaiting()
      return after > before && bytes > bytesMax() && after * clients >= bytes
    },
    admits: (sender, missing) => {
      if (!reserved.has(sender)) {
        unreserved.add(sender)
        if (waiting.size === 0 && expectedBytes() <= bytesMax() / 2) return true
        unreserved.delete(sender)
        if (waiting.size > 0 || !hasRoom(missing)) {
          waiting.set(sender, missing)
          timer ??= clock.setTimeout(review, reviewMs)
          return false
        }
      }
      reserve(sender, missing)
      return true
    },
    leave: (sender) => {
      unreserved.delete(sender)
      if (reserved.has(sender)) idleReviews = 0
      reservedBytes -= reserved.get(sender)?.missing ?? 0
      if (reserved.delete(sender) || waiting.delete(sender)) admitWaiting()
    },
  }
}

/**
 * The memory for the incomplete and waiting requests of all clients.
 *
 * Many large requests that arrive at the same time could fill it before one is complete. So above half of the limit, a request is only read
 * if there is room for all its missing bytes, and the others wait in their sockets. A silent client loses its room. Waiting renews no
 * session, because the client may be dead.
 */
import type { System } from "../system/system.ts"

/** The connection on which a large request arrives. */
export type Sender = {
  /** The bytes that the client uses. */
  readonly bytes: () => number
  /** Called when the waiting request has room. */
  readonly admitted: () => void
  /** True while the server is too busy to read. That time is no silence. */
  readonly isDelayed: () => boolean
  /** Called if the client stays silent with at least an average share, while the limit is exceeded. */
  readonly stalled: () => void
}

export type RequestMemory = {
  /** The bytes that all clients use. */
  readonly bytes: () => number
  /**
   * Updates the bytes of one client. Returns true if it must be disconnected: they have grown beyond the limit without room, and are at least
   * the average.
   */
  readonly update: (before: number, after: number, sender: Sender | undefined) => boolean
  /** True if the server may read a large request that lacks this many bytes. Otherwise `admitted` follows. */
  readonly admits: (sender: Sender, missing: number) => boolean
  /** Must be called when such a request is complete, or is not read for another reason. */
  readonly leave: (sender: Sender) => void
}

const reviewMs = 100

/**
 * The silence after which a request loses its claim. `free`: it is read without room, and claims only its next piece. `offered`: it has
 * just got room. `reserved`: it has used that room. `silent`: it has lost its claim, and is still read.
 */
const patienceMs = { free: 2 * reviewMs, offered: 2 * reviewMs, reserved: 3000, silent: 3000 }

type Phase = keyof typeof patienceMs
type Arrival = { readonly phase: Phase; readonly missing: number; silentMs: number }

/** Creates an unused memory. */
export const requestMemoryOf = (bytesMax: () => number, { clock, sizes }: System): RequestMemory => {
  let bytes = 0
  let clients = 0
  /** The requests that are read, the bytes that they claim, and the number of those with room. */
  const arrivals = new Map<Sender, Arrival>()
  let claimedBytes = 0
  let rooms = 0
  /** The other requests, oldest first, and the bytes that they use. */
  const waiting = new Map<Sender, { readonly missing: number; readonly used: number }>()
  let waitingBytes = 0
  let timer: NodeJS.Timeout | undefined

  const hasRoom = (arrival?: Arrival): boolean => arrival?.phase === "offered" || arrival?.phase === "reserved"

  const count = (arrival: Arrival | undefined, sign: 1 | -1): void => {
    if (arrival === undefined || arrival.phase === "silent") return
    claimedBytes += sign * (hasRoom(arrival) ? arrival.missing : Math.min(arrival.missing, sizes.waitingRequestBytesMax))
    if (hasRoom(arrival)) rooms += sign
  }
  const enter = (sender: Sender, phase: Phase, missing: number, silentMs = 0): void => {
    count(arrivals.get(sender), -1)
    arrivals.set(sender, { phase, missing, silentMs })
    count(arrivals.get(sender), 1)
  }
  const forget = (sender: Sender): void => {
    count(arrivals.get(sender), -1)
    arrivals.delete(sender)
    waitingBytes -= waiting.get(sender)?.used ?? 0
    waiting.delete(sender)
  }

  /** True if the limit is exceeded, and this client uses at least the average. */
  const isTooMuch = (used: number): boolean => bytes > bytesMax() && used * clients >= bytes

  /**
   * A request leaves twice its size for smaller ones. A single one may exceed the limit, because the beginnings of the waiting requests can
   * fill the memory, and only their ends free it.
   */
  const fits = (missing: number): boolean =>
    rooms === 0 ? bytes <= bytesMax() || bytes - waitingBytes <= bytesMax() / 2 : bytes + claimedBytes + 3 * missing <= bytesMax()

  const admitWaiting = (): void => {
    for (const [sender, { missing }] of waiting) {
      if (!fits(missing)) continue
      forget(sender)
      enter(sender, "offered", missing)
      sender.admitted()
    }
  }

  const review = (): void => {
    for (const [sender, arrival] of arrivals) {
      if (!sender.isDelayed()) arrival.silentMs += reviewMs
      const { phase, missing, silentMs } = arrival
      if (silentMs < patienceMs[phase]) continue
      if (phase !== "silent") enter(sender, "silent", missing, silentMs)
      else if (isTooMuch(sender.bytes())) sender.stalled()
    }
    admitWaiting()
    timer = undefined
    planReview()
  }
  const planReview = (): void => {
    if (waiting.size > 0 || bytes > bytesMax()) timer ??= clock.setTimeout(review, reviewMs)
  }

  return {
    bytes: () => bytes,
    update: (before, after, sender) => {
      bytes += after - before
      clients += Number(after > 0) - Number(before > 0)
      return after > before && isTooMuch(after) && !hasRoom(sender && arrivals.get(sender))
    },
    admits: (sender, missing) => {
      const former = arrivals.get(sender)
      if (former?.missing === missing) return true
      forget(sender)
      const phase = hasRoom(former) ? "reserved" : bytes + claimedBytes <= bytesMax() / 2 ? "free" : fits(missing) ? "offered" : undefined
      if (phase !== undefined) enter(sender, phase, missing)
      else {
        waiting.set(sender, { missing, used: sender.bytes() })
        waitingBytes += sender.bytes()
      }
      planReview()
      return phase !== undefined
    },
    leave: (sender) => {
      const hadRoom = hasRoom(arrivals.get(sender))
      forget(sender)
      if (hadRoom) admitWaiting()
    },
  }
}

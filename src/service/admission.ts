/**
 * Admission: decides when a request is read from its socket, and when it is handled. A request that
 * lacks something waits in the *line* for it, and TCP slows its client down.
 *
 *     socket ─► requests ─► arrives ─► own ─┬─► window or small ─► write ─► answered
 *                  ▲           │            └─► answers ─────────► read ──► sent
 *                  └── slow ◄──┘
 *
 * | line     | waits for                                                                     |
 * | -------- | ----------------------------------------------------------------------------- |
 * | requests | memory for the whole of a large request                                       |
 * | slow     | the end of other slow uploads, which must leave memory for quick ones         |
 * | own      | answers to the same connection, while the server has many unanswered requests |
 * | window   | answers to other large writes                                                 |
 * | small    | answers to other small writes                                                 |
 * | answers  | memory for a large answer                                                     |
 *
 * The window is about what the ensemble has answered in the last half second. So the queues behind
 * it stay that short, whether a link, a disk or a processor is the limit, and PINGs and ACKs do not
 * wait long behind data. The window also has a fixed part, `busyOutstandingBytes`.
 *
 * Requests and answers share the *room*: the free memory of the pool. Each of them may always use a
 * spare part of it, so one of any size gets through. (Apache counts only the requests.)
 */
import type { Sizes } from "../base/sizes.ts"

export type AdmissionOptions = {
  readonly sizes: Sizes["service"]
  /** The limits for the number (globalOutstandingLimit) and the size of the unanswered requests. */
  readonly outstandingMax: number
  readonly outstandingBytesMax: number
  /** The most bytes of waiting requests that are read ahead from one socket. */
  readonly readAheadBytesMax: number
  /** The output that small answers, which need no admission, can leave unsent on one connection. */
  readonly smallOutputBytesMax: number
  readonly roomBytes: () => number
  readonly nowMs: () => number
  /** Asks for one call of `review`, after `reviewMs`. */
  readonly planReview: () => void
}

/** The needs of a request until it is answered. */
export type Cost = {
  /** True if the request goes to the leader. */
  readonly isOrdered: boolean
  /** The size of the request, with the additions on its way to the leader. */
  readonly bytes: number
  /** The expected size of the answer, unless it is small. */
  readonly answerBytes: number
}

/** The outputs for one connection. */
export type Holder = {
  /** The ticket has left its line, or has joined one. Must not handle requests before it returns. */
  readonly changed: () => void
  /** The connection must end, because it holds memory that others need, and makes no progress. */
  readonly close: (why: string) => void
}

const orderedLines = ["slow", "requests", "window", "small", "answers"] as const
type OrderedLine = (typeof orderedLines)[number]
type Line = OrderedLine | "own"

/** The state of one connection. */
export type Ticket = {
  readonly admission: Admission
  readonly holder: Holder
  line: Line | undefined
  /** The cost of the next request while it waits in a line. After that, the cost is reserved. */
  next: Cost | undefined
  /** The memory of the received bytes that are not handled yet. */
  storedBytes: number
  /** The size of the next request, if it is large and has arrived in pieces; otherwise 0. */
  uploadBytes: number
  /** The memory that is reserved for it. */
  claimedBytes: number
  /** The part of it that had arrived at the last sign of progress. */
  arrivedBytes: number
  /** The time since it has got its memory. It counts, like `silentMs`, only while memory is short. */
  uploadMs: number
  isSlow: boolean
  /** The number and the cost of the unanswered requests. */
  count: number
  bytes: number
  answerBytes: number
  unsentBytes: number
  /** The output that had room, or was admitted. The rest, `excessBytes`, consists mostly of events. */
  coveredBytes: number
  excessBytes: number
  /** The time without progress in sending or reading, and its limit. */
  silentMs: number
  silentMsMax: number
}

/** Fields with the names of a ticket's fields are their sums. */
export type Admission = {
  readonly options: AdmissionOptions
  readonly lines: Readonly<Record<Line, Set<Ticket>>>
  /** The number of tickets in all lines. */
  waiting: number
  /** The connections on which a large request arrives, and those with unsent output. */
  readonly uploading: Set<Ticket>
  readonly behind: Set<Ticket>
  /** The last result of `options.roomBytes`. */
  roomBytes: number
  /** Stored or claimed memory. */
  requestBytes: number
  claimedBytes: number
  slowBytes: number
  count: number
  bytes: number
  /** The part of `bytes` in the window. */
  largeBytes: number
  answerBytes: number
  unsentBytes: number
  /** The part of `unsentBytes` that needs no memory, because equal answers share theirs. */
  sharedBytes: number
  excessBytes: number
  /** The size of the recently answered requests at `answeredAtMs`. Older ones count less. */
  answeredBytes: number
  answeredAtMs: number
  isReviewPlanned: boolean
}

export const reviewMs = 100

/** The time for which a full window keeps the ensemble busy, in ms. */
const windowMs = 500

/** After this time, an upload is slow unless its rate lets it end within the second one. */
const trialMs = 3 * reviewMs
const quickUploadMs = 3000

/** A client that is behind may store this many times the usual bytes, because its pings follow its other requests. */
const behindFactor = 64

/** The limit for the silence of a connection without a session, in ms. */
const sessionlessSilenceMs = 3000

/** The state without connections. */
export const admissionOf = (options: AdmissionOptions): Admission => ({
  options,
  lines: {
    slow: new Set(),
    requests: new Set(),
    window: new Set(),
    small: new Set(),
    answers: new Set(),
    own: new Set(),
  },
  waiting: 0,
  uploading: new Set(),
  behind: new Set(),
  roomBytes: options.roomBytes(),
  requestBytes: 0,
  claimedBytes: 0,
  slowBytes: 0,
  count: 0,
  bytes: 0,
  largeBytes: 0,
  answerBytes: 0,
  unsentBytes: 0,
  sharedBytes: 0,
  excessBytes: 0,
  answeredBytes: 0,
  answeredAtMs: 0,
  isReviewPlanned: false,
})

/** The state of a new connection. */
export const ticketOf = (admission: Admission, holder: Holder): Ticket => ({
  admission,
  holder,
  line: undefined,
  next: undefined,
  storedBytes: 0,
  uploadBytes: 0,
  claimedBytes: 0,
  arrivedBytes: 0,
  uploadMs: 0,
  isSlow: false,
  count: 0,
  bytes: 0,
  answerBytes: 0,
  unsentBytes: 0,
  coveredBytes: 0,
  excessBytes: 0,
  silentMs: 0,
  silentMsMax: sessionlessSilenceMs,
})

const outputBytes = (all: Admission): number => all.answerBytes + all.unsentBytes - all.sharedBytes

/** The memory that requests and answers use, or have reserved. */
export const usedBytes = (all: Admission): number => all.requestBytes + all.bytes + outputBytes(all)

const spareBytes = (all: Admission): number => Math.min(all.roomBytes / 6, all.options.sizes.spareBytesMax)

const hasRoom = (all: Admission, bytes: number): boolean => usedBytes(all) + bytes <= all.roomBytes - spareBytes(all)

/** Input: the free memory may have changed. */
export const measureRoom = (all: Admission): void => void (all.roomBytes = all.options.roomBytes())

const windowBytes = (all: Admission): number => {
  const { sizes, outstandingBytesMax } = all.options
  const nowMs = all.options.nowMs()
  all.answeredBytes *= Math.exp(Math.min(all.answeredAtMs - nowMs, 0) / windowMs)
  all.answeredAtMs = nowMs
  return Math.min(sizes.busyOutstandingBytes + all.answeredBytes, outstandingBytesMax)
}

/** True if the slow uploads, with this one, leave this many spare parts of the room. */
const fitsSlowly = ({ admission: all, uploadBytes }: Ticket, spares: number): boolean =>
  all.slowBytes === 0 || all.slowBytes + uploadBytes <= all.roomBytes - spares * spareBytes(all)

/** True if the next request of this ticket can have the thing for which this line waits. */
const fits = (line: OrderedLine, ticket: Ticket, answerBytes = 0): boolean => {
  const { admission: all, uploadBytes, storedBytes } = ticket
  switch (line) {
    case "slow":
      return fitsSlowly(ticket, 3)
    case "requests":
      return hasRoom(all, uploadBytes - storedBytes) || all.claimedBytes < spareBytes(all)
    case "window":
      return all.largeBytes <= windowBytes(all)
    case "small":
      return all.bytes - all.largeBytes <= all.options.outstandingBytesMax
    case "answers":
      return hasRoom(all, answerBytes) || outputBytes(all) < spareBytes(all)
  }
}

const passes = (line: OrderedLine, ticket: Ticket, answerBytes = 0): boolean =>
  ticket.admission.lines[line].size === 0 && fits(line, ticket, answerBytes)

/** True if the unanswered requests take more than this share of their limits. */
const exceeds = ({ count, bytes, options }: Admission, share: number): boolean =>
  count > share * options.outstandingMax || bytes > share * options.outstandingBytesMax

/** A connection with large writes, or with large reads behind a write, must slow down only itself. */
const isOverShare = ({ admission: all, bytes, answerBytes }: Ticket): boolean => {
  const { sizes, outstandingBytesMax } = all.options
  return (
    (bytes > sizes.outstandingShareBytes && all.bytes > sizes.busyOutstandingBytes) ||
    (answerBytes > sizes.outstandingShareBytes && all.answerBytes > outstandingBytesMax)
  )
}

const awaitsMemory = ({ lines }: Admission): boolean => lines.requests.size + lines.slow.size + lines.answers.size > 0

/** True while no request waits for memory, and half of the room is free. */
export const isAmple = (all: Admission): boolean =>
  usedBytes(all) <= all.roomBytes / 2 && (all.waiting === 0 || !awaitsMemory(all))

const planReview = (all: Admission): void => {
  if (all.isReviewPlanned || isAmple(all)) return
  all.isReviewPlanned = true
  all.options.planReview()
}

const moveTo = (line: Line | undefined, ticket: Ticket): void => {
  const all = ticket.admission
  if (ticket.line !== undefined) all.lines[ticket.line].delete(ticket)
  if (line !== undefined) all.lines[line].add(ticket)
  all.waiting += Number(line !== undefined) - Number(ticket.line !== undefined)
  ticket.line = line
  planReview(all)
}

const hold = (ticket: Ticket, storedBytes: number, claimedBytes: number): void => {
  const all = ticket.admission
  all.requestBytes += Math.max(storedBytes, claimedBytes) - Math.max(ticket.storedBytes, ticket.claimedBytes)
  all.claimedBytes += claimedBytes - ticket.claimedBytes
  ticket.storedBytes = storedBytes
  ticket.claimedBytes = claimedBytes
}

const setSlow = (ticket: Ticket, isSlow: boolean): void => {
  ticket.admission.slowBytes += (Number(isSlow) - Number(ticket.isSlow)) * ticket.uploadBytes
  ticket.isSlow = isSlow
}

const continueSlowly = (ticket: Ticket): void => {
  setSlow(ticket, true)
  moveTo("requests", ticket)
}

const beginUpload = (ticket: Ticket): void => {
  hold(ticket, ticket.storedBytes, ticket.uploadBytes)
  ticket.uploadMs = 0
  ticket.silentMs = 0
  ticket.admission.uploading.add(ticket)
  planReview(ticket.admission)
}

const addCost = (all: Admission, { isOrdered, bytes, answerBytes }: Cost, sign: 1 | -1): void => {
  all.bytes += sign * bytes
  all.answerBytes += sign * answerBytes
  // Small writes take no part of the window, or they could keep it full.
  if (isOrdered && bytes > all.options.sizes.smallWriteBytes) all.largeBytes += sign * bytes
}

const release = (ticket: Ticket): void => {
  moveTo(undefined, ticket)
  ticket.holder.changed()
}

/** Admits the first requests of each line, as far as they fit. */
const advance = (all: Admission): void => {
  if (all.waiting === all.lines.own.size) return
  for (const line of orderedLines)
    for (const ticket of all.lines[line]) {
      if (!fits(line, ticket, ticket.next?.answerBytes)) break
      if (line === "slow") {
        continueSlowly(ticket)
        continue
      }
      if (ticket.next === undefined) beginUpload(ticket)
      else addCost(all, ticket.next, 1)
      release(ticket)
    }
}

/** Input: the received bytes of a connection now take this much memory. Must also follow the handling of requests. */
export const stored = (ticket: Ticket, bytes: number): void => {
  if (bytes > ticket.storedBytes) measureRoom(ticket.admission)
  hold(ticket, bytes, ticket.claimedBytes)
  advance(ticket.admission)
}

/** The bytes that a connection may store without asking. */
export const readAheadBytes = ({ requestBytes, roomBytes, options }: Admission, isBehind = false): number =>
  requestBytes < roomBytes / 4
    ? options.readAheadBytesMax * (isBehind ? behindFactor : 1)
    : options.sizes.smallWriteBytes

/** Input: a large request of this size has begun. True if its rest may be read; otherwise `changed` follows. */
export const mayReceive = (ticket: Ticket, bytes: number): boolean => {
  if (ticket.uploadBytes === 0) {
    ticket.uploadBytes = bytes
    ticket.arrivedBytes = 0
    if (passes("requests", ticket)) beginUpload(ticket)
    else moveTo("requests", ticket)
  }
  return ticket.line === undefined
}

/** Input: this much of the large request is there. True if that is progress, which a trickle is not. */
export const arrived = (ticket: Ticket, bytes: number): boolean => {
  if (bytes - ticket.arrivedBytes < ticket.admission.options.sizes.smallWriteBytes) return false
  ticket.arrivedBytes = bytes
  ticket.silentMs = 0
  return true
}

/** Input: the next request is complete. It keeps its memory until it is handled. */
export const received = (ticket: Ticket): void => {
  if (ticket.uploadBytes === 0) return
  moveTo(undefined, ticket)
  setSlow(ticket, false)
  ticket.uploadBytes = 0
  ticket.admission.uploading.delete(ticket)
}

/** Input: the connection does not use its turn, for a reason of its own. It must ask again. */
export const decline = (ticket: Ticket): void => {
  if (ticket.line !== undefined || ticket.next === undefined) return
  addCost(ticket.admission, ticket.next, -1)
  ticket.next = undefined
}

/** The line in which a complete request must wait; undefined if it can be handled now. */
const lineFor = (ticket: Ticket, { isOrdered, bytes, answerBytes }: Cost): Line | undefined => {
  const all = ticket.admission
  if (ticket.count > 0 && (exceeds(all, 1) || isOverShare(ticket))) return "own"
  if (!isOrdered && answerBytes === 0) return undefined
  if (!isOrdered) measureRoom(all)
  const line = !isOrdered ? "answers" : bytes > all.options.sizes.smallWriteBytes ? "window" : "small"
  return passes(line, ticket, answerBytes) ? undefined : line
}

/** Input: a complete request is next. True if it must be handled now; otherwise `changed` follows. */
export const mayHandle = (ticket: Ticket, cost: Cost): boolean => {
  received(ticket)
  if (ticket.line !== undefined) return false
  const line = ticket.next === undefined ? lineFor(ticket, cost) : undefined
  if (line !== undefined) {
    if (line !== "own") ticket.next = cost
    moveTo(line, ticket)
    return false
  }
  decline(ticket)
  if (ticket.claimedBytes > 0) hold(ticket, ticket.storedBytes, 0)
  if (cost.answerBytes > 0)
    ticket.coveredBytes = Math.min(ticket.coveredBytes, ticket.unsentBytes + ticket.answerBytes) + cost.answerBytes
  return true
}

const addOutstanding = (ticket: Ticket, cost: Cost, sign: 1 | -1): void => {
  addCost(ticket.admission, cost, sign)
  ticket.admission.count += sign
  ticket.count += sign
  ticket.bytes += sign * cost.bytes
  ticket.answerBytes += sign * cost.answerBytes
}

/** Input: a handled request waits for its answer. A write keeps its cost while it is repeated. */
export const queued = (ticket: Ticket, cost: Cost): void => addOutstanding(ticket, cost, 1)

/** Input: a queued request is answered, or dropped. Its connection may have ended. */
export const dequeued = (ticket: Ticket, cost: Cost, isAnswered: boolean): void => {
  const all = ticket.admission
  // Connections wait until half of the limits are free, because requests that arrive together share their flushes.
  const wasBusy = all.waiting > 0 && exceeds(all, 1 / 2)
  const wasOverShare = ticket.line === "own" && isOverShare(ticket)
  addOutstanding(ticket, cost, -1)
  if (isAnswered) all.answeredBytes += cost.bytes
  if (all.waiting === 0) return
  const isBusy = exceeds(all, 1 / 2)
  if (wasBusy && !isBusy) for (const one of all.lines.own) if (!isOverShare(one)) release(one)
  if (ticket.line === "own" && (ticket.count === 0 || ((wasOverShare || !isBusy) && !isOverShare(ticket))))
    release(ticket)
  advance(all)
}

/**
 * Input: the unsent output of a connection now takes this much memory. Events cannot wait, so they
 * can exceed the room. The connections with most of them are then closed.
 */
export const unsent = (ticket: Ticket, bytes: number): void => {
  const all = ticket.admission
  const growth = bytes - ticket.unsentBytes
  if (growth === 0) return
  measureRoom(all)
  if (growth < 0) ticket.coveredBytes = Math.min(ticket.coveredBytes, bytes + ticket.answerBytes)
  else if (hasRoom(all, 0)) ticket.coveredBytes = Math.max(ticket.coveredBytes, bytes)
  const excessBytes = Math.max(bytes - ticket.coveredBytes, 0)
  all.excessBytes += excessBytes - ticket.excessBytes
  all.unsentBytes += growth
  ticket.excessBytes = excessBytes
  ticket.unsentBytes = bytes
  if (bytes > 0) all.behind.add(ticket)
  else all.behind.delete(ticket)
  if (growth < 0) {
    progressed(ticket)
    return advance(all)
  }
  planReview(all)
  const isLong = bytes > all.options.smallOutputBytesMax && bytes * all.behind.size >= all.unsentBytes
  // Requests give their memory back by themselves, so they are no reason.
  const isFull = all.excessBytes > spareBytes(all) && outputBytes(all) > all.roomBytes / 3
  if (isFull && isLong && excessBytes > 0)
    ticket.holder.close(`${bytes} bytes of events and answers wait for the client, and the memory is full`)
}

/** Input: the client has read a part of its output. */
export const progressed = (ticket: Ticket): void => void (ticket.silentMs = 0)

/** Input: the connection handles no more requests. Its queued requests and its output still count. */
export const leave = (ticket: Ticket): void => {
  decline(ticket)
  received(ticket)
  moveTo(undefined, ticket)
  ticket.next = undefined
  hold(ticket, 0, 0)
  advance(ticket.admission)
}

/** Takes the memory back from slow uploads that do not fit beside the other slow ones. */
const reviewUploads = (all: Admission): void => {
  let interruptedBytes = 0
  for (const ticket of all.lines.slow) {
    ticket.uploadMs += reviewMs
    // Its library gives up soon, or it is dead and keeps its locks. Only reading tells, so it overtakes the others.
    if (ticket.uploadMs > ticket.silentMsMax && fitsSlowly(ticket, 2)) continueSlowly(ticket)
    else interruptedBytes += ticket.storedBytes
  }
  for (const ticket of all.uploading) {
    ticket.uploadMs += reviewMs
    const { isSlow, uploadMs, uploadBytes, arrivedBytes } = ticket
    if (isSlow || uploadMs < trialMs || uploadMs * uploadBytes <= quickUploadMs * arrivedBytes) continue
    // Only the end of an upload frees its beginning, so interrupted ones must not fill the memory.
    if (passes("slow", ticket) || interruptedBytes + ticket.storedBytes > spareBytes(all)) {
      setSlow(ticket, true)
      continue
    }
    interruptedBytes += ticket.storedBytes
    all.uploading.delete(ticket)
    hold(ticket, ticket.storedBytes, 0)
    moveTo("slow", ticket)
    ticket.holder.changed()
  }
}

/** Input: `reviewMs` have passed. Time counts only in these steps, so a pause of the server is no silence of a client. */
export const review = (all: Admission): void => {
  all.isReviewPlanned = false
  measureRoom(all)
  reviewUploads(all)
  advance(all)
  for (const ticket of new Set([...all.uploading, ...all.behind])) {
    ticket.silentMs += reviewMs
    if (ticket.silentMs <= ticket.silentMsMax || (!awaitsMemory(all) && hasRoom(all, 0))) continue
    const what = ticket.unsentBytes > 0 ? "read none of its answers" : "not continued its request"
    ticket.holder.close(`the client has ${what} for ${ticket.silentMs} ms, and others need its memory`)
  }
  planReview(all)
}

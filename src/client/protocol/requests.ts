/** Requests: their outcomes, their frames, and the queues in which they wait. */
import { type ConnectRequest, writeConnectRequest } from "../../request/connect.ts"
import type { Reply } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import { opOf, writeRequest } from "../../request/writing.ts"
import { clear, writeInt, type Writer, writerOf, writtenView } from "../../wire/jute-writer.ts"
import { fifoOf } from "./fifo.ts"

/** The reason for the end of a session: it expired, the server refused the authentication, or the client closed it. */
export type Ending = "expired" | "auth-failed" | "closed"

/** The reason why a request failed. */
export type Failure =
  /** The server replied with an error code. */
  | { readonly _tag: "refused"; readonly err: number }
  /**
   * The connection was lost, or there was no connection for the whole session timeout. If the request was sent, the server may have
   * executed it.
   */
  | { readonly _tag: "lost"; readonly sent: boolean }
  /** The client could not decode the reply to a read. */
  | { readonly _tag: "invalid-reply"; readonly reason: string }
  /** The request cannot be encoded, because an argument has a wrong type or is out of range. */
  | { readonly _tag: "invalid-request"; readonly reason: string }
  /** The request is longer than servers accept. */
  | { readonly _tag: "too-large"; readonly bytes: number }
  /** The session has ended. If the request was sent, the server may have executed it. */
  | { readonly _tag: "over"; readonly ending: Ending; readonly sent: boolean }

/** The reply to a request, or its failure. */
export type Outcome = Reply | Failure

/** True for a failure, false for a reply. */
export const isFailure = (outcome: Outcome): outcome is Failure =>
  outcome._tag === "refused" ||
  outcome._tag === "lost" ||
  outcome._tag === "invalid-reply" ||
  outcome._tag === "invalid-request" ||
  outcome._tag === "too-large" ||
  outcome._tag === "over"

/** A request, and the callback for its outcome. */
export type Exchange = {
  readonly request: Request
  readonly settle: (outcome: Outcome) => void
  /** Time at which the request began to wait for a connection, on the client's clock. */
  waitsSinceMs: number
  /** 0 until the request is sent. */
  xid: number
  sentAtMs: number
}

/** True for requests that can be repeated without harm. The client repeats them after a lost connection. */
export const isRepeatable = ({ _tag }: Request): boolean => {
  switch (_tag) {
    case "exists":
    case "getData":
    case "getACL":
    case "getChildren":
    case "getChildren2":
    case "getAllChildrenNumber":
    case "getEphemerals":
    case "multiRead":
    case "checkWatches":
    case "addWatch":
    case "whoAmI":
    case "sync":
    // Closing a closed session has no effect.
    case "closeSession":
      return true
    default:
      return false
  }
}

/** True if later reads can return the effect of a request. */
const isChange = (request: Request): boolean => !isRepeatable(request) && request._tag !== "removeWatches"

/** Divides requests into those to send again, which begin at the index `from`, and the others. */
const divide = (all: readonly Exchange[], from: number): { readonly again: readonly Exchange[]; readonly lost: readonly Exchange[] } => {
  const lastRemoval = new Map(
    all.flatMap(({ request }, index) => (request._tag === "removeWatches" ? [[request.path, index] as const] : [])),
  )
  // A later removal of a persistent watch fails, so a repeated watch would remain.
  const isAgain = ({ request }: Exchange, index: number): boolean =>
    index >= from && isRepeatable(request) && !(request._tag === "addWatch" && (lastRemoval.get(request.path) ?? -1) > index)
  return { again: all.filter(isAgain), lost: all.filter((one, index) => !isAgain(one, index)) }
}

/**
 * After a lost connection, divides the requests that have no reply: reads are sent again, and the others fail. Reads that were sent
 * before a change also fail: if repeated, they could return that change, although the client sent them earlier.
 */
export const afterLoss = (sent: readonly Exchange[]): ReturnType<typeof divide> =>
  divide(sent, sent.findLastIndex(({ request }) => isChange(request)) + 1)

/** Size of the length field at the beginning of a frame. */
export const lengthBytes = 4

/** Encodes frames. A frame is valid until the next one is encoded. */
type RequestFrames = {
  readonly connect: (request: ConnectRequest) => Uint8Array
  readonly request: (xid: number, request: Request) => Uint8Array
  /** Encodes a request whose arguments come from the application. Returns a failure if it is invalid or too long. */
  readonly checked: (xid: number, request: Request) => Uint8Array | Failure
}

/**
 * Creates the functions that encode a client's frames: length, header and request. All frames use the same buffer. `requestBytesMax` is the
 * size limit for `checked`, in bytes. The length field does not count.
 */
export const requestFrames = (requestBytesMax: number): RequestFrames => {
  const writer = writerOf(1024)
  const begin = (): Writer => {
    clear(writer)
    writeInt(writer, 0)
    return writer
  }
  const finish = (): Uint8Array => {
    writer.view.setInt32(0, writer.at - lengthBytes)
    return writtenView(writer)
  }
  const encode = (xid: number, request: Request): Uint8Array => {
    writeInt(begin(), xid)
    writeInt(writer, opOf(request))
    writeRequest(writer, request)
    return finish()
  }
  return {
    connect: (request) => {
      writeConnectRequest(begin(), request)
      return finish()
    },
    request: encode,
    checked: (xid, request) => {
      try {
        const frame = encode(xid, request)
        const bytes = frame.length - lengthBytes
        return bytes > requestBytesMax ? { _tag: "too-large", bytes } : frame
      } catch (error) {
        return { _tag: "invalid-request", reason: error instanceof Error ? error.message : String(error) }
      }
    },
  }
}

/**
 * The requests of a session: the unsent ones, which wait for a connection, and the sent ones, which wait for their replies. `disconnect`,
 * `expire` and `end` return a function that reports the outcomes. The session first updates its own state and then calls this function,
 * because the callbacks of the requests may read that state.
 */
export type Requests = {
  /** Sends a request, or keeps it until there is a connection. An invalid request fails at once. */
  readonly add: (request: Request, isConnected: boolean, settle: (outcome: Outcome) => void) => Exchange
  /** Removes an unsent request. Has no effect on a sent one, and then returns false. */
  readonly withdraw: (exchange: Exchange) => boolean
  /** Sends the unsent requests. */
  readonly sendWaiting: () => void
  /** The oldest sent request. Servers reply in order, so the next reply is for this one. */
  readonly next: () => Exchange | undefined
  /** Removes the oldest sent request. */
  readonly removeNext: () => void
  readonly hasUnsent: () => boolean
  /** True if the server executes a new read only after an unanswered request: a change or `sync`. */
  readonly delayReads: () => boolean
  /** The time at which the oldest unsent request began to wait; infinity if there is none. */
  readonly waitingSinceMs: () => number
  /** Fails the unsent requests that have been waiting since this time or longer. */
  readonly giveUp: (sinceMs: number) => void
  /**
   * Handles a lost connection: changes fail, and so do the reads that were sent before a change (see `afterLoss`). The other reads wait for
   * the next connection. `invalidReply` describes the invalid reply that was the reason to disconnect. With `invalidReply`, the oldest sent
   * request fails even if it is a read, because the reply to the repeated read could be invalid too.
   */
  readonly disconnect: (invalidReply?: string) => () => void
  /**
   * Handles an expired session that is renewed: reads wait for the new session. Changes fail, because they may rely on the old session, for
   * example on its locks.
   */
  readonly expire: () => () => void
  /** Handles the end of the session: all requests fail. */
  readonly end: (ending: Ending) => () => void
}

const xidMax = 0x7fff_ffff

/** Creates an empty list of requests. */
export const requestsOf = (
  frames: RequestFrames,
  { elapsedMs, send }: { readonly elapsedMs: () => number; readonly send: (frame: Uint8Array) => void },
): Requests => {
  const unsent = fifoOf<Exchange>()
  const sent = fifoOf<Exchange>()
  let xid = 0

  const sendOne = (exchange: Exchange): void => {
    xid = xid === xidMax ? 1 : xid + 1
    const frame = frames.checked(xid, exchange.request)
    if (!(frame instanceof Uint8Array)) return exchange.settle(frame)
    exchange.xid = xid
    exchange.sentAtMs = elapsedMs()
    sent.push(exchange)
    send(frame)
  }
  const settleAll =
    (exchanges: readonly Exchange[], outcome: Outcome): (() => void) =>
    () => {
      for (const { settle } of exchanges) settle(outcome)
    }
  /** Removes the oldest sent request if it is a read. Returns the function that reports its failure. */
  const failOldestRead = (reason: string): (() => void) => {
    const oldest = sent.first()
    // closeSession does not fail here: the client sends it again on the next connection. These repetitions end, because the time for
    // closing a session is limited.
    if (oldest === undefined || !isRepeatable(oldest.request) || oldest.request._tag === "closeSession") return () => undefined
    sent.shift()
    return settleAll([oldest], { _tag: "invalid-reply", reason })
  }
  return {
    add: (request, isConnected, settle) => {
      const exchange: Exchange = { request, settle, waitsSinceMs: elapsedMs(), xid: 0, sentAtMs: 0 }
      if (isConnected) sendOne(exchange)
      else {
        const frame = frames.checked(0, request)
        if (frame instanceof Uint8Array) unsent.push(exchange)
        else settle(frame)
      }
      return exchange
    },
    withdraw: unsent.remove,
    sendWaiting: () => {
      for (const exchange of unsent.takeAll()) sendOne(exchange)
    },
    next: sent.first,
    removeNext: () => void sent.shift(),
    hasUnsent: () => unsent.length() > 0,
    delayReads: () => sent.some(({ request }) => isChange(request) || request._tag === "sync"),
    waitingSinceMs: () => unsent.first()?.waitsSinceMs ?? Number.POSITIVE_INFINITY,
    giveUp: (sinceMs) => {
      while ((unsent.first()?.waitsSinceMs ?? Number.POSITIVE_INFINITY) <= sinceMs) unsent.shift()?.settle({ _tag: "lost", sent: false })
    },
    disconnect: (invalidReply) => {
      const settleOldest = invalidReply === undefined ? undefined : failOldestRead(invalidReply)
      const { again, lost } = afterLoss(sent.takeAll())
      for (const exchange of again) exchange.waitsSinceMs = elapsedMs()
      unsent.putFirst(again)
      const settleLost = settleAll(lost, { _tag: "lost", sent: true })
      return () => {
        settleOldest?.()
        settleLost()
      }
    },
    expire: () => {
      const { again, lost } = divide(unsent.takeAll(), 0)
      unsent.putFirst(again)
      return settleAll(lost, { _tag: "over", ending: "expired", sent: false })
    },
    end: (ending) => {
      const settleSent = settleAll(sent.takeAll(), { _tag: "over", ending, sent: true })
      const settleUnsent = settleAll(unsent.takeAll(), { _tag: "over", ending, sent: false })
      return () => {
        settleSent()
        settleUnsent()
      }
    },
  }
}

/** Handles the replies and watch events that a client receives when its session is open. (Apache: ClientCnxn.SendThread.readResponse.) */
import { compare, type Zxid, zero } from "../../base/zxid.ts"
import { errorCode } from "../../request/error-code.ts"
import { readReply, readReplyHeader, readWatchEvent } from "../../request/reply.ts"
import * as Jute from "../../wire/jute.ts"
import type { Credentials } from "./authentication.ts"
import type { Liveness } from "./liveness.ts"
import type { Ending, Requests } from "./requests.ts"
import type { WatchRegistrations } from "./watch-registrations.ts"
import type { Watches } from "./watches.ts"

/** Reserved xids, which mark messages that are not requests of the application. */
export const special = { event: -1, ping: -2, auth: -4, setWatches: -8, sasl: -102 } as const

export type ReplyHandlerOptions = {
  readonly watches: Watches
  readonly liveness: Pick<Liveness, "pingAnswered" | "confirm">
  readonly credentials: Pick<Credentials, "handleReply">
  readonly registrations: Pick<WatchRegistrations, "accepted">
  readonly requests: Pick<Requests, "next" | "removeNext">
  /** Called after a reply which shows that the session has not expired. */
  readonly confirmed: () => void
  /** Ends the session, because the server has confirmed its end. */
  readonly end: (reason: Ending) => void
  /** Connects to another server. */
  readonly disconnect: (reason: string) => void
  /** Connects to another server after an invalid reply to a request. */
  readonly refuseReply: (reason: string) => void
}

export type ReplyHandler = {
  readonly handle: (reader: Jute.Reader) => void
  /** The highest zxid that a server has sent. The next server must have this transaction, or the client would read older data. */
  readonly lastZxid: () => Zxid
  /** The highest zxid in a reply. All watch events up to this transaction have arrived. */
  readonly reportedZxid: () => Zxid
}

/** Creates the handler of one session. */
export const replyHandlerOf = ({
  watches,
  liveness,
  credentials,
  registrations,
  requests,
  confirmed,
  end,
  disconnect,
  refuseReply,
}: ReplyHandlerOptions): ReplyHandler => {
  let lastZxid = zero
  let reportedZxid = zero

  const handleEvent = (reader: Jute.Reader): void => {
    const event = readWatchEvent(reader)
    // The client can read the paths of all its watches, because it has encoded them itself. So an event with an unreadable path belongs to
    // another node, below a recursive watch. Another server would send the same event, so the client keeps the connection and reports
    // "missed".
    if (Jute.isMalformed(event) || !event.path.startsWith("/")) watches.missed()
    else watches.fire(event.type, event.path)
  }

  const handleAuth = (err: number): void => {
    const isAccepted = err === errorCode.ok
    if (!credentials.handleReply(isAccepted ? { _tag: "auth" } : { _tag: "refused", err }))
      disconnect("unexpected reply to an authentication")
    else if (!isAccepted) end("auth-failed")
  }

  return {
    lastZxid: () => lastZxid,
    reportedZxid: () => reportedZxid,
    // (Spec: Hear in module Sessions.)
    handle: (reader) => {
      const header = readReplyHeader(reader)
      if (Jute.isMalformed(header)) return refuseReply("invalid reply: the header is incomplete")
      const { xid, err, zxid } = header
      if (compare(zxid, lastZxid) > 0) lastZxid = zxid
      // An event can have the zxid of its change, but other events for the same transaction may still be missing.
      if (xid !== special.event && compare(zxid, reportedZxid) > 0) reportedZxid = zxid
      switch (xid) {
        case special.event:
          return handleEvent(reader)
        case special.ping:
          liveness.pingAnswered()
          return confirmed()
        case special.auth:
          return handleAuth(err)
        case special.setWatches:
          // An overloaded server may refuse the request. Without the registration, the watches would report nothing, so the client connects
          // to another server.
          return err === errorCode.ok ? registrations.accepted() : disconnect(`the server refused the watches: error ${err}`)
      }
      const exchange = requests.next()
      if (exchange?.xid !== xid) return refuseReply(`unexpected reply to request ${xid}; expected ${exchange?.xid ?? "none"}`)
      liveness.confirm(exchange.sentAtMs)
      confirmed()
      const reply = err === errorCode.ok ? readReply(reader, exchange.request) : undefined
      if (reply !== undefined && Jute.isMalformed(reply))
        return refuseReply(`invalid reply to ${exchange.request._tag}: ${reply.field}: ${reply.what}`)
      requests.removeNext()
      if (exchange.request._tag === "closeSession") end("closed")
      exchange.settle(reply ?? { _tag: "refused", err })
    },
  }
}

/** Records all frames between a client and its server in the history of the client. */
import type { Zxid } from "../../../base/zxid.ts"
import { fromServer } from "../../../client/protocol/path.ts"
import type { Session } from "../../../client/protocol/session-types.ts"
import type { Transport } from "../../../client/transport.ts"
import { readConnectResponse } from "../../../request/connect.ts"
import { errorCode } from "../../../request/error-code.ts"
import { readRequest } from "../../../request/reading.ts"
import {
  type ClientStat,
  eventType,
  type OperationResult,
  readReply,
  readReplyHeader,
  readWatchEvent,
  type Reply,
} from "../../../request/reply.ts"
import type { Operation, Request } from "../../../request/request.ts"
import * as Jute from "../../../wire/jute.ts"
import { undecodableReply } from "../../undecodable-reply.ts"
import { freezable } from "./freezing.ts"
import {
  type Answered,
  type Asked,
  type Change,
  type Details,
  type Entry,
  type EventName,
  type Node,
  numberOf,
  type Sight,
} from "./history.ts"

/** The state shared by all clients. */
export type Common = {
  /** The chroot of all clients, which is removed from recorded paths. Undefined if there is none. */
  readonly chroot?: string | undefined
  /** The newest zxid that any client has received. */
  newest: number
  /** Called for each acknowledged change with its zxid. */
  readonly acknowledged?: ((zxid: number) => void) | undefined
}

/** The recorder of a client. The client must use `place` as its transport. */
export type Recording = {
  readonly place: Transport
  readonly entries: readonly Entry[]
  /** The oldest outstanding request; undefined if there is none, or no connection. */
  readonly oldest: () => Asked | undefined
  /** The history up to now. Outstanding requests count as unanswered. */
  readonly present: () => readonly Entry[]
  /** Stops the client without closing its session, as if its machine failed. */
  readonly die: () => void
  /** Closes the connection. The client connects to the next server. */
  readonly move: () => void
  /** Suspends the client. The returned function lets it continue. */
  readonly freeze: () => () => void
}

type Unanswered = {
  readonly request: Request
  readonly asked: Asked
  readonly floor: number
  readonly sentMs: number
  /** The difference between the wall clock and the clock of the entries when the request was sent. */
  readonly offsetMs: number
}

const lengthBytes = 4
const eventXid = -1
/**
 * The clock of the entries stands still while this machine is suspended, but sessions expire meanwhile. The wall clock then advances by this
 * many milliseconds more, or by less if it is only adjusted.
 */
const suspendedMs = 1000
/** The version in a request that accepts any version of the node. */
const anyVersion = -1
/**
 * The errors after which a change may still take effect. Apache ZooKeeper's servers send none of them, but those of other projects do, for
 * example when they lose their leader.
 */
const unclearErrors: ReadonlySet<number> = new Set([errorCode.connectionLoss, errorCode.operationTimeout, errorCode.requestTimeout])
const decoder = new TextDecoder()
const textOf = (data: Uint8Array | null): string => (data === null ? "" : decoder.decode(data))

/** The types of nodes in a create request. (Apache: CreateMode.) */
const createMode = { ephemeral: 1, sequential: 2, ephemeralSequential: 3, container: 4, ttl: 5, ttlSequential: 6 } as const
/** True if the server adds a number to the name of the node. */
export const isSequential = (flags: number): boolean =>
  flags === createMode.sequential || flags === createMode.ephemeralSequential || flags === createMode.ttlSequential
/** True if the node ends with its session. */
export const isEphemeral = (flags: number): boolean => flags === createMode.ephemeral || flags === createMode.ephemeralSequential

/** The mode of a recursive watch in an addWatch request. */
const recursiveMode = 1

/** Formats a session id. Returns an empty string for 0. */
export const sessionText = (session: bigint): string => (session === 0n ? "" : `0x${BigInt.asUintN(64, session).toString(16)}`)

export const eventNames: ReadonlyMap<number, EventName> = new Map<number, EventName>(
  Object.entries(eventType).map(([name, type]) => [type, name as EventName]),
)

/** The replies to authentications contain the zxid 0, and say nothing about the tree. */
const isAuthentication = ({ _tag }: Request): boolean => _tag === "auth" || _tag === "sasl"

const changeOf = (operation: Operation): Change => {
  const { _tag, path } = operation
  const condition = "version" in operation && operation.version !== anyVersion ? { version: operation.version } : {}
  if (_tag === "delete" || _tag === "check") return { _tag, path, ...condition }
  const data = textOf(operation.data)
  if (_tag === "setData") return { _tag: "set", path, data, ...condition }
  const { flags } = operation
  const change = { _tag: "create", path, data, isSequential: isSequential(flags), isEphemeral: isEphemeral(flags) } as const
  return flags >= createMode.container ? { ...change, mayVanish: true } : change
}

/** The content of a request that a history has. */
export const askedOf = (request: Request): Asked => {
  switch (request._tag) {
    case "create":
    case "create2":
    case "createContainer":
    case "createTTL":
    case "delete":
    case "setData":
      return { _tag: "change", changes: [changeOf(request)] }
    case "multi":
      return { _tag: "change", changes: request.operations.map(changeOf) }
    case "getData":
      return { _tag: "data", path: request.path, watch: request.watch }
    case "exists":
      return { _tag: "exists", path: request.path, watch: request.watch }
    case "getChildren":
    case "getChildren2":
      return { _tag: "children", path: request.path, watch: request.watch }
    case "setWatches":
      return { _tag: "watches", followed: request.persistentRecursive, persisted: request.persistent }
    case "addWatch":
      return { _tag: request.mode === recursiveMode ? "follow" : "persist", path: request.path }
    case "closeSession":
      return { _tag: "close" }
    case "sync":
    case "ping":
      return { _tag: request._tag }
    default:
      return { _tag: "other" }
  }
}

const detailsOf = ({ dataLength, ctime, mtime, numChildren, cversion, pzxid }: ClientStat): Details => ({
  dataLength,
  ctime: Number(ctime),
  mtime: Number(mtime),
  numChildren,
  cversion,
  pzxid: numberOf(pzxid),
})

/** Converts a stat. Stats without times were added to replies of old servers, which have none. */
export const nodeOf = (stat: ClientStat, data: string | undefined): Node => ({
  data,
  czxid: numberOf(stat.czxid),
  mzxid: numberOf(stat.mzxid),
  version: stat.version,
  owner: sessionText(stat.ephemeralOwner),
  ...(stat.ctime === 0n ? {} : { details: detailsOf(stat) }),
})

/** The node that is described by the result of a change. */
const sightOf = (change: Change, result: Reply | OperationResult): readonly Sight[] => {
  if (change._tag === "delete") return [{ path: change.path, node: null }]
  if (change._tag === "check" || !("stat" in result)) return []
  return [{ path: "path" in result ? result.path : change.path, node: nodeOf(result.stat, change.data) }]
}

const sightsOf = (asked: Asked, err: number, reply: Reply | undefined): readonly Sight[] => {
  if ("watch" in asked) {
    if (err === errorCode.noNode) return [{ path: asked.path, node: null }]
    if (reply === undefined || !("stat" in reply)) return []
    return [{ path: asked.path, node: nodeOf(reply.stat, "data" in reply ? textOf(reply.data) : undefined) }]
  }
  if (asked._tag !== "change" || reply === undefined) return []
  const results = "results" in reply ? reply.results : [reply]
  return asked.changes.flatMap((change, index) => sightOf(change, results[index] ?? reply))
}

/** The error code of a reply. In a failed multi, the header has no error code. Only the results of its parts have error codes. */
const errorIn = (err: number, reply: Reply | undefined): number => {
  const failed =
    reply?._tag === "multi" ? reply.results.find((result) => result._tag === "error" && result.err !== errorCode.ok) : undefined
  return failed?._tag === "error" ? failed.err : err
}

/** The entry for a reply. `err` is the error code in its header. */
export const answerTo = (
  asked: Asked,
  { zxid, err: headerErr }: { readonly zxid: Zxid; readonly err: number },
  reply: Reply | undefined,
  about: Pick<Answered, "floor" | "sentMs" | "receivedMs">,
): Answered => {
  const err = errorIn(headerErr, reply)
  const sights = asked._tag === "change" && err !== errorCode.ok ? [] : sightsOf(asked, err, reply)
  const names = reply !== undefined && "children" in reply ? { names: reply.children } : {}
  return { _tag: "answered", asked, zxid: numberOf(zxid), err, ...about, sights, ...names }
}

/** Removes the chroot from the paths of a request or a reply. */
const withoutChroot = <A extends Request | Reply>(one: A, chroot = ""): A => {
  if (chroot === "") return one
  const short = (path: string): string => fromServer(chroot, path) ?? path
  const relative = <B extends object>(part: B): B =>
    "path" in part && typeof part.path === "string" ? { ...part, path: short(part.path) } : part
  if ("persistentRecursive" in one)
    return { ...one, persistent: one.persistent.map(short), persistentRecursive: one.persistentRecursive.map(short) }
  const moved = relative(one)
  if ("operations" in moved) return { ...moved, operations: moved.operations.map(relative) }
  return "results" in moved ? { ...moved, results: moved.results.map(relative) } : moved
}

/** Records a client from its first connection on. */
export const recordingOf = (transport: Transport, common: Common): Recording => {
  const { place, freeze } = freezable(transport)
  const entries: Entry[] = []
  /** The outstanding requests in order. Requests that the client library sends on its own, such as pings, have negative xids. */
  const unanswered: (readonly [number, Unanswered])[] = []
  let session: Session | undefined
  let isGreeting = false
  let isDead = false
  /**
   * The difference between the wall clock and the clock of the entries when the last answered request was sent. The time of the reply would
   * hide a suspension, because a reply can arrive before the suspension and be read after it.
   */
  let clockOffsetMs = Number.POSITIVE_INFINITY
  const offsetMs = (): number => Date.now() - performance.now()

  /** The entry for the loss of the connection at this time. */
  const lossOf = (): Entry => {
    // The replies to authentications are not recorded either.
    const left = unanswered.filter(([, { request }]) => !isAuthentication(request))
    return {
      _tag: "lost",
      unanswered: left.map(([, { asked }]) => asked),
      sentMs: left.map(([, { sentMs }]) => sentMs),
      atMs: performance.now(),
    }
  }
  const lost = (): void => {
    isGreeting = false
    const last = entries.at(-1)
    if (last !== undefined && last._tag !== "lost") entries.push(lossOf())
    unanswered.length = 0
  }
  const wrong = (what: string): void => void entries.push({ _tag: "wrong", what })
  const sent = (frame: Uint8Array): void => {
    // The first frame of a connection is the connect request, which is not recorded.
    if (isGreeting) return
    const reader = Jute.readerOf(new Uint8Array(frame), lengthBytes)
    const xid = Jute.readInt(reader, "xid")
    const read = readRequest(reader, Jute.readInt(reader, "type"))
    if (read === undefined || Jute.isMalformed(read)) return wrong("the client sends a request that cannot be read")
    const request = withoutChroot(read, common.chroot)
    unanswered.push([xid, { request, asked: askedOf(request), floor: common.newest, sentMs: performance.now(), offsetMs: offsetMs() }])
  }
  const greeted = (reader: Jute.Reader): void => {
    isGreeting = false
    const response = readConnectResponse(reader)
    if (Jute.isMalformed(response)) return wrong(`the reply to the connect request cannot be read: ${response.field}: ${response.what}`)
    const { sessionId, timeOut: timeoutMs } = response
    const atMs = performance.now()
    if (timeoutMs > 0) entries.push({ _tag: "opened", session: sessionText(sessionId), timeoutMs, atMs })
    // Without a time, the entry does not show if the session has ended too early.
    else entries.push(offsetMs() - clockOffsetMs > suspendedMs ? { _tag: "expired" } : { _tag: "expired", atMs })
  }
  const received = (frame: Uint8Array): void => {
    const reader = Jute.readerOf(frame)
    if (isGreeting) return greeted(reader)
    const header = readReplyHeader(reader)
    if (Jute.isMalformed(header)) return wrong("the header of a reply cannot be read")
    if (header.xid === eventXid) {
      const event = readWatchEvent(reader)
      const name = Jute.isMalformed(event) ? undefined : eventNames.get(event.type)
      if (Jute.isMalformed(event) || name === undefined) return wrong(`a server sends an invalid watch event: ${JSON.stringify(event)}`)
      return void entries.push({
        _tag: "told",
        event: name,
        path: fromServer(common.chroot ?? "", event.path) ?? event.path,
        atMs: performance.now(),
      })
    }
    // Requests with a negative xid, such as pings, are answered independently of other requests.
    const at = unanswered.findIndex(([xid]) => (header.xid < 0 ? xid === header.xid : xid > 0))
    const [xid, { request, asked, floor, sentMs, offsetMs: sentOffsetMs }] = unanswered[at] ?? [undefined, {} as Unanswered]
    if (xid !== header.xid)
      return wrong(
        `a server answers request ${header.xid} ${xid === undefined ? "although the client expects no answer" : `instead of request ${xid}`}`,
      )
    unanswered.splice(at, 1)
    if (isAuthentication(request)) return
    if (unclearErrors.has(header.err)) return void entries.push({ _tag: "unclear", asked, sentMs, atMs: performance.now() })
    const content = header.err === errorCode.ok ? readReply(reader, request) : undefined
    if (content !== undefined && Jute.isMalformed(content)) return wrong(undecodableReply(frame, request._tag, content))
    const reply = content && withoutChroot(content, common.chroot)
    const answered = answerTo(asked, header, reply, { floor, sentMs, receivedMs: performance.now() })
    const { zxid, err } = answered
    entries.push(answered)
    clockOffsetMs = sentOffsetMs
    if (zxid > common.newest) common.newest = zxid
    if (asked._tag === "change" && err === errorCode.ok) common.acknowledged?.(zxid)
  }

  const hangUp = (): void => {
    place.hangUp()
    lost()
  }
  return {
    entries,
    oldest: () => unanswered[0]?.[1].asked,
    present: () => (unanswered.length === 0 ? [...entries] : [...entries, lossOf()]),
    place: {
      ...place,
      // Prevents the client from closing its session over another connection in the background, because that connection would not be
      // recorded.
      background: undefined,
      attach: (attached) => {
        session = attached
        place.attach({
          ...attached,
          received: (frame) => {
            received(frame)
            attached.received(frame)
          },
          ended: (why) => {
            lost()
            attached.ended(why)
          },
        })
      },
      dial: (address) => {
        if (isDead) return
        lost()
        isGreeting = true
        place.dial(address)
      },
      send: (frame) => {
        if (isDead) return
        sent(frame)
        place.send(frame)
      },
      hangUp,
      wakeAt: (ms) => {
        if (!isDead) place.wakeAt(ms)
      },
    },
    die: () => {
      isDead = true
      place.wakeAt(Number.POSITIVE_INFINITY)
      hangUp()
      entries.push({ _tag: "silent", sinceMs: performance.now() })
    },
    freeze: () => {
      const sinceMs = performance.now()
      const thaw = freeze()
      return () => {
        if (!isDead) entries.push({ _tag: "silent", sinceMs, atMs: performance.now() })
        thaw()
      }
    },
    move: () => {
      hangUp()
      session?.ended("the client changes its server")
    },
  }
}

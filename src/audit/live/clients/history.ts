/**
 * The history of a client: all replies and events that it has received, in order. Each reply contains its request. Requests without a reply
 * are in the entry of the lost connection. Zxids are converted to numbers, so that they can be compared and written as JSON. This is exact
 * for epochs below 2^21.
 */
import type { Zxid } from "../../../base/zxid.ts"
import type { Reply } from "../../../request/reply.ts"
import type { Request } from "../../../request/request.ts"

const counters = 2 ** 32

/** Converts a zxid to a number. */
export const numberOf = ({ epoch, counter }: Zxid): number => epoch * counters + counter

/** The epoch of a zxid given as a number. */
export const epochOf = (zxid: number): number => Math.floor(zxid / counters)

/** Formats a zxid like ZooKeeper. */
export const zxidText = (zxid: number): string => `0x${zxid.toString(16)}`

/** The version that the node must have. Undefined if any version is accepted. */
type Condition = { readonly version?: number }

/** A change of a node. All data in a run are different, so that they identify the request that wrote them. */
export type Change =
  | {
      readonly _tag: "create"
      readonly path: string
      readonly data: string
      readonly isSequential: boolean
      readonly isEphemeral: boolean
      /** True for a container and for a node with a TTL, which the servers delete on their own. */
      readonly mayVanish?: true
    }
  | ({ readonly _tag: "set"; readonly path: string; readonly data: string } & Condition)
  | ({ readonly _tag: "delete"; readonly path: string } & Condition)
  | ({ readonly _tag: "check"; readonly path: string } & Condition)

/** A request. A multi has several changes. */
export type Asked =
  | { readonly _tag: "change"; readonly changes: readonly Change[] }
  | { readonly _tag: "data" | "exists" | "children"; readonly path: string; readonly watch: boolean }
  /** Registers a recursive persistent watch. */
  | { readonly _tag: "follow"; readonly path: string }
  /** Registers a persistent watch of a node and its children. */
  | { readonly _tag: "persist"; readonly path: string }
  /** Registers the watches of an earlier connection again. `followed` has the recursive ones, `persisted` the other persistent ones. */
  | { readonly _tag: "watches"; readonly followed: readonly string[]; readonly persisted?: readonly string[] }
  | { readonly _tag: "sync" | "ping" | "close" | "other" }

/** The fields of a stat that describe the data, the times and the children of a node. */
export type Details = {
  readonly dataLength: number
  readonly ctime: number
  readonly mtime: number
  readonly numChildren: number
  readonly cversion: number
  /** The zxid of the last creation or deletion of a child, or that of the node's own creation. */
  readonly pzxid: number
}

/** A node, as described by a reply. */
export type Node = {
  /** Undefined if the reply has no data. */
  readonly data: string | undefined
  readonly czxid: number
  readonly mzxid: number
  readonly version: number
  /** The session that owns an ephemeral node. Empty for other nodes. */
  readonly owner: string
  /** Undefined in older histories, and if the reply has no stat. */
  readonly details?: Details
}

/** The node at a path, or null if there is none. */
export type Sight = { readonly path: string; readonly node: Node | null }

/**
 * A complete request. Histories have complete requests and replies if they are compared with the transactions of the servers. Later requests
 * have higher ids.
 */
export type Sent = { readonly session: bigint; readonly id: number; readonly xid: number; readonly request: Request }

/** A reply. It describes the tree after the transaction `zxid`. */
export type Answered = {
  readonly _tag: "answered"
  readonly asked: Asked
  readonly zxid: number
  /** The error code, or 0. */
  readonly err: number
  /** The newest zxid that any client had received when the request was sent. */
  readonly floor: number
  readonly sights: readonly Sight[]
  /** The times when the client sent the request and received the reply, in milliseconds of the process clock of all clients. */
  readonly sentMs: number
  readonly receivedMs: number
  /** The result of getChildren. */
  readonly names?: readonly string[]
  readonly sent?: Sent
  /** Undefined if the request failed. */
  readonly reply?: Reply | undefined
  /** True if the server is read-only, because it has no quorum. */
  readonly isReadOnly?: true
}

/** The types of watch events. */
export type EventName = "created" | "deleted" | "dataChanged" | "childrenChanged"

/** The time of an entry, by the same clock as the times of an answer. Older histories lack it. */
type Timed = { readonly atMs?: number }

/** An entry in the history of a client. */
export type Entry =
  /** A server has created or resumed the session. */
  | ({
      readonly _tag: "opened"
      readonly session: string
      readonly timeoutMs: number
      readonly server?: number
      /** Set if the server is read-only. Tells whether the client accepts that. */
      readonly readOnly?: "accepted" | "refused"
    } & Timed)
  | Answered
  | ({ readonly _tag: "told"; readonly event: EventName; readonly path: string } & Timed)
  /** The connection is lost. `unanswered` has the outstanding requests in order, and `sentMs` their times. */
  | ({
      readonly _tag: "lost"
      readonly unanswered: readonly Asked[]
      readonly sentMs: readonly number[]
      readonly sent?: readonly Sent[]
    } & Timed)
  /** A server has replied that it does not know the result of a request, for example because the leader has failed. */
  | ({ readonly _tag: "unclear"; readonly asked: Asked; readonly sentMs: number } & Timed)
  /**
   * A server has reported that the session has ended. `silentMs` is the longest recent time in which no server has received a request of the
   * client. Without it, the time since the last answered request counts.
   */
  | ({ readonly _tag: "expired"; readonly silentMs?: number } & Timed)
  /** The client has sent nothing since this time: until `atMs`, or for ever if it has disappeared. */
  | ({ readonly _tag: "silent"; readonly sinceMs: number } & Timed)
  /** A server has violated the protocol. */
  | { readonly _tag: "wrong"; readonly what: string }

/** The history of a client, which has one session. */
export type History = {
  readonly client: string
  readonly entries: readonly Entry[]
  /** The identities with which the client authenticates on each connection. */
  readonly identities?: readonly string[]
}

/** True for a ping's reply with the zxid -1, which says nothing about the tree. A server sends it ahead of delayed watch events. */
export const isBarePing = ({ asked, zxid }: Answered): boolean => asked._tag === "ping" && zxid === -1

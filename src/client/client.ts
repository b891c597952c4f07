/** The interface of a client: operations, options, results, and stats of nodes with JavaScript types. (Apache: ZooKeeper.) */
import type { Zxid } from "../base/zxid.ts"
import type { ClientStat } from "../request/reply.ts"
import type { Acl } from "../store/tree/acl.ts"
import type { Ask, Options } from "./ask.ts"
import type { LoginOptions } from "./connect.ts"
import { ConnectionLoss, SessionExpired } from "./error.ts"
import type { CreateOptions, Data, TransactionPart } from "./operations.ts"
import type { RemoveWatchesOptions, Watch, Watched, WatchOptions } from "./persistent-watches.ts"
import { isOver, type SessionFacts, type SessionState } from "./protocol/session-types.ts"
import type { WatchEvent } from "./protocol/watches.ts"

/** The stat of a node. A zxid is the 64-bit id of a transaction; later transactions have greater ids. */
export type Stat = {
  /** The zxid of the transaction that created the node. */
  readonly czxid: bigint
  /** The zxid of the last transaction that set the data. */
  readonly mzxid: bigint
  /** The zxid of the last transaction that created or deleted a child. */
  readonly pzxid: bigint
  /** Creation time, by the leader's clock. */
  readonly ctime: Date
  /** Time of the last change of the data, by the leader's clock. */
  readonly mtime: Date
  /** The number of changes of the data. */
  readonly version: number
  /** The number of creations and deletions of children. */
  readonly cversion: number
  /** The number of changes of the access control list. */
  readonly aversion: number
  /** The id of the session that owns an ephemeral node; 0 for other nodes. */
  readonly ephemeralOwner: bigint
  /** The length of the data in bytes. */
  readonly dataLength: number
  readonly numChildren: number
}

/** A zxid as the signed 64-bit number of the protocol. */
export const zxidNumber = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

const toJSON = {
  value(this: object): object {
    return Object.fromEntries(Object.entries(this).map(([key, value]) => [key, typeof value === "bigint" ? String(value) : value]))
  },
}

/** Lets `JSON.stringify` write the bigint fields of an object as texts. Without this, it would throw an error. */
export const withJson = <A extends object>(fields: A): A => Object.defineProperty(fields, "toJSON", toJSON)

/** Converts the stat of a reply. */
export const statOf = (stat: ClientStat): Stat =>
  withJson({
    czxid: zxidNumber(stat.czxid),
    mzxid: zxidNumber(stat.mzxid),
    pzxid: zxidNumber(stat.pzxid),
    ctime: new Date(Number(stat.ctime)),
    mtime: new Date(Number(stat.mtime)),
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: stat.ephemeralOwner,
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
  })

/** The data and the stat of a node. `data` is empty for a node without data. */
export type NodeData = { readonly data: Buffer; readonly stat: Stat }
/** The names of the children, in no particular order. */
export type Children = { readonly children: readonly string[]; readonly stat: Stat }
/** The new node. For a sequential node, `path` includes the number that the server has appended. */
export type Created = { readonly path: string; readonly stat: Stat }
/** The result of one part of a transaction. Some servers do not send the stat of created nodes. */
export type PartResult = { readonly path?: string; readonly stat?: Stat }

/** Options of a read. */
export type ReadOptions = Options & {
  /**
   * Called once, with the next change after the read. If the same function is passed to several reads of a node, a change calls it only
   * once.
   */
  readonly watch?: (event: WatchEvent) => void
}
/** Options of a read whose result has the promise `changed`. */
export type WatchedReadOptions = Options & { readonly watch: true }
type Changed = {
  /** Resolves with the next change after the read. Rejected if the session or the watch ends first. */
  readonly changed: Promise<WatchEvent>
  /** Ends the watch. */
  readonly unwatch: () => void
}
/** Options of a change. */
export type VersionOptions = Options & {
  /** The expected version of the node. If the node has another version, the operation fails with `BadVersion` and changes nothing. */
  readonly version?: number
}

/** Options for the parents of a new node. */
export type ParentOptions = {
  /** Also creates the missing parents. Without `acl`, they and the node get the list of the nearest existing ancestor. */
  readonly parents?: boolean
  /** With `parents`: the new parents are containers, which the servers delete some time after the last node below them. */
  readonly containers?: boolean
}

/** A client of an ensemble. Failed operations reject with a `ClientError`. */
export type Client = AsyncDisposable & {
  /** Creates a node. */
  readonly create: (path: string, data?: Data, options?: CreateOptions & Options & ParentOptions) => Promise<Created>
  /** Deletes a node. With `recursive`, first deletes everything below it, in separate transactions. */
  readonly delete: (path: string, options?: VersionOptions & { readonly recursive?: boolean }) => Promise<void>
  /** Reads the stat of a node; null if the node does not exist. A watch then reports its creation. */
  readonly exists: {
    (path: string, options: WatchedReadOptions): Promise<{ readonly stat: Stat | null } & Changed>
    (path: string, options?: ReadOptions): Promise<Stat | null>
  }
  /** Reads the data and the stat of a node. */
  readonly getData: {
    (path: string, options: WatchedReadOptions): Promise<NodeData & Changed>
    (path: string, options?: ReadOptions): Promise<NodeData>
  }
  /** Reads the names of a node's children. */
  readonly getChildren: {
    (path: string, options: WatchedReadOptions): Promise<Children & Changed>
    (path: string, options?: ReadOptions): Promise<Children>
  }
  /** Replaces the data of a node. */
  readonly setData: (path: string, data: Data, options?: VersionOptions) => Promise<Stat>
  /** Reads the access control list of a node. */
  readonly getACL: (path: string, options?: Options) => Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat }>
  /** Replaces the access control list of a node. `version` is compared with the node's `aversion`. */
  readonly setACL: (path: string, acl: readonly Acl[], options?: VersionOptions) => Promise<Stat>
  /** Executes a transaction: all of its parts or none. Fails with the error of the first part that failed. */
  readonly multi: (parts: readonly TransactionPart[], options?: Options) => Promise<readonly PartResult[]>
  /** Waits until the client's server has all earlier changes of all clients, so that later reads return them. */
  readonly sync: (path?: string, options?: Options) => Promise<void>
  /**
   * Sets a persistent watch: calls the listener with every change, until the watch is stopped. Servers report no changes of a node that this client
   * may not read.
   */
  readonly watch: (path: string, listener: (event: WatchEvent) => void, options?: WatchOptions) => Promise<Watch>
  /**
   * Sets a persistent watch and iterates over the changes since this call. Leaving the loop ends the watch. Throws NoAuth if this client may not read
   * the node. The request is sent at once, or with the next connection. `watch` resolves when the server has set the watch.
   */
  readonly changes: (path: string, options?: WatchOptions) => AsyncGenerator<WatchEvent, never>
  /**
   * Removes the client's watches at a path, and returns their kinds. Their `changed` promises are rejected with `NoWatcher`, and their
   * `ended` callbacks get this error. @throws NoWatcher if there are none
   */
  readonly removeWatches: (path: string, which?: "children" | "data" | "any", options?: RemoveWatchesOptions) => Promise<readonly Watched[]>
  /** Authenticates the client. The client repeats this at each server that it connects to. */
  readonly addAuth: (scheme: string, auth: string | Uint8Array, options?: Options) => Promise<void>
  /** Sends any request of the protocol, also those without a function in this type. */
  readonly ask: Ask
  readonly state: SessionState
  readonly session: SessionFacts
  /** Calls the listener with each new state of the session. Returns a function that removes the listener. */
  readonly onState: (listener: (state: SessionState) => void) => () => void
  /**
   * Ends the session after all earlier requests, and deletes its ephemeral nodes. Without a connection, `close` resolves at once,
   * and the session is closed in the background. With `timeoutMs`, `close` waits at most that long for a connection and for the server's
   * reply, and does nothing in the background. With 0, the session stays on the servers until it expires, so that another client can resume
   * it.
   */
  readonly close: (options?: { readonly timeoutMs?: number }) => Promise<void>
}

/** Settings of a session. */
export type SessionOptions = {
  /** The session timeout, 30 s by default. Servers may change it to their minimum or maximum. */
  readonly sessionTimeoutMs?: number
  /** Accepts a server without a quorum, which serves only reads, until the client finds a server that accepts writes. */
  readonly readOnly?: boolean
  /**
   * Begins a new session when the old one has expired. Watches and credentials are kept, but ephemeral nodes are gone. `onState`
   * reports "expired" before the new session begins.
   */
  readonly renewSession?: boolean
  /** Logs in by SASL at each server, with a password or with Kerberos, before the client sends anything else. */
  readonly sasl?: LoginOptions
  /** An existing session to resume. */
  readonly session?: { readonly id: bigint; readonly password: Uint8Array }
  /** Limit of a request in bytes. Set it to the servers' `jute.maxbuffer` if that is not the default. */
  readonly requestBytesMax?: number
}

/** The property that marks a client. Copies and proxies of the client also have this property. */
const renewsProperty = Symbol.for("zoocheck/renews")

/** Marks a client that renews its session. */
export const setRenewing = (client: object): void => void Object.assign(client, { [renewsProperty]: true })

const renews = (client: object): boolean => renewsProperty in client

/** True if the session has ended and the client will not begin another one. */
export const hasEnded = (client: object, state: SessionState): boolean => isOver(state) && !(state === "expired" && renews(client))

/** True if the client renews its session, and can therefore repeat the operation that failed with this error. */
export const isRecoverable = (client: object, error: unknown): boolean =>
  renews(client) && (error instanceof SessionExpired || error instanceof ConnectionLoss)

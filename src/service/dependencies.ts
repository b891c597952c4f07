/**
 * Everything that the service needs: its settings, the surrounding server, and the transport to a
 * client. src/server implements the interfaces with sockets, clocks and Zab. Simulations implement
 * them as well.
 */
import type { Progress } from "../base/progress.ts"
import type { Zxid } from "../base/zxid.ts"
import type { Identity } from "../request/prepare/access.ts"
import type { PrepareSettings } from "../request/prepare/draft.ts"
import type { Tree } from "../store/tree/tree.ts"
import type { ForwardedRequest, SessionTimeout } from "../wire/quorum-packet-data.ts"
import type { Ticket } from "./admission.ts"
import type { ThrottleSettings } from "./throttle.ts"

export type Settings = {
  /** The id in myid, which is part of this server's session ids. 1 on a standalone server. */
  readonly serverId: number
  /** The unit of session expiry times, in milliseconds. */
  readonly tickTimeMs: number
  readonly minSessionTimeoutMs: number
  readonly maxSessionTimeoutMs: number
  /** Creates sessions locally, without a transaction (localSessionsEnabled). */
  readonly localSessions: boolean
  /**
   * Turns a local session into a global one when it creates an ephemeral node
   * (localSessionsUpgradingEnabled).
   */
  readonly localSessionsUpgrade: boolean
  /**
   * A client must authenticate with one of these schemes before its first request. Empty if
   * authentication is optional.
   */
  readonly requiredSchemes: readonly string[]
  /**
   * The maximum length of a string or buffer in a request, in bytes (twice jute.maxbuffer, because
   * ZooKeeper adds jute.maxbuffer.extrasize, which has the same value by default).
   */
  readonly lengthMax: number
  /**
   * The limits of one multiRead: its operations, and the bytes of data and names in its results. 0
   * means no limit.
   */
  readonly multiRead: { readonly operationsMax: number; readonly bytesMax: number }
  /**
   * The maximum total length of all identities of one connection, in bytes. They are sent to the
   * leader with every request.
   */
  readonly identityBytesMax: number
  /**
   * Removal of containers and expired TTL nodes: the interval between searches, the maximum number
   * of nodes removed per minute, and the age at which a container that never had a child is removed
   * (0: never).
   */
  readonly containers: { readonly checkIntervalMs: number; readonly perMinuteMax: number; readonly neverUsedMs: number }
  /** The limit for the rate of new connections (connection_throttle_tokens). */
  readonly throttle: ThrottleSettings
  /** Treats nodes with a time to live in the format of ZooKeeper 3.5.3 as such (emulate353TTLNodes). */
  readonly ttlOf353Enabled: boolean
  /** Called when this server ends a session whose client was silent for its timeout. */
  readonly expired: (session: bigint, timeoutMs: number) => void
  /** Access control, the memory pool, and limits of transactions. */
  readonly prepare: PrepareSettings
}

/** The transport to one client. */
export type ClientTransport = {
  /** The client's address as text, without the port. */
  readonly address: string
  readonly port: number
  /**
   * The identities that come with the connection: the client's IP address and the subject of a
   * verified certificate.
   */
  readonly identities: readonly Identity[]
  /**
   * Sends bytes in the order of the calls. The caller may overwrite the array after the call
   * returns, unless it is longer than `keptFrameBytes`.
   */
  readonly send: (bytes: Uint8Array) => void
  /**
   * Stops reading, and closes the connection after all data is sent. `reason` is the name under
   * which the service counts the closed connection. `why` has details for the operator.
   */
  readonly close: (reason: string, why?: string, session?: bigint) => void
  /** The connection's state in the admission. A transport without one delivers each request at once. */
  readonly ticket?: Ticket | undefined
  /** True while a request waits for the admission, or for CPU time. */
  readonly isDelayed?: (() => boolean) | undefined
  /** Stops reading until `resume`, so that TCP slows the client down. */
  readonly pause: () => void
  readonly resume: () => void
  /**
   * Called when the connection has got a global session, for traces. The transactions up to `after`
   * belong to earlier connections.
   */
  readonly opened?: (session: SessionTimeout, after: Zxid) => void
}

/**
 * The answer to a token. `identities` is empty until the client is authenticated. A text is the
 * reason why authentication failed and the connection must be closed. If the client may stay
 * connected after a failure, the token is null instead. `interrupted` is the reason why this server
 * cannot check the token now, so that the client should try again.
 */
export type SaslAnswer =
  | { readonly token: Uint8Array | null; readonly identities: readonly Identity[] }
  | { readonly interrupted: string }
  | string

/** The SASL exchange of one connection. */
export type SaslExchange = {
  /**
   * Answers a token of the client. If that takes time, returns a function that gets the receiver of
   * the answer, and calls it once, later.
   */
  readonly answer: (token: Uint8Array) => SaslAnswer | ((done: (answer: SaslAnswer) => void) => void)
}

/** Authentication of clients. */
export type Authentication = {
  /**
   * The identities that these credentials prove; undefined if they are invalid or the scheme is
   * unknown. "wrong ensemble" if the client expects another ensemble, so that it must look for
   * another server.
   */
  readonly authenticate: (scheme: string, auth: Uint8Array) => readonly Identity[] | "wrong ensemble" | undefined
  /** Starts a SASL exchange. Undefined if SASL is not configured. */
  readonly sasl: (() => SaslExchange) | undefined
  /** Gets the tokens that arrive although SASL is not configured. */
  readonly ignoredSasl?: (token: Uint8Array) => void
}

/** Appends a line to the audit log. */
export type Audit = {
  readonly line: (text: string, isFailure: boolean) => void
  /** The user of this server process, who deletes the ephemeral nodes of ended sessions. */
  readonly serverUser: string
}

/** The means for secret session passwords. */
export type Secrets = {
  /** False if this server gives all its clients public passwords (secretSessionPasswords). */
  readonly isEnabled: boolean
  /** A random key, in case this server is the first to use one. */
  readonly newKey: string
  /** A keyed hash of at least 16 bytes. */
  readonly hash: (key: string, session: bigint) => Uint8Array
  /** True if all servers can use a key, and false if one cannot. Undefined while one is unknown. */
  readonly allCanUse: () => boolean | undefined
}

/** The surrounding server. */
export type ServiceDependencies = {
  /** Milliseconds since 1970, for the times in transactions. */
  readonly wallClockMs: () => number
  /** Milliseconds of a monotonic clock, for expiry and latency. */
  readonly elapsedMs: () => number
  readonly tree: () => Tree
  /** Counts the work on watches, sessions and answers. Undefined if no other server watches this one. */
  readonly progress?: Progress | undefined
  /** Calls `work` in a later turn of the event loop. If it is undefined, each transaction fires all its watches at once. */
  readonly nextTurn?: ((work: () => void) => void) | undefined
  readonly authentication: Authentication
  /** Without it, all passwords are public, as on Apache's servers. */
  readonly secrets?: Secrets | undefined
  /** The audit log; undefined if it is disabled. */
  readonly audit?: Audit | undefined
  /**
   * Proposes a transaction on a leader or a standalone server. `make` is called with the zxid of
   * the transaction, immediately or later, in the order of the calls of `propose`. It is never
   * called if the role ends first.
   */
  readonly propose: (make: (zxid: Zxid) => Uint8Array) => void
  /** Called when an expired session can no longer be renewed. The proposal of its end can follow later. */
  readonly expiring?: (session: bigint) => void
  /**
   * On a learner: sends a request to the leader. The leader creates exactly one transaction with
   * the session and xid of the request. For a sync, it only sends an answer, and creates no
   * transaction.
   */
  readonly forward: (request: ForwardedRequest) => void
  /** On a learner: asks the leader if a session is open. If so, the session moves to this server. */
  readonly revalidate: (session: SessionTimeout) => void
  /** On a leader: tells a learner that all proposals before its sync are committed. */
  readonly answerSync: (learner: number) => void
}

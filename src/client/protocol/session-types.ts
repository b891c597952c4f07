/** The interface of the session's state machine: settings, dependencies and functions. */
import type { ClientSizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { Request } from "../../request/request.ts"
import type { Address } from "../../wire/address.ts"
import type { Ending, Outcome } from "./requests.ts"
import type { PersistentKind } from "./watches.ts"

/**
 * The state of a session, as far as the client knows it. "connecting": the client has no connection, and no reason to assume that its
 * session has expired. "doubtful": the servers have not heard from the client for so long that the session may have expired. Only the next
 * reply of a server shows if the session has expired.
 */
export type SessionState = "connecting" | "connected" | "read-only" | "doubtful" | Ending

/** True if the session has ended. After "expired", a client with `renewSession` begins a new session. */
export const isOver = (state: SessionState): state is Ending => state === "expired" || state === "auth-failed" || state === "closed"

/** The id of a session, and the password that a client needs to resume it. */
export type SessionKey = { readonly id: bigint; readonly password: Uint8Array }

/** A server, and the address of its host to which the client connects. Without `ip`, the host is an address itself, or not resolved yet. */
export type Endpoint = Address & { readonly ip?: string }

/** The failure of a login: a text if it is final, or else the reason to try the next server. */
export type LoginFailure = string | { readonly retry: string }

/** The next token for the server, or undefined after the last one. */
export type LoginAnswer = Uint8Array | LoginFailure | undefined

/** A login at one server, which answers the tokens of the server. */
export type Login = {
  /** Answers a token. The first call gets null. If that takes time, returns a function that gets the receiver of the answer, and calls it later. */
  readonly answer: (token: Uint8Array | null) => LoginAnswer | ((done: (answer: LoginAnswer) => void) => void)
  /** Handles the server's refusal of a token. */
  readonly refused: () => LoginFailure
}

/** Settings of a session. */
export type SessionSettings = {
  readonly servers: readonly Address[]
  /** The requested session timeout. Servers may change it to their minimum or maximum. */
  readonly timeoutMs: number
  /** Accepts a server without a quorum, which serves only reads, until the client finds a server that accepts writes. */
  readonly readOnly: boolean
  /** Limit of a request in bytes: the servers' jute.maxbuffer. */
  readonly requestBytesMax: number
  /** An existing session to resume. */
  readonly known: SessionKey | undefined
  /** Begins a new session when the old one has expired. */
  readonly renews?: boolean
  /** Begins a login. The client logs in at each server, before it sends anything else. */
  readonly login?: ((server: Endpoint) => Login) | undefined
}

/** Functions that the session calls: network, clock and listeners. */
export type SessionDependencies = {
  /** The usual ones by default. */
  readonly sizes?: ClientSizes | undefined
  /** The time of a monotonic clock. */
  readonly elapsedMs: () => number
  /** A random number in [0, 1). */
  readonly random: () => number
  /** Begins to resolve the name of a host. The result is reported by `resolved`. Without this function, `dial` gets the names. */
  readonly resolve?: ((host: string) => void) | undefined
  /** Begins to connect to a server. The result is reported by `opened` or `ended`. */
  readonly dial: (endpoint: Endpoint) => void
  /** Sends a frame. Its bytes are valid only during the call. */
  readonly send: (frame: Uint8Array) => void
  /**
   * Ends the connection or the attempt without a call of `ended`. With `closeUnused`, the connection stays open in the background until the
   * server replies to the connect request. `closeUnused` gets this reply, and returns the last frame to send, if there is one.
   */
  readonly hangUp: (closeUnused?: (connectResponse: Uint8Array) => Uint8Array | undefined) => void
  /** Sets the time for the next call of `wake`. Replaces the time that was set before. */
  readonly wakeAt: (elapsedMs: number) => void
  /** Asks the server, at all addresses of its host, if it accepts writes. If so, `foundWritable` is called. */
  readonly checkWritable: (address: Address) => void
  readonly changed: (state: SessionState) => void
  /** Called with a session that the client has closed without a confirmation from a server. */
  readonly orphaned: (session: SessionKey) => void
}

/** Functions that the client and the transport call. */
export type Session = {
  readonly start: () => void
  /** Reports the addresses of a host. If there are none, `reason` is the error. */
  readonly resolved: (host: string, addresses: readonly string[], reason: string) => void
  readonly opened: () => void
  /** Reports that the connection has ended or has failed. `isInvalidReply` is true if the reason was a frame that cannot be read. */
  readonly ended: (reason: string, isInvalidReply?: boolean) => void
  /** Handles a received frame, without its length field. */
  readonly received: (frame: Uint8Array) => void
  readonly wake: () => void
  readonly foundWritable: (endpoint: Endpoint) => void
  /** Replaces the servers. If the client must move to another one, it first waits for the replies to the requests that were sent. */
  readonly replaceServers: (servers: readonly Address[]) => void
  /**
   * Sends a request as soon as there is a connection. Returns a function that withdraws the request if it is not sent yet, and then returns
   * true. A withdrawn request has no outcome.
   */
  readonly ask: (request: Request, settle: (outcome: Outcome) => void) => () => boolean
  /** True if a server has accepted the session on the present connection. This is also possible in the state `doubtful`. */
  readonly isOpen: () => boolean
  /** True if the server executes a read at once: the client is connected, and has no unanswered change, which would come first. */
  readonly readsAtOnce: () => boolean
  /** Authenticates the client at the present server and at all later ones. */
  readonly authenticate: (scheme: string, auth: Uint8Array, settle: (outcome: Outcome) => void) => void
  /**
   * Registers the client's watches of a path again, after another request has removed or replaced their registration. `modes` cover the
   * persistent watches there, including those whose request has no reply yet: without them, a one-shot watch could replace their registration.
   */
  readonly setWatches: (path: string, modes: readonly PersistentKind[]) => void
  /**
   * Closes the session after all earlier requests. `withinMs` limits the wait for a connection and for the server's reply. Without
   * `withinMs`, the session waits as long as the connected server keeps replying, and ends at once if there is no connection.
   */
  readonly close: (withinMs?: number) => void
  readonly facts: () => SessionFacts
}

/** Details of a session. */
export type SessionFacts = {
  readonly state: SessionState
  /** The session id; 0 until a server has created the session. */
  readonly id: bigint
  readonly password: Uint8Array
  /** The negotiated session timeout; before the first connection, the requested one. */
  readonly timeoutMs: number
  readonly lastZxid: Zxid
  /** The server that the client is connected to, or tries to connect to. */
  readonly server: Endpoint | undefined
  /** The error of the last connection to each server. Empty while the client is connected. */
  readonly failures: ReadonlyMap<string, string>
  /** The reason for the state "auth-failed", if the login by SASL has failed. */
  readonly refusal?: string | undefined
}

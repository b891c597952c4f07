/**
 * The interface to the GSS-API (RFC 2743), which does all cryptography of Kerberos. The folder `system` implements it with the system's library,
 * and the simulation has an implementation of its own. Arguments and results are plain data, and no function rejects.
 */

/** The keys and counters of one exchange. Each call returns the value for the next one, so an abandoned exchange needs no cleanup. */
export type Context = Uint8Array

/** A principal and the version of one of its keys, as tickets and keytabs name them. */
export type KeyLabel = { readonly principal: string; readonly version: number }

/** The causes of failures that have an explanation or a treatment of their own. */
export type Cause =
  | "not installed"
  | "interrupted"
  | "no KDC"
  | "unknown client"
  | "unknown service"
  | "expired"
  | "clock"
  | "replay"
  | "replay cache"
  | "other"

export type Failure = {
  readonly _tag: "Failed"
  readonly cause: Cause
  /** The words of the library. */
  readonly text: string
  /** The service of the ticket, if it is known. It is not authenticated, and only for messages. */
  readonly service?: string
  /** The key version of the ticket, with the same limits. */
  readonly version?: number
}

export type Result<A> = Promise<({ readonly _tag: "Done" } & A) | Failure>

/** The origin of a client's tickets. Without a name, the ticket cache is that of `kinit`. */
export type TicketSource =
  | { readonly _tag: "Keytab"; readonly principal: string; readonly keytab: string }
  | { readonly _tag: "Cache"; readonly principal: string | undefined; readonly cache: string | undefined }

export type Gss = {
  /** Returns the default realm, which is empty if there is none, and the keys in a keytab or the reason why it cannot be read. */
  readonly inspect: (request: {
    readonly keytab?: string
  }) => Result<{ readonly realm: string; readonly keys: readonly KeyLabel[] | string }>
  /** Checks a client's first token with the key of `principal`. Needs no KDC. `reply` is empty unless the client wants mutual authentication. */
  readonly accept: (request: {
    readonly principal: string
    readonly keytab: string
    readonly replayCache: string
    readonly token: Uint8Array
  }) => Result<{ readonly context: Context; readonly client: string; readonly reply: Uint8Array }>
  /**
   * Creates the first token for a service, and can wait long for the KDC. A service without a realm has that of its host. `renews` drops the
   * earlier tickets of a keytab for this service. `isOld` is true if `renews` would have given another ticket.
   */
  readonly initiate: (request: { readonly source: TicketSource; readonly service: string; readonly renews: boolean }) => Result<{
    readonly context: Context
    readonly client: string
    readonly service: string
    readonly token: Uint8Array
    readonly isOld: boolean
  }>
  /** Signs a message. */
  readonly wrap: (message: Message) => Result<Message>
  /** Checks the signature of the other side, and returns its message. */
  readonly unwrap: (message: Message) => Result<Message>
}

export type Message = { readonly context: Context; readonly bytes: Uint8Array }

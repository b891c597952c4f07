/**
 * Creates clients: checks the options, prepares the login by SASL, and joins a session with its transport and its operations.
 */
import type { ConnectionOptions } from "node:tls"
import { deferred } from "../base/deferred.ts"
import { respondTo } from "../platform/digest-md5.ts"
import { nodeRandomness } from "../platform/randomness.ts"
import { askOf, type Options } from "./ask.ts"
import { type Client, hasEnded, type SessionOptions, setRenewing } from "./client.ts"
import { clockOf, setClock, unlessAborted } from "./clock.ts"
import { BadArguments, ConnectionLoss, NoWatcher } from "./error.ts"
import { listenerOf } from "./events.ts"
import { type ClientError, endingOf, type ErrorContext, errorOf, reasonsOf } from "./failure.ts"
import { type KerberosOptions, kerberosLoginWith } from "./kerberos.ts"
import { type AclBelow, aclFor, dropOutdated, inheritanceOf, type KnownPrivacy, type Logins, setInheritance } from "./inheritance.ts"
import { bytesOf, operationsOf } from "./operations.ts"
import { changesAt, persistentWatchesOf } from "./persistent-watches.ts"
import { type ConnectString, parseConnectString } from "./protocol/connect-string.ts"
import { fromServer, toServer } from "./protocol/path.ts"
import { isFailure, type Outcome } from "./protocol/requests.ts"
import { closeSilenceMs, sessionOf } from "./protocol/session.ts"
import { isOver, type Login, type SessionKey, type SessionSettings, type SessionState } from "./protocol/session-types.ts"
import { type Watcher, watchesOf, type WatchEvent } from "./protocol/watches.ts"
import { readOf, setReadOutsideChroot } from "./read.ts"
import { requestOrderOf } from "./request-order.ts"
import { setSizes } from "./sizes.ts"
import { nodeTransport, type Transport } from "./transport.ts"

/** The user name and the password for the login by SASL. */
export type SaslOptions = { readonly username: string; readonly password: string }

/** The options of either mechanism. */
export type LoginOptions = SaslOptions | KerberosOptions

/** Returns the function that begins a login. @throws BadArguments if the name or the password is missing */
export const loginWith = ({ username, password }: SaslOptions): (() => Login) => {
  if (typeof username !== "string" || typeof password !== "string" || username === "")
    throw new BadArguments({ operation: "connect", path: undefined, detail: "the option sasl needs a username and a password" })
  const refused = `the server refused the login of ${JSON.stringify(username)}: the name or the password is wrong`
  return () => {
    let step: "begin" | "respond" | "verify" = "begin"
    let expected: Uint8Array = new Uint8Array(0)
    return {
      answer: (token) => {
        if (step === "begin") {
          step = "respond"
          return new Uint8Array(0)
        }
        if (step === "verify") {
          // The proof shows that the server knows the password.
          if (token === null) return refused
          return Buffer.compare(token, expected) === 0 ? undefined : "the server has not proved that it knows the password"
        }
        step = "verify"
        const answer = token === null ? "the server has no users for a login by SASL" : respondTo(token, username, password, nodeRandomness)
        if (typeof answer === "string") return answer
        expected = answer.expected
        return answer.response
      },
      refused: () => refused,
    }
  }
}

/** The property with the function that changes the servers of a client. Copies and proxies of the client also have this property. */
const serverListProperty = Symbol.for("zoocheck/server-list")

/** Sets the function that changes the servers of a client. */
const setServerList = (client: object, replace: (connectString: string) => void): void =>
  void Object.assign(client, { [serverListProperty]: replace })

/**
 * Replaces the servers to which the client connects, for example after members of the ensemble were replaced. The session continues. The client
 * moves to another server only if its present one is no longer in the list, or if there are more servers than before: then a part of all
 * clients moves to the added servers, so that all servers have equally many clients. (Apache: ZooKeeper.updateServerList.)
 * @throws BadArguments for an invalid connect string
 */
export const updateServerList = (client: Client, connectString: string): void => {
  const replace = Reflect.get(client, serverListProperty) as ((list: string) => void) | undefined
  if (replace === undefined)
    throw new BadArguments({ operation: "updateServerList", path: undefined, detail: "this client was not created by `connect`" })
  replace(connectString)
}

const defaults = { timeoutMs: 30_000, requestBytesMax: 0xf_ffff } as const

/**
 * Connects to a server in the background, and closes a session for which `close` got no confirmation, for example because there was no
 * connection. Gives up when the session has expired.
 */
const endInBackground = (transport: Transport, settings: SessionSettings, known: SessionKey): void => {
  const ignore = (): void => undefined
  const session = sessionOf({ ...settings, known, renews: false }, watchesOf(), { ...transport, changed: ignore, orphaned: ignore })
  transport.attach(session)
  session.start()
  session.close(settings.timeoutMs)
}

/** The scheme `auth` stands for all identities of a client, so it serves only if SASL or a certificate is the only one. */
const otherLoginOf = ({ sasl, tls }: ConnectOptions): Logins["other"] => {
  const hasCertificate = (tls?.cert ?? tls?.pfx ?? tls?.secureContext) !== undefined
  if (hasCertificate === (sasl === undefined)) return { scheme: "auth", id: "" }
  return sasl !== undefined && "username" in sasl ? { scheme: "sasl", id: sasl.username } : undefined
}

/** Parses a connect string. @throws BadArguments if it is invalid */
const targetOf = (connectString: string, operation: string): ConnectString => {
  const target = parseConnectString(connectString)
  if (typeof target === "string") throw new BadArguments({ operation, path: undefined, detail: target })
  return target
}

/** Creates a client that begins to connect, and returns it at once. @throws BadArguments for an invalid connect string */
export const clientAt = (transport: Transport, connectString: string, options: SessionOptions = {}): Client => {
  const { chroot, servers } = targetOf(connectString, "connect")
  const { sessionTimeoutMs: timeoutMs = defaults.timeoutMs, requestBytesMax = defaults.requestBytesMax, readOnly = false, sasl } = options
  if ((timeoutMs | 0) !== timeoutMs)
    throw new BadArguments({ operation: "connect", path: undefined, detail: `sessionTimeoutMs is not a 32-bit integer: ${timeoutMs}` })
  const settings = {
    servers,
    timeoutMs,
    readOnly,
    requestBytesMax,
    known: options.session,
    renews: options.renewSession ?? false,
    login:
      sasl &&
      ("mechanism" in sasl && sasl.mechanism === "GSSAPI"
        ? kerberosLoginWith(sasl, timeoutMs, transport.elapsedMs)
        : loginWith(sasl as SaslOptions)),
  }

  /** The servers of the latest list. */
  let latest = servers
  let expiries = 0
  const listeners = new Set<(state: SessionState) => void>()
  const watches = watchesOf()
  const session = sessionOf(settings, watches, {
    ...transport,
    changed: (state) => {
      if (state === "expired") expiries += 1
      for (const listener of listeners) listener(state)
    },
    orphaned: (known) => {
      const background = transport.background?.()
      if (background !== undefined) endInBackground(background, { ...settings, servers: latest }, known)
    },
  })
  transport.attach(session)

  const errorContext = (): ErrorContext => ({ ...session.facts(), requestBytesMax })
  const digests = new Set<string>()
  const privacies = new Map<string, KnownPrivacy>()
  const inheritance = inheritanceOf({ digests, other: otherLoginOf(options) }, (parent, stat) => {
    // Some callers include the chroot in the path.
    for (const path of [parent, fromServer(chroot, parent) ?? parent]) dropOutdated(privacies, path, stat)
  })
  const askAhead = askOf(session, "", errorContext)
  const order = requestOrderOf(
    session,
    (parent) => inheritance.below(askAhead, parent, {}),
    () => expiries,
  )
  const ask = askOf(order, chroot, errorContext)
  const toServers = (path: string): string => toServer(chroot, path)
  const persistentWatches = persistentWatchesOf(ask, watches, toServers, session.setWatches)
  const ended = (path: string): ClientError => {
    const { state, refusal } = session.facts()
    const details = { operation: "watch", path }
    return isOver(state) ? endingOf(state, details, refusal) : new NoWatcher({ ...details, detail: "the watch was removed" })
  }
  const toClient = ({ type, path }: WatchEvent): WatchEvent => ({ type, path: fromServer(chroot, path) ?? path })
  const reading = {
    watches,
    covers: persistentWatches.covers,
    isConnected: session.isOpen,
    restore: persistentWatches.restore,
    toServer: toServers,
    toClient,
    ended,
  }
  const read = readOf(ask, reading)

  const askServer = askOf(order, "", errorContext)
  /** A read continues in a renewed session, but the change that waits for it must fail like any other unsent change. */
  const aclBelow: AclBelow = async (path, { signal, needs } = {}) => {
    const before = expiries
    const inherited = await inheritance.below(askServer, path, { signal }).finally(() => {
      if (expiries !== before) throw endingOf("expired", { operation: "getACL", path })
    })
    return aclFor(inherited, needs)
  }

  /** Closes the session after the held requests, unless they wait for a connection or for a silent server. */
  const closeInTurn = (withinMs: number | undefined): void => {
    if (!order.isHolding() || (withinMs === undefined ? !session.isOpen() : withinMs <= 0)) return session.close(withinMs)
    const { after, elapsedMs } = clockOf(client)
    const sinceMs = elapsedMs()
    const close = (): void => session.close(withinMs && withinMs - (elapsedMs() - sinceMs))
    const cancel = after(withinMs ?? closeSilenceMs, close)
    order.inTurn(() => {
      cancel()
      close()
    })
  }

  const client: Client = {
    ...operationsOf(ask, read, { askServer, aclBelow, chroot, aclChanged: () => privacies.clear() }, transport.sizes),
    watch: (path, listener, { ended: onEnd = () => undefined, ...watchOptions } = {}) => {
      const [notify, end] = [listenerOf(listener), listenerOf(onEnd)]
      const watcher: Watcher = { notify: (event) => notify(toClient(event)), end: () => end(ended(path)), identity: listener }
      return persistentWatches.watch(path, watcher, watchOptions)
    },
    changes: (path, watchOptions = {}) => changesAt(client, () => !order.isHolding() && session.readsAtOnce(), path, watchOptions),
    removeWatches: (path, which = "any", removeOptions = {}) => persistentWatches.remove(path, which, removeOptions),
    addAuth: async (scheme, auth, { signal } = {}) => {
      const answered = new Promise<Outcome>((resolve) => {
        const bytes = bytesOf("addAuth", auth) ?? new Uint8Array(0)
        order.inTurn(() => {
          if (scheme === "digest") digests.add(Buffer.from(bytes).toString())
          session.authenticate(scheme, bytes, resolve)
        })
      })
      const outcome = await unlessAborted(signal, answered)
      if (isFailure(outcome)) throw errorOf(outcome, { _tag: "auth", scheme, auth: new Uint8Array(0) }, undefined, errorContext())
      // Servers do not report changes of nodes that the client was not allowed to read.
      watches.missed()
    },
    ask,
    get state() {
      return session.facts().state
    },
    get session() {
      return session.facts()
    },
    onState: (listener) => {
      const called = listenerOf(listener)
      listeners.add(called)
      return () => void listeners.delete(called)
    },
    close: ({ timeoutMs: withinMs } = {}) =>
      new Promise<void>((resolve) => {
        if (hasEnded(client, client.state)) return resolve()
        client.onState((state) => (hasEnded(client, state) ? resolve() : undefined))
        closeInTurn(withinMs)
      }),
    [Symbol.asyncDispose]: () => client.close(),
  }
  setInheritance(client, { ...inheritance, ask, privacies })
  if (settings.renews) setRenewing(client)
  setReadOutsideChroot(
    client,
    readOf(askServer, {
      ...reading,
      toServer: (path) => path,
      toClient: (event) => event,
    }),
  )
  setServerList(client, (list) => {
    const target = targetOf(list, "updateServerList")
    if (target.chroot !== "" && target.chroot !== chroot) {
      const detail = `the chroot of a client cannot change from ${chroot || "/"} to ${target.chroot}`
      throw new BadArguments({ operation: "updateServerList", path: undefined, detail })
    }
    latest = target.servers
    session.replaceServers(latest)
  })
  const { after, elapsedMs, random, sizes } = transport
  if (sizes !== undefined) setSizes(client, sizes)
  if (after !== undefined) setClock(client, { after, elapsedMs, random })
  session.start()
  return client
}

/** Options of `connect`. */
export type ConnectOptions = SessionOptions &
  Options & {
    /** Time limit until a server has created or resumed the session. The default is the session timeout. */
    readonly connectTimeoutMs?: number
    /** Connects with TLS, with the options of Node's `tls.connect`. */
    readonly tls?: ConnectionOptions
  }

/**
 * Connects to an ensemble, `host:port,host:port/chroot`, and resolves as soon as there is a session.
 * @throws BadArguments for an invalid connect string, ConnectionLoss if no server creates a session in time
 */
export const connect = async (connectString: string, options: ConnectOptions = {}): Promise<Client> => {
  const { signal, tls, connectTimeoutMs = options.sessionTimeoutMs ?? defaults.timeoutMs } = options
  signal?.throwIfAborted()
  const client = clientAt(nodeTransport(tls), connectString, options)
  const { promise, resolve, reject } = deferred<void>()
  const abort = (): void => reject(signal?.reason)
  const details = { operation: `connect to ${connectString}`, path: undefined }
  const cancel = clockOf(client).after(connectTimeoutMs, () => {
    const detail = `no server created a session within ${connectTimeoutMs} ms: ${reasonsOf(client.session) || "no reply"}`
    reject(new ConnectionLoss({ ...details, sent: false, detail }))
  })
  const forget = client.onState((state) => {
    if (isOver(state) && hasEnded(client, state)) reject(endingOf(state, details, client.session.refusal))
    else if (state === "connected" || state === "read-only") resolve()
  })
  signal?.addEventListener("abort", abort, { once: true })
  try {
    await promise
    return client
  } catch (error) {
    // Do not end a session that the caller wanted to resume, so that the caller can try again.
    void client.close(options.session === undefined ? {} : { timeoutMs: 0 })
    throw error
  } finally {
    cancel()
    forget()
    signal?.removeEventListener("abort", abort)
  }
}

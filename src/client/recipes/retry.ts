/** Helps recipes through lost connections: repeats requests, handles expected errors, waits for earlier changes, and deletes own nodes. */
import { deferred } from "../../base/deferred.ts"
import type { Options } from "../ask.ts"
import { type Client, isRecoverable, type Stat, type WatchedReadOptions } from "../client.ts"
import { checkedSignal, clockOf, sleep, unlessAborted } from "../clock.ts"
import {
  ConnectionLoss,
  NoAuth,
  NodeExists,
  NoNode,
  NotReadOnly,
  SessionClosed,
  SessionExpired,
  SessionMoved,
  ThrottledOp,
} from "../error.ts"
import { withDetails } from "../failure.ts"
import { notingChanges, mayBeDone, repeatIf, retryOnLoss } from "../repeat.ts"
import { endWatch, type Reads, type Watching } from "./recipe-client.ts"

/** Options of `retry`. */
export type RetryOptions = Options & {
  /** Limit of attempts. The default is 10. */
  readonly tries?: number
  /** Time limit in ms since the first attempt. No attempt begins later. */
  readonly withinMs?: number
  /** The first pause, 100 ms by default. Each further pause is twice as long. Each pause is shortened at random by up to half. */
  readonly delayMs?: number
  /** The longest pause, 10 s by default. */
  readonly delayMaxMs?: number
  /** Returns true for additional errors after which the request is repeated. */
  readonly when?: (error: unknown) => boolean
}

/** Options for work in the background, which never gives up and continues soon after an outage. */
export const forever = { tries: Number.POSITIVE_INFINITY, delayMaxMs: 1000 }

type ErrorClass = abstract new (...of: never) => Error

/** Creates a test for errors of these classes. */
export const isOneOf =
  (...classes: readonly ErrorClass[]) =>
  (error: unknown): boolean =>
    classes.some((one) => error instanceof one)

/**
 * True for errors after which the same request may succeed: the connection was lost, the server is overloaded, the session has moved to
 * another server, or the client renews its expired session.
 */
const isTransient = (client: object, error: unknown): boolean =>
  error instanceof ConnectionLoss || error instanceof ThrottledOp || error instanceof SessionMoved || isRecoverable(client, error)

/**
 * Like `retry`, for an attempt that acquires something, such as a lease. The attempt itself must end when the signal is aborted. Its result is
 * returned even if the signal was aborted in the meantime, so that the caller can release it.
 */
export const retryAcquiring = async <A>(
  client: object,
  attempt: () => Promise<A>,
  { tries = 10, withinMs = Number.POSITIVE_INFINITY, delayMs = 100, delayMaxMs = 10_000, when = () => false, signal }: RetryOptions = {},
): Promise<A> => {
  const { elapsedMs, random } = clockOf(client)
  const endsMs = elapsedMs() + withinMs
  const noted = notingChanges(attempt)
  for (let number = 1; ; number += 1) {
    signal?.throwIfAborted()
    try {
      return await noted()
    } catch (error) {
      const pauseMs = Math.min(delayMaxMs, delayMs * 2 ** (number - 1)) * (0.5 + random() / 2)
      const isLast = number >= tries || elapsedMs() + pauseMs > endsMs
      if (isLast || signal?.aborted === true || !(isTransient(client, error) || when(error))) throw error
      await sleep(client, pauseMs, signal)
    }
  }
}

/**
 * Calls `attempt` until it succeeds. Repeats it after a lost connection, after a renewal of the session, and if a server is
 * overloaded. The request may be executed more than once, so it must be idempotent. After an abort, the result of a running attempt is dropped.
 * @throws the error of the last attempt; an error that is not temporary ends the attempts immediately
 */
export const retry = <A>(client: object, attempt: () => Promise<A>, options: RetryOptions = {}): Promise<A> =>
  retryAcquiring(client, () => unlessAborted(options.signal, attempt()), options)

/** Repeats a wait after a long outage or an expired session, if the client renews its session. The reason of an abort can be such an error, too. */
export const throughOutages = <A>(client: object, { signal }: Options, wait: () => Promise<A>): Promise<A> =>
  repeatIf((error) => isRecoverable(client, error) && error !== signal?.reason, wait)

/** Runs work with a controller that is also aborted by each of the signals, with its reason. Reading `aborted` checks them: see `checkedSignal`. */
export const linkedTo = async <A>(signals: readonly Options["signal"][], work: (linked: AbortController) => Promise<A>): Promise<A> => {
  const linked = new AbortController()
  const check = (): void => {
    for (const signal of signals) if (signal?.aborted === true) linked.abort(signal.reason)
  }
  checkedSignal(linked, check)
  for (const signal of signals) signal?.addEventListener("abort", check)
  try {
    return await work(linked)
  } finally {
    for (const signal of signals) signal?.removeEventListener("abort", check)
  }
}

/** The longest pause before an overloaded server gets the same request again. */
const overloadPauseMs = 500

/** Repeats a request that was not executed, because the server is overloaded or the session has moved. */
export const retryOnOverload = <A>(client: object, attempt: () => Promise<A>, signal?: AbortSignal): Promise<A> =>
  repeatIf(isOneOf(ThrottledOp, SessionMoved), attempt, () => sleep(client, overloadPauseMs * (0.5 + clockOf(client).random() / 2), signal))

/** The result of a request; undefined if it fails with an expected error. */
export const unless = async <A>(expected: ErrorClass | readonly ErrorClass[], done: Promise<A>): Promise<A | undefined> => {
  try {
    return await done
  } catch (error) {
    if (isOneOf(...[expected].flat())(error)) return undefined
    throw error
  }
}

/** Makes an idempotent request with `retryOnLoss`. Undefined if its node does not exist. */
export const ifExists = <A>(request: () => Promise<A>): Promise<A | undefined> => unless(NoNode, retryOnLoss(request))

/** The names of the children of a node; none if the node does not exist. */
export const childrenOf = async (client: Pick<Reads, "getChildren">, path: string, options?: Options): Promise<readonly string[]> =>
  (await unless(NoNode, client.getChildren(path, options)))?.children ?? []

/**
 * Makes a request that creates a node which a recipe needs before it can make its change. Undefined if the node exists.
 * @throws errors with `mayBeDone: false`, because the change itself was not sent
 */
export const provided = async <A>(creation: () => Promise<A>): Promise<A | undefined> => {
  try {
    return await unless(NodeExists, retryOnLoss(creation))
  } catch (error) {
    throw mayBeDone(error) ? withDetails(error, { mayBeDone: false }) : error
  }
}

/** Creates a node with `provided`. */
export const provideNode = async (client: Pick<Client, "create">, ...creation: Parameters<Client["create"]>): Promise<void> =>
  void (await provided(() => client.create(...creation)))

/** Reads a node with a watch. If the node does not exist, the result has only a watch for its creation. */
export const readWatched = async <A>(
  client: Pick<Reads, "exists">,
  path: string,
  read: (options: WatchedReadOptions) => Promise<A & Watching>,
  { signal }: Options,
): Promise<Partial<A> & Watching> => {
  while (true) {
    const found = await unless(NoNode, read({ watch: true, signal }))
    if (found !== undefined) return found
    const { stat, ...watching } = await client.exists(path, { watch: true, signal })
    if (stat === null) return watching as Partial<A> & Watching
    endWatch(watching)
  }
}

/**
 * Waits for the next change of a node. Returns false at once if the node does not exist, or if `isSame` returns false for it. Another client can
 * have created a new node with the same name.
 */
export const untilChanged = async (
  client: Pick<Reads, "getData">,
  path: string,
  { signal }: Options,
  isSame: (stat: Stat) => boolean = () => true,
): Promise<boolean> => {
  // Use `getData`, because a watch of `exists` would stay forever if the node does not exist.
  const found = await ifExists(() => client.getData(path, { watch: true, signal }))
  if (found === undefined) return false
  try {
    if (!isSame(found.stat)) return false
    await unlessAborted(signal, found.changed)
    return true
  } finally {
    endWatch(found)
  }
}

/** Waits until a node does not exist, or `isSame` returns false for it. */
export const untilDeleted = async (...watched: Parameters<typeof untilChanged>): Promise<void> => {
  while (await untilChanged(...watched));
}

/**
 * Waits until the client's server has all earlier changes of this client, also those without a reply. `sync` does not guarantee that: a leader
 * answers it at once, although it may have proposed a change that it commits later. A transaction is executed after all earlier ones, even if it
 * changes nothing. Client objects of applications that have no `multi` use `sync`.
 */
export const untilWritten = async (client: Partial<Pick<Client, "multi" | "sync">>, path: string, options: Options = {}): Promise<void> => {
  if (client.multi === undefined) return client.sync?.(path, options)
  await unless([NoAuth, NoNode], client.multi([{ _tag: "check", path }], options))
}

/** Waits until the client's server has all changes that were made before the call. Servers without a quorum refuse `sync`; then this has no effect. */
export const untilCurrent = async (client: Partial<Pick<Client, "sync">>, path: string, options: Options = {}): Promise<void> => {
  const synced = retryOnLoss(async () => client.sync?.(path, options))
  await unless(NotReadOnly, synced)
}

/** Limit of the wait for a server that does not reply. */
const silenceMs = 2000

/**
 * Deletes ephemeral nodes of this client. Repeats `remove` if the connection is lost or the server is overloaded. Stops when `remove`
 * succeeds, or when the session has ended, because the servers then delete the nodes. Without a connection, resolves at once. If the server
 * does not reply, resolves after `silenceMs`. In both cases, the deletion continues in the background.
 */
export const cleanUp = async (
  client: Pick<Client, "onState" | "state">,
  remove: () => Promise<unknown>,
  { signal }: Options = {},
): Promise<void> => {
  const removed = repeatIf(isOneOf(ConnectionLoss), () => retryOnOverload(client, remove))
  const { promise: offline, resolve } = deferred<void>()
  const check = (state: Client["state"]): void => {
    if (state !== "connected" && state !== "read-only") resolve()
  }
  const forget = client.onState(check)
  const cancel = clockOf(client).after(silenceMs, resolve)
  check(client.state)
  try {
    await unlessAborted(signal, Promise.race([unless([NoNode, SessionExpired, SessionClosed], removed), offline]))
  } finally {
    forget()
    cancel()
  }
}

/** `zoocheck/client/effect`: the client for Effect, with scopes, typed errors, and changes as streams. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import type { Options } from "./ask.ts"
import type * as PromiseClient from "./client.ts"
import { connect, type ConnectOptions } from "./connect.ts"
import { type ClientError, isClientError } from "./failure.ts"
import type { WatchEvent } from "./protocol/watches.ts"
import type { Lease } from "./recipes/lease.ts"
import type { Stat } from "./client.ts"
import type { WatchOptions } from "./persistent-watches.ts"

/** The type of `F`, but with an effect instead of a promise as the result. Interrupting the effect aborts the request's signal. */
type Effectful<F> = F extends (...given: infer Given) => Promise<infer A> ? (...given: Given) => Effect.Effect<A, ClientError> : never
type PlainOperation = "create" | "delete" | "setData" | "getACL" | "setACL" | "multi" | "sync" | "addAuth"

/** The next change of the node or the children that were read. */
type Changed = { readonly changed: Effect.Effect<WatchEvent, ClientError> }
type Watched = PromiseClient.WatchedReadOptions
type Reading<A, AndChanged = A & Changed> = {
  (path: string, options: Watched): Effect.Effect<AndChanged, ClientError>
  (path: string, options?: Options): Effect.Effect<A, ClientError>
}

/** The operations of a session. */
export type ClientOperations = { readonly [Name in PlainOperation]: Effectful<PromiseClient.Client[Name]> } & {
  readonly exists: Reading<Stat | null, { readonly stat: Stat | null } & Changed>
  readonly getData: Reading<PromiseClient.NodeData>
  readonly getChildren: Reading<PromiseClient.Children>
  /**
   * Every change while the stream runs. After an event "missed", read again: changes may have been missed while the connection
   * was lost.
   */
  readonly changes: (path: string, options?: Pick<WatchOptions, "recursive">) => Stream.Stream<WatchEvent, ClientError>
  /**
   * Holds a lock or a leadership until the scope closes: `hold((client, options) => lock(client, "/locks/a", options))`. To stop
   * work when the lock is lost, race the work with `lost`.
   */
  readonly hold: (
    acquire: (client: PromiseClient.Client, options: Options) => Promise<Lease>,
  ) => Effect.Effect<Held, ClientError, Scope.Scope>
  /** The promise client of the same session, for recipes. */
  readonly promises: PromiseClient.Client
}

/** A lock or a leadership that is held until a scope closes. */
export type Held = Pick<Lease, "token"> & {
  /** Succeeds as soon as another client may hold the lock. */
  readonly lost: Effect.Effect<void>
}

/**
 * Converts a promise to an effect. The effect fails with the client's errors. Other errors are defects. An interruption of the effect
 * aborts the signal that `start` gets. If the signal in the options is aborted, the effect is interrupted. `release` is called with a
 * result that arrives after an interruption.
 */
const fromPromise = <A>(
  start: (signal: AbortSignal) => Promise<A>,
  { signal: given }: Options = {},
  release: (late: A) => Promise<void> = () => Promise.resolve(),
): Effect.Effect<A, ClientError> =>
  Effect.callback((resume, interrupted) => {
    const signal = given === undefined ? interrupted : AbortSignal.any([interrupted, given])
    const fail = (error: unknown): Effect.Effect<never, ClientError> => {
      if (given?.aborted === true && error === given.reason) return Effect.interrupt
      return isClientError(error) ? Effect.fail(error) : Effect.die(error)
    }
    start(signal).then(
      (answer) => (interrupted.aborted ? void release(answer).catch(() => undefined) : resume(Effect.succeed(answer))),
      (error: unknown) => resume(fail(error)),
    )
  })

/** Converts the promise `changed` in the result of a read to an effect. */
const withChange = <A>(result: A): A =>
  typeof result === "object" && result !== null && "changed" in result
    ? { ...result, changed: fromPromise(() => result.changed as Promise<WatchEvent>) }
    : result

const heldOf = ({ token, lost }: Lease): Held => ({
  token,
  lost: Effect.callback((resume) => {
    const end = (): void => resume(Effect.void)
    if (lost.aborted) return end()
    lost.addEventListener("abort", end, { once: true })
    return Effect.sync(() => lost.removeEventListener("abort", end))
  }),
})

/** Converts the operations of a client to effects. */
export const operationsOf = (client: PromiseClient.Client): ClientOperations => {
  const read = (name: "exists" | "getData" | "getChildren") => (path: string, options?: Options) =>
    Effect.map(
      fromPromise<unknown>((signal) => client[name](path, { ...options, signal }), options),
      withChange,
    )
  return {
    create: (path, data, options) => fromPromise((signal) => client.create(path, data, { ...options, signal }), options),
    delete: (path, options) => fromPromise((signal) => client.delete(path, { ...options, signal }), options),
    setData: (path, data, options) => fromPromise((signal) => client.setData(path, data, { ...options, signal }), options),
    getACL: (path, options) => fromPromise((signal) => client.getACL(path, { ...options, signal }), options),
    setACL: (path, acl, options) => fromPromise((signal) => client.setACL(path, acl, { ...options, signal }), options),
    multi: (parts, options) => fromPromise((signal) => client.multi(parts, { ...options, signal }), options),
    sync: (path, options) => fromPromise((signal) => client.sync(path, { ...options, signal }), options),
    addAuth: (scheme, auth, options) => fromPromise((signal) => client.addAuth(scheme, auth, { signal }), options),
    exists: read("exists") as ClientOperations["exists"],
    getData: read("getData") as ClientOperations["getData"],
    getChildren: read("getChildren") as ClientOperations["getChildren"],
    changes: (path, options) =>
      Stream.unwrap(
        Effect.gen(function* () {
          const signal = yield* Effect.abortSignal
          const iterator = client.changes(path, { ...options, signal })
          const next = fromPromise(async () => (await iterator.next()).value)
          return Stream.fromEffectRepeat(next)
        }),
      ),
    hold: (acquire) =>
      Effect.acquireRelease(
        fromPromise(
          (signal) => acquire(client, { signal }),
          {},
          (lease) => lease.release(),
        ),
        (hold) => Effect.promise(() => hold.release()),
        { interruptible: true },
      ).pipe(Effect.map(heldOf)),
    promises: client,
  }
}

/** Connects to an ensemble. The client is closed when the scope closes. */
export const make = (connectString: string, options: ConnectOptions = {}): Effect.Effect<ClientOperations, ClientError, Scope.Scope> =>
  Effect.acquireRelease(
    fromPromise(
      (signal) => connect(connectString, { ...options, signal }),
      options,
      (client) => client.close(),
    ),
    (client) => Effect.promise(() => client.close()),
    { interruptible: true },
  ).pipe(Effect.map(operationsOf))

/** The client as an Effect service. */
export class Client extends Context.Service<Client, ClientOperations>()("zoocheck/client/effect/Client") {
  /** Provides the client. Its session ends with the layer. */
  static readonly layer = (connectString: string, options?: ConnectOptions): Layer.Layer<Client, ClientError> =>
    Layer.effect(Client, make(connectString, options))
}

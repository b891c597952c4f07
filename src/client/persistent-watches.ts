/**
 * Persistent watches. Servers before 3.9 store only one registration for each client and path, and a new registration replaces
 * it. So a client with several watches at a path registers the mode that covers all of them.
 */
import type { Ask, Options } from "./ask.ts"
import { type Client, type Stat, zxidNumber } from "./client.ts"
import { unlessAborted } from "./clock.ts"
import { ConnectionLoss, NoAuth } from "./error.ts"
import { eventQueue } from "./events.ts"
import type { ClientError } from "./failure.ts"
import { isFailure, type Outcome } from "./protocol/requests.ts"
import type { Session } from "./protocol/session-types.ts"
import { hasListener } from "./protocol/watch-registrations.ts"
import type { PersistentKind, Watcher, Watches, WatchEvent, WatchKind } from "./protocol/watches.ts"
import { retryOnLoss } from "./repeat.ts"

/** A persistent watch. */
export type Watch = AsyncDisposable & {
  /** Ends the watch at once: the listener gets no more events. The server's registration is removed as soon as there is a connection. */
  readonly stop: () => Promise<void>
}

/** Options of a persistent watch. */
export type WatchOptions = Options & {
  /**
   * Watches the node and everything below it. Without this option, the watch reports changes of the node and of the names of its children.
   */
  readonly recursive?: boolean
  /** Called with the reason when the watch ends without a call of `stop`. */
  readonly ended?: (error: ClientError) => void
}

/** Options of `removeWatches`. */
export type RemoveWatchesOptions = Options & {
  /** Removes the client's watches even if there is no connection. The server removes its registrations when it loses the connection. */
  readonly local?: boolean
}

/** The persistent watches of one client. */
type PersistentWatches = {
  readonly watch: (path: string, watcher: Watcher, options: WatchOptions) => Promise<Watch>
  /**
   * True if there is a persistent watch at the path. A one-shot watch must not be registered then: on the server, it would replace the persistent
   * one. A recursive watch does not cover a watch of `children`. The path includes the chroot.
   */
  readonly covers: (path: string, children?: boolean) => boolean
  /** Registers the watches at a path with the chroot again. For one-shot watches, the server then reports the changes since the last reply. */
  readonly restore: (path: string) => void
  /** Removes the watches at a path, ends their listeners, and returns the removed kinds. @throws NoWatcher if there are none */
  readonly remove: (path: string, which: "children" | "data" | "any", options: RemoveWatchesOptions) => Promise<readonly Watched[]>
}

/** Kinds of watches: one-shot watches for the children or for the node itself, and persistent watches. */
export type Watched = "children" | "data" | "persistent"

const kinds: Readonly<Record<Watched, readonly WatchKind[]>> = {
  children: ["child"],
  data: ["data", "exist"],
  persistent: ["persistent", "recursive"],
}

const modes = { persistent: 0, recursive: 1 } as const
const watcherTypes = { children: 1, data: 2, any: 3 } as const

type Requested = { readonly mode: PersistentKind }

/** Marks a recursive registration while its listeners may have ended. The client must derive childrenChanged from its events until it is replaced. */
const silent: Watcher = { notify: () => undefined, end: () => undefined }

/** Creates the persistent watches of a client. `toServer` adds the chroot to a path. */
export const persistentWatchesOf = (
  ask: Ask,
  watches: Watches,
  toServer: (path: string) => string,
  setWatches: Session["setWatches"],
): PersistentWatches => {
  /** The number of watches by mode and by path with the chroot, including those whose request has no reply yet. */
  const counts = new Map<string, Record<PersistentKind, number>>()

  const modeAt = (path: string): PersistentKind | undefined => {
    const { persistent = 0, recursive = 0 } = counts.get(path) ?? {}
    if (recursive > 0) return "recursive"
    return persistent > 0 ? "persistent" : undefined
  }

  const hasBoth = (path: string): boolean => modeAt(path) === "recursive" && counts.get(path)?.persistent !== 0

  const count = (path: string, mode: PersistentKind, change: 1 | -1): void => {
    const atPath = counts.get(path) ?? { persistent: 0, recursive: 0 }
    atPath[mode] += change
    if (atPath.persistent + atPath.recursive === 0) counts.delete(path)
    else counts.set(path, atPath)
  }

  /** The mode in the last request for each path with the chroot. Each request has its own object. A removal leaves no entry. */
  const requested = new Map<string, Requested>()
  const setRequested = (at: string): Requested | undefined => {
    const mode = modeAt(at)
    if (mode === undefined) requested.delete(at)
    else requested.set(at, { mode })
    return requested.get(at)
  }

  const restore = (at: string): void => {
    if (!hasListener(watches, at)) return
    const mode = counts.has(at) ? setRequested(at)?.mode : undefined
    setWatches(at, hasBoth(at) ? ["persistent", "recursive"] : mode === undefined ? [] : [mode])
  }

  /** Corrects the registration if watches have failed or were removed after the last request had included them. */
  const correct = (path: string): void => {
    const at = toServer(path)
    if (requested.get(at)?.mode !== modeAt(at)) register(path, () => undefined).catch(() => undefined)
  }

  /**
   * Registers the mode that covers all watches at a path, or removes the registration if there are none. The one-shot watches at the path rely on
   * this registration. If it is refused or removed, they are registered after the reply.
   */
  const register = async (path: string, onReply: (isAccepted: boolean) => void): Promise<void> => {
    const at = toServer(path)
    const own = setRequested(at)
    const onOutcome = (outcome: Outcome): void => {
      const isAccepted = !isFailure(outcome)
      if (isAccepted && own?.mode === "recursive") watches.add("recursive", at, silent)
      else watches.remove("recursive", at, silent)
      onReply(isAccepted)
      // A failed request has registered nothing, and a correction would fail in the same way.
      if (!isAccepted && requested.get(at) === own) setRequested(at)
      correct(path)
      if (own === undefined || !isAccepted || hasBoth(at)) restore(at)
    }
    // Only one request can add both modes. Between two requests, an older server would have no recursive registration.
    if (hasBoth(at)) setWatches(at, ["persistent", "recursive"])
    if (own === undefined) await ask({ _tag: "removeWatches", path, type: watcherTypes.any }, { onOutcome })
    else await ask({ _tag: "addWatch", path, mode: modes[own.mode] }, { onOutcome })
  }

  return {
    covers: (at, children = false) => (children ? modeAt(at) === "persistent" : counts.has(at)),
    restore,
    remove: async (path, which, { local = false, signal }) => {
      const removed = which === "any" ? (["children", "data", "persistent"] as const) : [which]
      const at = toServer(path)
      const endAll = (): readonly Watched[] =>
        removed.filter((watched) => kinds[watched].filter((kind) => watches.end(kind, at)).length > 0)
      let ended: readonly Watched[] = []
      // Persistent watches at the path still need the server's registration, so it stays.
      if (which !== "any" && counts.has(at)) ended = endAll()
      if (ended.length > 0) return ended
      const earlier = requested.get(at)
      const onOutcome = (outcome: Outcome): void => {
        if (isFailure(outcome) && !(local && outcome._tag === "lost")) return
        ended = endAll()
        if (which === "any" && requested.get(at) === earlier) requested.delete(at)
        correct(path)
        // The request may also have removed the registration of other watches at the path.
        restore(at)
      }
      try {
        await ask({ _tag: "removeWatches", path, type: watcherTypes[which] }, { signal, onOutcome })
      } catch (error) {
        if (!(local && error instanceof ConnectionLoss)) throw error
      }
      return ended
    },
    watch: async (path, watcher, { recursive = false, signal }) => {
      const mode = recursive ? "recursive" : "persistent"
      const at = toServer(path)
      let isOver = false
      const own: Watcher = {
        identity: watcher.identity,
        notify: (event) => {
          if (!isOver) watcher.notify(event)
        },
        end: () => {
          if (isOver) return
          isOver = true
          count(at, mode, -1)
          watcher.end()
        },
      }
      const stop = async (): Promise<void> => {
        if (isOver) return
        isOver = true
        count(at, mode, -1)
        // Ignore a failure: the listener gets no more events in any case.
        void register(path, () => watches.remove(mode, at, own)).catch(() => undefined)
      }
      const refuse = (): void => {
        if (!isOver) count(at, mode, -1)
        isOver = true
      }
      signal?.throwIfAborted()
      count(at, mode, 1)
      const registered = register(path, (isAccepted) => (isAccepted ? watches.add(mode, at, own) : refuse())).catch((error: unknown) => {
        // An invalid path fails without an outcome.
        refuse()
        if (!counts.has(at)) requested.delete(at)
        throw error
      })
      try {
        await unlessAborted(signal, registered)
      } catch (error) {
        // The request may still reach the server, so the registration must be removed.
        void stop()
        throw error
      }
      return { stop, [Symbol.asyncDispose]: stop }
    },
  }
}

/** The types of the changes that a node's stat shows after the transaction `since`. */
const changesAfter = (since: bigint, { czxid, mzxid, pzxid }: Stat): readonly WatchEvent["type"][] => {
  const types: WatchEvent["type"][] = []
  if (czxid > since) types.push("created")
  if (mzxid > since && mzxid > czxid) types.push("dataChanged")
  if (pzxid > since && pzxid > czxid) types.push("childrenChanged")
  return types
}

/**
 * Iterates over the changes at a path from this call on. If the signal is aborted, the iterator throws the signal's reason. If the session
 * or the watch ends, or the client may not read the node, the iterator throws the error that describes why.
 *
 * The server can set the watch much later than the call: after the client's next connection, or after earlier writes of the client. `readsAtOnce`
 * returns false then. The iterator begins with the changes of this time. The server does not report them, but the node's stat shows them. For a whole
 * subtree, or if the node does not exist, the iterator begins with `missed`.
 */
export const changesAt = (
  client: Pick<Client, "exists" | "onState" | "session" | "watch">,
  readsAtOnce: () => boolean,
  path: string,
  { signal, ended, ...options }: WatchOptions,
): AsyncGenerator<WatchEvent, never> => {
  let watch: Watch | undefined
  let isOver = false
  const queue = eventQueue<WatchEvent>(client, { type: "missed", path }, () => {
    isOver = true
    void watch?.stop()
  })
  queue.abortOn(signal)
  if (isOver) return queue.events

  const lastZxid = (): bigint => zxidNumber(client.session.lastZxid)
  const since = lastZxid()
  let isLate = !readsAtOnce()
  const removeListener = client.onState(() => (isLate = true))
  /** The types of the events that the watch has reported. */
  const reported = new Set<WatchEvent["type"]>()
  const report = (event: WatchEvent): void => {
    reported.add(event.type)
    queue.push(event)
  }
  const end: typeof ended = (error) => {
    queue.fail(error)
    ended?.(error)
  }
  /** Reads the stat of the node; null if the node does not exist, or after a temporary error. */
  const readStat = (): Promise<Stat | null> =>
    retryOnLoss(() => client.exists(path)).catch((error: unknown) => {
      // Servers report no changes of a node that the client may not read.
      if (error instanceof NoAuth) throw error
      return null
    })
  const begin = async (): Promise<void> => {
    watch = await retryOnLoss(() => client.watch(path, report, { ...options, ended: end })).finally(removeListener)
    if (isOver) return void watch.stop()
    // Below a node that the client may not read, there can be readable ones.
    const stat = options.recursive === true ? null : await readStat()
    if (!isLate || lastZxid() === since) return
    const types = stat === null || since === 0n ? (["missed"] as const) : changesAfter(since, stat)
    for (const type of types) if (!reported.has(type)) queue.push({ type, path })
  }
  begin().catch(queue.fail)
  return queue.events
}

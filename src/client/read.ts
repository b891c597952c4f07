/** Reads that can set one-shot watches. */
import { deferred } from "../base/deferred.ts"
import { errorCode } from "../request/error-code.ts"
import type { Reply } from "../request/reply.ts"
import type { Ask, Options } from "./ask.ts"
import { listenerOf } from "./events.ts"
import type { ClientError } from "./failure.ts"
import { isFailure, type Outcome } from "./protocol/requests.ts"
import type { Watcher, Watches, WatchEvent, WatchKind } from "./protocol/watches.ts"

/** The read operations that can set a watch. */
type Operation = "exists" | "getData" | "getChildren2"

/** `watch` is a listener for the next change. With `true`, the promise `changed` reports the change. */
export type WatchableOptions = Options & { readonly watch?: true | ((event: WatchEvent) => void) | undefined }

/** The reply, and the next change after it. `changed` is settled only if the read sets a watch. */
type Reading<Tag extends Operation> = {
  readonly reply: Promise<Extract<Reply, { readonly _tag: Tag }>>
  readonly changed: Promise<WatchEvent>
  readonly unwatch: () => void
}

/** Sends a read request. */
export type Read = <Tag extends Operation>(_tag: Tag, path: string, options: WatchableOptions) => Reading<Tag>

/** The client's watches, and functions that convert paths. */
type ReadDependencies = {
  readonly watches: Watches
  /**
   * True if the client has a persistent watch at this path. A read then registers no one-shot watch at the server, because that could
   * replace the persistent watch. A recursive watch does not cover a watch of `children`. The path includes the chroot.
   */
  readonly covers: (path: string, children?: boolean) => boolean
  /** True while a server has registrations of this client's watches. */
  readonly isConnected: () => boolean
  /** Registers the client's watches at a path again. The path includes the chroot. */
  readonly restore: (path: string) => void
  /** Adds the chroot to a path. */
  readonly toServer: (path: string) => string
  /** Removes the chroot from the path of an event. */
  readonly toClient: (event: WatchEvent) => WatchEvent
  /** The error for a listener whose watch has ended. */
  readonly ended: (path: string) => ClientError
}

const kindAfter = (_tag: Operation, outcome: Outcome): WatchKind | undefined => {
  if (!isFailure(outcome)) return _tag === "getChildren2" ? "child" : "data"
  // For `exists`, a missing node is a valid result, and the server watches for its creation.
  return _tag === "exists" && outcome._tag === "refused" && outcome.err === errorCode.noNode ? "exist" : undefined
}

/** The kinds of watches that share one registration at the server, and its type in a removeWatches request. */
const registrationOf = (kind: WatchKind): { readonly kinds: readonly WatchKind[]; readonly type: number } =>
  kind === "child" ? { kinds: ["child"], type: 1 } : { kinds: ["data", "exist"], type: 2 }

/** Creates the function that sends the reads of a client. */
export const readOf = (ask: Ask, { watches, covers, isConnected, restore, toServer, toClient, ended }: ReadDependencies): Read => {
  /** Removes the registration of a watch from the server, unless this client still needs it. */
  const unregister = (kind: WatchKind, path: string): void => {
    const { kinds, type } = registrationOf(kind)
    const isNeeded = (): boolean => kinds.some((one) => watches.has(one, toServer(path)))
    if (isNeeded() || covers(toServer(path)) || !isConnected()) return
    // A read that was sent before this request can have set another watch, whose registration is then removed, too.
    const onOutcome = (outcome: Outcome): void => {
      if (!isFailure(outcome) && isNeeded()) restore(toServer(path))
    }
    // Usually, a failure means that there is no registration any more. Otherwise, the client ignores the event.
    ask({ _tag: "removeWatches", path, type }, { onOutcome }).catch(() => undefined)
  }

  return <Tag extends Operation>(_tag: Tag, path: string, { signal, watch }: WatchableOptions): Reading<Tag> => {
    const change = deferred<WatchEvent>()
    // Prevents an unhandled rejection if the caller ignores the promise.
    change.promise.catch(() => undefined)
    const notify = watch === true || watch === undefined ? change.resolve : listenerOf(watch)
    const watcher: Watcher = {
      notify: (event) => notify(toClient(event)),
      end: () => change.reject(ended(path)),
      identity: watch === true ? undefined : watch,
    }
    let kind: WatchKind | undefined
    const isCovered = covers(toServer(path), _tag === "getChildren2")
    const onOutcome = (outcome: Outcome, isAborted: boolean): void => {
      const registered = watch === undefined ? undefined : kindAfter(_tag, outcome)
      if (registered === undefined) return
      if (isAborted) return unregister(registered, path)
      kind = registered
      const at = toServer(path)
      watches.add(kind, at, watcher)
      // The persistent watch that covered this read was refused or removed before the reply, so the one-shot watch needs its own
      // registration.
      if (isCovered && !watches.has("persistent", at) && !watches.has("recursive", at)) restore(at)
    }
    const unwatch = (): void => {
      if (kind !== undefined && watches.remove(kind, toServer(path), watcher)) unregister(kind, path)
      watcher.end()
    }
    const reply = ask({ _tag, path, watch: watch !== undefined && !isCovered }, { signal, onOutcome })
    return { reply: reply as Promise<Extract<Reply, { readonly _tag: Tag }>>, changed: change.promise, unwatch }
  }
}

const reads = new WeakMap<object, Read>()

/** Stores the function that sends the reads of a client without its chroot. */
export const setReadOutsideChroot = (client: object, read: Read): void => void reads.set(client, read)

/**
 * The function that sends reads whose paths do not depend on the chroot of the client. ZooKeeper's clients read the configuration of the
 * ensemble in this way. (Apache: ZooKeeper.getConfig.)
 */
export const readOutsideChroot = (client: object): Read => {
  const read = reads.get(client)
  if (read === undefined) throw new Error("the client was not created by connect or clientAt")
  return read
}

/**
 * Registers a client's watches at a new server, and keeps the zxid from which on changes may be unreported. (Apache:
 * ClientCnxn.SendThread.primeConnection.)
 */
import { usualClientSizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { Request } from "../../request/request.ts"
import { fifoOf } from "./fifo.ts"
import { isPersistent, kinds, type PersistentKind, type Watches } from "./watches.ts"

type SetWatches = Extract<Request, { readonly _tag: "setWatches" }>
type List = "data" | "exist" | "child" | "persistent" | "persistentRecursive"

/** The maximum size of an encoded path, in bytes: three for each UTF-16 code unit, and four for the length. */
const bytesOf = (path: string): number => 3 * path.length + 4

const lists = [
  ["data", "data"],
  ["exist", "exist"],
  ["child", "child"],
  // Recursive watches come last, because servers before 3.9 keep only the last registration of a path, and a recursive watch reports the
  // most events.
  ["persistent", "persistent"],
  ["recursive", "persistentRecursive"],
] as const

const emptyAt = (relativeZxid: Zxid): SetWatches & Record<List, string[]> => ({
  _tag: "setWatches",
  relativeZxid,
  data: [],
  exist: [],
  child: [],
  persistent: [],
  persistentRecursive: [],
})

/**
 * Creates the requests that register these watches. For one-shot watches, the server then reports the changes after
 * `relativeZxid`, the zxid up to which the client has seen all changes. For persistent watches, the server does not report them.
 */
export const setWatchesOf = (watches: Pick<Watches, "paths">, relativeZxid: Zxid, sizes = usualClientSizes): readonly SetWatches[] => {
  const requests: SetWatches[] = []
  let request = emptyAt(relativeZxid)
  let bytes = 0
  for (const [kind, list] of lists)
    for (const path of watches.paths(kind)) {
      if (bytes === 0) requests.push(request)
      request[list].push(path)
      bytes += bytesOf(path)
      if (bytes < sizes.watchedPathBytesMax) continue
      request = emptyAt(relativeZxid)
      bytes = 0
    }
  return requests
}

/** True if a watch of any kind is at the path. Watches whose request has no reply yet do not count. */
export const hasListener = (watches: Watches, path: string): boolean => kinds.some((kind) => watches.has(kind, path))

/** The one-shot watches of one path, and persistent watches of the kinds `modes`. */
export const watchesAt = (watches: Watches, path: string, modes: readonly PersistentKind[]): Pick<Watches, "paths"> => ({
  paths: (kind) => ((isPersistent(kind) ? modes.some((mode) => mode === kind) : watches.has(kind, path)) ? [path] : []),
})

/** The setWatches requests of one client. */
export type WatchRegistrations = {
  /** Registers watches. `reportedZxid` is the zxid up to which the client has all watch events. `done` is called after the last reply. */
  readonly register: (watches: Pick<Watches, "paths">, reportedZxid: Zxid, done: () => void) => void
  /** Handles the next reply. */
  readonly accepted: () => void
  /** Handles the loss of the connection: no replies will follow. */
  readonly disconnect: () => void
}

/** Creates the registrations of one client. */
export const watchRegistrationsOf = (send: (request: Request) => void, sizes = usualClientSizes): WatchRegistrations => {
  /** The requests without a reply. For each of them, the server reports the changes of the watched nodes after the zxid `since`. */
  const sent = fifoOf<{ readonly since: Zxid; readonly done: () => void }>()
  /** `since` of the oldest request that had no reply when the last connection ended. Changes after this zxid may be unreported. */
  let unreportedSince: Zxid | undefined
  return {
    register: (watches, reportedZxid, done) => {
      const since = unreportedSince ?? reportedZxid
      unreportedSince = undefined
      const requests = setWatchesOf(watches, since, sizes)
      if (requests.length === 0) return done()
      for (const [index, request] of requests.entries()) {
        sent.push({ since, done: index === requests.length - 1 ? done : () => undefined })
        send(request)
      }
    },
    accepted: () => sent.shift()?.done(),
    disconnect: () => {
      const [unfinished] = sent.takeAll()
      unreportedSince ??= unfinished?.since
    },
  }
}

/** The watches of a client, which it registers again after a reconnection. (Apache: ZKWatchManager, ClientCnxn.SendThread.primeConnection.) */
import type { WatchKind } from "../../../../../src/client/protocol/watches.ts"
import { errorCode } from "../../../../../src/request/error-code.ts"
import { eventType, type WatchEvent } from "../../../../../src/request/reply.ts"
import type { Request } from "../../../../../src/request/request.ts"

/** The watched paths of each kind. `exist` has paths of missing nodes. */
export type Watched = Readonly<Record<WatchKind, Set<string>>>

export const watchingNothing = (): Watched => ({
  data: new Set(),
  exist: new Set(),
  child: new Set(),
  persistent: new Set(),
  recursive: new Set(),
})

/** The kind of watch that a request has registered if its reply has the error code `err`. Undefined if it has registered none. */
export const watchLeftBy = (request: Request, err: number): keyof Watched | undefined => {
  if (request._tag === "addWatch") return err === errorCode.ok ? (request.mode === 1 ? "recursive" : "persistent") : undefined
  if (!("watch" in request) || !request.watch) return undefined
  if (request._tag === "exists" && err === errorCode.noNode) return "exist"
  if (err !== errorCode.ok) return undefined
  return request._tag === "getData" || request._tag === "exists" ? "data" : "child"
}

/** Removes one-shot watches after their event. */
export const forgetTold = ({ data, exist, child }: Watched, { type, path }: WatchEvent): void => {
  if (type === eventType.childrenChanged) return void child.delete(path)
  data.delete(path)
  exist.delete(path)
  if (type === eventType.deleted) child.delete(path)
}

type SetWatches = Extract<Request, { readonly _tag: "setWatches" }>

/**
 * Divides the requests that register watches again: the one-time watches precede the login, and the others follow it. So the last reply follows
 * all events for missed changes, as the checks expect.
 */
export const aroundLogin = (requests: readonly SetWatches[]): Record<"before" | "after", readonly SetWatches[]> => ({
  before: requests.map((request) => ({ ...request, persistent: [], persistentRecursive: [] })),
  after: requests.map((request) => ({ ...request, data: [], exist: [], child: [] })),
})

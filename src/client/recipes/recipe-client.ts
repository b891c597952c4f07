/** The border between recipes and the application: the client object that a recipe gets, and the errors that it throws. */
import { checkPath } from "../ask.ts"
import type { Children, Client, NodeData, ReadOptions, Stat, WatchedReadOptions } from "../client.ts"
import { type ClientError, detailOf, isClientError, withDetails } from "../failure.ts"
import type { WatchEvent } from "../protocol/watches.ts"

/** The watch that a read has set. */
export type Watching = { readonly changed: Promise<WatchEvent>; readonly unwatch?: () => void }

/** A read that returns `A`, or `Watched` if it sets a watch. */
type Read<A, Watched = A> = {
  (path: string, options: WatchedReadOptions): Promise<Watched & Watching>
  (path: string, options?: ReadOptions): Promise<A>
}

/**
 * The reads of a client, or of an object that replaces one. Applications pass their own client objects to recipes, for example in unit
 * tests. Objects that were written for release 9f1394c return no `unwatch`, so recipes end a watch only with `endWatch`.
 */
export type Reads = {
  readonly exists: Read<Stat | null, { readonly stat: Stat | null }>
  readonly getData: Read<NodeData>
  readonly getChildren: Read<Children>
}

/** The operations that read the contenders in a queue. */
export type ReadingClient = Pick<Reads, "getChildren" | "getData">

/** The operations of the client that most recipes need. */
export type RecipeClient = Pick<Client, "create" | "delete" | "onState" | "state" | "sync"> &
  Partial<Pick<Client, "multi" | "session">> &
  Reads

/**
 * True if reads report the next change of a node. An application's own object may return a fixed result instead: then a recipe would read the node
 * in an endless loop. Only an object that lacks other functions of a client is asked.
 */
export const reportsChanges = async (client: Pick<Reads, "getData">, path: string): Promise<boolean> => {
  if ("ask" in client) return true
  try {
    const found = await client.getData(path, { watch: true })
    endWatch(found)
    return found.unwatch !== undefined
  } catch {
    return false
  }
}

/** Ends the watch of a read. */
export const endWatch = (watching: Partial<Watching>): void => watching.unwatch?.()

/** Creates the access to a value that each client has for itself, as long as the client exists. */
export const perClient = <A>(create: () => A): ((client: object) => A) => {
  const values = new WeakMap<object, A>()
  return (client) => {
    const value = values.get(client) ?? create()
    values.set(client, value)
    return value
  }
}

/** The same error for another operation. The original error is the cause. */
const renamed = (error: ClientError, operation: string, path: string): ClientError => {
  const detail = detailOf(error)
  // Nodes below the path belong to the recipe. Another node, such as a parent without permission, helps to find the reason.
  const isOwn = error.path === undefined || error.path === path || error.path.startsWith(`${path}/`)
  return withDetails(error, { operation, path, detail: isOwn ? detail : `${error.operation} ${error.path}: ${detail}` })
}

/** Runs a recipe at a path, and names both in its errors. @throws BadArguments if the path is invalid */
export const named = async <A>(operation: string, path: string, run: () => Promise<A>): Promise<A> => {
  checkPath(operation, path)
  try {
    return await run()
  } catch (error) {
    throw isClientError(error) ? renamed(error, operation, path) : error
  }
}

/**
 * Local copies of nodes: the mirror that keeps them up to date, and the caches that applications read.
 *
 * The mirror sets a persistent watch before it reads the nodes, so that it misses no change. After a lost connection it reads everything
 * again, because servers do not report changes that a persistent watch has missed.
 *
 * A node that this client may not read is not missing. The mirror keeps its last known state, and tries again. Servers report neither the
 * changes of such a node nor those of access control lists.
 */
import type { Options } from "../ask.ts"
import { type Client, hasEnded, type NodeData, type Stat } from "../client.ts"
import { clockOf, sleep, unlessAborted } from "../clock.ts"
import { NoAuth } from "../error.ts"
import { type EventQueue, eventQueue, listenerOf } from "../events.ts"
import { isClientError } from "../failure.ts"
import { childOf, parentOf, upwards } from "../protocol/path.ts"
import type { WatchEvent } from "../protocol/watches.ts"
import { sizesOf } from "../sizes.ts"
import { ifExists, untilCurrent } from "./retry.ts"

/** The operations of the client that are needed here. */
type MirrorClient = Pick<Client, "getChildren" | "getData" | "state" | "watch"> & Partial<Pick<Client, "exists" | "sync">>

/** A copy of a node. `stat` is from the last change of its data, so `numChildren` may be outdated. */
export type CachedNode = NodeData & { readonly path: string }

/** The copied part of the tree: one node, the node and its children, or the whole subtree. */
type Scope = "node" | "children" | "tree"

/** The longest pause before everything is read again after a failure. */
const retryMs = 1000

/** Interval at which permissions are checked. */
const checkMs = 10_000
/** Limit of unreadable nodes that are checked in one second. */
const checkedMax = 10

/** The result of a read; undefined if the node does not exist, and the error if this client may not read it. */
const readable = <A>(request: () => Promise<A>): Promise<A | NoAuth | undefined> =>
  ifExists(request).catch((error: unknown) => (error instanceof NoAuth ? error : Promise.reject(error)))

/** The copied nodes. The reason of `stopped` is a ClientError if the updates have ended by themselves. */
type Mirror = Pick<Cache, "nodes" | "unreadable" | "close"> & { readonly stopped: AbortSignal }

/**
 * Copies nodes, keeps the copies up to date, and resolves when all nodes have been read. The function `close` stops the updates.
 * @throws NoAuth if this client may not read the root
 */
const mirror = async (client: MirrorClient, root: string, scope: Scope, changed: (change: CacheChange) => void): Promise<Mirror> => {
  const nodes = new Map<string, CachedNode>()
  const unreadable = new Map<string, NoAuth>()
  /** True if the children of a node are copied. */
  const descends = (path: string): boolean => scope === "tree" || (scope === "children" && path === root)
  const includes = (path: string): boolean => path === root || descends(parentOf(path))
  /** The latest unfinished read of each path. Results of earlier reads are ignored. */
  const reads = new Map<string, symbol>()
  let isOutdated = false
  let isReading = false
  const stopped = new AbortController()
  const isStopped = (): boolean => stopped.signal.aborted
  const pause = (ms: number): Promise<void> => sleep(client, ms * (0.5 + clockOf(client).random() / 2), stopped.signal)
  /** The root's stat of the last read. */
  let rootStat: Stat | undefined

  const set = (path: string, node: CachedNode | undefined): void => {
    const before = nodes.get(path)
    if (before?.stat.mzxid === node?.stat.mzxid) return
    if (node === undefined) nodes.delete(path)
    else nodes.set(path, node)
    changed(changeOf(path, before, node))
  }
  const remove = (path: string): void => {
    unreadable.delete(path)
    set(path, undefined)
  }
  /** Reads a node; undefined if it is missing or unreadable. */
  const read = async (path: string): Promise<NodeData | undefined> => {
    const own = Symbol(path)
    reads.set(path, own)
    try {
      const found = await readable(() => client.getData(path))
      const node = found instanceof NoAuth ? undefined : found
      if (reads.get(path) !== own || isStopped()) return node
      if (path === root) rootStat = node?.stat
      // The node becomes the last one that is checked again.
      unreadable.delete(path)
      if (found instanceof NoAuth) unreadable.set(path, found)
      else set(path, node && { path, data: node.data, stat: node.stat })
      return node
    } finally {
      if (reads.get(path) === own) reads.delete(path)
    }
  }
  /** Reads a node, and returns the paths of its children. Children that are created later are reported by watch events. */
  const visit = async (path: string): Promise<readonly string[]> => {
    const found = await read(path)
    if (!descends(path) || found === undefined || found.stat.numChildren === 0) return []
    const listed = await readable(() => client.getChildren(path))
    if (listed instanceof NoAuth) unreadable.set(path, listed)
    return listed === undefined || listed instanceof NoAuth ? [] : listed.children.map((name) => childOf(path, name))
  }
  const readAll = async (): Promise<void> => {
    const before = new Map([...unreadable.keys(), ...nodes.keys()].map((path) => [path, nodes.get(path)]))
    // A stack, whose last path is read next. A queue that is copied for each batch would take quadratic time.
    const paths = [root]
    while (paths.length > 0 && !isStopped()) {
      const batch = paths.splice(-sizesOf(client).parallelReadsMax).reverse()
      for (const path of batch) before.delete(path)
      for (const child of (await Promise.all(batch.map(visit))).flat().reverse()) paths.push(child)
    }
    /** True for a node below an unreadable one, whose children are unknown. */
    const isHidden = (path: string): boolean =>
      path !== root && unreadable.size > 0 && upwards(parentOf(path)).some((above) => unreadable.has(above))
    // The nodes that are still in `before` were deleted while there was no connection. In reverse order, children are removed before their
    // parents.
    for (const [path, node] of [...before].toReversed())
      if (nodes.get(path) === node && !reads.has(path) && !isStopped() && !isHidden(path)) remove(path)
  }
  /** Reads all nodes again. Starts over after a failure, and if the connection was lost during the reads. */
  const refresh = async (): Promise<void> => {
    isOutdated = true
    if (isReading) return
    isReading = true
    while (isOutdated && !isStopped() && !hasEnded(client, client.state)) {
      isOutdated = false
      try {
        await readAll()
      } catch {
        isOutdated = true
        await pause(retryMs).catch(() => undefined)
      }
    }
    isReading = false
  }
  const notify = ({ type, path }: WatchEvent): void => {
    if (type === "missed") return void refresh()
    if (type === "childrenChanged" || !includes(path)) return
    if (type !== "deleted") return void read(path).catch(refresh)
    reads.delete(path)
    remove(path)
  }
  /** True if the client may now read the node, or if it was deleted. */
  const isReadable = async (path: string): Promise<boolean> => {
    const found = await readable(() => client.getData(path))
    if (!(found instanceof NoAuth)) return true
    if (unreadable.delete(path)) unreadable.set(path, found)
    return false
  }
  /** True if the root has changed without an event. */
  const isRootOutdated = async (): Promise<boolean> => {
    if (client.exists === undefined) return false
    const stat = await client.exists(root)
    return stat?.mzxid !== rootStat?.mzxid || stat?.aversion !== rootStat?.aversion
  }
  /** Looks for changed permissions until the mirror is stopped. */
  const check = async (): Promise<void> => {
    while (!isStopped()) {
      await pause(unreadable.size > 0 ? retryMs : checkMs)
      const denied = [...unreadable.keys()].slice(0, checkedMax)
      try {
        const changes = await Promise.all(denied.length > 0 ? denied.map(isReadable) : [isRootOutdated()])
        if (changes.includes(true)) await refresh()
      } catch (error) {
        if (error instanceof NoAuth) await refresh()
      }
    }
  }

  const watch = await client.watch(root, notify, { recursive: scope !== "node", ended: (error) => stopped.abort(error) })
  const stop = async (): Promise<void> => {
    stopped.abort()
    await watch.stop()
  }
  isReading = true
  try {
    await untilCurrent(client, root)
    await readAll()
    const denied = unreadable.get(root)
    if (denied !== undefined) throw denied
  } catch (error) {
    await stop()
    throw error
  }
  isReading = false
  if (isOutdated) await refresh()
  check().catch(() => undefined)
  return { nodes, unreadable, close: stop, stopped: stopped.signal }
}

/**
 * A change of the cache. If a loop reads the changes too slowly, a single "reset" replaces the unread ones. Then read the current state
 * from `nodes`.
 */
export type CacheChange =
  | { readonly type: "created"; readonly path: string; readonly node: CachedNode }
  | { readonly type: "changed"; readonly path: string; readonly node: CachedNode; readonly before: CachedNode }
  | { readonly type: "deleted"; readonly path: string; readonly before: CachedNode }
  | { readonly type: "reset"; readonly path: string }

/**
 * A local copy of some nodes. Without a connection it keeps the last known state. (Curator: CuratorCache, NodeCache, PathChildrenCache,
 * TreeCache; kazoo: DataWatch, ChildrenWatch, TreeCache.)
 */
export type Cache = AsyncDisposable & {
  /** The cached node at a path. The default is the path of the cache. @throws NoAuth if the node is in `unreadable`, and has no known state */
  readonly get: (path?: string) => CachedNode | undefined
  /** All cached nodes by their paths. */
  readonly nodes: ReadonlyMap<string, CachedNode>
  /**
   * The errors of the nodes that the cache has failed to read for lack of permission, by path. `nodes` keeps their last known state, and the cache
   * tries again periodically. Servers send no events for unreadable nodes, so a new one can be absent until the next reconnection.
   */
  readonly unreadable: ReadonlyMap<string, NoAuth>
  /** Calls the listener with each later change. Returns a function that removes the listener. */
  readonly onChange: (listener: (change: CacheChange) => void) => () => void
  /**
   * Iterates over the current nodes, as "created", and then over each later change. Throws a ClientError, such as SessionExpired, if the
   * session ends.
   */
  readonly changes: (options?: Options) => AsyncGenerator<CacheChange, never>
  /** Stops the updates. `nodes` keeps its last state. */
  readonly close: () => Promise<void>
}

const changeOf = (path: string, before: CachedNode | undefined, node: CachedNode | undefined): CacheChange => {
  if (node === undefined) return { type: "deleted", path, before: before as CachedNode }
  return before === undefined ? { type: "created", path, node } : { type: "changed", path, node, before }
}

const cacheOf = async (client: MirrorClient, root: string, scope: Scope, { signal }: Options): Promise<Cache> => {
  signal?.throwIfAborted()
  const listeners = new Set<(change: CacheChange) => void>()
  const queues = new Set<EventQueue<CacheChange>>()
  const mirrored = mirror(client, root, scope, (change) => {
    for (const listener of listeners) listener(change)
    for (const queue of queues) queue.push(change)
  })
  const { nodes, unreadable, stopped, close } = await unlessAborted(signal, mirrored).catch((error: unknown) => {
    mirrored.then((late) => late.close()).catch(() => undefined)
    throw error
  })
  stopped.addEventListener("abort", () => {
    listeners.clear()
    for (const queue of queues)
      if (isClientError(stopped.reason)) queue.fail(stopped.reason)
      else void queue.events.return(undefined as never)
  })
  return {
    get: (path = root) => {
      const [node, denied] = [nodes.get(path), unreadable.get(path)]
      if (node === undefined && denied !== undefined) throw denied
      return node
    },
    nodes,
    unreadable,
    onChange: (listener) => {
      const called = listenerOf(listener)
      listeners.add(called)
      return () => void listeners.delete(called)
    },
    changes: (options = {}) => {
      const current = Array.from(nodes, ([path, node]) => changeOf(path, undefined, node))
      const queue: EventQueue<CacheChange> = eventQueue(client, { type: "reset", path: root }, () => queues.delete(queue), current)
      queues.add(queue)
      queue.abortOn(options.signal)
      // An iteration that begins after the updates have stopped still reports the current nodes.
      if (isClientError(stopped.reason)) queue.fail(stopped.reason)
      else if (stopped.aborted) queue.end()
      return queue.events
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

/** Creates a cache of one node, and resolves when it has been read. The node may be missing, and be created later. */
export const valueCache = (client: MirrorClient, path: string, options: Options = {}): Promise<Cache> =>
  cacheOf(client, path, "node", options)

/** Creates a cache of a node and its children, and resolves when all have been read. */
export const childrenCache = (client: MirrorClient, path: string, options: Options = {}): Promise<Cache> =>
  cacheOf(client, path, "children", options)

/** Creates a cache of a node and everything below it, and resolves when all have been read. */
export const treeCache = (client: MirrorClient, path: string, options: Options = {}): Promise<Cache> =>
  cacheOf(client, path, "tree", options)

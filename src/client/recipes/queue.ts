/**
 * A distributed queue with priorities. (ZooKeeper's recipes: Queues, Priority Queues; Curator: DistributedQueue; kazoo: Queue,
 * LockingQueue.)
 *
 * All of a client's calls of `take`, `poll` and `lease` at a queue share one loop, so that they read the queue together, and do not try the
 * same element.
 *
 * Clients without an element form a line. The first ones watch the queue. New elements are shared among the clients in the order of the
 * line, and an element that its client leaves for a moment is free for the others. So a busy or paused client does not hold it back.
 */
import { deferred } from "../../base/deferred.ts"
import type { Options } from "../ask.ts"
import { type Children, isRecoverable } from "../client.ts"
import { clockOf, sleep } from "../clock.ts"
import { BadArguments, BadVersion, NodeExists, NoNode, NoWatcher } from "../error.ts"
import { bytesOf, type Data, type TransactionPart } from "../operations.ts"
import { childOf, nameOf } from "../protocol/path.ts"
import { mayBeDone } from "../repeat.ts"
import { sizesOf } from "../sizes.ts"
import {
  type Element,
  elementPrefix,
  elementsIn,
  freeElementsIn,
  isWaiting,
  leaseFrom,
  priorities,
  type QueueClient,
  type Take,
  takeFrom,
  type Task,
  waitingIn,
  waitingKind,
} from "./queue-elements.ts"
import { endWatch, perClient, type Watching } from "./recipe-client.ts"
import { below, keptDuring, provideParent } from "./parents.ts"
import { childrenOf, ifExists, unless, untilChanged, untilCurrent } from "./retry.ts"
import { inBatch, type MakeChanges, transactOnce } from "./transactions.ts"
import { type ContenderNodes, createContender, leaveSoon } from "./wait-queue.ts"

/**
 * Normally the first client takes a new element and leaves the line, which wakes the second one. In case the first one is paused, the others look at
 * the queue after this time, and one after the other. So one look can show many changes.
 */
const laterMs = 80
const stepMs = 10
/** Time in which a new element is reserved for one client in the line, and a returned one for all clients but the one that has returned it. */
const reservedMs = 250
/**
 * In case the watching clients are paused, the other clients check if the queue has changed. The first of them does so at this interval, the second
 * one at twice the interval, and so on.
 */
const lookMs = 1000

/** A call of `take`, `poll` or `lease` without a result. */
type Call = {
  /** False for `poll`. */
  readonly waits: boolean
  /** Tries to get an element. True if the call has ended. */
  readonly attempt: (element: Element) => Promise<boolean>
  /** Ends the call with an error, or without an element. */
  readonly end: (...error: readonly [unknown?]) => void
}

/** The calls of one client at a queue. */
type Calls = {
  readonly open: Set<Call>
  /** Makes the loop look at the queue again. */
  wake: () => void
}

/** A client's calls at queues, by path. There is an entry while the loop of a queue runs. */
const runningOf = perClient(() => new Map<string, Calls>())

/** The elements that a client has returned to queues, by path, with the time. The oldest comes first. */
const returnsOf = perClient(() => new Map<string, number>())

/** The elements that a client has returned recently. */
const returnedBy = (client: object): Map<string, number> => {
  const returned = returnsOf(client)
  const nowMs = clockOf(client).elapsedMs()
  for (const [path, atMs] of returned) {
    if (nowMs - atMs < reservedMs) break
    returned.delete(path)
  }
  return returned
}

/** Notes that the client has returned an element to a queue. */
const noteReturned = (client: object, element: string): void => void returnedBy(client).set(element, clockOf(client).elapsedMs())

/** An element without a claim. `poll` also takes those that are reserved for other clients. */
type FreeElement = Element & { readonly isReserved: boolean }

/** Lets calls try elements, each element once, and removes the tried ones from the set. True if a call has ended that could have waited. */
const offer = async (calls: readonly Call[], elements: Set<FreeElement>): Promise<boolean> => {
  const serve = async (call: Call): Promise<boolean> => {
    for (const element of elements) {
      if (call.waits && element.isReserved) continue
      elements.delete(element)
      if (await call.attempt(element)) return call.waits
    }
    if (!call.waits) call.end()
    return false
  }
  return (await Promise.all(calls.map(serve))).includes(true)
}

/** The nodes below a queue, and the next change if the client watches them. There is no `stat` if the queue's node does not exist. */
type Listed = Pick<Children, "children"> & Partial<Children & Watching>

/** Watches the nodes of other clients in the line. Returns a promise that resolves when one of them leaves. */
type WatchLine = (names: readonly string[]) => Promise<void>

/**
 * Creates a `WatchLine`. Each watch stays until the client leaves, or is missing in a later call. A watch can last for days, so it settles only the
 * promise of the last call, and does not keep the earlier ones in memory.
 */
const lineWatches = (client: QueueClient, path: string): WatchLine => {
  const watched = new Map<string, AbortController>()
  let next = deferred<void>()
  const watch = (name: string): void => {
    const stop = new AbortController()
    watched.set(name, stop)
    const end = (settle: () => void): void => {
      if (watched.get(name) !== stop) return
      // If the client is still in the line, the next call watches it again.
      watched.delete(name)
      settle()
    }
    untilChanged(client, childOf(path, name), stop).then(
      () => end(next.resolve),
      (error: unknown) => end(() => next.reject(error)),
    )
  }
  return (names) => {
    next = deferred()
    // The watches can fail while nobody waits.
    next.promise.catch(() => undefined)
    for (const [name, stop] of watched)
      if (!names.includes(name)) {
        watched.delete(name)
        stop.abort()
      }
    for (const name of names) if (!watched.has(name)) watch(name)
    return next.promise
  }
}

/** The place of a client in the line, and the state of the queue. */
type Waiting = {
  readonly ahead: readonly string[]
  readonly hasElements: boolean
  /** Resolves when the client's calls have changed. */
  readonly woken: Promise<void>
  readonly watchLine: WatchLine
}

/** Waits until a client that has found no element should look at the queue again. */
const untilNextLook = async (
  client: QueueClient,
  path: string,
  { changed, stat }: Listed,
  { ahead, hasElements, woken, watchLine }: Waiting,
): Promise<void> => {
  const ended = new AbortController()
  const pause = (ms: number): Promise<void> => sleep(client, ms, ended.signal)
  const untilDifferent = async (everyMs: number): Promise<void> => {
    do await pause(everyMs)
    while ((await client.exists(path))?.cversion === stat?.cversion)
  }
  const watchersMax = sizesOf(client).queueWatchersMax
  const reasons: Promise<unknown>[] = [woken]
  if (hasElements) reasons.push(pause(reservedMs + stepMs))
  if (changed === undefined || ahead.length >= watchersMax) {
    // One of these clients must leave before this one is among the first.
    reasons.push(watchLine(ahead.slice(-watchersMax)))
    reasons.push(untilDifferent((ahead.length - watchersMax + 1) * lookMs))
  } else {
    const next = unless(NoWatcher, changed)
    reasons.push(ahead.length === 0 ? next : next.then(() => pause(laterMs + ahead.length * stepMs)), watchLine(ahead.slice(-1)))
  }
  try {
    await Promise.race(reasons)
  } finally {
    ended.abort()
  }
}

/** Serves the calls until none is left. */
const serveAll = async (client: QueueClient, path: string, calls: Calls): Promise<void> => {
  const { open } = calls
  const { elapsedMs } = clockOf(client)
  /** This client's place in the line. */
  let own: ContenderNodes | undefined
  let watches = false
  const watchLine = lineWatches(client, path)
  /** The free elements, and the time at which this client first saw them. */
  let seen: ReadonlyMap<string, number> = new Map()
  /** True for the first look, in which a client takes any element, as it does with `poll`. */
  let isFirst = true
  const leaveLine = (): void => {
    if (own !== undefined) leaveSoon(client, own)
    own = undefined
    watches = false
    void watchLine([])
  }
  const list = async (): Promise<Listed> => {
    const listed = await ifExists<Listed>(() => (watches ? client.getChildren(path, { watch: true }) : client.getChildren(path)))
    return listed ?? { children: [] }
  }

  /** Finds the free elements. `place` is this client's index in the line, or -1. */
  const freeElements = ({ children, stat }: Listed, line: readonly string[], place: number): Set<FreeElement> => {
    if (stat === undefined) return new Set()
    const nowMs = elapsedMs()
    const names = freeElementsIn(children)
    seen = new Map(names.map((name) => [name, seen.get(name) ?? nowMs]))
    const returned = returnedBy(client)
    const isAlone = !children.some((name) => isWaiting(name) && name !== line[place])
    const [turn, clients] = place === -1 ? [line.length, line.length + 1] : [place, line.length]
    const share = Math.ceil(names.length / clients)
    const isReserved = (name: string, index: number): boolean =>
      (!isAlone && returned.has(childOf(path, name))) ||
      (!isFirst && Math.floor(index / share) !== turn && nowMs - (seen.get(name) ?? nowMs) < reservedMs)
    return new Set(names.map((name, index) => ({ name, children, stat, isReserved: isReserved(name, index) })))
  }

  /** Looks at the queue once, and waits for the next time. */
  const look = async (listed: Listed, present: () => readonly Call[], woken: Promise<void>): Promise<void> => {
    const { children, stat } = listed
    const line = waitingIn(children)
    const place = own === undefined ? -1 : line.indexOf(nameOf(own.path))
    // The node was deleted by somebody, or with the last session.
    if (place === -1) own = undefined
    const ahead = place === -1 ? line : line.slice(0, place)

    const elements = freeElements(listed, line, place)
    isFirst = false
    const offerAll = (): Promise<boolean> => offer(present(), elements)
    // A new node of the queue would number its elements from 0 again, so a client could read one element and delete another one with the same name.
    const isFound = await (stat === undefined || elements.size === 0
      ? offerAll()
      : unless(NoNode, keptDuring(client, path, stat, offerAll)))
    if (isFound === undefined) return

    if (isFound || open.size === 0) return leaveLine()
    const [isNear, hasWatched] = [ahead.length < sizesOf(client).queueWatchersMax, watches]
    watches = isNear
    if (own === undefined) own = await createContender(client, path, { kind: waitingKind, provide: provideParent })
    else if (hasWatched || !isNear) await untilNextLook(client, path, listed, { ahead, hasElements: elements.size > 0, woken, watchLine })
  }

  while (open.size > 0) {
    const woken = new Promise<void>((resolve) => (calls.wake = resolve))
    // Calls of the same turn of the event loop begin together.
    await Promise.resolve()
    const begun = [...open]
    const present = (): readonly Call[] => begun.filter((call) => open.has(call))
    let listed: Listed | undefined
    try {
      listed = await list()
      await look(listed, present, woken)
    } catch (error) {
      for (const call of present()) if (!call.waits || !isRecoverable(client, error)) call.end(error)
    } finally {
      if (listed !== undefined) endWatch(listed)
    }
  }
  leaveLine()
  runningOf(client).delete(path)
}

/**
 * Gets an element with `take`. If there is none, waits, or returns undefined if `waits` is false.
 * @throws the reason of the signal; then the client has no element
 */
const nextElement = async <A>(
  client: QueueClient,
  path: string,
  take: Take<A>,
  { waits, signal }: Options & { readonly waits: boolean },
): Promise<A | undefined> => {
  signal?.throwIfAborted()
  const ofClient = runningOf(client)
  const present = ofClient.get(path)
  const calls: Calls = present ?? { open: new Set(), wake: () => undefined }
  const { promise, resolve, reject } = deferred<A | undefined>()
  let isTrying = false
  const abort = (): void => {
    // `take` itself ends after an abort, and knows if the client has the element.
    if (!isTrying) call.end(signal?.reason)
  }
  const finish = (settle: () => void): void => {
    calls.open.delete(call)
    signal?.removeEventListener("abort", abort)
    settle()
    if (calls.open.size === 0) calls.wake()
  }
  const call: Call = {
    waits,
    end: (...error) => finish(() => (error.length === 0 ? resolve(undefined) : reject(error[0]))),
    attempt: async (element) => {
      isTrying = true
      try {
        const found = await unless([NodeExists, NoNode], take(element, { signal }))
        if (found !== undefined) finish(() => resolve(found))
      } catch (error) {
        // The caller must know that an element may have been taken.
        if (!(error instanceof BadVersion) && (!waits || mayBeDone(error) || !isRecoverable(client, error))) finish(() => reject(error))
        // The element may still be free, and no change would report it to the other calls.
        calls.wake()
      }
      isTrying = false
      if (signal?.aborted === true && calls.open.has(call)) abort()
      return !calls.open.has(call)
    },
  }
  signal?.addEventListener("abort", abort, { once: true })
  calls.open.add(call)
  if (present !== undefined) present.wake()
  else {
    ofClient.set(path, calls)
    void serveAll(client, path, calls)
  }
  return promise
}

/** A queue below a node. */
export type Queue = {
  /** Adds an element. Elements with a smaller priority are taken first. Priorities range from 0 to 999, and the default is 500. */
  readonly put: (data: Data, options?: Options & { readonly priority?: number }) => Promise<void>
  /**
   * The change that `put` makes, as a part of a transaction for `client.multi`. The queue's node must exist, because `multi` does not create it.
   */
  readonly putPart: (data: Data, options?: { readonly priority?: number }) => TransactionPart
  /**
   * Removes and returns the first element that no client works on. Waits if there is none. If this client fails before it has processed the
   * element, the element is lost. `lease` prevents that. If the signal is aborted, the element stays in the queue. There is one exception:
   * if the client has no connection when the signal is aborted, and its session then ends, the element can be lost.
   */
  readonly take: (options?: Options) => Promise<Buffer>
  /** Removes and returns the first element that no client works on; undefined if there is none. */
  readonly poll: (options?: Options) => Promise<Buffer | undefined>
  /**
   * Waits for an element and reserves it. The element stays in the queue until `done`, so that another client gets it if this client fails.
   */
  readonly lease: (options?: Options) => Promise<Task>
  /** The number of elements, including those that clients work on. */
  readonly size: (options?: Options) => Promise<number>
}

/** Bytes of a new element in a transaction, in addition to its path and data. */
const elementOverhead = 100

/** Creates a queue that uses the node at `path`. The node is created on the first use. */
export const queue = (client: QueueClient, path: string): Queue => {
  const take = takeFrom(client, path)
  const lease = leaseFrom(client, path, (element) => noteReturned(client, childOf(path, element)))

  const putAll: MakeChanges<TransactionPart, undefined> = async ({ changes, outdated, signal }) => {
    await below(client, path, () => transactOnce(client, path, changes, { signal, outdated }))
    return []
  }
  /** Waits for an element. `nextElement` returns undefined only without `waits`. */
  const wait = async <A>(attempt: Take<A>, { signal }: Options = {}): Promise<A> =>
    (await nextElement(client, path, attempt, { signal, waits: true })) as A

  const putPart = (data: Data, { priority = priorities.default }: { readonly priority?: number } = {}) => {
    if (!Number.isInteger(priority) || priority < priorities.min || priority > priorities.max)
      throw new BadArguments({ operation: "put", path, detail: `the priority must be an integer from 0 to 999: ${priority}` })
    // The application can change its bytes after the call.
    const given = bytesOf("put", data)
    const bytes = given && new Uint8Array(given)
    return { _tag: "create", path: childOf(path, elementPrefix(priority)), data: bytes, sequential: true, inheritAcl: true } as const
  }

  return {
    put: async (data, { signal, ...options } = {}) => {
      const change = putPart(data, options)
      const size = change.path.length + (change.data?.length ?? 0) + elementOverhead
      await inBatch(client, ["put", path], { change, size, signal }, putAll)
    },
    putPart,
    poll: async ({ signal } = {}) => {
      const poll = (): Promise<Buffer | undefined> => nextElement(client, path, take, { signal, waits: false })
      const found = await poll()
      if (found !== undefined) return found
      // The client's server may not have the elements yet that were put before the call.
      await untilCurrent(client, path, { signal })
      return poll()
    },
    take: (options) => wait(take, options),
    lease: (options) => wait(lease, options),
    size: async (options) => elementsIn(await childrenOf(client, path, options)).length,
  }
}

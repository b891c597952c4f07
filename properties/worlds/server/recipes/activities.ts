/** The work of simulated clients with the recipes of `src/client`. Every activity ends by itself, so that a run can wait for all of them. */
import { deferred } from "../../../../src/base/deferred.ts"
import {
  barrier,
  campaign,
  counter,
  enter,
  lead,
  type Lease,
  lock,
  partition,
  queue,
  readLock,
  semaphore,
  tryLock,
  writeLock,
} from "../../../../src/client/recipes/index.ts"
import { ConnectionLoss, SessionExpired } from "../../../../src/client/error.ts"
import { paths } from "./judging.ts"
import { type Activities, type Activity, insist, isLegal, isUnclear, pause, tried, type Worker } from "./worker.ts"
import { reach } from "../points.ts"

/** The node to which clients write while they have a lease. */
export const usedPath = "/recipes/used"
/** The nodes that caches copy. */
export const cachedPath = "/recipes/cached"

const permits = 2
/** The longest time after which a client stops waiting for a lock, in ms. */
const patienceMs = 500
/** The longest time for which a client works on shards, in ms. */
const shardsMs = 3000
/** The part of a lock that a reader has. All readers together have less than the whole, and a writer has the whole. */
const readerShare = 1 / 1024

/** Writes some times until a lease is lost. Notes the writes that the servers have accepted in the session that owns the lease. */
const write = async (worker: Worker, lost: AbortSignal, resource: string, share: number): Promise<void> => {
  const { client, name, random, results } = worker
  const session = client.session.id
  const zxids: bigint[] = []
  for (let left = random.between(1, 4); left > 0 && !lost.aborted; left -= 1) {
    const stat = await tried(client.setData(usedPath, name))
    if (stat !== undefined && client.session.id === session) zxids.push(stat.mzxid)
    await pause(worker)
  }
  const [from, to] = [zxids[0], zxids.at(-1)]
  if (from !== undefined && to !== undefined) results.uses.push({ client: name, resource, share, from, to })
}

/** Uses a lease and releases it. */
const using =
  (resource: string, share: number, acquire: (worker: Worker) => Promise<Lease | undefined>): Activity =>
  async (worker) => {
    const lease = await acquire(worker)
    if (lease === undefined) return
    await write(worker, lease.lost, resource, share)
    await lease.release()
  }

/** Waits for the lock, but not long. */
const lockInTime = async (worker: Worker): Promise<Lease | undefined> => {
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), worker.random.skewed(1, patienceMs))
  try {
    return await lock(worker.client, "/recipes/lock", { signal: stop.signal })
  } catch (error) {
    if (stop.signal.aborted) return undefined
    throw error
  } finally {
    clearTimeout(timer)
  }
}

/** Leads once, as a service does that leads whenever it can. */
const campaignOnce: Activity = async (worker) => {
  const stop = new AbortController()
  const work = async (leading: Lease): Promise<void> => {
    await write(worker, leading.lost, "the leadership", 1)
    stop.abort()
  }
  await campaign(worker.client, "/recipes/election", work, { name: worker.name, signal: stop.signal })
}

/** Works on shards for some time. */
const workOnShards: Activity = async (worker) => {
  const { client, data, random } = worker
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), random.between(1, shardsMs))
  const work = (shard: string, lost: AbortSignal): Promise<void> => write(worker, lost, `the shard ${shard}`, 1)
  try {
    await partition(client, "/recipes/shards", ["a", "b", "c"], work, { name: data(), signal: stop.signal })
  } finally {
    clearTimeout(timer)
  }
}

/** The clients renew their sessions, so a wait at a barrier must outlast each outage. */
const outlasting = <A>(waiting: Promise<A>): Promise<A> =>
  waiting.catch((error: unknown) => {
    throw error instanceof ConnectionLoss || error instanceof SessionExpired ? new Error(`the wait has ended: ${error.message}`) : error
  })

/** Passes a double barrier twice at the same time. */
const passTogether: Activity = async (worker) => {
  const path = `/recipes/rounds/${worker.data()}`
  const stop = new AbortController()
  const pass = async (): Promise<void> => {
    await pause(worker)
    const round = await outlasting(enter(worker.client, path, 2, stop))
    await outlasting(round.leave())
  }
  const passes = [pass(), pass()]
  const outage = deferred<void>()
  const removeListener = worker.client.onState((state) => (state === "doubtful" || state === "expired" ? outage.resolve() : undefined))
  // After an outage, a call can have missed its round, and wait for the next one. It would also wait for ever if the other call fails.
  await Promise.race([Promise.all(passes), outage.promise.then(() => Promise.race(passes))]).finally(() => {
    removeListener()
    stop.abort()
  })
}

const add: Activity = async ({ client, name, random, results }) => {
  const number = BigInt(random.between(1, 5))
  try {
    const { after } = await counter(client, paths.counter).add(number)
    results.additions.push({ client: name, number, after })
  } catch (error) {
    if (isUnclear(error)) results.additions.push({ client: name, number, after: undefined })
    throw error
  }
}

/** Removes an element from the queue. Returns its data, or undefined if the element is still in the queue. */
const removeElement = async (worker: Worker): Promise<string | undefined> => {
  const tasks = queue(worker.client, paths.queue)
  if (worker.random.chance(0.5)) return String(await tasks.take())
  const task = await tasks.lease()
  await pause(worker)
  if (worker.random.chance(0.2)) {
    await task.release()
    return undefined
  }
  try {
    await task.done()
  } catch (error) {
    if (isUnclear(error)) worker.results.elements.unclear.push(String(task.data))
    await task.release()
    throw error
  }
  return String(task.data)
}

/**
 * Puts elements into the queue, and removes the same number. So every waiting client gets an element in the end, unless elements are lost.
 */
const exchange: Activity = async (worker) => {
  const { client, data, random, results } = worker
  const { put, removed, unclear } = results.elements
  const count = random.between(1, 3)
  const putOne = async (): Promise<void> => {
    await pause(worker, 300)
    await insist(async () => {
      const element = data()
      put.set(element, false)
      await queue(client, paths.queue).put(element, { priority: random.between(499, 501) })
      put.set(element, true)
    })
  }
  const removeOne = async (): Promise<void> => {
    for (let isRemoved = false; !isRemoved;)
      try {
        const element = await removeElement(worker)
        if (element !== undefined) removed.push(element)
        isRemoved = element !== undefined
      } catch (error) {
        if (!isLegal(error)) throw error
        // The element may be gone, so this client must not wait for another one.
        isRemoved = isUnclear(error)
        if (isRemoved) unclear.push(undefined)
      }
  }
  await Promise.all(Array.from({ length: count }, () => [putOne(), removeOne()]).flat())
}

/**
 * Uses a queue of its own once, and stops waiting for the element after a short time. Then the element must be back in the queue, unless the session has
 * ended before the client could put it back.
 */
const takeInTime: Activity = async ({ client, data, random }) => {
  const tasks = queue(client, `/recipes/queues/${data()}`)
  const session = client.session.id
  await tasks.put("element")
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), random.skewed(1, patienceMs))
  try {
    return void (await tasks.take({ signal: stop.signal }))
  } catch (error) {
    if (!stop.signal.aborted) throw error
  } finally {
    clearTimeout(timer)
  }
  // The client also writes the element again if its connection is lost. When the second of two writes is acknowledged, that has been done.
  await insist(async () => {
    for (let writes = 0; writes < 2; writes += 1) await client.setData(usedPath, "")
  })
  if ((await tasks.poll()) === undefined && client.session.id === session) throw new Error("the element of an aborted take is lost")
}

const closeBarrier: Activity = async (worker) => {
  const gate = barrier(worker.client, "/recipes/barrier")
  try {
    await gate.raise()
  } catch (error) {
    // The barrier may be closed, and no other client opens it.
    if (!isUnclear(error)) throw error
    reach("barriers that a failed call may have raised")
  }
  await pause(worker)
  await insist(gate.lower)
}

/** Changes the nodes that caches copy. */
export const change: Activity = async ({ client, data, random }) => {
  const folder = `${cachedPath}/${random.between(0, 2)}`
  const path = random.chance(0.5) ? folder : `${folder}/${random.between(0, 2)}`
  if (random.chance(0.3)) await tried(client.delete(path, { recursive: true }))
  else if ((await tried(client.setData(path, data()))) === undefined) await tried(client.create(path, data(), { parents: true }))
}

/** The activities of the condition `recipes`. */
export const activities: Activities = [
  ["a lock", using("the lock", 1, ({ client }) => lock(client, "/recipes/lock"))],
  ["a lock for a short time", using("the lock", 1, lockInTime)],
  ["tryLock", using("the lock", 1, ({ client }) => tryLock(client, "/recipes/lock"))],
  ["a read lock", using("the read-write lock", readerShare, ({ client }) => readLock(client, "/recipes/read-write"))],
  ["a write lock", using("the read-write lock", 1, ({ client }) => writeLock(client, "/recipes/read-write"))],
  ["a permit", using("the semaphore", 1 / permits, ({ client }) => semaphore(client, "/recipes/semaphore", permits))],
  ["the leadership", using("the leadership", 1, ({ client, name }) => lead(client, "/recipes/election", { name }))],
  ["the end of its campaign", campaignOnce],
  ["the end of its work on shards", workOnShards],
  ["a double barrier", passTogether],
  ["an addition", add],
  ["elements of the queue", exchange],
  ["an element for a short time", takeInTime],
  ["closing the barrier", closeBarrier],
  ["the open barrier", ({ client }) => outlasting(barrier(client, "/recipes/barrier").pass())],
  ["a change", change],
]

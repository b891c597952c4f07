/**
 * Locks and semaphores. Their clients wait in a queue, and get a lease when it is their turn. Clients with Curator's
 * InterProcessReadWriteLock can use the same read-write locks.
 */
import type { Options } from "../ask.ts"
import { BadArguments } from "../error.ts"
import { childOf, nameOf } from "../protocol/path.ts"
import { type Lease, leaseOf } from "./lease.ts"
import { type Provide, provideContainer } from "./parents.ts"
import { named, type ReadingClient, type RecipeClient } from "./recipe-client.ts"
import {
  contenderKinds,
  contenderNames,
  createContender,
  inQueue,
  leaveSoon,
  rejoining,
  tryTurn,
  untilContenders,
  waitForTurn,
  withToken,
} from "./wait-queue.ts"

/** Options of a lock. */
export type LockOptions = Options & {
  /** The client's name, which other clients can read with `contendersOf`. */
  readonly name?: string
}

/**
 * Waits for the exclusive lock at a node. Clients get it in the order of their requests. Clients with Curator's InterProcessMutex can use
 * the same lock.
 */
export const lock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease> =>
  named("lock", path, async () => leaseOf(client, await waitForTurn(client, path, contenderKinds.lock, options)))

/** Takes the exclusive lock at a node if it is free; undefined if another client has it or waits for it. */
export const tryLock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease | undefined> =>
  named("tryLock", path, async () => {
    const contender = await tryTurn(client, path, contenderKinds.lock, options)
    return contender && leaseOf(client, contender)
  })

/** Waits for a read lock. Several clients can hold it, but not while an earlier client holds or waits for the write lock. */
export const readLock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease> =>
  named("readLock", path, async () => leaseOf(client, await waitForTurn(client, path, contenderKinds.read, options)))

/** Waits for the write lock, until no earlier client holds or waits for a read or write lock. */
export const writeLock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease> =>
  named("writeLock", path, async () => leaseOf(client, await waitForTurn(client, path, contenderKinds.write, options)))

/** The names of the clients that hold a lock or wait for it, in the order of their requests. */
export const contendersOf = (client: ReadingClient, path: string, options: Options = {}): Promise<readonly string[]> =>
  named("contendersOf", path, () => contenderNames(client, path, options))

/** The node of a semaphore is a container, like the two nodes below it. */
const provide: Provide = (client, path) => provideContainer(client, path, provideContainer)

/** Waits until at most `count` clients, including this one, have a lease. Undefined if the client must begin again. */
const acquire = async (client: RecipeClient, path: string, count: number, { signal }: Options): Promise<Lease | undefined> => {
  const leases = childOf(path, "leases")
  // Waiting clients form a queue, and only the first client watches the leases. So a released lease wakes only one client.
  const turn = await waitForTurn(client, childOf(path, "locks"), { kind: "lock-", provide }, { signal })
  const session = client.session?.id
  return inQueue(client, createContender(client, leases, { kind: "lease-", provide }), { signal }, async (nodes) => {
    // The turn has ended with its session. This client and the one that has the turn now would count each other's node, and wait for ever.
    if (client.session?.id !== session) return undefined
    const own = await withToken(client, nodes, { signal })
    if (own === undefined) return undefined
    const name = nameOf(own.path)
    const holders = await untilContenders(client, leases, { signal }, (names) => names.length <= count || !names.includes(name))
    return holders.includes(name) ? leaseOf(client, own) : undefined
  }).finally(() => leaveSoon(client, turn))
}

/**
 * Waits for one of `count` leases. Clients get them in the order of their requests. All clients must pass the same count. Clients with
 * Curator's InterProcessSemaphoreV2 can use the same semaphore.
 */
export const semaphore = async (client: RecipeClient, path: string, count: number, options: Options = {}): Promise<Lease> => {
  if (!Number.isInteger(count) || count < 1)
    throw new BadArguments({ operation: "semaphore", path, detail: `the count must be a positive integer: ${count}` })
  return named("semaphore", path, () => rejoining(client, options, () => acquire(client, path, count, options)))
}

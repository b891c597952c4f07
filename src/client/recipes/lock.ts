/** Locks and semaphores. Their clients wait in a queue, and get a lease when it is their turn. */
import type { Options } from "../ask.ts"
import { isRecoverable } from "../client.ts"
import { unlessAborted } from "../clock.ts"
import { BadArguments } from "../error.ts"
import { childOf, nameOf } from "../protocol/path.ts"
import { type Lease, leaseOf } from "./lease.ts"
import { type Provide, provideContainer } from "./parents.ts"
import { endWatch, named, type Reads, type RecipeClient } from "./recipe-client.ts"
import { ifExists } from "./retry.ts"
import {
  type Blocker,
  type Contender,
  contenderKinds,
  contenderNames,
  contendersIn,
  createContender,
  isWriter,
  lastContender,
  leave,
  tryTurn,
  type TurnOptions,
  waitForTurn,
  withToken,
} from "./wait-queue.ts"

// Locks and read-write locks. Clients with Curator's InterProcessMutex and InterProcessReadWriteLock can use the same locks.

/** Options of a lock. */
export type LockOptions = Options & {
  /** The client's name, which other clients can read with `contendersOf`. */
  readonly name?: string
}

const lastWriter: Blocker = (before) => before.findLast(isWriter)

const turnOf = (kind: "lock" | "read" | "write", { name, signal }: LockOptions): TurnOptions => ({
  ...contenderKinds[kind],
  blocker: kind === "read" ? lastWriter : lastContender,
  data: name,
  signal,
})

/** Waits for the exclusive lock at a node. Clients get it in the order of their requests. */
export const lock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease> =>
  named("lock", path, async () => leaseOf(client, await waitForTurn(client, path, turnOf("lock", options))))

/** Takes the exclusive lock at a node if it is free; undefined if another client has it or waits for it. */
export const tryLock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease | undefined> =>
  named("tryLock", path, async () => {
    const contender = await tryTurn(client, path, turnOf("lock", options))
    return contender && leaseOf(client, contender)
  })

/** Waits for a read lock. Several clients can hold it, but not while an earlier client holds or waits for the write lock. */
export const readLock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease> =>
  named("readLock", path, async () => leaseOf(client, await waitForTurn(client, path, turnOf("read", options))))

/** Waits for the write lock, until no earlier client holds or waits for a read or write lock. */
export const writeLock = (client: RecipeClient, path: string, options: LockOptions = {}): Promise<Lease> =>
  named("writeLock", path, async () => leaseOf(client, await waitForTurn(client, path, turnOf("write", options))))

/** The names of the clients that hold a lock or wait for it, in the order of their requests. */
export const contendersOf = (
  client: Pick<Reads, "getChildren" | "getData">,
  path: string,
  options: Options = {},
): Promise<readonly string[]> => named("contendersOf", path, () => contenderNames(client, path, options))

// A semaphore. Clients with Curator's InterProcessSemaphoreV2 can use the same semaphore.

/** Waits until at most `count` clients, including this one, have a lease. False if the client's own node was deleted. */
const untilFree = async (client: RecipeClient, path: string, count: number, own: Contender, { signal }: Options): Promise<boolean> => {
  while (true) {
    const found = await ifExists(() => client.getChildren(path, { watch: true, signal }))
    if (found === undefined) return false
    try {
      const names = await contendersIn(client, path, found.children, { signal })
      if (!names.includes(nameOf(own.path))) return false
      if (names.length <= count) return true
      await unlessAborted(signal, found.changed)
    } finally {
      endWatch(found)
    }
  }
}

/** The node of a semaphore is a container, like the two nodes below it. */
const provide: Provide = (client, path) => provideContainer(client, path, provideContainer)

const acquire = async (client: RecipeClient, path: string, count: number, options: Options): Promise<Lease> => {
  const leases = childOf(path, "leases")
  // Waiting clients form a queue, and only the first client watches the leases. So a released lease wakes only one client.
  const { signal } = options
  const turn = await waitForTurn(client, childOf(path, "locks"), { signal, kind: "lock-", blocker: lastContender, provide })
  const session = client.session?.id
  const joined = createContender(client, leases, { kind: "lease-", provide })
  try {
    const nodes = await unlessAborted(options.signal, joined)
    if (client.session?.id === session) {
      const own = await withToken(client, nodes, options)
      if (own !== undefined && (await untilFree(client, leases, count, own, options))) return leaseOf(client, own)
    } else {
      // The turn has ended with its session. This client and the one that has the turn now would count each other's node, and wait for ever.
      await leave(client, nodes, options)
    }
  } catch (error) {
    void joined.then((own) => leave(client, own)).catch(() => undefined)
    if (!isRecoverable(client, error)) throw error
  } finally {
    void leave(client, turn).catch(() => undefined)
  }
  return acquire(client, path, count, options)
}

/** Waits for one of `count` leases. Clients get them in the order of their requests. All clients must pass the same count. */
export const semaphore = async (client: RecipeClient, path: string, count: number, options: Options = {}): Promise<Lease> => {
  if (!Number.isInteger(count) || count < 1)
    throw new BadArguments({ operation: "semaphore", path, detail: `the count must be a positive integer: ${count}` })
  return named("semaphore", path, () => acquire(client, path, count, options))
}

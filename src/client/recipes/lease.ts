/** Leases: locks, leaderships and permits of a semaphore. A client has a lease until it releases or loses it. */
import type { Options } from "../ask.ts"
import type { Stat } from "../client.ts"
import { checkedSignal, sleep } from "../clock.ts"
import { nameOf } from "../protocol/path.ts"
import { type RecipeClient, reportsChanges } from "./recipe-client.ts"
import { cleanUp, forever, retry, untilDeleted } from "./retry.ts"
import { type Contender, deleteNodes, nodesOf } from "./wait-queue.ts"

/** A lock, a leadership or a permit of a semaphore. */
export type Lease = AsyncDisposable & {
  /**
   * A fencing token: greater than the tokens of all earlier holders. The protected resource should refuse a request if its token is smaller
   * than the token of an earlier request.
   */
  readonly token: bigint
  /**
   * Aborted when the client has lost the lease: its session has ended, or may have ended, because no server has replied to the client for
   * about two thirds of the session timeout. The signal is aborted before another client can get the lease, except in the cases that
   * docs/limits.md lists under "A lock can have two holders". Also aborted when the lease's node is deleted. Reading `aborted` checks the
   * clock, so the value is correct after a pause of the process.
   */
  readonly lost: AbortSignal
  /** Ends the lease. Without a connection, `release` resolves at once, and the node is deleted as soon as there is a connection. */
  readonly release: (options?: Options) => Promise<void>
}
/** The earlier name of `Lease`. */
export type Hold = Lease

/** Options for leases that delete their node in another way, such as claims on the elements of a queue. */
type LeaseEndings = {
  /** Deletes the node. The default deletes it by its path. */
  readonly remove?: () => Promise<unknown>
  /** True while the client itself deletes the node. The deletion is then not reported as a loss. */
  readonly isEnding?: () => boolean | Promise<boolean>
}

/** The age at which a lease begins to watch its nodes. Most leases end earlier, and save these requests. */
const watchedAfterMs = 10

/** Creates the lease that belongs to an ephemeral node of the client. */
export const leaseOf = (
  client: RecipeClient,
  contender: Contender,
  { remove = () => deleteNodes(client, contender), isEnding = () => false }: LeaseEndings = {},
): Lease => {
  const [losing, released] = [new AbortController(), new AbortController()]
  const lose = (reason: string): void => {
    stop()
    losing.abort(new Error(`${nameOf(contender.path)} ${reason}`))
  }
  const checkState = (state: RecipeClient["state"]): void => {
    if (state !== "connected" && state !== "connecting" && state !== "read-only") lose(`may have been deleted: the session is ${state}`)
  }
  const removeListener = client.onState(checkState)
  const stop = (): void => {
    removeListener()
    released.abort()
  }
  checkState(client.state)
  // Sets the watch again after every error, such as ThrottledOp. `checkState` handles the end of the session.
  const always = { ...forever, when: () => true, signal: released.signal }
  const isOwn = ({ czxid }: Stat): boolean => czxid === contender.token
  const watchNode = async (path: string): Promise<void> => {
    await retry(client, () => untilDeleted(client, path, released, isOwn), always)
    if (await retry(client, async () => isEnding(), always)) stop()
    else lose("was deleted")
  }
  const watchNodes = async (): Promise<void> => {
    await sleep(client, watchedAfterMs, released.signal)
    if (await reportsChanges(client, contender.path)) await Promise.all(nodesOf(contender).map(watchNode))
  }
  // Fails when the lease is released.
  watchNodes().catch(() => undefined)
  const release = async (options?: Options): Promise<void> => {
    stop()
    await cleanUp(client, remove, options)
  }
  const lost = checkedSignal(losing, () => (released.signal.aborted ? undefined : checkState(client.state)))
  return { token: contender.token, lost, release, [Symbol.asyncDispose]: () => release() }
}

/**
 * Leader election among the clients of an application. (Curator: LeaderLatch, LeaderSelector; kazoo: Election.) The servers of
 * the ensemble elect their own leader by FastLeaderElection.
 */
import type { Options } from "../ask.ts"
import type { Client } from "../client.ts"
import { clockOf, sleep } from "../clock.ts"
import { NoNode, SessionClosed } from "../error.ts"
import { eventQueue } from "../events.ts"
import { childOf } from "../protocol/path.ts"
import { retryOnLoss } from "../repeat.ts"
import { named, type ReadingClient, type Reads, type RecipeClient } from "./recipe-client.ts"
import { contenderKinds, contenderNames, contendersIn, untilContenders, waitForTurn } from "./wait-queue.ts"
import { type Lease, leaseOf } from "./lease.ts"
import { childrenOf, linkedTo, retry, retryAcquiring, unless, untilDeleted } from "./retry.ts"

/** Options of a candidate. */
export type CandidateOptions = Options & {
  /** The candidate's name, which other clients can read with `leaderOf` and `candidatesOf`. */
  readonly name: string
}

/** Waits until this client is the leader. It leads until it calls `release`, or `lost` is aborted. */
export const lead = (client: RecipeClient, path: string, options: CandidateOptions): Promise<Lease> =>
  named("lead", path, async () => leaseOf(client, await waitForTurn(client, path, contenderKinds.latch, options)))

/** The leader's node and name; undefined if there is no candidate. */
const firstOf = async (client: ReadingClient, path: string, options: Options): Promise<{ node: string; name: string } | undefined> => {
  while (true) {
    const [first] = await contendersIn(client, path, await childrenOf(client, path, options), options)
    if (first === undefined) return undefined
    const node = childOf(path, first)
    // If the leader's node was deleted meanwhile, another candidate leads.
    const found = await unless(NoNode, client.getData(node, options))
    if (found !== undefined) return { node, name: found.data.toString() }
  }
}

/** The name of the first candidate, which leads or will lead next; null if there is no candidate. */
export const leaderOf = async (client: ReadingClient, path: string, options: Options = {}): Promise<string | null> =>
  (await named("leaderOf", path, () => firstOf(client, path, options)))?.name ?? null

/** The names of all candidates, in the order in which they joined the election. The first one is the leader. */
export const candidatesOf = (client: ReadingClient, path: string, options: Options = {}): Promise<readonly string[]> =>
  named("candidatesOf", path, () => contenderNames(client, path, options))

/**
 * Iterates over the names of the present leader and the later ones. The name is null while there is no candidate. A leader whose term ends before this
 * client has read its name is left out.
 */
export const leaders = (
  client: Reads & Pick<Client, "state">,
  path: string,
  options: Options = {},
): AsyncGenerator<string | null, never> => {
  const stop = new AbortController()
  const { signal } = stop
  const queue = eventQueue<string | null>(client, null, () => stop.abort())
  queue.abortOn(options.signal)

  /** The node of the last reported leader. */
  let last: string | null | undefined
  const follow = async (): Promise<never> => {
    while (true) {
      const first = await retryOnLoss(() => firstOf(client, path, { signal }))
      const node = first?.node ?? null
      if (node !== last) queue.push(first?.name ?? null)
      last = node
      if (node === null) await untilContenders(client, path, { signal }, (names) => names.length > 0)
      else await untilDeleted(client, node, { signal })
    }
  }
  named("leaders", path, () => retry(client, follow, { tries: Number.POSITIVE_INFINITY, signal })).catch(queue.fail)
  return queue.events
}

/** True if an error is the reason of the aborted signal. Functions of Node.js throw an error with the reason as its `cause`. */
const isAbortOf = (signal: AbortSignal | undefined, error: unknown): boolean =>
  signal?.aborted === true && (error === signal.reason || (error instanceof Error && error.cause === signal.reason))

/** The shortest time between the starts of two terms. Without it, work that returns at once would run in an endless loop. */
const termMsMin = 1000

/**
 * Takes part in one election after the other, and calls `work` each time this client becomes the leader. The client leads until `work`
 * returns. `work` must return soon after `lost` is aborted. This happens when the client has lost the leadership, and also when `signal` is
 * aborted. If `work` returns within a second, the client waits until this second is over before it takes part in the next election. Resolves
 * after the signal was aborted or the client was closed, as soon as `work` has returned. After an expired session, a client with the option
 * `renewSession` takes part in the next election. Without this option, `campaign` throws SessionExpired.
 * @throws the error of `work`, unless the leadership was lost before, or the error is the reason of the aborted signal
 */
export const campaign = async (
  client: RecipeClient,
  path: string,
  work: (leading: Lease) => Promise<void>,
  { name, signal }: CandidateOptions,
): Promise<void> => {
  const isStopped = (): boolean => signal?.aborted === true
  const untilLeading = async (): Promise<Lease | undefined> => {
    try {
      const leading = (): Promise<Lease> => lead(client, path, { name, signal })
      return await named("campaign", path, () => retryAcquiring(client, leading, { tries: Number.POSITIVE_INFINITY, signal }))
    } catch (error) {
      if (isStopped() || error instanceof SessionClosed) return undefined
      throw error
    }
  }
  const { elapsedMs } = clockOf(client)
  while (!isStopped()) {
    const leading = await untilLeading()
    if (leading === undefined) return
    const startedMs = elapsedMs()
    try {
      if (isStopped()) return
      // After a pause of the process, the leadership can be over before the client learns of it.
      if (!leading.lost.aborted) await linkedTo([leading.lost, signal], (ended) => work({ ...leading, lost: ended.signal }))
    } catch (error) {
      if (!leading.lost.aborted) {
        if (error instanceof SessionClosed || isAbortOf(signal, error)) return
        throw error
      }
    } finally {
      await leading.release()
    }
    await sleep(client, Math.max(0, startedMs + termMsMin - elapsedMs()), signal).catch(() => undefined)
  }
}

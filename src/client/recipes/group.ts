/** Groups of clients: their members, and the division of shards among them. */
import { checkPath, type Options } from "../ask.ts"
import { type Client, hasEnded } from "../client.ts"
import { checkedSignal, sleep } from "../clock.ts"
import { BadArguments, SessionClosed } from "../error.ts"
import { endingOf } from "../failure.ts"
import type { Data } from "../operations.ts"
import { childOf, nameOf } from "../protocol/path.ts"
import { isOver } from "../protocol/session-types.ts"
import { retryOnLoss } from "../repeat.ts"
import { type Cache, childrenCache } from "./cache.ts"
import { lock } from "./lock.ts"
import { type PersistentNode, persistentNode, type PersistentNodeOptions } from "./persistent-node.ts"
import { childrenOf, forever, ifExists, retryAcquiring } from "./retry.ts"

/** A group of clients. */
export type Group = {
  /**
   * Joins the group. The name must be unique, and other clients can read the data. With `renewSession`, joins again after an
   * expired session.
   */
  readonly join: (name: string, data?: Data, options?: Omit<PersistentNodeOptions, "sequential">) => Promise<PersistentNode>
  /** Reads the data of the present members, by their names. */
  readonly members: (options?: Options) => Promise<ReadonlyMap<string, Buffer>>
  /** Creates a cache of the members. The cache also contains the node of the group itself. */
  readonly cache: (options?: Options) => Promise<Cache>
}

/** Creates a group that uses the node at `path`. The node is created when the first member joins. (Curator: GroupMember; kazoo: Party.) */
export const group = (client: Client, path: string): Group => ({
  join: (name, data, options) => persistentNode(client, childOf(path, name), data, options),
  members: async (options) => {
    const children = await retryOnLoss(() => childrenOf(client, path, options))
    const found = await Promise.all(
      children.map(async (name) => [name, await ifExists(() => client.getData(childOf(path, name), options))] as const),
    )
    return new Map(found.flatMap(([name, node]) => (node === undefined ? [] : [[name, node.data] as const])))
  },
  cache: (options) => childrenCache(client, path, options),
})

/**
 * Works on a shard. Must return soon after `stop` is aborted. `stop` is aborted when the shard moves to another member, when this client
 * may have lost its lock on the shard, and when `partition` ends. If the function returns earlier, it is called again after a pause of 1 s.
 */
export type ShardWork = (shard: string, stop: AbortSignal) => Promise<void>

/** The pause between two calls of the work on a shard. Without it, work that returns at once would run in an endless loop. */
const workPauseMs = 1000

/** The name of the group's node. */
const membersName = "members"

/** True if the shard with this index belongs to the member `name`. The numbers of shards per member differ by at most one. */
const isAssigned = (members: Cache, root: string, index: number, name: string): boolean => {
  const names = [...members.nodes.keys()].filter((path) => path !== root).map(nameOf)
  return names.toSorted((a, b) => (a < b ? -1 : 1))[index % names.length] === name
}

/**
 * Joins the group at the node `path`, and calls `work` for each shard that is assigned to this client. Shards are assigned again whenever
 * the members change. `name` must be unique in the group. All members must pass the same shards, which must be valid node names other than
 * `members`. A member keeps a shard locked until the shard moves to another member and the work has returned, so no two clients work on it
 * at the same time. Resolves after the signal was aborted or the client was closed, as soon as all work has returned. (kazoo:
 * SetPartitioner.) @throws the error of `work`, unless `stop` was aborted before; also SessionExpired (without `renewSession`), AuthFailed,
 * and BadArguments for a shard with the name `members`
 */
export const partition = async (
  client: Client,
  path: string,
  shards: readonly string[],
  work: ShardWork,
  { name, signal }: Options & { readonly name: string },
): Promise<void> => {
  checkPath("partition", path)
  // The lock of this shard would be at the group's node, so each client that waits for the lock would count as a member.
  if (shards.includes(membersName))
    throw new BadArguments({ operation: "partition", path, detail: `a shard cannot have the name "${membersName}"` })
  const root = childOf(path, membersName)
  const ended = new AbortController()
  const end = (): void => ended.abort()
  signal?.addEventListener("abort", end, { once: true })
  if (signal?.aborted === true) end()
  // A member without a shard sends no requests, so it learns only from the client's state that the session has ended.
  const removeListener = client.onState((state) => (hasEnded(client, state) ? end() : undefined))
  const waiting = { ...forever, signal: ended.signal }

  /** Locks a shard, and calls `work` until `stop` is aborted. */
  const workOn = async (shard: string, stop: AbortController): Promise<void> => {
    const hold = await retryAcquiring(client, () => lock(client, childOf(path, shard), stop), { ...forever, signal: stop.signal })
    hold.lost.addEventListener("abort", () => stop.abort(), { once: true })
    const checked = checkedSignal(stop, () => (hold.lost.aborted ? stop.abort() : undefined))
    try {
      while (!checked.aborted) {
        await work(shard, checked)
        await sleep(client, workPauseMs, checked)
      }
    } finally {
      await hold.release()
    }
  }
  const serve = async (members: Cache, shard: string, index: number): Promise<void> => {
    const isOwn = (): boolean => !ended.signal.aborted && isAssigned(members, root, index, name)
    /** Ends the work if the shard has moved away, or ends the wait for the shard. */
    let check = (): void => undefined
    members.onChange(() => check())
    ended.signal.addEventListener("abort", () => check())
    while (!ended.signal.aborted) {
      const stop = new AbortController()
      check = () => (isOwn() ? undefined : stop.abort())
      try {
        await (isOwn() ? workOn(shard, stop) : new Promise<void>((resolve) => (check = resolve)))
      } catch (error) {
        if (stop.signal.aborted) continue
        end()
        throw error
      }
    }
  }

  let failed: PromiseRejectedResult | undefined
  try {
    const member = await retryAcquiring(client, () => group(client, root).join(name, "", { replace: true, signal: ended.signal }), waiting)
    try {
      const members = await retryAcquiring(client, () => group(client, root).cache(ended), waiting)
      const sorted = shards.toSorted((a, b) => (a < b ? -1 : 1))
      const served = await Promise.allSettled(sorted.map((shard, index) => serve(members, shard, index)))
      await members.close()
      failed = served.find((one) => one.status === "rejected")
    } finally {
      await member.release()
    }
  } catch (error) {
    if (signal?.aborted !== true && !hasEnded(client, client.state) && !(error instanceof SessionClosed)) throw error
  } finally {
    signal?.removeEventListener("abort", end)
    removeListener()
  }
  if (failed !== undefined && !(failed.reason instanceof SessionClosed)) throw failed.reason
  const { state } = client
  if (signal?.aborted !== true && isOver(state) && state !== "closed" && hasEnded(client, state))
    throw endingOf(state, { operation: "partition", path })
}

/** Barriers and double barriers. */
import type { Options } from "../ask.ts"
import type { Client } from "../client.ts"
import { unlessAborted } from "../clock.ts"
import { BadArguments, BadVersion, NodeExists, NoNode } from "../error.ts"
import { childOf, nameOf, parentOf } from "../protocol/path.ts"
import { retryOnLoss } from "../repeat.ts"
import { below } from "./parents.ts"
import { endWatch, named, type Reads, type RecipeClient } from "./recipe-client.ts"
import { childrenOf, readWatched, throughOutages, unless, untilCurrent, untilDeleted, untilWritten } from "./retry.ts"
import { inQueue, inQueueOrder, join, leave, rejoining } from "./wait-queue.ts"

/** A barrier at a node. */
export type Barrier = {
  /** Closes the barrier: creates its node. */
  readonly raise: (options?: Options) => Promise<void>
  /** Opens the barrier: deletes its node. */
  readonly lower: (options?: Options) => Promise<void>
  /** Waits until the barrier is open. */
  readonly pass: (options?: Options) => Promise<void>
}

/** Creates a barrier: the node at `path` blocks clients as long as it exists. (Curator: DistributedBarrier.) */
export const barrier = (
  client: Pick<Client, "create" | "delete"> & Pick<Reads, "getData"> & Partial<Pick<Client, "multi" | "sync"> & Pick<Reads, "exists">>,
  path: string,
): Barrier => ({
  raise: (options = {}) =>
    named("raise", path, async () => {
      const create = (): Promise<unknown> => retryOnLoss(() => client.create(path, "", { inheritAcl: true, signal: options.signal }))
      await unlessAborted(options.signal, unless(NodeExists, below(client, parentOf(path), create)))
    }),
  lower: ({ signal } = {}) =>
    named("lower", path, async () => {
      let czxid: bigint | undefined
      const deleted = retryOnLoss(async () => {
        // The client's server may lag behind, and not have the current node of the barrier yet.
        if (czxid === undefined) await client.sync?.(path, { signal })
        else await untilWritten(client, path, { signal })
        const stat = await client.exists?.(path, { signal })
        // After a lost reply, a missing or different node shows that the barrier was lowered. Another client may have raised it again
        // since then.
        if (czxid !== undefined && stat?.czxid !== czxid) return
        czxid = stat?.czxid
        await client.delete(path, { signal })
      })
      await unless(NoNode, deleted)
    }),
  pass: (options = {}) =>
    named("pass", path, () =>
      throughOutages(client, options, async () => {
        // The client's server may not have the node yet, although the barrier was raised before the call.
        await untilCurrent(client, path, options)
        await untilDeleted(client, path, options)
      }),
    ),
})

type BarrierClient = RecipeClient & Pick<Client, "setData">

/** The clients that have passed the barrier together. */
export type Round = {
  /** Leaves the barrier. Resolves when all clients of this round have left, or their sessions have ended. */
  readonly leave: (options?: Options) => Promise<void>
}

/** The nodes of the clients in each unfinished round. */
type Rounds = readonly (readonly string[])[]

const write = (rounds: Rounds): string => rounds.map((names) => names.join(" ")).join("\n")
const read = (data: Buffer): Rounds =>
  data
    .toString()
    .split("\n")
    .map((line) => line.split(" "))

/** Waits until the list contains the node `own`, and returns its round; undefined if that node was deleted. */
const untilListed = async (
  client: BarrierClient,
  path: string,
  count: number,
  own: string,
  signal: AbortSignal | undefined,
): Promise<readonly string[] | undefined> => {
  const listPath = childOf(path, "ready")
  while (true) {
    const list = await readWatched(client, listPath, (watched) => client.getData(listPath, watched), { signal })
    const [rounds, version] = [list.data === undefined ? [] : read(list.data), list.stat?.version]
    const waited = new AbortController()
    try {
      const round = rounds.find((names) => names.includes(own))
      if (round !== undefined) return round
      const present = inQueueOrder(await childrenOf(client, path, { signal }))
      if (!present.includes(own)) return undefined
      const waiting = present.filter((name) => !rounds.some((names) => names.includes(name)))
      const last = waiting.at(-1) ?? own
      if (waiting.length >= count && last === own) {
        const text = write([...rounds.filter((names) => names.some((name) => present.includes(name))), waiting])
        const written: Promise<unknown> =
          version === undefined
            ? client.create(listPath, text, { inheritAcl: true, signal })
            : client.setData(listPath, text, { version, signal })
        await unless([NoNode, NodeExists, BadVersion], written)
      } else {
        // The last client writes the list. If that client's node is deleted before, another client becomes the last one and writes the
        // list.
        const gone = [own, last].map((name) => untilDeleted(client, childOf(path, name), waited))
        await unlessAborted(signal, Promise.race([list.changed, ...gone]))
      }
    } finally {
      waited.abort()
      endWatch(list)
    }
  }
}

/** Waits for the next round. Undefined if the client's node was deleted. */
const enterRound = (client: BarrierClient, path: string, count: number, { signal }: Options): Promise<Round | undefined> => {
  signal?.throwIfAborted()
  return inQueue(client, join(client, path, { kind: "enter-" }), { signal }, async (contender) => {
    const own = nameOf(contender.path)
    // The client keeps its node after an outage, because the others may already have begun a round with it.
    const round = await throughOutages(client, { signal }, () => retryOnLoss(() => untilListed(client, path, count, own, signal)))
    if (round === undefined) return undefined
    return {
      leave: (leaving = {}) =>
        named("leave", path, async () => {
          await leave(client, contender, leaving)
          // Each client begins with the node after its own, so that not all clients watch the same node.
          const at = round.indexOf(own)
          for (const name of [...round.slice(at + 1), ...round.slice(0, at)])
            await throughOutages(client, leaving, () => untilDeleted(client, childOf(path, name), leaving))
        }),
    }
  })
}

/**
 * Waits until `count` clients have entered the barrier at the node `path`. All clients must call `enter` with the same `count`.
 *
 * With such a double barrier, clients begin a computation together and end it together. The last client to arrive writes a list of all
 * waiting clients, and each client in the list passes the barrier. A count of nodes would not be enough, because nodes can be left from an
 * earlier round. (ZooKeeper's recipes: Double Barriers.)
 */
export const enter = async (client: BarrierClient, path: string, count: number, options: Options = {}): Promise<Round> => {
  if (!Number.isInteger(count) || count < 1)
    throw new BadArguments({ operation: "enter", path, detail: `the count must be a positive integer: ${count}` })
  return named("enter", path, () => rejoining(client, options, () => enterRound(client, path, count, options)))
}

/** Reads the nodes of the clients from each server at the end, and compares them. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Client } from "../../client/client.ts"
import { type LiveNode, readNodes } from "../live-tree.ts"
import { NotAudited } from "../not-audited.ts"
import { replyTo, type Server } from "./access.ts"
import { errorCode } from "../../request/error-code.ts"
import { type Entry, numberOf } from "./clients/history.ts"
import { nodeOf, sessionText } from "./clients/recorder.ts"
import { ephemeralFolders } from "./clients/workload.ts"
import type { LastTree } from "./judging/evidence.ts"
import { violation, type Violation } from "./judging/violation.ts"

export type FinalTreeOptions = {
  readonly servers: readonly Server[]
  /** The parent of all nodes that the clients have created. */
  readonly root: string
  /** Returns the sessions of the active clients. */
  readonly living: () => Promise<ReadonlySet<string>>
  /** The time limit for the servers to answer. */
  readonly timeoutMs: number
  /** The time limit for ephemeral nodes of ended sessions to disappear. */
  readonly expiryMaxMs: number
  readonly signal: AbortSignal
}

/** The final tree, and the differences between the servers. */
export type FinalTree = { readonly last: LastTree; readonly differences: readonly Violation[] }

const pollIntervalMs = 200
/**
 * The number of times that different trees are read before they count as different. The servers can delete containers meanwhile, and a slow
 * leader can answer before it has applied the last transactions.
 */
const readingsMin = 4
const leaderChanges = "the leader keeps changing after the workload, so abandoned sessions cannot expire; end the faults with the workload"
const decoder = new TextDecoder()

/** Waits until each server answers. @throws NotAudited after the time limit */
const untilServing = async ({ servers, root, timeoutMs, signal }: FinalTreeOptions): Promise<void> => {
  const until = performance.now() + timeoutMs
  await Promise.all(
    servers.map(async ({ name, client }) => {
      for (;;)
        try {
          return await replyTo(`${name}: sync`, client.sync(root), Math.max(1, until - performance.now()), signal)
        } catch (error) {
          if (!(error instanceof NotAudited)) throw error
          if (performance.now() >= until)
            throw new NotAudited(`${name} does not serve within ${timeoutMs / 1000} s after the workload: ${error.message}`)
          await sleep(pollIntervalMs, undefined, { signal })
        }
    }),
  )
}

/** The sessions with ephemeral nodes. */
const ownersOf = async (client: Client, root: string): Promise<ReadonlySet<string>> => {
  const owners = await Promise.all(
    ephemeralFolders.map(async (folder) => {
      const { children } = await client.getChildren(`${root}${folder}`)
      return Promise.all(children.map(async (name) => (await client.exists(`${root}${folder}/${name}`))?.ephemeralOwner ?? 0n))
    }),
  )
  return new Set(owners.flat().map(sessionText))
}

/**
 * Waits until only active sessions have ephemeral nodes, or until the time limit, which allows for one new leader.
 * @throws NotAudited if more leaders have restarted the timeouts of the sessions
 */
const untilExpired = async ({ servers, root, living, timeoutMs, expiryMaxMs, signal }: FinalTreeOptions): Promise<void> => {
  const until = performance.now() + expiryMaxMs
  const [{ name, client }] = servers as readonly [Server]
  const epochs = new Set<number>()
  for (;;) {
    const sessions = await living()
    const owners = await replyTo(`${name}: the ephemeral nodes`, ownersOf(client, root), timeoutMs, signal)
    if ([...owners].every((owner) => owner === "" || sessions.has(owner))) return
    epochs.add(client.session.lastZxid.epoch)
    if (performance.now() >= until) {
      if (epochs.size <= 2) return
      throw new NotAudited(leaderChanges)
    }
    await sleep(pollIntervalMs, undefined, { signal })
  }
}

/** All facts about a node that the servers must agree on. */
const factsOf = ({ data, stat, acl, children }: LiveNode): Readonly<Record<string, unknown>> => ({
  data: data && decoder.decode(data),
  ...stat,
  acl,
  children: children.toSorted(),
})

const textOf = (fact: unknown): string => JSON.stringify(fact, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value))

/** The nodes by path, relative to the chroot of the clients. The path of the chroot is empty. */
type Nodes = ReadonlyMap<string, LiveNode>

/** Describes the first difference between two trees; undefined if they are equal. */
const differenceOf = (one: Nodes, other: Nodes): { readonly path: string; readonly what: string } | undefined => {
  for (const path of new Set([...one.keys(), ...other.keys()])) {
    const [left, right] = [one.get(path), other.get(path)]
    if (left === undefined || right === undefined)
      return { path, what: `${path} exists only on the ${left === undefined ? "second" : "first"}` }
    const [facts, others] = [factsOf(left), factsOf(right)]
    const field = Object.keys(facts).find((name) => textOf(facts[name]) !== textOf(others[name]))
    if (field !== undefined)
      return { path, what: `${path} has the ${field} ${textOf(facts[field])} on the first, and ${textOf(others[field])} on the second` }
  }
  return undefined
}

const textIn = (data: Uint8Array | null): string => (data === null ? "" : decoder.decode(data))

/** The final state of a node on one server, as the reply to a read. */
const readingOf = (path: string, node: LiveNode | undefined, zxid: number): Entry => ({
  _tag: "answered",
  asked: { _tag: "data", path, watch: false },
  zxid,
  err: node === undefined ? errorCode.noNode : errorCode.ok,
  floor: 0,
  sights: [{ path, node: node === undefined ? null : nodeOf(node.stat, textIn(node.data)) }],
  sentMs: 0,
  receivedMs: 0,
})

const readServer = async ({ name, client }: Server, { root, timeoutMs, signal }: FinalTreeOptions): Promise<Nodes> => {
  const within = <A>(reply: Promise<A>): Promise<A> => replyTo(`${name}: the final tree`, reply, timeoutMs, signal)
  await within(client.sync(root))
  const { nodes } = await readNodes(client, root, within)
  return new Map(nodes.map((node) => [node.path.slice(root.length), node]))
}

/**
 * Reads the final tree from each server, after all ended sessions have expired.
 * @throws NotAudited if a server does not answer in time, or the reason of the signal
 */
export const readFinalTree = async (options: FinalTreeOptions): Promise<FinalTree> => {
  const { servers, living: livingNow, timeoutMs, signal } = options
  await untilServing(options)
  /** Returns undefined if a session of the clients has ended meanwhile. */
  const read = async (): Promise<FinalTree | undefined> => {
    await untilExpired(options)
    const sessions = await livingNow()
    const trees = await Promise.all(servers.map((server) => readServer(server, options)))
    // Sessions expire if this machine is suspended meanwhile. The trees then lack their nodes.
    const living = await livingNow()
    if (living.size !== sessions.size || [...living].some((session) => !sessions.has(session))) return undefined
    const [first = new Map<string, LiveNode>()] = trees
    const zxid = Math.max(...servers.map(({ client }) => numberOf(client.session.lastZxid)))
    const differences = trees.flatMap((tree, index) => {
      const difference = differenceOf(first, tree)
      const names = [servers[0]?.name ?? "", servers[index]?.name ?? ""]
      if (difference === undefined) return []
      const { path, what } = difference
      const histories = names.map((client, at) => ({ client, entries: [readingOf(path, (at === 0 ? first : tree).get(path), zxid)] }))
      return [
        {
          ...violation("SameTree", `${names.join(" and ")} have different trees: ${what}`),
          shown: { histories, last: undefined, living: undefined },
        },
      ]
    })
    const nodes = new Map(
      [...first].map(([path, { data, stat }]) => {
        return [path, nodeOf(stat, textIn(data))]
      }),
    )
    nodes.delete("")
    return { last: { zxid, nodes, sessions }, differences }
  }
  const until = performance.now() + timeoutMs
  // Failed readings do not count as comparisons, because they do not show that a difference remains.
  for (let reading = 1, comparisons = 0; ; reading += 1) {
    let reason: string | undefined = "sessions of the clients have ended meanwhile"
    try {
      const tree = await read()
      if (tree !== undefined) {
        comparisons += 1
        if (tree.differences.length === 0 || comparisons >= readingsMin) return tree
        reason = undefined
      }
    } catch (error) {
      if (!(error instanceof NotAudited) || error.message === leaderChanges) throw error
      reason = error.message
    }
    if (reason !== undefined && performance.now() >= until && reading >= readingsMin)
      throw new NotAudited(`the final tree cannot be read: ${reason}`)
    await sleep(reading * pollIntervalMs, undefined, { signal })
  }
}

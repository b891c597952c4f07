/**
 * The requests of a client, drawn from a seed. All written data are different, so that they identify the request that wrote them.
 *
 *     /registers/N   written and watched by all clients
 *     /tasks/N       created and deleted by competing clients
 *     /locks/N       the same with ephemeral nodes
 *     /members/m-    one ephemeral sequential node for each client
 *     /names/…       each node is created by one client, which may delete it later
 *     /queue/n-      sequential nodes that are never deleted; some clients watch them
 *     /pairs/…       two nodes and a register in one multi; never deleted    if the servers support multi
 *     /containers/N  containers, with nodes that are deleted soon            if the servers support containers
 *     /ttls/N        nodes with a TTL                                        if the servers support TTLs
 *     /observed/N    written and observed with persistent watches, by all    if the servers support persistent watches
 */
import type { Client } from "../../../client/client.ts"
import { ConnectionLoss, NodeExists, SessionMoved } from "../../../client/error.ts"
import type { Random } from "../../../base/random.ts"
import type { TransactionPart } from "../../../client/operations.ts"

/** A client and its state. */
export type Worker = {
  readonly client: Client
  readonly random: Random
  /** Returns data that no other request writes. */
  readonly data: () => string
  /** Aborted when the client is gone. */
  readonly signal: AbortSignal
  /** Closes the connection. */
  readonly move: () => void
  /** The existing nodes below /names that this client has created. */
  readonly names: string[]
}

const folders = ["/registers", "/tasks", "/locks", "/members", "/names", "/queue", "/pairs"] as const
/** The folders with ephemeral nodes. */
export const ephemeralFolders = ["/locks", "/members"] as const
const registers = 8
const competedNodes = 6
const observedNodes = 3
const burstMax = 6
/** The limits of TTLs. Servers look for expired nodes once a minute by default. */
const ttlsMs = [500, 5000] as const

const ignore = (): undefined => undefined

/** Accepts errors after which another attempt can succeed at once. */
const unlessRefused = (error: unknown): undefined => {
  if (error instanceof NodeExists || error instanceof ConnectionLoss || error instanceof SessionMoved) return undefined
  throw error
}

/** The features with a folder of their own. */
const foldersOfFeatures: ReadonlySet<string> = new Set(["containers", "ttls", "observed"])

/** Creates the parent nodes and the registers, unless they exist. @throws the error of the client if the servers refuse this */
export const createFolders = async ({ client, data, signal }: Worker, features: readonly Feature[] = []): Promise<void> => {
  const paths = [
    ...folders,
    ...features.filter((feature) => foldersOfFeatures.has(feature)).map((feature) => `/${feature}`),
    ...Array.from({ length: registers }, (_, index) => `/registers/${index}`),
  ]
  for (const path of paths)
    while ((await client.exists(path, { signal })) === null) await client.create(path, data(), { signal }).catch(unlessRefused)
}

export type Action = (worker: Worker) => Promise<unknown>

const oneOf = ({ random }: Worker, folder: string, count: number): string => `${folder}/${random.between(0, count - 1)}`

/** Options of a read. Half of all reads set a watch. */
const watching = ({ random, signal }: Worker) => (random.chance(0.5) ? { signal, watch: ignore } : { signal })

const set: Action = (worker) => worker.client.setData(oneOf(worker, "/registers", registers), worker.data(), worker)

/** Writes with the version of the last read, so that the write fails if another client was faster. That is rare, so some versions are outdated. */
const compareAndSet: Action = async (worker) => {
  const path = oneOf(worker, "/registers", registers)
  const { stat } = await worker.client.getData(path, worker)
  await worker.client.setData(path, worker.data(), { version: stat.version - Number(stat.version % 4 === 3), signal: worker.signal })
}

const read: Action = (worker) => worker.client.getData(oneOf(worker, "/registers", registers), watching(worker))

/** Reads the newest state, after a sync. */
const readNewest: Action = async (worker) => {
  await worker.client.sync("/", worker)
  await read(worker)
}

/** Changes to another server, which can be behind the former one. */
const changeServer: Action = async (worker) => {
  worker.move()
  await read(worker)
}

const look: Action = (worker) =>
  worker.client.exists(oneOf(worker, worker.random.chance(0.5) ? "/locks" : "/tasks", competedNodes), watching(worker))

const list: Action = (worker) => worker.client.getChildren(worker.random.chance(0.5) ? "/locks" : "/members", watching(worker))

/** Watches a folder and all its nodes, so that one transaction causes several events. */
const watchFolder: Action = async (worker) => {
  const { client, random, signal } = worker
  const folder = random.chance(0.5) ? "/locks" : "/tasks"
  const options = { signal, watch: ignore }
  const nodes = Array.from({ length: competedNodes }, (_, index) => `${folder}/${index}`)
  await Promise.all([client.getChildren(folder, options), ...nodes.map((path) => client.exists(path, options))])
}

/** Creates or deletes a node for which other clients compete. */
const compete: Action = async (worker) => {
  const ephemeral = worker.random.chance(0.5)
  const path = oneOf(worker, ephemeral ? "/locks" : "/tasks", competedNodes)
  if (worker.random.chance(0.4)) await worker.client.delete(path, worker)
  else await worker.client.create(path, worker.data(), { ephemeral, signal: worker.signal })
}

const name: Action = async (worker) => {
  const { client, names, random, data, signal } = worker
  const old = random.chance(0.4) ? names.shift() : undefined
  if (old !== undefined) return client.delete(old, worker)
  const text = data()
  const { path } = await client.create(`/names/${text}`, text, { signal })
  names.push(path)
}

const enqueue: Action = ({ client, data, signal }) => client.create("/queue/n-", data(), { sequential: true, signal })

/** Sends several requests without waiting for replies. Sometimes it closes the connection before the replies arrive. */
const burst: Action = async (worker) => {
  const asked = Array.from({ length: worker.random.between(2, burstMax) }, () => enqueue(worker).catch(ignore))
  if (worker.random.chance(0.2)) worker.move()
  await Promise.all(asked)
}

/** Creates two nodes and sets a register in one multi. Some multis have a part that fails. */
const pair: Action = async (worker) => {
  const { client, random, data, signal } = worker
  const text = data()
  const parts: readonly TransactionPart[] = [
    { _tag: "create", path: `/pairs/${text}-a`, data: text },
    { _tag: "setData", path: oneOf(worker, "/registers", registers), data: data() },
    { _tag: "create", path: `/pairs/${text}-b`, data: data() },
  ]
  await client.multi(random.chance(0.2) ? [...parts, { _tag: "check", path: "/registers/none" }] : parts, { signal })
}

/** The actions of a client. Frequent ones appear several times. */
const actions: readonly Action[] = [
  set,
  set,
  compareAndSet,
  read,
  read,
  read,
  changeServer,
  look,
  look,
  list,
  watchFolder,
  compete,
  compete,
  name,
  enqueue,
  burst,
]

/** Creates a container, or a node in it. The servers delete a container some time after its last child. */
const fillContainer: Action = async ({ client, random, data, signal }) => {
  const path = `/containers/${random.between(0, competedNodes - 1)}`
  if (random.chance(0.3)) return client.create(path, data(), { container: true, signal })
  const text = data()
  const child = await client.create(`${path}/${text}`, text, { signal })
  return client.delete(child.path, { signal })
}

/** Creates, changes or reads a node that the servers delete after some time without a change. */
const useTtl: Action = async (worker) => {
  const { client, random, data, signal } = worker
  const path = oneOf(worker, "/ttls", competedNodes)
  if (random.chance(0.4)) return client.create(path, data(), { ttlMs: random.between(...ttlsMs), signal })
  return random.chance(0.3) ? client.setData(path, data(), { signal }) : client.getData(path, { signal })
}

/** Changes an observed node, or creates or deletes a child. */
const changeObserved: Action = async (worker) => {
  const { client, random, data, signal } = worker
  const path = oneOf(worker, "/observed", observedNodes)
  if (random.chance(0.5)) return client.setData(path, data(), { signal }).catch(() => client.create(path, data(), { signal }))
  const text = data()
  const child = await client.create(`${path}/${text}`, text, { signal })
  return random.chance(0.7) ? client.delete(child.path, { signal }) : undefined
}

/** Sets a persistent watch. */
const observe: Action = (worker) => worker.client.watch(oneOf(worker, "/observed", observedNodes), ignore, { signal: worker.signal })

/** Actions that not every server supports. */
const optionalActions = {
  multis: [pair],
  syncs: [readNewest],
  containers: [fillContainer],
  ttls: [useTtl],
  observed: [changeObserved, changeObserved, observe],
} as const

/** The name of a set of optional actions, and of their folder. */
export type Feature = keyof typeof optionalActions

/** Features of all servers of ZooKeeper. */
export const usualFeatures: readonly Feature[] = ["multis", "syncs"]

/** All actions, including those for these features. */
export const actionsWith = (features: readonly Feature[]): readonly Action[] => [
  ...actions,
  ...features.flatMap((feature) => optionalActions[feature]),
]

/** Creates the client's ephemeral node below /members. */
export const createMember = ({ client, data, signal }: Worker): Promise<unknown> =>
  client.create("/members/m-", data(), { ephemeral: true, sequential: true, signal })

/** Watches the queue recursively. */
export const watchQueue = ({ client, signal }: Worker): Promise<unknown> => client.watch("/queue", ignore, { recursive: true, signal })

/** Performs a random action. Its result is in the history of the client. */
export const takeAction = async (worker: Worker, from = actions): Promise<void> => {
  const action = from[worker.random.between(0, from.length - 1)] ?? read
  await action(worker).catch(ignore)
}

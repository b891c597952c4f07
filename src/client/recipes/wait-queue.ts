/**
 * A queue of waiting clients, the contenders. Each contender has ephemeral sequential nodes, with names that Curator and kazoo read as
 * well. So clients with these libraries can wait in the same queue. The server appends a sequence number to each name, and all libraries
 * sort by this number. But each one finds it only after certain texts:
 *
 * | class | finds the number after | nodes with another name |
 * | --- | --- | --- |
 * | Curator's InterProcessMutex, LeaderSelector | `lock-` | come last |
 * | Curator's LeaderLatch | `latch-` | come last |
 * | Curator's InterProcessReadWriteLock | `__READ__`, `__WRIT__` | come last |
 * | go-zookeeper's Lock | `lock-`, `__` | are errors |
 * | kazoo's Lock, Election, WriteLock, ReadLock | `__lock__`, `__rlock__` | are ignored |
 *
 * A name ends with only one of these texts. So a contender has several nodes, its aliases, and creates them in one transaction: every other
 * contender joins either before or after all of them.
 */
import { randomUUID } from "node:crypto"
import type { AskOptions, Options } from "../ask.ts"
import type { Stat } from "../client.ts"
import { unlessAborted } from "../clock.ts"
import { BadArguments, NoAuth, NoNode, SessionExpired } from "../error.ts"
import { detailOf } from "../failure.ts"
import type { CreateOptions, Data } from "../operations.ts"
import { childOf, nameOf } from "../protocol/path.ts"
import { isReplyLost, retryOnLoss } from "../repeat.ts"
import { endWatch, perClient, type ReadingClient, type Reads, type RecipeClient } from "./recipe-client.ts"
import { below, keeperName, type Provide, provideContainer } from "./parents.ts"
import { childrenOf, cleanUp, linkedTo, readWatched, throughOutages, unless, untilChanged, untilWritten } from "./retry.ts"

/** The end of a name, which the server's number follows. The first node of a contender has the kind, and one alias has each of the other texts. `provide` creates the node of the queue, by default as a container. */
type ContenderKind = { readonly kind: string; readonly aliases?: readonly string[]; readonly provide?: Provide }

/** The kinds of contenders that clients with other libraries can meet. */
export const contenderKinds = {
  lock: { kind: "lock-", aliases: ["__lock__"] },
  read: { kind: "__READ__", aliases: ["__rlock__"] },
  write: { kind: "__WRIT__", aliases: ["__lock__"] },
  latch: { kind: "latch-", aliases: ["lock-", "__lock__"] },
} as const satisfies Readonly<Record<string, ContenderKind>>

/**
 * New names for the nodes of a contender, without numbers. The random id lets a client find its nodes after a lost connection. The first name has
 * the format of Curator. All versions of zoocheck read only the first name, so they count each contender once.
 */
const newNames = ({ kind, aliases = [] }: ContenderKind): readonly [string, ...(readonly string[])] => {
  const id = randomUUID()
  return [`_c_${id}-${kind}`, ...aliases.map((alias) => `alias-${id}-${alias}`)]
}

/**
 * Matches the names of contenders with zoocheck, Curator, go-zookeeper and kazoo. The kind, such as `lock-`, ends with - or _, to separate it from a
 * negative number.
 */
const namePattern = /^(?:_c_[0-9a-f-]{32,36}-.+?[-_]|[0-9a-f]{32}__r?lock__)(-?\d{10})$/

/** The sequence number in a name; NaN if there is none. */
const numberOf = (name: string): number => Number((namePattern.exec(name) ?? /(\d{10})$/.exec(name))?.[1])

/** On old servers, sequence numbers continue with -2^31 after 2^31 - 1, so two numbers are compared by the sign of their 32-bit difference. */
const byNumber = (names: readonly string[]): readonly string[] =>
  names
    .map((name) => ({ name, number: numberOf(name) }))
    .toSorted((a, b) => (a.number - b.number) | 0)
    .map(({ name }) => name)

/** The names of the contenders with known libraries, in the order of the queue. */
export const inQueueOrder = (children: readonly string[]): readonly string[] => byNumber(children.filter((name) => namePattern.test(name)))

/** Matches the other nodes of recipes: aliases, and the nodes of a queue at the same path. */
const bystanderPattern = /^(?:alias-[0-9a-f-]{36}-|(?:claim-|proof-)?(?:element|leased)-\d{3}-|_c_[0-9a-f-]{36}-take\d)/

/** The first queues in which each client has ignored a node. Their number is limited, because a program can have a lock for each user. */
const warnedOf = perClient(() => new Set<string>())
const warningsMax = 10

/**
 * The names of all contenders, in the order of the queue. Each ephemeral sequential node counts, because it can belong to a client with an unknown
 * library. Other unknown nodes have no place in the order, and cause a warning.
 */
export const contendersIn = async (
  client: Pick<Reads, "getData">,
  queue: string,
  children: readonly string[],
  { signal }: Options,
): Promise<readonly string[]> => {
  const isIgnored = async (name: string): Promise<boolean> => {
    const read = async (): Promise<Stat> => (await client.getData(childOf(queue, name), { signal })).stat
    // A node that was deleted meanwhile, or that this client may not read, can be a contender.
    if (!Number.isNaN(numberOf(name)) && (await unless([NoNode, NoAuth], retryOnLoss(read)))?.ephemeralOwner !== 0n) return false
    const queues = warnedOf(client)
    if (queues.has(queue) || queues.size === warningsMax) return true
    queues.add(queue)
    process.emitWarning(
      `the recipe at ${queue} ignores the node ${name}, which is not ephemeral and sequential; give the recipe a node of its own`,
    )
    return true
  }
  const names = children.filter((name) => !bystanderPattern.test(name) && name !== keeperName)
  const unknown = names.filter((name) => !namePattern.test(name))
  const ignored = new Set(await Promise.all(unknown.map(async (name) => ((await isIgnored(name)) ? name : undefined))))
  return byNumber(names.filter((name) => !ignored.has(name)))
}

/** True for contenders that exclude readers: all but other readers. */
const isWriter = (name: string): boolean => !/(?:__READ__|__rlock__)-?\d{10}$/.test(name)

/** The highest sequence number. After it, old servers continue with -2^31. Newer ones of Apache give the highest number to all later nodes. */
const numberMax = 2 ** 31 - 1

/** True if a node has the highest sequence number. On newer servers, the order of such nodes is undefined. */
const hasLastNumber = (name: string): boolean => Number(/[-_](-?\d{10})$/.exec(name)?.[1]) === numberMax

/** zoocheck refuses a node without a free number. The client finds all other bad arguments itself, and describes them. */
const isRefusedByServer = (error: unknown): boolean =>
  error instanceof BadArguments && detailOf(error) === detailOf(new BadArguments({ operation: "create", path: undefined }))

/** The nodes of a client in a queue. */
export type ContenderNodes = {
  readonly path: string
  /** The paths of further nodes, which clients with other libraries read instead of the first one. */
  readonly aliases?: readonly string[]
  /** The stat of the first node. Some replies do not contain it. */
  readonly stat?: Stat
}

/** A client in a queue. `token` is the zxid of its nodes' creation, which is greater than those of all earlier contenders. */
export type Contender = ContenderNodes & { readonly token: bigint }

/** The paths of all nodes of a contender. */
export const nodesOf = ({ path, aliases = [] }: ContenderNodes): readonly [string, ...(readonly string[])] => [path, ...aliases]

/** Adds the token to the nodes of this client. Undefined if the first node was deleted. */
export const withToken = async (client: Pick<Reads, "exists">, nodes: ContenderNodes, options: Options): Promise<Contender | undefined> => {
  const stat = nodes.stat ?? (await retryOnLoss(() => client.exists(nodes.path, options)))
  return stat === null ? undefined : { ...nodes, token: stat.czxid }
}

/** Reads the names of the clients in a queue, in the order of the queue. The name of a client is the data of its node. */
export const contenderNames = async (client: ReadingClient, queue: string, options: Options): Promise<readonly string[]> => {
  const names = await contendersIn(client, queue, await childrenOf(client, queue, options), options)
  const found = await Promise.all(names.map((name) => unless(NoNode, client.getData(childOf(queue, name), options))))
  return found.flatMap((node) => (node === undefined ? [] : [node.data.toString()]))
}

/**
 * Creates the nodes of a contender below the node `queue`. Creates `queue` first if it does not exist. A client object of the application may have
 * no `multi`. Then the contender has no aliases.
 */
export const createContender = async (
  client: RecipeClient,
  queue: string,
  kind: ContenderKind,
  data: Data = "",
  acl?: CreateOptions["acl"],
): Promise<ContenderNodes> => {
  const names = newNames(kind)
  const find = async (): Promise<ContenderNodes | undefined> => {
    // After a lost connection, the client can be connected to another server, which may not have the client's nodes yet.
    await untilWritten(client, queue)
    const children = await childrenOf(client, queue)
    const [path, ...others] = names.flatMap((name) =>
      children.filter((child) => child.startsWith(name)).map((child) => childOf(queue, child)),
    )
    return path === undefined ? undefined : { path, aliases: others }
  }
  /**
   * Deletes the nodes in the background, if the request has created them. A remaining node would block all other clients as long as the
   * session lives.
   */
  const giveUp = (error: unknown): never => {
    const remove = async (): Promise<void> => {
      const found = await find()
      if (found !== undefined) await deleteNodes(client, found)
    }
    void cleanUp(client, remove).catch(() => undefined)
    throw error
  }
  const options = { ephemeral: true, sequential: true, acl, inheritAcl: true } as const
  const removable: AskOptions = { needs: "delete" }
  const create = async (): Promise<ContenderNodes> => {
    // Parents get the node's access control list, so they must stay.
    if (client.multi === undefined || names.length === 1)
      return client.create(childOf(queue, names[0]), data, { ...options, ...removable, parents: acl !== undefined })
    const created = await client.multi(
      names.map((name) => ({ _tag: "create", path: childOf(queue, name), data, ...options })),
      removable,
    )
    const [path = "", ...others] = created.map((part) => part.path ?? "")
    return { path, aliases: others }
  }
  while (true) {
    try {
      return await below(client, queue, create, kind.provide ?? provideContainer)
    } catch (error) {
      if (!isReplyLost(error)) throw error
      const found = error.mayBeDone ? await retryOnLoss(find).catch(giveUp) : undefined
      if (found !== undefined) return found
    }
  }
}

/**
 * Joins the end of the queue below a node.
 * @throws BadArguments if the server has no free sequence number. The order of contenders with the same number would be undefined, and
 * several clients could get their turn at the same time
 */
export const join = async (client: RecipeClient, queue: string, kind: ContenderKind, data?: Data): Promise<ContenderNodes> => {
  for (let tries = 0; tries < 2; tries += 1) {
    const contender = await createContender(client, queue, kind, data).catch((error: unknown) => {
      if (!isRefusedByServer(error)) throw error
    })
    if (contender === undefined) break
    if (!nodesOf(contender).some(hasLastNumber)) return contender
    await leave(client, contender)
  }
  const detail = `the sequence numbers below ${queue} are used up: use another node, or delete this one when no client uses it`
  throw new BadArguments({ operation: "join a queue", path: queue, detail })
}

/** Deletes the nodes of a contender, in one transaction if all of them still exist. */
export const deleteNodes = async (client: Pick<RecipeClient, "delete" | "multi">, contender: ContenderNodes): Promise<void> => {
  const nodes = nodesOf(contender)
  const deleted = nodes.length > 1 && client.multi?.(nodes.map((path) => ({ _tag: "delete", path })))
  if (deleted && (await unless(NoNode, deleted)) !== undefined) return
  await Promise.all(nodes.map((path) => unless(NoNode, client.delete(path))))
}

/** Leaves the queue. Without a connection, resolves at once, and the nodes are deleted in the background. */
export const leave = (client: RecipeClient, contender: ContenderNodes, options?: Options): Promise<void> =>
  cleanUp(client, () => deleteNodes(client, contender), options)

/** Leaves the queue in the background. */
export const leaveSoon = (client: RecipeClient, contender: ContenderNodes): void => void leave(client, contender).catch(() => undefined)

/**
 * Calls `wait` with the nodes of a client that has joined a queue. The client stays in the queue only if `wait` has a result. After an error or an
 * abort, the client leaves the queue, even if the server's reply to the request to join arrives later.
 */
export const inQueue = async <A>(
  client: RecipeClient,
  joined: Promise<ContenderNodes>,
  options: Options,
  wait: (nodes: ContenderNodes) => Promise<A | undefined>,
): Promise<A | undefined> => {
  try {
    const nodes = await unlessAborted(options.signal, joined)
    const result = await wait(nodes)
    if (result === undefined) await leave(client, nodes, options)
    return result
  } catch (error) {
    joined.then((nodes) => leave(client, nodes)).catch(() => undefined)
    throw error
  }
}

/** Repeats `wait`, which joins a queue, until it has a result. With `renewSession`, also repeats it after an outage. */
export const rejoining = async <A>(client: RecipeClient, options: Options, wait: () => Promise<A | undefined>): Promise<A> =>
  (await throughOutages(client, options, wait)) ?? rejoining(client, options, wait)

/** Watches the contenders in a queue until `isDone` returns true for their names, and returns these names. */
export const untilContenders = async (
  client: Reads,
  queue: string,
  options: Options,
  isDone: (names: readonly string[]) => boolean,
): Promise<readonly string[]> => {
  while (true) {
    const found = await retryOnLoss(() => readWatched(client, queue, (watched) => client.getChildren(queue, watched), options))
    try {
      const names = await contendersIn(client, queue, found.children ?? [], options)
      if (isDone(names)) return names
      await unlessAborted(options.signal, found.changed)
    } finally {
      endWatch(found)
    }
  }
}

/** Options of a contender. `name` is the data of its nodes. */
type TurnOptions = Options & { readonly name?: string | undefined }

/**
 * Joins a queue, and returns the contender when no earlier one blocks it. Leaves the queue and returns undefined if a node of the client was
 * deleted, or if it is not the client's turn and `waits` is false.
 */
export const tryTurn = (
  client: RecipeClient,
  queue: string,
  kind: ContenderKind,
  { name, signal }: TurnOptions,
  waits = false,
): Promise<Contender | undefined> => {
  const isFirst = async (own: ContenderNodes): Promise<boolean> => {
    while (true) {
      const children = await retryOnLoss(() => childrenOf(client, queue, { signal }))
      if (!nodesOf(own).every((path) => children.includes(nameOf(path)))) return false
      const names = await contendersIn(client, queue, children, { signal })
      const before = names.slice(0, names.indexOf(nameOf(own.path)))
      // Each client watches only one other client, so that not all clients wake when one of them leaves.
      const blocker = kind === contenderKinds.read ? before.findLast(isWriter) : before.at(-1)
      if (blocker === undefined) return true
      if (!waits) return false
      await untilChanged(client, childOf(queue, blocker), { signal })
    }
  }
  return inQueue(client, join(client, queue, kind, name), { signal }, async (nodes) => {
    const [contender, hasTurn] = await Promise.all([withToken(client, nodes, { signal }), isFirst(nodes)])
    return hasTurn ? contender : undefined
  })
}

/**
 * Joins a queue and waits for this client's turn. Joins again if another client has deleted a node of this client. With `renewSession`, also
 * joins again after the session has expired.
 */
export const waitForTurn = (client: RecipeClient, queue: string, kind: ContenderKind, options: TurnOptions): Promise<Contender> => {
  const inSession = (waiting: AbortController): Promise<Contender | undefined> => {
    waiting.signal.throwIfAborted()
    const forget = client.onState((state) => {
      if (state === "expired") waiting.abort(new SessionExpired({ operation: "wait for a turn", path: queue }))
    })
    return tryTurn(client, queue, kind, { name: options.name, signal: waiting.signal }, true).finally(forget)
  }
  return rejoining(client, options, () => linkedTo([options.signal], inSession))
}

/**
 * Creates the missing nodes that recipes need, and removes them again without losing anything that an application has stored there.
 *
 * - The node of a lock, a semaphore or an election is a container, which the servers delete when it is empty.
 * - All other nodes are persistent. The client that has created one deletes it when it is empty, unless somebody has changed it.
 */
import { isDeepStrictEqual } from "node:util"
import { type Acl, openAcl, readOnlyAcl } from "../../store/tree/acl.ts"
import type { Options } from "../ask.ts"
import { type Client, hasEnded, type PartResult, type Stat } from "../client.ts"
import { sleep } from "../clock.ts"
import { BadArguments, BadVersion, NoAuth, NodeExists, NoNode, NotEmpty, Unimplemented } from "../error.ts"
import { isClientError, withDetails } from "../failure.ts"
import { aclBelowOf, everything, worldPermsOf } from "../inheritance.ts"
import type { CreateOptions, TransactionPart } from "../operations.ts"
import { childOf, parentOf } from "../protocol/path.ts"
import { repeatIf } from "../repeat.ts"
import { perClient } from "./recipe-client.ts"
import { isOneOf, provided, provideNode, retry, unless } from "./retry.ts"

type Creator = Pick<Client, "create">

/** Creates a node if it is missing. */
export type Provide = (client: Creator, path: string) => Promise<void>

/** False for an application's own object, which can lack functions. Its nodes always stay. */
const isComplete = (client: object): client is Client => "ask" in client

/** Makes a request that needs the node `path`. Provides this node if it is missing. */
export const below = <A>(client: Creator, path: string, request: () => Promise<A>, provide = provideParent): Promise<A> =>
  repeatIf(isOneOf(NoNode), request, () => provide(client, path))

/** A parent is created and written in one transaction, so its stat shows that it is temporary. Each later change ends this. */
const isTemporary = ({ version, aversion, czxid, mzxid, dataLength }: Stat): boolean =>
  version === 1 && czxid === mzxid && aversion === 0 && dataLength === 0

/** Changes the version of a temporary parent, so that its deletion fails even if it was already sent. @throws NoNode */
const keepParent = (client: Pick<Client, "multi">, path: string, { signal }: Options = {}): Promise<unknown> =>
  unless(
    BadVersion,
    provided(() => client.multi([{ _tag: "setData", path, data: "", version: 1 }], { signal })),
  )

/** The temporary parents that each client has created, by path. */
const parentsOf = perClient(() => new Map<string, { readonly czxid: bigint; uses: number }>())

/** Deletes a parent of this client if it is empty and still temporary, and then those above it. */
const removeIfEmpty = async (client: Client, path: string): Promise<void> => {
  const own = parentsOf(client).get(path)
  if (own === undefined) return
  const stat = await client.exists(path)
  if (stat?.czxid === own.czxid && isTemporary(stat)) {
    if (stat.numChildren > 0 || own.uses > 0) return
    await client.delete(path, { version: 1 })
  }
  if (parentsOf(client).get(path) === own) parentsOf(client).delete(path)
  await removeIfEmpty(client, parentOf(path))
}

/** The first pause between two looks at a parent. Each further one is twice as long, so a parent that stays in use costs few requests. */
const firstLookMs = 500

const removeLater = async (client: Client, path: string, { czxid }: Stat): Promise<void> => {
  const own = parentsOf(client).set(path, { czxid, uses: 0 })
  const ended = new AbortController()
  const forget = client.onState((state) => (hasEnded(client, state) ? ended.abort() : undefined))
  const when = isOneOf(BadVersion, NoNode, NotEmpty)
  try {
    for (let pauseMs = firstLookMs; own.get(path)?.czxid === czxid; pauseMs *= 2) {
      await sleep(client, pauseMs, ended.signal)
      await retry(client, () => removeIfEmpty(client, path), { tries: Number.POSITIVE_INFINITY, when, signal: ended.signal })
    }
  } finally {
    forget()
  }
}

/** Executes a transaction that creates the node `path`, with the list that it inherits. Undefined if the node exists. */
const createWith = (
  client: Client,
  path: string,
  parts: (acl: readonly Acl[]) => readonly TransactionPart[],
  above?: Provide,
): Promise<readonly PartResult[] | undefined> =>
  below(
    client,
    parentOf(path),
    () => provided(async () => client.multi(parts((await aclBelowOf(client, parentOf(path), { needs: "change" })) ?? openAcl))),
    above,
  ).catch((error: unknown) => {
    throw isClientError(error) ? withDetails(error, { operation: "create" }) : error
  })

/** Creates a temporary parent, and the missing ones above it. The client's root always stays. */
export const provideParent: Provide = async (client, path) => {
  if (path === "/" || !isComplete(client)) return provideNode(client, path, "", { parents: true })
  const created = await createWith(client, path, (acl) => [
    { _tag: "create", path, acl },
    { _tag: "setData", path, data: "" },
  ])
  // After a failure, the node stays.
  if (created?.[1]?.stat !== undefined) removeLater(client, path, created[1].stat).catch(() => undefined)
}

/**
 * Keeps a node from being deleted as a temporary parent during some work. The parent of another client then stays for good.
 * @throws NoNode if it is too late
 */
export const keptDuring = async <A>(client: Pick<Client, "multi">, path: string, stat: Stat, work: () => Promise<A>): Promise<A> => {
  const own = parentsOf(client).get(path)
  if (own?.czxid !== stat.czxid) return isTemporary(stat) ? keepParent(client, path).then(work) : work()
  own.uses += 1
  return work().finally(() => (own.uses -= 1))
}

/** Servers do not tell that a node is a container. So the lists of the recipes' containers end with an entry that permits nothing new. */
const marked = (acl: readonly Acl[]): readonly Acl[] => [
  ...acl,
  ...(isDeepStrictEqual(acl, openAcl) ? readOnlyAcl : [{ perms: 0, scheme: "world", id: "anyone" }]),
]

const isMarked = (acl: readonly Acl[]): boolean => acl.length > 1 && isDeepStrictEqual(acl, marked(acl.slice(0, -1)))

/** The child that keeps a container. For other libraries, it comes after all contenders. */
export const keeperName = "keep-lock-9999999999"

/** Creates a container. `above` provides its parent. */
export const provideContainer = async (client: Creator, path: string, above?: Provide): Promise<void> => {
  if (!isComplete(client)) return provideParent(client, path)
  // Servers keep a container that never had a child, for example because of a quota.
  const child = childOf(path, "new")
  const created = createWith(
    client,
    path,
    (acl) => [
      { _tag: "create", path, container: true, acl: marked(acl) },
      { _tag: "create", path: child, acl },
      { _tag: "delete", path: child },
    ],
    above,
  )
  await created.catch((error: unknown) => (error instanceof Unimplemented ? provideParent(client, path) : Promise.reject(error)))
}

/** Makes a node stay that a recipe has created. Other nodes do not change. @throws NoNode */
export const keepNode = async (client: object, path: string, { signal }: Options = {}): Promise<void> => {
  if (!isComplete(client)) return
  const found = await unless(NoAuth, client.getACL(path, { signal }))
  if (found === undefined) return
  if (isTemporary(found.stat)) await keepParent(client, path, { signal })
  else if (isMarked(found.acl)) await provideNode(client, childOf(path, keeperName), "", { inheritAcl: true, signal })
}

/** Gives an open node the list `acl`. Any other list was chosen on purpose, and stays. @throws BadArguments if it gives more to everybody */
const protect = async (client: object, path: string, { acl, signal }: Pick<CreateOptions, "acl"> & Options): Promise<void> => {
  if (acl === undefined || !isComplete(client)) return
  const found = await unless(NoAuth, client.getACL(path, { signal }))
  if (found === undefined || (worldPermsOf(found.acl) & ~worldPermsOf(acl)) === 0) return
  if (worldPermsOf(found.acl) === everything) return void (await client.setACL(path, acl, { version: found.stat.aversion, signal }))
  const detail = "the node exists, and its ACL gives everybody more permissions than `acl`; change it with setACL"
  throw new BadArguments({ operation: "ensurePath", path, detail })
}

/**
 * Creates a node without data, and its missing parents. The node stays, also if a recipe has created it before. An existing open node gets `acl`, but
 * its children do not. (kazoo: ensure_path.) @throws BadArguments if the node has another list that gives everybody more than `acl`
 */
export const ensurePath = async (client: Creator, path: string, options: Pick<CreateOptions, "acl"> & Options = {}): Promise<void> => {
  const create = (): Promise<unknown> => unless(NodeExists, client.create(path, "", { ...options, parents: true }))
  const keep = async (): Promise<true> => {
    await keepNode(client, path, options)
    await protect(client, path, options)
    return true
  }
  while ((await create()) === undefined && (await unless([NoNode, BadVersion], keep())) === undefined);
}

/** Reads the tree of a running ensemble as a client, node by node. */
import { connect } from "../client/connect.ts"
import { NoAuth, NoNode } from "../client/error.ts"
import { isClientError } from "../client/failure.ts"
import type { Client } from "../client/client.ts"
import * as Zxid from "../base/zxid.ts"
import { type Acl, writeAcl } from "../store/tree/acl.ts"
import { readTree } from "../store/tree/snapshot-reading.ts"
import type { Tree } from "../store/tree/tree.ts"
import { readBytes } from "../wire/input.ts"
import * as Write from "../wire/jute-writer.ts"
import { NotAudited } from "./not-audited.ts"

/** The maximum number of nodes that are read at the same time. */
const nodesMax = 200

/** A node as a client sees it. */
export type LiveNode = Awaited<ReturnType<typeof nodeAt>>

const nodeAt = async (client: Client, path: string) => {
  const { data, stat } = await client.ask({ _tag: "getData", path, watch: false })
  const { acl } = await client.ask({ _tag: "getACL", path })
  const { children } = await client.ask({ _tag: "getChildren", path, watch: false })
  return { path, data, stat, acl, children }
}

const childOf = (path: string, name: string): string => (path === "/" ? `/${name}` : `${path}/${name}`)

/**
 * Writes nodes in the format of a snapshot. Parents must come before their children. In this format, the cversion is the number of created
 * children. Clients receive the number of created and deleted children instead (DataNode.copyStat).
 */
const bytesOf = (nodes: readonly LiveNode[]): Uint8Array => {
  const writer = Write.writerOf(65_536)
  const ids = new Map<string, number>()
  const lists: (readonly Acl[])[] = []
  for (const { acl } of nodes) {
    const key = JSON.stringify(acl)
    if (!ids.has(key)) {
      lists.push(acl)
      ids.set(key, lists.length)
    }
  }
  Write.writeInt(writer, 0)
  Write.writeInt(writer, lists.length)
  for (const [index, list] of lists.entries()) {
    Write.writeLong(writer, BigInt(index + 1))
    writeAcl(writer, list)
  }
  for (const { path, data, stat, acl } of nodes) {
    Write.writeText(writer, path === "/" ? "" : path)
    Write.writeBuffer(writer, data)
    Write.writeLong(writer, BigInt(ids.get(JSON.stringify(acl)) ?? -1))
    Write.writeZxid(writer, stat.czxid)
    Write.writeZxid(writer, stat.mzxid)
    Write.writeLong(writer, stat.ctime)
    Write.writeLong(writer, stat.mtime)
    Write.writeInt(writer, stat.version)
    Write.writeInt(writer, (stat.cversion + stat.numChildren) >> 1)
    Write.writeInt(writer, stat.aversion)
    Write.writeLong(writer, stat.ephemeralOwner)
    Write.writeZxid(writer, stat.pzxid)
  }
  Write.writeText(writer, "/")
  return Write.written(writer)
}

/**
 * Reads a node and all nodes below it, parents before their children. `hidden` has the paths that the client has no permission to read.
 * `within` can limit the time for the replies about some of the nodes, because the time for all nodes depends on their number.
 */
export const readNodes = async (
  client: Client,
  root = "/",
  within: <A>(replies: Promise<A>) => Promise<A> = (replies) => replies,
): Promise<{ readonly nodes: readonly LiveNode[]; readonly hidden: readonly string[] }> => {
  const nodes: LiveNode[] = []
  const hidden: string[] = []
  let waiting = [root]
  while (waiting.length > 0) {
    const batch = waiting.slice(0, nodesMax)
    const replies = batch.map((path) =>
      nodeAt(client, path).catch((error: unknown) => {
        if (error instanceof NoAuth) hidden.push(path)
        else if (!(error instanceof NoNode)) throw error
        return undefined
      }),
    )
    const found = await within(Promise.all(replies))
    waiting = waiting.slice(batch.length)
    for (const node of found) {
      if (node === undefined) continue
      nodes.push(node)
      for (const name of node.children) waiting.push(childOf(node.path, name))
    }
  }
  return { nodes, hidden }
}

/** Returns a function that converts errors of the client to NotAudited. */
const asNotAudited =
  (prefix: string) =>
  (error: unknown): never => {
    throw isClientError(error) ? new NotAudited(`${prefix}${error.message}`) : error
  }

/** Finds a node whose child list or stat contradicts the other replies, although the node has not changed since they began. */
const contradicted = async (client: Client, { nodes, hidden }: Awaited<ReturnType<typeof readNodes>>): Promise<string | undefined> => {
  const paths = new Set([...nodes.map(({ path }) => path), ...hidden])
  for (const { path, data, stat, children } of nodes) {
    // Each existing child was created, and each other one also deleted.
    if (stat.dataLength !== (data?.length ?? 0) || (stat.cversion + stat.numChildren) % 2 !== 0) return path
    if (stat.numChildren === children.length && children.every((name) => paths.has(childOf(path, name)))) continue
    const now = await client.ask({ _tag: "exists", path, watch: false }).catch((error: unknown) => {
      if (!(error instanceof NoNode)) throw error
    })
    if (now?.stat != null && Zxid.equal(now.stat.pzxid, stat.pzxid)) return path
  }
  return undefined
}

/** True for a list from a client that could not read its password hashes. */
export const isMasked = (list: readonly Acl[]): boolean => list.some(({ scheme, id }) => scheme === "digest" && id.endsWith(":x"))

/** A tree as a client sees it, the paths that the client has no permission to read, and those whose password hashes it has not seen. */
export type LiveTree = { readonly tree: Tree; readonly hidden: readonly string[]; readonly masked: readonly string[] }

/**
 * Reads all nodes of a running ensemble. Opens a session for this, and closes it at the end. The ensemble can change meanwhile, so the tree
 * may never have existed in this form. @throws NotAudited if no server answers, or if the root cannot be read
 */
export const readLiveTree = async (connectString: string, connectTimeoutMs = 10_000): Promise<LiveTree> => {
  // This error already contains the connect string.
  const client = await connect(connectString, { connectTimeoutMs }).catch(asNotAudited(""))
  const { nodes, hidden, wrong } = await readNodes(client)
    .then(async (found) => ({ ...found, wrong: await contradicted(client, found) }))
    .catch(asNotAudited(`${connectString}: `))
    .finally(() => client.close({ timeoutMs: 1000 }))
  if (wrong !== undefined)
    throw new NotAudited(`${connectString}: the replies about ${wrong} and its children contradict each other; run \`audit answers\``)
  if (nodes.length === 0)
    throw new NotAudited(`${connectString}: ${hidden.length > 0 ? "the client has no permission to read /" : "the chroot does not exist"}`)
  const read = readBytes(bytesOf(nodes), (input) =>
    (function* () {
      yield* input.load(0, 1)
      return yield* readTree(input, 0, Zxid.zero)
    })(),
  )
  if (read._tag === "Malformed") throw new NotAudited(`${connectString}: the field ${read.field} cannot be read: ${read.what}`)
  return { tree: read.tree, hidden, masked: nodes.flatMap(({ path, acl }) => (isMasked(acl) ? path : [])) }
}

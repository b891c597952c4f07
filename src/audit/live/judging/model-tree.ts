/** A simple model of the tree with all its versions. Transactions and replies are compared with it. */
import type { Zxid } from "../../../base/zxid.ts"
import { nameOf, parentOf } from "../../../client/protocol/path.ts"
import type { ClientStat } from "../../../request/reply.ts"
import { type Acl, openAcl } from "../../../store/tree/acl.ts"
import { numberOf } from "../clients/history.ts"
import type { TreeChange } from "./watch-events.ts"

type Node = {
  readonly stat: ClientStat
  readonly data: string
  /** The session that owns an ephemeral node. Negative for containers and TTL nodes. Clients see 0 for these and for other nodes. */
  readonly owner: bigint
  readonly acl: readonly Acl[]
  readonly children: readonly string[]
  /** The number of children created so far, which is the number of the next sequential child. */
  readonly created: number
}

/** Looks up nodes in a version of the tree. */
export type View = (path: string) => Node | undefined

/** An unfinished transaction. */
export type Draft = {
  readonly zxid: Zxid
  readonly time: bigint
  readonly session: bigint
  readonly view: View
  /** The changed nodes, and the changes in their order. */
  readonly nodes: Map<string, Node | undefined>
  readonly changes: TreeChange[]
}

const update = (
  { view, nodes }: Draft,
  path: string,
  more: Partial<Omit<Node, "stat">>,
  stat: (old: ClientStat) => Partial<ClientStat>,
): void => {
  const node = view(path)
  if (node !== undefined) nodes.set(path, { ...node, ...more, stat: { ...node.stat, ...stat(node.stat) } })
}

/** Notes a change before a deletion, or after another change. */
const note = ({ zxid, view, changes }: Draft, event: TreeChange["event"], path: string): void =>
  void changes.push({ zxid: numberOf(zxid), event, path, acl: view(path)?.acl ?? [], aclAbove: view(parentOf(path))?.acl ?? [] })

const setChildren = (draft: Draft, path: string, change: (names: readonly string[]) => readonly string[], created: number): void => {
  const parent = draft.view(path)
  const children = change(parent?.children ?? [])
  update(draft, path, { children, created: (parent?.created ?? 0) + created }, ({ cversion }) => ({
    cversion: cversion + 1,
    numChildren: children.length,
    pzxid: draft.zxid,
  }))
}

const newStat = (zxid: Zxid, time: bigint, ephemeralOwner: bigint, dataLength: number): ClientStat => {
  const counts = { version: 0, cversion: 0, aversion: 0, dataLength, numChildren: 0 }
  return { ...counts, czxid: zxid, mzxid: zxid, pzxid: zxid, ctime: time, mtime: time, ephemeralOwner }
}

/** Creates a node. */
export const createNode = (draft: Draft, path: string, data: string, owner: bigint, acl: readonly Acl[]): void => {
  const { zxid, time, nodes } = draft
  setChildren(draft, parentOf(path), (names) => [...names, nameOf(path)].toSorted(), 1)
  const stat = newStat(zxid, time, owner > 0n ? owner : 0n, data.length)
  nodes.set(path, { stat, data, owner, acl, children: [], created: 0 })
  note(draft, "created", path)
}

/** Deletes a node. */
export const remove = (draft: Draft, path: string): void => {
  note(draft, "deleted", path)
  setChildren(draft, parentOf(path), (names) => names.filter((name) => name !== nameOf(path)), 0)
  draft.nodes.set(path, undefined)
}

/** Changes the data of a node. */
export const setData = (draft: Draft, path: string, data: string): void => {
  const { zxid: mzxid, time: mtime } = draft
  update(draft, path, { data }, ({ version }) => ({ version: version + 1, mzxid, mtime, dataLength: data.length }))
  note(draft, "dataChanged", path)
}

/** Changes the access control list of a node. */
export const setAcl = (draft: Draft, path: string, acl: readonly Acl[]): void =>
  update(draft, path, { acl }, ({ aversion }) => ({ aversion: aversion + 1 }))

/** The tree before the first transaction: only the root, which lists its child `zookeeper`, although the model does not contain it. */
const root: Node = {
  stat: { ...newStat({ epoch: 0, counter: 0 }, 0n, 0n, 0), numChildren: 1 },
  data: "",
  owner: 0n,
  acl: openAcl,
  children: ["zookeeper"],
  created: 0,
}

/** Creates the model. */
export const treeOf = () => {
  const versions = new Map([["/", [{ since: 0, node: root as Node | undefined }]]])
  let count = 0
  /** The tree after this number of transactions. */
  const at =
    (index: number): View =>
    (path) =>
      versions.get(path)?.findLast(({ since }) => since <= index)?.node
  return {
    at,
    /** The paths of all nodes that ever existed. */
    paths: (): Iterable<string> => versions.keys(),
    /** Begins the next transaction. */
    draft: (about: Pick<Draft, "zxid" | "time" | "session">): Draft => {
      const [before, nodes] = [at(count), new Map<string, Node | undefined>()]
      return { ...about, nodes, changes: [], view: (path) => (nodes.has(path) ? nodes.get(path) : before(path)) }
    },
    /** Makes the changes of the next transaction; without a draft, it changes nothing. */
    commit: (draft?: Draft): void => {
      count += 1
      for (const [path, node] of draft?.nodes ?? []) {
        const known = versions.get(path)
        if (known === undefined) versions.set(path, [{ since: count, node }])
        else known.push({ since: count, node })
      }
    },
  }
}

const containerOwner = -(2n ** 63n)

/** The owner of a TTL node begins with the byte 0xff, and ends with the time to live. */
const ttlBits = 40

/** The owner of a container, or of a node with this time to live. */
export const ownerOf = (operation: "createContainer" | "createTTL", ttl: bigint): bigint =>
  operation === "createContainer" ? containerOwner : BigInt.asIntN(64, (0xffn << 56n) | ttl)

const ttlOf = ({ owner }: Node): bigint | undefined => (owner < 0n && owner !== containerOwner ? BigInt.asUintN(ttlBits, owner) : undefined)

/** The reason why a leader must not remove a node at this time. Undefined if it may. */
export const removalProblem = (node: Node | undefined, time: bigint): string | undefined => {
  if (node === undefined) return "does not exist"
  if (node.owner >= 0n) return "is neither a container nor a TTL node"
  if (node.children.length > 0) return "has children"
  const ttl = ttlOf(node)
  const age = time - node.stat.mtime
  return ttl !== undefined && age <= ttl ? `has a time to live of ${ttl} ms, and was written ${age} ms ago` : undefined
}

/**
 * True for a node that the leader must remove if it stays unchanged. `time` is the time of the last transaction. A TTL node that was changed later
 * than that has the time of an earlier leader, whose clock was ahead, so it can stay for long.
 */
export const mustGo = (node: Node, time: bigint): boolean =>
  node.children.length === 0 && (ttlOf(node) === undefined ? node.owner < 0n && node.created > 0 : node.stat.mtime <= time)

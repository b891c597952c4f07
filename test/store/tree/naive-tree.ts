/**
 * A simple, slow tree for comparison, with maps and bigints. It calculates the digest of the whole tree each time, with the CRC-32 of zlib.
 */
import { crc32 } from "node:zlib"
import type { Acl } from "../../../src/store/tree/acl.ts"
import { openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import type { SubTxn, Txn, TxnHeader } from "../../../src/store/tree/txn.ts"
import type { Zxid } from "../../../src/base/zxid.ts"

export type NaiveNode = {
  data: Uint8Array | null
  acl: readonly Acl[]
  czxid: Zxid
  mzxid: Zxid
  pzxid: Zxid
  ctime: bigint
  mtime: bigint
  version: number
  cversion: number
  aversion: number
  ephemeralOwner: bigint
}

export type NaiveTree = { zxid: Zxid; readonly nodes: Map<string, NaiveNode>; readonly sessions: Map<bigint, number> }

const zero: Zxid = { epoch: 0, counter: 0 }

const madeNode = (zxid: Zxid, time: bigint, data: Uint8Array | null, acl: readonly Acl[], ephemeralOwner: bigint): NaiveNode => ({
  data,
  acl,
  czxid: zxid,
  mzxid: zxid,
  pzxid: zxid,
  ctime: time,
  mtime: time,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner,
})

export const naiveTree = (): NaiveTree => {
  const builtIn = (acl = openAcl, aversion = 0): NaiveNode => ({ ...madeNode(zero, 0n, new Uint8Array(0), acl, 0n), aversion })
  const nodes = new Map([
    ["/", builtIn()],
    ["/zookeeper", builtIn()],
    ["/zookeeper/config", builtIn(readOnlyAcl, -1)],
    ["/zookeeper/quota", builtIn()],
  ])
  return { zxid: zero, nodes, sessions: new Map() }
}

export const parentOf = (path: string): string => path.slice(0, Math.max(path.lastIndexOf("/"), 1))

export const childrenIn = ({ nodes }: NaiveTree, path: string): readonly string[] =>
  [...nodes.keys()].filter((child) => child !== "/" && parentOf(child) === path)

const existing = ({ nodes }: NaiveTree, path: string): NaiveNode => {
  const node = nodes.get(path)
  if (node === undefined) throw new Error(`a right leader does not touch ${path}, which is not there`)
  return node
}

const ownerOf = (txn: Txn | SubTxn, clientId: bigint): bigint => {
  if (txn._tag === "createContainer") return -(2n ** 63n)
  if (txn._tag === "createTTL") return BigInt.asIntN(64, (0xffn << 56n) | txn.ttl)
  return "ephemeral" in txn && txn.ephemeral ? clientId : 0n
}

const remove = (tree: NaiveTree, path: string, zxid: Zxid): void => {
  existing(tree, path)
  tree.nodes.delete(path)
  existing(tree, parentOf(path)).pzxid = zxid
}

const applyPart = (tree: NaiveTree, { clientId, zxid, time }: TxnHeader, txn: Txn | SubTxn): void => {
  switch (txn._tag) {
    case "create":
    case "create2":
    case "createV0":
    case "createContainer":
    case "createTTL": {
      const parent = existing(tree, parentOf(txn.path))
      parent.cversion = "parentCVersion" in txn ? txn.parentCVersion : parent.cversion + 1
      parent.pzxid = zxid
      tree.nodes.set(txn.path, madeNode(zxid, time, txn.data, txn.acl ?? openAcl, ownerOf(txn, clientId)))
      return
    }
    case "delete":
    case "deleteContainer":
      return remove(tree, txn.path, zxid)
    case "setData":
    case "reconfig":
      Object.assign(existing(tree, txn.path), { data: txn.data, version: txn.version, mzxid: zxid, mtime: time })
      return
    case "setACL":
      Object.assign(existing(tree, txn.path), { acl: txn.acl ?? openAcl, aversion: txn.version })
      return
    case "createSession":
      tree.sessions.set(clientId, txn.timeOut)
      return
    case "closeSession":
      tree.sessions.delete(clientId)
      for (const path of txn.paths ?? []) remove(tree, path, zxid)
      return
    case "multi":
      if (txn.txns.every(({ _tag }) => _tag !== "error"))
        for (const part of txn.txns) applyPart(tree, { clientId, zxid, time, cxid: 0 }, part)
      return
    case "check":
    case "error":
      return
  }
}

/** Applies a transaction of a correct leader. */
export const naiveApply = (tree: NaiveTree, header: TxnHeader, txn: Txn): void => {
  applyPart(tree, header, txn)
  tree.zxid = header.zxid
}

const longOf = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

const nodeDigest = (path: string, node: NaiveNode): bigint => {
  if (path.startsWith("/zookeeper/")) return 0n
  const { czxid, mzxid, pzxid, ctime, mtime, version, cversion, aversion, ephemeralOwner } = node
  const stat = Buffer.alloc(60)
  for (const [index, long] of [longOf(czxid), longOf(mzxid), longOf(pzxid), ctime, mtime].entries()) stat.writeBigInt64BE(long, 8 * index)
  for (const [index, int] of [version, cversion, aversion].entries()) stat.writeInt32BE(int, 40 + 4 * index)
  stat.writeBigInt64BE(ephemeralOwner, 52)
  return BigInt(crc32(Buffer.concat([Buffer.from(path === "/" ? "" : path), node.data ?? Buffer.alloc(0), stat])))
}

/** The digest of version 2. */
export const naiveDigest = ({ nodes }: NaiveTree): bigint =>
  BigInt.asIntN(
    64,
    [...nodes].reduce((sum, [path, node]) => sum + nodeDigest(path, node), 0n),
  )

/** The same result as `contentOf` of a real tree. */
export const naiveContent = (tree: NaiveTree): object => ({
  zxid: tree.zxid,
  digest: naiveDigest(tree),
  sessions: [...tree.sessions].sort(([a], [b]) => (a < b ? -1 : 1)),
  nodes: [...tree.nodes]
    .map(([path, { data, acl, czxid, mzxid, ctime, mtime, version, cversion, aversion, ephemeralOwner, pzxid }]) => ({
      path,
      data,
      acl,
      stat: { czxid, mzxid, ctime, mtime, version, cversion, aversion, ephemeralOwner, pzxid },
      numChildren: childrenIn(tree, path).length,
    }))
    .sort((a, b) => (a.path < b.path ? -1 : 1)),
})

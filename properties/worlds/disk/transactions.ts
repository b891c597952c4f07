/** The transactions of a test history, with many types, for stats, sessions and ephemeral nodes (I12 and I16 in spec/properties.md). */
import type { Zxid } from "../../../src/base/zxid.ts"
import type { ReplayedTree } from "../../../src/store/storage/replica.ts"
import { openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { digestOf } from "../../../src/store/tree/apply.ts"
import { childrenOf, znodeAt } from "../../../src/store/tree/content.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { digestVersion, type Txn, type TxnRecord } from "../../../src/store/tree/txn.ts"
import { decodeTxn, encodeTxn } from "../../../src/store/tree/txn-codec.ts"

const text = (from: string): Uint8Array => Uint8Array.from(from, (character) => character.charCodeAt(0))

const creation = (tree: Tree, parent: string, name: string, data: Uint8Array, ephemeral: boolean) =>
  ({
    _tag: "create",
    path: parent === "/" ? `/${name}` : `${parent}/${name}`,
    data,
    acl: name.endsWith("3") ? readOnlyAcl : openAcl,
    ephemeral,
    parentCVersion: (znodeAt(tree, parent)?.stat.cversion ?? 0) + 1,
  }) as const

/** The nodes that the run has created, parents before children. */
const nodesOf = (tree: Tree): readonly string[] =>
  (childrenOf(tree, "/") ?? [])
    .filter((name) => name !== "zookeeper")
    .flatMap((name) => [`/${name}`, ...(childrenOf(tree, `/${name}`) ?? []).map((child) => `/${name}/${child}`)])

/** Data with lengths from 0 to more than a sector, without zero bytes. */
const dataOf = ({ epoch, counter }: Zxid): Uint8Array => text(`${epoch}.${counter} `.repeat((counter * 37) % 200))

const setData = (tree: Tree, path: string, data: Uint8Array | null) =>
  ({ _tag: "setData", path, data, version: (znodeAt(tree, path)?.stat.version ?? 0) + 1 }) as const

/** Returns a transaction of this session that is valid for the tree. `turn` determines its type, and the names of new nodes. */
const txnFor = (tree: Tree, turn: number, session: bigint, data: Uint8Array): Txn => {
  const nodes = nodesOf(tree)
  const leaf = nodes.findLast((path) => (childrenOf(tree, path) ?? []).length === 0 && path.lastIndexOf("/") > 0)
  const inner = nodes.find((path) => path.lastIndexOf("/") === 0 && znodeAt(tree, path)?.stat.ephemeralOwner === 0n)
  const made = (parent = "/", ephemeral = false): Txn => creation(tree, parent, `n${turn}`, data, ephemeral)
  switch (turn % 8) {
    case 0:
      return { _tag: "closeSession", paths: nodes.filter((path) => znodeAt(tree, path)?.stat.ephemeralOwner === session) }
    case 1:
      return made(inner)
    case 2:
      return leaf === undefined ? made() : { _tag: "delete", path: leaf }
    case 3: {
      const path = nodes[turn % Math.max(1, nodes.length)]
      return path === undefined ? made() : setData(tree, path, data)
    }
    case 4: {
      const changed = leaf ?? inner
      const created = creation(tree, "/", `m${turn}`, new Uint8Array(), false)
      return { _tag: "multi", txns: changed === undefined ? [created] : [created, setData(tree, changed, null)] }
    }
    case 5:
      return made(inner, true)
    case 6:
      return inner === undefined
        ? { _tag: "error", err: -101 }
        : { _tag: "setACL", path: inner, acl: readOnlyAcl, version: (znodeAt(tree, inner)?.stat.aversion ?? 0) + 1 }
    default:
      return made()
  }
}

/** The bytes of a valid transaction with this zxid. The same arguments give the same bytes. */
export const txnAfter = ({ tree }: ReplayedTree, zxid: Zxid): Uint8Array => {
  const turn = zxid.counter + 5 * zxid.epoch
  const [session] = tree.sessions.keys()
  return encodeTxn({
    header: {
      clientId: session ?? BigInt(0x1_0000 + turn),
      cxid: zxid.counter,
      zxid,
      time: 1_700_000_000_000n + BigInt(zxid.counter),
    },
    txn: session === undefined ? { _tag: "createSession", timeOut: 4000 + turn } : txnFor(tree, turn, session, dataOf(zxid)),
    digest: null,
    rest: new Uint8Array(),
  })
}

/** Adds the digest of the tree to a transaction that was just applied to it. */
export const withDigest = (txn: Uint8Array, { tree }: ReplayedTree): Uint8Array =>
  encodeTxn({ ...(decodeTxn(txn) as TxnRecord), digest: { version: digestVersion, treeDigest: digestOf(tree) } })

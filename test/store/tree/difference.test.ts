/** Fingerprints differ if the trees differ. */
import { expect, it } from "vitest"
import { type Acl, openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { fingerprintOf } from "../../../src/audit/tree-fingerprint.ts"
import { differencesOf } from "../../../src/store/tree/difference.ts"
import { emptyTree, setConfiguration, type Tree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"

type Node = readonly [path: string, data: Uint8Array | null, acl: readonly Acl[]]

const treeOf = (nodes: readonly Node[]): Tree => {
  const tree = emptyTree()
  for (const [index, [path, data, list]] of nodes.entries()) {
    const header = { clientId: 1n, cxid: 0, zxid: { epoch: 1, counter: index + 1 }, time: 9n }
    const txn = { _tag: "create", path, data, acl: list, ephemeral: false, parentCVersion: 1 } as const
    expect(applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))).toMatchObject({ error: 0 })
  }
  return tree
}

/** A tree with a quota of this many nodes for `/a`, and the node `/a` with this access control list. */
const treeWith = (count: number, acl: readonly Acl[] = openAcl): Tree =>
  treeOf([
    ["/a", null, acl],
    ["/zookeeper/quota/a", null, openAcl],
    ["/zookeeper/quota/a/zookeeper_limits", Buffer.from(`count=${count},bytes=-1`), openAcl],
  ])

const compared = (one: Tree, other: Tree) => [fingerprintOf(one) === fingerprintOf(other), [...differencesOf(one, other)].length]

it("a fingerprint includes the limits of quotas, which ZooKeeper's digest excludes", () => {
  expect(compared(treeWith(5), treeWith(5))).toEqual([true, 0])
  expect(compared(treeWith(5), treeWith(6))).toEqual([false, 1])
})

it("data with the same length and CRC is a difference", () => {
  const withData = (hex: string): Tree => treeOf([["/a", Buffer.from(hex, "hex"), openAcl]])
  expect([...differencesOf(withData("0000000000"), withData("410671db01"))]).toEqual([{ path: "/a", kind: "changed", fields: ["data"] }])
  expect(compared(withData("0000000000"), withData("410671db01"))).toEqual([false, 1])
})

it("a fingerprint excludes the configuration, which each server writes itself", () => {
  const [one, other] = [treeWith(5), treeWith(5)]
  setConfiguration(one, Buffer.from("version=0"), { epoch: 0, counter: 0 }, 7n)
  expect(compared(one, other)).toEqual([true, 0])
})

it("a fingerprint distinguishes access control lists beyond ASCII", () => {
  const ofUser = (name: string) => treeWith(5, [{ perms: 31, scheme: "digest", id: `${name}:x` }])
  expect(compared(ofUser("\u0161"), ofUser("\u0061"))).toEqual([false, 1])
  expect(compared(ofUser("\u{1f600}"), ofUser("\u{1f600}"))).toEqual([true, 0])
})

it("a fingerprint distinguishes two nodes that have exchanged their access control lists", () => {
  // The sum of the CRCs is equal for these paths.
  const treeWithLists = (one: readonly Acl[], other: readonly Acl[]) =>
    treeOf([
      ["/a", null, one],
      ["/94637", null, other],
    ])
  expect(compared(treeWithLists(openAcl, readOnlyAcl), treeWithLists(readOnlyAcl, openAcl))).toEqual([false, 2])
})

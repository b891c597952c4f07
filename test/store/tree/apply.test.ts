/** The rules for applying and replaying transactions, which src/store/tree/apply.ts lists. */
import { describe, expect, it } from "vitest"
import { openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { type Applied, applyBytes, digestOf, lastZxid } from "../../../src/store/tree/apply.ts"
import { childrenOf, clientStat, nodeCount, znodeAt } from "../../../src/store/tree/content.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { contentText } from "./content-text.ts"

const zxidOf = (counter: number) => ({ epoch: 1, counter })

const applied = (tree: Tree, counter: number, txn: Txn, clientId = 5n): Applied => {
  const header = { clientId, cxid: 1, zxid: zxidOf(counter), time: 1000n + BigInt(counter) }
  const outcome = applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
  if (outcome._tag === "Malformed") throw new Error(outcome.what)
  return outcome
}

const treeOf = (...txns: readonly Txn[]): Tree => {
  const tree = emptyTree()
  for (const [index, txn] of txns.entries()) expect(applied(tree, index + 1, txn).error).toBe(0)
  return tree
}

const plain = { data: Uint8Array.of(1), acl: openAcl, ephemeral: false }
const created = (path: string, parentCVersion = 1): Extract<Txn, { readonly _tag: "create" | "create2" }> => ({
  _tag: "create",
  path,
  ...plain,
  parentCVersion,
})

describe("a create", () => {
  it("creates a node with the zxid, the time and the session of the transaction", () => {
    const tree = emptyTree()
    applied(tree, 9, { ...created("/a"), ephemeral: true })
    expect(znodeAt(tree, "/a")).toEqual({
      path: "/a",
      data: Uint8Array.of(1),
      acl: openAcl,
      numChildren: 0,
      stat: {
        czxid: zxidOf(9),
        mzxid: zxidOf(9),
        pzxid: zxidOf(9),
        ctime: 1009n,
        mtime: 1009n,
        version: 0,
        cversion: 0,
        aversion: 0,
        ephemeralOwner: 5n,
      },
    })
    expect(znodeAt(tree, "/")?.stat).toMatchObject({ cversion: 1, pzxid: zxidOf(9), mzxid: { epoch: 0, counter: 0 } })
  })

  it("stores the kind of a node in its owner, which clients do not see", () => {
    const container = { data: null, acl: openAcl, parentCVersion: 1 }
    const tree = treeOf(
      { _tag: "createContainer", path: "/c", ...container },
      { _tag: "createTTL", path: "/t", ...container, parentCVersion: 2, ttl: 2n ** 40n - 1n },
    )
    const [c, t] = [znodeAt(tree, "/c"), znodeAt(tree, "/t")]
    expect([c?.stat.ephemeralOwner, t?.stat.ephemeralOwner]).toEqual([-(2n ** 63n), BigInt.asIntN(64, 0xff00_00ff_ffff_ffffn)])
    expect([c, t].map((node) => node && clientStat(node).ephemeralOwner)).toEqual([0n, 0n])
    expect([tree.containers.length, tree.timed.length, tree.ephemerals.size]).toEqual([1, 1, 0])
    applied(tree, 3, { _tag: "deleteContainer", path: "/c" })
    applied(tree, 4, { _tag: "delete", path: "/t" })
    expect([tree.containers.length, tree.timed.length]).toEqual([0, 0])
  })

  it("from before ZooKeeper 3.4 increases the parent's cversion itself", () => {
    const tree = treeOf(created("/a", 7), { _tag: "createV0", path: "/b", ...plain })
    expect(znodeAt(tree, "/")?.stat).toMatchObject({ cversion: 8, pzxid: zxidOf(2) })
  })

  it("below a missing node has no effect", () => {
    const tree = treeOf(created("/a"))
    const before = digestOf(tree)
    expect(applied(tree, 2, created("/b/c"))).toMatchObject({ error: -101 })
    expect(digestOf(tree)).toBe(before)
    expect(nodeCount(tree)).toBe(5)
    expect(lastZxid(tree)).toEqual(zxidOf(2))
  })

  it.each(["create", "create2"] as const)("of an existing node updates only the parent: %s", (_tag) => {
    const tree = treeOf(created("/a", 4))
    expect(applied(tree, 2, { ...created("/a", 6), _tag, data: null, acl: readOnlyAcl })).toMatchObject({ error: -110 })
    expect(znodeAt(tree, "/")?.stat).toMatchObject({ cversion: 6, pzxid: zxidOf(2) })
    expect(znodeAt(tree, "/a")).toMatchObject({ data: Uint8Array.of(1), acl: readOnlyAcl, stat: { mzxid: zxidOf(1) } })
  })

  it("that is older than the parent does not change the parent's stat", () => {
    const tree = treeOf(created("/a", 4))
    applied(tree, 2, created("/b", 3))
    expect(znodeAt(tree, "/")?.stat).toMatchObject({ cversion: 4, pzxid: zxidOf(1) })
    expect(childrenOf(tree, "/")).toEqual(["a", "b", "zookeeper"])
  })

  it("of the root has no effect", () => {
    expect(applied(emptyTree(), 1, created("/", -5))).toMatchObject({ error: -110 })
  })
})

describe("a deletion", () => {
  it("removes the node, and sets the parent's pzxid", () => {
    const tree = treeOf(created("/a"), { _tag: "delete", path: "/a" })
    expect(znodeAt(tree, "/a")).toBeUndefined()
    expect(znodeAt(tree, "/")?.stat).toMatchObject({ cversion: 1, pzxid: zxidOf(2) })
  })

  it("of a missing node sets the parent's pzxid", () => {
    const tree = treeOf(created("/a"))
    expect(applied(tree, 2, { _tag: "delete", path: "/a/b" })).toMatchObject({ error: -101 })
    expect(znodeAt(tree, "/a")?.stat.pzxid).toEqual(zxidOf(2))
    expect(applied(tree, 3, { _tag: "delete", path: "/x/b" })).toMatchObject({ error: -101 })
  })

  it("that is older than the parent's last change does not change the pzxid", () => {
    const tree = treeOf(created("/a"), created("/b", 2), created("/c", 3))
    expect(applied(tree, 2, { _tag: "delete", path: "/a" })).toMatchObject({ error: 0 })
    expect(znodeAt(tree, "/")?.stat.pzxid).toEqual(zxidOf(3))
    expect(lastZxid(tree)).toEqual(zxidOf(3))
  })

  it("also removes children, which later transactions have created", () => {
    const tree = treeOf(created("/a"), created("/a/b"), created("/a/b/c"), created("/a/d", 2))
    const before = digestOf(treeOf(created("/a"), { _tag: "delete", path: "/a" }))
    applied(tree, 2, { _tag: "delete", path: "/a" })
    expect(nodeCount(tree)).toBe(4)
    expect(digestOf(tree)).toBe(before)
  })
})

describe("a change of the data or the access control list", () => {
  it("sets the version of the transaction, also if it is smaller", () => {
    const tree = treeOf(created("/a"))
    for (const [counter, version] of [
      [2, 9],
      [3, 4],
    ] as const) {
      // prettier-ignore
      applied(tree, counter, { _tag: "setData", path: "/a", data: null, version })
      expect(znodeAt(tree, "/a")).toMatchObject({ data: null, stat: { version, mzxid: zxidOf(counter), mtime: BigInt(1000 + counter) } })
      applied(tree, counter, { _tag: "setACL", path: "/a", acl: readOnlyAcl, version })
      expect(znodeAt(tree, "/a")).toMatchObject({ acl: readOnlyAcl, stat: { aversion: version } })
    }
  })

  it("of a missing node has no effect", () => {
    const tree = treeOf(created("/a"))
    const before = digestOf(tree)
    expect(applied(tree, 2, { _tag: "setData", path: "/b", data: null, version: 1 })).toMatchObject({ error: -101 })
    expect(applied(tree, 3, { _tag: "setACL", path: "/b", acl: null, version: 1 })).toMatchObject({ error: -101 })
    expect(digestOf(tree)).toBe(before)
  })
})

describe("the end of a session", () => {
  const owner = (): Tree =>
    treeOf(
      { _tag: "createSession", timeOut: 4000 },
      { ...created("/a"), ephemeral: true },
      { ...created("/b", 2), ephemeral: true },
      created("/c", 3),
    )

  it.each([[null], [[]], [["/a"]], [["/a", "/b"]], [["/b", "/gone"]]])(
    "deletes all ephemeral nodes of the session, also if the transaction names only %j",
    (paths) => {
      const tree = owner()
      applied(tree, 5, { ...created("/other", 4), ephemeral: true }, 6n)
      applied(tree, 6, { _tag: "closeSession", paths })
      expect(childrenOf(tree, "/")).toEqual(["c", "other", "zookeeper"])
      expect(tree.sessions.size).toBe(0)
      expect([...tree.ephemerals.keys()]).toEqual([6n])
      expect(znodeAt(tree, "/")?.stat.pzxid).toEqual(zxidOf(6))
    },
  )
})

describe("a multi", () => {
  it("that has failed changes only the last zxid", () => {
    const tree = treeOf(created("/a"))
    const before = contentText(tree).replace('"counter":1', '"counter":2')
    const txns = [
      { _tag: "error", err: 0 },
      { _tag: "delete", path: "/a" },
      { _tag: "error", err: -103 },
      { _tag: "error", err: -2 },
    ] as const
    expect(applied(tree, 2, { _tag: "multi", txns })).toMatchObject({ error: -103 })
    expect(contentText(tree)).toBe(before)
  })

  it("applies the remaining parts if some were applied before, and reports the error of the others", () => {
    const tree = treeOf(created("/a"))
    const txns = [created("/a", 1), { _tag: "check", path: "/a", version: 0 }, created("/a/b", 1)] as const
    expect(applied(tree, 2, { _tag: "multi", txns })).toMatchObject({ error: -110 })
    expect(childrenOf(tree, "/a")).toEqual(["b"])
  })
})

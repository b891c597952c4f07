/** Quotas are updated with each transaction. Counting all nodes again must give the same result. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes, lastZxid } from "../../../src/store/tree/apply.ts"
import { contentOf, znodeAt } from "../../../src/store/tree/content.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { treeIn } from "./tree-in.ts"

const happen = (tree: Tree, txn: Txn): void => {
  const { counter } = lastZxid(tree)
  const header = { clientId: 5n, cxid: 1, zxid: { epoch: 1, counter: counter + 1 }, time: 1000n }
  applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
}

const created = (path: string, length = 0): Txn => ({
  _tag: "create",
  path,
  data: new Uint8Array(length),
  acl: openAcl,
  ephemeral: path.endsWith("e"),
  parentCVersion: -1,
})

const statsOf = (tree: Tree, path: string): string =>
  Buffer.from(znodeAt(tree, `/zookeeper/quota${path}/zookeeper_stats`)?.data ?? []).toString()

/** The tree of another server that has read a snapshot of this one. */
const reread = (tree: Tree): Tree => {
  const bytes = Buffer.concat([...beginSnapshot(tree).chunks])
  return treeIn(new Uint8Array(bytes), lastZxid(tree)).tree
}

/** A quota for /a, which does not exist yet. */
const beginning = ["", "/zookeeper_limits", "/zookeeper_stats"].map((name) => created(`/zookeeper/quota/a${name}`))

const path = fc.constantFrom("/a", "/a/b", "/a/b/c", "/a/e", "/b", "/ab")
const quotaPath = fc
  .constantFrom("/a", "/a/b", "")
  .chain((of) =>
    fc.constantFrom(`/zookeeper/quota${of}`, `/zookeeper/quota${of}/zookeeper_limits`, `/zookeeper/quota${of}/zookeeper_stats`),
  )

const anyPath = fc.oneof(path, quotaPath)

const txn = fc.oneof<fc.MaybeWeightedArbitrary<Txn>[]>(
  { weight: 4, arbitrary: fc.tuple(path, fc.nat(20)).map(([at, length]) => created(at, length)) },
  { weight: 3, arbitrary: quotaPath.map((at) => created(at)) },
  fc.record({ _tag: fc.constant("setData"), path: anyPath, data: fc.uint8Array({ maxLength: 20 }), version: fc.constant(1) }),
  fc.record({ _tag: fc.constant("delete"), path: anyPath }),
  fc.constant({ _tag: "closeSession", paths: null }),
)

describe("a quota", () => {
  it("counts existing nodes first, and then all changes", () => {
    const tree = emptyTree()
    for (const at of ["/a", "/a/b", "/zookeeper/quota/a", "/zookeeper/quota/a/zookeeper_limits"]) happen(tree, created(at, 3))
    happen(tree, created("/zookeeper/quota/a/zookeeper_stats"))
    expect(statsOf(tree, "/a")).toBe("count=2,bytes=6")
    happen(tree, created("/a/e", 4))
    happen(tree, { _tag: "setData", path: "/a", data: null, version: 1 })
    expect(statsOf(tree, "/a")).toBe("count=3,bytes=7")
    happen(tree, { _tag: "closeSession", paths: null })
    expect(statsOf(tree, "/a")).toBe("count=2,bytes=3")
    expect(znodeAt(tree, "/zookeeper/quota/a/zookeeper_stats")?.stat.version).toBe(0)
    happen(tree, { _tag: "setData", path: "/zookeeper/quota/a/zookeeper_stats", data: new Uint8Array(3), version: 1 })
    expect(statsOf(tree, "/a")).toBe("count=2,bytes=3")
  })

  it("has the same counts after a restart", () => {
    fc.assert(
      fc.property(fc.array(txn, { maxLength: 40, size: "max" }), (txns) => {
        const tree = emptyTree()
        for (const one of [...beginning, ...txns]) happen(tree, one)
        const again = reread(tree)
        expect(contentOf(again)).toEqual(contentOf(tree))
        expect(again.quotas).toEqual(tree.quotas)
        expect(again.bytes).toBe(tree.bytes)
      }),
    )
  })
})

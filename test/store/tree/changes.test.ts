import { describe, expect, it } from "vitest"
import { readClientStat } from "../../../src/request/reply.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { type Applied, apply, emptyApplied, forEachPath, pathIn } from "../../../src/store/tree/apply.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { removableNodes } from "../../../src/store/tree/reading.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../../src/store/tree/txn.ts"
import { left, readerOf } from "../../../src/wire/jute.ts"
import { written } from "../../../src/wire/jute-writer.ts"

/** All transactions fill the same result, as in a server. */
const result = emptyApplied()

const happen = (tree: Tree, counter: number, txn: Txn, timeMs = 1000): Applied => {
  const header = { clientId: 5n, cxid: 1, zxid: { epoch: 1, counter }, time: BigInt(timeMs) }
  return apply(tree, readerOf(encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) })), result) as Applied
}

const made = { data: null, acl: openAcl, parentCVersion: -1 }
const created = (path: string, ephemeral = false): Extract<SubTxn, { readonly _tag: "create" | "create2" }> => ({
  _tag: "create",
  path,
  ephemeral,
  ...made,
})

const changesOf = ({ changes, changeCount }: Applied): readonly string[] => {
  const texts: string[] = []
  for (const change of changes.slice(0, changeCount))
    forEachPath(change, (from, to) => texts.push(`${change.type} ${pathIn(change, from, to)}`))
  return texts
}

describe("the result of a transaction", () => {
  const setData = (version: number) => ({ _tag: "setData", path: "/a", data: null, version }) as const

  it("lists the changes in their order", () => {
    const tree = emptyTree()
    const txns: readonly Txn[] = [
      { _tag: "multi", txns: [created("/a"), setData(1), { _tag: "delete", path: "/a" }] },
      created("/mine", true),
      created("/unnamed", true),
      { _tag: "setACL", path: "/mine", acl: openAcl, version: 1 },
      { _tag: "reconfig", path: "/zookeeper/config", data: null, version: -1 },
      { _tag: "setData", path: "/", data: null, version: 1 },
      { _tag: "closeSession", paths: ["/mine"] },
    ]
    expect(txns.map((txn, index) => changesOf(happen(tree, index + 1, txn)))).toEqual([
      ["created /a", "dataChanged /a", "deleted /a"],
      ["created /mine"],
      ["created /unnamed"],
      [],
      ["dataChanged /zookeeper/config"],
      ["dataChanged /"],
      ["deleted /mine", "deleted /unnamed"],
    ])
  })

  it("lists no changes of a failed transaction", () => {
    const tree = emptyTree()
    expect(changesOf(happen(tree, 1, { _tag: "multi", txns: [created("/a"), { _tag: "error", err: -101 }] }))).toEqual([])
    expect(changesOf(happen(tree, 2, { _tag: "delete", path: "/nope" }))).toEqual([])
    expect(changesOf(happen(tree, 3, created("/zookeeper")))).toEqual([])
  })

  it("has the stat of a node after each part of a multi, also if the node is gone", () => {
    const txns = [created("/a"), setData(1), setData(2), { _tag: "delete", path: "/a" }] as const
    const reader = readerOf(written(happen(emptyTree(), 1, { _tag: "multi", txns }).partStats))
    expect([1, 2, 3].map(() => readClientStat(reader).version)).toEqual([0, 1, 2])
    expect(left(reader)).toBe(0)
  })

  it("has the permissions of a node and its parent at the time of each change", () => {
    const owned = (path: string, id: string): SubTxn => ({ ...created(path), acl: [{ perms: 1, scheme: "ip", id }] })
    const removed = (path: string): SubTxn => ({ _tag: "delete", path })
    const txns = [owned("/a", "1"), owned("/a/b", "2"), removed("/a/b"), removed("/a"), owned("/a", "3")]
    const { changes, changeCount } = happen(emptyTree(), 1, { _tag: "multi", txns })
    expect(changes.slice(0, changeCount).map(({ acl, parentAcl }) => `${acl.list?.[0]?.id} in ${parentAcl?.list?.[0]?.id}`)).toEqual([
      "1 in anyone",
      "2 in 1",
      "2 in 1",
      "1 in anyone",
      "3 in anyone",
    ])
  })

  it.each([true, false])("has one change for consecutive nodes of a session with equal permissions; listed: %s", (isListed) => {
    const tree = emptyTree()
    const paths = ["/a", "/bb", "/secret", "/c", "/dd"]
    const acl = [{ perms: 1, scheme: "ip", id: "1" }]
    happen(tree, 1, { _tag: "multi", txns: paths.map((path) => ({ ...created(path, true), ...(path === "/secret" && { acl }) })) })
    const closed = happen(tree, 2, { _tag: "closeSession", paths: isListed ? paths : [] })
    expect(changesOf(closed)).toEqual(paths.map((path) => `deleted ${path}`))
    expect(closed.changes.slice(0, closed.changeCount).map((change) => change.acl.list?.[0]?.id)).toEqual(["anyone", "1", "anyone"])
  })

  it("keeps nothing of an earlier transaction, and few of its objects", () => {
    const tree = emptyTree()
    const many = happen(tree, 1, { _tag: "multi", txns: Array.from({ length: 1000 }, (_, index) => created(`/${index}`)) })
    expect(changesOf(many)).toHaveLength(1000)
    const one = happen(tree, 2, { _tag: "delete", path: "/7" })
    expect(changesOf(one)).toEqual(["deleted /7"])
    expect(one.partStats.at).toBe(0)
    expect(one.changes.length).toBeLessThan(100)
  })
})

describe("nodes that the leader may delete", () => {
  it("are containers that had children, and nodes with an expired time to live, if they have no children", () => {
    const tree = emptyTree()
    const txns: readonly Txn[] = [
      { _tag: "createContainer", path: "/new", ...made },
      { _tag: "createContainer", path: "/used", ...made },
      { _tag: "createContainer", path: "/full", ...made },
      { _tag: "createTTL", path: "/short", ttl: 10n, ...made },
      { _tag: "createTTL", path: "/long", ttl: 2n ** 33n, ...made },
      created("/used/child"),
      created("/full/child"),
      { _tag: "delete", path: "/used/child" },
    ]
    for (const [index, txn] of txns.entries()) happen(tree, index + 1, txn)
    const removable = (nowMs: number, neverUsedMs: number): readonly string[] => {
      const paths: string[] = []
      // Two nodes per step, so that the search needs several steps.
      for (let from: number | undefined = 0; from !== undefined;) {
        const part = removableNodes(tree, { nowMs, neverUsedMs }, { from, rowsMax: 2, pathsMax: 1 })
        paths.push(...part.nodes.map(({ path }) => path))
        from = part.next
      }
      return paths
    }
    expect(removable(1010, 0)).toEqual(["/used"])
    expect(removable(1011, 0)).toEqual(["/used", "/short"])
    expect(removable(1011, 10)).toEqual(["/new", "/used", "/short"])
    expect(removable(1001 + 2 ** 33, 0)).toEqual(["/used", "/short", "/long"])
    happen(tree, 20, { _tag: "setData", path: "/short", data: null, version: 1 }, 2000)
    expect(removable(2010, 0)).toEqual(["/used"])
  })
})

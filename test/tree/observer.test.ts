import { describe, expect, it } from "vitest"
import { openAcl } from "../../src/tree/acl.ts"
import { applyBytes } from "../../src/tree/apply.ts"
import { znodeAt } from "../../src/tree/content.ts"
import { emptyTree, type Tree } from "../../src/tree/tree.ts"
import { pathTextAt, removableNodes } from "../../src/tree/reading.ts"
import { encodeTxn } from "../../src/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../src/tree/txn.ts"

const happen = (tree: Tree, counter: number, txn: Txn, timeMs = 1000): void => {
  const header = { clientId: 5n, cxid: 1, zxid: { epoch: 1, counter }, time: BigInt(timeMs) }
  applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
}

const made = { data: null, acl: openAcl, parentCVersion: -1 }
const created = (path: string, ephemeral = false): Extract<SubTxn, { readonly _tag: "create" | "create2" }> => ({
  _tag: "create",
  path,
  ephemeral,
  ...made,
})

/** Records the calls of an observer, each with the node's version at that time, or -1 without a node. */
const heardOf = (tree: Tree): readonly string[] => {
  const heard: string[] = []
  const hear = (what: string) => (row: number) => {
    const path = pathTextAt(tree, row)
    heard.push(`${what} ${path} ${znodeAt(tree, path)?.stat.version ?? -1}`)
  }
  tree.observer = { created: hear("created"), deleted: hear("deleted"), changed: hear("changed") }
  return heard
}

describe("a listener of the tree", () => {
  it("is called while the node exists, in the order of a multi's parts", () => {
    const tree = emptyTree()
    const heard = heardOf(tree)
    const setData = { _tag: "setData", path: "/a", data: null, version: 1 } as const
    happen(tree, 1, { _tag: "multi", txns: [created("/a"), setData, { _tag: "delete", path: "/a" }] })
    happen(tree, 2, created("/mine", true))
    happen(tree, 3, { _tag: "setACL", path: "/mine", acl: openAcl, version: 1 })
    happen(tree, 4, { _tag: "reconfig", path: "/zookeeper/config", data: null, version: -1 })
    happen(tree, 5, { _tag: "closeSession", paths: ["/mine"] })
    expect(heard).toEqual([
      "created /a 0",
      "changed /a 1",
      "deleted /a 1",
      "created /mine 0",
      "changed /zookeeper/config -1",
      "deleted /mine 0",
    ])
  })

  it("is not called for failed transactions", () => {
    const tree = emptyTree()
    const heard = heardOf(tree)
    happen(tree, 1, { _tag: "multi", txns: [created("/a"), { _tag: "error", err: -101 }] })
    happen(tree, 2, { _tag: "delete", path: "/nope" })
    happen(tree, 3, created("/zookeeper"))
    expect(heard).toEqual([])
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
        paths.push(...part.paths)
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

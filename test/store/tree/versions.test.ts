/** Nodes can be read as they were after earlier transactions. */
import { describe, expect, it } from "vitest"
import { openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { znodeAt } from "../../../src/store/tree/content.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../../src/store/tree/txn.ts"
import { versionsOf } from "../../../src/store/tree/versions.ts"

const creates = (path: string, ephemeral = false): Extract<SubTxn, { readonly _tag: "create" | "create2" }> => ({
  _tag: "create",
  path,
  data: null,
  acl: openAcl,
  ephemeral,
  parentCVersion: -1,
})
const sets = (path: string, version: number): SubTxn & Txn => ({ _tag: "setData", path, data: Uint8Array.of(version), version })

const txns: readonly Txn[] = [
  creates("/a"),
  sets("/a", 1),
  creates("/a/b"),
  { _tag: "setACL", path: "/a/b", acl: readOnlyAcl, version: 1 },
  { _tag: "delete", path: "/a/b" },
  { _tag: "multi", txns: [creates("/a/b", true), sets("/a/b", 1), sets("/a/b", 2), { _tag: "delete", path: "/c" }] },
  { _tag: "closeSession", paths: ["/a/b"] },
  { _tag: "multi", txns: [{ _tag: "delete", path: "/a" }, creates("/a")] },
]

describe("versionsOf", () => {
  it("returns each node as it was after any transaction since the call", () => {
    const tree = emptyTree()
    const apply = (txn: Txn, counter: number): void => {
      const header = { clientId: 1n, cxid: 1, zxid: { epoch: 1, counter }, time: BigInt(counter) }
      expect(applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }))).toMatchObject({ _tag: "Applied" })
    }
    const paths = ["/", "/a", "/a/b", "/c"]
    const nodes = () => paths.map((path) => znodeAt(tree, path))
    apply(creates("/c"), 1)
    const versions = versionsOf(tree)
    const seen = [nodes()]
    for (const [index, txn] of txns.entries()) {
      apply(txn, index + 2)
      seen.push(nodes())
    }
    const after = (counter: number) => paths.map((path) => versions.nodeAfter({ epoch: 1, counter }, path))
    for (const [index, expected] of seen.entries()) expect(after(index + 1), `after transaction ${index + 1}`).toEqual(expected)
    expect(after(0)).toEqual(seen[0])
    versions.end()
    expect(tree.frozen.size).toBe(0)
  })
})

/** Ephemeral nodes of session 0. Earlier versions gave this id to clients, and the nodes were not deleted with the session. */
import { expect, it } from "vitest"
import { preparationOf } from "../../src/request/prepare/prepare.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { applyBytes } from "../../src/store/tree/apply.ts"
import { childrenOf } from "../../src/store/tree/content.ts"
import { emptyTree, type Tree } from "../../src/store/tree/tree.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../src/store/tree/txn.ts"
import { alone, settings } from "./alone.ts"

const creates = (path: string, ephemeral = true): Txn => ({ _tag: "create", path, data: null, acl: openAcl, ephemeral, parentCVersion: -1 })

/** The tree after these transactions of session 0. */
const treeAfter = (txns: readonly Txn[]): Tree => {
  const tree = emptyTree()
  for (const [index, txn] of txns.entries()) {
    const header = { clientId: 0n, cxid: 1, zxid: { epoch: 0, counter: index + 1 }, time: 1000n }
    applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
  }
  return tree
}

const begins: Txn = { _tag: "createSession", timeOut: 4000 }
const ends: Txn = { _tag: "closeSession", paths: [] }

it("nodes of session 0 are deleted by a transaction after its end, except those with children", () => {
  const tree = treeAfter([begins, creates("/lock"), creates("/parent"), creates("/parent/child", false), ends])
  const { pass } = alone({ tree, mode: "leader" })
  pass(2000)
  expect(childrenOf(tree, "/")).toEqual(["parent", "zookeeper"])
  const { zxidLow } = tree
  pass(2000)
  expect(tree.zxidLow).toBe(zxidLow)
})

it("nodes of session 0 are deleted when it expires", () => {
  const tree = treeAfter([begins, creates("/lock")])
  const { pass } = alone({ tree, mode: "leader" })
  pass(2000)
  expect(childrenOf(tree, "/")).toEqual(["lock", "zookeeper"])
  pass(6000)
  expect(childrenOf(tree, "/")).toEqual(["zookeeper"])
})

it("a server whose snapshot has no owner for these nodes deletes the same ones, and has the same digest", () => {
  const history = [begins, creates("/lock"), ends]
  const [leading, following] = [treeAfter(history), treeAfter(history)]
  following.ownerless.length = 0
  const { prepare } = preparationOf(() => leading, { ...settings.prepare, digestEnabled: true })
  const bytes = prepare({ session: 0n, cxid: 0, request: { _tag: "closeSession" }, identities: [] }, { epoch: 1, counter: 1 }, 1000)
  for (const tree of [leading, following]) {
    expect(applyBytes(tree, bytes)).toMatchObject({ _tag: "Applied", error: 0, digest: "matches" })
    expect(childrenOf(tree, "/")).toEqual(["zookeeper"])
  }
})

it("nodes of session 0 are deleted in several transactions if one would be too long", () => {
  const tree = treeAfter([begins, ...Array.from({ length: 10 }, (_, index) => creates(`/lock-${index}`)), ends])
  const { pass } = alone({ tree, settings: { prepare: { ...settings.prepare, txnBytesMax: 150 } } })
  const left: (number | undefined)[] = []
  for (let ticks = 0; ticks < 3; ticks += 1) {
    pass(2000)
    left.push(childrenOf(tree, "/")?.length)
  }
  expect(left).toEqual([3, 1, 1])
})

/** Nodes with a time to live in the format of ZooKeeper 3.5.3, which later releases mistake for ephemeral nodes. */
import { expect, it } from "vitest"
import { openAcl } from "../../src/store/tree/acl.ts"
import { applyBytes } from "../../src/store/tree/apply.ts"
import { childrenOf } from "../../src/store/tree/content.ts"
import { emptyTree, type Tree } from "../../src/store/tree/tree.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../src/store/tree/txn.ts"
import { alone, settings } from "./alone.ts"

const creates = (path: string): Txn => ({ _tag: "create", path, data: null, acl: openAcl, ephemeral: true, parentCVersion: -1 })
const ttlMs = 5000n
const former = BigInt.asIntN(64, (1n << 63n) | ttlMs)
/** A session of server 200. */
const session = BigInt.asIntN(64, 0xc800_0000_0000_0001n)
const createdAtMs = 1_700_000_000_000n

const treeBefore = (): Tree => {
  const tree = emptyTree()
  const txns: readonly (readonly [bigint, Txn])[] = [
    [session, { _tag: "createSession", timeOut: 600_000 }],
    [session, creates("/lock")],
    [former, creates("/timed")],
  ]
  for (const [index, [clientId, txn]] of txns.entries()) {
    const header = { clientId, cxid: 1, zxid: { epoch: 0, counter: index + 1 }, time: createdAtMs }
    applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
  }
  return tree
}

it.each([
  [true, ["lock", "zookeeper"]],
  [false, ["lock", "timed", "zookeeper"]],
])("expire only with emulate353TTLNodes: %s", (ttlOf353Enabled, left) => {
  const tree = treeBefore()
  const containers = { checkIntervalMs: settings.tickTimeMs, perMinuteMax: 10_000, neverUsedMs: 0 }
  const { pass } = alone({ tree, settings: { ttlOf353Enabled, containers } })
  pass(4000)
  expect(childrenOf(tree, "/")).toEqual(["lock", "timed", "zookeeper"])
  pass(4000)
  expect(childrenOf(tree, "/")).toEqual(left)
})

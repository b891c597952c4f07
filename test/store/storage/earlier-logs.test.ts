/** Snapshots store the ephemeral nodes of session 0 like persistent nodes. Recovery finds them in the logs before the snapshot. */
import { expect, it } from "vitest"
import { headerBytes, logHeader, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { snapshotBytes } from "../../../src/store/storage/snapshot-frame.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { ownerlessPathsOf } from "../../../src/store/tree/reading.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../../src/store/tree/txn.ts"
import { type Files, recovered } from "./recorded-directories.ts"

const begins: Txn = { _tag: "createSession", timeOut: 4000 }
const creates = (path: string, ephemeral = true): Extract<SubTxn, { readonly _tag: "create" | "create2" }> => ({
  _tag: "create",
  path,
  data: null,
  acl: openAcl,
  ephemeral,
  parentCVersion: -1,
})

/** The files of a server that has taken a snapshot after `label` of these transactions. */
const filesAfter = (session: bigint, txns: readonly Txn[], label: number): Files => {
  const tree = emptyTree()
  let snapshot = new Uint8Array()
  const log = new Uint8Array(10_000)
  log.set(logHeader())
  let at = headerBytes
  for (const [index, txn] of txns.entries()) {
    const header = { clientId: session, cxid: 1, zxid: { epoch: 0, counter: index + 1 }, time: 1000n }
    const bytes = encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) })
    applyBytes(tree, bytes)
    at = writeEntry(log, at, bytes)
    if (index + 1 === label) snapshot = new Uint8Array(snapshotBytes(beginSnapshot(tree).chunks, undefined))
  }
  return new Map([
    ["log.1", log],
    [`snapshot.${label.toString(16)}`, snapshot],
  ])
}

const history: readonly Txn[] = [
  begins,
  creates("/lock"),
  { _tag: "multi", txns: [creates("/multi"), creates("/stays", false)] },
  creates("/again"),
  { _tag: "delete", path: "/again" },
  creates("/again", false),
  { _tag: "closeSession", paths: [] },
]

it("recovery finds the ephemeral nodes of session 0 for every position of the snapshot", () => {
  for (let label = 1; label < history.length; label += 1) {
    const { state, last } = recovered(filesAfter(0n, history, label))
    expect([label, last.counter, ownerlessPathsOf(state.tree).toSorted()]).toEqual([label, history.length, ["/lock", "/multi"]])
  }
})

it("recovery does not read earlier logs if there was no session 0", () => {
  const files = filesAfter(0x0100_0000_1711_0000n, history, 6)
  const { state } = recovered(files)
  expect([state.tree.hasSmallSessions, state.tree.ownerless.length]).toEqual([false, 0])
})

it("recovery succeeds without the logs before the snapshot", () => {
  const files = filesAfter(0n, history, 6)
  const snapshot = files.get("snapshot.6") ?? new Uint8Array()
  expect(ownerlessPathsOf(recovered(new Map([["snapshot.6", snapshot]])).state.tree)).toEqual([])
})

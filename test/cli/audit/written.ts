/** Data directories with the transactions of a test. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { headerBytes, logHeader, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { snapshotBytes } from "../../../src/store/storage/snapshot-frame.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn } from "../../../src/store/tree/txn.ts"
import { newFolder } from "./copies.ts"

export const creates = (path: string, ephemeral = false): Extract<SubTxn, { readonly _tag: "create" | "create2" }> => ({
  _tag: "create",
  path,
  data: null,
  acl: openAcl,
  ephemeral,
  parentCVersion: -1,
})

export const deletes = (path: string): Extract<SubTxn, { readonly _tag: "delete" | "deleteContainer" }> => ({ _tag: "delete", path })

/**
 * Writes a data directory with these transactions, each with its session. The first one has the zxid 0x1. There is a snapshot of the
 * beginning, and one after each zxid in `labels`.
 */
export const directoryWith = (txns: readonly (readonly [bigint, Txn])[], labels: readonly number[] = []): string => {
  const folder = newFolder()
  mkdirSync(join(folder, "version-2"))
  const write = (name: string, bytes: Uint8Array): void => writeFileSync(join(folder, "version-2", name), bytes)
  const tree = emptyTree()
  const log = new Uint8Array(10_000)
  log.set(logHeader())
  let at = headerBytes
  write("snapshot.0", new Uint8Array(snapshotBytes(beginSnapshot(tree).chunks, undefined)))
  for (const [index, [clientId, txn]] of txns.entries()) {
    const counter = index + 1
    const header = { clientId, cxid: 1, zxid: { epoch: 0, counter }, time: BigInt(counter) }
    const bytes = encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) })
    applyBytes(tree, bytes)
    at = writeEntry(log, at, bytes)
    if (labels.includes(counter))
      write(`snapshot.${counter.toString(16)}`, new Uint8Array(snapshotBytes(beginSnapshot(tree).chunks, undefined)))
  }
  write("log.1", log)
  return folder
}

/** Writes logs and snapshots with the transactions of a test. */
import { entryFrameBytes, headerBytes, logHeader, writeEntry } from "../../src/store/storage/log-entry.ts"
import { snapshotBytes } from "../../src/store/storage/snapshot-frame.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { applyBytes } from "../../src/store/tree/apply.ts"
import { beginSnapshot } from "../../src/store/tree/snapshot.ts"
import { emptyTree } from "../../src/store/tree/tree.ts"
import type { Txn } from "../../src/store/tree/txn.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"

/** A transaction that creates a node with this number of bytes. */
export const create = (path: string, bytes = 0) =>
  ({ _tag: "create", path, data: new Uint8Array(bytes), acl: openAcl, ephemeral: false, parentCVersion: -1 }) as const

/** A transaction. */
export const encoded = (counter: number, txn: Txn, session = 1n, epoch = 0): Uint8Array =>
  encodeTxn({
    header: { clientId: session, cxid: counter, zxid: { epoch, counter }, time: BigInt(counter) },
    txn,
    digest: null,
    rest: new Uint8Array(),
  })

/** A log without preallocated zeros. Without a link, it is like one of Apache ZooKeeper. */
export const logOf = (txns: readonly Uint8Array[], link = 0): Uint8Array => {
  const bytes = new Uint8Array(headerBytes + txns.reduce((sum, txn) => sum + txn.length + entryFrameBytes, 0))
  bytes.set(logHeader(link))
  let at = headerBytes
  for (const txn of txns) at = writeEntry(bytes, at, txn)
  return bytes
}

/** A snapshot of the tree after these transactions. */
export const snapshotOf = (txns: readonly Uint8Array[]): Uint8Array => {
  const tree = emptyTree()
  for (const txn of txns) applyBytes(tree, txn)
  return new Uint8Array(snapshotBytes(beginSnapshot(tree).chunks, undefined))
}

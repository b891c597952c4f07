/** Generates the data of the benchmark: a long log of small transactions, and a snapshot with many znodes. */
import type { Zxid } from "../../src/base/zxid.ts"
import { logName, snapshotName } from "../../src/store/storage/directory.ts"
import { numberBytes } from "../../src/store/storage/number-file.ts"
import { entryFrameBytes, headerBytes, logHeader, writeEntry } from "../../src/store/storage/log-entry.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../src/store/storage/snapshot-frame.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { applyBytes } from "../../src/store/tree/apply.ts"
import { emptyTree } from "../../src/store/tree/tree.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../src/store/tree/txn.ts"

/** Files by name. `bytes` is the size of the log or the snapshot. */
export type Generated = { readonly files: ReadonlyMap<string, Uint8Array>; readonly bytes: number; readonly transactions: number }

const epochs = (epoch: number): readonly (readonly [string, Uint8Array])[] => [
  ["currentEpoch", numberBytes(epoch)],
  ["acceptedEpoch", numberBytes(epoch)],
]

/** The approximate size of each log file. It is ZooKeeper's default preallocation. */
const fileBytes = 64 << 20

/** The number of nodes that the log creates. All later transactions change their data. */
const nodesMax = 100_000

const session = 0x1_0000_0000_0001n

const pathOf = (index: number): string => `/app-${index % 100}/item-${index}`

/**
 * The transaction with this number. The log creates a session, the parents and their children, and then changes the data of the children.
 */
const txnOf = (number: number, data: Uint8Array): Txn => {
  if (number === 1) return { _tag: "createSession", timeOut: 30_000 }
  const created = number - 2
  if (created < 100) return { _tag: "create", path: `/app-${created}`, data, acl: openAcl, ephemeral: false, parentCVersion: created + 1 }
  const node = created - 100
  if (node < nodesMax)
    return { _tag: "create", path: pathOf(node), data, acl: openAcl, ephemeral: false, parentCVersion: Math.floor(node / 100) + 1 }
  const change = node - nodesMax
  return { _tag: "setData", path: pathOf((change * 7919) % nodesMax), data, version: Math.floor(change / nodesMax) + 1 }
}

const bytesOf = (number: number, data: Uint8Array): Uint8Array => {
  const zxid: Zxid = { epoch: 1, counter: number }
  const header = { clientId: session, cxid: number | 0, zxid, time: 1_700_000_000_000n + BigInt(number) }
  return encodeTxn({ header, txn: txnOf(number, data), digest: null, rest: new Uint8Array() })
}

/** A log of this size in files of 64 MiB, and the empty snapshot on which it is based. */
export const smallTransactions = (mib: number): Generated => {
  const replica = treeReplica()
  const { body, digest } = replica.save(replica.empty())
  const files = new Map<string, Uint8Array>([[snapshotName({ epoch: 0, counter: 0 }), snapshotBytes(body, digest)], ...epochs(1)])
  const data = Uint8Array.from({ length: 32 }, (_, index) => 97 + (index % 26))
  let number = 0
  let total = 0
  while (total < mib * 2 ** 20) {
    const size = Math.min(fileBytes, mib * 2 ** 20 - total)
    const file = new Uint8Array(size + 4096)
    file.set(logHeader())
    const name = logName({ epoch: 1, counter: number + 1 })
    let at = headerBytes
    while (at < size) {
      number += 1
      at = writeEntry(file, at, bytesOf(number, data))
    }
    files.set(name, file.subarray(0, at + entryFrameBytes))
    total += at
  }
  return { files, bytes: total, transactions: number }
}

/** A snapshot with `nodes` znodes below 1,000 parents. */
export const largeSnapshot = (nodes: number, dataBytes = 32): Generated => {
  const tree = emptyTree()
  const data = Uint8Array.from({ length: dataBytes }, (_, index) => 97 + (index % 26))
  for (let number = 1; number <= nodes + 1000; number++) {
    const isParent = number <= 1000
    const index = number - 1001
    const path = isParent ? `/app-${number - 1}` : `/app-${index % 1000}/item-${index}`
    const header = { clientId: session, cxid: 0, zxid: { epoch: 1, counter: number }, time: 1_700_000_000_000n }
    const parentCVersion = isParent ? number : Math.floor(index / 1000) + 1
    const txn: Txn = { _tag: "create", path, data, acl: openAcl, ephemeral: false, parentCVersion }
    applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }))
  }
  const { body, digest } = treeReplica().save({ tree, reader: undefined, differing: { count: 0, first: undefined } })
  const bytes = snapshotBytes(body, digest)
  return {
    files: new Map([[snapshotName({ epoch: 1, counter: nodes + 1000 }), bytes], ...epochs(1)]),
    bytes: bytes.length,
    transactions: 0,
  }
}

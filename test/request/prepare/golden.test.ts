/** Derives the requests from the recorded log of an Apache server. They must lead to the same transactions, byte by byte, with the same digests. */
import { describe, expect, it } from "vitest"
import { preparationOf, type SubmittedRequest } from "../../../src/request/prepare/prepare.ts"
import type { Operation, WriteRequest } from "../../../src/request/request.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { stateAt } from "../../../src/store/tree/node-state.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { decodeTxn, encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { SubTxn, Txn, TxnRecord } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import { type Directory, transactionsOf } from "../../store/tree/golden-data.ts"
import { settings } from "./requests.ts"

/** The request of a transaction; undefined if it cannot be derived. */
const operationOf = (txn: SubTxn | Txn): Operation | undefined => {
  switch (txn._tag) {
    case "create":
    case "create2":
      return { ...txn, _tag: txn._tag, flags: txn.ephemeral ? 1 : 0, ttl: -1n }
    case "createContainer":
      return { ...txn, _tag: txn._tag, flags: 4, ttl: -1n }
    case "createTTL":
      return { ...txn, _tag: txn._tag, flags: 5 }
    case "delete":
      return { _tag: "delete", path: txn.path, version: -1 }
    case "setData":
      return { ...txn, _tag: "setData", version: txn.version - 1 }
    case "check":
      return { ...txn, version: txn.version - 1 }
    default:
      return undefined
  }
}

const requestOf = (txn: Txn, tree: Tree): SubmittedRequest["request"] | undefined => {
  switch (txn._tag) {
    case "error":
      return { _tag: "refused", err: txn.err }
    case "setACL":
      return { ...txn, version: txn.version - 1 }
    case "createSession":
      return txn
    case "deleteContainer": {
      const node = stateAt(tree, txn.path)!
      return { _tag: "deleteContainer", path: txn.path, mzxid: { epoch: node.mzxidHigh, counter: node.mzxidLow } }
    }
    case "closeSession":
      return { _tag: "closeSession" }
    case "multi": {
      const operations = txn.txns.map(operationOf)
      return operations.every((operation) => operation !== undefined) ? { _tag: "multi", operations } : undefined
    }
    default:
      return operationOf(txn) as WriteRequest | undefined
  }
}

/** The bytes of a transaction as text. The nodes of a closed session are sorted, because their order is undefined. */
const hexOf = (record: TxnRecord): string => {
  const { txn } = record
  const sorted: Txn = txn._tag === "closeSession" && txn.paths !== null ? { ...txn, paths: txn.paths.toSorted() } : txn
  return Buffer.from(encodeTxn({ ...record, txn: sorted })).toString("hex")
}

const made = (directory: Directory): Readonly<Record<string, number>> => {
  const tree = emptyTree()
  const preparation = preparationOf(() => tree, settings)
  const counts: Record<string, number> = {}
  for (const bytes of transactionsOf(directory)) {
    const record = decodeTxn(bytes)
    if (isMalformed(record)) throw new Error(record.what)
    const { header, txn } = record
    const request = requestOf(txn, tree)
    if (request !== undefined) {
      const asked = { session: header.clientId, cxid: header.cxid, request, identities: [{ scheme: "super", id: "" }] }
      const own = preparation.prepare(asked, header.zxid, Number(header.time))
      expect({ txn, bytes: Buffer.from(own).toString("hex") }).toEqual({ txn, bytes: hexOf(record) })
      counts[txn._tag] = (counts[txn._tag] ?? 0) + 1
    }
    applyBytes(tree, bytes)
    preparation.applied(header.zxid)
  }
  return counts
}

describe("the transactions of a real server", () => {
  it("follow from their requests", () => {
    expect(made("standalone-data")).toEqual({
      closeSession: 2,
      create: 71,
      create2: 1,
      createContainer: 2,
      createSession: 5,
      createTTL: 3,
      delete: 18,
      deleteContainer: 2,
      error: 4,
      multi: 1,
      setACL: 1,
      setData: 20,
    })
  })

  it("follow from their requests on the leader of an ensemble", () => {
    expect(made("ensemble-data/stage-A/node1")).toEqual({ create: 31, createSession: 2, error: 1, multi: 1, setData: 1 })
  })
})

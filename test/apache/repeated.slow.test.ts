/** Apache's logs can contain transactions twice, because a leader may send transactions that the server has already logged. */
import { describe, expect, it } from "vitest"
import { format } from "../../src/base/zxid.ts"
import { directoryOf, oneDirectory, refusalText } from "../../src/store/storage/directory.ts"
import { entryFrameBytes, headerBytes, logHeader, writeEntry } from "../../src/store/storage/log-entry.ts"
import { recover } from "../../src/store/storage/recovery.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../src/store/storage/snapshot-frame.ts"
import { truncate } from "../../src/store/storage/truncation.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { childrenOf } from "../../src/store/tree/content.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"

const replica = treeReplica()

/** The transaction that creates the node with this number. */
const txn = (counter: number, data = counter): Uint8Array =>
  encodeTxn({
    header: { clientId: 0n, cxid: 0, zxid: { epoch: 1, counter }, time: 5n },
    txn: { _tag: "create", path: `/n${counter}`, data: Uint8Array.of(data), acl: openAcl, ephemeral: false, parentCVersion: counter },
    digest: null,
    rest: new Uint8Array(),
  })

/** More transactions than a server keeps in memory for learners. */
const many = Array.from({ length: 1200 }, (_, index) => txn(index + 1))

const log = (txns: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(headerBytes + txns.reduce((sum, one) => sum + one.length + entryFrameBytes, 0))
  bytes.set(logHeader())
  let at = headerBytes
  for (const one of txns) at = writeEntry(bytes, at, one)
  return bytes
}

/** A folder with an empty snapshot and these logs. The keys are the counters in the file names. */
const folder = (logs: Readonly<Record<number, readonly Uint8Array[]>>): ReturnType<typeof oneDirectory> => {
  const { body, digest } = replica.save(replica.empty())
  const files = Object.entries(logs).map(([first, txns]): [string, Uint8Array] => [`log.10000000${first}`, log(txns)])
  return oneDirectory(directoryOf(new Map([["snapshot.0", snapshotBytes(body, digest)], ...files])))
}

const recovered = (directories: ReturnType<typeof oneDirectory>) => {
  const found = recover(directories, replica)
  return found._tag === "Refused" ? expect.fail(refusalText(found)) : found
}

describe("repeated transactions in a log", () => {
  it.each([
    ["in one file", { 1: [txn(1), txn(2), txn(3), txn(1), txn(2), txn(3), txn(4)] }],
    ["in part", { 1: [txn(1), txn(2), txn(3), txn(3), txn(4)] }],
    ["in the next file", { 1: [txn(1), txn(2), txn(3)], 2: [txn(2), txn(3), txn(4)] }],
  ])("are applied once (%s)", (_, logs) => {
    const { last, recent, state, notes } = recovered(folder(logs))
    expect(format(last)).toBe("0x100000004")
    expect(recent.map(({ zxid }) => zxid.counter)).toEqual([1, 2, 3, 4])
    expect(childrenOf(state.tree, "/")).toEqual(["n1", "n2", "n3", "n4", "zookeeper"])
    expect(notes.map(({ what }) => what).join()).toMatch(/of its transactions are in the logs more than once/)
  })

  it("are applied once, even if there are more than 1000", () => {
    const { last, notes } = recovered(folder({ 1: [...many.slice(0, 1100), ...many] }))
    expect(format(last)).toBe("0x1000004b0")
    expect(notes.map(({ what }) => what)).toEqual(["1100 of its transactions are in the logs more than once"])
  })

  it("are kept by a truncation after them", () => {
    const directories = folder({ 1: [txn(1), txn(2), txn(1), txn(2), txn(3), txn(4)] })
    const cut = truncate(directories, { epoch: 1, counter: 3 }, () => undefined)
    const kept = log([txn(1), txn(2), txn(1), txn(2), txn(3)]).length
    expect(cut._tag === "Steps" && cut.steps).toContainEqual({
      _tag: "Truncate",
      file: { folder: "log", name: "log.100000001" },
      size: kept,
    })
  })

  it("are rejected if they are different", () => {
    const found = recover(folder({ 1: [txn(1), txn(2), txn(1, 9), txn(3)] }), replica)
    expect(found._tag === "Refused" && refusalText(found)).toMatch(
      /^log\.100000001, offset \d+, record 3: it also contains a different transaction with the zxid 0x100000001; restore a backup/,
    )
  })

  it("are rejected if they are followed by a gap", () => {
    const found = recover(folder({ 1: [txn(1), txn(2), txn(1), txn(2), txn(4)] }), replica)
    expect(found._tag === "Refused" && refusalText(found)).toMatch(/record 5: after 0x100000002 comes 0x100000004/)
  })
})

/** Files that were lost or damaged in ways that only rare histories show. */
import { expect, it } from "vitest"
import type { Zxid } from "../../../src/base/zxid.ts"
import { type Directories, directoryOf, logName, refusalText } from "../../../src/store/storage/directory.ts"
import { inData, unlink } from "../../../src/store/storage/file-step.ts"
import { entryFrameBytes, headerBytes, linkOf, logHeader, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { recover } from "../../../src/store/storage/recovery.ts"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../../src/store/storage/snapshot-frame.ts"
import { truncate } from "../../../src/store/storage/truncation.ts"
import { digestOf } from "../../../src/store/tree/apply.ts"
import { digestVersion } from "../../../src/store/tree/txn.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { filesIn, recovered, refusalOf, withFiles } from "./recorded-directories.ts"

const replica = treeReplica()

const emptySnapshot = (): Uint8Array => snapshotBytes(replica.save(replica.empty()).body, undefined)

/** The digest of the empty tree, which a failed request does not change. */
const digest = { version: digestVersion, treeDigest: digestOf(replica.empty().tree) }

const txnAt = (zxid: Zxid, hasDigest = false): Uint8Array =>
  encodeTxn({
    header: { clientId: 1n, cxid: 1, zxid, time: 0n },
    txn: { _tag: "error", err: -101 },
    digest: hasDigest ? digest : null,
    rest: new Uint8Array(),
  })

const logOf = (before: Zxid, ...txns: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(headerBytes + txns.reduce((sum, txn) => sum + txn.length + entryFrameBytes, 0))
  bytes.set(logHeader(linkOf(before)))
  let at = headerBytes
  for (const txn of txns) at = writeEntry(bytes, at, txn)
  return bytes
}

const directories = (data: Readonly<Record<string, Uint8Array>>, log: Readonly<Record<string, Uint8Array>>): Directories => ({
  data: directoryOf(new Map(Object.entries(data))),
  log: directoryOf(new Map(Object.entries(log))),
})

it("a truncation removes a damaged snapshot, which can contain later transactions", () => {
  const txns = [1, 2, 3, 4].map((counter) => txnAt({ epoch: 1, counter }))
  const files = { "snapshot.0": emptySnapshot(), "snapshot.100000002": emptySnapshot().slice(0, -20) }
  const plan = truncate(
    directories(files, { "log.100000001": logOf({ epoch: 0, counter: 0 }, ...txns) }),
    { epoch: 1, counter: 3 },
    () => undefined,
  )
  expect(plan).toMatchObject({ _tag: "Steps", steps: expect.arrayContaining([unlink(inData("snapshot.100000002"))]) })
})

it("a snapshot of ZooKeeper 3.4 is used for a truncation only if another file shows that it has no later changes", () => {
  const txn = (counter: number): Uint8Array => txnAt({ epoch: 1, counter })
  const first = logOf({ epoch: 0, counter: 0 }, txn(1), txn(2), txn(3), txn(4))
  const truncated = (counter: number, snapshots: readonly string[], more: Readonly<Record<string, Uint8Array>>): readonly string[] => {
    const data = Object.fromEntries(snapshots.map((name) => [name, emptySnapshot()]))
    const plan = truncate(directories(data, { "log.100000001": first, ...more }), { epoch: 1, counter }, () => undefined)
    if (plan._tag === "Refused") return expect.fail(plan.what)
    return plan._tag === "Unreachable" ? [plan.what] : plan.steps.flatMap((step) => (step._tag === "Unlink" ? [step.file.name] : []))
  }
  const [old, newer] = ["snapshot.100000001", "snapshot.100000003"]
  const refused = (name: string) => [`${name} can contain later changes, because it does not name its last transaction`]
  expect(truncated(3, [old], {})).toEqual(refused(old))
  expect(truncated(3, [old, newer], {})).toEqual(refused(newer))
  expect(truncated(2, [old, newer], {})).toEqual(refused(old))

  // The link in its header shows that zoocheck has begun this log after transaction 4.
  const own = { "log.100000005": logOf({ epoch: 1, counter: 4 }, txn(5), txn(6)) }
  expect(truncated(5, [old], own)).toEqual([])
  expect(truncated(4, [old], own)).toEqual(["log.100000005"])
  expect(truncated(3, [old], own)).toEqual(refused(old))
})

it("a log without transactions shows that the log before it is missing, also after the snapshot of a new epoch", () => {
  const epoch = Uint8Array.from("2", (digit) => digit.charCodeAt(0))
  const files = { "snapshot.200000000": emptySnapshot(), acceptedEpoch: epoch, currentEpoch: epoch }
  const found = recover(directories(files, { "log.200000002": logOf({ epoch: 2, counter: 1 }) }), replica)
  expect(found._tag === "Refused" ? refusalText(found) : "it starts").toContain("the log before it is missing")
})

it("a link shows that all transactions of an epoch are missing after its snapshot", () => {
  const epoch = Uint8Array.from("3", (digit) => digit.charCodeAt(0))
  const data = { "snapshot.200000000": emptySnapshot(), acceptedEpoch: epoch, currentEpoch: epoch }
  const startWith = (before: Zxid, first: Zxid): string => {
    const found = recover(directories(data, { [logName(first)]: logOf(before, txnAt(first)) }), replica)
    return found._tag === "Refused" ? refusalText(found) : "it starts"
  }
  const later = { epoch: 3, counter: 1 }
  expect(startWith({ epoch: 2, counter: 0 }, later)).toBe("it starts")
  expect(startWith({ epoch: 2, counter: 7 }, later)).toMatch(/^log\.300000001, offset 0: it does not continue from 0x200000000;/)
  // In a backup, the snapshot can be from another server than the log.
  expect(startWith({ epoch: 1, counter: 7 }, { epoch: 2, counter: 1 })).toBe("it starts")
})

it("an unreadable snapshot of a new epoch can contain transactions that the logs lack", () => {
  const epoch = Uint8Array.from("5", (digit) => digit.charCodeAt(0))
  const data = { "snapshot.0": emptySnapshot(), "snapshot.500000000": new Uint8Array(40), acceptedEpoch: epoch, currentEpoch: epoch }
  // A follower of Apache ZooKeeper keeps its old files beside the snapshot from its leader.
  const startWith = (next: Zxid | undefined, hasDigests: boolean): string => {
    const old = [1, 2].map((counter) => txnAt({ epoch: 4, counter }, hasDigests))
    const later = next === undefined ? {} : { [logName(next)]: logOf({ epoch: 5, counter: 0 }, txnAt(next, hasDigests)) }
    const found = recover(directories(data, { "log.400000001": logOf({ epoch: 0, counter: 0 }, ...old), ...later }), replica)
    return found._tag === "Refused" ? refusalText(found) : "it starts"
  }
  expect(startWith(undefined, true)).toMatch(
    /^snapshot\.500000000: .*; the older snapshot\.0 and the logs contain only transactions up to 0x400000002; restore a backup/,
  )
  for (const next of [5, 6].map((later) => ({ epoch: later, counter: 1 }))) {
    expect(startWith(next, true)).toBe("it starts")
    expect(startWith(next, false)).toMatch(/^snapshot\.500000000: .*; no digest proves that the older snapshot\.0 and the logs contain all/)
  }
})

it("an unreadable snapshot from the beginning of an epoch is replaced by the logs of that epoch", () => {
  const files = filesIn("ensemble-data/stage-A/node1")
  const damaged = withFiles(files, { "snapshot.100000000": new Uint8Array(40) })
  expect(recovered(damaged).last).toEqual(recovered(files).last)
  expect(refusalOf(withFiles(damaged, { "log.100000001": undefined, "log.100000011": undefined }))).toMatch(/^snapshot\.100000000: /)
})

it("a received snapshot that is lost while it replaces the other files is missed, because they can be incomplete", () => {
  const older = { "snapshot.0": emptySnapshot(), "replacing-200000002": new Uint8Array() }
  const found = recover(directories(older, {}), replica)
  expect(found._tag === "Refused" && refusalText(found)).toMatch(/^snapshot\.200000002: this snapshot was replacing all other files/)
  expect(recover(directories({ ...older, "snapshot-200000002.tmp": emptySnapshot() }, {}), replica)._tag).toBe("Recovered")
})

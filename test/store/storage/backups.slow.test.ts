/** Recovery from incomplete backups: single files of a data directory, and files of different times. */
import { describe, expect, it } from "vitest"
import { format, zero } from "../../../src/base/zxid.ts"
import { directoryOf, oneDirectory, refusalText } from "../../../src/store/storage/directory.ts"
import { append, flush, logWriter } from "../../../src/store/storage/log-writer.ts"
import { numberBytes } from "../../../src/store/storage/number-file.ts"
import { defaultRecovery, recover, type Recovered, type RecoverySettings } from "../../../src/store/storage/recovery.ts"
import { recoveryRules, recoveryRulesOf } from "../../../src/store/storage/recovery-rules.ts"
import { type ReplayedTree, treeReplica } from "../../../src/store/storage/replica.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { contentText } from "../tree/content-text.ts"
import { type Files, filesIn, gunzip, recovered, refusalOf, withFiles } from "./recorded-directories.ts"

const only = (files: Files, ...names: readonly string[]): Files => new Map([...files].filter(([name]) => names.includes(name)))

const started = (files: Files, settings: Partial<RecoverySettings> = {}): Recovered<ReplayedTree> => {
  const found = recover(oneDirectory(directoryOf(files)), treeReplica(), { ...defaultRecovery, gunzip, ...settings })
  return found._tag === "Refused" ? expect.fail(refusalText(found)) : found
}

/** The files after the steps of a recovery, as far as they create, rename and remove files. */
const afterRecovery = (files: Files, { steps }: Recovered<ReplayedTree>): Files => {
  const left = new Map(files)
  for (const step of steps) {
    if (step._tag === "Create") left.set(step.file.name, new Uint8Array())
    else if (step._tag === "WriteAt" && left.get(step.file.name)?.length === step.offset)
      left.set(step.file.name, new Uint8Array(Buffer.concat([left.get(step.file.name)!, step.bytes])))
    else if (step._tag === "Rename") {
      left.set(step.to, left.get(step.file.name) ?? new Uint8Array())
      left.delete(step.file.name)
    } else if (step._tag === "Unlink") left.delete(step.file.name)
  }
  return left
}

describe("recovery from only the newest snapshot of a busy server", () => {
  const files = filesIn("fuzzy-data")
  const snapshotOnly = only(files, "snapshot.2728.gz")
  const note = "the log ends with 0x2728; the snapshot contains some later changes, up to 0x2bb2, but others can be missing"

  it("lets a standalone server continue after the last transaction that the snapshot may contain", () => {
    const found = started(snapshotOnly, { alone: true })
    expect(format(found.last)).toBe("0x2bb2")
    expect(found.notes).toEqual([{ file: "snapshot.2728.gz", offset: undefined, what: note, isAssumption: true }])
    const again = started(afterRecovery(snapshotOnly, found), { alone: true })
    expect(format(again.last)).toBe("0x2bb2")
    expect(again.notes).toEqual([])
    expect(contentText(again.state.tree)).toBe(contentText(found.state.tree))
  })

  it("lets a member of an ensemble claim only the transactions that the snapshot contains completely", () => {
    const found = started(snapshotOnly)
    expect(format(found.last)).toBe("0x2728")
    expect(found.notes.map(({ what }) => what)).toEqual([note])
  })

  it("uses an older snapshot if the logs after it lead further", () => {
    const backup = only(files, "snapshot.16df.gz", "snapshot.2728.gz", "log.14a3", "log.195c", "log.1f3e", "log.23da", "log.273d")
    const found = started(backup)
    expect(format(found.last)).toBe("0x2b5d")
    expect(found.snapshot).toEqual({ epoch: 0, counter: 0x16df })
    // The server now logs other transactions after 0x2b5d. With them, a later start would take the newer snapshot for a valid one.
    const names = [...afterRecovery(backup, found).keys()]
    expect(names).not.toContain("snapshot.2728.gz")
    expect(names).toContain("unused-snapshot.2728.gz")
    const earlier = Uint8Array.of(1)
    const again = new Map([...backup, ["unused-snapshot.2728.gz", earlier]])
    expect(afterRecovery(again, started(again)).get("unused-snapshot.2728.gz-2")).toEqual(earlier)
  })
})

describe("recovery from a log that lacks the transactions at the start of the newest snapshot", () => {
  const files = filesIn("fuzzy-data")

  it("succeeds if the digests show that the snapshot contains them", () => {
    const found = started(only(files, "snapshot.2728.gz", "log.273d", "log.2b5e"))
    expect(format(found.last)).toBe("0x2bb3")
    expect(contentText(found.state.tree)).toBe(contentText(recovered(files).state.tree))
    expect(found.notes.map(({ what }) => what)).toEqual([
      "the log lacks transactions after 0x2728; digests show that the snapshot contains their changes to nodes, but sessions that they created can be missing",
    ])
    // A leader sends recent transactions to followers, so they must begin after the gap.
    expect(found.recent[0]?.zxid).toEqual({ epoch: 0, counter: 0x2bb3 - found.recent.length + 1 })
  })

  it.each(["newest-log-2b5e", "epochs-0-0"])("fails for a member whose file %s shows that this is no backup", (record) => {
    const lost = withFiles(only(files, "snapshot.2728.gz", "log.273d", "log.2b5e"), { [record]: new Uint8Array() })
    expect(refusalOf(lost)).toBe(
      `snapshot.2728.gz: the log after this snapshot is missing, so sessions can be lost; bring the log back; if you have restored a backup on purpose, delete ${record} in version-2 of dataDir`,
    )
    expect(format(started(lost, { alone: true }).last)).toBe("0x2bb3")
  })

  it("writes a snapshot, so that the records of the running server do not make the next start fail", () => {
    const backup = only(files, "snapshot.2728.gz", "log.273d", "log.2b5e")
    const after = afterRecovery(backup, started(backup))
    expect([...after.keys()]).toContain("newest-log-2b5e")
    expect(started(after)).toMatchObject({ snapshot: { epoch: 0, counter: 0x2bb3 }, notes: [] })
  })

  it("fails if a newer snapshot is damaged", () => {
    const damaged = withFiles(only(files, "snapshot.16df.gz", "log.14a3", "log.195c", "log.1f3e", "log.23da"), {
      "snapshot.2b60": new Uint8Array(),
    })
    expect(refusalOf(damaged)).toMatch(
      /^snapshot\.2b60: the file ends within its header; the older snapshot\.16df\.gz and the logs contain only transactions up to 0x273c/,
    )
    expect(refusalOf(withFiles(only(files, "snapshot.2728.gz"), { "snapshot.2b60": new Uint8Array() }))).toMatch(
      /^snapshot\.2b60: the file ends/,
    )
  })

  it("fails if the digests show that transactions are missing", () => {
    const gap = only(files, "snapshot.16df.gz", "log.1f3e", "log.23da", "log.273d")
    expect(refusalOf(gap)).toMatch(/^log\.1f3e, offset \d+, record 1: after 0x16df comes 0x1f3e; the transactions between them are missing/)
  })
})

describe("recovery from a log without a snapshot", () => {
  const files = filesIn("ensemble-data/stage-B/node3")
  const log = only(files, "log.200000001")

  it("fails if the first digest shows that transactions before the log are missing, even with trusting rules", () => {
    for (const rules of [recoveryRules, recoveryRulesOf({ trustsEmpty: true })]) {
      const found = recover(oneDirectory(directoryOf(log)), treeReplica(), { ...defaultRecovery, rules })
      expect(found._tag === "Refused" ? refusalText(found) : "started").toBe(
        "log.200000001: the digest of its first transaction, 0x200000001, shows that the transactions before it are missing; copy the newest snapshot into version-2 of dataDir",
      )
    }
  })

  it("fails in the same way if the log was renamed", () => {
    const renamed = new Map([...log].map(([, bytes]) => ["log.1", bytes]))
    expect(refusalOf(renamed)).toMatch(
      /^log\.1: the digest of its first transaction, 0x200000001, shows that the transactions before it are/,
    )
  })

  it("fails without digests if transactions before the log may be missing, except with trusting rules", () => {
    const created = { _tag: "create", path: "/a", data: null, acl: openAcl, ephemeral: false, parentCVersion: 1 } as const
    const header = { clientId: 1n, cxid: 1, zxid: { epoch: 2, counter: 1 }, time: 0n }
    const plan = flush(append(logWriter(zero), encodeTxn({ header, txn: created, digest: null, rest: new Uint8Array() })))
    const bytes = plan.steps.flatMap((step) => (step._tag === "WriteAt" && step.bytes.length > 1 ? [step.bytes] : []))
    const old = new Map([["log.200000001", Buffer.concat(bytes)]])
    expect(refusalOf(old)).toMatch(
      /^log\.200000001: there is no snapshot, and the log begins with 0x200000001, so earlier transactions may be missing; copy the newest snapshot/,
    )
    expect(format(started(old, { rules: recoveryRulesOf({ trustsEmpty: true }) }).last)).toBe("0x200000001")
  })
})

describe("recovery from a backup of an ensemble", () => {
  const files = filesIn("ensemble-data/stage-B/node3")

  it.each([["0"], ["9"], [""], ["x"], [undefined]])("succeeds if both epoch files contain %j", (text) => {
    const bytes = text === undefined ? undefined : Uint8Array.from(text, (digit) => digit.charCodeAt(0))
    const restored = withFiles(files, { acceptedEpoch: bytes, currentEpoch: bytes })
    for (const alone of [true, false]) {
      const found = started(restored, { alone })
      expect(format(found.last)).toBe("0x200000018")
      expect(found.epochs).toEqual(text === "9" ? { accepted: 9, current: 9 } : { accepted: 2, current: 2 })
      const written = afterRecovery(restored, found)
      // A member keeps invalid files, so that its next start also finds that it may have forgotten a promise.
      expect([written.get("acceptedEpoch"), written.get("currentEpoch")]).toEqual(
        alone ? [numberBytes(found.epochs.accepted), numberBytes(found.epochs.current)] : [bytes, bytes],
      )
      expect(found.loss !== undefined).toBe(!alone && text !== "9")
    }
  })
})

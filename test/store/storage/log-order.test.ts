/** Logs of Apache's servers whose names are not in the order of their contents, or that contain transactions several times. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { format, type Zxid } from "../../../src/base/zxid.ts"
import {
  directoryOf,
  logName,
  logsAfter,
  logsIn,
  oneDirectory,
  readFiles,
  refusalText,
  snapshotName,
  temporaryName,
} from "../../../src/store/storage/directory.ts"
import { entryFrameBytes, headerBytes, linkOf, logHeader, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { areSeparate } from "../../../src/store/storage/log-order.ts"
import { neededLogs, purge } from "../../../src/store/storage/purge.ts"
import { recover } from "../../../src/store/storage/recovery.ts"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../../src/store/storage/snapshot-frame.ts"
import { truncate } from "../../../src/store/storage/truncation.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { childrenOf } from "../../../src/store/tree/content.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn, TxnDigest } from "../../../src/store/tree/txn.ts"
import { auditedFiles } from "../../audit/directories.ts"
import { createOf, newFolder, openIn, write } from "../../server/disk/folder.ts"
import { contentText } from "../tree/content-text.ts"
import type { Files } from "./recorded-directories.ts"

const replica = treeReplica()

const zxidOf = (counter: number): Zxid => ({ epoch: 1, counter })

const encoded = (zxid: Zxid, txn: Txn, digest: TxnDigest | null = null): Uint8Array =>
  encodeTxn({ header: { clientId: 7n, cxid: zxid.counter, zxid, time: 5n }, txn, digest, rest: new Uint8Array() })

/** Each transaction deletes the node of the transaction before the last one, so that a transaction that is applied too late changes the tree. */
const txnWith = (digest: TxnDigest | null, zxid: Zxid): Uint8Array => {
  const { epoch, counter } = zxid
  const create = { _tag: "create", path: `/n${epoch}-${counter}`, data: null, acl: openAcl, ephemeral: false, parentCVersion: -1 } as const
  const removal = { _tag: "delete", path: `/n${epoch}-${counter - 2}` } as const
  return encoded(zxid, { _tag: "multi", txns: counter > 2 ? [create, removal] : [create] }, digest)
}

const txnAt = (zxid: Zxid): Uint8Array => txnWith(null, zxid)

const treeAfter = (txns: readonly Uint8Array[]): ReturnType<typeof replica.empty> => {
  const state = replica.empty()
  for (const txn of txns) expect(replica.apply(state, txn, 0, txn.length)).toBeUndefined()
  return state
}

const history = (last: number): readonly Uint8Array[] => Array.from({ length: last }, (_, index) => txnAt(zxidOf(index + 1)))

/** A log as Apache's servers write it, with preallocated zeros. */
const log = (txns: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(headerBytes + txns.reduce((sum, one) => sum + one.length + entryFrameBytes, 0) + 100)
  bytes.set(logHeader())
  let at = headerBytes
  for (const one of txns) at = writeEntry(bytes, at, one)
  return bytes
}

const snapshot = (last: number): readonly [string, Uint8Array] => {
  const { body, digest } = replica.save(treeAfter(history(last)))
  return [last === 0 ? "snapshot.0" : snapshotName(zxidOf(last)), snapshotBytes(body, digest)]
}

/** A folder with snapshots of these transactions, and these logs. The key of a log is the counter in its name. */
const folder = (snapshots: readonly number[], logs: Readonly<Record<number, readonly number[]>>): Files =>
  new Map([
    ...snapshots.map(snapshot),
    ...Object.entries(logs).map(
      ([name, counters]) => [logName(zxidOf(Number(name))), log(counters.map((one) => txnAt(zxidOf(one))))] as const,
    ),
  ])

const from = (first: number, last: number): readonly number[] => Array.from({ length: last - first + 1 }, (_, index) => first + index)

/** Starts on these files. Returns the last transaction and the tree, or the refusal. */
const started = (files: Files): string => {
  const found = recover(oneDirectory(directoryOf(files)), replica)
  return found._tag === "Refused" ? refusalText(found) : `${format(found.last)} ${contentText(found.state.tree)}`
}

const whole = (last: number): string => `${format(zxidOf(last))} ${contentText(treeAfter(history(last)).tree)}`

describe("a server starts with all transactions, each applied once and in order", () => {
  it.each<readonly [string, number, readonly number[], Readonly<Record<number, readonly number[]>>]>([
    ["a log has a lower name than an earlier one", 10, [0, 7], { 1: from(1, 4), 3: from(3, 8), 5: [5, 6, 1, 2], 9: [9, 10] }],
    ["this log has the newest transactions", 9, [0, 2, 7], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] }],
    ["older transactions follow newer ones", 9, [0, 3], { 1: from(1, 6), 4: from(4, 9), 7: [7, 8, 1, 2, 3] }],
    ["some transactions are only in a log with a higher name", 9, [0], { 1: [1, 2], 5: from(5, 9), 7: [7, 3, 4] }],
    ["the transactions of two connections alternate", 9, [0], { 1: [1, 2, 3, 4, 1, 5, 2, 6, 3, 7, 4], 8: [8, 5, 9, 6] }],
    ["the name of a log is higher than its first transaction", 8, [0, 4], { 1: [1, 2], 6: from(3, 8) }],
    ["the name of a log is lower than its first transaction", 8, [0, 5], { 1: from(1, 6), 3: [7, 8] }],
    ["a log is empty", 8, [0, 3], { 1: from(1, 4), 2: [], 5: from(3, 8), 6: [] }],
    ["a log begins before the snapshot and ends after it", 8, [0, 4], { 1: from(1, 8) }],
    ["the transactions after the snapshot are there three times", 6, [2], { 1: [...from(1, 6), ...from(3, 6)], 3: from(3, 6) }],
  ])("if %s", (_, last, snapshots, logs) => {
    expect(started(folder(snapshots, logs))).toBe(whole(last))
  })

  it("if zoocheck has begun a new epoch after them", () => {
    const files = new Map(folder([0, 2, 7], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] }))
    const begun = { epoch: 2, counter: 1 }
    for (const txns of [[], [txnAt(begun)]]) {
      const bytes = log(txns)
      bytes.set(logHeader(linkOf(zxidOf(9))))
      const tree = treeAfter([...history(9), ...txns]).tree
      expect(started(files.set(logName(begun), bytes))).toBe(`${format(txns.length === 0 ? zxidOf(9) : begun)} ${contentText(tree)}`)
    }
  })

  it("if Apache's server has begun a new epoch after them, and the digests show that they belong to its history", () => {
    const begun = { epoch: 2, counter: 1 }
    const files = folder([0, 2, 7], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] })
    for (const last of [9, 7]) {
      const state = treeAfter([...history(last), txnAt(begun)])
      const { version = 0, value = 0n } = replica.save(state).digest ?? {}
      const next = log([txnWith({ version, treeDigest: value }, begun)])
      expect(started(new Map([...files, [logName(begun), next]]))).toBe(`${format(begun)} ${contentText(state.tree)}`)
    }
  })

  it("if an older epoch follows a newer one", () => {
    const zxids = [zxidOf(1), zxidOf(2), { epoch: 2, counter: 1 }, { epoch: 2, counter: 2 }]
    const txns = zxids.map(txnAt)
    const files = new Map([snapshot(0), ["log.100000001", log([...txns, ...txns])] as const])
    expect(started(files)).toBe(`0x200000002 ${contentText(treeAfter(txns).tree)}`)
  })

  it("if the copies of a transaction differ in ways that do not change its effect", () => {
    const parts = [{ _tag: "error", err: 0 } as const, { _tag: "error", err: -101 } as const]
    const check = { _tag: "check", path: "/x", version: 1 } as const
    const failed = [[check, ...parts], parts].map((txns) => encoded(zxidOf(1), { _tag: "multi", txns: [...txns] }))
    const closed = [null, ["/a"]].map((paths) => encoded(zxidOf(2), { _tag: "closeSession", paths }))
    expect(
      started(
        new Map([
          snapshot(0),
          ["log.100000001", log([failed[0], closed[0], failed[1], closed[1], txnAt(zxidOf(3))].flatMap((txn) => txn ?? []))],
        ]),
      ),
    ).toMatch(/^0x100000003 /)
  })
})

it("a server that has found the order of its logs writes a snapshot, from which later starts continue", () => {
  const files = folder([0, 2, 7], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] })
  const found = recover(oneDirectory(directoryOf(files)), replica)
  if (found._tag === "Refused") return expect.fail(refusalText(found))
  const steps = [...found.steps]
  // A crash may have interrupted the write of the same snapshot. Its temporary file is renamed, so it must not be removed afterwards.
  const begun = new Map([...files, [temporaryName(snapshotName(zxidOf(9))), new Uint8Array(3)]])
  const again = recover(oneDirectory(directoryOf(begun)), replica)
  expect(again._tag === "Refused" ? again : [...again.steps].filter((step) => step._tag === "Unlink")).toEqual([])
  const temporary = steps.flatMap((step) => (step._tag === "Rename" && step.to === snapshotName(zxidOf(9)) ? [step.file.name] : []))[0]
  const bytes = steps.flatMap((step) => (step._tag === "WriteAt" && step.file.name === temporary ? [step] : []))
  const written = new Uint8Array(Math.max(...bytes.map(({ offset, bytes: part }) => offset + part.length)))
  for (const { offset, bytes: part } of bytes) written.set(part, offset)
  // Without this snapshot, the next start would find only the transactions up to 7, and a new one.
  const next = log([txnAt(zxidOf(10))])
  next.set(logHeader(linkOf(zxidOf(9))))
  expect(started(new Map([...files, [snapshotName(zxidOf(9)), written], [logName(zxidOf(10)), next]]))).toBe(whole(10))
  // The snapshot is durable before the logs are marked as recovered.
  const at = (isSearched: (step: (typeof steps)[number]) => boolean): number => steps.findIndex(isSearched)
  expect(at((step) => step._tag === "Rename")).toBeLessThan(at((step) => step._tag === "WriteAt" && step.file.name.startsWith("log.")))
})

it("a read error never makes a server start without some transactions, also if the disk does not repeat it", () => {
  const directory = directoryOf(folder([0, 2, 7], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] }))
  let refusals = 0
  let hasFailed = true
  for (let failing = 0; hasFailed; failing += 1) {
    let reads = 0
    const read: typeof directory.read = (name) => {
      reads += 1
      return reads === failing + 1 ? { unreadable: "EIO" } : directory.read(name)
    }
    const found = recover(oneDirectory({ ...directory, read }), replica)
    hasFailed = reads > failing
    if (found._tag === "Refused") {
      expect(refusalText(found)).toContain("the file cannot be read (EIO)")
      refusals += 1
    } else expect(`${format(found.last)} ${contentText(found.state.tree)}`, `read ${failing}`).toBe(whole(9))
  }
  expect(refusals).toBeGreaterThan(0)
})

describe("a log whose name does not match its first transaction", () => {
  /** A log of zoocheck, which refers to the transaction `before` it. */
  const linked = (before: number, zxids: readonly Zxid[], txns = zxids.map(txnAt)): Uint8Array => {
    const bytes = log(txns)
    bytes.set(logHeader(linkOf(zxidOf(before))))
    return bytes
  }

  it("is accepted from zoocheck if its name is too high, or if it is a copy", () => {
    const renamed = linked(4, from(5, 12).map(zxidOf))
    const earlier = folder([7], { 1: from(1, 4) })
    expect(started(new Map(earlier).set(logName(zxidOf(8)), renamed))).toBe(whole(12))
    const both = new Map(earlier).set(logName(zxidOf(5)), renamed).set(logName(zxidOf(9)), renamed)
    expect(started(both)).toBe(whole(12))
  })

  it("is found if zoocheck has written it, and its name is lower than that of an earlier log", () => {
    for (const label of [7, 12]) {
      // A log of Apache's servers can contain the rest of a truncation.
      const files = new Map(folder([label], { 1: [...from(1, 4), 21] }))
        .set(logName(zxidOf(5)), linked(4, from(5, 12).map(zxidOf)))
        .set(logName(zxidOf(4)), linked(12, from(13, 20).map(zxidOf)))
      expect(started(files)).toBe(whole(20))
      expect(namesAfter(files)).toEqual([1, 5, 13].map((counter) => logName(zxidOf(counter))))

      // An earlier version of the server has not found the log, and has written another transaction.
      const other = encoded(zxidOf(13), { _tag: "delete", path: "/n1-12" })
      const tree = treeAfter([...history(12), other]).tree
      expect(started(files.set(logName(zxidOf(13)), linked(12, [], [other])))).toBe(`0x10000000d ${contentText(tree)}`)
    }
  })

  it("is refused if the log before it is missing", () => {
    const begun = linked(9, [{ epoch: 2, counter: 1 }])
    const files = new Map(folder([0], { 1: from(1, 8) })).set(logName({ epoch: 2, counter: 3 }), begun)
    expect(started(files)).toMatch(/^log\.200000003, offset 0: it does not continue from 0x100000008; the log before it is missing/)
  })

  it("is refused if it has replaced the transactions before its original", () => {
    const begun = [1, 2].map((counter) => ({ epoch: 2, counter }))
    const files = new Map(folder([0], { 1: from(1, 4) })).set(logName({ epoch: 2, counter: 1 }), linked(8, begun))
    // The first write to the new log has also reached the log before it, whose header stays.
    files.set(logName(zxidOf(5)), linked(4, begun))
    expect(started(files)).toMatch(/^log\.200000001, offset 0: it does not continue from 0x100000004; the log before it is missing/)
  })

  /** The names after the steps of a start on these files. */
  const namesAfter = (files: Files): readonly string[] => {
    const found = recover(oneDirectory(directoryOf(files)), replica)
    if (found._tag === "Refused") return expect.fail(refusalText(found))
    const names = new Set(files.keys())
    for (const step of found.steps)
      if (step._tag === "Rename" && names.delete(step.file.name)) {
        expect(names).not.toContain(step.to)
        names.add(step.to)
      }
    return [...names].filter((name) => name.startsWith("log.")).toSorted()
  }

  it("gets a free name once, and keeps it", () => {
    const names = [5, 6].map((counter) => logName(zxidOf(counter)))
    expect(namesAfter(folder([4], { 5: [5], 9: [5, 6] }))).toEqual(names)
    expect(namesAfter(folder([4], { 5: [5], 6: [5, 6] }))).toEqual(names)
  })
})

describe("a server refuses to start, and names the log and the transaction", () => {
  it("if a transaction is in none of the logs", () => {
    expect(started(folder([0, 7], { 1: from(1, 4), 3: from(3, 7), 5: [5, 6, 1, 2], 9: [9, 10] }))).toMatch(
      /^log\.100000009, offset \d+, record 1: after 0x100000007 comes 0x100000009; the transactions between them are missing; restore/,
    )
    expect(started(folder([0], { 1: [1, 2], 5: from(5, 9), 7: [7, 3] }))).toMatch(
      /^log\.100000005, offset \d+, record 1: after 0x100000003 comes 0x100000005/,
    )
  })

  it("if two transactions have the same zxid", () => {
    const other = encoded(zxidOf(3), { _tag: "delete", path: "/x" })
    const files = new Map(folder([0], { 1: from(1, 4) })).set("log.100000003", log([other, txnAt(zxidOf(4))]))
    expect(started(files)).toMatch(
      /^log\.100000003, offset \d+, record 1: log\.100000001 contains a different transaction with the zxid 0x100000003; restore/,
    )
  })

  it("if the transactions are in random order, without reading the log again for each of them", () => {
    expect(started(folder([0], { 1: from(1, 300).toReversed() }))).toMatch(/^log\.100000001: its transactions are in random order/)
  })
})

/**
 * Simulates a follower of Apache ZooKeeper: it logs some transactions, applies a part of those that it has logged, and may then reconnect
 * to its leader, begin a new log with a snapshot, or restart.
 */
type Round = { readonly logs: number; readonly applies: number; readonly actions: readonly ("reconnect" | "begin a log" | "restart")[] }

/** The counters in each log, and those of the snapshots. */
type Written = { readonly logs: Map<number, number[]>; readonly snapshots: readonly number[] }

/** The files of a follower after these rounds. (Apache: Learner, SyncRequestProcessor, FileTxnLog.) */
const written = (rounds: readonly Round[]): Written => {
  const logs = new Map<number, number[]>()
  const snapshots = [0]
  let current: number[] | undefined
  let [logged, applied] = [0, 0]
  for (const { logs: count, applies, actions } of rounds) {
    for (const last = logged + count; logged < last;) {
      logged += 1
      // A new log replaces an existing one of the same name.
      if (current === undefined) logs.set(logged, (current = []))
      current.push(logged)
    }
    applied = Math.max(applied, logged - applies)
    for (const step of actions) {
      if (step === "reconnect") logged = applied
      else current = undefined
      if (step === "begin a log" && !snapshots.includes(applied)) snapshots.push(applied)
      if (step !== "restart") continue
      const label = snapshots.at(-1) ?? 0
      const read = logsAfter(zxidOf(label), logsIn([...logs.keys()].map((name) => logName(zxidOf(name)))))
      logged = applied = Math.max(label, ...read.flatMap(({ zxid }) => logs.get(zxid.counter) ?? []))
    }
  }
  return { logs, snapshots }
}

const round: fc.Arbitrary<Round> = fc.record({
  logs: fc.integer({ min: 0, max: 6 }),
  applies: fc.constantFrom(0, 0, 1, 3, 9),
  actions: fc.constantFrom<Round["actions"]>([], ["begin a log"], ["reconnect"], ["begin a log", "reconnect"], ["restart"]),
})

it("a server finds every transaction that a follower of Apache ZooKeeper has logged, and notices if one is lost", () => {
  fc.assert(
    fc.property(fc.array(round, { minLength: 3, maxLength: 10 }), fc.nat(), (rounds, which) => {
      const { logs, snapshots } = written(rounds)
      const label = Math.max(...snapshots)
      const after = [...new Set([...logs.values()].flat())].filter((counter) => counter > label).toSorted((a, b) => a - b)
      const last = after.at(-1) ?? label
      const found = started(folder(snapshots, Object.fromEntries(logs)))
      // A new log can have replaced one whose transactions were not all sent again.
      if (after.length < last - label) {
        expect(found).toMatch(/; the transactions between them are missing; restore/)
        return
      }
      expect(found).toBe(last === 0 ? started(folder([0], {})) : whole(last))

      const lost = after[which % Math.max(1, after.length - 1)]
      if (lost === undefined || lost === last) return
      const damaged = [...logs].map(([name, counters]) => [name, counters.filter((counter) => counter !== lost)] as const)
      expect(started(folder(snapshots, Object.fromEntries(damaged)))).toMatch(
        new RegExp(` comes ${format(zxidOf(lost + 1))}; the transactions between them are missing; restore`),
      )
    }),
    { numRuns: 300 },
  )
})

it("a log that is not in order is not truncated, because truncated transactions could return", () => {
  const files = folder([0, 3], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] })
  expect(truncate(oneDirectory(directoryOf(files)), zxidOf(6), () => undefined)).toMatchObject({ _tag: "Unreachable" })
})

it("before a truncation, only a limited part of Apache's logs is read", () => {
  const files = folder([0], { 1: from(1, 4), 5: from(5, 8) })
  const directories = oneDirectory(directoryOf(files))
  const logs = logsIn([...files.keys()])
  const bytes = logs.reduce((sum, { name }) => sum + (files.get(name)?.length ?? 0), 0)
  expect([bytes, bytes / 2].map((bytesMax) => readFiles(directories, areSeparate(logs, zxidOf(0), bytesMax)))).toEqual([true, false])
})

it("a server continues after such logs, and finds them at every start", async () => {
  const dataDir = newFolder()
  write(dataDir, Object.fromEntries(folder([0, 2, 7], { 1: from(1, 4), 3: from(3, 9), 5: [5, 6] })))
  const begun = [2, 3].map((epoch) => createOf({ epoch, counter: 1 }, `/epoch-${epoch}`))
  let last = zxidOf(9)
  for (const txn of begun) {
    const database = await openIn(dataDir)
    expect(database.recovered.lastZxid).toEqual(last)
    database.submit({ _tag: "Append", txn })
    await database.close()
    last = txn.zxid
  }
  const { recovered, state } = await openIn(dataDir)
  expect(recovered.lastZxid).toEqual(last)
  expect(childrenOf(state().tree, "/")).toEqual(["epoch-2", "epoch-3", "n1-8", "n1-9", "zookeeper"])
})

it("a purge keeps a log with a low name if the remaining snapshots need it", () => {
  const files = folder([0, 3, 6, 7], { 1: from(1, 4), 3: from(3, 8), 5: [5, 6, 1, 2], 9: [9, 10] })
  const names = { data: [...files.keys()], log: [...files.keys()] }
  const steps = purge(names, 2, () => true)
  const needed = readFiles(oneDirectory(directoryOf(files)), neededLogs(names, steps))
  expect([...needed].toSorted()).toEqual(["log.100000003", "log.100000005", "log.100000009"])
  const removed = purge(names, 2, () => true, needed).flatMap((step) => (step._tag === "Unlink" ? [step.file.name] : []))
  expect(removed).toEqual(["snapshot.100000003", "snapshot.0", "log.100000001"])
  expect(started(new Map([...files].filter(([name]) => !removed.includes(name))))).toBe(whole(10))
})

it("the audit warns if Apache ZooKeeper would start without some transactions", async () => {
  const files = folder([0, 2, 7], { 1: from(1, 4), 3: from(3, 8), 5: [5, 6, 1, 2], 9: [9, 10] })
  const { findings, servers } = await auditedFiles({ files })
  expect(findings).toMatchObject([{ rule: "log-unordered", severity: "warning", zxid: "0x100000008" }, { rule: "log-repeated" }])
  expect(servers[0]?.starts).toMatchObject({
    zoocheck: { starts: true, last: "0x10000000a", missing: null },
    "Apache 3.8.0": { starts: true, last: "0x10000000a", missing: "the transactions from 0x100000008 to 0x100000008 in log.100000003" },
  })
})

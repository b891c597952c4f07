/** The files that a server keeps before a leader replaces its history, and the number of logs that it needs. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../../src/base/zxid.ts"
import { runRescue } from "../../../src/cli/audit/rescue.ts"
import type { DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import type { DatabaseOptions } from "../../../src/server/disk/database.ts"
import { linesFor, type SetAside } from "../../../src/server/disk/setting-aside.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { directoryOf, oneDirectory } from "../../../src/store/storage/directory.ts"
import { entryFrameBytes, headerBytes } from "../../../src/store/storage/log-entry.ts"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import { lastUsed, sectorBytes } from "../../../src/store/storage/torn-tail.ts"
import { planTruncation } from "../../../src/store/storage/truncation.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import type { Txn as Change } from "../../../src/store/tree/txn.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { readWith } from "../../../src/wire/input.ts"
import { printed } from "../../cli/audit/copies.ts"
import { newFolder, openAsFound, type Opened, openIn, txn, write } from "./folder.ts"

const folderOf = (dataDir: string): string => join(dataDir, "version-2")
const namesIn = (dataDir: string, pattern: RegExp): readonly string[] =>
  readdirSync(folderOf(dataDir))
    .filter((name) => pattern.test(name))
    .toSorted()

const at = (epoch: number, counter: number, change: Change, time = 1000 * counter): Txn => {
  const zxid = { epoch, counter }
  const header = { clientId: 0n, cxid: 0, zxid, time: BigInt(time) }
  return { zxid, payload: encodeTxn({ header, txn: change, digest: null, rest: new Uint8Array() }) }
}
const create = (path: string, parentCVersion: number): Change => ({
  _tag: "create",
  path,
  data: null,
  acl: openAcl,
  ephemeral: false,
  parentCVersion,
})
const set = (path: string, version: number): Change => ({ _tag: "setData", path, data: Uint8Array.of(version), version })
const remove = (path: string): Change => ({ _tag: "delete", path })

const execute = async (database: Opened, task: DiskTask): Promise<void> => {
  const { length } = database.results.entries
  database.submit(task)
  await database.results.until((results) => results.length > length)
}

const logAll = async (database: Opened, txns: readonly Txn[], isCommitted: boolean): Promise<void> => {
  for (const one of txns) {
    await execute(database, { _tag: "Append", txn: one })
    database.deliver(one, isCommitted)
  }
}

const snap = (history: readonly Txn[]): DiskTask => {
  const replica = treeReplica()
  const content = replica.empty()
  for (const { payload } of history) replica.apply(content, payload as Uint8Array, 0, (payload as Uint8Array).length)
  return { _tag: "InstallSnapshot", zxid: history.at(-1)?.zxid ?? { epoch: 0, counter: 0 }, content }
}
const trunc = (zxid: Zxid): DiskTask => ({ _tag: "Truncate", zxid })

/** A member that has promised epoch 9. Like a restarted one, it does not know which transactions of its history are committed. */
const memberWith = async (history: readonly Txn[]) => {
  const dataDir = newFolder()
  const reports: SetAside[] = []
  const database = await openIn(dataDir, { setAside: (report) => reports.push(report) })
  await execute(database, { _tag: "WriteAcceptedEpoch", epoch: 9 })
  await logAll(database, history, false)
  return { dataDir, reports, database }
}

const common = [at(1, 1, create("/app", 1)), at(1, 2, create("/app/a", 1))]
const [withB, withSet, withoutA] = [create("/app/b", 2), set("/app/a", 1), remove("/app/a")].map((change) => [
  ...common,
  at(1, 3, change),
]) as [Txn[], Txn[], Txn[]]
const laterEpoch = at(2, 1, set("/app", 1))

describe("the comparison with the leader's history", () => {
  const lacks = (zxid: string, reason: string): string => `the leader's history lacks ${zxid}, which ${reason}`
  const committed = lacks("0x100000003", "was committed")
  const unrelated = "the leader's history has none of this server's nodes"

  it.each<[string, readonly Txn[], DiskTask, string]>([
    ["only new nodes", common, snap(withB), "no files"],
    ["an empty server", [], snap(withB), "no files"],
    ["a later change", common, snap(withSet), "replaced"],
    ["a later deletion", common, snap(withoutA), "replaced"],
    ["a later deletion after an ended epoch", [...withB, laterEpoch], snap([...withB, laterEpoch, at(3, 1, remove("/app/b"))]), "replaced"],
    ["an uncommitted tail", withB, snap([...common, at(3, 1, create("/app/c", 2))]), "replaced"],
    ["a truncated tail", withB, trunc({ epoch: 1, counter: 2 }), "replaced"],
    ["a truncation across epochs", [...withB, laterEpoch], trunc({ epoch: 1, counter: 2 }), committed],
    ["a lost node", [...withB, laterEpoch], snap([...common, at(3, 1, set("/app", 1))]), committed],
    ["a lost node behind a new one", [...withB, laterEpoch], snap([...common, at(3, 1, create("/app/c", 2))]), committed],
    ["a lost change behind a new one", [...withSet, laterEpoch], snap([...common, at(3, 1, set("/app/a", 1))]), committed],
    ["a lost deletion", [...withoutA, laterEpoch], snap([...common, at(3, 1, set("/app", 1))]), committed],
    [
      "a tail of more than a minute",
      [...withB, at(1, 4, set("/app", 1), 63_001)],
      trunc({ epoch: 1, counter: 2 }),
      lacks("0x100000003", "is too old to be uncommitted"),
    ],
    ["an empty leader", common, snap([]), unrelated],
    ["a truncation of everything", common, trunc({ epoch: 0, counter: 0 }), unrelated],
    [
      "the same paths and zxids of another time",
      common,
      snap([at(1, 1, create("/app", 1), 7), at(1, 2, create("/app/a", 1), 8)]),
      unrelated,
    ],
  ])("%s", async (_, history, task, expected) => {
    const { database, reports } = await memberWith(history)
    await execute(database, task)
    expect(reports.map(({ why = "replaced" }) => why).join() || "no files").toBe(expected)
  })

  it("takes no transaction of a restored backup for uncommitted", async () => {
    const { dataDir: source } = await memberWith(withB)
    const dataDir = newFolder()
    for (const name of namesIn(source, /^(?:log|snapshot)\./)) write(dataDir, { [name]: readFileSync(join(folderOf(source), name)) })
    const reports: SetAside[] = []
    await execute(await openIn(dataDir, { setAside: (report) => reports.push(report) }), snap(common))
    expect(reports).toMatchObject([{ why: expect.stringContaining("has from a backup") as string }])
  })
})

describe("kept files", () => {
  it("are limited to five lost histories and one replaced history", async () => {
    const { dataDir, database, reports } = await memberWith(common)
    for (let turn = 1; turn <= 8; turn += 1) await execute(database, snap([at(2, turn, create(`/other${turn}`, 1))]))
    expect(namesIn(dataDir, /^discarded-snapshot/)).toHaveLength(5)
    expect(namesIn(dataDir, /^(?:discarded-100|replaced)/)).toEqual([
      "discarded-100000002_log.100000001",
      "discarded-100000002_snapshot.0",
      "replaced-snapshot.200000007",
    ])
    const folder = folderOf(dataDir)
    const lost = "acknowledged writes may be lost: the leader's history has none of this server's nodes"
    expect([0, 7].flatMap((index) => linesFor(reports[index] ?? expect.fail()))).toEqual([
      ["ERROR", `${lost}; its tree is saved in ${folder}/discarded-snapshot.100000002, and the leader's data replaces it`],
      ["WARN", expect.stringContaining(` kept as ${folder}/discarded-100000002_*; `)],
      ["ERROR", expect.stringContaining(`${lost}; the former snapshots and logs are kept as ${folder}/replaced-*, `)],
    ])
  })

  it.each([
    ["zeros", 0],
    ["the later sectors of a torn write", 0xff],
  ])("of a routine truncation are only its tail, which continues the rescued history, if %s follow it", async (_, byte) => {
    const tail = [at(1, 3, create("/app/b", 2)), txn(4, 300_000)]
    const { dataDir, database, reports } = await memberWith([...common, ...tail])
    const path = join(folderOf(dataDir), "log.100000001")
    const log = readFileSync(path)
    const sector = (Math.floor(lastUsed(log) / sectorBytes) + 2) * sectorBytes
    writeFileSync(path, Buffer.concat([log], sector + sectorBytes).fill(byte, sector), { flag: "r+" })
    const digest = database.digest()
    await execute(database, trunc({ epoch: 1, counter: 2 }))
    await logAll(database, [laterEpoch], true)
    expect(reports.flatMap(linesFor)).toEqual([["INFO", expect.stringContaining("the removed transactions after 0x100000002 are kept")]])
    expect(namesIn(dataDir, /^replaced/)).toEqual(["replaced-log.100000003"])
    const kept = readFileSync(join(folderOf(dataDir), "replaced-log.100000003"))
    expect(kept.length).toBe(tail.reduce((sum, { payload }) => sum + entryFrameBytes + (payload as Uint8Array).length, headerBytes))

    const to = join(newFolder(), "backup")
    const given = { paths: [dataDir], logPaths: [], to, until: "0x100000002", json: false, html: false }
    expect(await printed((out, err) => runRescue(given, out, err))).toMatchObject({ status: 0 })
    write(to, { "log.100000003": kept })
    expect((await openAsFound(to, { alone: true })).digest()).toBe(digest)
  })

  it("of a routine truncation are found without reading the preallocated part of the log", async () => {
    const { dataDir } = await memberWith(withB)
    const files = new Map(namesIn(dataDir, /^(?:log|snapshot)\./).map((name) => [name, readFileSync(join(folderOf(dataDir), name))]))
    files.set("log.100000001", Buffer.concat([files.get("log.100000001") ?? expect.fail()], 2 ** 20))
    const offsets: number[] = []
    const plan = readWith(planTruncation(oneDirectory(directoryOf(files)), { epoch: 1, counter: 2 }), ({ file, offset }) => {
      offsets.push(offset)
      return (files.get(file.name) ?? expect.fail()).subarray(offset, offset + 4096)
    })
    expect(plan).toMatchObject({ _tag: "Steps", tail: { first: { epoch: 1, counter: 3 } } })
    expect(Math.max(...offsets)).toBeLessThanOrEqual(4096)
  })

  it("of a truncation of committed data are a whole backup, also beside five lost histories", async () => {
    const { dataDir, database } = await memberWith([...withB, laterEpoch])
    const digest = database.digest()
    for (let number = 1; number <= 5; number += 1) write(dataDir, { [`discarded-snapshot.${number}`]: Buffer.of(1) })
    await execute(database, trunc({ epoch: 1, counter: 2 }))
    const backup = newFolder()
    for (const name of namesIn(dataDir, /^replaced/))
      write(backup, { [name.replace("replaced-", "")]: readFileSync(join(folderOf(dataDir), name)) })
    expect((await openAsFound(backup, { alone: true })).digest()).toBe(digest)
  })

  it("include an own snapshot with the name of the received one", async () => {
    const { dataDir, database } = await memberWith([])
    await execute(database, snap(common))
    const own = readFileSync(join(folderOf(dataDir), "snapshot.100000002"))
    await execute(database, snap([at(1, 2, create("/other", 1))]))
    expect(readFileSync(join(folderOf(dataDir), "discarded-100000002_snapshot.100000002"))).toEqual(own)
  })
})

describe("a disk that is full of kept files", () => {
  const fullWith = (losses: number) => {
    const dataDir = newFolder()
    const { files } = nodeSystem
    const open: typeof files.promises.open = (path, flags) =>
      flags === "wx+" && namesIn(dataDir, /^replaced/).length > 0
        ? Promise.reject(Object.assign(new Error("ENOSPC"), { code: "ENOSPC", syscall: "open" }))
        : files.promises.open(path, flags)
    const names = ["replaced-log.1", ...Array.from({ length: losses }, (_, index) => `discarded-snapshot.${index + 1}`)]
    const fill = () => write(dataDir, Object.fromEntries(names.map((name) => [name, Buffer.of(1)])))
    const system = { ...nodeSystem, files: { ...files, promises: { ...files.promises, open } } }
    return { fill, start: () => openAsFound(dataDir, { system, alone: true }), kept: () => namesIn(dataDir, /^(?:replaced|discarded)/) }
  }

  it("loses only the precaution, at the start and for a log", async () => {
    const { fill, start, kept } = fullWith(1)
    fill()
    const database = await start()
    expect(kept()).toEqual(["discarded-snapshot.1"])
    fill()
    await logAll(database, [txn(1)], true)
    expect(kept()).toEqual(["discarded-snapshot.1"])
  })

  it("keeps replaced files that may contain a real loss", async () => {
    const { fill, start, kept } = fullWith(5)
    fill()
    await expect(start()).rejects.toThrow("ENOSPC")
    expect(kept()).toHaveLength(6)
  })
})

describe("a server that is often restarted", () => {
  /** Starts a server for each transaction. */
  const afterStarts = async (count: number, options: Partial<DatabaseOptions>): Promise<string> => {
    const dataDir = newFolder()
    for (let counter = 1; counter <= count; counter += 1) {
      const database = await openAsFound(dataDir, options)
      await logAll(database, [txn(counter)], false)
      await database.close()
    }
    return dataDir
  }

  it("writes a snapshot as soon as its tree is committed, and begins no log for it", async () => {
    const dataDir = await afterStarts(4, { alone: true })
    expect(namesIn(dataDir, /^snapshot/)).toEqual(["snapshot.0"])
    const database = await openAsFound(dataDir, { alone: true })
    database.established()
    await database.written()
    await database.close()
    expect(namesIn(dataDir, /^log/)).toHaveLength(4)
    for (const name of ["snapshot.0", "log.100000001"]) rmSync(join(folderOf(dataDir), name))
    expect((await openAsFound(dataDir, { alone: true })).digest()).toBe(database.digest())
  })

  it("writes none for logs that have reached their size limit", async () => {
    const dataDir = newFolder()
    const database = await openAsFound(dataDir, { alone: true, logSizeLimitBytes: 1 })
    await logAll(
      database,
      Array.from({ length: 12 }, (_, index) => txn(index + 1)),
      true,
    )
    expect(namesIn(dataDir, /^snapshot/)).toEqual(["snapshot.0"])
  })
})

/** The database of a member that has lost files, or whose files are damaged. */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { foldersOf } from "../../../src/server/disk/folders.ts"
import { directoryOf, oneDirectory } from "../../../src/store/storage/directory.ts"
import { recover } from "../../../src/store/storage/recovery.ts"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import type { DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import { newFolder, openAsFound, type Opened, openIn, txn, write } from "./folder.ts"

const pathIn = (dataDir: string, name: string): string => join(dataDir, "version-2", name)

const filesIn = (dataDir: string): ReadonlyMap<string, Buffer> =>
  new Map(readdirSync(pathIn(dataDir, ".")).map((name) => [name, readFileSync(pathIn(dataDir, name))]))

const namesIn = (dataDir: string): readonly string[] => [...filesIn(dataDir).keys()].toSorted()

const append = (counter: number): DiskTask => ({ _tag: "Append", txn: txn(counter) })

const epoch = (number: number): readonly DiskTask[] => [
  { _tag: "WriteAcceptedEpoch", epoch: number },
  { _tag: "WriteCurrentEpoch", epoch: number },
]

/** Executes tasks, one after the other. */
const execute = async (database: Opened, ...tasks: readonly DiskTask[]): Promise<void> => {
  for (const task of tasks) {
    const { length } = database.results.entries
    database.submit(task)
    await database.results.until((results) => results.length > length)
  }
}

const clear = async (database: Opened): Promise<void> => {
  database.submit({ _tag: "ClearLoss" })
  await database.repairs.until((results) => results.length > 0)
}

const asMember = (dataDir: string): Promise<Opened> => openAsFound(dataDir, { repairs: true })

/** The loss that the next start finds. */
const lossIn = async (dataDir: string) => {
  const database = await asMember(dataDir)
  await database.close()
  return database.recovered.loss
}

/** Creates the folder of an intact member in epoch 3, with the transactions 1 and 2 in one log, and 3 and 4 in another. */
const intact = async (): Promise<string> => {
  const dataDir = newFolder()
  for (const tasks of [
    [...epoch(1), append(1), append(2)],
    [append(3), append(4), ...epoch(3)],
  ]) {
    const database = await openIn(dataDir)
    await execute(database, ...tasks)
    await database.close()
  }
  return dataDir
}

const damage = (dataDir: string, name: string): void => {
  const bytes = readFileSync(pathIn(dataDir, name))
  bytes[30] = 0x55
  writeFileSync(pathIn(dataDir, name), bytes)
}

it("an intact member has no loss, and records its newest log and its epochs", async () => {
  const dataDir = await intact()
  expect(await asMember(dataDir)).toMatchObject({ recovered: { loss: undefined }, loss: undefined, notes: [] })
  expect(namesIn(dataDir)).toEqual([
    "acceptedEpoch",
    "currentEpoch",
    "epochs-3-3",
    "log.100000001",
    "log.100000003",
    "newest-log-100000003",
    "snapshot.0",
  ])
})

it("a folder that a server without records has continued to use is intact", async () => {
  const dataDir = await intact()
  renameSync(pathIn(dataDir, "newest-log-100000003"), pathIn(dataDir, "newest-log-100000001"))
  write(dataDir, { acceptedEpoch: "5", currentEpoch: "4" })
  expect(await lossIn(dataDir)).toBeUndefined()
  expect(namesIn(dataDir)).toContain("newest-log-100000003")
})

describe("a possible loss", () => {
  it("is found in a restored backup, without a warning, and at each start until it is cleared", async () => {
    const dataDir = await intact()
    for (const name of namesIn(dataDir)) if (!/^(?:log|snapshot)\./.test(name)) rmSync(pathIn(dataDir, name))
    const database = await asMember(dataDir)
    expect(database).toMatchObject({ recovered: { loss: "possible", lastZxid: txn(4).zxid }, notes: [] })
    await execute(database, ...epoch(4), { _tag: "Truncate", zxid: txn(2).zxid }, append(3))
    await database.close()
    const again = await asMember(dataDir)
    expect(again.recovered).toMatchObject({ loss: "possible", lastZxid: txn(3).zxid })
    await execute(again, ...epoch(4))
    await clear(again)
    await again.close()
    expect((await asMember(dataDir)).recovered).toMatchObject({ loss: undefined, acceptedEpoch: 4, currentEpoch: 4 })
  })

  it.each([
    ["currentEpoch", "x", 'currentEpoch: "x" is not a number'],
    ["currentEpoch", "0", "currentEpoch is 0, but the file epochs-3-3 shows that a higher one was written"],
    ["currentEpoch", "2", "currentEpoch is 2, but the file epochs-3-3 shows that a higher one was written"],
    ["acceptedEpoch", "2", "acceptedEpoch 2 is below currentEpoch 3"],
  ])("is found and reported if %s contains %s", async (name, text, defect) => {
    const dataDir = await intact()
    write(dataDir, { [name]: text })
    expect(await lossIn(dataDir)).toBe("possible")
    const database = await asMember(dataDir)
    expect([database.loss, ...database.notes]).toEqual([expect.stringContaining(defect), expect.stringContaining(defect)])
    await clear(database)
    expect(readFileSync(pathIn(dataDir, `damaged-1-${name}`), "utf8")).toBe(text)
    expect(await lossIn(dataDir)).toBeUndefined()
  })
})

describe("a missing newest log", () => {
  const shortened = async (): Promise<string> => {
    const dataDir = await intact()
    rmSync(pathIn(dataDir, "log.100000003"))
    return dataDir
  }

  it("is a certain loss for a member, which keeps its other data", async () => {
    const dataDir = await shortened()
    expect(await lossIn(dataDir)).toBe("certain")
    const database = await asMember(dataDir)
    expect(database.recovered).toMatchObject({ loss: "certain", lastZxid: txn(2).zxid, acceptedEpoch: 3, currentEpoch: 1 })
    expect(database.notes).toEqual([expect.stringMatching(/log\.100000003: the newest log is missing .* counts for no quorum until/)])
    await clear(database)
    expect(await lossIn(dataDir)).toBeUndefined()
  })

  it("is refused for a former member that starts standalone without any log", async () => {
    const dataDir = await shortened()
    rmSync(pathIn(dataDir, "log.100000001"))
    await expect(openAsFound(dataDir, { alone: true })).rejects.toThrow(/log\.100000003: the newest log is missing .* check dataLogDir/)
  })

  it.each([{ alone: true, repairs: true }, { repairs: false }])("is refused with %j, until its record is deleted", async (options) => {
    const dataDir = await shortened()
    await expect(openAsFound(dataDir, options)).rejects.toThrow(
      /after 0x100000002 can be lost; .* if you have restored a backup on purpose, delete newest-log-100000003 in version-2 of dataDir$/,
    )
    rmSync(pathIn(dataDir, "newest-log-100000003"))
    expect((await openAsFound(dataDir, options)).recovered).toMatchObject({ loss: undefined, lastZxid: txn(2).zxid })
  })
})

describe("damaged files", () => {
  it("stay untouched while no data arrives", async () => {
    const dataDir = await intact()
    damage(dataDir, "log.100000003")
    for (const counter of [1, 2]) write(dataDir, { [`snapshot.10000000${counter}`]: "ZKSN\0\0\0\u0001/" })
    const before = filesIn(dataDir)
    const database = await asMember(dataDir)
    expect(database.recovered).toMatchObject({ loss: "certain", lastZxid: { epoch: 0, counter: 0 }, acceptedEpoch: 0, currentEpoch: 0 })
    expect(database.loss).toContain(`${pathIn(dataDir, "log.100000003")}, offset 16, record 1: the checksum of an entry does not match`)
    expect(database.notes).toEqual([
      `${database.loss}; this server counts for no quorum until a leader has sent it the data, and then keeps its present files as damaged-N-*`,
    ])
    database.takeSnapshot()
    await database.purge(1)
    await execute(database, ...epoch(4))
    await database.close()
    expect(filesIn(dataDir)).toEqual(before)
  })

  it("are moved aside when data arrives, each time under new names", async () => {
    const dataDir = await intact()
    write(dataDir, { "snapshot-100000004.tmp": "part" })
    for (const number of [1, 2]) {
      damage(dataDir, "log.100000001")
      const before = [...filesIn(dataDir)]
      const database = await asMember(dataDir)
      await execute(database, ...epoch(4), append(1))
      await clear(database)
      await database.close()
      expect((await asMember(dataDir)).recovered).toMatchObject({ loss: undefined, lastZxid: txn(1).zxid, acceptedEpoch: 4 })
      const after = filesIn(dataDir)
      for (const [name, bytes] of before) expect(after.get(name.startsWith("damaged-") ? name : `damaged-${number}-${name}`)).toEqual(bytes)
    }
  })
})

describe("a mistake of the operator is no damage:", () => {
  it("a log in the wrong folder", async () => {
    const dataDir = await intact()
    await expect(openAsFound(dataDir, { repairs: true, folders: foldersOf(dataDir, newFolder()) })).rejects.toThrow("move it to version-2")
  })

  it.each([
    ["EACCES", true],
    ["EMFILE", true],
    ["EIO", undefined],
  ])("a log that cannot be read with %s: %s", async (code, isMistake) => {
    const { names, read } = directoryOf(filesIn(await intact()))
    const directory = oneDirectory({ names, read: (name) => (name === "log.100000001" ? { unreadable: code } : read(name)) })
    const found = recover(directory, treeReplica())
    expect(found._tag === "Refused" ? found.isMistake : "it starts").toBe(isMistake)
  })
})

describe("a saved tree", () => {
  const installEmpty: DiskTask = { _tag: "InstallSnapshot", zxid: { epoch: 0, counter: 0 }, content: treeReplica().empty() }

  it("is a snapshot in a new file, which no start uses, and which an installation and a purge leave", async () => {
    const dataDir = await intact()
    const database = await asMember(dataDir)
    const digest = database.digest()
    database.submit({ _tag: "SaveTree", why: "a reason" })
    await execute(database, { _tag: "Truncate", zxid: txn(3).zxid }, append(4))
    database.deliver(txn(4), true)
    database.submit({ _tag: "SaveTree", why: "a reason" })
    await execute(database, installEmpty)
    await database.purge(1)
    const files = ["discarded-snapshot.100000004", "discarded-snapshot.100000004-2"].map((name) => pathIn(dataDir, name))
    expect(await asMember(dataDir)).toMatchObject({ recovered: { lastZxid: { epoch: 0, counter: 0 } }, notes: [] })
    for (const file of files) {
      const restored = newFolder()
      write(restored, { "snapshot.100000004": readFileSync(file) })
      expect((await openAsFound(restored, { alone: true })).digest()).toBe(digest)
    }
  })

  it("must be complete before a later task discards data", async () => {
    const dataDir = await intact()
    const database = await asMember(dataDir)
    // A folder of this name makes the creation of the file fail.
    mkdirSync(pathIn(dataDir, "discarded-snapshot.100000004.tmp"))
    database.submit({ _tag: "SaveTree", why: "a reason" })
    await expect(execute(database, { _tag: "Truncate", zxid: txn(1).zxid })).rejects.toThrow("discarded-snapshot")
    expect((await asMember(dataDir)).recovered.lastZxid).toEqual(txn(4).zxid)
  })
})

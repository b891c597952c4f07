/** Opens databases in folders that are removed after the test. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach } from "vitest"
import type { Zxid } from "../../../src/base/zxid.ts"
import type { RepairResult } from "../../../src/protocol/server/state.ts"
import type { DiskResult } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { type Database, type DatabaseOptions, openDatabase } from "../../../src/server/disk/database.ts"
import { foldersOf } from "../../../src/server/disk/folders.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { digestOf } from "../../../src/store/tree/apply.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { type Journal, journal } from "../election-port/journal.ts"

const cleanUps: (() => Promise<void> | void)[] = []
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp()
})

/** Creates a dataDir. */
export const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-disk-"))
  cleanUps.push(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** Writes files into version-2 of a dataDir. */
export const write = (dataDir: string, files: Readonly<Record<string, string | Uint8Array>>): void => {
  mkdirSync(join(dataDir, "version-2"), { recursive: true })
  for (const [name, content] of Object.entries(files)) writeFileSync(join(dataDir, "version-2", name), content)
}

/** A transaction that creates this znode. The parent's cversion is the counter of the zxid. */
export const createOf = (zxid: Zxid, path: string, data = new Uint8Array()): Txn => ({
  zxid,
  payload: encodeTxn({
    header: { clientId: 0n, cxid: 0, zxid, time: 0n },
    txn: { _tag: "create", path, data, acl: openAcl, ephemeral: false, parentCVersion: zxid.counter },
    digest: null,
    rest: new Uint8Array(),
  }),
})

/** The nth transaction of epoch 1. */
export const txn = (counter: number, bytes = 0): Txn => createOf({ epoch: 1, counter }, `/n${counter}`, new Uint8Array(bytes))

/** A database with its recorded results. */
export type Opened = Database & {
  readonly results: Journal<DiskResult>
  readonly repairs: Journal<RepairResult>
  readonly failures: readonly string[]
  readonly snapshots: readonly string[]
  /** Waits until the database has written a snapshot. */
  readonly written: () => Promise<void>
  readonly digest: () => bigint
}

/** Opens the database of a dataDir, and closes it after the test. A loss remains. */
export const openAsFound = async (dataDir: string, options: Partial<DatabaseOptions> = {}): Promise<Opened> => {
  const results = journal<DiskResult>()
  const repairs = journal<RepairResult>()
  const failures: string[] = []
  const snapshots = journal<string>()
  const database = await openDatabase({
    system: nodeSystem,
    folders: foldersOf(dataDir, dataDir),
    windowSize: 500,
    logSettings: { preallocBytes: 0, marks: true },
    done: results.add,
    repaired: repairs.add,
    failed: (reason) => {
      failures.push(reason)
      snapshots.fail(new Error(reason))
      results.fail(new Error(reason))
      repairs.fail(new Error(reason))
    },
    snapshotTaken: snapshots.add,
    ...options,
  })
  cleanUps.push(database.close)
  return {
    ...database,
    results,
    repairs,
    failures,
    snapshots: snapshots.entries,
    written: () => snapshots.until((taken) => taken.length > 0),
    digest: () => digestOf(database.state().tree),
  }
}

/** Opens the database of a dataDir, and clears a loss, as a new member does before its first promise. */
export const openIn = async (dataDir: string, options: Partial<DatabaseOptions> = {}): Promise<Opened> => {
  const database = await openAsFound(dataDir, options)
  if (database.recovered.loss === undefined) return database
  database.submit({ _tag: "ClearLoss" })
  await database.repairs.until((results) => results.length === 1)
  return { ...database, recovered: { ...database.recovered, loss: undefined } }
}

/** The counter of the last durable transaction. */
export const lastLogged = (results: readonly DiskResult[]): number =>
  Math.max(0, ...results.map((done) => (done._tag === "Logged" ? (done.zxids.at(-1)?.counter ?? 0) : 0)))

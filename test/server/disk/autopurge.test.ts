/** Removing old snapshots and logs while a server runs. */
import { readdirSync, rmSync, symlinkSync, truncateSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { describe, expect, it } from "@effect/vitest"
import { openAutopurge } from "../../../src/server/disk/autopurge.ts"
import { foldersOf } from "../../../src/server/disk/folders.ts"
import { purgeFolders } from "../../../src/server/disk/purging.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { journal } from "../election-port/journal.ts"
import { newFolder, type Opened, openIn, txn, write } from "./folder.ts"

const filesIn = (folder: string): readonly string[] =>
  readdirSync(join(folder, "version-2"))
    .filter((name) => /^(log|snapshot)\./.test(name))
    .toSorted()

/** A database that has written `count` snapshots, one after every ten transactions. */
const withSnapshots = async (folder: string, count: number): Promise<Opened> => {
  const taken = journal<string>()
  const database = await openIn(folder, { snapshotInterval: () => ({ txns: 10, bytes: Infinity }), snapshotTaken: taken.add })
  database.submit({ _tag: "WriteAcceptedEpoch", epoch: 1 })
  for (let round = 0; round < count; round += 1) {
    for (let counter = 10 * round + 1; counter <= 10 * round + 10; counter += 1) {
      database.submit({ _tag: "Append", txn: txn(counter) })
      database.deliver(txn(counter), true)
    }
    await taken.until((names) => names.length === round + 1)
    // The next snapshot can begin in the next turn of the event loop.
    await new Promise<void>((resolve) => void setImmediate(resolve))
  }
  return database
}

describe("a purge", () => {
  it("keeps the newest snapshots and the logs after them, with which the server can restart", async () => {
    const folder = newFolder()
    const database = await withSnapshots(folder, 5)
    const before = filesIn(folder)
    const removed = await database.purge(3)
    expect(removed.toSorted()).toEqual(["log.100000001", "log.10000000b", "snapshot.0", "snapshot.10000000a", "snapshot.100000014"])
    expect(filesIn(folder)).toEqual(before.filter((name) => !removed.includes(name)))
    expect(await database.purge(3)).toEqual([])
    database.submit({ _tag: "Append", txn: txn(51) })
    database.deliver(txn(51), true)
    const digest = database.digest()
    await database.close()
    const again = await openIn(folder)
    expect([again.notes, again.recovered.lastZxid.counter, again.digest()]).toEqual([[], 51, digest])
  })

  it("does not count an incomplete snapshot", async () => {
    const folder = newFolder()
    const database = await withSnapshots(folder, 3)
    await database.close()
    truncateSync(join(folder, "version-2", "snapshot.10000001e"), 100)
    expect(await purgeFolders(foldersOf(folder, folder), 3, nodeSystem)).toEqual([])
    expect(await purgeFolders(foldersOf(folder, folder), 2, nodeSystem)).toEqual(["snapshot.0"])
  })

  it.each(["gz", "snappy"])("counts a snapshot that is compressed with %s, unless it is empty", async (compression) => {
    const folder = newFolder()
    const database = await withSnapshots(folder, 1)
    await database.close()
    const name = `snapshot.10000000b.${compression}`
    write(folder, { [name]: "" })
    expect(await purgeFolders(foldersOf(folder, folder), 2, nodeSystem)).toEqual([])
    write(folder, { [name]: "compressed data" })
    expect(await purgeFolders(foldersOf(folder, folder), 2, nodeSystem)).toEqual(["snapshot.0"])
  })
})

it("a purge also removes an old snapshot that cannot be read", async () => {
  const folder = newFolder()
  const database = await withSnapshots(folder, 2)
  await database.close()
  const unreadable = join(folder, "version-2", "snapshot.0")
  rmSync(unreadable)
  symlinkSync(join(folder, "nowhere"), unreadable)
  expect(await purgeFolders(foldersOf(folder, folder), 2, nodeSystem)).toContain("snapshot.0")
})

describe("autopurge", () => {
  it.live("purges at the start and at the configured interval, and continues after an error", () =>
    Effect.gen(function* () {
      const lines = journal<string>()
      const purges = journal<number>()
      const purge = async (retained: number): Promise<readonly string[]> => {
        purges.add(retained)
        if (purges.entries.length === 2) throw new Error("EACCES: permission denied")
        return purges.entries.length === 1 ? ["log.1", "snapshot.0"] : []
      }
      yield* Effect.scoped(
        Effect.andThen(
          openAutopurge({ retained: 4, intervalMs: 1 }, { purge }, (level, text) => lines.add(`${level} ${text}`)).pipe(
            Effect.provide(nodeLayer),
          ),
          Effect.promise(() => purges.until((entries) => entries.length === 4)),
        ),
      )
      expect(purges.entries).toEqual([4, 4, 4, 4])
      expect(lines.entries).toEqual([
        "INFO purged log.1, snapshot.0",
        "WARN old snapshots and logs cannot be purged: EACCES: permission denied",
      ])
    }),
  )

  it.live("does nothing with an interval of 0", () =>
    Effect.gen(function* () {
      const purge = (): Promise<readonly string[]> => expect.fail("unexpected purge")
      yield* Effect.scoped(openAutopurge({ retained: 3, intervalMs: 0 }, { purge }, () => undefined).pipe(Effect.provide(nodeLayer)))
    }),
  )
})

import fs, { readdirSync, readFileSync } from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { join } from "node:path"
import fc from "fast-check"
import { afterEach, describe, expect, it, vi } from "vitest"
import { connect } from "../../../src/client/index.ts"
import { type SyncThread, syncThreadChoice } from "../../../src/runtime/disk/sync-thread.ts"
import { ensemble } from "../server/running.ts"
import { lastLogged, newFolder, openIn, txn } from "./folder.ts"

type Flush = { tookMs?: number; txns?: number; bytes?: number; requests?: number | "leader"; afterMs?: number }

/** Returns a function that makes flushes, and returns their threads. */
const server = () => {
  const choice = syncThreadChoice()
  let [nowMs, all] = [0, 0]
  return (count: number, { tookMs = 0.3, txns = 1, bytes = 200, requests = 1, afterMs = 0.5 }: Flush = {}): readonly SyncThread[] =>
    Array.from({ length: count }, () => {
      nowMs += afterMs
      all += requests === "leader" ? 1 : requests
      const thread = choice.choose(txns, bytes, requests === "leader" ? undefined : all, nowMs)
      choice.flushed(tookMs)
      return thread
    })
}

const withQuickDisk = () => {
  const flush = server()
  flush(100)
  return flush
}

describe("the thread that syncs the log", () => {
  it("is a worker until the disk has been quick for a while", () => {
    const threads = server()(100)
    expect(threads.indexOf("main")).toBe(58)
    expect(threads.lastIndexOf("worker")).toBe(57)
    expect(server()(1000, { tookMs: 1.1 })).not.toContain("main")
  })

  it.each<[string, Flush]>([
    ["several transactions", { txns: 2 }],
    ["a large transaction", { bytes: 5000 }],
    ["a server with many reads", { requests: 20 }],
    ["a leader", { requests: "leader" }],
  ])("is a worker for %s", (_, other) => {
    expect(withQuickDisk()(10, other)).not.toContain("main")
  })

  it("is the main thread for rare writes between rare reads, and after a load of large flushes", () => {
    const flush = withQuickDisk()
    expect(flush(1, { requests: 500, afterMs: 1000 })).toEqual(["main"])
    flush(1000, { txns: 100, tookMs: 20 })
    expect(flush(1)).toEqual(["main"])
  })

  it("blocks the server for at most 1 ms per flush, apart from one stall", () => {
    const times = fc.array(fc.tuple(fc.integer({ min: 1, max: 300 }), fc.constantFrom<number>(0.1, 0.9, 3, 50, 2000)), { maxLength: 30 })
    fc.assert(
      fc.property(times, (phases) => {
        const flush = withQuickDisk()
        const blocked = phases.flatMap(([count, tookMs]) => flush(count, { tookMs }).map((thread) => (thread === "main" ? tookMs : 0)))
        expect(blocked.reduce((sum, ms) => sum + ms, 0)).toBeLessThanOrEqual(blocked.length + 20 + Math.max(0, ...blocked))
      }),
    )
  })
})

describe("a database that syncs in the main thread", () => {
  afterEach(() => {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
  })

  /** Makes the disk quick whatever the machine does, and returns the syncs of the main thread. */
  const quickDisk = () => {
    vi.spyOn(performance, "now").mockReturnValue(0)
    const syncs = vi.spyOn(fs, "fdatasyncSync")
    syncBuiltinESMExports()
    return syncs
  }

  const logAll = async (requests: () => number | undefined) => {
    const folder = newFolder()
    const database = await openIn(folder, { requests })
    for (let counter = 1; counter <= 60; counter += 1) {
      database.submit({ _tag: "Append", txn: txn(counter, counter) })
      await database.results.until((results) => lastLogged(results) === counter)
    }
    const logs = readdirSync(join(folder, "version-2")).filter((name) => name.startsWith("log."))
    return { database, logs: logs.map((name) => readFileSync(join(folder, "version-2", name))) }
  }

  it("has the same log and the same results as one with worker threads", async () => {
    const syncs = quickDisk()
    const simple = await logAll(() => undefined)
    expect(syncs).not.toHaveBeenCalled()
    const direct = await logAll(() => 0)
    expect(syncs).toHaveBeenCalledTimes(19)
    expect(direct.logs).toEqual(simple.logs)
    expect(direct.database.results.entries).toEqual(simple.database.results.entries)
  })

  it("uses a worker while it writes a snapshot", async () => {
    const syncs = quickDisk()
    const { database } = await logAll(() => 0)
    syncs.mockClear()
    database.takeSnapshot()
    database.submit({ _tag: "Append", txn: txn(61) })
    await database.results.until((results) => lastLogged(results) === 61)
    expect(syncs).not.toHaveBeenCalled()
  })

  it("is that of a follower, and never that of a leader", async () => {
    const syncing = new Set<number>()
    quickDisk().mockImplementation((descriptor) => void syncing.add(fs.fstatSync(descriptor).ino))
    const servers = await ensemble({ participants: [1, 2, 3], hasClientPorts: true })
    for (const id of [3, 2, 1]) await servers.start(id)
    await servers.untilAgreed()
    const [leader] = [...servers.running].find(([, one]) => one.state().zab.role === "LEADING") ?? expect.fail("no leader")
    await using client = await connect(`127.0.0.1:${servers.configs.get(leader)?.settings.service.clientPort.plain?.port}`)
    for (let count = 0; count < 100 || syncing.size < 2; count += 1) await client.setData("/", "x")
    const blocked = [...servers.configs].filter(([, { settings }]) => {
      const folder = join(settings.dataDir, "version-2")
      return readdirSync(folder).some((name) => syncing.has(fs.statSync(join(folder, name)).ino))
    })
    expect(blocked.map(([id]) => id)).toEqual([1, 2, 3].filter((id) => id !== leader))
  })

  it("fails without a result if the sync fails", async () => {
    const syncs = quickDisk()
    const { database } = await logAll(() => 0)
    syncs.mockImplementation(() => {
      throw new Error("EIO: i/o error, fdatasync")
    })
    database.submit({ _tag: "Append", txn: txn(61) })
    await expect(database.results.until((results) => lastLogged(results) === 61)).rejects.toThrow("EIO")
    expect(lastLogged(database.results.entries)).toBe(60)
  })
})

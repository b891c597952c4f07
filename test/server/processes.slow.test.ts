/** Short rounds of the campaign with real processes and faults, and tests that show that it detects a loss. */
import { spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { playRound } from "../../properties/rounds/round.ts"
import { lastTree } from "../../properties/rounds/disks.ts"
import { flushedUpTo, losePower } from "../../properties/campaigns/processes/real/power-loss.ts"
import { Random } from "../../src/base/random.ts"
import { lastLogged, newFolder, openIn, txn } from "./disk/folder.ts"
import { expectCorrect, short } from "./short-rounds.ts"
import { textOf } from "../../properties/engine/violation.ts"

// The length is given in cycles, not in seconds, because processes start slowly on a busy machine.
describe("server processes under faults", () => {
  it("lose no acknowledged write (three servers and an observer, random faults)", async () => {
    const seed = 20_260_301
    expectCorrect(await playRound({ ...short, participants: 3, observers: 1, cyclesMin: 1, seed }), seed)
  })
})

describe("lastTree", () => {
  /** Creates a data directory with this number of transactions. */
  const history = async (count: number): Promise<string> => {
    const folder = newFolder()
    const database = await openIn(folder)
    database.submit({ _tag: "WriteAcceptedEpoch", epoch: 1 })
    for (let counter = 1; counter <= count; counter += 1) database.submit({ _tag: "Append", txn: txn(counter) })
    await database.results.until((results) => lastLogged(results) === count)
    await database.close()
    return join(folder, "version-2")
  }

  it("reports different trees, and a server that cannot start with its files", async () => {
    const members = [
      { id: 1, folder: await history(2) },
      { id: 2, folder: await history(3) },
      { id: 3, folder: await history(1) },
    ]
    writeFileSync(join(members[2]?.folder ?? "", "log.100000001"), "none")
    const { last, wrong } = lastTree(members)
    expect(last?.zxid).toBe(2 ** 32 + 2)
    expect(wrong.map(textOf)).toEqual([
      expect.stringMatching(
        /^EqualZxidEqualTree: the trees of servers 1 and 2 differ: zxid 0x100000002 with digest -?\d+, zxid 0x100000003 with digest -?\d+: \/n3$/,
      ),
      expect.stringMatching(
        /^Restartable: server 3 does not start with its files: log\.100000001, offset 0, record 1: the file begins with 0x6e6f6e65/,
      ),
    ])
    expect(lastTree(members.slice(0, 1)).wrong).toEqual([])
  })
})

describe("the recorder of flushes", () => {
  const pathOf = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url))

  /** Runs these steps in a child process, and returns the offset up to which the log is flushed. */
  const flushedBy = (folder: string, steps: string): number => {
    const script = `
      import { diskOver } from "${pathOf("src/server/disk/file-steps.ts")}"
      import { nodeSystem } from "${pathOf("src/server/system/system.ts")}"
      import { create, datasync, inLog, truncateTo, writeAt } from "${pathOf("src/store/storage/file-step.ts")}"
      import { seal } from "${pathOf("src/store/storage/log-writer.ts")}"
      const log = inLog("log.1")
      const bytes = (count) => new Uint8Array(count).fill(7)
      const disk = diskOver({ data: "${folder}", log: "${folder}" }, nodeSystem)
      await disk.run([${steps}])
      await disk.close()`
    const journal = join(folder, "flushed")
    const recorder = pathOf("properties/campaigns/processes/real/sync-recorder.ts")
    const { stderr } = spawnSync(process.execPath, [`--import=${recorder}`, "--input-type=module", "-e", script], {
      env: { ...process.env, ZOOCHECK_SYNC_JOURNAL: journal },
      encoding: "utf8",
    })
    expect(stderr).toBe("")
    return flushedUpTo(journal, "log.1")
  }

  it("records the flushed length of a log for all kinds of writes", () => {
    const folder = newFolder()
    const begins = "create(log), writeAt(log, 0, bytes(16)), datasync(log)"
    expect(flushedBy(folder, `${begins}, writeAt(log, 16, bytes(84)), writeAt(log, 65_535, new Uint8Array(1)), datasync(log)`)).toBe(100)
    expect(flushedBy(folder, "writeAt(log, 100, bytes(300_000)), datasync(log), writeAt(log, 300_100, bytes(50))")).toBe(300_100)
    expect(flushedBy(folder, "truncateTo(log, 100), datasync(log), writeAt(log, 100, bytes(1000))")).toBe(100)
    expect(flushedBy(folder, `${begins}, writeAt(log, 16, bytes(10))`)).toBe(16)
  })

  it("records that the first flush after a start includes what a killed server had written", () => {
    const folder = newFolder()
    expect(flushedBy(folder, "create(log), writeAt(log, 0, bytes(16)), datasync(log), writeAt(log, 16, bytes(84))")).toBe(16)
    // At its start, a server only marks the flushed length in the previous log.
    expect(flushedBy(folder, "...seal(log, 100)")).toBe(100)
  })
})

describe("losePower", () => {
  let folder = ""
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "zoocheck-power-"))
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it("destroys only bytes that were not flushed", async () => {
    const source = await openIn(folder)
    source.submit({ _tag: "WriteAcceptedEpoch", epoch: 1 })
    for (let counter = 1; counter <= 40; counter += 1) source.submit({ _tag: "Append", txn: txn(counter, 100) })
    await source.results.until((results) => lastLogged(results) === 40)
    await source.close()
    const place = join(folder, "version-2")
    const bytes = readFileSync(join(place, "log.100000001"))
    const journal = join(folder, "flushed")
    const flushed = 2000
    writeFileSync(journal, `log.100000001 16\nlog.100000001 ${flushed}\nlog.200000001 9000\n`)
    for (let seed = 0; seed < 30; seed += 1) {
      const copy = join(folder, `copy-${seed}`)
      mkdirSync(copy)
      writeFileSync(join(copy, "log.100000001"), bytes)
      expect(losePower(new Random(seed), copy, journal)).toBe(bytes.length - flushed)
      const left = readFileSync(join(copy, "log.100000001"))
      expect(left.subarray(0, flushed).equals(bytes.subarray(0, flushed))).toBe(true)
      expect(left.equals(bytes)).toBe(false)
    }
    writeFileSync(journal, `log.100000001 ${bytes.length}\n`)
    expect(losePower(new Random(1), place, journal)).toBe(0)
  })
})

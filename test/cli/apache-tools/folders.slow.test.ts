/** Removes old files, and creates the data directories of new servers. */
import { spawn } from "node:child_process"
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  closeSync,
} from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { takeFolder } from "../../../src/server/disk/folder-owner.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { runWith } from "./running.ts"
import { needs } from "../../needs.ts"

const golden = fileURLToPath(new URL("../../golden/standalone-data/version-2", import.meta.url))

let folder = ""
let environment: { readonly ZOOCFGDIR: string }
beforeEach(() => {
  vi.stubEnv("TZ", "UTC")
  folder = mkdtempSync(join(tmpdir(), "zoocheck-tools-"))
  environment = { ZOOCFGDIR: folder }
})
afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

/** Writes zoo.cfg with these lines. Its other lines would stop a server. */
const configure = (...lines: readonly string[]): void =>
  writeFileSync(join(folder, "zoo.cfg"), ["# dataDir=/none", "tickTime=soon", ...lines, ""].join("\n"))

const namesIn = (path: string): readonly string[] => readdirSync(join(folder, path)).toSorted()

describe("zkCleanup.sh", () => {
  const clean = (...args: readonly string[]) => runWith("zkCleanup.sh", args, { environment })

  it("removes old snapshots, and the logs that only they need", async () => {
    cpSync(golden, join(folder, "data/version-2"), { recursive: true })
    configure(`dataDir=${folder}/data`)
    const { code, out, err } = await clean("-n", "3")
    expect([code, err]).toEqual([0, ""])
    const removed = out.split("\n").filter((line) => line !== "")
    expect(removed.map((line) => line.replace(/^Removing file: \w{3} \d+, \d{4}, \d+:\d\d:\d\d [AP]M\t/, ""))).toEqual([
      `${folder}/data/version-2/snapshot.0`,
    ])
    expect(namesIn("data/version-2")).toEqual(["log.1", "log.26", "log.49", "log.68", "snapshot.24", "snapshot.47", "snapshot.66"])
    expect(await clean("-n", "3")).toEqual({ code: 0, out: "", err: "" })
  })

  it("uses separate folders, and refuses files that are in the wrong one", async () => {
    mkdirSync(join(folder, "data/version-2"), { recursive: true })
    mkdirSync(join(folder, "logs"))
    configure(`dataDir=${folder}/data`, `dataLogDir=${folder}/logs`)
    expect(await clean("-n", "5")).toEqual({ code: 0, out: "", err: "" })
    cpSync(join(golden, "log.1"), join(folder, "data/version-2/log.1"))
    expect(await clean("-n", "5")).toMatchObject({ code: 1, err: expect.stringContaining("a transaction log is in dataDir") as unknown })
  })

  it("removes an old snapshot that cannot be read", async () => {
    cpSync(golden, join(folder, "data/version-2"), { recursive: true })
    rmSync(join(folder, "data/version-2/snapshot.0"))
    symlinkSync(join(folder, "gone"), join(folder, "data/version-2/snapshot.0"))
    configure(`dataDir=${folder}/data`)
    expect(await clean("-n", "3")).toEqual({ code: 0, out: expect.stringMatching(/^Removing file: .*snapshot\.0\n$/) as unknown, err: "" })
    expect(readdirSync(join(folder, "data/version-2"))).not.toContain("snapshot.0")
  })

  it("fails without a configuration, a folder or a valid number", async () => {
    expect(await clean("-n", "3")).toEqual({ code: 1, out: "", err: `${folder}/zoo.cfg: there is no such file\n` })
    configure("dataDir=/absent/data")
    expect(await clean("-n", "3")).toEqual({ code: 1, out: "", err: "/absent/data: there is no such folder\n" })
    for (const args of [[], ["-n"], ["-n", "2"], ["-n", "all"], ["3"]]) {
      const { code, out } = await clean(...args)
      expect([code, out]).toEqual([1, expect.stringMatching(/^usage: /)])
    }
  })
})

describe("zkServer-initialize.sh", () => {
  const initialize = (...args: readonly string[]) => runWith("zkServer-initialize.sh", args, { environment })

  it("creates the folders of a new server", async () => {
    configure(`dataDir=${folder}/data`, `dataLogDir=${folder}/logs`)
    expect(await initialize("--myid=5")).toEqual({ code: 0, out: "Using myid of 5\n", err: "" })
    expect([namesIn("data"), namesIn("logs"), namesIn("data/version-2")]).toEqual([["initialize", "myid", "version-2"], ["version-2"], []])
    expect(readFileSync(join(folder, "data/myid"), "utf8")).toBe("5\n")
  })

  it("keeps existing data unless it is forced", async () => {
    cpSync(golden, join(folder, "data/version-2"), { recursive: true })
    writeFileSync(join(folder, "data/myid"), "3\n")
    configure(`dataDir=${folder}/data`)
    const { code, out } = await initialize("--configfile", join(folder, "zoo.cfg"))
    expect([code, out]).toEqual([1, expect.stringContaining(`already exists at ${folder}/data;`)])
    expect(namesIn("data/version-2").length).toBeGreaterThan(5)
    const forced = await initialize("--force")
    expect([forced.code, forced.out]).toEqual([0, expect.stringMatching(/^deleted the data in \S+\nNo myid provided: .*; the id was 3\n$/)])
    expect([namesIn("data"), namesIn("data/version-2")]).toEqual([["initialize", "version-2"], []])
  })

  it("deletes nothing if the new id is invalid", async () => {
    cpSync(golden, join(folder, "data/version-2"), { recursive: true })
    writeFileSync(join(folder, "data/myid"), "3\n")
    configure(`dataDir=${folder}/data`)
    for (const id of ["x", "0", "--force"])
      expect(await initialize("--force", "--myid", id)).toMatchObject({
        code: 1,
        out: expect.stringMatching(/^--myid: .*\nusage: /) as unknown,
      })
    expect(namesIn("data/version-2").length).toBeGreaterThan(5)
    expect(readFileSync(join(folder, "data/myid"), "utf8")).toBe("3\n")
  })

  /** The names of snapshots and logs. */
  const dataNames = (): readonly string[] => namesIn("data/version-2").filter((name) => /^(?:log|snapshot)\./.test(name))
  const copyData = (): readonly string[] => {
    cpSync(golden, join(folder, "data/version-2"), { recursive: true })
    configure(`dataDir=${folder}/data`)
    return dataNames()
  }
  const refused = async (): Promise<void> => {
    const { code, err } = await initialize("--force")
    expect([code, err]).toEqual([1, expect.stringMatching(/ uses this folder; stop that server first\n$/)])
  }

  it("deletes nothing while a server uses the folder", async () => {
    const names = copyData()
    const own = takeFolder(join(folder, "data/version-2"), { renewed: () => undefined, lost: () => undefined }, nodeSystem)
    await refused()
    if (own._tag === "Owned") own.release()
    expect(dataNames()).toEqual(names)
  })

  // Apache's servers have no lock, but an open log.
  it("deletes nothing while a process has a log open", needs("procfs", existsSync("/proc/self/fd")), async () => {
    const names = copyData()
    const log = openSync(join(folder, "data/version-2/log.68"), "a")
    const child = spawn("sleep", ["60"], { stdio: ["ignore", log, "ignore"] })
    closeSync(log)
    try {
      await refused()
    } finally {
      child.kill("SIGKILL")
      await new Promise((resolve) => void child.once("close", resolve))
    }
    expect(dataNames()).toEqual(names)
    expect((await initialize("--force")).code).toBe(0)
  })

  it("fails for wrong arguments and configurations", async () => {
    for (const args of [["--help"], ["-h"], ["--myid"], ["--forced"], ["data"]]) expect((await initialize(...args)).code).toBe(1)
    configure("clientPort=2181")
    expect(await initialize()).toEqual({ code: 1, out: "", err: `${folder}/zoo.cfg: has no dataDir\n` })
    expect(existsSync(join(folder, "version-2"))).toBe(false)
  })
})

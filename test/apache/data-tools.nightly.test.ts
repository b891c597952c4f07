/** Runs the data tools of Apache ZooKeeper and of zoocheck on the same files. Their output, exit codes and new files are equal. */
import { spawnSync } from "node:child_process"
import { cpSync, mkdirSync, readdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { fileURLToPath } from "node:url"
import { beforeEach, describe, expect, it, type TestContext, vi } from "vitest"
import { runWith } from "../cli/apache-tools/running.ts"
import { apacheFor, newFolder } from "./servers.ts"
import { skipWithout } from "../needs.ts"

const golden = fileURLToPath(new URL("../golden", import.meta.url))
const standalone = join(golden, "standalone-data/version-2")
const compressed = join(golden, "compressed-snapshots")

/** A zone with summer time, whose names `Intl` does not have. */
const timeZone = "Europe/Berlin"

beforeEach(() => {
  vi.stubEnv("TZ", timeZone)
  return () => void vi.unstubAllEnvs()
})

type Outcome = { readonly code: number | null; readonly out: string }

/** The classes behind Apache's scripts. */
const classes = {
  "zkCleanup.sh": "PurgeTxnLog",
  "zkSnapShotToolkit.sh": "SnapshotFormatter",
  "zkSnapshotComparer.sh": "SnapshotComparer",
  "zkSnapshotRecursiveSummaryToolkit.sh": "SnapshotRecursiveSummary",
  "zkTxnLogToolkit.sh": "persistence.TxnLogToolkit",
} as const

const runApache = (context: TestContext, tool: keyof typeof classes, args: readonly string[], input: readonly string[] = []): Outcome => {
  const { java, classPath } = apacheFor(context)
  const flags = ["-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"]
  const { status, stdout, stderr } = spawnSync(
    java,
    [...flags, "-cp", classPath, `org.apache.zookeeper.server.${classes[tool]}`, ...args],
    {
      input: input.map((line) => `${line}\n`).join(""),
      env: { ...process.env, TZ: timeZone, LC_ALL: "C.UTF-8" },
      maxBuffer: 2 ** 28,
      encoding: "utf8",
    },
  )
  if (stderr.includes("ClassNotFoundException")) return skipWithout(context, "apacheTool")
  // Version 3.8 writes the name of this type in another way.
  return { code: status, out: stdout.replaceAll("createTtl", "createTTL") }
}

const runOwn = async (tool: keyof typeof classes, args: readonly string[], input: readonly string[] = []): Promise<Outcome> => {
  const { code, out } = await runWith(tool, args, { input })
  return { code, out }
}

/** Expects equal output and exit codes from both tools. Returns the output. */
const expectSame = async (
  context: TestContext,
  tool: keyof typeof classes,
  args: readonly string[],
  { input = [], without = /^$/g }: { readonly input?: readonly string[]; readonly without?: RegExp } = {},
): Promise<string> => {
  const apache = runApache(context, tool, args, input)
  const own = await runOwn(tool, args, input)
  const comparable = ({ code, out }: Outcome): Outcome => ({ code, out: out.replaceAll(without, "") })
  expect(comparable(own)).toEqual(comparable(apache))
  return own.out
}

/** Copies a file into a new folder, and changes it. */
const changed = (file: string, change: (bytes: Buffer) => void): string => {
  const copy = join(newFolder(), basename(file))
  const bytes = readFileSync(file)
  change(bytes)
  writeFileSync(copy, bytes)
  return copy
}

/** Flips a bit in the first of these texts. */
const flip =
  (text: string) =>
  (bytes: Buffer): void => {
    const at = bytes.indexOf(text)
    expect(at).toBeGreaterThan(0)
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at)
  }

describe("zkTxnLogToolkit.sh", () => {
  const logs = [
    join(standalone, "log.1"),
    join(standalone, "log.26"),
    join(standalone, "log.49"),
    join(golden, "ensemble-data/reconfig-node2/version-2/log.100000001"),
    // A truncated log, which ends with its last entry.
    join(golden, "ensemble-data/stage-B/node3/version-2/log.100000001"),
  ]
  for (const log of logs)
    it(`prints every transaction of ${log.slice(golden.length)}`, async (context) => {
      expect(await expectSame(context, "zkTxnLogToolkit.sh", [log])).toMatch(/EOF reached after \d\d+ txns/)
    })

  it("marks wrong checksums", async (context) => {
    const log = changed(join(standalone, "log.1"), flip("root of app"))
    expect(await expectSame(context, "zkTxnLogToolkit.sh", [log])).toContain("CRC ERROR - ")
  })

  it("ends at an incomplete entry, and fails at one without its end", async (context) => {
    const torn = changed(join(golden, "ensemble-data/stage-B/node3/version-2/log.100000001"), () => undefined)
    truncateSync(torn, readFileSync(torn).length - 20)
    await expectSame(context, "zkTxnLogToolkit.sh", [torn])
    const open = changed(
      join(golden, "ensemble-data/stage-B/node3/version-2/log.100000001"),
      (bytes) => void bytes.writeUInt8(0, bytes.length - 1),
    )
    expect(runApache(context, "zkTxnLogToolkit.sh", [open]).code).toBe(1)
    await expectSame(context, "zkTxnLogToolkit.sh", [open])
  })

  const repairs = [
    { flags: ["-rvy"], input: [] },
    { flags: ["--recover"], input: ["maybe", "Yes", "no"] },
    { flags: ["-r", "-y"], input: [] },
    { flags: ["-r", "-v"], input: ["n n"] },
  ]
  for (const { flags, input } of repairs)
    it(`repairs checksums with ${flags.join(" ")} and the answers ${JSON.stringify(input)}`, async (context) => {
      const damage = (bytes: Buffer): void => {
        flip("root of app")(bytes)
        flip("big")(bytes)
      }
      const log = changed(join(standalone, "log.1"), damage)
      const apache = runApache(context, "zkTxnLogToolkit.sh", [...flags, log], input)
      const theirs = readFileSync(`${log}.fixed`)
      // Neither tool overwrites an existing file.
      expect(runApache(context, "zkTxnLogToolkit.sh", [...flags, log], input).code).toBe(1)
      expect((await runOwn("zkTxnLogToolkit.sh", [...flags, log], input)).code).toBe(1)
      const other = changed(log, () => undefined)
      const own = await runOwn("zkTxnLogToolkit.sh", [...flags, other], input)
      expect({ ...own, out: own.out.replaceAll(other, log) }).toEqual(apache)
      expect(readFileSync(`${other}.fixed`).equals(theirs)).toBe(true)
    })

  for (const zxid of ["0x10", "0x99", "16", "1", "0x25"])
    it(`chops a log at ${zxid}`, async (context) => {
      const log = changed(join(standalone, "log.1"), () => undefined)
      const args = ["-c", "-z", zxid, log]
      const apache = runApache(context, "zkTxnLogToolkit.sh", args)
      const target = `${log}.chopped${Number(zxid)}`
      const theirs = readFileSync(target)
      const other = changed(log, () => undefined)
      expect(await runOwn("zkTxnLogToolkit.sh", [...args.slice(0, -1), other])).toEqual(apache)
      const names = readdirSync(join(other, ".."))
      // Apache's tool leaves a useless copy if the log does not contain the zxid.
      if (zxid === "0x99") expect(names).toEqual(["log.1"])
      else expect(readFileSync(`${other}.chopped${Number(zxid)}`).equals(theirs)).toBe(true)
    })
})

const snapshots = [
  join(standalone, "snapshot.0"),
  join(standalone, "snapshot.66"),
  join(compressed, "snapshot.83.gz"),
  join(compressed, "snapshot.83.snappy"),
  join(golden, "fuzzy-data/version-2/snapshot.2728.gz"),
]

describe("zkSnapShotToolkit.sh", () => {
  for (const snapshot of snapshots)
    it(`prints the nodes and sessions of ${snapshot.slice(golden.length)}`, async (context) => {
      expect(await expectSame(context, "zkSnapShotToolkit.sh", [snapshot])).toMatch(/^ZNode Details[^]*Last zxid: 0x/)
    })

  it("prints data, and the format of ncdu", async (context) => {
    const snapshot = join(standalone, "snapshot.66")
    await expectSame(context, "zkSnapShotToolkit.sh", ["-d", snapshot])
    await expectSame(context, "zkSnapShotToolkit.sh", ["-json", snapshot], { without: /(?<="timestamp":)\d+/g })
  })

  it("prints a snapshot with a wrong checksum, and fails if its structure is damaged", async (context) => {
    await expectSame(context, "zkSnapShotToolkit.sh", ["-d", changed(join(standalone, "snapshot.66"), flip("big"))])
    const open = changed(join(standalone, "snapshot.66"), () => undefined)
    truncateSync(open, 5000)
    await expectSame(context, "zkSnapShotToolkit.sh", [open])
  })

  it("has Apache's exit codes for wrong arguments", async (context) => {
    const snapshot = join(standalone, "snapshot.66")
    for (const args of [[], ["absent"], [golden], ["-d", "-json", snapshot], [snapshot, "-d"]])
      expect((await runOwn("zkSnapShotToolkit.sh", args)).code, args.join(" ")).toBe(runApache(context, "zkSnapShotToolkit.sh", args).code)
  })
})

describe("zkSnapshotComparer.sh", () => {
  const pair = ["-l", join(standalone, "snapshot.24"), "-r", join(standalone, "snapshot.66")]
  const without = /\d+\.\d{6}(?= seconds)/g

  it("prints the differences between two trees", async (context) => {
    expect(await expectSame(context, "zkSnapshotComparer.sh", [...pair, "-b", "2", "-n", "1"], { without })).toContain("found only in")
    await expectSame(context, "zkSnapshotComparer.sh", [...pair, "--bytes=100", "--nodes", "5", "-d"], { without })
  })

  it("asks for levels and nodes", async (context) => {
    const input = ["", "/app", "/", "/none", "7000", "-1", "x", "2", "", "", "", "", "", ""]
    const out = await expectSame(context, "zkSnapshotComparer.sh", [...pair, "-b", "0", "-n", "0", "-i"], { input, without })
    expect(out).toContain("All layers compared.")
  })

  it("has Apache's exit codes for wrong arguments", async (context) => {
    for (const args of [[], pair, [...pair, "-b", "x", "-n", "1"], ["-l", "absent", "-r", "absent", "-b", "1", "-n", "1"]])
      expect((await runOwn("zkSnapshotComparer.sh", args)).code, args.join(" ")).toBe(
        runApache(context, "zkSnapshotComparer.sh", args).code,
      )
  })
})

describe("zkSnapshotRecursiveSummaryToolkit.sh", () => {
  it("prints the sizes of subtrees", async (context) => {
    const snapshot = join(standalone, "snapshot.66")
    for (const [path = "", depth = ""] of [
      ["/", "0"],
      ["/", "1"],
      ["/app", "2"],
      ["/app/empty", "0"],
      ["/none", "0"],
    ])
      await expectSame(context, "zkSnapshotRecursiveSummaryToolkit.sh", [snapshot, path, depth])
  })
})

describe("zkCleanup.sh", () => {
  /** A data directory with five snapshots and five logs, whose times of modification are in the output. */
  const directory = (): string => {
    const folder = join(newFolder(), "data")
    mkdirSync(join(folder, "version-2"), { recursive: true })
    for (const name of ["snapshot.0", "snapshot.24", "snapshot.47", "snapshot.66", "log.1", "log.26", "log.49", "log.68"])
      cpSync(join(standalone, name), join(folder, "version-2", name))
    cpSync(join(compressed, "snapshot.83.gz"), join(folder, "version-2/snapshot.83.gz"))
    for (const name of readdirSync(join(folder, "version-2"))) utimesSync(join(folder, "version-2", name), 1_720_000_000, 1_720_000_000)
    return folder
  }

  for (const count of [3, 4, 5])
    it(`keeps ${count} snapshots and the logs after them`, async (context) => {
      const [theirs, own] = [directory(), directory()]
      const apache = runApache(context, "zkCleanup.sh", [theirs, "-n", String(count)])
      const config = join(newFolder(), "zoo.cfg")
      writeFileSync(config, `dataDir=${own}\n`)
      const { code, out } = await runWith("zkCleanup.sh", ["-n", String(count)], { environment: { ZOOCFG: config } })
      const lines = (text: string): readonly string[] => text.replaceAll(theirs, own).split("\n").toSorted()
      expect({ code, out: lines(out) }).toEqual({ code: apache.code, out: lines(apache.out) })
      expect(readdirSync(join(own, "version-2"))).toEqual(readdirSync(join(theirs, "version-2")))
    })
})

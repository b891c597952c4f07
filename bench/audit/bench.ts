/** The benchmark `audit`: the speed and memory of `zoocheck audit data`, and the speed of Apache's formatters on the same files. */
import { spawnSync } from "node:child_process"
import { existsSync, linkSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs"
import { cpus, tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { directoryOf, oneDirectory, snapshotName } from "../../src/store/storage/directory.ts"
import { recover } from "../../src/store/storage/recovery.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../src/store/storage/snapshot-frame.ts"
import { smallTransactions } from "../storage/generated.ts"
import type { Measurement } from "./audited.ts"

export type AuditBench = {
  /** The size of all directories together. */
  readonly mib: number
  readonly json: boolean
}

const servers = 3
const targetSecondsForGigabyte = 60
const targetFactor = 5

/** Debian's package of Apache ZooKeeper. */
const apacheJars = ["/usr/share/java/zookeeper.jar", "/usr/share/java/slf4j-simple.jar"]

/** Elapsed time and processor time, in seconds. */
type Seconds = Pick<Measurement, "seconds" | "processorSeconds">

/** The time that one of Apache's formatters needs to print a file; undefined if it is not installed. */
const formatterSeconds = (formatter: readonly string[], file: string): Seconds | undefined => {
  if (!apacheJars.every((jar) => existsSync(jar))) return undefined
  const begunAtMs = performance.now()
  const tool = ["java", "-cp", apacheJars.join(":"), ...formatter, file]
  // The second line of `times` has the processor time of child processes, such as 0m12.300s 0m0.450s.
  const { stdout, status } = spawnSync("bash", ["-c", '"$@" > /dev/null 2>&1 && times', "bash", ...tool], { encoding: "utf8" })
  if (status !== 0) return undefined
  const parts = Array.from(
    (stdout.split("\n")[1] ?? "").matchAll(/(\d+)m([\d.]+)s/g),
    ([, minutes, seconds]) => 60 * Number(minutes) + Number(seconds),
  )
  return { seconds: (performance.now() - begunAtMs) / 1000, processorSeconds: parts.reduce((sum, part) => sum + part, 0) }
}

/** The ratios between the times of one of Apache's formatters and of the audit, for the same number of bytes. */
const ratiosOf = (formatter: Seconds, formatterBytes: number, audited: Seconds, auditedBytes: number) => ({
  elapsed: (formatter.seconds / formatterBytes) * (auditedBytes / audited.seconds),
  processor: (formatter.processorSeconds / formatterBytes) * (auditedBytes / audited.processorSeconds),
})

/** The name and the bytes of a snapshot after the last transaction in these files. */
const lastSnapshot = (files: ReadonlyMap<string, Uint8Array>): readonly [name: string, bytes: Uint8Array] => {
  const replica = treeReplica()
  const found = recover(oneDirectory(directoryOf(files)), replica)
  if (found._tag === "Refused") throw new Error(found.what)
  const { body, digest } = replica.save(found.state)
  return [snapshotName(found.last), snapshotBytes(body, digest)]
}

/** Audits directories in a process of its own. */
const audit = (directories: readonly string[]): Measurement => {
  const program = fileURLToPath(new URL("audited.ts", import.meta.url))
  const { stdout, stderr } = spawnSync(process.execPath, ["--disable-warning=ExperimentalWarning", program, ...directories], {
    encoding: "utf8",
  })
  if (stdout === "") throw new Error(stderr)
  const measurement = JSON.parse(stdout) as Measurement
  if (!measurement.isConsistent) throw new Error(measurement.summary)
  return measurement
}

/** Creates a directory for each server, with links to these files in `original`. Returns the directories. */
const directoriesWith = (folder: string, files: readonly string[], original: string): readonly string[] =>
  Array.from({ length: servers }, (_, index) => {
    const directory = join(folder, `server-${index + 1}`)
    mkdirSync(join(directory, "version-2"), { recursive: true })
    for (const name of files) linkSync(join(original, name), join(directory, "version-2", name))
    return directory
  })

/** Runs the benchmark, and prints the rates. A missed target does not fail the benchmark, because the machine may be slow. */
export const benchAudit = async ({ mib, json }: AuditBench): Promise<number> => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-bench-audit-"))
  try {
    const { files: generated, bytes: logBytes, transactions } = smallTransactions(Math.ceil(mib / servers))
    const [snapshot, snapshotContent] = lastSnapshot(generated)
    const files = new Map([...generated, [snapshot, snapshotContent]])
    const original = join(folder, "original")
    mkdirSync(original)
    for (const [name, content] of files) writeFileSync(join(original, name), content)
    const names = [...files.keys()]
    const logs = names.filter((name) => name.startsWith("log."))
    const [firstLog = ""] = logs
    const auditOf = (name: string, isUsed: (file: string) => boolean): Measurement =>
      audit(directoriesWith(join(folder, name), names.filter(isUsed), original))
    const all = auditOf("all", () => true)
    const withOneLog = auditOf("one-log", (name) => name === firstLog || !logs.includes(name))
    const ofSnapshots = auditOf("snapshots", (name) => name === snapshot || name.endsWith("Epoch"))
    const printedLog = formatterSeconds(["org.apache.zookeeper.server.persistence.TxnLogToolkit", "-d"], join(original, firstLog))
    const printedSnapshot = formatterSeconds(["org.apache.zookeeper.server.SnapshotFormatter"], join(original, snapshot))

    const bytes = servers * (logBytes + snapshotContent.length)
    const firstLogBytes = statSync(join(original, firstLog)).size
    const logRatios = printedLog && ratiosOf(printedLog, firstLogBytes, all, bytes)
    const snapshotRatios =
      printedSnapshot && ratiosOf(printedSnapshot, snapshotContent.length, ofSnapshots, servers * snapshotContent.length)
    const megabytesPerSecond = bytes / 1e6 / all.seconds
    const figures = {
      megabytes: Math.round(bytes / 1e6),
      transactions: servers * transactions,
      seconds: all.seconds,
      processorSeconds: all.processorSeconds,
      megabytesPerSecond,
      apacheMegabytesPerSecond: printedLog === undefined ? null : firstLogBytes / 1e6 / printedLog.seconds,
      apacheMegabytesPerProcessorSecond: printedLog === undefined ? null : firstLogBytes / 1e6 / printedLog.processorSeconds,
      timesAsFastAsTxnLogToolkit: logRatios ?? null,
      timesAsFastAsSnapshotFormatter: snapshotRatios ?? null,
      memoryMegabytes: all.megabytesMax,
      memoryMegabytesWithOneLog: withOneLog.megabytesMax,
    }
    const gigabyteSeconds = 1000 / megabytesPerSecond
    const missedText = (isMissed: boolean): string => (isMissed ? ", missed" : "")
    const ratioText = (ratios: ReturnType<typeof ratiosOf> | undefined, tool: string, comparison: string): string =>
      ratios === undefined
        ? `Apache's ${tool} is not installed`
        : `${ratios.elapsed.toFixed(1)} times as fast per byte as Apache's ${tool} (target ${targetFactor}${missedText(ratios.elapsed < targetFactor)}), and ${ratios.processor.toFixed(1)} times by processor time: ${comparison}`
    const snapshotMegabytes = (snapshotContent.length / 1e6).toFixed(0)
    const lines = [
      `${figures.megabytes} MB in ${servers} directories: ${all.seconds.toFixed(1)} s, ${all.processorSeconds.toFixed(1)} s of processor time`,
      `1 GB takes ${gigabyteSeconds.toFixed(0)} s (target ${targetSecondsForGigabyte} s${missedText(gigabyteSeconds > targetSecondsForGigabyte)})`,
      ratioText(logRatios, "TxnLogToolkit", "the audit reads these directories, and the tool only the first log"),
      ratioText(
        snapshotRatios,
        "SnapshotFormatter",
        `the audit reads ${servers} directories with only a snapshot of ${snapshotMegabytes} MB, and the tool reads the same snapshot`,
      ),
      `${all.megabytesMax.toFixed(0)} MB of memory; ${withOneLog.megabytesMax.toFixed(0)} MB with only the first of ${logs.length} logs`,
      cpus()[0]?.model ?? "unknown processor",
    ]
    process.stdout.write(json ? `${JSON.stringify(figures)}\n` : `${lines.join("\n")}\n`)
    return 0
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

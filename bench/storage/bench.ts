/** The benchmark `storage`: the speed of replaying a log and of loading a snapshot, from bytes in memory to a tree. */
import { cpus, loadavg } from "node:os"
import { defaultRecovery, recover } from "../../src/store/storage/recovery.ts"
import { directoryOf, oneDirectory, refusalText } from "../../src/store/storage/directory.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { nodeCount } from "../../src/store/tree/content.ts"
import { median } from "../statistics.ts"
import { largeSnapshot, smallTransactions } from "./generated.ts"

export type StorageBench = {
  /** The size of the log. */
  readonly mib: number
  readonly rounds: number
  readonly json: boolean
}

const targetMegabytesPerSecond = 100
const targetSeconds = 3

const nodes = 1_000_000

/** The seconds of processor time, including garbage collection, of each recovery from these files. */
const secondsOf = (
  files: ReadonlyMap<string, Uint8Array>,
  rounds: number,
  expected: (nodes: number, replayed: number) => boolean,
): readonly number[] =>
  Array.from({ length: rounds }, () => {
    const before = process.cpuUsage()
    const recovered = recover(oneDirectory(directoryOf(files)), treeReplica(), defaultRecovery)
    const { user, system } = process.cpuUsage(before)
    const seconds = (user + system) / 1e6
    if (recovered._tag === "Refused") throw new Error(refusalText(recovered))
    if (!expected(nodeCount(recovered.state.tree), recovered.last.counter))
      throw new Error("the recovered tree differs from the written one")
    if (recovered.notes.length > 0) throw new Error(`unexpected note of the recovery: ${recovered.notes[0]?.what}`)
    return seconds
  })

/** Runs the benchmark, and prints the rates. A missed target does not fail the benchmark, because the machine may be slow. */
export const benchStorage = ({ mib, rounds, json }: StorageBench): number => {
  const log = smallTransactions(mib)
  const replays = secondsOf(log.files, rounds, (_, last) => last === log.transactions)
  const megabytesPerSecond = log.bytes / 1e6 / median(replays)
  const transactionsPerSecond = log.transactions / median(replays)
  const snapshot = largeSnapshot(nodes)
  const loads = secondsOf(snapshot.files, rounds, (count) => count >= nodes)
  const seconds = median(loads)
  const machine = `${cpus()[0]?.model ?? "unknown processor"}, ${cpus().length} cores, load ${(loadavg()[0] ?? 0).toFixed(1)}, Node ${process.versions.node}`
  if (json) {
    const figures = {
      mib,
      transactions: log.transactions,
      megabytesPerSecond,
      transactionsPerSecond,
      nodes,
      snapshotBytes: snapshot.bytes,
      snapshotSeconds: seconds,
    }
    process.stdout.write(`${JSON.stringify({ machine, rounds, ...figures })}\n`)
    return 0
  }
  const missedText = (isMissed: boolean): string => (isMissed ? ", missed" : "")
  const count = (value: number): string => Math.round(value).toLocaleString("en-US")
  const lines = [
    "| operation | per second of processor time | target | remark |",
    "|---|---|---|---|",
    `| replay of a log of ${mib} MiB | ${count(megabytesPerSecond)} MB | ${targetMegabytesPerSecond} MB${missedText(megabytesPerSecond < targetMegabytesPerSecond)} | ${count(log.transactions)} transactions, ${count(transactionsPerSecond)} per second, ${count(log.bytes / log.transactions)} bytes each |`,
    `| load of a snapshot | ${count(snapshot.bytes / 1e6 / seconds)} MB | | ${count(nodes)} znodes in ${seconds.toFixed(2)} s, target ${targetSeconds} s${missedText(seconds > targetSeconds)}; ${count(snapshot.bytes / 1e6)} MB |`,
    "",
    machine,
  ]
  process.stdout.write(`${lines.join("\n")}\n`)
  return 0
}

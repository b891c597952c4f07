/** Reads the files of a server in a thread of its own, so that several servers with long logs are read at the same time. */
import { statSync } from "node:fs"
import { availableParallelism } from "node:os"
import { Worker } from "node:worker_threads"
import { logsIn, snapshotsIn } from "../store/storage/directory.ts"
import type { Source } from "./data-folders.ts"
import type { ServerFacts } from "./server-facts.ts"

export type WorkerInput = { readonly path: string; readonly logPath: string | undefined; readonly isMember: boolean | undefined }

/** A message of the thread. The thread sends any number of steps, and then the facts. */
export type WorkerMessage = { readonly step: string } | { readonly facts: ServerFacts }

/**
 * The minimum total size of a server's logs, in bytes, for which a thread is started. Shorter logs are read faster than a thread starts.
 */
const logBytesMin = 64 * 1024 * 1024

/**
 * The maximum total size, in bytes, of the snapshots that all threads read at the same time. Each thread reads one snapshot at a time. A
 * thread needs memory for two trees, which is about four times the size of the snapshot.
 */
const snapshotBytesMax = 256 * 1024 * 1024

const statsOf = ({ pathOf }: Source, files: readonly { readonly name: string }[]) =>
  files.flatMap(({ name }) => statSync(pathOf(name), { throwIfNoEntry: false }) ?? [])

/** The unit of `Stats.blocks`, in bytes. */
const blockBytes = 512

/** The size of the largest snapshot, in bytes. */
const snapshotBytesOf = (source: Source): number =>
  Math.max(0, ...statsOf(source, snapshotsIn(source.list().data.names)).map(({ size }) => size))

/** True if it is worthwhile to read the files of this server in a thread of its own. */
export const isForThread = (source: Source): boolean => {
  // The preallocated part of a log has a size, but usually no blocks on the disk.
  const sizes = statsOf(source, logsIn(source.list().log.names)).map(({ size, blocks }) => Math.min(size, blocks * blockBytes))
  const logBytes = sizes.reduce((sum, size) => sum + size, 0)
  return logBytes >= logBytesMin && snapshotBytesOf(source) <= snapshotBytesMax
}

/** The number of servers to read at the same time: at most one for each core, and only as many as fit into the memory. */
export const threadCount = (sources: readonly Source[], cores = availableParallelism()): number => {
  if (!sources.every(({ readInThread: inThread }) => inThread !== undefined)) return 1
  const largest = Math.max(1, ...sources.map(snapshotBytesOf))
  return Math.max(1, Math.min(cores, Math.floor(snapshotBytesMax / largest)))
}

/** Collects the facts about the server with this data directory or zoo.cfg in a new thread. */
export const readInThread = (input: WorkerInput, progress: (step: string) => void): Promise<ServerFacts> =>
  new Promise((succeed, reject) => {
    const worker = new Worker(new URL("./server-worker.ts", import.meta.url), { workerData: input })
    worker.on("message", (message: WorkerMessage) => ("step" in message ? progress(message.step) : succeed(message.facts)))
    worker.once("error", reject)
    worker.once("exit", (code) => reject(new Error(`the thread that reads ${input.path} has ended with code ${code}`)))
  })

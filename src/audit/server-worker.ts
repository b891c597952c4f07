/** The program of a thread that collects the facts about one server. `data-folders.ts` starts it. */
import { parentPort, workerData } from "node:worker_threads"
import { crc32 } from "node:zlib"
import { useNativeCrc } from "../store/tree/crc32.ts"
import { findServer } from "./find-servers.ts"
import { readServer } from "./server-facts.ts"
import type { WorkerInput, WorkerMessage } from "./server-thread.ts"

const send = (message: WorkerMessage): void => parentPort?.postMessage(message)

const run = async ({ path, logPath, isMember }: WorkerInput): Promise<void> => {
  useNativeCrc(crc32)
  const { source } = findServer(path, logPath, (step) => send({ step }))
  send({ facts: await source.read(readServer(source.list(), isMember)) })
}

// An error ends the thread, and `readInThread` receives it.
void run(workerData as WorkerInput)

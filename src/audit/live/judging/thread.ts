/**
 * Checks long histories in a thread of its own, because that can take minutes. Meanwhile, the process must send the pings of its sessions, and
 * react to Ctrl-C.
 */
import { Worker } from "node:worker_threads"
import { NotAudited } from "../../not-audited.ts"
import type { Recorded } from "./evidence.ts"
import { judge, type JudgeOptions, type Judgement } from "./verdict.ts"

/** The argument of `judge`, as one object. */
export type JudgedInThread = Omit<Recorded, "living"> & { readonly options: JudgeOptions }

/** Shorter histories are checked in less time than a thread needs to start. */
const threadEntriesMin = 10_000

const isLong = ({ histories }: Recorded): boolean => histories.reduce((sum, { entries }) => sum + entries.length, 0) >= threadEntriesMin

/** The error for a history whose check has failed. The history itself must not be lost with it. */
const unchecked = (error: unknown): NotAudited =>
  new NotAudited(`the history could not be checked: ${error instanceof Error ? error.message : String(error)}`)

/**
 * Judges a history, in a thread if it is long.
 * @throws NotAudited if the check fails, for example because it needs too much memory, or the reason of the signal
 */
export const judgeAside = async (
  recorded: Recorded,
  options: Omit<JudgeOptions, "living"> & { readonly signal?: AbortSignal | undefined } = {},
): Promise<Judgement> => {
  const { histories, last, living } = recorded
  if (isLong(recorded)) return judgeInThread(recorded, options)
  try {
    return judge(histories, last, { living, ...options })
  } catch (error) {
    throw unchecked(error)
  }
}

/** Judges a history in a thread. @throws NotAudited if the thread fails, or the reason of the signal */
export const judgeInThread = (
  { histories, last, living }: Recorded,
  { signal, ...options }: Omit<JudgeOptions, "living"> & { readonly signal?: AbortSignal | undefined } = {},
): Promise<Judgement> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const workerData: JudgedInThread = { histories, last, options: { living, ...options } }
    const worker = new Worker(new URL("./thread-program.ts", import.meta.url), { workerData })
    const end = (): void => {
      signal?.removeEventListener("abort", abort)
      void worker.terminate()
    }
    const abort = (): void => {
      reject(signal?.reason)
      end()
    }
    const fail = (error: unknown): void => {
      reject(unchecked(error))
      end()
    }
    signal?.addEventListener("abort", abort, { once: true })
    worker.once("message", (judgement: Judgement) => {
      resolve(judgement)
      end()
    })
    worker.once("error", fail)
    worker.once("exit", (code) => fail(`its thread has ended with code ${code}`))
  })

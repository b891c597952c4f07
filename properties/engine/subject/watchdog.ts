/** A thread that ends a call of a subject which does not return. The thread that has made the call is blocked until then. */
import { writeSync } from "node:fs"
import { parentPort, workerData } from "node:worker_threads"
import { hangChannel, type Watched } from "./running-calls.ts"

const checkEveryMs = 250

/** The main thread ends the campaign within this time, also on a busy machine. */
const answerWithinMs = 30_000

const { subject, calls, blocksMain } = workerData as Watched
const inputs: string[] = []
let run = ""

parentPort?.on("message", (message: { readonly input?: string; readonly run?: string }) => {
  if (message.input !== undefined) inputs.push(message.input)
  if (message.run !== undefined) run = message.run
})

const kill = (pid: number): void => {
  Atomics.store(calls, 2, 1)
  try {
    process.kill(-pid, "SIGKILL")
  } catch {
    // The program has just ended.
  }
}

/** Ends zoocheck, because the function of a module cannot be interrupted. */
const report = (file: string): void => {
  const [, limitMs = 0, server, kind = 0, from] = calls
  const call = `server ${server}, input ${inputs[kind]}${from === -1 ? "" : ` from server ${from}`}`
  const text = `${file}: has not returned within ${limitMs / 1000} s\n  ${call}${run === "" ? "" : `\n\nrepeat with: ${run}`}\n`
  new BroadcastChannel(hangChannel).postMessage(text)
  setTimeout(
    () => {
      writeSync(2, text)
      process.kill(process.pid, "SIGTERM")
    },
    blocksMain ? 0 : answerWithinMs,
  )
}

let last = -1
let since = performance.now()
setInterval(() => {
  const now = Atomics.load(calls, 0)
  const isSameCall = now === last && now % 2 === 1
  if (isSameCall && performance.now() - since < Atomics.load(calls, 1)) return
  if (isSameCall && typeof subject === "number") kill(subject)
  else if (isSameCall) report(subject as string)
  last = now
  since = performance.now()
}, checkEveryMs)

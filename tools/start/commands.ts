/** Prints and runs the commands of `npm start`, and ends them with this process. */
import { type ChildProcess, spawn } from "node:child_process"
import { once } from "node:events"
import { constants } from "node:os"
import { join } from "node:path"

const root = join(import.meta.dirname, "../..")

/** The programs behind the printed commands. They start directly, because npm and npx do not reliably pass signals on. */
const programs: Readonly<Record<string, readonly string[]>> = {
  "npm run check:model -- ": [process.execPath, "src/cli/check-model/main.ts"],
  "npm run campaign -- ": [process.execPath, "properties/commands/campaign/main.ts"],
  "npx zoocheck ": ["/bin/sh", "bin/zoocheck"],
}

/** The running commands, with the signals that stop them. */
const running = new Map<ChildProcess, NodeJS.Signals>()
let interruptedCode: number | undefined

/** Stops the commands, and then ends this process. */
const interrupt = async (code: number): Promise<void> => {
  if (interruptedCode !== undefined) return
  interruptedCode = code
  await Promise.all(Array.from(running, ([child, signal]) => (child.kill(signal), once(child, "close"))))
  process.exit(code)
}

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => void interrupt(128 + constants.signals[signal]))
process.stdout.on("error", () => void interrupt(128 + constants.signals.SIGPIPE))

type Started = {
  /** The standard output of a command in the background. */
  readonly output: ChildProcess["stdout"]
  /** Resolves with the exit code. Never resolves after an interruption, so that no further command starts. */
  readonly ended: Promise<number>
  readonly stop: () => Promise<number>
}

export const start = (line: string, place: "foreground" | "background", stopSignal: NodeJS.Signals = "SIGTERM"): Started => {
  const [prefix, [program, ...first]] = Object.entries(programs).find(([one]) => line.startsWith(one))!
  const isBackground = place === "background"
  console.log(`$ ${line}${isBackground ? " &" : ""}`)
  const child = spawn(program!, [...first, ...line.slice(prefix.length).split(" ")], {
    cwd: root,
    stdio: ["ignore", isBackground ? "pipe" : "inherit", "inherit"],
  })
  running.set(child, stopSignal)
  const ended = new Promise<number>((resolve) =>
    child.on("close", (code, signal) => {
      running.delete(child)
      if (interruptedCode === undefined) resolve(code ?? 128 + constants.signals[signal!])
    }),
  )
  return { output: child.stdout, ended, stop: () => (child.kill(stopSignal), ended) }
}

/** Runs a command, and returns its exit code. */
export const run = (line: string, stopSignal?: NodeJS.Signals): Promise<number> => start(line, "foreground", stopSignal).ended

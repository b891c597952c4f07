/** Runs `bin/zoocheck` as a child process. */
import { type ChildProcess, spawn } from "node:child_process"
import { fileURLToPath } from "node:url"

export const executable = fileURLToPath(new URL("../../../bin/zoocheck", import.meta.url))

/** The output with the command names of the sources. The bundle, which `bin/zoocheck` prefers, prints others. */
export const asFromSources = (output: string): string =>
  output
    .replaceAll(
      /npx zoocheck ([a-z-]+)( (?=\S))?/g,
      (_, name: string, space?: string) => `npm run ${name}${space === undefined ? "" : " -- "}`,
    )
    .replaceAll(/\b(check|setup)-(model|trace|tlc)\b/g, "$1:$2")

/** A process and its output. */
export type Zoocheck = {
  readonly child: ChildProcess
  readonly out: () => string
  readonly err: () => string
  /** Resolves when standard output contains this text; rejects if the process ends without it. */
  readonly untilOutput: (text: string) => Promise<void>
  /** The exit code, or the signal that ended the process. */
  readonly ended: Promise<number | NodeJS.Signals | null>
}

/** Starts `bin/zoocheck`, or another program. */
export const startCommand = (args: readonly string[], path = executable, environment = process.env): Zoocheck => {
  const child = spawn(path, args, { stdio: ["ignore", "pipe", "pipe"], env: environment })
  let out = ""
  let err = ""
  const listeners = new Set<() => void>()
  child.stdout.setEncoding("utf8").on("data", (piece: string) => {
    out += piece
    for (const check of listeners) check()
  })
  child.stderr.setEncoding("utf8").on("data", (piece: string) => void (err += piece))
  const ended = new Promise<number | NodeJS.Signals | null>((resolve) => {
    child.once("error", (error) => {
      err += error.message
      resolve(null)
    })
    child.once("close", (code, signal) => resolve(code ?? signal))
  })
  const untilOutput = (text: string): Promise<void> =>
    new Promise((resolve, reject) => {
      const check = (): void => {
        if (out.includes(text)) resolve()
      }
      listeners.add(check)
      check()
      void ended.then((exit) => reject(new Error(`ended with ${exit} before it printed ${text}:\n${out}${err}`)))
    })
  return { child, out: () => out, err: () => err, untilOutput, ended }
}

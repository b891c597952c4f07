/** The processes of one application. They write their output to one file. All of them end with the campaign, even if it is killed. */
import { type ChildProcess, spawn } from "node:child_process"
import { appendFileSync, closeSync, mkdirSync, openSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { fileURLToPath } from "node:url"
import { endWithProcess, pidFile } from "../../../../src/testing/cleanup.ts"
import type { CommandLine, Variables } from "./application.ts"

export const workloadFile = (name: string): string => fileURLToPath(new URL(`programs/${name}`, import.meta.url))

export type Programs = ReturnType<typeof openPrograms>

/** The running command `work` of a workload. */
export type Worker = ReturnType<Programs["work"]>

const graceMs = 5000

/**
 * Starts programs. `folder` contains their process ids, and `logFile` their output. `failed` is called if a server process ends before `stop`.
 */
export const openPrograms = (folder: string, logFile: string, failed: (error: Error) => void) => {
  writeFileSync(logFile, "")
  const running = new Map<ChildProcess, Promise<void>>()
  let isStopping = false

  const note = (line: string): void => appendFileSync(logFile, `--- ${new Date().toISOString()} ${line}\n`)
  const start = (name: string, [program, ...args]: CommandLine, variables: Variables, input: "pipe" | "ignore") => {
    if (isStopping) throw new Error(`${name} was not started, because the test is over`)
    note(`${name}: ${[program, ...args].join(" ")}`)
    const log = openSync(logFile, "a")
    const child = spawn(program, args, {
      cwd: folder,
      env: { ...process.env, ...variables },
      stdio: [input, input === "pipe" ? "pipe" : log, log],
    })
    closeSync(log)
    endWithProcess(child)
    mkdirSync(join(folder, name), { recursive: true })
    const ownPidFile = join(folder, name, pidFile)
    if (child.pid !== undefined) writeFileSync(ownPidFile, String(child.pid))
    // Removes the file, because another process can get the same id later, and src/testing/cleanup.ts kills the processes whose ids remain
    // in these files.
    child.once("exit", () => rmSync(ownPidFile, { force: true }))
    const ended = new Promise<string | null>((resolve) => {
      child.once("error", (error) => resolve(`${name} does not start: ${error.message}`))
      child.once("close", (code, signal) => resolve(code === 0 ? null : `${name} ended with ${code ?? signal}`))
    })
    running.set(
      child,
      ended.then(() => void running.delete(child)),
    )
    return { child, ended }
  }

  return {
    /** Writes a line to the file with the output. */
    note,
    serve: (name: string, command: CommandLine, variables: Variables = {}): void => {
      void start(name, command, variables, "ignore").ended.then((why) => {
        if (!isStopping) failed(new Error(why ?? `${name} has ended`))
      })
    },
    run: async (name: string, command: CommandLine, variables: Variables = {}): Promise<void> => {
      const wrong = await start(name, command, variables, "ignore").ended
      if (wrong !== null) throw new Error(wrong)
    },
    work: (command: CommandLine, variables: Variables = {}) => {
      const { child, ended } = start("work", command, variables, "pipe")
      const waiting = new Map<string, () => void>()
      child.stdin?.on("error", () => undefined)
      if (child.stdout !== null)
        createInterface({ input: child.stdout }).on("line", (line) => {
          appendFileSync(logFile, `${line}\n`)
          waiting.get(line)?.()
          waiting.delete(line)
        })
      const fell = ended.then((why) => {
        throw new Error(why ?? "work has ended before the end of its input")
      })
      fell.catch(() => undefined)
      return {
        /** Starts a step, and resolves when it is acknowledged. */
        step: async (number: number): Promise<void> => {
          const done = new Promise<void>((resolve) => void waiting.set(`done ${number}`, resolve))
          child.stdin?.write(`${number}\n`)
          await Promise.race([done, fell])
        },
        /** Ends the input, and waits for the end of the program. */
        end: async (): Promise<void> => {
          child.stdin?.end()
          const wrong = await ended
          if (wrong !== null) throw new Error(wrong)
        },
      }
    },
    /** Stops all processes, and resolves when they have ended. */
    stop: async (): Promise<void> => {
      isStopping = true
      for (const child of running.keys()) child.kill()
      const timer = setTimeout(() => {
        for (const child of running.keys()) child.kill("SIGKILL")
      }, graceMs)
      await Promise.all(running.values())
      clearTimeout(timer)
    },
  }
}

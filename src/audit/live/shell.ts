/** Runs shell commands of the user. */
import { spawn } from "node:child_process"
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

const outputLinesMax = 3

/** The last lines of the output, in one line. */
const endOf = (output: string): string => output.trim().split("\n").slice(-outputLinesMax).join("; ")

/** Returns undefined if the function fails. */
const unlessFailing = <A>(run: () => A): A | undefined => {
  try {
    return run()
  } catch {
    return undefined
  }
}

/** A new file for the output. Undefined if this is not possible, for example because the disk is full. */
const createOutput = () =>
  unlessFailing(() => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-fault-"))
    const file = join(folder, "output")
    return { folder, file, descriptor: openSync(file, "a") }
  })

/**
 * Runs a command, and waits until its shell has ended. Returns a description of the failure; undefined if the exit code is 0. The command
 * has its own process group, so Ctrl-C does not reach it. Its output goes to a file, so that processes that it leaves in the background can
 * continue to write. Without such a file, the command runs nevertheless, because it may end a fault.
 */
export const runShell = (command: string, timeoutMs: number): Promise<string | undefined> =>
  new Promise((resolve) => {
    const output = createOutput()
    const written = output?.descriptor ?? "ignore"
    const end = (failure: string | undefined): void => {
      clearTimeout(timer)
      const said = failure === undefined || output === undefined ? "" : endOf(unlessFailing(() => readFileSync(output.file, "utf8")) ?? "")
      if (output !== undefined) unlessFailing(() => rmSync(output.folder, { recursive: true, force: true }))
      resolve(failure && `${failure}${said === "" ? "" : `: ${said}`}`)
    }
    let isLate = false
    const timer = setTimeout(() => {
      isLate = true
      // The processes can end at this moment.
      unlessFailing(() => child?.pid !== undefined && process.kill(-child.pid, "SIGKILL"))
    }, timeoutMs)
    const child = unlessFailing(() => spawn("sh", ["-c", command], { detached: true, stdio: ["ignore", written, written] }))
    if (output !== undefined) closeSync(output.descriptor)
    if (child === undefined) return end("the system starts no shell")
    child.once("error", (error) => end(error.message))
    child.once("exit", (code, signal) =>
      end(isLate ? `no end within ${timeoutMs / 1000} s` : code === 0 ? undefined : `${code === null ? signal : `exit code ${code}`}`),
    )
  })

/** Runs a program, and measures its elapsed time and CPU time. */
import { spawn } from "node:child_process"

/** The exit of a program. Times are in seconds. */
export type ProgramResult = {
  readonly code: number | null
  readonly stderr: string
  readonly wall: number
  readonly processor: number | null
}

/** The command `times` of POSIX shells prints the CPU time of ended child processes: user, then system. */
const shell = "/bin/sh"
const timed = '"$@"; code=$?; times >&2; exit $code'
const timesLine = /^(\d+)m([\d.]+)s (\d+)m([\d.]+)s$/

const processorTime = (stderr: string): number | null => {
  const numbers = timesLine
    .exec(stderr.trim().split("\n").at(-1) ?? "")
    ?.slice(1)
    .map(Number)
  if (numbers === undefined) return null
  const [userMinutes = 0, user = 0, systemMinutes = 0, system = 0] = numbers
  return 60 * (userMinutes + systemMinutes) + user + system
}

/** Runs a program, and passes its output to `onOutput`. @throws an error if the shell, or on Windows the program, cannot be started */
export const run = async (
  program: string,
  args: readonly string[],
  onOutput: (text: string) => void,
  cwd?: string,
): Promise<ProgramResult> => {
  const isPosix = process.platform !== "win32"
  const started = performance.now()
  const options = { stdio: ["ignore", "pipe", "pipe"] as ["ignore", "pipe", "pipe"], ...(cwd === undefined ? {} : { cwd }) }
  const child = isPosix ? spawn(shell, ["-c", timed, "bench", program, ...args], options) : spawn(program, args, options)
  let stderr = ""
  child.stdout.setEncoding("utf8").on("data", onOutput)
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text
  })
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject)
    child.once("close", resolve)
  })
  return { code, stderr, wall: (performance.now() - started) / 1000, processor: isPosix ? processorTime(stderr) : null }
}

/** Spawns the process of a server, and finds the reason for its end in its log. */
import { type ChildProcess, spawn, type StdioOptions } from "node:child_process"
import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs"
import { delimiter, dirname } from "node:path"
import type { Environment } from "../server/config/java-properties.ts"
import { ownProgram, type Program } from "./programs.ts"

/** The files to which a server appends its traces of elections and of Zab. */
type TraceFiles = { readonly trace?: string | undefined; readonly traceZab?: string | undefined }

type CommandOptions = TraceFiles & { readonly program?: Program | undefined }

/** The command line that runs a server in the foreground. */
export const foregroundCommand = (
  file: string,
  { program = ownProgram, trace, traceZab }: CommandOptions = {},
): readonly [string, ...string[]] => [
  program.command,
  ...program.arguments,
  file,
  ...(trace === undefined ? [] : ["--trace", trace]),
  ...(traceZab === undefined ? [] : ["--trace-zab", traceZab]),
]

export type SpawnOptions = CommandOptions & {
  readonly stdio: StdioOptions
  readonly env?: Environment
  /** Gives the child its own process group, so that signals to the group of this process do not reach it. */
  readonly detached?: boolean
}

/** Starts a server. The Node.js of this process comes first in the child's PATH, so that both use the same version. */
export const spawnServer = (
  file: string,
  { env = process.env, program = ownProgram, trace, traceZab, ...rest }: SpawnOptions,
): ChildProcess => {
  const [command, ...args] = foregroundCommand(file, { program, trace, traceZab })
  const path = [dirname(process.execPath), ...(env["PATH"] === undefined ? [] : [env["PATH"]])].join(delimiter)
  const options = { ...rest, env: { ...env, PATH: path } }
  // Without a shell, Node.js runs the script; see bin/run-with-sh.js.
  const needsNode = command === ownProgram.command && !existsSync("/bin/sh")
  return needsNode ? spawn(process.execPath, [command, ...args], options) : spawn(command, args, options)
}

/** Log lines begin with a date and a time. Messages that say why a server cannot run do not begin with a date. */
const logLine = /^\d{4}-\d\d-\d\d \d\d:/

/** Number of log lines that are returned if there are only log lines. */
const logLinesMax = 5

/**
 * Number of bytes that are read from the end of the file. The log of a server that has run for a long time can be larger than the memory.
 */
const tailBytes = 1 << 20

/** The bytes of the file from the offset `from` on, but at most the last MiB. */
const tailOf = (file: string, from: number): Buffer => {
  const handle = openSync(file, "r")
  try {
    const { size } = fstatSync(handle)
    const start = Math.max(from, size - tailBytes)
    const bytes = Buffer.alloc(Math.max(0, size - start))
    const found = bytes.subarray(0, readSync(handle, bytes, 0, bytes.length, start))
    // The last MiB usually begins within a line.
    return start > from ? found.subarray(found.indexOf("\n") + 1) : found
  } finally {
    closeSync(handle)
  }
}

/**
 * The reason why a server has ended: the lines of its output file after the byte offset `from` that are not log lines. If there are none,
 * the last lines of the log.
 */
export const exitReasonIn = (file: string, from: number): string => {
  const lines = tailOf(file, from)
    .toString("utf8")
    .split("\n")
    .filter((line) => line !== "")
  const reasons = lines.filter((line) => !logLine.test(line))
  return (reasons.length > 0 ? reasons : lines.slice(-logLinesMax)).map((line) => `${line}\n`).join("")
}

/**
 * Opens the outputs of a server's log: the console, and the file of the appender ROLLINGFILE. For a server in the background, a file
 * replaces the console.
 */
import { isAbsolute, join } from "node:path"
import type { Clock } from "../../platform/clock.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import type { ServerSettings } from "../../server/config/zoo-cfg.ts"
import type { Output } from "../../server/log/log.ts"
import { type LogWriter, openLogFile } from "../../server/log/log-files.ts"
import type { System } from "../../server/system/system.ts"
import { logFolderOf, logNameOf } from "./script-paths.ts"

/**
 * Environment variable with the path of the file that replaces the console. The server itself opens this file, because the server also
 * rotates the file.
 */
export const outputVariable = "ZOOCHECK_OUTPUT"

/** The limits of the audit log in ZooKeeper's logging configuration. */
const auditLimits = { bytesMax: 10 * 1024 ** 2, keptFiles: 10 }

export type LogOutputs = {
  readonly outputs: readonly Output[]
  /** The output of the audit log; undefined if it is disabled. */
  readonly audit: Output | undefined
  /** One line for each file that cannot be written. */
  readonly warnings: readonly string[]
  /** The reasons why the server must not start. */
  readonly refusals: readonly string[]
  /** Waits until the lines are written, but not for an output that hangs. */
  readonly flush: () => Promise<void>
  /** The same, and closes the files. */
  readonly close: () => Promise<void>
}

/** The longest wait for an output, in ms. */
const flushMs = 2000

const briefly = (all: readonly Promise<void>[], clock: Clock): Promise<void> =>
  new Promise((resolve) => {
    const limit = clock.setTimeout(resolve, flushMs)
    void Promise.allSettled(all).then(() => {
      clock.clearTimeout(limit)
      resolve()
    })
  })

/** Opens the configured outputs. `out` writes to standard output. */
export const openLogOutputs = async (
  { log, dataDir }: Pick<ServerSettings, "log" | "dataDir">,
  out: LogWriter,
  environment: Environment,
  system: System,
): Promise<LogOutputs> => {
  const files: Awaited<ReturnType<typeof openLogFile>>[] = []
  const warnings: string[] = []
  const auditProblems: string[] = []
  const fileAt = async (
    path: string,
    limits: { readonly bytesMax: number; readonly keptFiles: number } = log,
    problems = warnings,
  ): Promise<LogWriter | undefined> => {
    try {
      const file = await openLogFile(path, limits, system)
      files.push(file)
      return file
    } catch (error) {
      problems.push(`cannot write the log ${path}: ${error instanceof Error ? error.message : String(error)}`)
      return undefined
    }
  }
  const outputFile = environment[outputVariable] ?? ""
  const console = outputFile === "" || log.console === "OFF" ? out : ((await fileAt(outputFile)) ?? out)
  const name = (): string => log.name ?? logNameOf(environment, "log", system.machine)
  const inFolder = (file: string): string =>
    isAbsolute(file) ? file : join(log.folder ?? logFolderOf(dataDir, environment, system.files), file)
  const rollingFile = log.file === "OFF" ? undefined : await fileAt(inFolder(name()))
  const auditFile = log.audit === null ? undefined : await fileAt(inFolder(log.audit.name), auditLimits, auditProblems)
  return {
    audit: log.audit === null || auditFile === undefined ? undefined : { threshold: log.audit.threshold, write: auditFile.write },
    outputs: [
      { threshold: log.console, write: console.write },
      ...(rollingFile === undefined ? [] : [{ threshold: log.file, write: rollingFile.write }]),
    ],
    warnings,
    refusals: auditProblems.map((problem) => `audit.enable: ${problem}; let this user write there, or set log.dir`),
    flush: () =>
      briefly(
        [out, ...files].map(({ flush }) => flush()),
        system.clock,
      ),
    close: () => briefly([out.flush(), ...files.map(({ close }) => close())], system.clock),
  }
}

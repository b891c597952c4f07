/**
 * Opens the outputs of a server's log: the console, and the file of the appender ROLLINGFILE. For a server in the background, a file
 * replaces the console.
 */
import { isAbsolute, join } from "node:path"
import type { Environment } from "../../runtime/config/java-properties.ts"
import type { ServerSettings } from "../../runtime/config/zoo-cfg.ts"
import { openLogFile, type Output } from "../../runtime/server/log.ts"
import { logFolderOf, logNameOf } from "./script-paths.ts"

/**
 * Environment variable with the path of the file that replaces the console. The server itself opens this file, because the server also
 * rotates the file.
 */
export const outputVariable = "ZOOCHECK_OUTPUT"

/**
 * Wraps a function that writes log lines and may throw, for example because the disk is full or the reader of a pipe has exited. Counts the
 * lost lines, and reports them when a line can be written again.
 */
export const lossyLog = (write: (text: string) => void): ((text: string) => void) => {
  let lost = 0
  let reason = ""
  return (text) => {
    try {
      write(lost === 0 ? text : `${lost} lines of this log are lost: ${reason}\n${text}`)
      lost = 0
    } catch (error) {
      lost += 1
      reason = error instanceof Error ? error.message : String(error)
    }
  }
}

/** The limits of the audit log in ZooKeeper's logging configuration. */
const auditLimits = { bytesMax: 10 * 1024 ** 2, keptFiles: 10 }

export type LogOutputs = {
  readonly outputs: readonly Output[]
  /** The output of the audit log; undefined if it is disabled. */
  readonly audit: Output | undefined
  /** One line for each file that cannot be written. */
  readonly warnings: readonly string[]
  readonly close: () => void
}

/** Opens the configured outputs. `out` writes to standard output. */
export const openLogOutputs = (
  { log, dataDir }: Pick<ServerSettings, "log" | "dataDir">,
  out: (text: string) => void,
  environment: Environment,
): LogOutputs => {
  const files: { readonly close: () => void }[] = []
  const warnings: string[] = []
  const fileAt = (
    path: string,
    limits: { readonly bytesMax: number; readonly keptFiles: number } = log,
  ): ((text: string) => void) | undefined => {
    try {
      const file = openLogFile(path, limits)
      files.push(file)
      return lossyLog(file.write)
    } catch (error) {
      warnings.push(`cannot write the log ${path}: ${error instanceof Error ? error.message : String(error)}`)
      return undefined
    }
  }
  const outputFile = environment[outputVariable] ?? ""
  const console = outputFile === "" || log.console === "OFF" ? out : (fileAt(outputFile) ?? out)
  const name = log.name ?? logNameOf(environment, "log")
  const inFolder = (file: string): string => (isAbsolute(file) ? file : join(log.folder ?? logFolderOf(dataDir, environment), file))
  const rollingFile = log.file === "OFF" ? undefined : fileAt(inFolder(name))
  const auditFile = log.audit === null ? undefined : fileAt(inFolder(log.audit.name), auditLimits)
  return {
    audit: log.audit === null || auditFile === undefined ? undefined : { threshold: log.audit.threshold, write: auditFile },
    outputs: [
      { threshold: log.console, write: console },
      ...(rollingFile === undefined ? [] : [{ threshold: log.file, write: rollingFile }]),
    ],
    warnings,
    close: () => {
      for (const { close } of files) close()
    },
  }
}

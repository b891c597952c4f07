/** Log lines in ZooKeeper's format. */
import type { ServerId } from "../../base/ensemble.ts"
import { printable } from "../../base/printable.ts"
import type { Clock } from "../../platform/clock.ts"
import type { LoggedEvent } from "./events.ts"

export type LogLevel = "DEBUG" | "INFO" | "WARN" | "ERROR"

/** Logs one line; `text` has no line end. `part` is the part of the server that the line is about, such as "Database". */
export type Log = (level: LogLevel, text: string, part?: string, event?: LoggedEvent) => void

/** A destination for log lines at or above a level. */
export type Output = { readonly threshold: LogThreshold; readonly write: (line: string) => void }

const two = (n: number): string => String(n).padStart(2, "0")

/** Local time like `2026-03-01 18:02:18,123`. */
const timeText = (time: Date): string => {
  const day = `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())}`
  const clock = `${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}`
  return `${day} ${clock},${String(time.getMilliseconds()).padStart(3, "0")}`
}

/** The name of the thread in ZooKeeper's log format. This server has only one. */
const thread = "main"

/** The origin of a log line: a part of the server, and the line number in the code. */
type Origin = { readonly part: string; readonly line: string }

/**
 * Formats one line of the log, with its line end: `2026-03-01 18:02:18,123 [myid:1] - INFO  [main:Server@354] - listening`. This is
 * ZooKeeper's format, which log collectors can parse. `self` is null on a standalone server, which has no id.
 */
export const logLine = (time: Date, self: ServerId | null, level: LogLevel, text: string, { part, line }: Origin): string =>
  `${timeText(time)} [myid:${self ?? ""}] - ${level.padEnd(5)} [${thread}:${part}@${line}] - ${printable(text)}\n`

/** The line number of the statement that has called `callee`. */
const callerOf = (callee: Log): string => {
  const holder: { readonly stack?: string } = {}
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 1
  Error.captureStackTrace(holder, callee)
  Error.stackTraceLimit = stackTraceLimit
  return /:(\d+):\d+\)?$/.exec(holder.stack ?? "")?.[1] ?? "0"
}

/** The part of the server whose lines belong to the audit log. `auditLine` has made their fields printable. */
export const auditPart = "audit.Slf4jAuditLogger"

/** Creates a log that writes each line to the outputs that accept its level. The lines of `auditPart` have an output of their own. */
export const logTo = (
  outputs: readonly Output[],
  self: ServerId | null,
  audit: Output | undefined,
  clock: Clock,
  onEvent?: (event: LoggedEvent) => void,
): Log => {
  const log: Log = (level, text, part = "Server", event) => {
    if (event !== undefined) onEvent?.(event)
    if (part === auditPart) {
      const isAccepted = audit !== undefined && logLevels.indexOf(audit.threshold) <= logLevels.indexOf(level)
      if (isAccepted) audit.write(`${timeText(new Date(clock.wallMs()))} ${level} ${part}: ${text}\n`)
      return
    }
    const chosen = outputs.filter(({ threshold }) => logLevels.indexOf(threshold) <= logLevels.indexOf(level))
    if (chosen.length === 0) return
    const line = logLine(new Date(clock.wallMs()), self, level, text, { part, line: callerOf(log) })
    for (const { write } of chosen) write(line)
  }
  return log
}

/** True for 1, 10, 100 and so on. */
export const isPowerOfTen = (n: number): boolean => /^10*$/.test(String(n))

/**
 * Reasons that also occur in a healthy ensemble, and are no warnings: two servers connect to each other at the same time and drop one
 * connection, clients connect before the server serves them, or a server tries the quorum port before a handover, or for `ok-to-stop`.
 */
const harmless: ReadonlySet<string> = new Set(["handshake-missing", "not_serving", "ended", "not-leading"])

/** Reasons with a line for each connection. Only a client with a trusted certificate can cause them, and its operator needs its address. */
const alwaysLogged: ReadonlySet<string> = new Set(["certificate_name"])

/** Above this number of different details, only the reasons count. */
const detailsMax = 20

/**
 * Logs the first, tenth, hundredth … closed connection for each reason and detail, so that a flood of connections does not flood the log.
 * `detail` and `remote` may be empty.
 */
export const logRejections = (log: Log, port: string): ((reason: string, detail: string, remote: string) => void) => {
  const counts = new Map<string, number>()
  return (reason, detail, remote) => {
    const exact = `${reason}: ${detail}`
    const kind = counts.has(exact) || counts.size < detailsMax ? exact : reason
    const count = (counts.get(kind) ?? 0) + 1
    counts.set(kind, count)
    const isAlwaysLogged = alwaysLogged.has(reason)
    if (!isAlwaysLogged && !isPowerOfTen(count)) return
    const repetition = count === 1 || isAlwaysLogged ? "" : `; the ${count}th for this reason`
    // A client that disconnects during the TLS handshake has no address any more.
    const caller = remote === "" ? "an unknown address" : remote
    const why = detail === "" ? reason : `${reason}: ${detail}`
    log(harmless.has(reason) ? "INFO" : "WARN", `${port}: closed a connection from ${caller}: ${why}${repetition}`)
  }
}

/** Creates a function that logs each warning only once, and only a limited number of them, because clients can cause them. */
export const warnOnce = (log: Log, source: Parameters<Log>[2] = "Clients"): ((text: string) => void) => {
  const logged = new Set<string>()
  return (text) => {
    if (logged.has(text) || logged.size >= detailsMax) return
    logged.add(text)
    log("WARN", text, source)
  }
}

/** The number of closed connections for each reason, such as `frame-length 3, own-id 1`; undefined if there are none. */
export const rejectionsText = (rejected: Readonly<Record<string, number>>): string | undefined => {
  const occurred = Object.entries(rejected).filter(([, count]) => count > 0)
  return occurred.length === 0 ? undefined : occurred.map(([reason, count]) => `${reason} ${count}`).join(", ")
}

/** The log levels from the most to the least verbose. */
export const logLevels = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF"] as const

/** The lowest level that an output accepts; OFF if it accepts none. */
export type LogThreshold = (typeof logLevels)[number]

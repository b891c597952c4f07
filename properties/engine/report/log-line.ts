/** The lines of a campaign that has only a log. If a page will show them, those with a time or a finding are printed as data. */

export type LogLine = {
  /** The line on a terminal. */
  readonly line: string
  /** Its time, and the rest of it. */
  readonly parts?: readonly [time: string, text: string]
  /** For a finding, the violated properties, as far as they have names. */
  readonly violated?: readonly string[]
}

/** The environment variable that asks a campaign for data. */
export const asData = "ZOOCHECK_LOG_AS_DATA"

/** Begins a line with data, as in a JSON text sequence (RFC 7464). */
const separator = "\u001E"

const printed = (logLine: LogLine): string => (process.env[asData] === undefined ? logLine.line : separator + JSON.stringify(logLine))

/** The line for an event of a run that has lasted for this time. */
export const eventLine = (elapsedMs: number, text: string): string => {
  const time = `${Math.round(elapsedMs / 1000)} s`
  return printed({ line: `${time.padStart(7)}  ${text}`, parts: [time, text] })
}

/** The line for a finding, such as a violation or a difference. */
export const findingLine = (line: string, ...violated: readonly string[]): string => printed({ line, violated })

/** Reads a line that a campaign has printed. */
export const readLogLine = (line: string): LogLine =>
  line.startsWith(separator) ? (JSON.parse(line.slice(separator.length)) as LogLine) : { line }

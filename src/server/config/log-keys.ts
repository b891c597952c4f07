/**
 * Reads the keys for the log. Their names are those in ZooKeeper's logging configuration. (Apache: conf/logback.xml,
 * conf/log4j.properties.)
 */
import { shown } from "../../base/printable.ts"
import { logLevels, type LogThreshold } from "../log/log.ts"
import { clamped, type Parsed, protection, type SettingsReader, value, wrong } from "./settings-reader.ts"

export type LogSettings = {
  /** The threshold of the standard output. */
  readonly console: LogThreshold
  /** The threshold of the log file; OFF if there is none. */
  readonly file: LogThreshold
  /** The folder of the log file; null for the default. */
  readonly folder: string | null
  /** The name of the log file; null for the default. */
  readonly name: string | null
  /** The size at which a log file is rotated, in bytes. */
  readonly bytesMax: number
  /** The number of old log files that are kept. */
  readonly keptFiles: number
  /** The audit log; null if it is disabled. */
  readonly audit: { readonly name: string; readonly threshold: LogThreshold } | null
}

/** Other names of log levels. */
const synonyms: Readonly<Record<string, LogThreshold>> = { ALL: "TRACE", FATAL: "ERROR", WARNING: "WARN" }

const threshold = (text: string): Parsed<LogThreshold> => {
  const upper = text.toUpperCase()
  const level = logLevels.find((one) => one === upper) ?? synonyms[upper]
  return level === undefined ? wrong(`${shown(text)} is not a log level`, `write one of ${logLevels.join(", ")}`) : value(level)
}

const bytesOf: Readonly<Record<string, number>> = { "": 1, K: 1024, M: 1024 ** 2, G: 1024 ** 3 }

const size = (text: string): Parsed<number> => {
  const [, digits, unit = ""] = /^([0-9]{1,15})\s*([kmg]?)b?$/i.exec(text) ?? []
  return digits === undefined
    ? wrong(`${shown(text)} is not a size`, "write a number with KB, MB or GB")
    : value(Math.max(Number(digits) * (bytesOf[unit.toUpperCase()] ?? 1), 1024))
}

/** The value of `zookeeper.root.logger`: a level and the outputs, such as `INFO, CONSOLE` or `INFO, ROLLINGFILE`. */
type Root = { readonly level: LogThreshold; readonly console: boolean; readonly file: boolean }

const root = (text: string): Parsed<Root> => {
  const [level = "", ...outputs] = text.split(",").map((part) => part.trim().toUpperCase())
  const read = threshold(level)
  if (read._tag === "Wrong") return read
  const file = outputs.includes("ROLLINGFILE")
  return value({ level: read.value, file, console: outputs.includes("CONSOLE") || !file })
}

const higher = (one: LogThreshold, other: LogThreshold): LogThreshold =>
  logLevels[Math.max(logLevels.indexOf(one), logLevels.indexOf(other))] ?? one

/** Reads the logging keys. */
export const readLogSettings = ({ get }: SettingsReader): LogSettings => {
  const rootLogger = get<Root | null>("root.logger", root, null)
  const given = (text: string): Parsed<string | null> => value(text === "" ? null : text)
  /** The threshold of an output. It is never lower than the level of the root logger. */
  const thresholdOf = (key: "console.threshold" | "log.threshold"): LogThreshold => {
    const own = get<LogThreshold | null>(key, threshold, null)
    return rootLogger === null ? (own ?? "INFO") : higher(own ?? rootLogger.level, rootLogger.level)
  }
  const isAudited = get("audit.enable", protection(false), false)
  const audit = {
    name: get("auditlog.file", given, null) ?? "zookeeper_audit.log",
    threshold: get("auditlog.threshold", threshold, "INFO"),
  }
  return {
    audit: isAudited ? audit : null,
    console: rootLogger?.console === false ? "OFF" : thresholdOf("console.threshold"),
    file: rootLogger?.file === true ? thresholdOf("log.threshold") : "OFF",
    folder: get<string | null>("log.dir", given, null),
    name: get<string | null>("log.file", given, null),
    bytesMax: get("log.maxfilesize", size, 256 * 1024 ** 2),
    keptFiles: get("log.maxbackupindex", (text) => clamped(text, { what: "the number of files", from: 0, to: 1000 }), 20),
  }
}

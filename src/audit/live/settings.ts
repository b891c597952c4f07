/** The settings of an audit. They have the same names on the command line and in a file. */
import { readFileSync } from "node:fs"
import { NotAudited } from "../not-audited.ts"
import { type Fault, type FaultCommand, faultCommands, faultsOf } from "./fault-commands.ts"
import { presetFor, type PresetName, presetNames } from "./fault-presets.ts"

/** All settings. Times are in seconds. */
export type Settings = {
  /** Without it, the audit runs until it is decided. */
  readonly seconds?: number
  readonly clients: number
  readonly rate: number
  readonly seed: number
  readonly timeout: number
  readonly auth: readonly string[]
  readonly faults?: PresetName
  readonly "fault-seconds": number
  readonly "fault-pause": number
} & { readonly [name in FaultCommand]?: string }

/** The shortest and the longest workload of an audit that runs until it is decided, in seconds. */
export const untilDecided = { seconds: 60, secondsMax: 900 } as const

/** The default settings. */
export const defaultSettings: Settings = {
  clients: 10,
  rate: 200,
  seed: 1,
  timeout: 30,
  auth: [],
  "fault-seconds": 15,
  "fault-pause": 10,
}

/** Returns the condition that a value violates, such as "must be a text"; undefined if the value is valid. */
type Check = (value: unknown) => string | undefined

const numberFrom =
  (least: number, most: number, isWhole = false): Check =>
  (value) =>
    typeof value === "number" && value >= least && value <= most && (!isWhole || Number.isInteger(value))
      ? undefined
      : `must be a ${isWhole ? "whole " : ""}number from ${least} to ${most}`
const text: Check = (value) => (typeof value === "string" ? undefined : "must be a text")

const daySeconds = 86_400
const checks: Readonly<Record<keyof Settings, Check>> = {
  seconds: numberFrom(1, 30 * daySeconds),
  clients: numberFrom(1, 1000, true),
  rate: numberFrom(1, 100_000),
  seed: numberFrom(0, 1e9, true),
  timeout: numberFrom(1, daySeconds),
  auth: (value) =>
    Array.isArray(value) && value.every((one) => typeof one === "string" && one.includes(":"))
      ? undefined
      : "must be a list of texts such as user:password",
  faults: (value) => (presetNames.some((name) => name === value) ? undefined : `must be one of ${presetNames.join(", ")}`),
  "fault-seconds": numberFrom(0.1, daySeconds),
  "fault-pause": numberFrom(0, daySeconds),
  ...(Object.fromEntries(faultCommands.map((name) => [name, text])) as Record<FaultCommand, Check>),
}

/** Checks settings. `source` is the place to name in messages. @throws NotAudited that names the first wrong setting */
const checked = (given: Readonly<Record<string, unknown>>, source: string): Partial<Settings> => {
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(checks, name)) throw new NotAudited(`${source}${name}: unknown setting; known are ${Object.keys(checks).join(", ")}`)
    const problem = checks[name as keyof Settings](value)
    // The message does not repeat credentials.
    if (problem !== undefined) throw new NotAudited(`${source}${name}${name === "auth" ? "" : ` ${JSON.stringify(value)}`}: ${problem}`)
  }
  return given
}

/** Reads a JSON file with settings. @throws NotAudited if the file cannot be read, or a setting is wrong */
const settingsIn = (file: string): Partial<Settings> => {
  let content: unknown
  try {
    content = JSON.parse(readFileSync(file, "utf8"))
  } catch (error) {
    throw new NotAudited(`${file}: ${(error as Error).message}`)
  }
  if (typeof content !== "object" || content === null || Array.isArray(content))
    throw new NotAudited(`${file}: must contain an object, such as {"seconds": 60}`)
  return checked(content as Readonly<Record<string, unknown>>, `${file}: `)
}

/** Combines the settings of the command line with those of a file. The command line has priority. @throws NotAudited for a wrong setting */
export const settingsFrom = (given: Readonly<Partial<Record<keyof Settings, unknown>>>, file: string | undefined): Settings => {
  const present = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
  return { ...defaultSettings, ...(file === undefined ? {} : settingsIn(file)), ...checked(present, "--") }
}

/**
 * The faults of the preset and of the single commands, which replace those of the preset. Reports the servers that the preset acts on if
 * the hosts alone do not determine them.
 * @throws NotAudited if the faults cannot be used
 */
export const faultsFrom = (settings: Settings, hosts: readonly string[], report: (line: string) => void): readonly Fault[] => {
  const preset = settings.faults === undefined ? { commands: {} } : presetFor(settings.faults, hosts)
  if (typeof preset === "string") throw new NotAudited(preset)
  const own = Object.fromEntries(faultCommands.flatMap((name) => (settings[name] === undefined ? [] : [[name, settings[name]]])))
  const faults = faultsOf({ ...preset.commands, ...own })
  if (typeof faults === "string") throw new NotAudited(faults)
  if (preset.notice !== undefined) report(preset.notice)
  return faults
}

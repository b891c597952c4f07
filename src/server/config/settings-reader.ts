/** Reads the values of configuration keys. Collects all problems and warnings, so that the user sees them together. */
import { isIPv4, isIPv6 } from "node:net"
import { shown } from "../../base/printable.ts"
import type { ReadFile } from "../../platform/small-files.ts"
import { isOwnKey, isProperty, type ReadKey } from "./keys.ts"

export type Problem = {
  readonly file: string
  /** Line number, starting at 1; null if the problem concerns the whole file or something that is missing. */
  readonly line: number | null
  /** The configuration key; null if the problem does not concern a key, for example in myid. */
  readonly key: string | null
  /** The mistake, as a clause. */
  readonly wrong: string
  /** The remedy, as a clause that begins with a verb. */
  readonly right: string
}

/** Formats a key as the beginning of a message. Quotes a key that is not printable. Returns an empty text if there is no key. */
const shownKey = (key: string | null): string => {
  if (key === null || key === "") return ""
  return `${/^[!-~]{1,80}$/.test(key) ? key : shown(key)}: `
}

/** Formats a problem as one line: `FILE:LINE: key: mistake; remedy`. Omits the line number and the key if they are null. */
export const problemLine = ({ file, line, key, wrong, right }: Problem): string =>
  `${file}${line === null ? "" : `:${line}`}: ${shownKey(key)}${wrong}; ${right}`

/** A parsed value with an optional warning, or a problem (`wrong`) with its remedy (`right`). */
export type Parsed<A> =
  | { readonly _tag: "Value"; readonly value: A; readonly warning?: string }
  | {
      readonly _tag: "Wrong"
      readonly wrong: string
      readonly right: string
      /** True if ZooKeeper also refuses to start with this value, or if the default would drop a protection. */
      readonly fatal?: boolean
    }

/** The result for a valid text. */
export const value = <A>(of: A): Parsed<A> => ({ _tag: "Value", value: of })

/** The result for a text that ZooKeeper accepts, but probably not with the meaning that the user intended. */
export const withWarning = <A>(of: A, warning: string): Parsed<A> => ({ _tag: "Value", value: of, warning })

/** The result for an invalid text. */
export const wrong = (what: string, right: string): Parsed<never> => ({ _tag: "Wrong", wrong: what, right })

/** The result for an invalid text that the default must not replace. */
export const fatal = (what: string, right: string): Parsed<never> => ({ _tag: "Wrong", wrong: what, right, fatal: true })

/** The largest Java int. Most numbers in ZooKeeper's configuration are Java ints. */
export const maxInt = 2 ** 31 - 1

/** The limits of a number. `what` describes it in messages, such as "milliseconds" or "a TCP port". */
export type Range = { readonly what: string; readonly from: number; readonly to: number }

const numberRemedy = ({ what, from, to }: Range): string => `write ${what} as a whole number from ${from} to ${to}`

const invalidNumber = (text: string, range: Range): Parsed<never> =>
  wrong(text === "" ? "has no value" : `${shown(text)} is not a whole number`, numberRemedy(range))

const outOfRange = (text: string, range: Range): Parsed<never> => wrong(`${shown(text).slice(1, -1)} is out of range`, numberRemedy(range))

/** Parses a decimal integer in a range. (Apache: Integer.parseInt.) */
export const integer = (text: string, range: Range): Parsed<number> => {
  if (!/^[+-]?[0-9]+$/.test(text)) return invalidNumber(text, range)
  const number = Number(text)
  if (number < range.from || number > range.to) return outOfRange(text, range)
  // Adding 0 converts -0 to 0.
  return value(number + 0)
}

/**
 * Parses an integer in the syntax of Java properties: decimal, hexadecimal (0x… or #…) or octal (0…). Returns undefined if the text is
 * invalid. (Apache: Integer.decode.)
 */
const decoded = (text: string): number | undefined => {
  const [, sign = "", hexadecimal, octal, decimal] = /^([+-]?)(?:(?:0x|#)([0-9a-f]+)|0([0-7]+)|([0-9]+))$/i.exec(text) ?? []
  const size =
    hexadecimal !== undefined ? Number.parseInt(hexadecimal, 16) : octal !== undefined ? Number.parseInt(octal, 8) : Number(decimal)
  if (Number.isNaN(size) || /^0[0-9]/.test(decimal ?? "")) return undefined
  return (sign === "-" ? -size : size) + 0
}

/**
 * Parses an integer in the syntax of Java properties. Replaces a number outside the range with the nearest limit, but refuses a number that
 * is not a Java int.
 */
export const clamped = (text: string, range: Range): Parsed<number> => {
  const number = decoded(text)
  if (number === undefined) return invalidNumber(text, range)
  if (number < -maxInt - 1 || number > maxInt) return outOfRange(text, range)
  const nearest = Math.min(Math.max(number, range.from), range.to)
  return nearest === number ? value(number) : withWarning(nearest, `${number} is out of range; using ${nearest}`)
}

/**
 * Parses an integer in the syntax of Java properties. Refuses a number that is too small, and replaces one that is too large with the
 * maximum.
 */
export const atLeast = (text: string, range: Range): Parsed<number> => {
  const number = decoded(text)
  return number !== undefined && number < range.from ? outOfRange(text, range) : clamped(text, range)
}

/** Parses an integer in the syntax of Java properties. Negative numbers become 0, which means "no limit" or "never". */
export const nonNegative = (text: string, { what, to }: Omit<Range, "from">): Parsed<number> => {
  const read = clamped(text, { what, from: -maxInt - 1, to })
  return read._tag === "Value" && read.value < 0 ? value(0) : read
}

const mebibytesByUnit: Readonly<Record<string, number>> = { k: 2 ** -10, m: 1, g: 2 ** 10, t: 2 ** 20 }

/** Parses a size as whole MiB: a whole number of MiB, or a number with a unit such as `m`, `MB` or `Gi`. As for `-Xmx`, all units are binary. */
export const mebibytes = (text: string, { from, to }: Omit<Range, "what">): Parsed<number> => {
  const right = `write MiB as a whole number from ${from} to ${to}, or a size with a unit, such as 512m or 2g`
  const [, plain, number = plain, unit = "m"] = /^(?:([+-]?\d+)|(\d+(?:\.\d+)?) *([kmgt])i?b?)$/i.exec(text) ?? []
  if (number === undefined) return wrong(`${shown(text)} is not a size`, right)
  const size = Math.floor(Number(number) * (mebibytesByUnit[unit.toLowerCase()] ?? 1))
  return size < from || size > to ? wrong(`${shown(text).slice(1, -1)} is out of range`, right) : value(size)
}

/** Parses `true` or `false`, ignoring case. (Apache: QuorumPeerConfig.parseBoolean.) */
export const boolean = (text: string): Parsed<boolean> => {
  const lower = text.toLowerCase()
  if (lower === "true" || lower === "false") return value(lower === "true")
  return wrong(text === "" ? "has no value" : `${shown(text)} is neither true nor false`, "write true or false")
}

/**
 * Parses a boolean in the syntax of Java properties: every text except `true` means false. Warns about a text that is neither true nor
 * false. `isTrueByDefault` is the default of the key: if it is false, an empty text needs no warning. (Apache: Boolean.parseBoolean.)
 */
export const flag =
  (isTrueByDefault: boolean) =>
  (text: string): Parsed<boolean> => {
    const read = boolean(text)
    if (read._tag === "Value" || (text === "" && !isTrueByDefault)) return value(read._tag === "Value" && read.value)
    return withWarning(false, `${read.wrong}; using false, as ZooKeeper does`)
  }

/**
 * Parses a boolean that enables a protection. ZooKeeper takes every text except `true` for false, so `yes` would disable it. An empty text
 * means the default.
 */
export const protection =
  (isTrueByDefault: boolean) =>
  (text: string): Parsed<boolean> => {
    if (text === "") return value(isTrueByDefault)
    const read = /^(?:no|off|0)$/i.test(text) ? value(false) : boolean(text)
    return read._tag === "Wrong" ? fatal(read.wrong, read.right) : read
  }

/** Parses a text that must not be empty. */
export const nonEmpty = (text: string): Parsed<string> =>
  text === "" ? wrong("has no value", "write one, or remove the line") : value(text)

/**
 * Returns true for the text `word`, and false for every other text. Warns about a text that is neither `word`, nor `usual`, nor empty.
 * (Apache: String.equals.)
 */
export const wordOr =
  (word: string, usual: string) =>
  (text: string): Parsed<boolean> => {
    if (text === word || text === usual || text === "") return value(text === word)
    return withWarning(false, `${shown(text)} is neither ${word} nor ${usual}; using ${usual}, as ZooKeeper does`)
  }

/** Parses a TCP port. */
export const port = (text: string): Parsed<number> => integer(text, { what: "a TCP port", from: 1, to: 65535 })

const label = /^[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?$/i

/** The problem with a text that cannot be a host; null if it may be valid. */
const hostDefect = (text: string): string | null => {
  if (isIPv4(text) || isIPv6(text)) return null
  const labels = text.replace(/\.$/, "").split(".")
  if (text.length > 253 || !labels.every((part) => part.length <= 63 && label.test(part))) return `${shown(text)} is not a valid host`
  // A name that ends with a number, such as 10.0.0.300, is a mistyped IPv4 address.
  return /(?:^|\.)[0-9]+\.?$/.test(text) ? `${shown(text)} is not a valid IPv4 address` : null
}

/**
 * Parses a host name, an IPv4 address, or an IPv6 address without brackets. Most invalid hosts cause only a warning, because ZooKeeper also
 * starts if the host of another server is invalid. It merely cannot reach that server.
 */
export const host = (text: string): Parsed<string> => {
  const right = "write a host name, an IPv4 address, or an IPv6 address in brackets"
  if (text === "") return withWarning("127.0.0.1", `names no host; using 127.0.0.1; ${right}`)
  const defect = hostDefect(text)
  if (defect === null) return value(text)
  return /^[ -~]{1,253}$/.test(text) ? withWarning(text, `${defect}; ${right}`) : fatal(defect, right)
}

/**
 * Parses the host of an address on which the server listens. An IPv6 address may have brackets. As in Java, an empty text means 127.0.0.1.
 */
export const listeningHost = (text: string): Parsed<string> =>
  text === "" ? withWarning("127.0.0.1", "has no value; using 127.0.0.1, as ZooKeeper does") : host(text.replace(/^\[(.*)\]$/, "$1"))

/** Parses a server id. ZooKeeper accepts every Java long, but a JavaScript number is exact only up to 2^53 - 1. */
export const serverId = (text: string): Parsed<number> => integer(text, { what: "an id", from: 0, to: Number.MAX_SAFE_INTEGER })

/** Parses a list separated by commas. */
export const words = (text: string): Parsed<readonly string[]> =>
  value(
    text
      .split(",")
      .map((word) => word.trim())
      .filter((word) => word !== ""),
  )

/** A setting, with the file or environment variable that contains it. */
export type Setting = {
  /** The path of the file, or the name of the environment variable. */
  readonly file: string
  /** The line number; null for an environment variable. */
  readonly line: number | null
  /** The key as the user has written it, such as `-Dzookeeper.snapCount`. */
  readonly key: string
  readonly value: string
}

/** True if a setting enables something: its value is not empty, 0, false or a similar word. */
export const isOn = (given: Setting | undefined): boolean => given !== undefined && !/^(?:|0|false|no|none|off)$/i.test(given.value)

export type SettingsReader = {
  /**
   * Returns the value of a key, which `read` parses. Returns `fallback` if the key is not set. If the value is invalid, also returns
   * `fallback`, and reports the problem, so that the other keys can still be checked.
   */
  readonly get: <A>(key: ReadKey, read: (text: string) => Parsed<A>, fallback: A) => A
  /** True if the key is set. */
  readonly isGiven: (key: ReadKey) => boolean
  /** Returns all settings whose key has this prefix, with the rest of the key. */
  readonly family: (beginning: string) => readonly (readonly [rest: string, given: Setting])[]
  /** Reports a problem with a key or a setting, unless it already has one. The server does not start. */
  readonly refuse: (key: ReadKey | Setting, wrong: string, right: string) => void
  /** Reports a warning about a key. */
  readonly warn: (key: ReadKey, text: string) => void
  readonly readFile: ReadFile
  /** True if a problem with this key was reported. */
  readonly isRefused: (key: ReadKey) => boolean
  /** Returns a reader for keys that the server does not use. It reports problems only as warnings. */
  readonly unused: () => SettingsReader
}

/** Formats a warning about a setting. */
export const warningLine = ({ file, line, key }: Omit<Setting, "value">, text: string): string =>
  `${file}${line === null ? "" : `:${line}`}: ${shownKey(key)}${text}`

/** Creates a reader, which appends the problems and warnings that it finds to `problems` and `warnings`. */
export const settingsReader = (
  file: string,
  settings: ReadonlyMap<string, Setting>,
  problems: Problem[],
  warnings: string[],
  readFile: ReadFile,
): SettingsReader => {
  const refused = new Set<string>()
  const placeOf = (key: ReadKey | Setting): Omit<Setting, "value"> =>
    typeof key === "string" ? (settings.get(key) ?? { file, line: null, key }) : key
  // Several ports read the same keys.
  const warn = (key: ReadKey | Setting, text: string): void => {
    const line = warningLine(placeOf(key), text)
    if (!warnings.includes(line)) warnings.push(line)
  }
  const make = (isUsed: boolean): SettingsReader => {
    const refuse: SettingsReader["refuse"] = (key, fault, right) => {
      if (!isUsed) return warn(key, `${fault}; ${right}`)
      const place = placeOf(key)
      if (!refused.has(place.key)) problems.push({ file: place.file, line: place.line, key: place.key, wrong: fault, right })
      refused.add(place.key)
    }
    return {
      get: (key, read, fallback) => {
        const given = settings.get(key)
        if (given === undefined) return fallback
        const result = read(given.value)
        if (result._tag === "Value") {
          if (result.warning !== undefined) warn(key, result.warning)
          return result.value
        }
        // If the key is a Java property, and its value in zoo.cfg is invalid, ZooKeeper uses the default. This function does the same, and
        // reports a warning. An invalid value in an environment variable is reported as a problem instead, so that the server does not
        // start until the user has corrected it. So is one of zoocheck's own keys, whose default can be the opposite of the user's intent.
        const hasDefault = isProperty(key) && result.fatal !== true
        if (hasDefault && given.value === "") return fallback
        if (hasDefault && given.line !== null && !isOwnKey(key)) warn(key, `${result.wrong}; using the default`)
        else refuse(key, result.wrong, result.right)
        return fallback
      },
      isGiven: (key) => settings.has(key),
      family: (beginning) =>
        [...settings].flatMap(([key, given]) => (key.startsWith(beginning) ? [[key.slice(beginning.length), given] as const] : [])),
      refuse,
      warn,
      readFile,
      isRefused: (key) => refused.has(placeOf(key).key),
      unused: () => make(false),
    }
  }
  return make(true)
}

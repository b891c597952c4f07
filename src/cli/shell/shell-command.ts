/** The parts that the shell's commands share: their interface, their arguments, and the formats of results and errors. */
import * as errors from "../../client/error.ts"
import type { Acl, Client, Stat, WatchEvent } from "../../client/index.ts"
import { errorCode } from "../../store/request/error-code.ts"
import { dateText } from "../java-date.ts"

/** The arguments of a command, its client and its outputs. */
export type Call = Arguments & {
  readonly client: Client
  /** Prints a line of the result. */
  readonly out: (line: string) => void
  /** Prints a line to standard error. Used for the lines that zkCli writes there. */
  readonly err: (line: string) => void
  /** Prints a watch event. */
  readonly event: (type: string, path: string) => void
  /** Prints the events of watches. All watches have this same listener, so that a change that triggers several of them is printed once. */
  readonly watch: (event: WatchEvent) => void
  readonly signal: AbortSignal | undefined
}

/** A command that sends requests to a server. */
export type ShellCommand = {
  readonly name: string
  /** The arguments in zkCli's notation. */
  readonly usage: string
  readonly flags: FlagNames
  /** The minimum number of arguments without flags. Further ones are ignored, as by zkCli. */
  readonly words: number
  /** True if further arguments are an error. */
  readonly refusesMore?: true
  /** The flag that can also be written as the second argument, as before ZooKeeper 3.5: `delete /a 3` means `delete -v 3 /a`. */
  readonly positionalFlag?: "v" | "w"
  readonly run: (call: Call) => Promise<void>
}

/** The error for wrong arguments of a command. */
export class UsageError extends Error {}

/** The value of a flag as a whole number; undefined without the flag. @throws UsageError if the value is not a whole number */
export const numberOf = ({ flags }: Arguments, flag: string): number | undefined => {
  const text = flags.get(flag)
  if (text === undefined) return undefined
  if (!/^-?\d+$/.test(text)) throw new UsageError(`-${flag} must be a whole number, not ${JSON.stringify(text)}`)
  return Number(text)
}

/** ZooKeeper's names of the events. */
const eventNames: Readonly<Partial<Record<WatchEvent["type"], string>>> = {
  created: "NodeCreated",
  deleted: "NodeDeleted",
  dataChanged: "NodeDataChanged",
  childrenChanged: "NodeChildrenChanged",
}

/**
 * Returns a listener that prints the events of watches. Does not print `missed`, because ZooKeeper has no such event. The shell also prints the session
 * states, which show that events may have been missed.
 */
export const watchPrinter =
  (event: Call["event"]) =>
  ({ type, path }: WatchEvent): void => {
    const name = eventNames[type]
    if (name !== undefined) event(name, path)
  }

// Splits a line into words, and words into flags and arguments, like zkCli.

/** A word, or text in quotation marks. A quotation mark that is not closed is ignored. */
const wordPattern = /"([^"]*)"|'([^']*)'|([^\s"']\S*)/g

/** Splits a line into words. */
export const splitWords = (line: string): readonly string[] =>
  Array.from(line.matchAll(wordPattern), ([, double, single, plain]) => double ?? single ?? plain ?? "")

/** The flags of a command. A colon after a name means that the flag has a value. */
type FlagNames = readonly string[]

export type Arguments = {
  /**
   * The flags with their values. A flag that takes no value has an empty string as its value. The values of a repeated flag are joined by
   * commas.
   */
  readonly flags: ReadonlyMap<string, string>
  /** The arguments without flags. */
  readonly words: readonly string[]
}

/**
 * Separates the flags from the other words. Several flags can be joined, as in `-sw`, and a value can follow its flag directly, as in `-v3` or
 * `-v=3`. Words after `--` are never flags. Returns an error message if a flag is wrong. (Apache: DefaultParser of commons-cli.)
 */
export const parseArguments = (names: FlagNames, all: readonly string[]): Arguments | string => {
  const flags = new Map<string, string>()
  const words: string[] = []
  const setValue = (name: string, value: string): void => {
    const before = flags.get(name)
    flags.set(name, before === undefined ? value : `${before},${value}`)
  }
  for (let at = 0; at < all.length; at += 1) {
    const word = all[at] ?? ""
    if (word === "--") return { flags, words: [...words, ...all.slice(at + 1)] }
    if (!/^-./.test(word)) {
      words.push(word)
      continue
    }
    // The flags in this word, and the value that follows the last one.
    const [, name = "", given] = /^-([^=]+)(?:=(.*))?$/s.exec(word) ?? []
    const isWhole = names.includes(name) || names.includes(`${name}:`)
    const letters = isWhole ? [name] : name.split("")
    for (const [index, letter] of letters.entries()) {
      if (names.includes(letter) && (given === undefined || index < letters.length - 1)) {
        flags.set(letter, "")
        continue
      }
      if (!names.includes(`${letter}:`)) return `unknown flag ${word}; if it is not a flag, write -- before it`
      const rest = isWhole ? "" : name.slice(index + 1)
      const value = rest === "" ? (given ?? all[(at += 1)]) : `${rest}${given === undefined ? "" : `=${given}`}`
      if (value === undefined) return `-${letter} needs a value`
      setValue(letter, value)
      break
    }
  }
  return { flags, words }
}

// Formats numbers, times, lists and access control lists like zkCli.

/** Formats a 64-bit number in hexadecimal, without a sign, like Java. */
export const hex = (number: bigint): string => `0x${BigInt.asUintN(64, number).toString(16)}`

/** The lines that `stat` prints. */
export const statLines = (stat: Stat): readonly string[] => [
  `cZxid = ${hex(stat.czxid)}`,
  `ctime = ${dateText(stat.ctime)}`,
  `mZxid = ${hex(stat.mzxid)}`,
  `mtime = ${dateText(stat.mtime)}`,
  `pZxid = ${hex(stat.pzxid)}`,
  `cversion = ${stat.cversion}`,
  `dataVersion = ${stat.version}`,
  `aclVersion = ${stat.aversion}`,
  `ephemeralOwner = ${hex(stat.ephemeralOwner)}`,
  `dataLength = ${stat.dataLength}`,
  `numChildren = ${stat.numChildren}`,
]

/** A list of names on one line. */
export const listLine = (names: readonly string[]): string => `[${names.join(", ")}]`

/** The letters of the permissions with their bits, in the order in which they are printed. */
const permissionLetters = [
  ["c", 4],
  ["d", 8],
  ["r", 1],
  ["w", 2],
  ["a", 16],
] as const

/** The lines that `getAcl` prints. */
export const aclLines = (acl: readonly Acl[]): readonly string[] =>
  acl.flatMap(({ perms, scheme, id }) => {
    const given = permissionLetters.filter(([, bit]) => (perms & bit) !== 0).map(([letter]) => letter)
    return [`'${scheme},'${id}`, `: ${given.join("")}`]
  })

/** Parses `scheme:id:perms,…`, in which ids may contain colons. Omits invalid entries and letters, and returns a problem for each of them. */
export const parseAcl = (text: string): { readonly acl: readonly Acl[]; readonly problems: readonly string[] } => {
  const acl: Acl[] = []
  const problems: string[] = []
  for (const entry of text.split(",")) {
    const [, scheme, id, perms] = /^([^:]*):(.*):([^:]*)$/s.exec(entry) ?? []
    if (scheme === undefined || id === undefined || perms === undefined) {
      problems.push(`${entry} does not have the form scheme:id:perm`)
      continue
    }
    const bits = perms.split("").map((letter) => {
      const bit = permissionLetters.find(([known]) => known === letter)?.[1]
      if (bit === undefined) problems.push(`Unknown perm type: ${letter}`)
      return bit ?? 0
    })
    acl.push({ scheme, id, perms: bits.reduce<number>((all, bit) => all | bit, 0) })
  }
  return { acl, problems }
}

/** Formats bytes as a table of hexadecimal numbers and ASCII characters, 16 in each row. (Netty: ByteBufUtil.prettyHexDump.) */
export const hexDump = (bytes: Uint8Array): string => {
  if (bytes.length === 0) return ""
  const digits = (number: number, length: number): string => number.toString(16).padStart(length, "0")
  const rows = Array.from({ length: Math.ceil(bytes.length / 16) }, (_, row) => {
    const part = Array.from(bytes.subarray(16 * row, 16 * (row + 1)))
    const numbers = part.map((byte) => ` ${digits(byte, 2)}`).join("")
    const characters = part.map((byte) => (byte > 0x1f && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("")
    return `|${digits(16 * row, 8)}|${numbers.padEnd(48)} |${characters.padEnd(16)}|`
  })
  const line = `+--------+${"-".repeat(49)}+${"-".repeat(16)}+`
  const columns = Array.from({ length: 16 }, (_, column) => `  ${column.toString(16)}`).join("")
  return [`         +${"-".repeat(49)}+`, `         |${columns} |`, line, ...rows, line].join("\n")
}

// Error messages of the shell.

/** zkCli's messages for common errors. Scripts search for them. (Apache: CliWrapperException.) */
const errorMessages = [
  [errors.NoNode, "Node does not exist"],
  [errors.NodeExists, "Node already exists"],
  [errors.NotEmpty, "Node not empty"],
  [errors.BadVersion, "version No is not valid "],
  [errors.NoChildrenForEphemerals, "Ephemerals cannot have children"],
  [errors.NoAuth, "Insufficient permission "],
  [errors.InvalidACL, "Acl is not valid "],
  [errors.QuotaExceeded, "Quota has exceeded "],
  [errors.NotReadOnly, "Not a read-only call"],
] as const

/** ZooKeeper's names of error codes, if they are not those of the client's classes. (Apache: KeeperException.getCodeMessage.) */
const codeNames: ReadonlyMap<number, string> = new Map([
  [errorCode.sessionExpired, "Session expired"],
  [errorCode.noWatcher, "No such watcher"],
  [errorCode.reconfigDisabled, "Reconfig is disabled"],
  [errorCode.ephemeralOnLocalSession, "Ephemeral node on local session"],
  [errorCode.sessionClosedRequireSaslAuth, "Session closed because client failed to authenticate"],
])

/** The message for an error of a request. Scripts also search for `KeeperErrorCode = …`. */
export const messageOf = (error: unknown): string => {
  const known = errorMessages.find(([kind]) => error instanceof kind)
  if (known !== undefined) return `${known[1]}: ${(error as errors.NoNode).path ?? ""}`
  if (!(error instanceof Error)) return String(error)
  if (!("code" in error) || typeof error.code !== "number" || error instanceof errors.BadArguments) return error.message
  const at = "path" in error && typeof error.path === "string" ? ` for ${error.path}` : ""
  return `KeeperErrorCode = ${codeNames.get(error.code) ?? error.name}${at}; ${error.message}`
}

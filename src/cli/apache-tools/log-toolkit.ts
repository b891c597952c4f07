/** Prints, repairs and chops logs. (Apache: TxnLogToolkit.) */
import { existsSync } from "node:fs"
import * as Zxid from "../../base/zxid.ts"
import type { FileReading, FileRequest } from "../../store/storage/directory.ts"
import { headerBytes, readMark } from "../../store/storage/log-entry.ts"
import type { Acl } from "../../store/tree/acl.ts"
import type { Txn } from "../../store/tree/txn.ts"
import { decodeTxn } from "../../store/tree/txn-codec.ts"
import { emptyLayout, locate } from "../../store/tree/txn-layout.ts"
import type { Input } from "../../store/wire/input.ts"
import * as Jute from "../../store/wire/jute.ts"
import { dateFormat, localeOf } from "../java-date.ts"
import { chopLog, type LogRecord, readLogFile, readRecords, type RecordsEnd, repairedLog } from "./log-files.ts"
import { type Console, ignoringClosedOutput, type Option, parseOptions, ToolFailure, unexpectedError } from "./tool.ts"

const options: readonly Option[] = [
  { short: "h", long: "help" },
  { short: "r", long: "recover" },
  { short: "v", long: "verbose" },
  { short: "d", long: "dump" },
  { short: "y", long: "yes" },
  { short: "c", long: "chop" },
  { short: "z", long: "zxid", hasValue: true },
]

const usage = `usage: zkTxnLogToolkit.sh [-r [-v] [-y]] LOG
       zkTxnLogToolkit.sh -c -z ZXID LOG
Prints the transactions of a log.
  -r, --recover      repair wrong checksums: write LOG.fixed, and ask before each change
  -v, --verbose      with -r: print all transactions, not only damaged ones
  -y, --yes          with -r: do not ask
  -c, --chop         create LOG.chopped<ZXID> with the transactions up to the zxid given by -z; the name has the zxid in decimal
  -z, --zxid ZXID    decimal, or hexadecimal with 0x
  -d, --dump         print the transactions; the default
  -h, --help         print this text
`

/** Runs the command line of `zkTxnLogToolkit.sh`. Returns the exit code. */
export const runLogToolkit = async (args: readonly string[], console: Console): Promise<number> => {
  const given = parseOptions(options, args)
  if (typeof given === "string") {
    console.err(`${given}\n`)
    console.out(usage)
    return unexpectedError
  }
  const { options: chosen, words } = given
  const [path] = words
  if (chosen.has("h") || path === undefined) {
    console.out(usage)
    return chosen.has("h") ? 0 : unexpectedError
  }
  const zxid = chosen.get("z")
  if (chosen.has("c") && zxid !== undefined) return chopLog(path, zxid, ignoringClosedOutput(console))
  if (!chosen.has("r")) return readLogFile(path, console, (input) => printLog(path, input, console))

  const target = `${path}.fixed`
  if (existsSync(target)) throw new ToolFailure(unexpectedError, `${target} exists already; move it away first`)
  const repair = { target, isVerbose: chosen.has("v"), asks: !chosen.has("y") }
  const quiet = ignoringClosedOutput(console)
  return readLogFile(path, quiet, (input) => printLog(path, input, quiet, repair))
}

// Prints the transactions of a log, and repairs their checksums. (Apache: TxnLogToolkit.dump.)

/** Settings of a repair. */
type Repair = {
  /** The path of the new file. */
  readonly target: string
  /** Prints all transactions, not only those with a wrong checksum. */
  readonly isVerbose: boolean
  /** Asks before each change. */
  readonly asks: boolean
}

/**
 * Returns a function that asks for permission to repair a checksum. Each word of the input is an answer, so one line can contain several
 * answers.
 */
const questions = ({ out, readLine }: Console): (() => boolean) => {
  let words: string[] = []
  return () => {
    while (true) {
      out("Would you like to fix it (Yes/No/Abort) ? ")
      while (words.length === 0) {
        const line = readLine()
        if (line === undefined)
          throw new ToolFailure(unexpectedError, "the input ended without an answer; use -y to repair all checksums without questions")
        words = line.split(/\s+/).filter((word) => word !== "")
      }
      const answer = words.shift() ?? ""
      if (/^y/i.test(answer)) return true
      if (/^n/i.test(answer)) return false
      if (/^a/i.test(answer)) throw new ToolFailure(0, "aborted; no file was written")
    }
  }
}

/** A problem after the last valid entry. */
type EndProblem = { readonly what: string; readonly isDamage: boolean }

/**
 * Describes the problem after the last valid entry; undefined if nothing follows, or only zeros that begin at or after `durable`. `durable`
 * is the offset up to which the file was flushed; 0 if it is unknown. A crash cannot leave an entry before this offset incomplete.
 */
const endProblem = ({ why, offset, rest }: RecordsEnd, durable: number): EndProblem | undefined => {
  if (why === "length") return { what: "an entry with an impossible length follows", isDamage: true }
  if (why === "partial") return { what: "this entry does not end with the byte B", isDamage: true }
  if (rest !== "none" && offset < durable)
    return {
      what: `the next entry is damaged, and not just incomplete after a crash, because the file was flushed up to offset ${durable}`,
      isDamage: true,
    }
  return rest === "others" ? { what: "an incomplete entry follows, as after a crash", isDamage: false } : undefined
}

/** Prints a log whose header was read. With `repair`, also writes a repaired copy. Returns the exit code. */
function* printLog(path: string, input: Input<FileRequest>, console: Console, repair?: Repair): FileReading<number> {
  const { out, err, environment } = console
  const dateOf = dateFormat(localeOf(environment), "short, with the time zone")
  const mayFix = questions(console)
  const { durable } = readMark(input.view)
  const copy = repair && repairedLog(repair.target, input.bytes.slice(0, headerBytes))
  let [entries, fixed, unreadable] = [0, 0, 0]

  /** Prints an entry. Returns true if its checksum must be repaired. */
  const print = ({ offset, txn, stored, actual }: LogRecord): boolean => {
    const line = txnLine(txn, dateOf)
    const isWrong = stored !== actual
    if (typeof line !== "string") {
      unreadable += 1
      err(`${path}, offset ${offset}: ${isWrong ? "wrong checksum, and " : ""}this transaction cannot be read: ${line.wrong}\n`)
      return false
    }
    if (isWrong) out(`CRC ${repair?.asks === false ? "FIXED" : "ERROR"} - ${line}`)
    const isFixed = isWrong && repair !== undefined && (!repair.asks || mayFix())
    if (repair === undefined || repair.isVerbose) out(line)
    return isFixed
  }

  try {
    const end = yield* readRecords(input, (record) => {
      const isFixed = print(record)
      if (!record.hasEnd) return true
      copy?.add(record, isFixed)
      entries += 1
      if (isFixed) fixed += 1
      return true
    })
    if (end.why === "end") out(`EOF reached after ${entries} txns.\n`)
    const problem = endProblem(end, durable)
    const copied = repair === undefined ? "" : `; ${repair.target} has only the entries before this offset: ${entries} in total`
    if (problem !== undefined) err(`${path}, offset ${end.offset}: ${problem.what}${copied}\n`)
    copy?.finish(end.offset)
    if (repair !== undefined && end.why === "end") out(`Recovery file ${repair.target} has been written with ${fixed} fixed CRC error(s)\n`)
    return problem?.isDamage !== true && unreadable === 0 ? 0 : unexpectedError
  } finally {
    copy?.close()
  }
}

// Formats transactions like the tool of Apache ZooKeeper 3.9. (Apache: TxnLogToolkit.getFormattedTxnStr, ToStringOutputArchive.)

const hex = (number: bigint): string => BigInt.asUintN(64, number).toString(16)

/** The characters that are escaped in text fields, and their escapes. */
const escapes: Readonly<Record<string, string>> = { "\0": "%00", "\n": "%0A", "\r": "%0D", ",": "%2C", "}": "%7D", "%": "%25" }

const escaped = (text: string): string => `'${text.replaceAll(/[\0\n\r,}%]/g, (character) => escapes[character] ?? character)}`

/** The fields of an entry of an access control list. */
const aclFields = ({ perms, scheme, id }: Acl): string => `${perms},s{${escaped(scheme)},${escaped(id)}}\n`

/** A list in Java's notation. Each of its entries ends with a line end. */
const aclText = (acl: readonly Acl[] | null): string => (acl === null ? "null" : `[${acl.map(aclFields).join(", ")}]`)

const dataText = (data: Uint8Array | null): string =>
  data === null ? "" : Buffer.from(data.buffer, data.byteOffset, data.length).toString()

/** The undecoded parts of a multi, which Apache's tools print as text. */
const partsIn = (bytes: Uint8Array): readonly (Uint8Array | null)[] => {
  const layout = emptyLayout()
  const reader = Jute.readerOf(bytes)
  locate(reader, layout)
  Jute.rewind(reader, layout.body.listFrom, bytes.length)
  return Array.from({ length: layout.body.listCount }, () => {
    Jute.readInt(reader, "type")
    return Jute.readBuffer(reader, "data")
  })
}

const bodyText = (txn: Txn, bytes: Uint8Array): string => {
  switch (txn._tag) {
    case "create":
    case "create2":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.ephemeral},${txn.parentCVersion}`
    case "createV0":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.ephemeral},-1`
    case "createContainer":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.parentCVersion}`
    case "createTTL":
      return `${txn.path},${dataText(txn.data)},${aclText(txn.acl)},${txn.parentCVersion},${txn.ttl}`
    case "delete":
    case "deleteContainer":
      return `${escaped(txn.path)}\n`
    case "setData":
    case "reconfig":
      return `${txn.path},${dataText(txn.data)},${txn.version}`
    case "setACL":
      return `${escaped(txn.path)},v{${(txn.acl ?? []).map((entry) => `s{${aclFields(entry).trimEnd()}}`).join(",")}},${txn.version}\n`
    case "createSession":
      return `${txn.timeOut}\n`
    case "closeSession":
      return txn.paths === null ? "" : `v{${txn.paths.map(escaped).join(",")}}\n`
    case "error":
      return `${txn.err}\n`
    case "multi":
      return partsIn(bytes)
        .map((part, index) => `${txn.txns[index]?._tag}:${dataText(part)}`)
        .join(";")
  }
}

/**
 * The line for a transaction, or the reason why the bytes are not a valid transaction. The text can have several lines, because data and
 * access control lists can contain line ends.
 */
const txnLine = (bytes: Uint8Array, dateOf: (time: number) => string): string | { readonly wrong: string } => {
  const record = decodeTxn(bytes)
  if (Jute.isMalformed(record)) return { wrong: `its field ${record.field} cannot be read: ${record.what}` }
  const { header, txn } = record
  const { clientId, cxid, zxid, time } = header
  const ids = `session 0x${hex(clientId)} cxid 0x${hex(BigInt(cxid))} zxid ${Zxid.format(zxid)}`
  const line = `${dateOf(Number(time))} ${ids} ${txn._tag === "createV0" ? "create" : txn._tag} ${bodyText(txn, bytes)}`
  return line.endsWith("\n") ? line : `${line}\n`
}

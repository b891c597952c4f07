/** Prints, repairs and chops logs. (Apache: TxnLogToolkit.) */
import { existsSync } from "node:fs"
import type { FileReading, FileRequest } from "../../store/storage/directory.ts"
import { headerBytes, readMark } from "../../store/storage/log-entry.ts"
import type { Input } from "../../wire/input.ts"
import { dateFormat, localeOf } from "../java-date.ts"
import { type Console, ignoringClosedOutput } from "./console.ts"
import { chopLog, repairedLog } from "./log-copies.ts"
import { type LogRecord, readLogFile, readRecords, type RecordsEnd } from "./log-files.ts"
import { type Option, parseOptions } from "./options.ts"
import { ToolFailure, unexpectedError } from "./tool.ts"
import { txnLine } from "./transaction-text.ts"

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

/** Prints a log whose header was read. With `repair`, also writes a repaired copy. Returns the exit code. (Apache: TxnLogToolkit.dump.) */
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

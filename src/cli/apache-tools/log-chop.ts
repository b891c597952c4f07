/** Copies the beginning of a log, up to a transaction. (Apache: LogChopper.) */
import { basename } from "node:path"
import * as Zxid from "../../base/zxid.ts"
import type { FileReading, FileRequest } from "../../storage/directory.ts"
import { headerBytes, zxidOf } from "../../storage/log-entry.ts"
import type { Input } from "../../wire/input.ts"
import type { Console } from "./console.ts"
import { ToolFailure, unexpectedError } from "./failure.ts"
import { readLogFile } from "./log-file.ts"
import { readRecords, type RecordsEnd } from "./log-records.ts"
import { newFile } from "./new-file.ts"

/** Parses a number like `Long.decode`: decimal, hexadecimal with 0x or #, or octal with 0. */
const decodedZxid = (text: string): bigint | undefined => {
  const [, hexadecimal, octal, decimal] = /^\+?(?:(?:0x|#)([0-9a-f]+)|0([0-7]+)|(0|[1-9]\d*))$/i.exec(text) ?? []
  const digits = hexadecimal === undefined ? (octal === undefined ? decimal : `0o${octal}`) : `0x${hexadecimal}`
  const number = digits === undefined ? undefined : BigInt(digits)
  return number === undefined || number >= 2n ** 63n ? undefined : number
}

/** A zxid in hexadecimal, without 0x. */
const digitsOf = (zxid: Zxid.Zxid): string => Zxid.format(zxid).slice(2)

/** The message about missing transactions between two entries; undefined if there are none. */
const gapBetween = (before: Zxid.Zxid, after: Zxid.Zxid): string | undefined => {
  const isInEpoch = before.epoch === after.epoch
  if (after.counter === (isInEpoch ? before.counter + 1 : 1)) return undefined
  return `There is ${isInEpoch ? "intra" : "inter"}-epoch gap between ${digitsOf(before)} and ${digitsOf(after)}\n`
}

/** The defect after the copied entries; undefined if there is none. */
const defectAt = (why: RecordsEnd["why"], isExceeded: boolean): string | undefined => {
  if (why === "length") return "an entry has an impossible length"
  return why === "end" || isExceeded ? undefined : "Last transaction was partial."
}

/** Copies the entries up to a zxid. Creates the new file only if the log contains a transaction with this zxid. */
function* chop(path: string, input: Input<FileRequest>, { out, err }: Console, last: Zxid.Zxid): FileReading<void> {
  const target = `${path}.chopped${(BigInt(last.epoch) << 32n) | BigInt(last.counter)}`
  const file = newFile(target)
  const fail = (reason: string): void => out(`Got exception: ${reason}\n`)
  let before: Zxid.Zxid | undefined
  let count = 0
  let hasLast = false
  let isExceeded = false
  let wrongSum: string | undefined
  try {
    file.write(input.bytes.slice(0, headerBytes))
    const { why } = yield* readRecords(input, ({ txn, entry, stored, actual, hasEnd }) => {
      if (stored !== actual) wrongSum = `CRC doesn't match ${stored} vs ${actual}`
      if (wrongSum !== undefined || !hasEnd) return false
      const zxid = zxidOf(txn)
      out((before && gapBetween(before, zxid)) ?? "")
      isExceeded = Zxid.compare(zxid, last) > 0
      if (isExceeded) return false
      hasLast ||= Zxid.equal(zxid, last)
      file.write(entry)
      before = zxid
      count += 1
      return true
    })
    const defect = wrongSum ?? defectAt(why, isExceeded)
    if (defect !== undefined) {
      fail(defect)
      if (!hasLast) return
      file.finish()
      return err(`${path}: damage follows the transaction ${Zxid.format(last)}; ${target} is complete\n`)
    }
    if (isExceeded)
      out(hasLast ? `Chopping at ${digitsOf(last)} new log has ${count} records\n` : `This log does not contain zxid ${digitsOf(last)}\n`)
    else out(`EOF reached after ${count} txns.\n`)
    // If the log ends with the requested zxid, nothing is cut off, but the new file is created anyway, with the whole log.
    if (hasLast) file.finish()
    if (!hasLast || !isExceeded) fail(`Failed to chop ${basename(path)}`)
  } finally {
    file.close()
  }
}

/**
 * Writes the transactions of a log up to a zxid into a new file. Like Apache's tool, returns 0 even if the log does not contain the zxid.
 */
export const chopLog = async (path: string, zxid: string, console: Console): Promise<number> => {
  const number = decodedZxid(zxid)
  if (number === undefined) throw new ToolFailure(unexpectedError, `-z ${zxid}: a zxid is a number like 4294967301 or 0x100000005`)
  const last = { epoch: Number(number >> 32n), counter: Number(number & 0xffff_ffffn) }
  await readLogFile(path, console, (input) => chop(path, input, console, last))
  return 0
}

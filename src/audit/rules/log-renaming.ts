/** Advises how to correct the name of a log without losing transactions. */
import * as Zxid from "../../base/zxid.ts"
import { logName } from "../../storage/directory.ts"
import type { LogFacts } from "../log-facts.ts"

/** True if another log has all transactions of this one. */
const isContained = (log: LogFacts, other: LogFacts): boolean => {
  if (log.unreadable !== undefined || log.end.why._tag === "Damaged") return false
  const { records } = log.end
  if (log.lowest === undefined || log.last === undefined || other.lowest === undefined || other.last === undefined) return records === 0
  const isWithin = Zxid.compare(other.lowest, log.lowest) <= 0 && Zxid.compare(log.last.zxid, other.last.zxid) <= 0
  // The transactions count as repeated in the log that was read later.
  return isWithin && (log.repeated === records || other.repeated >= records)
}

/** The action for a log with a wrong name. */
export const renaming = (log: LogFacts, logs: readonly LogFacts[]): string => {
  const rightName = logName(log.first?.zxid ?? log.label)
  const other = logs.find(({ name }) => name === rightName)
  if (other === undefined) return `Find out where the file comes from. If somebody has renamed it, rename it to ${rightName}.`
  if (isContained(log, other)) return `Find out where the file comes from, and move it away: all its transactions are also in ${rightName}.`
  if (isContained(other, log))
    return `Move ${rightName} away, because this file has all its transactions. Then rename this file to ${rightName}.`
  if (other.first !== undefined && logName(other.first.zxid) === rightName)
    return `Keep both files: ${rightName} begins with the same transaction, but the files differ. Save the transactions of both with \`zoocheck audit rescue\`.`
  const otherName = other.first === undefined ? "the zxid of its first transaction" : logName(other.first.zxid)
  return `Keep both files: ${rightName} exists as well, and has other transactions. Move ${rightName} to another folder, and rename this file to ${rightName}. Then rename the other file to ${otherName}, and move it back if no file has this name. Run the audit again before you rename more files.`
}

/** Formats the comparison of two trees as text. */
import { counted } from "../../base/plural.ts"
import * as Zxid from "../../base/zxid.ts"
import type { Cause } from "../causes.ts"
import type { DiffReport, SubtreeDifference } from "../diff.ts"
import { timeText } from "../transactions.ts"
import { columns } from "./report-text.ts"

const causeText = (cause: Cause | null): string => {
  if (cause === null) return "not in the logs"
  const { zxid, session, timeMs, type } = cause
  return session === null || timeMs === null ? zxid : `${zxid} ${type ?? ""} by ${session} at ${timeText(timeMs)}`
}

const kindText = ({ kind, fields }: SubtreeDifference): string => (kind === "changed" ? `changed: ${fields.join(", ")}` : kind)

const pathText = ({ path, below }: SubtreeDifference): string => (below === 0 ? path : `${path} and ${counted(below, "node")} below`)

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/")) || "/"

/** If at most this many siblings have the same difference, all of them are listed. Of a larger group, only the first three are listed. */
const listedMax = 5

/** The lowest and the highest zxid of the transactions that caused these differences. */
const rangeText = (differences: readonly SubtreeDifference[]): string => {
  const zxids = differences.flatMap(({ cause }) => Zxid.parse(cause?.zxid ?? "") ?? []).sort(Zxid.compare)
  return [...new Set([zxids[0], zxids.at(-1)].flatMap((zxid) => (zxid === undefined ? [] : [Zxid.format(zxid)])))].join(" to ")
}

/** The rows of a table: node, difference and cause. Many siblings with the same difference share a row. */
export const rowsOf = ({ differences }: DiffReport): readonly (readonly string[])[] => {
  const groups = new Map<string, SubtreeDifference[]>()
  for (const difference of differences) {
    const key = `${parentOf(difference.path)} ${kindText(difference)}`
    groups.set(key, [...(groups.get(key) ?? []), difference])
  }
  return [...groups.values()].flatMap((group) => {
    const isLong = group.length > listedMax
    const shown = isLong ? group.slice(0, listedMax - 2) : group
    const rows = shown.map((difference) => [pathText(difference), kindText(difference), causeText(difference.cause)])
    const omitted = group.slice(shown.length)
    const [next] = omitted
    if (next === undefined) return rows
    const count = omitted.reduce((sum, { below }) => sum + 1 + below, 0)
    return [...rows, [`${counted(count, "more node")} below ${parentOf(next.path)}`, kindText(next), rangeText(omitted)]]
  })
}

export const sideText = ({ name, at, nodes }: DiffReport["first"]): string => `${name} at ${at}, ${counted(nodes, "node")}`

/** The parts that were not compared, each with its reason. */
export const gapsOf = ({ hidden, unknownAcls }: DiffReport): readonly (readonly [path: string, reason: string])[] => [
  ...hidden.map((path) => [path, "the client has no permission to read it, or the password hashes in its ACL"] as const),
  ...unknownAcls.map((path) => [path, "a snapshot lacks its ACL; compare the data directory instead"] as const),
]

/** The lines of a comparison. The last line is its summary. */
export const diffLines = (report: DiffReport): readonly string[] => [
  `first:  ${sideText(report.first)}`,
  `second: ${sideText(report.second)}`,
  "",
  ...columns(rowsOf(report)),
  ...report.sessions.map((session) => `session ${session} differs`),
  ...gapsOf(report).map(([path, reason]) => `not compared: ${path}, because ${reason}`),
  ...(report.differences.length + report.sessions.length + gapsOf(report).length === 0 ? [] : [""]),
  report.summary,
]

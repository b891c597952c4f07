/** Formats the report of `audit data` as text. */
import { counted } from "../../base/plural.ts"
import type { FindingReport, Report, ServerReport, StartReport } from "../report.ts"
import { type Release, releases } from "../server-facts.ts"

/** Aligns the cells of all rows in columns. */
export const columns = (rows: readonly (readonly string[])[]): readonly string[] => {
  const widths = (rows[0] ?? []).map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)))
  return rows.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join("  ")
      .trimEnd(),
  )
}

const serverLine = ({ id, folder, last, nodes, sessions, snapshots, logs }: ServerReport): readonly string[] => {
  const tree = last === null ? "no tree" : `${last}, ${counted(nodes ?? 0, "node")}, ${counted(sessions ?? 0, "session")}`
  return [`server ${id}`, folder, tree, `${counted(snapshots.length, "snapshot")}, ${counted(logs.length, "log")}`]
}

const findingLines = ({ severity, rule, server, path, offset, what, consequence, action }: FindingReport): readonly string[] => [
  `${severity}: ${what}`,
  `  ${[...(path === null ? (server === null ? [] : [`server ${server}`]) : [`${path}${offset === null ? "" : `, offset ${offset}`}`]), `rule ${rule}`].join(", ")}`,
  `  ${consequence}`,
  ...(action.startsWith("Nothing") ? [] : [`  To do: ${action}`]),
]

const startText = (start: StartReport): string => {
  if (!start.starts) return "refuses"
  return start.missing === null ? `at ${start.last}` : `at ${start.last}, incomplete`
}

/**
 * The table of the next start. `corner` is the heading of its first column. `cell` formats a start with the present files. The row
 * for earlier versions of zoocheck is left out if it equals that for this version.
 */
export const startRows = (
  { servers, leaders }: Report,
  corner: string,
  cell: (start: StartReport) => string,
): readonly (readonly string[])[] => {
  const isEnsemble = servers.length > 1
  const cellOf = ({ starts, loss, awaitsRepair }: ServerReport, release: Release): string => {
    if (release !== "zoocheck" || loss === null) return cell(starts[release])
    if (awaitsRepair) return "awaits repair"
    return isEnsemble ? cell(starts[release]) : `${cell(starts[release])}, or awaits repair`
  }
  const cellsOf = (release: Release): readonly string[] => [
    ...servers.map((server) => cellOf(server, release)),
    ...(isEnsemble ? [leaders[release] == null ? "none" : `server ${leaders[release]}`] : []),
  ]
  const shown = releases.filter((release) => release !== "earlier zoocheck" || cellsOf(release).join() !== cellsOf("zoocheck").join())
  return [
    [corner, ...servers.map(({ id }) => `server ${id}`), ...(isEnsemble ? ["leader"] : [])],
    ...shown.map((release) => [release, ...cellsOf(release)]),
  ]
}

/** The lines of a report. The last line is its summary. */
export const reportLines = (report: Report): readonly string[] => [
  ...columns(report.servers.map(serverLine)),
  "",
  ...columns(startRows(report, "next start with", startText)),
  "",
  ...report.findings.flatMap((finding) => [...findingLines(finding), ""]),
  report.summary,
]

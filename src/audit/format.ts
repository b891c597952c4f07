/** Formats the results of `audit data`, `audit diff` and `audit history` for people. */
import * as Zxid from "../base/zxid.ts"
import type { Cause } from "./causes.ts"
import type { DiffReport, SubtreeDifference } from "./diff.ts"
import type { FileReport, FindingReport, Report, ServerReport, StartReport } from "./report.ts"
import { counted } from "./rule.ts"
import { type Release, releases } from "./server-facts.ts"
import { timeText, type Transaction } from "./transactions.ts"

// Formats the report of an audit as text.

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
const startRows = ({ servers, leaders }: Report, corner: string, cell: (start: StartReport) => string): readonly (readonly string[])[] => {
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

// Formats the report of an audit as one HTML page, without references to other files.

const entities: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#39;" }

/** Escapes text for HTML. Necessary because clients choose the paths and the data of nodes. */
const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (character) => entities[character] ?? character)

const style = `
:root { color-scheme: light dark; --line: #8884; --undecided: #a855f7; --error: #dc2626; --warning: #d97706; --note: #6b7280; --good: #16a34a }
body { font: 15px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 72rem; padding: 0 1rem }
h1 { font-size: 1.4rem } h2 { font-size: 1.1rem; margin-top: 2rem }
table { border-collapse: collapse; width: 100% } th, td { border-bottom: 1px solid var(--line); padding: .3rem .6rem; text-align: left; vertical-align: top }
code, pre { font: 13px/1.5 ui-monospace, monospace } pre { overflow-x: auto; padding: .6rem; border: 1px solid var(--line) }
.summary { border-left: .3rem solid var(--good); padding: .4rem .8rem } .findings { border-color: var(--error) } .undecided { border-color: var(--undecided) }
article { border-left: .3rem solid var(--note); margin: 1rem 0; padding: .1rem .8rem }
article.error { border-color: var(--error) } article.warning { border-color: var(--warning) } article.undecided { border-color: var(--undecided) }
svg { display: block; height: auto; width: 100% } svg text { fill: currentColor; font: 11px ui-monospace, monospace }`

/** Wraps content in a page with this title. */
const pageOf = (title: string, content: string): string =>
  `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${escaped(title)}</title><style>${style}
</style></head>
<body>
${content}
</body>
</html>
`

/** Formats rows of escaped cells as a table. The first row is the heading. */
const tableOf = ([head = [], ...rows]: readonly (readonly string[])[]): string =>
  `<table><tr>${head.map((cell) => `<th>${cell}</th>`).join("")}</tr>
${rows.map((row) => `<tr>${row.map((cell) => `<td>${cell}</td>`).join("")}</tr>`).join("\n")}</table>`

const startCell = (start: StartReport): string =>
  start.starts
    ? `<code>${start.last}</code>${start.missing === null ? "" : `, without ${escaped(start.missing)}`}`
    : `refuses: ${escaped(start.reason)}`

const overview = (report: Report): string => {
  const rows = report.servers.map(({ id, folder, writtenBy, last, nodes, sessions }) => [
    `server ${id}`,
    `<code>${escaped(folder)}</code>`,
    writtenBy,
    last === null ? "none" : `<code>${last}</code>`,
    nodes === null ? "" : nodes.toLocaleString("en-US"),
    sessions === null ? "" : sessions.toLocaleString("en-US"),
  ])
  return `<h2>Servers</h2>
${tableOf([["server", "directory", "written by", "last transaction", "nodes", "sessions"], ...rows])}
<h2>Next start</h2>
${tableOf(startRows(report, "release", startCell))}`
}

const barHeight = 14
const rowHeight = 34
const width = 1000

/** The logs of each server as bars between the times of their first and last transactions. */
const timeline = ({ servers }: Report): string => {
  const timed = ({ logs }: ServerReport): readonly (FileReport & { readonly firstMs: number; readonly lastMs: number })[] =>
    logs.flatMap((log) => (log.firstMs === null || log.lastMs === null ? [] : [{ ...log, firstMs: log.firstMs, lastMs: log.lastMs }]))
  const all = servers.flatMap(timed)
  if (all.length === 0) return ""
  const from = Math.min(...all.map(({ firstMs }) => firstMs))
  const span = Math.max(1, Math.max(...all.map(({ lastMs }) => lastMs)) - from)
  const at = (ms: number): number => ((ms - from) / span) * width
  const rows = servers.map((server, row) => {
    const bars = timed(server).map(({ path, first, last, firstMs, lastMs }, index) => {
      const title = `${path}: ${first ?? ""} to ${last ?? ""}, ${timeText(firstMs)} to ${timeText(lastMs)}`
      return `<rect x="${at(firstMs).toFixed(1)}" y="${row * rowHeight + 16}" width="${Math.max(2, at(lastMs) - at(firstMs)).toFixed(1)}" height="${barHeight}" fill="${index % 2 === 0 ? "#2563eb" : "#60a5fa"}"><title>${escaped(title)}</title></rect>`
    })
    return `<text x="0" y="${row * rowHeight + 11}">server ${server.id}</text>${bars.join("")}`
  })
  return `<h2>Timeline of the logs</h2>
<p>From ${timeText(from)} to ${timeText(from + span)}. Each bar is a log file.</p>
<svg viewBox="0 0 ${width} ${servers.length * rowHeight}" role="img">${rows.join("\n")}</svg>`
}

const findingArticle = ({ severity, rule, property, path, offset, zxid, what, consequence, action, bytes }: FindingReport): string =>
  `<article class="${severity}"><h3>${severity}: ${escaped(what)}</h3>
<p>${path === null ? "" : `<code>${escaped(path)}</code>${offset === null ? "" : `, offset ${offset}`}, `}${zxid === null ? "" : `zxid <code>${zxid}</code>, `}rule <code>${rule}</code>, property <code>${property}</code></p>
<p>${escaped(consequence)}</p>
<p><b>To do:</b> ${escaped(action)}</p>${bytes === null ? "" : `\n<pre>${escaped(bytes)}</pre>`}</article>`

/** The HTML page of a report: overview, timeline, and findings with their bytes. */
export const reportPage = (report: Report): string =>
  pageOf(
    "zoocheck audit",
    `<h1>Audit of ${counted(report.servers.length, "server")}</h1>
<p class="summary ${report.verdict}">${escaped(report.summary)}</p>
${overview(report)}
${timeline(report)}
<h2>Findings</h2>
${report.findings.length === 0 ? "<p>None.</p>" : report.findings.map(findingArticle).join("\n")}`,
  )

// Formats the comparison of two trees as text and as an HTML page.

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
const rowsOf = ({ differences }: DiffReport): readonly (readonly string[])[] => {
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

const sideText = ({ name, at, nodes }: DiffReport["first"]): string => `${name} at ${at}, ${counted(nodes, "node")}`

/** The lines of a comparison. The last line is its summary. */
export const diffLines = (report: DiffReport): readonly string[] => [
  `first:  ${sideText(report.first)}`,
  `second: ${sideText(report.second)}`,
  "",
  ...columns(rowsOf(report)),
  ...report.sessions.map((session) => `session ${session} differs`),
  ...report.hidden.map((path) => `not compared: ${path}, because the client has no permission to read it`),
  ...(report.differences.length + report.sessions.length + report.hidden.length === 0 ? [] : [""]),
  report.summary,
]

/** The HTML page of a comparison. */
export const diffPage = (report: DiffReport): string =>
  pageOf(
    "zoocheck audit diff",
    `<h1>Two trees</h1>
<p class="summary${report.nodes + report.sessions.length === 0 ? "" : " findings"}">${escaped(report.summary)}</p>
<p>First: <code>${escaped(sideText(report.first))}</code><br>Second: <code>${escaped(sideText(report.second))}</code></p>
${tableOf([["node", "difference", "caused by"], ...rowsOf(report).map((row) => row.map(escaped))])}
${report.sessions.map((session) => `<p>Session <code>${session}</code> differs</p>`).join("\n")}
${report.hidden.map((path) => `<p>Not compared: <code>${escaped(path)}</code>, because the client has no permission to read it</p>`).join("\n")}`,
  )

// Formats a history of transactions: as text, as one JSON object per line, and as an HTML page.

/** The last part of the output, after all transactions. */
export type HistoryEnd = {
  /** The number of transactions. */
  readonly transactions: number
  /** Places where the history is incomplete. */
  readonly missing: readonly string[]
  readonly summary: string
}

/** An output format. The parts are written one after the other, so that a history can have any length. */
type HistoryFormat = {
  readonly begin: string
  readonly transaction: (transaction: Transaction) => string
  readonly end: (end: HistoryEnd) => string
}

const changeTexts = ({ changes, hasFailed }: Transaction): readonly string[] => {
  const texts = changes.map(({ type, path, detail }) =>
    [type, path, detail === "" ? null : `(${detail})`].filter((part) => part !== null).join(" "),
  )
  return hasFailed ? texts.map((text, index) => (index === 0 ? `failed multi: ${text}` : text)) : texts
}

/** Text with one line for each transaction, such as `0x3  2026-11-22T21:24:02.076Z  0x1000…  create /a (3 bytes)`. */
export const historyText: HistoryFormat = {
  begin: "",
  transaction: (transaction) =>
    `${transaction.zxid}  ${timeText(transaction.timeMs)}  ${transaction.session}  ${changeTexts(transaction).join("; ")}\n`,
  end: ({ missing, summary }) => `${missing.map((place) => `incomplete: ${place}\n`).join("")}${summary}\n`,
}

/** One JSON object per line: one for each transaction, and a last one with the summary. */
export const historyJson: HistoryFormat = {
  begin: "",
  transaction: (transaction) => `${JSON.stringify(transaction)}\n`,
  end: (end) => `${JSON.stringify(end)}\n`,
}

const marker = "<!-- rows -->"
const [historyHead = "", foot = ""] = pageOf(
  "zoocheck audit history",
  `<h1>History</h1>
<table><tr><th>zxid</th><th>time</th><th>session</th><th>changes</th></tr>
${marker}`,
).split(marker)

/** An HTML page with a table. */
export const historyPage: HistoryFormat = {
  begin: historyHead,
  transaction: (transaction) =>
    `<tr><td><code>${transaction.zxid}</code></td><td>${timeText(transaction.timeMs)}</td><td><code>${transaction.session}</code></td><td>${changeTexts(transaction).map(escaped).join("<br>")}</td></tr>\n`,
  end: ({ missing, summary }) =>
    `</table>
${missing.map((place) => `<p class="summary findings">Incomplete: ${escaped(place)}</p>`).join("\n")}
<p class="summary">${escaped(summary)}</p>${foot}`,
}

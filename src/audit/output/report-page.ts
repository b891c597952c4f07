/** Formats the report of `audit data` as an HTML page. */
import { escaped } from "../../../packages/viewer/html.ts"
import { counted } from "../../base/plural.ts"
import type { FileReport, FindingReport, Report, ServerReport, StartReport } from "../report.ts"
import { timeText } from "../transactions.ts"
import { pageOf, tableOf } from "./html.ts"
import { startRows } from "./report-text.ts"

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

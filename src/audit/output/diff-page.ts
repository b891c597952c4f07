/** Formats the comparison of two trees as an HTML page. */
import { escaped } from "../../../packages/viewer/html.ts"
import type { DiffReport } from "../diff.ts"
import { gapsOf, rowsOf, sideText } from "./diff-text.ts"
import { pageOf, tableOf } from "./html.ts"

/** The HTML page of a comparison. */
export const diffPage = (report: DiffReport): string =>
  pageOf(
    "zoocheck audit diff",
    `<h1>Two trees</h1>
<p class="summary${{ holds: "", violated: " findings", undecided: " undecided" }[report.verdict]}">${escaped(report.summary)}</p>
<p>First: <code>${escaped(sideText(report.first))}</code><br>Second: <code>${escaped(sideText(report.second))}</code></p>
${tableOf([["node", "difference", "caused by"], ...rowsOf(report).map((row) => row.map(escaped))])}
${report.sessions.map((session) => `<p>Session <code>${session}</code> differs</p>`).join("\n")}
${gapsOf(report)
  .map(([path, reason]) => `<p>Not compared: <code>${escaped(path)}</code>, because ${reason}</p>`)
  .join("\n")}`,
  )

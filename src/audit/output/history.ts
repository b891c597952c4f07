/** Formats a history of transactions: as text, as one JSON object per line, and as an HTML page. */
import { escaped } from "../../../packages/viewer/html.ts"
import type { HistoryEnd } from "../history.ts"
import { timeText, type Transaction } from "../transactions.ts"
import { pageOf } from "./html.ts"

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

/** The style and the tables of the pages of `audit data`, `audit diff` and `audit history`. */
import { htmlOf } from "../../../packages/viewer/html.ts"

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

/** A page in the style of the audit. Clients choose the paths and the data of nodes, so `body` must have them escaped. */
export const pageOf = (title: string, body: string): string => htmlOf({ title, style, body })

/** Formats rows of escaped cells as a table. The first row is the heading. */
export const tableOf = ([head = [], ...rows]: readonly (readonly string[])[]): string =>
  `<table><tr>${head.map((cell) => `<th>${cell}</th>`).join("")}</tr>
${rows.map((row) => `<tr>${row.map((cell) => `<td>${cell}</td>`).join("")}</tr>`).join("\n")}</table>`

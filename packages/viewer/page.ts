/** Formats a run as one HTML page, without references to other files. */
import { readFileSync } from "node:fs"
import { htmlOf } from "./html.ts"
import type { Run } from "./run.ts"

/** The script and the style of the page. `npm run build` combines each of them into one file. */
export type PageParts = { readonly script: string; readonly style: string }

/** The run as text inside of a script element. No value can end this element, or begin a comment in it. */
const dataOf = (run: Run): string =>
  JSON.stringify(run).replaceAll("<", "\\u003c").replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029")

/** The page of a run. Its policy forbids every request, so names and values stay text even if a browser misunderstood them. */
export const pageOf = (run: Run, { script, style }: PageParts): string =>
  htmlOf({
    title: run.title,
    style,
    policy: `default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'${run.isLive === true ? "; connect-src 'self'" : ""}`,
    body: `<div id="page"></div>
<script type="application/json" id="run">${dataOf(run)}</script>
<script>${script.replaceAll("</script", "<\\/script")}</script>`,
  })

const builtFile = (name: string): string => readFileSync(new URL(`../../dist/${name}`, import.meta.url), "utf8")

/** Returns the parts of every page. */
export const pageParts = (): PageParts => ({ script: builtFile("view.js"), style: builtFile("view.css") })

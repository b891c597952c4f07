/** The output of the explorations that report in lines of text. `--json` and `--html` collect these lines, and print one result at the end. */
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { exitCodes, type Verdict } from "../../../src/base/verdict.ts"
import { violationsOf } from "../../../src/page/manual.ts"
import { exclude, htmlFlag, jsonFlag, shellWord } from "../../engine/options.ts"

export const formatOptions = { json: jsonFlag, html: htmlFlag }

export type Format = { readonly json: boolean; readonly html: boolean }

/** The content of a line as data: the violated property, or the counts of a bound in which all properties hold. */
type Facts = { readonly violated?: string; readonly passed?: object }

export type Print = (text: string, facts?: Facts) => void

type Output = {
  readonly print: Print
  /** Prints the JSON object or the page, and returns the exit code. `more` adds fields to the object, or replaces them. */
  readonly end: (verdict: Verdict, more?: object) => number
}

const summaries = {
  holds: "All properties hold.",
  violated: "The report below shows the failure.",
  undecided: "Undecided: the report below has the reason.",
}

/** `words` is the command line after `explore`. @throws UsageError for both formats at once */
export const outputOf = (words: readonly string[], format: Format): Output => {
  exclude(format, "json", "html")
  const [lines, properties, bounds]: [string[], string[], object[]] = [[], [], []]
  const page = (verdict: Verdict): string => {
    const own = words.filter((word) => word !== "--html").map(shellWord)
    const run = {
      title: ["Exploration", ...own].join(" "),
      summary: [summaries[verdict]],
      violations: violationsOf(verdict === "violated" && properties.length === 0 ? ["A requirement"] : properties),
      isUndecided: verdict === "undecided",
      command: ["npm run explore --", ...own].join(" "),
      tables: [{ title: "Report", rows: [[], [lines.join("\n")]] }],
    }
    return pageOf({ ...run, lanes: [], initial: [], steps: [], messages: [] }, pageParts())
  }
  return {
    print: (text, { violated, passed } = {}) => {
      if (!format.json && !format.html) console.log(text)
      lines.push(text)
      if (violated !== undefined) properties.push(violated)
      if (passed !== undefined) bounds.push(passed)
    },
    end: (verdict, more) => {
      if (format.json) console.log(JSON.stringify({ verdict, properties, bounds, report: lines.join("\n"), ...more }))
      if (format.html) console.log(page(verdict))
      return exitCodes[verdict]
    },
  }
}

/** The report of an audit or of a saved history as an HTML page, with one lane for each client. */
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { type Change, type Run, standing, type Step } from "../../../packages/viewer/run.ts"
import type { Shown } from "./diagram.ts"
import { evidenceOf } from "./explanation.ts"
import type { Violation } from "./judging/verdict.ts"
import { guarantees, sources } from "./judging/violation.ts"
import { factsOf, liveVerdict, remarksOf, type Result, summaryOf } from "./report.ts"
import type { LiveReport } from "./run.ts"
import type { JudgedFile } from "./saved-history.ts"

/** Each request is two steps: its sending, and its reply. */
const pictureOf = (shown: readonly Shown[]): Pick<Run, "lanes" | "initial" | "steps" | "messages"> => {
  const clients = [...new Set(shown.map(({ client }) => client))].toSorted()
  const begin = Math.min(...shown.map(({ from }) => from))
  const points = shown.flatMap(({ client, from, to, request, reply }) => {
    const lane = clients.indexOf(client)
    const sent = { at: from, lane, action: to === undefined ? "event" : "request", text: request }
    return to === undefined ? [sent] : [sent, { at: to, lane, action: "reply", text: reply }]
  })
  const steps = points
    .toSorted((a, b) => a.at - b.at || 0)
    .map(({ at, lane, action, text }, index, { length }): Step => {
      const changes: readonly Change[] = [
        [lane, standing, text],
        [lane, action, text],
      ]
      const time = Number.isFinite(at) ? { time: `${(at - begin).toFixed(1)} ms` } : {}
      return { action, detail: text, lanes: [lane], changes, ...time, ...(index === length - 1 ? { kind: "violation" } : {}) }
    })
  return { lanes: clients.map((name) => ({ name })), initial: [], steps, messages: [] }
}

const page = (
  title: string,
  judgement: Result,
  facts: readonly (readonly string[])[],
  evidence: (violation: Violation) => readonly Shown[],
): string => {
  const { violations } = judgement
  const [first] = violations
  const others = violations.slice(1).map(({ guarantee, what }) => [guarantee, what])
  const picture = first === undefined ? { lanes: [], initial: [], steps: [], messages: [] } : pictureOf(evidence(first))
  const tables = [
    ...(others.length === 0 ? [] : [{ title: "Other violations", rows: [["guarantee", "contradiction"], ...others] }]),
    { title: "The audit", rows: [["", ""], ...facts, ...remarksOf(judgement)] },
  ]
  return pageOf(
    {
      title,
      summary: [...(first === undefined ? [] : [first.what]), summaryOf(judgement)],
      violations:
        first === undefined
          ? []
          : [{ property: first.guarantee, guarantee: guarantees[first.guarantee], source: sources[first.guarantee] }],
      isUndecided: liveVerdict(judgement) === "undecided",
      ...picture,
      tables,
    },
    pageParts(),
  )
}

/** The page of an audit. */
export const livePage = (report: LiveReport): string =>
  page("Audit of a running ensemble", report, factsOf(report), (violation) => evidenceOf(violation, report.recorded.histories))

/** The page of a saved history. */
export const checkedPage = (file: JudgedFile): string =>
  page(
    "Audit of a history",
    file,
    [
      ["entries", file.entries.toLocaleString("en-US")],
      ["format", file.format],
    ],
    file.evidenceOf,
  )

/** Formats the result of the suite as text, JSON, JUnit XML or a page. */
import { exitCodes, type Verdict, verdictOf as verdictFrom } from "../../base/verdict.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import type { Accepted } from "../accepted.ts"
import type { Answer } from "./answers.ts"
import { areas } from "./cases.ts"
import { eventText } from "./comparison.ts"
import { jsonText, stepLine } from "./descriptions.ts"
import { encoded } from "./encoding.ts"
import { isNew, type Row, type SuiteResult } from "./suite.ts"
import type { Finding } from "./trial.ts"

/** A result with the settings of its run. */
export type Report = SuiteResult & {
  readonly profile: string
  readonly seed: number
  /** Returns the command that plays only this encoded conversation, or only its case, without comparing the ignored fields. */
  readonly repeat: (conversation: string, ignored: readonly string[], caseId: string | undefined) => string
}

const verdicts = ["supported", "different", "missing", "accepted", "skipped"] as const

export const suiteVerdict = ({ rows, undecided }: SuiteResult): Verdict =>
  verdictFrom({ violations: rows.filter(isNew).length, gaps: undecided })

/** The exit code: 0 without new differences, 1 with some, 2 if the result is undecided. */
export const exitCodeOf = (result: SuiteResult): number => exitCodes[suiteVerdict(result)]

const areaName = (area: Row["area"]): string => (area === "generated" ? area : areas[area])
const verdictOf = ({ verdict, isAccepted }: Row): (typeof verdicts)[number] => (isAccepted ? "accepted" : verdict)
const count = (value: number): string => value.toLocaleString("en-US")

const commandFor = ({ repeat }: Report, { conversation, ignored }: Finding, row?: Row): string =>
  repeat(encoded(conversation), ignored, row?.area === "generated" ? undefined : row?.id)

const shortAnswer = ({ fields, events }: Answer): string => {
  const shown = Object.entries(fields).filter(([name]) => !/(?:^|\s)(?:stat\.|zxid)/.test(name))
  return [...shown.map(([name, text]) => (name.endsWith("result") ? text : `${name} = ${text}`)), ...events.map(eventText)].join(", ")
}

/** The steps of a conversation with their answers. Both servers agree on those before the difference. */
const stepsOf = ({ conversation, expected, received, difference }: Finding) =>
  conversation.map((_, index) => {
    const [right, here] = [expected, received].map((answers) => (answers[index] === undefined ? "nothing" : shortAnswer(answers[index])))
    const answers =
      index === difference.at ? { expected: difference.expected, here: difference.here } : { expected: right ?? "", here: here ?? "" }
    return { step: stepLine(conversation, index), ...answers }
  })

const findingLines = (report: Report, finding: Finding, row?: Row): readonly string[] => {
  const indented = (text: string): string => text.replaceAll("\n", `\n${" ".repeat(19)}`)
  const steps = stepsOf(finding).flatMap(({ step, expected, here }, index) => {
    const line = `${`${index + 1}.`.padStart(4)} ${step}`
    if (index !== finding.difference.at) return [index < finding.difference.at ? `${line}  → ${here}` : line]
    return [line, `      this server: ${indented(here)}`, `      expected:    ${indented(expected)}`]
  })
  return [...steps, `  repeat: ${commandFor(report, finding, row)}`]
}

/** The table, with a row for each area and verdict. */
const tableOf = ({ rows, skipped }: Report): readonly (readonly [area: string, verdict: string, names: string])[] => {
  const all = [...rows.map((row) => ({ ...row, shown: verdictOf(row) })), ...skipped.map((one) => ({ ...one, shown: "skipped" }))]
  return [...Object.keys(areas), "generated"].flatMap((area) =>
    verdicts
      .map((verdict) => [verdict, all.flatMap((one) => (one.area === area && one.shown === verdict ? [one.name] : []))] as const)
      .filter(([, names]) => names.length > 0)
      .map(([verdict, names], index) => [index === 0 ? areaName(area as Row["area"]) : "", verdict, names.join(", ")] as const),
  )
}

const notesOf = ({ skipped, corrected, left, undecided }: Report): readonly string[] => [
  ...[...new Set(skipped.map(({ reason }) => reason))].map(
    (reason) => `skipped: ${skipped.flatMap((one) => (one.reason === reason ? [one.id] : [])).join(", ")}: ${reason}`,
  ),
  ...corrected.map((id) => `corrected: ${id} no longer differs; --update-accepted removes it from the file`),
  ...(left.length === 0 ? [] : [`not removed: ${left[0]}${left.length > 1 ? `, and ${left.length - 1} more such nodes` : ""}`]),
  ...undecided.map((reason) => `undecided: ${reason}`),
]

const summaryOf = (report: Report): readonly string[] => {
  const { rows, skipped, generated, profile, seed } = report
  const { conversations, steps } = generated
  const counts = verdicts.flatMap((verdict, index) => {
    const number = verdict === "skipped" ? skipped.length : rows.filter((row) => verdictOf(row) === verdict).length
    return index < 3 || number > 0 ? [`${number} ${verdict}`] : []
  })
  return [
    `Profile ${profile}, seed ${seed}: ${count(conversations)} generated conversations with ${count(steps)} steps have no difference.`,
    `${suiteVerdict(report) === "undecided" ? "Undecided: " : ""}${counts.join(", ")}.`,
  ]
}

const titleOf = ({ id, area, name, verdict }: Row): string => `${id}${area === "generated" ? "" : ` (${name})`}: ${verdict}`
const unrepeatedTitle = "A difference that did not occur again"

/** The lines of the text: the table, each new difference with its conversation, and the summary. */
export const reportLines = (report: Report): readonly string[] => {
  const table = tableOf(report)
  const width = Math.max(0, ...table.map(([area]) => area.length)) + 2
  return [
    ...table.map(([area, verdict, names]) => `${area.padEnd(width)}${verdict.padEnd(11)}${names}`),
    ...report.rows.flatMap((row) => (row.finding && isNew(row) ? ["", titleOf(row), ...findingLines(report, row.finding, row)] : [])),
    ...report.unrepeated.flatMap((finding) => ["", `${unrepeatedTitle}:`, ...findingLines(report, finding)]),
    "",
    ...notesOf(report),
    ...summaryOf(report),
  ]
}

/** The report as JSON. Later versions only add fields. */
export const reportJson = (report: Report): string => {
  const { profile, seed, generated, corrected, left, undecided } = report
  const details = (finding: Finding, row?: Row) => {
    const { conversation, difference } = finding
    const requests = conversation.map((step) => jsonText("request" in step ? step.request : { _tag: step.action }))
    const { at, field, here, expected } = difference
    return { requests, here, expected, field, at, conversation: stepsOf(finding), command: commandFor(report, finding, row) }
  }
  const rows = report.rows.map((row) => {
    const { id, area, name, verdict, isAccepted, finding } = row
    return { id, area: areaName(area), name, verdict, ...(finding && { isAccepted, ...details(finding, row) }) }
  })
  const skipped = report.skipped.map((one) => ({ ...one, area: areaName(one.area) }))
  const unrepeated = report.unrepeated.map((finding) => details(finding))
  const verdict = { holds: "passed", violated: "differences", undecided: "undecided" }[suiteVerdict(report)]
  const all = { version: 1, verdict, profile, seed, rows, skipped, generated, unrepeated, corrected, left, undecided }
  return `${JSON.stringify(all, undefined, 2)}\n`
}

/** Escapes text for XML, which has no form for most control characters. */
const escaped = (text: string): string =>
  text.replaceAll(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`).replaceAll(/[^\n -\ud7ff\ue000-\ufffd]/g, "\ufffd")

/** The report as JUnit XML. Accepted differences are skipped tests. */
export const reportJunit = (report: Report): string => {
  type Test = { readonly id: string; readonly kind?: "failure" | "skipped" | "error"; readonly message?: string; readonly text?: string }
  const tests: readonly Test[] = [
    ...report.rows.map((row): Test => {
      const { id, finding, isAccepted } = row
      if (finding === undefined) return { id }
      const message = `${verdictOf(row)}: ${finding.difference.here}; expected: ${finding.difference.expected}`
      return { id, kind: isAccepted ? "skipped" : "failure", message, text: findingLines(report, finding, row).join("\n") }
    }),
    ...report.skipped.map(({ id, reason }): Test => ({ id, kind: "skipped", message: reason })),
    ...(report.generated.conversations > 0 ? [{ id: "generated/others" }] : []),
    ...report.undecided.map((message): Test => ({ id: "suite/complete", kind: "error", message })),
  ]
  const number = (kind: Test["kind"]): number => tests.filter((test) => test.kind === kind).length
  const lines = tests.map(({ id, kind, message = "", text = "" }) => {
    const content = kind === undefined ? "" : `<${kind} message="${escaped(message)}">${escaped(text)}</${kind}>`
    return `    <testcase classname="${escaped(id.replace(/\/.*/, ""))}" name="${escaped(id)}">${content}</testcase>`
  })
  const counts = `tests="${tests.length}" failures="${number("failure")}" errors="${number("error")}" skipped="${number("skipped")}"`
  const suite = [`  <testsuite name="zoocheck audit answers" ${counts}>`, ...lines, "  </testsuite>"]
  return ['<?xml version="1.0" encoding="UTF-8"?>', "<testsuites>", ...suite, "</testsuites>", ""].join("\n")
}

/** The report as a page. */
export const reportPage = (report: Report): string => {
  // One column, because a long command would leave no width for others.
  const tableFor = (title: string, finding: Finding, row?: Row) => ({
    title,
    rows: [["conversation"], ...findingLines(report, finding, row).map((line) => [line])],
  })
  const caseRows = [
    ...report.rows.map((row) => [row.id, verdictOf(row), row.area === "generated" ? "" : row.name]),
    ...report.skipped.map(({ id, name }) => [id, "skipped", name]),
  ]
  return pageOf(
    {
      title: "Answers of a server",
      summary: [...summaryOf(report), ...notesOf(report)],
      violations: report.rows.filter(isNew).map(({ id, name }) => ({ property: id, guarantee: name })),
      isUndecided: suiteVerdict(report) === "undecided",
      lanes: [],
      initial: [],
      steps: [],
      messages: [],
      tables: [
        ...report.rows.flatMap((row) => (row.finding && isNew(row) ? [tableFor(titleOf(row), row.finding, row)] : [])),
        ...report.unrepeated.map((finding) => tableFor(unrepeatedTitle, finding)),
        { title: "Cases", rows: [["id", "verdict", "name"], ...caseRows] },
      ],
    },
    pageParts(),
  )
}

/** The entries for the file of accepted differences. */
export const acceptedFrom = ({ rows }: SuiteResult): readonly Accepted[] =>
  rows.flatMap(({ id, area, guarantees = [], finding }) => {
    if (finding === undefined) return []
    const { conversation, difference } = finding
    const what = `${stepLine(conversation, difference.at)}: ${difference.here}; expected: ${difference.expected}`
    const further = area === "generated" ? { conversation: encoded(conversation) } : guarantees.length > 0 ? { guarantees } : {}
    return [{ id, field: difference.field, what, ...further }]
  })

/** Shows a trace on a page, up to the event that the specification does not allow. */
import { readFileSync } from "node:fs"
import { basename } from "node:path"
import { explanationsOf } from "../../../src/page/manual.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { type RecordedEvent, RecordedRun } from "../../../src/page/recorded-run.ts"
import type { Run, Step } from "../../../packages/viewer/run.ts"
import type { Diagnosis } from "../../traces/diagnosis.ts"
import { shown, type Verdict, verdictText } from "../../traces/verdict.ts"

type Header = { readonly members?: readonly { readonly id: number }[] }

type Tables = NonNullable<Run["tables"]>

/** The state before the rejected event, and the steps that the specification allows there. */
const tablesOf = ({ server, before, underWay, allowed }: Diagnosis): Tables => {
  const state: readonly (readonly [string, unknown])[] = [
    ...Object.entries(before),
    ...Object.entries(underWay).map(([sender, notes]) => [`undelivered from ${sender}`, notes] as const),
  ]
  const steps = allowed.flatMap(({ action, from, differences }) => {
    const name = `${action}${from === null ? "" : ` with server ${from}`}`
    return differences.length === 0
      ? [[name, "", "", ""]]
      : differences.map(({ field, spec, recorded }) => [name, field, shown(spec), shown(recorded)])
  })
  return [
    { title: "Steps that the specification allows instead", rows: [["step", "difference", "specified", "recorded"], ...steps] },
    {
      title: `State of server ${server} before the rejected event`,
      rows: [["variable", "value"], ...state.map(([name, value]) => [name, shown(value)])],
    },
  ]
}

/** Marks the rejected event, with its differences from the most similar allowed step. */
const rejectedStep = (step: Step, diagnosis: Diagnosis | null): Step => {
  const differences = diagnosis?.allowed[0]?.differences ?? []
  const texts = differences.map(({ field, spec, recorded }) => ({ what: field, here: shown(recorded), correct: shown(spec) }))
  return { ...step, kind: "violation", ...(texts.length === 0 ? {} : { differences: texts }) }
}

type Numbered = { readonly line: number; readonly event: RecordedEvent }

/** The servers of a trace, and its last events up to the rejected one. */
export const eventsOf = ({ file, line }: Verdict, most = Number.POSITIVE_INFINITY) => {
  const [header, ...lines] = readFileSync(file, "utf8")
    .replace(/^\uFEFF/, "")
    .split(/\r?\n/, line ?? undefined)
    .flatMap((text, at) => (text.trim() === "" ? [] : [{ line: at + 1, text }]))
  const events = lines.slice(-most).map((one): Numbered => ({ line: one.line, event: JSON.parse(one.text) as RecordedEvent }))
  // The header of a single server's trace lists no members.
  const named = events.flatMap(({ event: { server, from, packet, sent } }) => [
    server,
    packet && from,
    ...Object.keys(sent ?? {}).map(Number),
  ])
  const { members } = JSON.parse(header?.text ?? "{}") as Header
  return {
    events,
    ids: members?.map(({ id }) => id) ?? [...new Set(named)].filter((id): id is number => Number.isInteger(id)).toSorted((a, b) => a - b),
  }
}

export const runOfEvents = (ids: readonly number[], events: readonly Numbered[]) => {
  const run = new RecordedRun(ids)
  for (const { event } of events) run.add(event)
  return { lanes: ids.map((id) => ({ name: `server ${id}` })), initial: [], steps: run.steps, messages: run.messages }
}

/** The run of a trace up to the rejected event. */
export const recordedRun = (verdict: Verdict): Run => {
  const { file, line, diagnosis } = verdict
  const { ids, events } = eventsOf(verdict)
  const run = runOfEvents(ids, events)
  const last = run.steps.at(-1)
  const isRejected = verdict.verdict === "rejected"
  if (isRejected && last !== undefined) run.steps.splice(-1, 1, rejectedStep(last, diagnosis))
  return {
    title: `Trace ${basename(file)}`,
    summary: verdictText(verdict).slice(0, 1),
    violations: isRejected ? [{ property: "The specification", guarantee: `line ${line ?? "?"} is not allowed` }] : [],
    isUndecided: verdict.verdict === "not checked",
    ...run,
    explanations: explanationsOf(run.steps),
    tables: diagnosis === null ? [] : tablesOf(diagnosis),
  }
}

export const tracePage = (verdict: Verdict): string => pageOf(recordedRun(verdict), pageParts())

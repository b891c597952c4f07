/** The result of checking a trace with one engine, and its text. */
import { counted } from "../../src/base/plural.ts"
import { type Alternative, diagnose, type Diagnosis, type Difference } from "./diagnosis.ts"
import { checkEmbedded } from "./embedded.ts"
import { withNobody } from "../engine/report/nobody-text.ts"
import type { TraceFile } from "./reading.ts"
import { moduleOf } from "./zab/changes.ts"
import { allowedTitle } from "../engine/report/difference.ts"

/** The result for one file and one engine. `line` and `event` are those of the first event that the specification does not allow. */
export type Verdict = {
  readonly file: string
  readonly engine: "embedded" | "tlc"
  readonly verdict: "allowed" | "rejected" | "not checked"
  /** The number of allowed events; null if the engine does not report it. */
  readonly events: number | null
  readonly seconds: number
  readonly line: number | null
  readonly event: string | null
  readonly diagnosis: Diagnosis | null
  /** The first event of a server that the proved modules do not allow, with the rule that it breaks. */
  readonly core: { readonly line: number; readonly rule: string } | null
  /** The reason if the file was not checked. */
  readonly reason: string | null
}

/** Creates a result. Missing fields become null. */
export const verdictOf = (verdict: Pick<Verdict, "file" | "engine" | "verdict" | "seconds"> & Partial<Verdict>): Verdict => ({
  events: null,
  line: null,
  event: null,
  diagnosis: null,
  core: null,
  reason: null,
  ...verdict,
})

/** A value of a trace as text. */
export const shown = (value: unknown): string => (value === undefined ? "nothing" : JSON.stringify(value))

const differenceText = ({ field, spec, recorded }: Difference): string =>
  `      ${field}: specified ${shown(spec)}, recorded ${shown(recorded)}`

/** Limit of printed differences for each alternative. */
const differencesMax = 5

/** The description of an allowed step. It can differ from the event in `followers` or `replaces`, which are not compared. */
const alternativeText = ({ action, from, differences }: Alternative, recorded: string): readonly string[] => [
  `    ${action}${from === null ? "" : ` with server ${from}`}`,
  ...(differences.length > 0
    ? [
        ...differences.slice(0, differencesMax).map(differenceText),
        ...(differences.length > differencesMax ? [`      and ${differences.length - differencesMax} more`] : []),
      ]
    : action === recorded
      ? ["      differs only in the followers, or in the replaced notifications"]
      : recorded === "Receive"
        ? ["      differs only in notifications that are equal to undelivered ones, or replace them"]
        : ["      has the same result, but another name"]),
]

const eventTextMax = 2_000

/** Describes the state before a rejected event, and the steps that are allowed there. */
const diagnosisText = ({ server, before, underWay, states, allowed }: Diagnosis, event: string): readonly string[] => {
  const action = (JSON.parse(event) as { readonly action: string }).action
  const pending = Object.entries(underWay).map(([sender, notes]) => `    undelivered from ${sender}: ${JSON.stringify(notes)}`)
  return [
    `  state of server ${server} before the event${states > 1 ? ` (${states} states are possible; this one allows the most similar step)` : ""}:`,
    `    ${JSON.stringify(before)}`,
    ...pending,
    allowed.length === 0 ? `  the specification allows no step of server ${server} here` : allowedTitle,
    ...allowed.flatMap((alternative) => alternativeText(alternative, action)),
  ]
}

/** Explains the first event that the specification does not allow, for the reports of campaigns. Returns no lines if all events are allowed. */
export const explainRejection = async (trace: TraceFile): Promise<readonly string[]> => {
  const outcome = await checkEmbedded(trace)
  if (outcome._tag !== "Rejected") return []
  const { text } = outcome.event
  const diagnosis = await diagnose(trace, outcome.event, outcome.states)
  return [
    "the specification does not allow the last step:",
    `  ${text}`,
    ...(diagnosis === null ? [] : diagnosisText(diagnosis, text)),
  ].map(withNobody)
}

export const verdictText = (verdict: Verdict): readonly string[] => {
  const { file, engine, events, seconds, line, event, diagnosis, core, reason } = verdict
  const time = `${seconds.toFixed(2)} s, ${engine}`
  switch (verdict.verdict) {
    case "allowed":
      return [`${file}: allowed, ${counted(events ?? 0, "event")} in ${time}`]
    case "not checked":
      return [`${file}: not checked (${engine}): ${reason ?? "unknown reason"}`]
    case "rejected": {
      if (line === null || event === null)
        return [`${file}: rejected (${time}). With --missing, TLC does not report the event; use --engine embedded`]
      const text = event.length > eventTextMax ? `${event.slice(0, eventTextMax)}…` : event
      return [
        `${file}:${line}: rejected, the specification does not allow this event after the ${counted(events ?? 0, "event")} before it (${time})`,
        `  ${text}`,
        ...(core === null ? [] : [`  line ${core.line} breaks the rule ${core.rule} of the proved module ${moduleOf(core.rule)}`]),
        ...(diagnosis === null ? [] : diagnosisText(diagnosis, event)),
      ].map(withNobody)
    }
  }
}

/** Prints a rejected trace in the layout of all violations. */
import { standing } from "../../../packages/viewer/run.ts"
import { reportLines, type Style } from "../../../src/cli/report/layout.ts"
import { focused, storyOf, withNotes } from "../../../src/cli/report/story.ts"
import { plainText } from "../../../src/cli/report/words.ts"
import { violationsOf } from "../../../src/page/manual.ts"
import { notNext } from "../../engine/conformance.ts"
import { differenceValues } from "../../engine/report/difference.ts"
import { withNobody } from "../../engine/report/nobody-text.ts"
import { type Verdict, verdictText } from "../../traces/verdict.ts"
import { eventsOf, runOfEvents } from "./page.ts"

const short = (text: string): string => plainText(withNobody(text))

/** The fields of events that the diagram shows in another way, or that explain nothing. */
const shownFields = new Set(["n", "at", "action", "server", "after", "sent", "packet", "notification", "a", "b", "members", "replaces"])

/** A trace can have millions of events. Without `--verbose`, the diagram chooses among this number of last ones. */
const eventsMax = 5_000

export const rejectionLines = (verdict: Verdict, command: string, style: Style): readonly string[] => {
  const { ids, events } = eventsOf(verdict, style.verbose ? undefined : eventsMax)
  const story = storyOf(runOfEvents(ids, events), {
    short,
    roles: [standing],
    assignments: (name, value) => (["received", "outside"].includes(name) ? [] : [`${name}=${short(value)}`]),
  })
  const rows = story.rows.map((row, at) => {
    const { line, event } = events[at]!
    const others = Object.entries(event).flatMap(([name, value]) =>
      shownFields.has(name) || (name === "from" && row.from !== undefined) ? [] : `${name} ${short(JSON.stringify(value))}`,
    )
    return { ...row, label: String(line), text: [others.join(", "), row.text].filter((text) => text !== "").join("; ") }
  })
  const [summary = "", ...diagnosis] = verdictText(verdict)
  const values = differenceValues(["The rejected event:", ...diagnosis], style)
  const rule = verdict.core?.line === verdict.line ? verdict.core.rule : undefined
  return reportLines(
    {
      property: rule ?? notNext,
      by: verdict.file,
      sentence: violationsOf([rule ?? ""])[0]?.guarantee ?? "The specification allows each recorded step",
      values,
      about: [],
      remarks: [summary],
      diagram: focused(withNotes({ ...story, unit: "line", rows }, rows.length - 1, ["rejected"]), values),
      command,
    },
    style,
  )
}

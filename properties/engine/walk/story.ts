/** The diagram of a violating walk: its steps, the first effect of a mutant, and the steps that repeat if the ensemble makes no progress. */
import { type Story, type StoryRow, weights, withNotes } from "../../../src/cli/report/story.ts"
import { worldStory } from "../report/story.ts"
import { type ExplainedRun, mutantNotes } from "./explanation.ts"
import type { Step, Walk } from "./walk.ts"

type Shown<World, Event> = Pick<Walk<World, Event, never, never, never>, "take" | "report">

/** The number of last steps in which repetitions are counted, and the count from which a step is one. */
const stall = { steps: 300, times: 4 }

/** Keeps one of each kind of step that repeats at the end, and prefers the last steps before the repetitions. */
const withRepetitions = (rows: readonly StoryRow[]): readonly StoryRow[] => {
  const kindOf = ({ action, lanes, from, text }: StoryRow): string => [action, lanes, from, text.replaceAll(/[\d\s,]+/g, "")].join()
  const kinds = new Map<string, { readonly last: StoryRow; readonly times: number }>()
  for (const row of rows.slice(-stall.steps)) kinds.set(kindOf(row), { last: row, times: (kinds.get(kindOf(row))?.times ?? 0) + 1 })
  return rows.map((row) => {
    const { last, times = 0 } = kinds.get(kindOf(row)) ?? {}
    if (times < stall.times) return row
    return row === last && row.lanes.length > 0 ? { ...row, text: `(${times}×) ${row.text}`, weight: weights.value } : { ...row, weight: 0 }
  })
}

/** Marks the first step after which the state differs from that of the correct code with the same events. */
const withFirstEffect = <World, Event>(
  { take, report }: Shown<World, Event>,
  story: Story,
  steps: readonly Step<World, Event>[],
  correct: World,
): Story => {
  const { view, moments = (some) => some } = report
  let [before, index] = [correct, 0]
  for (const step of steps) {
    const after = take(before, step.event)
    const others = after === undefined ? [] : moments([{ ...step, before, after }])
    before = after ?? before
    for (const [at, moment] of moments([step]).entries()) {
      const notes = mutantNotes(view(moment.after), view(others[at]?.after ?? before))
      if (notes.length > 0) return withNotes(story, index, notes)
      index += 1
    }
  }
  return story
}

export const walkStory = <World, Event>(
  walk: Shown<World, Event>,
  first: World,
  { steps, faultFree, correct }: ExplainedRun<World, Event>,
): Story => {
  const all = [...steps, ...faultFree]
  const plain = walk.report.story?.(first, all) ?? worldStory(walk.report.picture(first, all))
  const faulty = plain.rows.length - faultFree.length
  const story: Story = {
    ...plain,
    rows: [...plain.rows.slice(0, faulty), ...withRepetitions(plain.rows.slice(faulty))],
    terms: [
      [/correct would/, "! the first difference from the run without the mutant"],
      [/\d×\)/, `(9×) repetitions in the last ${stall.steps} steps`],
      ...(plain.terms ?? []),
    ],
  }
  return correct === undefined ? story : withFirstEffect(walk, story, all, correct)
}

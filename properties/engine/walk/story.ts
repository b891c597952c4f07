/** The diagram of a violating walk: its faults and commands, the first effect of a mutant, and the steps that repeat if the ensemble makes no progress. */
import { withDeviation } from "../../../src/cli/report/deviation.ts"
import { type Story, type StoryRow, weights, withNotes } from "../../../src/cli/report/story.ts"
import { stateDeviationOf } from "../report/state-deviation.ts"
import { worldStory } from "../report/story.ts"
import type { ExplainedRun } from "./explanation.ts"
import type { Step, Walk } from "./walk.ts"

type Shown<World, Event> = Pick<Walk<World, Event, never, never, never>, "take" | "report" | "faultFree">

/** The number of last steps in which repetitions are counted, the count from which a step is one, and the longest round that is never folded. */
const stall = { steps: 300, times: 4, round: 24 }

/** A shrunk run of up to this number of steps is shown completely, however many steps follow without faults. */
const shortRunMax = 20

/** Keeps one round of the steps that repeat at the end: the last one of each kind. Shrinking has not tested these steps, so their faults can be folded. */
const withRepetitions = (rows: readonly StoryRow[]): readonly StoryRow[] => {
  const kindOf = ({ action, lanes, from, text }: StoryRow): string => [action, lanes, from, text.replaceAll(/[\d\s,]+/g, "")].join()
  const kinds = new Map<string, { readonly last: StoryRow; readonly times: number }>()
  for (const row of rows.slice(-stall.steps)) kinds.set(kindOf(row), { last: row, times: (kinds.get(kindOf(row))?.times ?? 0) + 1 })
  const round = [...kinds.values()].filter(({ last, times }) => times >= stall.times && last.lanes.length > 0)
  // The rarest kinds say most: the frequent ones are usually heartbeats.
  const decisive = round.toSorted((one, other) => one.times - other.times).slice(0, stall.round)
  return rows.map((row) => {
    const kind = kinds.get(kindOf(row))
    if (kind === undefined || kind.times < stall.times) return row.isFault === true ? { ...row, weight: weights.context } : row
    if (row !== kind.last || !round.includes(kind)) return { ...row, weight: 0 }
    return { ...row, text: `(${kind.times}×) ${row.text}`, weight: decisive.includes(kind) ? weights.decisive : weights.value }
  })
}

/** Shrinking could remove none of these steps, so the violation needs each fault and each command among them. */
const withCommands = <World, Event>(
  { report: { isCommand, moments } }: Shown<World, Event>,
  rows: readonly StoryRow[],
  steps: readonly Step<World, Event>[],
): readonly StoryRow[] => {
  const shown = moments?.(steps) ?? steps
  const isDecisive = (row: StoryRow, at: number): boolean =>
    rows.length <= shortRunMax || row.isFault === true || (shown[at] !== undefined && isCommand?.(shown[at].event) === true)
  return rows.map((row, at) => (isDecisive(row, at) ? { ...row, weight: weights.decisive } : row))
}

export const walkStory = <World, Event>(
  walk: Shown<World, Event>,
  first: World,
  { steps, faultFree, correct }: ExplainedRun<World, Event>,
): Story => {
  const all = [...steps, ...faultFree]
  const plain = walk.report.story?.(first, all) ?? worldStory(walk.report.picture(first, all))
  const faulty = plain.rows.length - faultFree.length
  const last = faultFree.at(-1)
  const isAtRest = last !== undefined && walk.faultFree(first)(0, last.after) === undefined
  const folded: Story = {
    ...plain,
    rows: [...withCommands(walk, plain.rows.slice(0, faulty), steps), ...withRepetitions(plain.rows.slice(faulty))],
    terms: [[/\d×\)/, `(9×) a step of the round that repeats, with its count in the last ${stall.steps} steps`], ...(plain.terms ?? [])],
  }
  const story = isAtRest ? withNotes(folded, plain.rows.length - 1, ["no further step is possible without another fault"]) : folded
  const { view, moments } = walk.report
  return correct === undefined ? story : withDeviation(story, stateDeviationOf(all, { first: correct, take: walk.take, view, moments }))
}

/** Converts a run of the specification for pages and reports. */
import { actionText, type Step } from "../../../packages/tla/report/steps.ts"
import { networkVariables, traceRun } from "../../../packages/tla/report/trace-run.ts"
import { differences, elementsOf, partsOf } from "../../../packages/tla/report/value-text.ts"
import type { Term } from "../report/layout.ts"
import { type Story, storyOf, weights, withNotes } from "../report/story.ts"
import type { Short } from "./short-values.ts"

/** The actions that remove messages without reading them. */
const losing = /^(?:Rounds|Peer)?(?:Crash|PowerLoss|Stop|Cut|Separate|Lose|Leave|Forgets|Connect|Follow$)/

const faults = /^(?:Rounds|Peer)?(?:Crash|PowerLoss|Stop|Cut|Separate|Lose\w*)$/

/** The variables that only count faults, to limit a model. */
const budgets = ["faults", "counted", "counters"]

/** The lanes, steps and messages of a run. */
export const pictureOf = (trace: readonly Step[]): ReturnType<typeof traceRun> => traceRun(trace, (action) => losing.test(action))

/** A longer set or sequence is not repeated when it grows. */
const longValue = 24

/** The new elements of a set, or at the end of a sequence. Empty for other changes. */
const addedTo = (before: string, after: string): readonly string[] => {
  const [old, now] = [elementsOf(before), elementsOf(after)]
  if (old !== null && now !== null) return old.every((one) => now.includes(one)) ? now.filter((one) => !old.includes(one)) : []
  const [was, is] = [partsOf(before), partsOf(after)]
  const isExtended = was?.kind === "tuple" && is?.kind === "tuple" && was.entries.every(([, one], at) => one === is.entries[at]?.[1])
  return isExtended ? is.entries.slice(was.entries.length).map(([, one]) => one) : []
}

/** `closing` is the step from the last state back into a loop. */
export const traceStory = (trace: readonly Step[], short: Short, terms: readonly Term[] = [], closing = "the next step"): Story => {
  const picture = pictureOf(trace)
  const hidden = [...networkVariables(trace), ...budgets]
  const changeText = ({ path, before, after }: ReturnType<typeof differences>[number]): string => {
    const added = short(before).length > longValue ? addedTo(before, after) : []
    return added.length > 0 ? `${path} gains ${added.map(short).join(", ")}` : `${path}=${short(after)}`
  }
  const story = storyOf(picture, {
    short,
    roles: ["state", "role"],
    assignments: (variable, value, before = "") => (hidden.includes(variable) ? [] : differences(variable, before, value).map(changeText)),
  })
  const { repeatsFrom = Number.POSITIVE_INFINITY } = picture
  const rows = story.rows.map((row, at) => {
    const step = trace[at + 1]!
    const action = actionText({ ...step, parameters: step.parameters.map(({ name, value }) => ({ name, value: short(value) })) })
    return { ...row, action, isFault: faults.test(step.action ?? ""), ...(at > repeatsFrom && { weight: weights.decisive }) }
  })
  const ending =
    repeatsFrom >= rows.length - 1
      ? "the run stays in this state forever"
      : `${closing} returns to the state before step ${repeatsFrom + 2}, and this loop repeats forever`
  const loop = Number.isFinite(repeatsFrom) ? [ending] : []
  return withNotes({ ...story, rows, terms: [...(story.terms ?? []), ...terms] }, rows.length - 1, loop)
}

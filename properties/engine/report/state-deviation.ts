/** Finds the first state of a run that differs from the state that the code without the mutant reaches by the same events. */
import type { DeviatingStep } from "../../../src/cli/report/deviation.ts"
import { briefText, isComposite } from "./brief-text.ts"

/** The parts of a state that reports compare and show. Servers are identified by their position. */
export type View = {
  readonly ids: readonly number[]
  readonly server: (position: number) => unknown
  /** The messages that are under way from one server to another. */
  readonly messages: (from: number, to: number) => unknown
  /** The state of a server in one line. */
  readonly text: (position: number) => string
}

export type Difference = { readonly field: string; readonly one: unknown; readonly other: unknown }

/** The fields in which two values differ. Lists of different lengths differ as a whole. Rules of the simulation are functions, and do not count. */
export const differencesOf = (one: unknown, other: unknown, field = ""): readonly Difference[] => {
  if (Object.is(one, other) || typeof one === "function") return []
  if (!isComposite(one) || !isComposite(other) || one["length"] !== other["length"] || one["_tag"] !== other["_tag"])
    return [{ field, one, other }]
  const fieldOf = (key: string): string => (Array.isArray(one) ? `${field}[${key}]` : `${field}${field === "" ? "" : "."}${key}`)
  const found = Object.keys({ ...one, ...other }).flatMap((key) => differencesOf(one[key], other[key], fieldOf(key)))
  // One part of a zxid means nothing without the other.
  return found.length > 0 && "counter" in one ? [{ field, one, other }] : found
}

/** The differences between the servers and messages of two states. */
const differencesIn = (faulty: View, correct: View): readonly Difference[] => {
  const ofPart = (part: string, of: (view: View) => unknown): readonly Difference[] =>
    differencesOf(of(faulty), of(correct)).map((one) => ({ ...one, field: one.field === "" ? part : `${part}, ${one.field}` }))
  return faulty.ids.flatMap((id, at) => [
    ...ofPart(`server ${id}`, (view) => view.server(at)),
    ...faulty.ids.flatMap((other, to) => (to === at ? [] : ofPart(`messages from ${id} to ${other}`, (view) => view.messages(at, to)))),
  ])
}

type Step<World, Event> = { readonly before: World; readonly event: Event; readonly action: string; readonly after: World }

/** The run without the mutant. */
export type CorrectRun<World, Event> = {
  readonly first: World
  /** Applies an event if it is possible. */
  readonly take: (world: World, event: Event) => World | undefined
  readonly view: (world: World) => View
  /** Splits steps into those that the diagram shows. The index of a difference then counts these. */
  readonly moments?: ((steps: readonly Step<World, Event>[]) => readonly { readonly after: World }[]) | undefined
}

/** The first step after which the states differ, or -1 for the first states. */
export const firstDifferences = <World, Event>(
  steps: readonly Step<World, Event>[],
  { first, take, view, moments = (some) => some }: CorrectRun<World, Event>,
): { readonly step: number; readonly differences: readonly Difference[] } | undefined => {
  const atStart = steps[0] === undefined ? [] : differencesIn(view(steps[0].before), view(first))
  if (atStart.length > 0) return { step: -1, differences: atStart }
  let [before, index] = [first, 0]
  for (const step of steps) {
    const after = take(before, step.event)
    const others = after === undefined ? [] : moments([{ ...step, before, after }])
    before = after ?? before
    for (const [at, moment] of moments([step]).entries()) {
      const differences = differencesIn(view(moment.after), view(others[at]?.after ?? before))
      if (differences.length > 0) return { step: index, differences }
      index += 1
    }
  }
  return undefined
}

const nameOf = (field: string): string =>
  field
    .replace(/, (?:peer\.(?:zab\.|election\.)?)?/, ": ")
    .replace("todo", "diskQueue")
    .replace("._tag", "")
    .replace(/^messages (.*)/, "queue $1")

/** The first differences in the words of a diagram. One queue of messages comes first, because it needs no knowledge of the code. */
export const stateDeviationOf = <World, Event>(
  steps: readonly Step<World, Event>[],
  correct: CorrectRun<World, Event>,
): DeviatingStep | undefined => {
  const found = firstDifferences(steps, correct)
  if (found === undefined) return undefined
  const distinct = found.differences
    .map(({ field, one, other }) => ({ what: nameOf(field), here: briefText(one), correct: briefText(other) }))
    .filter((one, at, all) => all.findIndex((first) => first.here === one.here && first.correct === one.correct) === at)
  const queues = distinct.filter(({ what }) => what.startsWith("queue"))
  return { _tag: "Values", step: found.step, values: [...queues.slice(0, 1), ...distinct.filter((one) => !queues.includes(one))] }
}

/** Explains the way to the violation of a random walk: the first effect of a mutant, and the state in which the run ends. */
import { inspect } from "node:util"
import { withNobody } from "../report/nobody-text.ts"
import { differencesOf, firstDifferences, type View } from "../report/state-deviation.ts"
import type { Step } from "./walk.ts"

/** The steps of a run, and its last steps if it ends with a phase without faults. */
export type ExplainedRun<World, Event> = {
  readonly steps: readonly Step<World, Event>[]
  readonly faultFree: readonly Step<World, Event>[]
  /** The first state without the mutant; undefined if there is no such fault. */
  readonly correct: World | undefined
  /** The lines of the steps that repeat at the end. */
  readonly repetitions?: readonly string[] | undefined
}

const valueMax = 160

const valueText = (value: unknown): string => {
  if (value === undefined) return "missing"
  const text = withNobody(inspect(value, { depth: 4, breakLength: Number.POSITIVE_INFINITY, compact: true }))
    .replaceAll(/\{ epoch: (-?\d+), counter: (-?\d+) \}/g, "$1.$2")
    .replaceAll(/_tag: '(\w+)'/g, "$1")
  return text.length > valueMax ? `${text.slice(0, valueMax)}…` : text
}

const differencesMax = 6
const lastStepsMax = 10

const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`)

/** Explains a run. `take` applies an event if it is possible. */
export const explanationOf = <World, Event>(
  { steps, faultFree, correct, repetitions }: ExplainedRun<World, Event>,
  viewOf: (world: World) => View,
  take: (world: World, event: Event) => World | undefined,
): readonly string[] => {
  const all = [...steps, ...faultFree]
  const nameOf = (index: number): string => `step ${index + 1} (${all[index]?.action})`

  const firstEffect = (first: World): readonly string[] => {
    const found = firstDifferences(all, { first, take, view: viewOf })
    if (found === undefined) return []
    const lines = found.differences.map(({ field, one, other }) => `${field}: ${valueText(one)} instead of ${valueText(other)}`)
    const heading =
      found.step < 0
        ? "the run differs from the run without the mutant at its start:"
        : `after ${nameOf(found.step)}, the run first differs from the run without the mutant:`
    return [heading, ...indented(lines.slice(0, differencesMax))]
  }

  const end = (world: World): readonly string[] => {
    const { ids, text } = viewOf(world)
    const lineOf = (id: number, at: number): string => {
      const index = all.findLastIndex(({ before, after }) => differencesOf(viewOf(before).server(at), viewOf(after).server(at)).length > 0)
      return `server ${id}: ${text(at)}; ${index === -1 ? "never changed" : `last changed by ${nameOf(index)}`}`
    }
    const last = faultFree.slice(-lastStepsMax).map(({ action }) => action)
    const ending = repetitions === undefined ? `end with ${last.join(", ")}` : "end with these:"
    const phase = [`${faultFree.length} steps without faults follow, which ${ending}`, ...indented(repetitions ?? [])]
    return [...(faultFree.length === 0 ? [] : phase), "at the end of the run:", ...indented(ids.map(lineOf))]
  }

  const last = all.at(-1)
  return [...(correct === undefined ? [] : firstEffect(correct)), ...(last === undefined ? [] : end(last.after))]
}

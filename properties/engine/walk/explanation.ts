/** Explains the way to the violation of a random walk: the first effect of a mutant, and the state in which the run ends. */
import { inspect } from "node:util"
import { briefText, isComposite } from "../report/brief-text.ts"
import { withNobody } from "../report/nobody-text.ts"
import type { Step } from "./walk.ts"

/** The parts of a state that reports compare and show. Servers are identified by their position. */
export type View = {
  readonly ids: readonly number[]
  readonly server: (position: number) => unknown
  /** The messages that are under way from one server to another. */
  readonly messages: (from: number, to: number) => unknown
  /** The state of a server in one line. */
  readonly text: (position: number) => string
}

/** The steps of a run, and its last steps if it ends with a phase without faults. */
export type ExplainedRun<World, Event> = {
  readonly steps: readonly Step<World, Event>[]
  readonly faultFree: readonly Step<World, Event>[]
  /** The first state without the mutant; undefined if there is no such fault. */
  readonly correct: World | undefined
  /** The lines of the steps that repeat at the end. */
  readonly repetitions?: readonly string[] | undefined
}

type Difference = { readonly field: string; readonly one: unknown; readonly other: unknown }

/** The fields in which two values differ. Lists of different lengths differ as a whole. Rules of the simulation are functions, and do not count. */
const differencesOf = (one: unknown, other: unknown, field = ""): readonly Difference[] => {
  if (Object.is(one, other) || typeof one === "function") return []
  if (!isComposite(one) || !isComposite(other) || one["length"] !== other["length"] || one["_tag"] !== other["_tag"])
    return [{ field, one, other }]
  const fieldOf = (key: string): string => (Array.isArray(one) ? `${field}[${key}]` : `${field}${field === "" ? "" : "."}${key}`)
  const found = Object.keys({ ...one, ...other }).flatMap((key) => differencesOf(one[key], other[key], fieldOf(key)))
  // One part of a zxid means nothing without the other.
  return found.length > 0 && "counter" in one ? [{ field, one, other }] : found
}

const valueMax = 160

const valueText = (value: unknown): string => {
  if (value === undefined) return "missing"
  const text = withNobody(inspect(value, { depth: 4, breakLength: Number.POSITIVE_INFINITY, compact: true }))
    .replaceAll(/\{ epoch: (-?\d+), counter: (-?\d+) \}/g, "$1.$2")
    .replaceAll(/_tag: '(\w+)'/g, "$1")
  return text.length > valueMax ? `${text.slice(0, valueMax)}…` : text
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

const differenceLines = (faulty: View, correct: View): readonly string[] =>
  differencesIn(faulty, correct).map(({ field, one, other }) => `${field}: ${valueText(one)} instead of ${valueText(other)}`)

const notesMax = 3

/** The differences of a mutant's state from the correct one, for a diagram. Messages come first, because they need no knowledge of the code. */
export const mutantNotes = (faulty: View, correct: View): readonly string[] => {
  const valuesOf = ({ one, other }: Difference): string => `${briefText(one)}; correct would be ${briefText(other)}`
  const distinct = differencesIn(faulty, correct).filter(
    (one, at, all) => all.findIndex((first) => valuesOf(first) === valuesOf(one)) === at,
  )
  const notes = distinct.map((difference) => {
    const { field } = difference
    const name = field
      .replace(/, (?:peer\.(?:zab\.|election\.)?)?/, ": ")
      .replace("todo", "diskQueue")
      .replace("._tag", "")
      .replace(/^messages (.*)/, "queue $1")
    return `${name} is ${valuesOf(difference)}`
  })
  const message = notes.find((note) => note.startsWith("queue"))
  return [message ?? [], notes.filter((note) => !note.startsWith("queue"))].flat().slice(0, notesMax)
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
    let world = first
    const atStart = all[0] === undefined ? [] : differenceLines(viewOf(all[0].before), viewOf(world))
    if (atStart.length > 0)
      return ["the run differs from the run without the mutant at its start:", ...indented(atStart.slice(0, differencesMax))]
    for (const [index, { event, after }] of all.entries()) {
      world = take(world, event) ?? world
      const lines = differenceLines(viewOf(after), viewOf(world)).slice(0, differencesMax)
      if (lines.length > 0) return [`after ${nameOf(index)}, the run first differs from the run without the mutant:`, ...indented(lines)]
    }
    return []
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

/** Shows two runs side by side, and marks their first difference. */
import { type Change, type Difference, type Lane, type Run, standing, type Step } from "./run.ts"

type Picture = Pick<Run, "lanes" | "initial" | "steps" | "messages" | "signs" | "correctFrom">

type Values = Map<string, Change>

const withChanges = (values: Values, changes: readonly Change[]): Values => {
  for (const change of changes) values.set(`${change[0]} ${change[1]}`, change)
  return values
}

const placeOf = ({ group, name }: Lane): string => [group, name].filter((part) => part !== undefined).join(", ")

/** The messages that are sent in a step, by their way. */
const sentIn = ({ lanes, messages }: Picture, step: number): ReadonlyMap<string, string> => {
  const texts = new Map<string, string>()
  for (const { from, to, sent, text } of messages) {
    const [sender, receiver] = [lanes[from], lanes[to]]
    if (sent !== step || sender === undefined || receiver === undefined) continue
    const way = `${sender.group ?? sender.name} sends to ${receiver.group ?? receiver.name}`
    texts.set(way, [texts.get(way), text].filter((part) => part !== undefined).join(", "))
  }
  return texts
}

/** The first step after which the runs have different values or messages, with the differences. */
const firstDifference = (
  one: Picture,
  other: Picture,
): { readonly step: number; readonly differences: readonly Difference[]; readonly lanes: readonly number[] } | undefined => {
  const [values, others] = [withChanges(new Map(), one.initial), withChanges(new Map(), other.initial)]
  for (const [step, { changes }] of one.steps.entries()) {
    withChanges(values, changes)
    withChanges(others, other.steps[step]?.changes ?? [])
    const state = [...values].map(([key, [lane, variable, value]]): Difference & { readonly lane?: number; readonly isShown: boolean } => ({
      lane,
      what: `${placeOf(one.lanes[lane] ?? { name: "shared" })}: ${variable}`,
      here: value || "empty",
      correct: others.get(key)?.[2] || "empty",
      isShown: variable !== standing,
    }))
    const [sent, correctlySent] = [sentIn(one, step), sentIn(other, step)]
    const messages = [...new Set([...sent.keys(), ...correctlySent.keys()])].map((what) => ({
      what,
      here: sent.get(what) ?? "nothing",
      correct: correctlySent.get(what) ?? "nothing",
      isShown: true,
    }))
    const found = [...state, ...messages].filter(({ isShown, here, correct }) => isShown && here !== correct)
    if (found.length > 0) {
      const differences = found.map(({ what, here, correct }) => ({ what, here, correct }))
      return { step, differences, lanes: state.flatMap((value) => (found.includes(value) && value.lane !== undefined ? [value.lane] : [])) }
    }
  }
  return undefined
}

/**
 * Combines a run with the run of the same schedule in the correct protocol. `always` are the lanes of the correct run that are shown in any
 * case; the others are shown if they have the first difference. Both runs have the same number of steps.
 */
export const beside = (faulty: Picture, correct: Picture, always: readonly number[]): Picture => {
  const offset = faulty.lanes.length
  const difference = firstDifference(faulty, correct)
  const shown = [...faulty.lanes.keys()].filter((lane) => always.includes(lane) || difference?.lanes.includes(lane) === true)
  const moved = (lane: number): number => offset + shown.indexOf(lane)
  const isShown = (lane: number): boolean => shown.includes(lane)
  const change = (changes: readonly Change[]): readonly Change[] =>
    changes.flatMap(([lane, variable, value]): readonly Change[] => (isShown(lane) ? [[moved(lane), variable, value]] : []))
  const steps = faulty.steps.map((step, index): Step => {
    const other = correct.steps[index]
    const combined: Step = {
      ...step,
      lanes: [...step.lanes, ...(other?.lanes ?? []).filter(isShown).map(moved)],
      changes: [...step.changes, ...change(other?.changes ?? [])],
    }
    if (difference === undefined || index !== difference.step) return combined
    return { ...combined, differences: difference.differences, kind: step.kind === "violation" ? step.kind : "difference" }
  })
  const lanes = shown.map((lane): Lane => {
    const { name = "", group } = faulty.lanes[lane] ?? {}
    return { name: group === undefined ? name : always.includes(lane) ? group : `${group}, ${name}`, group: "correct protocol" }
  })
  const messages = correct.messages.filter(({ from, to }) => isShown(from) && isShown(to))
  return {
    ...faulty,
    lanes: [...faulty.lanes, ...lanes],
    initial: [...faulty.initial, ...change(correct.initial)],
    steps,
    messages: [...faulty.messages, ...messages.map((one) => ({ ...one, from: moved(one.from), to: moved(one.to) }))],
    correctFrom: offset,
  }
}

/** Finds the first difference between two simulated runs of one scenario, with and without a mutant. */
import { type Deviation, deviationNotes } from "../../../src/cli/report/deviation.ts"

/** An event of a server or a client, which `place` names. */
export type Compared = { readonly atMs: number; readonly place: string; readonly text: string }

/** `at` is the time of the difference. `extra` are the events that only the mutant has, and `missing` those that it lacks. */
export type Effect<Event> = {
  readonly place: string
  readonly atMs: number
  readonly extra: readonly Event[]
  readonly missing: readonly Event[]
  /** True if both have the same event, at other times. */
  readonly isShifted: boolean
  /** True if each of these events also occurs in the other run, a moment earlier or later. */
  readonly mayBeChance?: boolean
}

/** The number of events in which two sequences can meet again. */
const lookahead = 8

/** Any change alters the random delays of the simulation, so smaller shifts are no effect, and later differences can be chance. */
const drift = { shiftMs: 20, trustedMs: 30, simultaneousMs: 0.1 }

/** The events before the first two that both sequences have in common again. */
const unmatched = <Event extends Compared>(own: readonly Event[], other: readonly Event[]) => {
  const meet = (at: number, to: number): boolean => own[at] !== undefined && own[at].text === other[to]?.text
  for (let sum = 1; sum <= lookahead; sum++)
    for (let at = 0; at <= sum; at++)
      if (meet(at, sum - at) && (sum === 1 || meet(at + 1, sum - at + 1))) return [own.slice(0, at), other.slice(0, sum - at)] as const
  return [own, other] as const
}

const eventsMax = 3

/** The first events of both sequences, if they are the same in another order. */
const swapped = <Event extends Compared>(own: readonly Event[], other: readonly Event[]) => {
  const setOf = (events: readonly Event[], count: number): string =>
    JSON.stringify(
      events
        .slice(0, count)
        .map(({ text }) => text)
        .toSorted(),
    )
  for (let count = 2; count <= eventsMax; count++)
    if (setOf(own, count) === setOf(other, count)) return [own.slice(0, count), other.slice(0, count)] as const
  return undefined
}

const effectAt = <Event extends Compared>(place: string, own: readonly Event[], other: readonly Event[]): readonly Effect<Event>[] => {
  const isAlike = (one?: Event, its?: Event): boolean => one !== undefined && one.text === its?.text
  let at = 0
  while (isAlike(own[at], other[at]) && Math.abs(own[at]!.atMs - other[at]!.atMs) < drift.shiftMs) at++
  const atMs = Math.min(own[at]?.atMs ?? Infinity, other[at]?.atMs ?? Infinity)
  if (atMs === Infinity) return []
  if (isAlike(own[at], other[at])) return [{ place, atMs, extra: [own[at]!], missing: [other[at]!], isShifted: true }]
  const [next, itsNext] = [own.slice(at, at + lookahead), other.slice(at, at + lookahead)]
  const [extra, missing] = swapped(next, itsNext) ?? unmatched(next, itsNext)
  const isNear = (event: Event): boolean => event.atMs <= atMs + drift.trustedMs
  if ([...extra, ...missing].some(isNear))
    return [{ place, atMs, extra: extra.filter(isNear), missing: missing.filter(isNear), isShifted: false }]
  // One run takes its next step long before the other, which has further steps in between.
  return [{ place, atMs, extra: next.slice(0, 1).filter(isNear), missing: itsNext.slice(0, 1).filter(isNear), isShifted: false }]
}

/** Undefined if the runs are equal, or if the mutant first changes only the random delays. Both runs are in the order of their times. */
export const firstEffectOf = <Event extends Compared>(faulty: readonly Event[], correct: readonly Event[]): Effect<Event> | undefined => {
  let same = 0
  const isSame = (one?: Event, other?: Event): boolean =>
    one !== undefined && one.atMs === other?.atMs && one.place === other.place && one.text === other.text
  while (isSame(faulty[same], correct[same])) same++
  const sinceMs = Math.min(faulty[same]?.atMs ?? Infinity, correct[same]?.atMs ?? Infinity)
  const [own, other] = [faulty.slice(same), correct.slice(same)]
  const at = (all: readonly Event[], place: string): readonly Event[] => all.filter((event) => event.place === place)
  const places = new Set([...own, ...other].flatMap(({ atMs, place }) => (atMs <= sinceMs + drift.trustedMs ? place : [])))
  const effects = [...places]
    .flatMap((place) => effectAt(place, at(own, place), at(other, place)))
    .filter(({ atMs, isShifted }) => atMs === sinceMs || (!isShifted && atMs <= sinceMs + drift.trustedMs))
    .toSorted((one, its) => one.atMs - its.atMs)
  const mayBeChance = ({ place, atMs, extra, missing, isShifted }: Effect<Event>): boolean => {
    const occursIn = (all: readonly Event[]) => (event: Event) =>
      all.some((one) => one.place === place && one.text === event.text && Math.abs(one.atMs - atMs) <= 2 * drift.trustedMs)
    return !isShifted && extra.every(occursIn(other)) && missing.every(occursIn(own))
  }
  // After a difference that is only chance, requests get other zxids, which would look like an effect.
  const [first] = effects
  const certain = effects.find((effect) => effect.atMs <= first!.atMs + drift.simultaneousMs && !mayBeChance(effect))
  return certain ?? (first && { ...first, mayBeChance: true })
}

/** A text is shown whole up to this length. */
const shortText = 70

/** Reduces a long text to its beginning and the parts in which it differs from a similar one. */
const contrasted = (one: string, other: string): string => {
  const [own, its] = [one.split(", "), other.split(", ")]
  if (one.length <= shortText || own.length !== its.length) return one
  return own.filter((_, at) => at === 0 || own[at] !== its[at]).join(" … ")
}

/** The text of the step, and its replacement in the run without the mutant. */
const deviationOf = ({ extra, missing, isShifted, mayBeChance }: Effect<Compared>): readonly [string, Deviation] => {
  const listed = (events: readonly Compared[]): string => [...new Set(events.map(({ text }) => text))].slice(0, eventsMax).join("; then ")
  const timeOf = ({ atMs }: Compared): string => `${(atMs / 1000).toFixed(3)} s`
  if (isShifted) return [`(at ${timeOf(extra[0]!)}) ${listed(extra)}`, { _tag: "Time", time: timeOf(missing[0]!) }]
  if (extra.length === 0)
    return [mayBeChance === true ? "postpones an action" : "omits an action", { _tag: "Events", events: listed(missing) }]
  if (missing.length === 0) return [listed(extra), { _tag: "NoStep" }]
  // Later events often repeat the first different value among many equal ones.
  const reduced = (events: readonly Compared[], others: readonly Compared[]): string =>
    listed(events.map((event, at) => ({ ...event, text: contrasted(event.text, others[at]?.text ?? "") })))
  return [reduced(extra, missing), { _tag: "Events", events: reduced(missing, extra) }]
}

/** The text of the step, and its note. */
export const effectTexts = (effect: Effect<Compared>): { readonly text: string; readonly note: string } => {
  const [text, deviation] = deviationOf(effect)
  const doubt = effect.mayBeChance === true ? ["(only the order or the time differs, which can be chance)"] : []
  return { text, note: [...deviationNotes(deviation), ...doubt].join(" ") }
}

/**
 * The values that fast-check generates for a random walk: an ensemble and a schedule. The possible events depend on the state, so a schedule has
 * numbers, and each of them chooses one of the events that are possible at its time.
 */
import * as fc from "fast-check"
import type { Shape } from "../ensembles.ts"

/** Chooses one of the possible events by a number in [0, 1); undefined if there is none. */
export type Draw<World, Event> = (choice: number, world: World) => Event | undefined

/** A part of a schedule in which the frequencies of events stay the same. */
export type Stretch<World, Event, Constants> = {
  readonly drawIn: (first: World, constants: Constants) => Draw<World, Event>
  readonly choices: readonly number[]
}

/** A part of a schedule that names its events itself. `present` returns the state after the last one. */
export type Script<World, Event> = (present: () => World) => Iterable<Event>

/** The events of a part of a schedule. */
export function* eventsOf<World, Event, Constants>(
  part: Stretch<World, Event, Constants> | Script<World, Event>,
  present: () => World,
  constants: Constants,
): Generator<Event> {
  if (typeof part === "function") return yield* part(present)
  const draw = part.drawIn(present(), constants)
  for (const choice of part.choices) {
    const event = draw(choice / choiceLimit, present())
    if (event !== undefined) yield event
  }
}

export type Scenario<World, Event, Constants> = {
  readonly constants: Constants
  /** The phases with faults. A phase without faults follows each of them. */
  readonly phases: readonly (readonly (Stretch<World, Event, Constants> | Script<World, Event>)[])[]
  /** Determines the phases without faults, whose length is not known in advance. */
  readonly seed: number
}

/** One of these values, which can be listed several times. Shrinks towards the first ones. */
export const among = <const T>(...values: readonly T[]): fc.Arbitrary<T> => fc.nat(values.length - 1).map((at) => values[at]!)

/** A number that has no simpler value, such as a seed or a set of bits. */
export const bits: fc.Arbitrary<number> = fc.noShrink(fc.nat())

/** A choice has 31 bits, and the engine divides it by this number. */
export const choiceLimit = 2 ** 31

/** A further number in [0, 1) from the low bits of a choice, which hardly affect the chosen event. */
export const secondOf = (choice: number): number => (choice * 2 ** 16) % 1

/** Stretches with up to `most` choices. */
export const stretchesOf = <World, Event, Constants>(
  draws: fc.Arbitrary<Stretch<World, Event, Constants>["drawIn"]>,
  most: number,
): fc.Arbitrary<Stretch<World, Event, Constants>> => fc.record({ choices: fc.array(bits, { maxLength: most, size: "max" }), drawIn: draws })

export const scenariosOf = <World, Event, Constants>(
  constants: fc.Arbitrary<Constants>,
  phases: fc.Arbitrary<Scenario<World, Event, Constants>["phases"]>,
): fc.Arbitrary<Scenario<World, Event, Constants>> => fc.record({ constants, phases, seed: bits })

const usualFactors = among(1, 1, 0.3, 0.1, 3)

/** Multiplies the relative frequencies of events by random factors, so that each kind of event is frequent in some runs. */
export const frequenciesOf = <Frequencies extends Readonly<Record<string, number>>>(
  usual: Frequencies,
  factorsOf: (tag: string) => fc.Arbitrary<number> | undefined = () => undefined,
): fc.Arbitrary<Frequencies> => {
  const entries = Object.entries(usual)
  return fc
    .noShrink(fc.tuple(...entries.map(([tag]) => factorsOf(tag) ?? usualFactors)))
    .map((factors) => Object.fromEntries(entries.map(([tag, weight], at) => [tag, weight * factors[at]!])) as Frequencies)
}

export const serversMax = 7

/** Ensembles of one to seven servers, most often with three voters. Another implementation can exclude observers and weights. */
export const shapesOf = ({
  supportsObservers = true,
  supportsWeights = true,
}: { readonly supportsObservers?: boolean | undefined; readonly supportsWeights?: boolean | undefined } = {}): fc.Arbitrary<Shape> =>
  fc
    .record({
      voters: among(1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 6, 7),
      observers: among(0, 0, 0, 0, 0, 1, 1, 2),
      weighting: among("even", "even", "even", "even", "heavy", "heavy", "weightless", "groups"),
    })
    .map(({ voters, observers, weighting }) => ({
      voters,
      observers: supportsObservers ? Math.min(observers, serversMax - voters) : 0,
      // With fewer voters, nobody could lead, or no quorum would be special.
      weighting: voters < 3 || !supportsWeights ? "even" : weighting,
    }))

/** The weights in the running call of `weighted`. Campaigns call it for each step, so the array is reused. */
const weights: number[] = []

/** Chooses one of these events. Its probability is proportional to its weight. */
export const weighted = <Event>(choice: number, events: readonly Event[], weightOf: (event: Event) => number): Event | undefined => {
  let sum = 0
  for (let at = 0; at < events.length; at++) sum += weights[at] = weightOf(events[at]!)
  let left = choice * sum
  for (let at = 0; at < events.length; at++) if ((left -= weights[at]!) < 0) return events[at]
  return undefined
}

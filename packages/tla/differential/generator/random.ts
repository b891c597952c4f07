/** Random choices for the generators. They come from the random numbers of fast-check, so its seed reproduces all of them. */
import * as fc from "fast-check"

export class Random {
  readonly #source: fc.Random

  constructor(source: fc.Random) {
    this.#source = source
  }

  /** A uniformly distributed integer, including both limits. */
  integer(low: number, high: number): number {
    return this.#source.nextInt(low, high)
  }

  chance(probability: number): boolean {
    return this.#source.nextDouble() < probability
  }

  pick<T>(choices: readonly T[]): T {
    if (choices.length === 0) throw new Error("nothing to pick from")
    return choices[this.#source.nextInt(0, choices.length - 1)]!
  }

  weighted<T>(choices: readonly (readonly [weight: number, choice: T])[]): T {
    let left = this.#source.nextDouble() * choices.reduce((sum, [weight]) => sum + weight, 0)
    return (choices.find(([weight]) => (left -= weight) < 0) ?? choices.at(-1)!)[1]
  }

  /** Calls one of these functions. The weights are integers. */
  choose<T>(...choices: readonly (readonly [weight: number, make: () => T])[]): T {
    return this.pick(choices.flatMap(([weight, make]) => Array<() => T>(weight).fill(make)))()
  }
}

/** An arbitrary from a function that creates random values, and one that lists simpler values. */
export const arbitraryOf = <A>(make: (random: Random) => A, simplerThan: (value: A) => Generator<A>): fc.Arbitrary<A> =>
  new (class extends fc.Arbitrary<A> {
    override generate(source: fc.Random): fc.Value<A> {
      return new fc.Value(make(new Random(source)), undefined)
    }

    override canShrinkWithoutContext(value: unknown): value is A {
      return value !== undefined
    }

    override shrink(value: A): fc.Stream<fc.Value<A>> {
      return fc.stream(simplerThan(value)).map((simpler) => new fc.Value(simpler, undefined))
    }
  })()

/** Trees of random choices. A generator reads one as the decisions for an expression, so fast-check can shrink typed expressions. */
import * as fc from "fast-check"

/** `choice` selects a rule, and `parts` are the plans for its operands. A plan without parts selects a rule without operands. */
export type Plan = { readonly choice: number; readonly parts: readonly Plan[] }

const choice = fc.noBias(fc.nat(1_000_000))
const leaf: fc.Arbitrary<Plan> = choice.map((each) => ({ choice: each, parts: [] }))

/** Plans of up to this depth. */
export const plans = (depth: number): fc.Arbitrary<Plan> => {
  if (depth === 0) return leaf
  const part = plans(depth - 1)
  const branch = fc.record({ choice, parts: fc.tuple(part, part, part) }, { noNullPrototype: true })
  return fc.noBias(fc.oneof({ withCrossShrink: true }, { weight: 1, arbitrary: leaf }, { weight: 3, arbitrary: branch }))
}

/** Makes the decisions of one rule. */
export class Choices {
  readonly #parts: readonly Plan[]
  #state: number
  #used = 0

  constructor(plan: Plan) {
    this.#parts = plan.parts
    this.#state = plan.choice
  }

  get isLeaf(): boolean {
    return this.#parts.length === 0
  }

  /** A number below `count`. */
  below(count: number): number {
    const result = this.#state % count
    // Keeps 0, so that the smallest plan makes the first choice everywhere.
    this.#state = Math.imul(this.#state ^ (this.#state >>> 15), 0x2c1b3c6d) >>> 3
    return result
  }

  pick<T>(options: readonly T[]): T {
    const option = options[this.below(options.length)]
    if (option === undefined) throw new Error("there is nothing to choose from")
    return option
  }

  /** The plan for the next operand. */
  part(): Plan {
    return this.#parts[this.#used++] ?? { choice: this.below(1_000_000), parts: [] }
  }
}

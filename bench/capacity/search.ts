/** The search for the largest amount of a load. It raises the load on running servers, because new ones would have to be filled again. */
import type { TrialResult } from "../../properties/campaigns/processes/memory/trial.ts"

export type Ceiling = { readonly amount: number; readonly reason: string }

export type Plan = {
  /** The first amount. It affects only the duration of the search, and the position of its steps. */
  readonly first: number
  readonly stepsPerDoubling: number
  readonly ceilings: readonly Ceiling[]
}

/** Without a failure, the search has stopped at a ceiling, and the capacity is at least the served amount. */
export type Capacity = TrialResult & { readonly reason: string }

/** If the first amount fails, new servers begin at this fraction of it. */
const retreat = 1 / 4
const trialsMax = 3

const amountsOf = (first: number, last: number, stepsPerDoubling: number): readonly number[] => {
  const length = Math.ceil(Math.log2(last / first) * stepsPerDoubling)
  const steps = Array.from({ length }, (_, step) => Math.ceil(first * 2 ** (step / stepsPerDoubling)))
  // A step just below the last one would only repeat it.
  return [...new Set(steps.filter((amount) => amount < 0.98 * last)), last]
}

export const search = async (
  { first, stepsPerDoubling, ceilings }: Plan,
  run: (amounts: readonly number[]) => Promise<TrialResult>,
): Promise<Capacity> => {
  const ceiling = ceilings.reduce((lowest, other) => (other.amount < lowest.amount ? other : lowest))
  let result = await run(amountsOf(first, ceiling.amount, stepsPerDoubling))
  for (let trial = 1; trial < trialsMax && result.served === 0 && result.failure; trial += 1) {
    // An amount that has failed once does not count as served, even if it could pass by luck.
    const { failure } = result
    result = { failure, ...(await run(amountsOf(failure.amount * retreat, failure.amount, stepsPerDoubling).slice(0, -1))) }
  }
  return { ...result, reason: result.failure?.reason ?? ceiling.reason }
}

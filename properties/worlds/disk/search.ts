/** Searches the sequences of a bound for the first violation. A thread runs the storage code, and the formulas check its recoveries here. */
import type { Threads } from "../../engine/threads.ts"
import { type Bound, type Choice, choicesOf, sequenceOf } from "./bounds.ts"
import type { Tests } from "./damage.ts"
import type { Explored } from "./exploration.ts"
import { sentenceOf, violatedFormula } from "./formulas.ts"
import { properties } from "./judging.ts"

export type Thread = Pick<Threads<Tests>, "call">

/** A violation in the case with this index of a sequence. */
export type Finding = {
  readonly choice: Choice
  readonly index: number
  readonly property: string
  readonly sentence: string
  readonly lines: readonly string[]
}

/** The formulas decide first. The checks of the campaign `disk` add what the specification omits, such as node data and kept files. */
const findingIn = async ({ cases }: Explored, choice: Choice): Promise<Finding | undefined> => {
  for (const [index, { candidates, violation }] of cases.entries()) {
    const formula = candidates && (await violatedFormula(candidates))
    if (formula !== undefined) return { choice, index, ...formula, sentence: sentenceOf(formula.property) }
    if (violation !== undefined)
      return { choice, index, property: violation.property, sentence: properties[violation.property], lines: [violation.what] }
  }
  return undefined
}

export type Searched = Omit<Explored, "cases"> & { readonly sequences: number; readonly finding?: Finding }

export const searchBound = async (thread: Thread, bound: Bound, choices: Iterable<Choice> = choicesOf(bound)): Promise<Searched> => {
  const sums = { sequences: 0, points: 0, incomplete: 0, images: 0 }
  await thread.call("beginBound", undefined)
  for (const choice of choices) {
    const explored = await thread.call("explore", sequenceOf(bound, choice))
    sums.sequences += 1
    for (const count of ["points", "incomplete", "images"] as const) sums[count] += explored[count]
    const finding = await findingIn(explored, choice)
    if (finding !== undefined) return { ...sums, finding }
  }
  return sums
}

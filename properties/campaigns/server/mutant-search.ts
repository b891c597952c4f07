/**
 * Searches for a simulated run that fails only with a mutant. Each change of the server can change what a seed does. So the stored run
 * is only the first try, and a fixed series of similar runs follows.
 */
import { runSeedOf } from "../../engine/run-seed.ts"
import { conditionsIn, conditionsOf, runSecondsOf } from "../../worlds/server/campaigns.ts"
import { planOf } from "./finding.ts"
import type { Family, Kill } from "./mutant-families.ts"
import type { Outcome, Plan } from "../../worlds/server/plan.ts"
import type { Player } from "../../worlds/server/player.ts"

/** The endless series of runs for a mutant. */
export function* plansFor(family: Family, name: string, seed: number, stored?: Kill): Generator<Plan> {
  const usual = { seed: 0, seconds: 0, leftOut: [], skipsSyncs: false }
  const first = stored && planOf(stored.replay, { ...usual, subject: stored.campaign })
  if (first !== undefined) yield first
  // A shortened run has only the conditions that it needs.
  const needed = family.mutants[name]?.conditions ?? first?.conditions ?? family.conditions
  const possible = family.campaigns.filter((one) => (needed ?? []).every((condition) => conditionsOf(one).includes(condition)))
  for (let number = 1; ; number += 1)
    for (const subject of stored === undefined ? possible : [stored.campaign]) {
      const runSeed = runSeedOf(seed, number)
      // Most mutants need no condition, and such runs are faster.
      const conditions = needed ?? (number % 2 === 1 ? [] : conditionsIn(subject, runSeed))
      yield { ...usual, seed: runSeed, seconds: runSecondsOf(subject), conditions, subject }
    }
}

export type Violation = { readonly plan: Plan; readonly outcome: Outcome; readonly runs: number }

/**
 * The failing runs among `plans`. `mayPlay` gets the number of the next run.
 * @throws Error if the mutant does not fit the source any more, because it would then fail without showing its fault
 */
export async function* violationsIn(player: Player, plans: Iterable<Plan>, mayPlay: (run: number) => boolean): AsyncGenerator<Violation> {
  let runs = 0
  for (const plan of plans) {
    if (!mayPlay(++runs)) return
    const outcome = await player.play(plan)
    const error = outcome.wrong.find((what) => /ReferenceError|SyntaxError|^Error: src/.test(what))
    if (error !== undefined) throw new Error(`the mutant is outdated: ${error}`)
    if (outcome.wrong.length > 0) yield { plan, outcome, runs }
  }
}

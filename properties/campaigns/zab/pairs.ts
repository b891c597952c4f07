/**
 * `--pairs`: runs all pairs of mutants. One mutant can hide the other: alone, the other mutant violates a property, but with both mutants,
 * this property is not violated, or only after many more runs. These faults are hidden:
 *
 * - AckBeforeApply, SnapKeepsLogTail and WindowSkipsSync by EpochAtUptodate, and EpochAtUptodate by EpochBeforeHistory;
 * - ApplyOnCommitInSync by ProposeToAckedOnly, because no commit arrives between NEWLEADER and UPTODATE;
 * - SnapKeepsLogTail by ProposeToAckedOnly, SnapSkipsQueue and LoggerAcksInSync;
 * - WindowSkipsSync by AckBeforeApply, because no transaction is applied during synchronization;
 * - AckBeforeApply and WindowSkipsSync by EpochBeforeHistory. These two pairs violate no property in 300 runs.
 */
import type { CampaignOptions } from "../../engine/campaign.ts"
import { runSeedOf } from "../../engine/run-seed.ts"
import { runSeed } from "../../engine/walk/walk.ts"
import { zabMutantNamed, zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import { type Options, zabWalk } from "./walk.ts"

const runsAloneMax = 20_000

/** A mutant is hidden if a pair needs more than this factor times its runs to violate the same property. */
const hiddenFactor = 3

/** Runs all pairs, and returns the exit code: 1 if a pair violates no property, 2 if the time was too short for all pairs. */
export const pairs = async (
  options: Options & Pick<CampaignOptions, "seconds" | "seed">,
  print: (line: string) => void,
): Promise<number> => {
  const begun = performance.now()
  const seconds = (): number => (performance.now() - begun) / 1000
  /** Runs mutants until they violate a property, or `only`. Returns the property, and the number of runs. */
  const search = async (mutant: string, runsMax: number, only?: string) => {
    for (let runs = 1; runs <= runsMax && seconds() < options.seconds; runs++) {
      const { violated } = await runSeed(zabWalk, { ...options, mutant, only }, runSeedOf(options.seed, runs))
      if (violated !== undefined) return { violated, runs }
    }
    return undefined
  }
  const names = zabMutantNames.filter((name) => zabMutantNamed(name).breaks !== undefined)
  const alone = new Map<string, Awaited<ReturnType<typeof search>>>()
  for (const name of names) alone.set(name, await search(name, runsAloneMax))
  const all = names.flatMap((one, at) => names.slice(at + 1).map((other) => [one, other]))
  let [played, survived] = [0, 0]
  for (const pair of all) {
    const limits = pair.map((name) => hiddenFactor * (alone.get(name)?.runs ?? 0) + 100)
    const found = await search(pair.join("+"), Math.max(...limits))
    const hidden: string[] = []
    for (const [at, name] of pair.entries()) {
      const property = alone.get(name)?.violated
      if (property !== undefined && (await search(pair.join("+"), limits[at]!, property)) === undefined) hidden.push(name)
    }
    if (seconds() >= options.seconds) break
    played += 1
    if (found === undefined) survived += 1
    const how = found === undefined ? "violates no property" : `violates ${found.violated} after ${found.runs} runs`
    if (found === undefined || hidden.length > 0)
      print(`${pair.join("+")}  ${how}${hidden.length === 0 ? "" : `; hides ${hidden.join(" and ")}`}`)
  }
  print(`${played} of ${all.length} pairs run, ${survived} of them violate no property (seed ${options.seed}, ${seconds().toFixed(0)} s)`)
  return survived > 0 ? 1 : played < all.length ? 2 : 0
}

/** The campaigns find each mutant of complete servers. Those without a stored run need a search; `mutants renew` stores its result. */
import { afterAll, expect, it } from "vitest"
import { familyNames, searchedMutantsOf, sourcesFor } from "../../../properties/campaigns/server/mutant-families.ts"
import { openWitnessSearch } from "../../../properties/engine/scenarios/witness-search.ts"
import { storedRuns } from "./replays.ts"

/** More than ten times the runs that the rarest mutant has needed. */
const runs = 1500

const search = openWitnessSearch((line) => expect.fail(line))
afterAll(search.close)

const mutants = familyNames.flatMap((family) => searchedMutantsOf(family).map((mutant) => ({ family, mutant })))

it.each(mutants)("$mutant has a stored run, or a search finds it", { timeout: 3_600_000 }, async ({ family, mutant }) => {
  const stored = storedRuns.find(({ finding: { witness } }) => "mutant" in witness && witness.mutant === mutant)
  expect(stored ?? (await search.find(sourcesFor(family, mutant), { mutant }, { seed: 1, runs, seconds: Infinity }))).toBeDefined()
})

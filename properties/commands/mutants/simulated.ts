/**
 * `npm run campaign -- mutants server|service|members|recipes`: runs the simulation with each mutant of a part of `src` until a check
 * fails. `mutants renew` replaces the stored runs that miss their witness.
 */
import { exitCodes, verdictOf } from "../../../src/base/verdict.ts"
import {
  families,
  type FamilyName,
  familyNames,
  fileOfMutant,
  searchedMutantsOf,
  sourcesFor,
  sourcesLike,
  storedMutantsOf,
} from "../../campaigns/server/mutant-families.ts"
import { decimal, flag, integer, listIn, runCommand, say, someOf, text, UsageError } from "../../engine/options.ts"
import type { AnyCampaign } from "../../engine/scenarios/definition.ts"
import { replayStored, storedRunsOf, storeRun } from "../../engine/scenarios/stored.ts"
import { type Effort, openWitnessSearch, variantsOf, type WitnessSearch } from "../../engine/scenarios/witness-search.ts"

const titleWidth = 24

/** Returns true if the mutant is found. */
const findMutant = async (
  search: WitnessSearch,
  family: FamilyName,
  mutant: string,
  effort: Effort,
  records: boolean,
): Promise<boolean> => {
  const found = await search.find(sourcesFor(family, mutant), { mutant }, effort)
  const title = mutant.padEnd(titleWidth)
  if (found === undefined) say(`${title} survives ${effort.seconds} s`)
  else {
    const { campaign, run } = found
    const kept = records ? `, kept as ${storeRun(campaign, fileOfMutant(mutant), run)}` : ""
    say(`${title} ${run.search?.seconds} s, run ${run.search?.runs} of ${run.campaign}${kept}: ${run.about}`)
  }
  return found !== undefined
}

const withSearch = async (use: (search: WitnessSearch) => Promise<readonly boolean[]>): Promise<number> => {
  const search = openWitnessSearch(say)
  const results = await use(search).finally(search.close)
  if (results.length === 0) say("undecided: the options select nothing")
  const violations = results.filter((isFound) => !isFound).length + Number(search.hasWrongRuns())
  return exitCodes[verdictOf({ violations, gaps: results.length === 0 ? ["a search"] : [] })]
}

/** More names would hide the other options in the help. */
const listedMax = 30

const optionsFor = (names: readonly string[], seconds: number) => ({
  mutant: {
    ...someOf("runs only these mutants", names),
    ...(names.length > listedMax && { help: "runs only these mutants, separated by commas; npm run campaign -- faults lists them" }),
  },
  seconds: decimal("CPU time for each search, in seconds", 0.1, seconds),
  runs: integer("limit of runs for each search (default: no limit)", 1, Number.POSITIVE_INFINITY),
  seed: integer("seed of the campaign", 0, 1),
})

const notes = "Exit codes: 0 each search succeeds; 1 one does not, or the server violates a property without a mutant; 2 invalid usage."

/** Runs the command for a family, and returns its exit code. */
export const mutantsCommand = (family: FamilyName, args: readonly string[]): Promise<number> => {
  const command = {
    usage: `npm run campaign -- mutants ${family} [options]\nalias: npm run campaign -- ${family}-mutants`,
    about: `Runs the simulated server with each mutant of ${families[family].about} until a check fails.`,
    options: {
      ...optionsFor(Object.keys(families[family].mutants), 60),
      record: flag("stores the runs, which the tests replay and npm run campaign -- faults lists"),
    },
    notes,
  }
  return runCommand(args, command, ({ mutant: names = searchedMutantsOf(family), record, ...effort }) =>
    withSearch(async (search) => {
      const results: boolean[] = []
      for (const name of names) results.push(await findMutant(search, family, name, effort, record))
      return results
    }),
  )
}

/** Runs `mutants renew` for the stored runs of these campaigns, and returns its exit code. */
export const renewCommand = (campaigns: readonly AnyCampaign[], args: readonly string[]): Promise<number> => {
  const command = {
    usage: "npm run campaign -- mutants renew [options]",
    about: `Replays the stored scenarios. If one misses its witness, searches for another timing or a similar scenario that has it, and stores that.
Also stores a run for each mutant of the full-server simulation that has none, and that no test or exploration finds.`,
    options: {
      ...optionsFor(familyNames.flatMap(searchedMutantsOf), 600),
      file: text("NAMES", "renews only the runs whose file names contain one of these words, separated by commas"),
    },
    notes,
  }
  return runCommand(args, command, ({ mutant: names, file: words, ...effort }) =>
    withSearch(async (search) => {
      const stored = campaigns.flatMap((campaign) => storedRunsOf(campaign).map((kept) => ({ ...kept, campaign })))
      const mutantOf = ({ finding: { witness } }: (typeof stored)[number]): string => ("mutant" in witness ? witness.mutant : "")
      const chosen = stored
        .filter((one) => names?.includes(mutantOf(one)) ?? true)
        .filter(({ file }) => words === undefined || listIn([words]).some((word) => file.includes(word)))
      if (words !== undefined && chosen.length === 0) throw new UsageError(`--file: no stored run has such a name: ${words}`)
      const results: boolean[] = []
      for (const { campaign, file, finding } of chosen) {
        const { witness, scenario, about } = finding
        const { violations, missed } = await replayStored(campaign, search.correctOf(campaign), finding, 1)
        const [problem] = [...violations, ...missed]
        // Only the same faults keep the story of a run whose witness is no more than a coverage point.
        const sources = [...variantsOf(campaign, scenario), ...("reaches" in witness ? [] : sourcesLike(campaign, scenario))]
        const found = missed.length === 0 ? undefined : await search.find(sources, witness, effort)
        if (found !== undefined) storeRun(campaign, file, { ...found.run, about, ...(finding.search && { search: finding.search }) })
        say(
          `${file.padEnd(2 * titleWidth)} ${problem === undefined ? "has its witness" : `${found === undefined ? "is not renewed" : "is renewed"}: ${problem}`}`,
        )
        results.push(problem === undefined || found !== undefined)
      }
      for (const family of words === undefined ? familyNames : [])
        for (const name of names === undefined ? storedMutantsOf(family) : searchedMutantsOf(family))
          if ((names?.includes(name) ?? true) && !stored.some((one) => mutantOf(one) === name))
            results.push(await findMutant(search, family, name, effort, true))
      return results
    }),
  )
}

/** `npm run campaign -- mutants elections`: runs every mutant of the election until it violates its property. */
import { type MutantRecords, walkMutants } from "../../engine/walk/mutants.ts"
import { readResults } from "../../engine/mutants/results.ts"
import { type MutantName, mutantNamed, mutantNames } from "../../worlds/elections/mutants/election.ts"
import { electionWalk } from "./walk.ts"

const results = "campaigns.json"

export const readRecords = (): MutantRecords<MutantName> => readResults(results)

const runsInBatch = 480

const breaksOf = (name: MutantName): string | undefined => mutantNamed(name).breaks

export const mutantsCommand = walkMutants(electionWalk, {
  command: {
    usage: "npm run campaign -- mutants [elections] [options]",
    about: `Runs each mutant, a copy of the election with one injected bug, until it violates its property. Controls are mutants that violate no
safety property. The mutants of other parts have their own options: mutants zab, server, service, members or recipes.`,
    notes:
      "Exit codes: 0 every mutant is found, except the controls, which must not violate a safety property; 1 otherwise; 2 invalid usage.",
  },
  names: mutantNames,
  limit: ["batches", 10],
  options: { minServers: 1, maxServers: 7, courses: 48, mutant: undefined, only: undefined, validate: 0 },
  breaksOf,
  // Controls always reach the limit.
  runsIn: (batches, name) => (batches * runsInBatch) / (breaksOf(name) === undefined ? 10 : 1),
  results,
})

/** `npm run campaign -- mutants zab`: runs every mutant of Zab until it violates an invariant. */
import { anySafety } from "../../engine/conformance.ts"
import { type MutantRecords, walkMutants } from "../../engine/walk/mutants.ts"
import { readResults } from "../../engine/mutants/results.ts"
import { zabMutantNamed, type ZabMutantName, zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import { zabWalk } from "./walk.ts"

const results = "zab-campaigns.json"

export const readZabRecords = (): MutantRecords<ZabMutantName> => readResults(results)

const isControl = (name: ZabMutantName): boolean => zabMutantNamed(name).breaks === undefined

/** Controls have a smaller limit, because they always reach it. */
const controlRuns = 1000

export const zabMutantsCommand = walkMutants(zabWalk, {
  command: {
    usage: "npm run campaign -- mutants zab [options]\nalias: npm run campaign -- zab-mutants",
    about: "Runs each mutant of Zab until it violates an invariant. Some mutants are controls, which must violate none.",
    notes: "Exit codes: 0 all mutants are found, and no control violates an invariant; 1 otherwise; 2 invalid usage.",
  },
  names: zabMutantNames,
  limit: ["runs", 20_000],
  options: { about: "zab", mutant: undefined, only: undefined, validate: 0 },
  breaksOf: (name) => (isControl(name) ? undefined : anySafety),
  runsIn: (runs, name) => (isControl(name) ? Math.min(runs, controlRuns) : runs),
  results,
})

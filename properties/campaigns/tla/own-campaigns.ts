/** The campaigns `prover` and `sets`, which compare two parts of the TLA+ checker with each other. */
import { conclusionOf } from "../../engine/judgement.ts"
import fc from "fast-check"
import {
  decisionSecondsMax,
  duration,
  integer,
  randomSeed,
  runCommand,
  secondsOf,
  seedOption,
  someOf,
  UsageError,
  type Values,
} from "../../engine/options.ts"
import { findingLine } from "../../engine/report/log-line.ts"
import { MissingSolver, startSolver } from "../../../packages/tla/cli/solver.ts"
import { compareProver } from "../../../packages/tla/differential/prover/comparison.ts"
import { nearMisses } from "../../../packages/tla/differential/prover/grammar.ts"
import { specimens } from "../../../packages/tla/differential/prover/specimen.ts"
import { compareSets, setQuestions } from "../../../packages/tla/differential/symbolic-sets.ts"

const options = { ...duration, runs: integer("ends after this number of cases (default: no limit)", 1, undefined), seed: seedOption }
const notes =
  "Exit codes: 0 no difference; 1 a difference, which is shortened and printed; 2 no case was compared, invalid usage, or the solver is missing."

/** Compares random cases until the time is over. `compare` names the kind of each agreement, and throws an error for a difference. */
const campaign = async <Case>(
  cases: fc.Arbitrary<Case>,
  compare: (each: Case) => Promise<string>,
  values: Values<typeof options>,
): Promise<number> => {
  const { seed = randomSeed(), runs = Number.POSITIVE_INFINITY } = values
  const begun = performance.now()
  const seconds = secondsOf(values, values.runs === undefined ? undefined : Number.POSITIVE_INFINITY)
  const counts = new Map<string, number>()
  const hasCompared = (): boolean => [...counts.keys()].some((kind) => kind !== "refused")
  const awaitsDecision = (values.seconds ?? values.minutes ?? values.runs) === undefined
  const isOver = (): boolean => performance.now() - begun > 1000 * (awaitsDecision && !hasCompared() ? decisionSecondsMax : seconds)
  const property = fc.asyncProperty(cases, async (each) => {
    const kind = await compare(each)
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
  })
  const printCounts = (done: number): void => {
    const { user, system } = process.cpuUsage()
    const kinds = [...counts].toSorted(([, a], [, b]) => b - a).map(([kind, count]) => `${count} ${kind}`)
    console.log(`${done} cases in ${Math.round((user + system) / 1e6)} s of CPU time: ${kinds.join(", ")}`)
  }
  console.log(`seed ${seed}`)
  let done = 0
  for (let printed = performance.now(); done < runs && !isOver(); done += 1) {
    // Each case has a seed of its own, so that it can be repeated alone.
    const { failed, errorInstance } = await fc.check(property, { seed: seed + done, numRuns: 1 })
    if (failed) {
      console.log(findingLine(`DIFFERENCE in case ${done + 1}`))
      console.log(errorInstance instanceof Error ? errorInstance.message : String(errorInstance))
      console.log(`\nrepeat it with --seed ${seed + done} --runs 1`)
      return 1
    }
    if (performance.now() - printed < 30_000) continue
    printed = performance.now()
    printCounts(done + 1)
  }
  printCounts(done)
  const { lines, exitCode } = conclusionOf(0, hasCompared() ? [] : ["no case was compared; allow more runs or more time"])
  console.log([`no difference (seed ${seed})`, ...lines].join("\n"))
  return exitCode
}

const prover = {
  usage: "npm run campaign -- prover [options]",
  about: "Compares the prover for TLA+ with the checker on random modules: the values of formulas, the steps, and the verdicts.",
  options: { ...options, "near-misses": someOf("constructs at the edge of the prover's fragment", nearMisses, "all") },
  notes,
}

export const proverCampaign = (args: readonly string[]): Promise<number> =>
  runCommand(args, prover, async (values) => {
    const { solve, stop } = await startSolver().catch((error: unknown) => {
      throw error instanceof MissingSolver ? new UsageError(error.message) : error
    })
    return campaign(specimens(values["near-misses"]), (specimen) => compareProver(specimen, solve), values).finally(stop)
  })

const sets = {
  usage: "npm run campaign -- sets [options]",
  about: "Compares equality, membership and size of the checker's symbolic sets with the lists of their elements.",
  options,
  notes: notes.replace("invalid usage, or the solver is missing", "or invalid usage"),
}

export const setsCampaign = (args: readonly string[]): Promise<number> =>
  runCommand(args, sets, (values) => campaign(setQuestions, compareSets, values))

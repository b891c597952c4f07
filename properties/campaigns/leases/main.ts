/** `npm run campaign -- leases`: lets fast-check search short runs of complete servers for wrong leases, holds and syncs. */
import type { CampaignResult } from "../../engine/campaign.ts"
import { writeFinding } from "../../engine/corpus.ts"
import { type Counterexample, falsify } from "../../engine/falsify.ts"
import { pathOption } from "../../engine/walk/command.ts"
import { coverageLines, takeCoverage } from "../../engine/exemptions.ts"
import { leasesMutants } from "../../worlds/mutants/leases.ts"
import { serviceMutants } from "../../worlds/mutants/service.ts"
import {
  duration,
  flag,
  integer,
  jsonFlag,
  mutantOption,
  oneOf,
  randomSeed,
  runCommand,
  say,
  secondsOf,
  seedOption,
  UsageError,
} from "../../engine/options.ts"
import { count, table } from "../../engine/report/table.ts"
import { simulationThreads } from "../../worlds/server/loading/threads.ts"
import { propertyNames } from "./judge.ts"
import { type Failure, type Finding, leasesProperty, program } from "./property.ts"
import { situations, timelineOf } from "./report.ts"
import type { Recording, Runs } from "./run.ts"

const command = {
  usage: "npm run campaign -- leases [options]",
  about: `Lets fast-check draw short runs of complete servers with two or three clients, late packets, partitions, deposed leaders and lost
files. The specification judges each step of leases and holds, and the replies to the clients.`,
  options: {
    ...duration,
    seed: seedOption,
    threads: integer("number of threads", 1, 1),
    property: oneOf("checks only this property", propertyNames),
    mutant: mutantOption("adds a seeded fault", Object.keys({ ...leasesMutants, ...serviceMutants })),
    replay: integer("repeats the run with this seed; the report of a violation contains the complete command", 0, undefined),
    path: pathOption,
    "no-keep": flag("does not add violations to the corpus"),
    json: jsonFlag,
  },
  notes: "Exit codes: 0 no violation; 1 a violation, or an expected situation never occurred; 2 invalid usage.",
}

/** The number of runs after which a missing situation is a failure. */
const decidingRuns = 500

const effort = { others: 0, attempts: 60 }

/** Stores a scenario for the tests, and returns the path of its file. */
const keep = (seed: number, { property, scenario }: Finding): string =>
  writeFinding(`leases/${property}-${seed}.json`, `${JSON.stringify({ property, scenario }, undefined, 2)}\n`)

/** Runs the command, and returns its exit code. */
export const leasesCampaign = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async (values) => {
    const { replay, seed = replay ?? randomSeed(), path, mutant, property: only, json } = values
    if (path !== undefined && replay === undefined) throw new UsageError("--path needs the seed of the run: add --replay SEED")
    const seconds = secondsOf(values)
    if (!json && replay === undefined) say(`leases, seed ${seed}, ${seconds} s`)
    const sometimes = Object.fromEntries(Object.keys(situations).map((name) => [name, 0]))
    let [runs, next, isViolated] = [0, seed, false]
    const played = (recording: Recording): void => {
      if (isViolated) return
      runs += 1
      for (const [name, occurs] of Object.entries(situations)) if (occurs(recording)) sometimes[name]! += 1
    }
    const threads = simulationThreads<Runs>(program, values.threads, mutant)
    const property = await leasesProperty(threads, { only, played })
    const onViolation = (): void => void (isViolated = true)
    const check = (origin: { readonly seed: number; readonly path?: string }): Promise<Counterexample<Failure> | undefined> =>
      falsify(
        () => property,
        { ...origin, runs: 1, onViolation },
        () => effort,
      )
    const untilMs = performance.now() + 1000 * seconds
    const search = async (): Promise<Counterexample<Failure> | undefined> => {
      for (;;) {
        const result = await check({ seed: next++ })
        if (isViolated || performance.now() > untilMs) return result
      }
    }
    const searches = replay === undefined ? Array.from({ length: values.threads }, search) : [check({ seed: replay, path: path ?? "0" })]
    const found = (await Promise.all(searches).finally(threads.close)).find((one) => one !== undefined)
    const file = found === undefined || mutant !== undefined || values["no-keep"] ? undefined : keep(found.seed, found.run)

    const { user, system } = process.cpuUsage()
    const [processorSeconds, summary] = [(user + system) / 1e6, `${count(runs)} run${runs === 1 ? "" : "s"}`]
    const given = Object.entries({ replay: found?.seed, path: found?.path, mutant, property: only })
    const again = `npm run campaign -- leases${given.map(([name, value]) => (value === undefined ? "" : ` --${name} ${value}`)).join("")}`
    const violations = found === undefined ? [] : [{ property: found.property, again }]
    const isIncomplete = runs >= decidingRuns && Object.values(sometimes).includes(0)
    const coverage = takeCoverage()
    const result: CampaignResult = { campaign: "leases", seed, summary, processorSeconds, violations, runs, sometimes, coverage }
    if (json) say(JSON.stringify(result, undefined, 2))
    else if (found === undefined) {
      say([...coverageLines(coverage), ...table("runs in which", Object.entries(sometimes))].join("\n"))
      say(
        `\n${summary}, ${count(processorSeconds)} s of processor time, no violation${isIncomplete ? ", but a situation never occurred" : ""}`,
      )
    } else
      say(
        [
          ...timelineOf(found.run),
          "",
          `VIOLATED: ${found.property}, after ${summary}`,
          ...found.run.explain(),
          ...(file === undefined ? [] : [`stored in ${file}`]),
          `repeat with: ${again}`,
        ].join("\n"),
      )
    return found === undefined && !isIncomplete ? 0 : 1
  })

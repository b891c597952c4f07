/** `npm run campaign -- coverage`: lists the functions of the server and the client that no simulated run enters, or only without faults. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { runSeedOf } from "../../engine/run-seed.ts"
import { integer, jsonFlag, runCommand, say, UsageError } from "../../engine/options.ts"
import { progressOn } from "../../engine/report/progress.ts"
import { count } from "../../engine/report/table.ts"
import { replayOf } from "../../campaigns/server/former-runs.ts"
import { scenarioOf } from "../../campaigns/server/scenarios.ts"
import { textOf } from "../../engine/violation.ts"
import { conditionNamed, conditionsOf, limitsFaults, type CampaignName } from "../../worlds/server/campaigns.ts"
import { simulationThreads } from "../../worlds/server/loading/threads.ts"
import { notSimulated } from "./not-simulated.ts"
import type { Counted, CoverageThread, Reach } from "./thread.ts"

const root = new URL("../../../", import.meta.url)
const folders = [
  "src/client",
  "src/server",
  "src/platform",
  "src/protocol/zookeeper/peer",
  "src/protocol/zookeeper/reconfiguration",
  "src/protocol/extensions",
  "src/protocol/flow",
  "src/protocol/server",
  "src/service",
  "src/store/storage",
]

/** The paths of all modules in the folders. */
export const coveredModules = (): readonly string[] =>
  folders.flatMap((folder) =>
    readdirSync(new URL(folder, root), { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      .map((file) => `${folder}/${file.replaceAll("\\", "/")}`)
      .toSorted(),
  )

/** A module and its functions, without those inside of functions that were never called. */
export type ModuleCoverage = {
  readonly module: string
  readonly functions: readonly { readonly name: string; readonly line: number; readonly reach: Reach }[]
}

const coverageOf = (module: string, counted: readonly Counted[]): ModuleCoverage => {
  const url = new URL(module, root)
  const text = readFileSync(url, "utf8")
  const functions = counted
    .filter((one) => one.url === url.href && one.reach !== "while loading")
    .toSorted((one, other) => one.offset - other.offset)
    .map(({ name, offset, reach }) => ({ name, line: text.slice(0, offset).split("\n").length, reach }))
  return { module, functions }
}

/** True if runs have entered less than a third of a module's functions. One is not enough, because every start calls the function that creates the others. */
const isMissed = ({ functions }: ModuleCoverage): boolean =>
  3 * functions.filter(({ reach }) => reach !== "never").length < functions.length

/** The modules that have neither a simulated run nor a reason. */
export const unexplainedIn = (coverage: readonly ModuleCoverage[]): readonly string[] =>
  coverage.filter((one) => isMissed(one) && !Object.hasOwn(notSimulated, one.module)).map(({ module }) => module)

/** The campaigns of server state machines in a round. Most runs belong to those with the most conditions. */
const campaigns: readonly CampaignName[] = ["server", "service", "server", "members", "server", "service", "soak"]

/** The number of runs in which a campaign has each of its conditions once. */
const conditionRounds = 4

/** The conditions that `service` has only for its model of replies. They enter the same code as in `server`. */
const repeatedConditions: readonly string[] = ["outages", "scrubbing", "losses", "shortages", "failover", "names", "successors"]

/** The progress of a measurement. `seconds` is CPU time. */
export type Measured = {
  readonly coverage: readonly ModuleCoverage[]
  readonly runs: number
  readonly seconds: number
  readonly violations: readonly string[]
}

/** Plays short runs of all campaigns, with some of their conditions in turn, until `isEnough` returns true. */
export const measure = async (seed: number, isEnough: (measured: Measured) => boolean): Promise<Measured> => {
  // The bundler would add a module to the package if its name stood in the URL.
  const name = "thread.ts"
  const program = new URL(name, import.meta.url)
  if (!existsSync(program)) throw new UsageError("coverage needs the source files, so it only works in a clone")
  const modules = coveredModules()
  const thread = simulationThreads<CoverageThread>(program, 1)
  const violations: string[] = []
  const played = new Map<CampaignName, number>()
  try {
    await thread.call(
      "load",
      modules.map((module) => new URL(module, root).href),
    )
    for (let runs = 0; ; runs += 1) {
      const runSeed = runSeedOf(seed, runs)
      if (runs % campaigns.length === 0)
        for (const one of await thread.call("parts", runSeed))
          violations.push(`a run of disk or machine from seed ${runSeed} violates ${one}`)
      const campaign = campaigns[runs % campaigns.length] ?? "server"
      const number = played.get(campaign) ?? 0
      played.set(campaign, number + 1)
      // A run with an operator has no other condition. Aimed faults are the usual ones, at other times.
      const all = conditionsOf(campaign)
        .filter((one) => conditionNamed(one).campaigns.includes(campaign))
        .filter((one) => campaign !== "service" || !repeatedConditions.includes(one))
      // Mixed runs take longer.
      const alone = all.filter(limitsFaults)
      const round = number % (conditionRounds + alone.length)
      const shared = all
        .filter((one) => one !== "operator" && one !== "aimed" && !alone.includes(one))
        .filter((_, index) => index % conditionRounds === round)
      const conditions = round < conditionRounds ? shared : [alone[round - conditionRounds]!]
      // Some conditions disable leases, so a single round could leave nothing to trace.
      const tracesFailOver = campaign === "service"
      const plan = { seed: runSeed, seconds: 0, subject: campaign, conditions }
      const [violation] = await thread.call("servers", { scenario: scenarioOf(plan), tracesFailOver })
      if (violation !== undefined)
        violations.push(`npm run campaign -- ${campaign} --replay ${replayOf(plan)} has a violation: ${textOf(violation)}`)
      const counted = await thread.call("counted", undefined)
      const coverage = modules.map((module) => coverageOf(module, counted))
      const measured = { coverage, runs: runs + 1, seconds: thread.processorMs() / 1000, violations }
      if (isEnough(measured)) return measured
    }
  } finally {
    await thread.close()
  }
}

/** The report about a measurement. */
export const coverageText = ({ coverage, runs, seconds }: Measured): readonly string[] => {
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`), ""]
  const entered = coverage.filter((one) => !isMissed(one))
  const listed = (wanted: Reach): readonly string[] =>
    entered.flatMap(({ module, functions }) => {
      const names = functions.filter(({ reach }) => reach === wanted).map(({ name, line }) => `${name}:${line}`)
      return names.length === 0 ? [] : [`${module}  ${names.join(" ")}`]
    })
  const all = coverage.flatMap(({ functions }) => functions)
  const numberOf = (wanted: Reach): string => count(all.filter(({ reach }) => reach === wanted).length)
  const missed = coverage.filter(isMissed)
  const hasReason = ({ module }: ModuleCoverage): boolean => Object.hasOwn(notSimulated, module)
  const list = "properties/commands/code-coverage/not-simulated.ts"
  return [
    ...section("functions that no run has entered, with their lines:", listed("never")),
    ...section("functions that runs have entered only without faults:", listed("without faults")),
    ...section(
      "modules of whose functions runs enter less than a third:",
      missed.filter(hasReason).map(({ module }) => `${module}: ${notSimulated[module]}`),
    ),
    ...section(
      `modules that runs have entered, and that can leave ${list}:`,
      entered.filter(hasReason).map(({ module }) => module),
    ),
    ...section(`modules that need a simulated run, a longer measurement, or a reason in ${list}:`, unexplainedIn(coverage)),
    `${count(runs)} runs in ${count(seconds)} s of CPU time have entered ${entered.length} of ${coverage.length} modules`,
    `functions: ${numberOf("with faults")} with faults, ${numberOf("without faults")} only without faults, ${numberOf("never")} never`,
  ]
}

const command = {
  usage: "npm run campaign -- coverage [options]",
  about: `Plays short runs of the campaigns server, service, members, soak, disk and machine, and lists the functions that no run enters, or only
without faults, in ${folders.join(", ")}.
A phase with faults lasts from its first fault until the servers agree again.`,
  options: {
    seconds: integer("CPU time in seconds", 1, 120),
    seed: integer("seed of the runs", 0, 1),
    json: jsonFlag,
  },
  notes: "Exit codes: 0 each module has a simulated run or a reason; 1 a module has neither, or a run has a violation; 2 invalid usage.",
}

/** Runs the command, and returns its exit code. */
export const coverageCommand = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async ({ seconds, seed, json }) => {
    const progress = progressOn(process.stderr, seconds)
    const measured = await measure(seed, (now) => {
      progress.show(`${count(now.seconds)} s  ${count(now.runs)} runs  ${unexplainedIn(now.coverage).length} modules left`, now.seconds)
      return now.seconds >= seconds
    })
    progress.end()
    const unexplained = unexplainedIn(measured.coverage)
    say(json ? JSON.stringify({ seed, ...measured, unexplained }, undefined, 2) : coverageText(measured).join("\n"))
    for (const violation of measured.violations) console.error(violation)
    return unexplained.length === 0 && measured.violations.length === 0 ? 0 : 1
  })

/**
 * `npm run campaign -- server`, `service` and `soak`: run the real server in a simulation, as ensembles with clients and faults, and check
 * everything that clients see.
 */
import type { CampaignResult } from "../../engine/campaign.ts"
import { commonOptions } from "../../engine/campaign.ts"
import { countersOf } from "../../engine/counters.ts"
import { replayCommandOf } from "../../engine/replay.ts"
import { runSeedOf } from "../../engine/run-seed.ts"
import { addCoverage, coverageLines, noCoverage } from "../../engine/exemptions.ts"
import {
  exclude,
  flag,
  integer,
  mutantOption,
  option,
  randomSeed,
  runCommand,
  secondsOf,
  text,
  UsageError,
  type Values,
} from "../../engine/options.ts"
import { progressOn } from "../../engine/report/progress.ts"
import { count, rate, table } from "../../engine/report/table.ts"
import { conditionLines, conditionsIn, readConditions, runSecondsOf, type CampaignName } from "../../worlds/server/campaigns.ts"
import { causesOf } from "./causes.ts"
import { propertyNamed, propertyNamesOf } from "../../worlds/server/checks/properties.ts"
import { type Finding, keep, planOf, replayOf, shorten } from "./finding.ts"
import { mutantNamesOf } from "./mutant-families.ts"
import { coveragePage, runPage } from "./pages.ts"
import type { Outcome, Plan } from "../../worlds/server/plan.ts"
import { type Player, playerOf } from "../../worlds/server/player.ts"
import { sometimes, type SometimesName, sometimesNames } from "../../worlds/server/service/sometimes.ts"

const about: Readonly<Record<CampaignName, string>> = {
  server: "The clients use the library zoocheck/client.",
  service: `The clients send several requests without waiting for the replies, move their sessions between servers, and fall silent. Each reply,
watch event and transaction is compared with a simple model of ZooKeeper.`,
  soak: "Each run is long: phases with and without faults alternate for two simulated minutes.",
  members: `Each run begins with one to three members, and the members change while leaders fail and connections are interrupted. A majority of
former members is often separated from a majority of the present ones.`,
}

/** The maximum number of log lines in the report of a violation. */
const linesMax = 60

/** Log lines that seldom explain a violation. */
const minor =
  / INFO (?:clients are served|binding to port|ZooKeeper audit|server \d+, |listening for|connected to server|(?:election|quorum) port: |wrote snapshot|stopped)/

const commandFor = (campaign: CampaignName) => ({
  usage: `npm run campaign -- ${campaign} [options]`,
  about: `Runs the real server in a simulation: 3 to 5 servers in one process, with simulated files, connections and clocks. Servers are killed at
any point, lose power, are paused, and meet errors of their disks and connections. At the end, all replies and events that clients
received must agree with each other and with the files of every server.
${about[campaign]}`,
  options: {
    ...commonOptions(2, []),
    runs: integer(
      "limit of runs (default: no limit). Without --seconds and --minutes, it replaces the limit of time",
      1,
      Number.POSITIVE_INFINITY,
    ),
    mutant: mutantOption("adds a seeded fault to the server", mutantNamesOf(campaign)),
    property: option("NAME", `reports only violations of this property: ${propertyNamesOf(campaign).join(", ")}`, (name) =>
      name === undefined ? undefined : propertyNamed(campaign, name),
    ),
    "lying-disks": flag("disks report a sync without doing it; the campaign must find the lost data"),
    with: option("NAMES", "gives all runs these conditions, separated by commas, or none (default: each run draws its own)", (names) =>
      names === undefined ? undefined : readConditions(campaign, names),
    ),
    replay: text("RUN", "repeats one run; the report of a violation contains the complete command"),
    // Accepted without effect, so that old scripts work.
    ...(campaign === "members" ? { storm: flag("has no effect"), singly: flag("has no effect") } : {}),
  },
  notes: `Conditions:
${conditionLines(campaign)}

Exit codes: 0 no violation; 1 a violation, or an expected situation never occurred; 2 too few runs to decide, or
invalid usage.`,
})

type Options = Values<ReturnType<typeof commandFor>["options"]> & {
  readonly campaign: CampaignName
  readonly seconds: number
  readonly seed: number
}

const counters = countersOf(["runs", "faults", "steps", "simulatedMs", "answers", "acknowledged"], [], { counts: [] as readonly string[] })

/** The sums of all runs. */
type Tally = ReturnType<typeof counters.empty>

/** The speed per second of processor time. `seconds` is the processor time of all threads. */
const speedText = ({ runs, faults, simulatedMs }: Tally, seconds: number): string =>
  [
    `${(runs / Math.max(0.001, seconds)).toFixed(1)} runs and ${count(rate(simulatedMs / 1000, seconds))} simulated seconds per second`,
    `${count(60 * rate(faults, seconds))} faults per minute`,
  ].join(", ")

/** The command that repeats a run. */
const commandOf = ({ plan, mutant }: Finding): string =>
  `${replayCommandOf(plan.subject ?? "server", replayOf(plan), { mutant })}${plan.skipsSyncs ? " --lying-disks" : ""}`

/** Repeats a violating run, and the same run without its mutant, to explain the way to the violations. */
const explain = async (player: Player, { plan, mutant }: Finding): Promise<readonly string[]> => {
  const recorded = { ...plan, isRecorded: true }
  const outcome = await player.play(recorded)
  if (mutant === undefined) return causesOf(outcome)
  const correct = playerOf(undefined)
  try {
    return causesOf(outcome, await correct.play(recorded))
  } finally {
    correct.close()
  }
}

const findingText = (finding: Finding, { wrong, log, simulatedMs }: Outcome, causes: readonly string[]): readonly string[] => [
  "",
  ...[...new Set(wrong)].map((line) => `VIOLATED: ${line}`),
  `  repeat with: ${commandOf(finding)}`,
  `  the run takes ${count(simulatedMs / 1000)} s of simulated time; its log ends with:`,
  ...log
    .filter((line) => !minor.test(line))
    .slice(-linesMax)
    .map((line) => `  ${line}`),
  ...(causes.length === 0 ? [] : ["", ...causes.map((line) => `  ${line}`)]),
]

/** Processor time in seconds that a campaign needs before a missing situation counts as a failure. */
const expectedAfterSeconds = 400

/** The expected situations that never occurred. */
const missingIn = (campaign: CampaignName, counts: Tally["counts"]): readonly SometimesName[] =>
  campaign === "service" ? sometimesNames.filter((name) => counts[name] === undefined) : []

/** The plan of a run, except for its seed and its conditions. */
const planFor = ({ campaign, "lying-disks": skipsSyncs }: Options): Plan => ({
  seed: 0,
  seconds: runSecondsOf(campaign),
  leftOut: [],
  skipsSyncs,
  ...(campaign === "server" ? {} : { subject: campaign }),
})

const runCampaign = async (options: Options): Promise<number> => {
  const { campaign, seconds, runs, seed, threads, mutant, json, html } = options
  const stream = json || html ? process.stderr : process.stdout
  stream.write(
    `${campaign}, seed ${seed}, ${Number.isFinite(seconds) ? `${seconds} s` : `${runs} runs`}, ${threads} threads${mutant === undefined ? "" : `, with ${mutant}`}\n`,
  )
  const progress = progressOn(stream, seconds)
  const began = performance.now()
  const elapsed = (): number => (performance.now() - began) / 1000
  const tally = counters.empty()
  const coverage = noCoverage()
  let found: { readonly finding: Finding; readonly outcome: Outcome; readonly causes: readonly string[] } | undefined
  let isOver = false

  const players = Array.from({ length: threads }, () => playerOf(mutant, options.property))
  const processorSeconds = (): number => players.reduce((sum, player) => sum + player.processorMs(), 0) / 1000

  const search = async (player: Player, index: number): Promise<void> => {
    for (let number = index; !isOver && number < runs && elapsed() < seconds; number += threads) {
      const runSeed = runSeedOf(seed, number)
      const plan: Plan = { ...planFor(options), seed: runSeed, conditions: options.with ?? conditionsIn(campaign, runSeed) }
      const outcome = await player.play(plan)
      counters.add(tally, { runs: 1, ...outcome })
      addCoverage(outcome.coverage, coverage)
      if (outcome.wrong.length > 0 && !isOver) {
        isOver = true
        progress.end()
        stream.write(`a violation was found in run ${plan.seed} after ${elapsed().toFixed(1)} s; shortening the run\n`)
        const { plan: shorter, outcome: last } = await shorten(player, plan, outcome)
        const shown = html ? await player.play({ ...shorter, isRecorded: true }) : last
        const finding = { plan: shorter, mutant, what: last.wrong[0] ?? "" }
        found = { finding, outcome: shown, causes: html ? [] : await explain(player, finding) }
      }
      const line = `${count(tally.runs)} runs  ${count(tally.steps)} events  ${count(tally.answers)} answers  ${speedText(tally, processorSeconds())}`
      if (!isOver) progress.show(`${count(elapsed())} s  ${line}`, elapsed())
    }
  }
  try {
    await Promise.all(players.map(search))
  } finally {
    for (const player of players) player.close()
  }
  progress.end()
  // A test replays the violations of the corpus, and expects that they no longer occur. With lying disks they always occur, so such
  // violations are not stored.
  const file = found !== undefined && !options["no-keep"] && !options["lying-disks"] ? keep(found.finding) : undefined
  const missing = found === undefined && mutant === undefined ? missingIn(campaign, tally.counts) : []
  const isTooShort = processorSeconds() < expectedAfterSeconds
  const exitCode = found !== undefined ? 1 : missing.length === 0 ? 0 : isTooShort ? 2 : 1
  const summary = [
    `${count(tally.runs)} runs, ${count(tally.faults)} faults, ${count(tally.steps)} events, ${count(tally.simulatedMs / 1000)} s of simulated time`,
    `each processor: ${speedText(tally, processorSeconds())}`,
    `${count(tally.answers)} replies to clients, ${count(tally.acknowledged)} acknowledged writes`,
    ...coverageLines(coverage),
  ]
  if (json) {
    const result = {
      campaign,
      seed,
      summary: summary[0] ?? "",
      seconds: elapsed(),
      processorSeconds: processorSeconds(),
      ...tally,
      coverage,
      missing,
      violations: (found?.outcome.wrong ?? []).map((what) => ({
        property: what.replace(/:.*/s, ""),
        what,
        again: found === undefined ? "" : commandOf(found.finding),
      })),
      finding: found?.finding,
      causes: found?.causes,
      file,
    } satisfies CampaignResult & object
    console.log(JSON.stringify(result, undefined, 2))
    return exitCode
  }
  const rows = Object.entries(tally.counts).toSorted(([one], [other]) => (one < other ? -1 : 1))
  if (html) {
    const title = `Campaign ${campaign}${mutant === undefined ? "" : `, mutant ${mutant}`}`
    const tables = [
      ...(missing.length === 0
        ? []
        : [{ title: "never happened", rows: [["situation", ""], ...missing.map((name) => [name, sometimes[name]])] }]),
      { title: "faults and reactions", rows: [["name", "number"], ...rows.map(([name, number]) => [name, count(number)])] },
    ]
    const page =
      found === undefined
        ? coveragePage({ title, summary: [`No violation (seed ${seed}).`, ...summary], isUndecided: exitCode !== 0, tables })
        : runPage({ title, command: commandOf(found.finding), outcome: found.outcome, tables })
    process.stdout.write(page)
    return exitCode
  }
  const lines = [
    "",
    ...summary,
    ...(rows.length === 0 ? [] : table("faults and reactions", rows)),
    ...(missing.length === 0
      ? []
      : [
          "",
          isTooShort
            ? "These situations have not occurred yet; run the campaign longer:"
            : "The campaign tests too little. These situations never occurred:",
          ...missing.map((name) => `  ${name}: ${sometimes[name]}`),
        ]),
    ...(found === undefined ? ["", `no violation (seed ${seed})`] : findingText(found.finding, found.outcome, found.causes)),
    ...(file === undefined ? [] : [`kept as ${file}`]),
  ]
  console.log(lines.join("\n"))
  return exitCode
}

const replay = async (run: string, options: Options): Promise<number> => {
  const { campaign, mutant, property, json, html } = options
  const plan = planOf(run, { ...planFor(options), ...(options.with && { conditions: options.with }), isRecorded: html })
  if (plan === undefined) throw new UsageError(`--replay needs a run such as 7:30 or 7:30:1,4, not ${JSON.stringify(run)}`)
  if (options.with !== undefined && String(options.with) !== String(plan.conditions))
    throw new UsageError(`--replay ${run} has other conditions than --with; remove one of them`)
  const player = playerOf(mutant, property)
  try {
    const outcome = await player.play(plan)
    const finding: Finding = { plan, mutant, what: outcome.wrong[0] ?? "" }
    if (json) console.log(JSON.stringify({ plan, mutant, ...outcome }, undefined, 2))
    else if (html) process.stdout.write(runPage({ title: `Run ${run} of the campaign ${campaign}`, command: commandOf(finding), outcome }))
    else if (outcome.wrong.length > 0) console.log(findingText(finding, outcome, await explain(player, finding)).join("\n"))
    else console.log(`no violation in ${count(outcome.steps)} events; the fingerprint is ${outcome.fingerprint}`)
    return outcome.wrong.length > 0 ? 1 : 0
  } finally {
    player.close()
  }
}

/** Runs the command, and returns its exit code. */
export const simulationCampaign = (campaign: CampaignName, args: readonly string[]): Promise<number> =>
  runCommand(args, commandFor(campaign), (values) => {
    exclude(values, "json", "html")
    const seconds = secondsOf(values, Number.isFinite(values.runs) ? Number.POSITIVE_INFINITY : 60)
    const options: Options = { ...values, campaign, seconds, seed: values.seed ?? randomSeed() }
    return options.replay === undefined ? runCampaign(options) : replay(options.replay, options)
  })

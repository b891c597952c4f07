/** `npm run campaign -- all`: runs every simulated campaign with new seeds, and ends with the runs to repeat. */
import { combinedVerdict, exitCodes, type Verdict, verdictOfExitCode } from "../../../src/base/verdict.ts"
import { spawn } from "node:child_process"
import { text as contentOf } from "node:stream/consumers"
import { count } from "../../engine/report/table.ts"
import { exclude, flag, integer, jsonFlag, randomSeed, runCommand, say, seedOption } from "../../engine/options.ts"
import { findingLine } from "../../engine/report/log-line.ts"
import type { CampaignResult } from "../../engine/campaign.ts"

const command = {
  usage: "npm run campaign -- all [options]",
  about: "Runs all simulated campaigns one after the other, with the same seed. They share the time of --seconds or --minutes.",
  options: {
    seconds: integer("duration in seconds (default: each campaign runs until it is decided)", 1, undefined),
    minutes: integer("duration in minutes", 1, undefined),
    seed: seedOption,
    threads: integer("number of threads", 1, 2),
    "no-keep": flag("does not add violations to the corpus"),
    json: jsonFlag,
  },
  notes: "Exit codes: 0 all properties hold; 1 a violation; 2 a campaign is undecided or has not run, or invalid usage.",
}

/** Number of lines of the error output that explain a campaign without a result. */
const errorLines = 12

/** The result of a campaign, with the command that repeats it. */
type Entry = CampaignResult & { readonly again: string }

/** Runs a campaign as a process. On a terminal, its progress is visible. */
const runOne = async (program: string, campaign: string, seed: number, options: readonly string[]): Promise<Entry> => {
  const isShown = process.stderr.isTTY
  const args = [campaign, "--seed", String(seed), ...options]
  const child = spawn(process.execPath, [...process.execArgv, program, ...args, "--json"], {
    stdio: ["ignore", "pipe", isShown ? "inherit" : "pipe"],
  })
  const exit = new Promise<number | null>((resolve) => child.once("close", resolve))
  const [output, errors, exitCode] = await Promise.all([
    contentOf(child.stdout!),
    child.stderr === null ? "" : contentOf(child.stderr),
    exit,
  ])
  const again = `npm run campaign -- ${args.join(" ")}`
  const verdict = verdictOfExitCode(exitCode)
  try {
    const { summary, processorSeconds, violations, gaps } = JSON.parse(output) as CampaignResult
    const found = violations.map((one) => ({ property: one.property, again: one.again }))
    return { campaign, seed, verdict, gaps, summary, processorSeconds, violations: found, again }
  } catch {
    const reason = [`ended with ${exitCode ?? child.signalCode} and without a result`, ...errors.trimEnd().split("\n").slice(-errorLines)]
    const [text, empty] = [reason.join("\n").trimEnd(), { campaign, seed, summary: "", processorSeconds: 0, again }]
    // An assertion of the tested code ends a campaign with the exit code of a violation.
    if (verdict === "violated") return { ...empty, verdict, gaps: [], violations: [{ property: text, again }] }
    return { ...empty, verdict: "undecided", gaps: [text], violations: [] }
  }
}

const rowOf = ({ campaign, verdict, gaps, processorSeconds, summary, violations }: Entry): string => {
  const properties = [...new Set(violations.map(({ property }) => property))]
  const result = { holds: "holds", violated: `VIOLATED: ${properties.join(", ")}`, undecided: `undecided: ${gaps.join(", and ")}` }[verdict]
  const row = `${campaign.padEnd(14)}${count(processorSeconds).padStart(6)} s  ${[result, summary].filter((part) => part !== "").join("; ")}`
  return verdict === "violated" ? findingLine(row, ...properties) : row
}

const commandsOf = ({ verdict, violations, again }: Entry): readonly string[] =>
  ({ holds: [], violated: violations.map((one) => one.again), undecided: [again] })[verdict]

/** Runs these campaigns. `program` starts a campaign. */
export const allCampaigns = (
  program: string,
  later: readonly string[],
  first: readonly string[],
  args: readonly string[],
): Promise<number> =>
  runCommand(args, command, async (values) => {
    exclude(values, "seconds", "minutes")
    const { seed = randomSeed(), threads, json } = values
    const names = [...first, ...later]
    const seconds = values.seconds ?? (values.minutes === undefined ? undefined : 60 * values.minutes)
    const time = seconds === undefined ? "each until it is decided" : `${seconds} s`
    if (!json) say(`${names.length} campaigns, seed ${seed}, ${time}, ${threads} threads; CPU time and result of each:`)
    const until = performance.now() + 1000 * (seconds ?? 0)
    let isStopped = false
    const stop = (): void => void (isStopped = true)
    // Ctrl+C also reaches the running campaign.
    process.once("SIGINT", stop)
    const entries: Entry[] = []
    for (const [index, name] of names.entries()) {
      const share = (until - performance.now()) / 1000 / (names.length - index)
      const options = [
        ...(seconds === undefined ? [] : ["--seconds", String(Math.max(1, Math.round(share)))]),
        "--threads",
        String(threads),
      ]
      const entry = await runOne(program, name, seed, values["no-keep"] ? [...options, "--no-keep"] : options)
      entries.push(entry)
      if (!json) say(rowOf(entry))
      if (isStopped) break
    }
    process.off("SIGINT", stop)
    const undecided = names.filter((_, at) => (entries[at]?.verdict ?? "undecided") === "undecided")
    const verdict = combinedVerdict(names.map((_, at): Verdict => entries[at]?.verdict ?? "undecided"))
    const processorSeconds = entries.reduce((sum, entry) => sum + entry.processorSeconds, 0)
    if (json) say(JSON.stringify({ verdict, undecided, seed, seconds, threads, processorSeconds, campaigns: entries }, undefined, 2))
    else {
      const commands = [...new Set(entries.flatMap(commandsOf))].map((again) => `  ${again}`)
      const result = { holds: "all properties hold", violated: "violations", undecided: `undecided: ${undecided.join(", ")}` }[verdict]
      say(`\n${count(processorSeconds)} s of CPU time, ${result} (seed ${seed})`)
      if (commands.length > 0) say(["repeat with:", ...commands].join("\n"))
    }
    return exitCodes[verdict]
  })

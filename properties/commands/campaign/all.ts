/** `npm run campaign -- all`: runs every simulated campaign with new seeds, and ends with the runs to repeat. */
import { spawn } from "node:child_process"
import { text as contentOf } from "node:stream/consumers"
import { count } from "../../engine/report/table.ts"
import { exclude, flag, integer, jsonFlag, randomSeed, runCommand, say, seedOption } from "../../engine/options.ts"
import { findingLine } from "../../engine/report/log-line.ts"
import type { CampaignResult } from "../../engine/campaign.ts"

const command = {
  usage: "npm run campaign -- all [options]",
  about: "Runs all simulated campaigns one after the other, with the same seed. They share the time.",
  options: {
    seconds: integer("duration in seconds", 1, undefined),
    minutes: integer("duration in minutes (default: 15)", 1, undefined),
    seed: seedOption,
    threads: integer("number of threads", 1, 2),
    "no-keep": flag("does not add violations to the corpus"),
    json: jsonFlag,
  },
  notes: "Exit codes: 0 no violation; 1 a violation, or a coverage point was never reached; 2 invalid usage.",
}

const defaultSeconds = 15 * 60

/** Number of lines of the error output that explain a campaign without a result. */
const errorLines = 12

/** Scripts compare this value of `--json`, so it keeps the former term for a coverage point. */
const incomplete = "an expected coverage point never occurred"

/** Runs a campaign as a process. On a terminal, its progress is visible. */
const runOne = async (program: string, campaign: string, seed: number, options: readonly string[]): Promise<CampaignResult> => {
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
  let result: CampaignResult
  try {
    result = JSON.parse(output) as CampaignResult
  } catch {
    const reason = [`ended with ${exitCode ?? child.signalCode} and without a result`, ...errors.trimEnd().split("\n").slice(-errorLines)]
    return { campaign, seed, summary: "", processorSeconds: 0, violations: [{ property: reason.join("\n").trimEnd(), again }] }
  }
  const { summary, processorSeconds, violations } = result
  // A campaign also fails if it misses an expected coverage point. Its complete report lists them.
  const isIncomplete = exitCode === 1 && violations.length === 0
  const problems = isIncomplete ? [{ property: incomplete, again }] : violations
  return { campaign, seed, summary, processorSeconds, violations: problems.map((one) => ({ property: one.property, again: one.again })) }
}

const rowOf = ({ campaign, processorSeconds, summary, violations }: CampaignResult): string => {
  const properties = [
    ...new Set(violations.map(({ property }) => (property === incomplete ? "an expected coverage point was never reached" : property))),
  ]
  const result = properties.length === 0 ? "no violation" : `VIOLATED: ${properties.join(", ")}`
  const row = `${campaign.padEnd(14)}${count(processorSeconds).padStart(6)} s  ${[result, summary].filter((part) => part !== "").join("; ")}`
  return properties.length === 0 ? row : findingLine(row, ...properties)
}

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
    const seconds = values.seconds ?? (values.minutes === undefined ? defaultSeconds : 60 * values.minutes)
    if (!json) say(`${names.length} campaigns, seed ${seed}, ${seconds} s, ${threads} threads; CPU time and result of each:`)
    const until = performance.now() + 1000 * seconds
    let isStopped = false
    const stop = (): void => void (isStopped = true)
    // Ctrl+C also reaches the running campaign.
    process.once("SIGINT", stop)
    const entries: CampaignResult[] = []
    for (const [index, name] of names.entries()) {
      const share = (until - performance.now()) / 1000 / (names.length - index)
      const options = ["--seconds", String(Math.max(1, Math.round(share))), "--threads", String(threads)]
      const entry = await runOne(program, name, seed, values["no-keep"] ? [...options, "--no-keep"] : options)
      if (isStopped) break
      entries.push(entry)
      if (!json) say(rowOf(entry))
    }
    process.off("SIGINT", stop)
    const problems = entries.flatMap(({ violations }) => violations)
    const processorSeconds = entries.reduce((sum, entry) => sum + entry.processorSeconds, 0)
    if (json) say(JSON.stringify({ seed, seconds, threads, processorSeconds, campaigns: entries }, undefined, 2))
    else {
      const commands = [...new Set(problems.map(({ again }) => `  ${again}`))]
      say(`\n${count(processorSeconds)} s of CPU time, ${commands.length === 0 ? "no violation" : "violations"} (seed ${seed})`)
      if (commands.length > 0) say(["repeat with:", ...commands].join("\n"))
    }
    return problems.length === 0 ? 0 : 1
  })

/** `npm run campaign -- audit`: checks that the audit finds nothing in healthy directories, and reports each damage with the right rule. */
import * as fc from "fast-check"
import { Random } from "../../../src/base/random.ts"
import type { CampaignResult } from "../../engine/campaign.ts"
import { exclude, integer, jsonFlag, randomSeed, runCommand, say, seedOption, someOf } from "../../engine/options.ts"
import type { Threads } from "../../engine/threads.ts"
import { count } from "../../engine/report/table.ts"
import { healthyRuns, historyThreads } from "./directory-histories/histories.ts"
import type { HistoryRunner } from "./directory-histories/run.ts"
import { damages } from "./damages.ts"
import { audited, type Files, sourceOf } from "../../worlds/disk/files.ts"
import { auditReal, realKinds } from "./real.ts"

const command = {
  usage: "npm run campaign -- audit [options]",
  about: `Runs simulated servers of several ZooKeeper releases and of zoocheck on one directory, one after the other, and kills them. The audit must report no problem.
Then the campaign damages copies of this directory in different ways, and the audit must report each damage with the right rule.`,
  options: {
    seconds: integer("time limit; without --real, at least 20 directories are audited, even after this time", 1, 30),
    seed: seedOption,
    threads: integer("number of threads, without --real", 1, 2),
    json: jsonFlag,
    real: someOf(
      "audits real ensembles of these kinds instead, repeatedly, while their servers are killed, restarted and reconfigured",
      realKinds,
    ),
    directories: integer("with --real: continues after the time limit until N directories are audited", 0, 0),
  },
  notes: "Exit codes: 0 every result is correct; 1 otherwise; 2 invalid usage.",
}

const directoriesMin = 20

/** Audits the directory of one seed, and its damaged copies. Returns the first wrong result. */
const wrongResultFor = async (threads: Threads<HistoryRunner>, seed: number, tried: Map<string, number>): Promise<string | undefined> => {
  const [parts = []] = fc.sample(healthyRuns, { seed, numRuns: 1 })
  const files: Files = await threads.call("filesAfter", parts)
  const audit = (some: Files) => audited([sourceOf(some)])
  const finding = (await audit(files)).findings.find(({ severity }) => severity !== "note")
  if (finding !== undefined) return `a healthy directory has a finding: ${finding.rule}: ${finding.what}`
  for (const { name, rules, apply } of damages) {
    // Each kind has its own random choices, so that a seed still repeats them if other kinds are added.
    const random = new Random(seed)
    const damaged = apply(files, (limit) => random.between(0, Math.max(0, limit - 1)))
    if (damaged === undefined) continue
    tried.set(name, (tried.get(name) ?? 0) + 1)
    const { findings, verdict, servers } = await audit(damaged)
    if (verdict === "consistent" && servers.some(({ awaitsRepair }) => awaitsRepair))
      return `${name}: the server awaits a repair, without a finding`
    if (!findings.some(({ rule }) => rules.includes(rule)))
      return `${name}: expected ${rules.join(" or ")}, and found ${findings.map(({ rule }) => rule).join(", ") || "nothing"}`
  }
  return undefined
}

/** Audits directories with ascending seeds until the time is over. */
const auditSimulated = async (seconds: number, first: number, threadCount: number, json: boolean): Promise<number> => {
  const until = performance.now() + seconds * 1000
  const tried = new Map<string, number>()
  const threads = historyThreads(threadCount)
  let next = first
  let wrong: { readonly seed: number; readonly what: string } | undefined
  const search = async (): Promise<void> => {
    while (wrong === undefined && (next < first + directoriesMin || performance.now() < until)) {
      const seed = next++
      const what = await wrongResultFor(threads, seed, tried)
      if (what !== undefined) wrong ??= { seed, what }
    }
  }
  await Promise.all(Array.from({ length: threadCount }, search)).finally(threads.close)
  const damaged = [...tried.values()].reduce((a, b) => a + b, 0)
  const summary = `${count(next - first)} healthy directories without findings, and ${count(damaged)} damaged ones with the right findings`
  const again = `npm run campaign -- audit --seed ${wrong?.seed} --seconds 1`
  if (json) {
    const violations = wrong === undefined ? [] : [{ property: wrong.what, again }]
    // The audits themselves run in this thread.
    const processorSeconds = process.cpuUsage().user / 1e6
    say(JSON.stringify({ campaign: "audit", seed: first, summary, processorSeconds, violations } satisfies CampaignResult, undefined, 2))
  } else if (wrong !== undefined) say(`${wrong.what}\nRepeat with: ${again}`)
  else {
    for (const [name, number] of tried) say(`${String(number).padStart(7)}  ${name}`)
    say(`${summary} (seed ${first})`)
  }
  return wrong === undefined ? 0 : 1
}

export const audit = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async (values) => {
    exclude(values, "real", "json")
    const { seconds, seed = randomSeed(), threads, json, real: kinds, directories } = values
    return kinds === undefined ? auditSimulated(seconds, seed, threads, json) : auditReal(kinds, { seconds, directories, seed })
  })

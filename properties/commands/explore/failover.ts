/** `npm run explore -- failover`: runs the servers from every situation of a bound, and reports the first one from which they do not serve. */
import { createHash } from "node:crypto"
import type { Passed } from "./changes.ts"
import { counted } from "../../../src/base/plural.ts"
import * as Check from "../../../src/base/verdict.ts"
import { startLog, timeOf } from "../../campaigns/invariants/timed/report.ts"
import { exclude, mutantOption, oneOf, optionLines, readOptions, runWithHelp, shellWord, text } from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { bounds, quickBounds } from "../../worlds/failover/bounds.ts"
import { situationsOf } from "../../worlds/failover/enumeration.ts"
import { type Outage, outages } from "../../worlds/failover/outages.ts"
import type { Recovery } from "../../worlds/failover/recovery.ts"
import { disturbances, type Situation, situationOf, starts, states, textOf } from "../../worlds/failover/situation.ts"
import { loadJudge, disturbedVerdicts, type Judge, type Verdict, verdictOf } from "../../worlds/failover/verdict.ts"
import { machineExploration } from "./machine.ts"
import { formatOptions, outputOf, type Print } from "./output.ts"

const options = {
  bound: oneOf("the set of situations (default: the quick ones)", Object.keys(bounds)),
  situation: text("TEXT", 'runs one situation and prints its log, as in --situation "failure current,behind,down/leader 1-2"'),
  mutant: mutantOption("injects a bug", machineExploration.mutants),
  ...formatOptions,
}

const help = `npm run explore -- failover [options]

Goes through the combinations of disks, running servers and broken links, and runs the state machines with their clocks from each.
The ensemble must serve whenever the specification allows it, and whenever ZooKeeper's peer without extensions does so at no risk.
The invariants of the specification judge each step of a recovery.

${optionLines(options)}
Exit code 0: all properties hold; 1: a property is violated; 2: the ensemble serves from no situation of the bounds, the servers of
--situation were not run, or the usage is invalid.
`

const situationLines = ({ start, servers, cuts, isMuted, disturbance }: Situation): readonly string[] => [
  `${starts[start]}:`,
  ...servers.map(({ state, mark }, at) => `  server ${at + 1}${mark === undefined ? "" : ` (${mark})`} ${states[state]}`),
  ...(cuts.length === 0
    ? []
    : [
        `  ${isMuted === true ? "the election ports are blocked" : "no packets pass"} between ${cuts.map((cut) => cut.join(" and ")).join(", ")}`,
      ]),
  ...(disturbance === undefined ? [] : [`  server ${disturbance.server} ${disturbances[disturbance.kind]} during the recovery`]),
]

/** The log of the servers. A stall repeats its lines, so each one is shown once, with the number of its repetitions. */
const logLines = ({ moments }: Recovery): readonly string[] => {
  const log = startLog()
  const lines = new Map<string, { readonly text: string; times: number }>()
  for (const { after, taken } of moments)
    for (const step of taken)
      for (const said of log(step)) {
        const line = `${step.state.zab.settings.self}: ${said}`
        const key = line.replace(/round=\d+/, "")
        const known = lines.get(key)
        if (known === undefined) lines.set(key, { text: `${timeOf(after)}  ${line}`, times: 1 })
        else known.times += 1
      }
  return [...lines.values()].map((line) => (line.times === 1 ? line.text : `${line.text}  (${line.times} times)`))
}

const headlineOf = (verdict: Verdict): string => {
  if (verdict._tag === "Violated") return `VIOLATED: ${verdict.property}\n${verdict.why}`
  return verdict._tag === "Serves" ? "The ensemble serves." : `The ensemble may wait: ${outages[verdict.outage].text}.`
}

const reportOf = (verdict: Verdict, { mutant }: Judge): string =>
  [
    headlineOf(verdict),
    "",
    ...situationLines(verdict.situation),
    ...(verdict.recovery === undefined ? [] : ["", ...logLines(verdict.recovery)]),
    "",
    `Repeat with: npm run explore -- failover --situation ${shellWord(textOf(verdict.situation))}${mutant === undefined ? "" : ` --mutant ${mutant}`}`,
  ].join("\n")

const printVerdict = (verdict: Verdict, judge: Judge, print: Print): Check.Verdict => {
  print(reportOf(verdict, judge), verdict._tag === "Violated" ? { violated: verdict.property } : {})
  const gaps = verdict.recovery === undefined ? ["Undecided: the situation has an excuse, so its servers were not run."] : []
  for (const gap of gaps) print(gap)
  return Check.verdictOf({ violations: Number(verdict._tag === "Violated"), gaps })
}

function* verdictsOf(judge: Judge, name: string): Generator<Verdict> {
  const bound = bounds[name]!
  for (const situation of situationsOf(bound)) {
    const verdict = verdictOf(judge, situation)
    yield verdict
    if (bound.isDisturbed === true && verdict._tag === "Serves" && verdict.recovery !== undefined)
      yield* disturbedVerdicts(judge, situation, verdict.recovery)
  }
}

export const exploreFailover = async (
  names: readonly string[] | undefined,
  mutant: string | undefined,
  print: Print,
  passed = ({ bound, states: all, seconds }: Passed): void =>
    print(`${bound.padEnd(38)}${count(all).padStart(9)} situations${seconds.toFixed(1).padStart(7)} s`, {
      passed: { bound, situations: all, seconds },
    }),
): Promise<Check.Verdict> => {
  const judge = await loadJudge(mutant)
  const waits = new Map<Outage, number>()
  let served = 0
  for (const name of names ?? Object.keys(quickBounds)) {
    const begunMs = performance.now()
    const hash = createHash("sha1")
    let situations = 0
    for (const verdict of verdictsOf(judge, name)) {
      situations += 1
      hash.update(`${verdict._tag} ${verdict.recovery?.servedMs} ${verdict.recovery?.moments.map(({ action }) => action).join()}\n`)
      if (verdict._tag === "Violated") return printVerdict(verdict, judge, print)
      if (verdict._tag === "Serves") served += 1
      else waits.set(verdict.outage, (waits.get(verdict.outage) ?? 0) + 1)
    }
    const seconds = (performance.now() - begunMs) / 1000
    passed({ bound: `failover --bound ${name}`, states: situations, fingerprint: hash.digest("base64"), seconds })
  }
  print(
    `\nThe ensemble serves from ${counted(served, "situation")}.${waits.size === 0 ? "" : " In the others, it may wait (docs/limits.md):"}`,
  )
  for (const [outage, times] of waits) print(`${count(times).padStart(9)}  ${outages[outage].text}`)
  const gaps = served === 0 ? ["Undecided: every situation has an excuse, so the properties had nothing to check."] : []
  for (const gap of gaps) print(gap)
  return Check.verdictOf({ violations: 0, gaps })
}

export const failoverCommand = (args: readonly string[]): Promise<number> =>
  runWithHelp(args, help, async () => {
    const values = readOptions(args, options)
    exclude(values, "bound", "situation")
    const { bound, situation, mutant } = values
    const { print, end } = outputOf(["failover", ...args], values)
    if (situation === undefined) return end(await exploreFailover(bound === undefined ? undefined : [bound], mutant, print))
    const judge = await loadJudge(mutant)
    return end(printVerdict(verdictOf(judge, situationOf(situation)), judge, print))
  })

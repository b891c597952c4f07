/** `npm run campaign -- differential`: compares the project's TLA+ evaluator with TLC on random texts, and stores the differences. */
import { conclusionOf } from "../../engine/judgement.ts"
import { type Tally, compareRandom } from "../../../packages/tla/differential/campaign.ts"
import { type Finding, readCorpus, reask, recheck, showFinding } from "../../../packages/tla/differential/corpus.ts"
import { expressions, type Subject, specifications } from "../../../packages/tla/differential/subjects.ts"
import { findTlc, NoTlc, TlcOracle } from "../../../packages/tla/differential/tlc-oracle.ts"
import { readFinding, writeFinding } from "../../engine/corpus.ts"
import { integer, randomSeed, runCommand, seedOption, UsageError } from "../../engine/options.ts"
import { findingLine } from "../../engine/report/log-line.ts"

type Options = { readonly expressions: number; readonly specs: number; readonly seed: number; readonly findings: number }

const command = {
  usage: "npm run campaign -- differential [options]",
  about: "Compares the project's TLA+ evaluator with TLC on random expressions and specifications.",
  options: {
    expressions: integer("number of expressions", 0, 2_000),
    specs: integer("number of specifications", 0, 50),
    seed: seedOption,
    findings: integer("stops after N differences in expressions, and after N in specifications", 1, 5),
  },
  notes: `Needs TLC: install it with npm run setup:tlc, or set TLA2TOOLS_JAR.
Exit codes: 0 no difference; 1 some differences; 2 nothing could be compared, invalid usage, or TLC is missing.`,
}

/** Adds findings to the corpus. An installed package adds them to a file in `zoocheck-findings` in the working folder. */
const keepFindings = (findings: readonly Finding[]): void => {
  if (findings.length === 0) return
  const name = "differential.json"
  const earlier = JSON.parse(readFinding(name) ?? "[]") as readonly Finding[]
  writeFinding(name, `${JSON.stringify([...earlier, ...findings], undefined, 2)}\n`)
}

const show = (finding: Finding): void => {
  const title = findingLine(`DIFFERENCE (${finding.kind}, seed ${finding.seed}, index ${finding.index})`)
  console.log(`\n${title}\n${finding.difference}\n${showFinding(finding)}\n`)
}

const progressLine = (what: string, total: number): ((done: number, tally: Tally) => void) => {
  const started = performance.now()
  let printed = 0
  let shown = 0
  return (done, tally) => {
    // New differences are stored after each batch or specification, because a long campaign may be interrupted.
    for (const finding of tally.findings.slice(shown)) show(finding)
    keepFindings(tally.findings.slice(shown))
    shown = tally.findings.length
    const seconds = (performance.now() - started) / 1000
    // Prints a line every five seconds and one at the end.
    if (done < total && seconds - printed < 5) return
    printed = seconds
    console.log(
      `${what}: ${done}/${total}, ${tally.values} without errors or violations, ${tally.errors} with errors or violations, ${tally.skipped} not comparable, ${tally.findings.length} differences, ${Math.round(seconds)} s`,
    )
  }
}

const printCoverage = (what: string, { operators }: Tally): void => {
  console.log(`\n${what}, occurrences of each operator:`)
  const sorted = [...operators].toSorted(([a, m], [b, n]) => n - m || (a < b ? -1 : 1))
  console.log(sorted.map(([operator, count]) => `${operator} ${count}`).join(", "))
}

/** Checks the differences in the corpus first, so that a regression is reported at once. */
const replay = async (oracle: TlcOracle): Promise<Finding[]> => {
  const again: Finding[] = []
  const corpus = readCorpus()
  for (const finding of corpus) {
    const asked = await reask(oracle, finding)
    const difference = await recheck(asked)
    if (difference === undefined) continue
    again.push({ ...asked, difference })
    show({ ...asked, difference })
  }
  console.log(`corpus: ${corpus.length} earlier findings, ${again.length} differences`)
  return again
}

/** False if TLC has refused everything, or exceeded its time limit each time. */
const hasCompared = ({ values, errors }: Tally): boolean => values + errors > 0

const run = async ({ seed, findings, ...counts }: Options): Promise<number> => {
  console.log(`seed ${seed}: ${counts.expressions} expressions, ${counts.specs} specifications`)
  await using oracle = new TlcOracle(findTlc())
  const old = await replay(oracle)
  const tallies = new Map<string, Tally>()
  const compare = async <Value, Answer>(what: string, subject: Subject<Value, Answer>, count: number): Promise<void> => {
    if (count > 0) tallies.set(what, await compareRandom(subject, oracle, count, seed, findings, progressLine(what, count)))
  }
  await compare("expressions", expressions, counts.expressions)
  await compare("specifications", specifications, counts.specs)
  for (const [what, tally] of tallies) printCoverage(what, tally)
  const differences = [...tallies.values()].reduce((sum, tally) => sum + tally.findings.length, old.length)
  const gaps = [...tallies].flatMap(([what, tally]) => (hasCompared(tally) ? [] : [`none of the ${what} could be compared`]))
  const { lines, exitCode } = conclusionOf(differences, tallies.size === 0 ? ["no expression and no specification was generated"] : gaps)
  console.log([`\n${differences === 0 ? "no difference" : `${differences} differences`} (seed ${seed})`, ...lines].join("\n"))
  return exitCode
}

export const differential = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, ({ seed = randomSeed(), ...values }) =>
    run({ ...values, seed }).catch((error: unknown) => {
      throw error instanceof NoTlc ? new UsageError(error.message) : error
    }),
  )

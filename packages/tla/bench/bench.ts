/** The benchmark `tla`: compares the embedded TLA+ engine with TLC, and measures the evaluation of single states. */
import { availableParallelism, cpus, loadavg } from "node:os"
import { compare, measureParallel, type Comparison } from "./comparison.ts"
import { benchModels } from "./models.ts"
import { measureOracle } from "./oracle.ts"
import { failures, ratesOf, reportLines, type Report } from "./report.ts"
import { findTlc } from "./tlc.ts"

/** The parts of the benchmark, in the order of the report. The oracle evaluates single states of a specification. */
export const parts = ["rates", "oracle", "parallel", "mutants"] as const
export type Part = (typeof parts)[number]

export type TlaBenchOptions = {
  readonly parts: readonly Part[]
  readonly models: readonly string[]
  readonly rounds: number
  readonly seed: number
  readonly json: boolean
  /** Measures the time until the engine finds mutants. */
  readonly measureMutants: () => Promise<Report["mutants"]>
}

const load = (): number => loadavg()[0] ?? 0

/** Runs the benchmark, and prints the report. Returns the exit code: 0, or 1 if the engines differ or a mutant is not found. */
export const benchTla = async (options: TlaBenchOptions): Promise<number> => {
  const printStep = (text: string): void => void process.stderr.write(`${text}\n`)
  const chosen = benchModels.filter((model) => options.models.includes(model.name))
  const wants = (part: Part): boolean => options.parts.includes(part)
  const tlc = findTlc()
  const loadBefore = load()
  const comparisons: Comparison[] = []
  if (wants("rates")) {
    for (const model of chosen) comparisons.push(await compare(model, "missing" in tlc ? null : tlc, options.rounds, printStep))
  }
  if (wants("oracle")) printStep("oracle")
  const broadcast = benchModels.find((model) => model.name === "broadcast")
  const oracle = wants("oracle") && broadcast !== undefined ? await measureOracle(broadcast, options.seed) : null
  if (wants("parallel")) printStep("several models in parallel")
  const parallel = wants("parallel") ? await measureParallel(chosen) : null
  if (wants("mutants")) printStep("mutants")
  const mutants = wants("mutants") ? await options.measureMutants() : []
  const report: Report = {
    machine: {
      cpu: cpus()[0]?.model.trim() ?? "unknown processor",
      cores: availableParallelism(),
      node: process.versions.node,
      loadBefore,
      loadAfter: load(),
    },
    rounds: options.rounds,
    tlc: "missing" in tlc ? `not installed: ${tlc.missing}` : tlc.description,
    comparisons,
    oracle,
    parallel,
    mutants,
  }
  const failed = failures(report)
  if (options.json) {
    const withRates = comparisons.map((comparison) => ({ ...comparison, model: comparison.model.name, rates: ratesOf(comparison) }))
    process.stdout.write(`${JSON.stringify({ ...report, comparisons: withRates, failures: failed })}\n`)
  } else {
    process.stdout.write([...reportLines(report), ...failed, ""].join("\n"))
  }
  return failed.length === 0 ? 0 : 1
}

/** Formats the report at the end of a run: the guarantees that hold, the mutants, changed counts, and everything unexpected. */
import { counted } from "../../base/plural.ts"
import { differencesInVerdict, isDecided, type Judgement, labelOf, type Outcome } from "./judge.ts"
import type { Model } from "./manifest.ts"
import { guaranteeLines } from "./guarantees.ts"
import { table } from "./table.ts"

export type ReportOptions = {
  readonly width: number
  /** Width of the table of all results in characters; undefined for no table. */
  readonly tableWidth: number | undefined
  /** The shortest command that repeats the check of a model on an engine. */
  readonly reproduce: (outcome: Pick<Outcome, "model" | "engine">) => string
  readonly propertiesOf: (model: Model) => readonly string[]
  /** Lines before the last one. */
  readonly notes: readonly string[]
}

/** An error in a module fails all of its models in the same way, so each message is shown once. */
const errorLines = (outcomes: readonly Outcome[], { reproduce }: ReportOptions): readonly string[] =>
  outcomes
    .filter(({ result }) => result.verdict === "error")
    .filter(({ result }, at, all) => all.findIndex((other) => other.result.detail === result.detail) === at)
    .flatMap((outcome) => [
      `${labelOf(outcome)} could not be evaluated:`,
      ...(outcome.result.detail ?? "no message").split("\n").map((line) => `  ${line}`),
      `Repeat with: ${reproduce(outcome)}`,
      "",
    ])

const modelsOf = (outcomes: readonly Outcome[]): readonly Model[] => [...new Set(outcomes.map(({ model }) => model))]

/** The models that must fail, and the harmless mutants. */
const faultLines = (decided: readonly Outcome[]): readonly string[] => {
  const wrong = modelsOf(decided.filter((outcome) => differencesInVerdict(outcome).length > 0))
  const line = (title: string, isMutant: boolean, verdict: string): readonly string[] => {
    const all = modelsOf(decided).filter(({ mutant, expected }) => (mutant !== null) === isMutant && expected.verdict === verdict)
    return all.length === 0 ? [] : [`${title}: ${all.filter((model) => !wrong.includes(model)).length} of ${all.length}.`]
  }
  return [
    ...line("Counterexamples to properties that are not guaranteed", false, "violated"),
    ...line("Mutants that violate the expected property", true, "violated"),
    ...line("Harmless mutants that violate nothing", true, "holds"),
  ]
}

const skippedLines = (outcomes: readonly Outcome[]): readonly string[] => {
  const checked = modelsOf(outcomes.filter(({ result }) => result.verdict !== "not checked"))
  const skipped = modelsOf(outcomes).filter((model) => !checked.includes(model))
  if (skipped.length === 0) return []
  const needed = [...new Set(skipped.flatMap(({ engines }) => engines))].join(" or ")
  const names = skipped.map(({ model }) => model).join(", ")
  return [`${counted(skipped.length, "model")} not checked, because the manifest requires ${needed}: ${names}.`]
}

/** The verdict of the run in one sentence. */
export const conclusionOf = (outcomes: readonly Outcome[], { verdict, unexpected, unchecked }: Judgement): string => {
  const decided = outcomes.filter(isDecided)
  const broken = decided.filter(({ model, result }) => model.expected.verdict === "holds" && result.verdict === "violated")
  const properties = [...new Set(broken.map(({ result }) => result.property ?? "a temporal property"))]
  if (broken.length > 0) return `Some results are not as expected: the specification violates ${properties.join(", ")}.`
  if (unexpected.length > 0) return "Some results are not as expected."
  if (verdict === "undecided")
    return `Undecided: ${unchecked.length > 0 ? "some models could not be checked" : "no property is violated, but the models have missed the parts above"}.`
  if (verdict === "holds") return `All as expected: ${decided.length} of ${decided.length} verdicts.`
  return "No property is violated, but counts have changed. If the change is intended, repeat the command with --update."
}

/** The lines of the report. */
export const report = (outcomes: readonly Outcome[], judgement: Judgement, options: ReportOptions): readonly string[] => {
  const decided = outcomes.filter(isDecided)
  return [
    "",
    // After a wrong verdict or a gap, a list of guarantees would mislead, and push the cause off the screen.
    ...(judgement.unexpected.length + judgement.gaps.length > 0 ? [] : guaranteeLines(outcomes, options.propertiesOf, options.width)),
    ...(options.tableWidth === undefined ? [] : [...table(outcomes, options.tableWidth), ""]),
    ...errorLines(outcomes, options),
    ...faultLines(decided),
    ...outcomes
      .flatMap((outcome) => outcome.result.warnings.map((warning) => `${labelOf(outcome)}: ${warning}`))
      .flatMap((warning) => (judgement.gaps.includes(warning) ? [] : `warning     ${warning}`)),
    ...judgement.changed.map((line) => `changed     ${line}`),
    ...judgement.unexpected.map((line) => `unexpected  ${line}`),
    ...judgement.unchecked.map((line) => `unchecked   ${line.split("\n")[0] ?? ""}`),
    ...skippedLines(outcomes),
    ...options.notes,
    ...judgement.gaps,
    conclusionOf(outcomes, judgement),
  ]
}

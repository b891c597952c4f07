/** Formats the report at the end of a run: counterexamples, errors, the table of all models, and a summary. */
import { causeLines } from "../../../packages/tla/src/index.ts"
import { spaceTimeDiagram } from "../../../packages/tla/report/diagram.ts"
import { counted } from "../../base/plural.ts"
import { differencesFromManifest, type Judgement, type Outcome } from "./judge.ts"
import { table } from "./table.ts"

type ReportOptions = {
  readonly width: number
  /** Width of the table in characters; unlimited if the output is not a terminal. */
  readonly tableWidth: number
  /** Also shows the expected counterexamples. */
  readonly expectedTraces: boolean
  /** The shortest command that repeats the check of a model on an engine. */
  readonly reproduce: (outcome: Pick<Outcome, "model" | "engine">) => string
}

const counterexample = (outcome: Outcome, options: ReportOptions): readonly string[] => {
  const { model, engine, result } = outcome
  const states = result.trace.filter((step) => step.loop === undefined).length
  // The search is breadth-first, so a counterexample of a safety property is as short as possible. A counterexample of a liveness property
  // has a loop, and can be longer than necessary.
  const shortest = states === result.trace.length
  return [
    "",
    `${model.module} ${model.model} (${engine}): ${result.detail ?? "violated"}`,
    ...causeLines(result.cause ?? null),
    `${shortest ? "The shortest counterexample" : "The counterexample"} has ${counted(states, "state")}.`,
    "",
    ...spaceTimeDiagram(result.trace, options.width),
    "",
    "To reproduce:",
    `  ${options.reproduce(outcome)}`,
  ]
}

const indented = (text: string): readonly string[] => text.split("\n").map((line) => `  ${line}`)

/** The lines of the report. */
export const report = (outcomes: readonly Outcome[], judgement: Judgement, options: ReportOptions): readonly string[] => {
  const violations = outcomes.filter(({ result }) => result.verdict === "violated")
  const unexpected = violations.filter((outcome) => differencesFromManifest(outcome).length > 0)
  const shown = options.expectedTraces ? violations : unexpected
  const hidden = violations.length - shown.length
  const lines: string[] = []
  for (const outcome of shown) lines.push(...counterexample(outcome, options))
  for (const outcome of outcomes) {
    if (outcome.result.verdict !== "error") continue
    const { model, engine, result } = outcome
    lines.push("", `${model.module} ${model.model} (${engine}) could not be evaluated:`)
    lines.push(...indented(result.detail ?? "no message"))
    lines.push("To reproduce:", `  ${options.reproduce(outcome)}`)
  }
  lines.push("", ...table(outcomes, options.tableWidth), "")
  for (const { model, engine, result } of outcomes)
    for (const warning of result.warnings) lines.push(`warning     ${model.module} ${model.model} (${engine}): ${warning}`)
  for (const line of judgement.unexpected) lines.push(`unexpected  ${line}`)
  for (const line of judgement.unchecked) lines.push(`unchecked   ${line.split("\n")[0] ?? ""}`)
  const skipped = outcomes.filter(({ result }) => result.verdict === "not checked")
  const checkedModels = new Set(outcomes.filter((outcome) => !skipped.includes(outcome)).map(({ model }) => model))
  const uncheckedModels = [...new Set(skipped.map(({ model }) => model))].filter((model) => !checkedModels.has(model))
  if (uncheckedModels.length > 0) {
    const needed = [...new Set(uncheckedModels.flatMap(({ engines }) => engines))].join(" or ")
    const names = uncheckedModels.map(({ model }) => model).join(", ")
    lines.push(`${counted(uncheckedModels.length, "model")} not checked, because the manifest requires ${needed}: ${names}.`)
  }
  if (hidden > 0)
    lines.push(`${hidden} ${hidden === 1 ? "violation was" : "violations were"} expected; --model NAME shows a counterexample.`)
  const decided = outcomes.length - skipped.length - judgement.unchecked.length
  if (judgement.exitCode === 0) lines.push(`All as expected: ${decided} of ${decided} verdicts.`)
  else if (judgement.exitCode === 1) lines.push("Some results are not as expected.")
  else lines.push("Some models could not be checked.")
  return lines
}

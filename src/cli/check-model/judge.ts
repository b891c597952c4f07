/**
 * Compares the results of the engines with the manifest and with each other, and derives the verdict. A search that failed or reached a
 * limit never counts as a pass. A model that the manifest assigns only to other engines is ignored. But if this leaves no model to check,
 * the run is undecided.
 */
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { constantFormulaIn, isAboutUnusedValue, isAboutWeakProperty } from "../../../packages/tla/report/weak-properties.ts"
import { type Verdict, verdictOf } from "../../base/verdict.ts"
import type { EngineName } from "../engines/engine.ts"
import { checksNothing } from "../spec/configuration.ts"
import type { Model } from "./manifest.ts"

/** The result of one engine for one model. */
export type Outcome = {
  readonly model: Model
  readonly engine: EngineName
  readonly result: RunResult
}

const count = (value: number): string => value.toLocaleString("en-US")

export const labelOf = ({ model, engine }: Pick<Outcome, "model" | "engine">): string => `${model.module} ${model.model} (${engine})`

export const isDecided = ({ result }: Outcome): boolean => result.verdict === "holds" || result.verdict === "violated"

export const isFailed = ({ result }: Outcome): boolean => result.verdict === "error" || result.verdict === "not finished"

/** Describes a verdict or a violated property that the manifest does not expect. Empty if the outcome is not decided. */
export const differencesInVerdict = (outcome: Outcome): readonly string[] => {
  if (!isDecided(outcome)) return []
  const { model, result } = outcome
  const { expected } = model
  if (result.verdict !== expected.verdict) {
    const property = result.property === null ? "" : ` (${result.property})`
    return [`verdict ${result.verdict}${property}, expected ${expected.verdict}`]
  }
  const isOther = expected.property !== null && result.property !== null && result.property !== expected.property
  return isOther ? [`violates ${result.property}, expected ${expected.property}`] : []
}

/** Describes the counts that differ from the manifest, if the verdict is the expected one. */
export const differencesInCounts = (outcome: Outcome): readonly string[] => {
  const {
    result,
    model: { expected },
  } = outcome
  if (result.verdict !== expected.verdict) return []
  const problems: string[] = []
  if (result.verdict === "holds" && expected.distinct !== null && result.distinct !== expected.distinct)
    problems.push(`${count(result.distinct)} distinct states, expected ${count(expected.distinct)}`)
  if (expected.diameter !== null && result.diameter !== expected.diameter)
    problems.push(
      result.verdict === "holds"
        ? `diameter ${result.diameter}, expected ${expected.diameter}`
        : `a counterexample of ${result.diameter} states, expected ${expected.diameter}`,
    )
  return problems
}

export const differencesFromManifest = (outcome: Outcome): readonly string[] => [
  ...differencesInVerdict(outcome),
  ...differencesInCounts(outcome),
]

/** Describes the differences between the results of two engines for the same model. Compares only the verdicts `holds` and `violated`. */
export const disagreements = (outcomes: readonly Outcome[]): readonly string[] => {
  const problems: string[] = []
  const decided = outcomes.filter(isDecided)
  decided.forEach((one, index) => {
    for (const other of decided.slice(index + 1)) {
      if (other.model !== one.model) continue
      const name = `${one.model.module} ${one.model.model}`
      const compare = (attribute: string, a: string | number, b: string | number): void => {
        if (a !== b) problems.push(`${name}: ${one.engine} and ${other.engine} disagree on the ${attribute}: ${a} and ${b}`)
      }
      const [a, b] = [one.result, other.result]
      if (a.verdict !== b.verdict) {
        compare("verdict", a.verdict, b.verdict)
      } else if (a.verdict === "holds") {
        compare("distinct states", a.distinct, b.distinct)
        compare("diameter", a.diameter, b.diameter)
      } else {
        if (a.property !== null && b.property !== null) compare("violated property", a.property, b.property)
        // The length of a liveness counterexample varies, so the manifest states no diameter for it.
        if (one.model.expected.diameter !== null) compare("number of states in the counterexample", a.diameter, b.diameter)
      }
    }
  })
  return problems
}

/** Describes the models that hold because they check nothing in their states. `textOf` returns a model's complete configuration. */
export const emptyChecks = (outcomes: readonly Outcome[], textOf: (model: Model) => string): readonly string[] =>
  outcomes.flatMap((outcome) => {
    const { verdict, distinct, warnings } = outcome.result
    const isConstant = (name: string): boolean => warnings.some((warning) => constantFormulaIn(warning) === name)
    return verdict === "holds" && distinct > 0 && checksNothing(textOf(outcome.model), isConstant)
      ? [`${labelOf(outcome)}: no state can violate this model; list an invariant or a property that refers to a variable`]
      : []
  })

/** The result of the whole run. */
export type Judgement = {
  readonly verdict: Verdict
  /** Counts that differ from the manifest. A correct change of the protocol has these, too. */
  readonly changed: readonly string[]
  /** Verdicts that differ from the manifest, and differences between engines. */
  readonly unexpected: readonly string[]
  /**
   * One message for each search that failed, reached a limit or found no state. A message can have several lines. If the manifest assigns all selected
   * models to other engines, a single message says so.
   */
  readonly unchecked: readonly string[]
  /** The actions, properties and parts of an edit that the models have missed. A message can have several lines. */
  readonly gaps: readonly string[]
}

/** Judges all outcomes. With `acceptsCounts`, the counts may differ from the manifest. */
export const judge = (outcomes: readonly Outcome[], acceptsCounts = false, gaps: readonly string[] = []): Judgement => {
  const described = (differences: (outcome: Outcome) => readonly string[]): readonly string[] =>
    outcomes.flatMap((outcome) => differences(outcome).map((difference) => `${labelOf(outcome)}: ${difference}`))
  const changed = described(differencesInCounts)
  const unexpected = [...described(differencesInVerdict), ...disagreements(outcomes)]
  const unchecked = outcomes
    .filter(isFailed)
    .map((outcome) => `${labelOf(outcome)}: ${outcome.result.verdict}: ${outcome.result.detail ?? "no reason given"}`)
  const decided = outcomes.some(isDecided)
  const nothing = decided || unchecked.length > 0 ? [] : ["nothing was checked: the manifest assigns the selected models to other engines"]
  // A module without variables has only assumptions, and its manifest says so.
  const empty = outcomes
    .filter(({ model, result }) => result.verdict === "holds" && result.distinct === 0 && model.expected.distinct !== 0)
    .map((outcome) => `${labelOf(outcome)}: the model has no state`)
  const weak = described(({ result: { verdict, warnings } }) =>
    warnings.filter((warning) => isAboutUnusedValue(warning) || (verdict === "holds" && isAboutWeakProperty(warning))),
  )
  const missed = [...unchecked, ...empty, ...nothing]
  const verdict = verdictOf({ violations: unexpected.length + (acceptsCounts ? 0 : changed.length), gaps: [...missed, ...weak, ...gaps] })
  return { verdict, changed, unexpected, unchecked: missed, gaps: [...weak, ...gaps] }
}

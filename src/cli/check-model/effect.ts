/** Tells after a pass of `--changed` if the models have exercised the edit. */
import * as Effect from "effect/Effect"
import type { ChangedExpression } from "../../../packages/tla/report/changed-expressions.ts"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import type { SourceLocation } from "../../../packages/tla/src/index.ts"
import { counted } from "../../base/plural.ts"
import { differencesInCounts, type Outcome } from "./judge.ts"
import type { Model } from "./manifest.ts"

export type Unevaluated = { readonly file: string; readonly line: number; readonly column: number; readonly text: string }

/** The key `edit` of `--json`. */
export type EditEffect = {
  readonly unevaluated: readonly Unevaluated[]
  /** True if all checked models have the states and steps that they had before the edit; null if that is unknown. */
  readonly sameGraphs: boolean | null
  /** A model whose state graph has changed. */
  readonly changedModel: string | null
  /** A command that may reach the edit; null if the models have exercised it, or have no budgets. */
  readonly next: string | null
}

const startsAfter = (at: SourceLocation, line: number, column: number): boolean => (at.line - line || at.column - column) >= 0

/** The outermost changed expressions that no model has evaluated. */
export const unevaluatedIn = (outcomes: readonly Outcome[]): readonly Unevaluated[] => {
  const all = outcomes.flatMap(({ result }) => result.edit?.expressions ?? [])
  const keyOf = ({ at }: ChangedExpression): string => [at.file, at.line, at.column, at.endLine, at.endColumn].join()
  const open = new Map(all.map((one) => [keyOf(one), one]))
  for (const one of all) if (one.isEvaluated) open.delete(keyOf(one))
  const outermost: ChangedExpression[] = []
  const isIn = (inner: SourceLocation, outer: SourceLocation): boolean =>
    inner.file === outer.file && startsAfter(inner, outer.line, outer.column) && !startsAfter(inner, outer.endLine, outer.endColumn)
  for (const one of open.values()) if (!outermost.some(({ at }) => isIn(one.at, at))) outermost.push(one)
  return outermost.map(({ at: { file, line, column }, text }) => ({ file, line, column, text }))
}

/** Compares the state graphs with those before the edit, until one differs. `searchFormer` returns undefined for a new model. */
export const compareGraphs = Effect.fnUntraced(function* (
  outcomes: readonly Outcome[],
  workers: number,
  searchFormer: (model: Model) => Effect.Effect<RunResult | undefined>,
): Effect.fn.Return<Pick<EditEffect, "sameGraphs" | "changedModel">> {
  // The counts of the manifest can be outdated or renewed already, so they only decide the order.
  const isSuspect = (outcome: Outcome): number => Math.sign(differencesInCounts(outcome).length)
  const complete = outcomes
    .filter(({ result }) => result.verdict === "holds" && result.edit !== undefined)
    .sort((a, b) => isSuspect(b) - isSuspect(a) || a.result.distinct - b.result.distinct)
  const [same, different] = [new Set<Outcome>(), new Set<Outcome>()]
  const compare = Effect.fnUntraced(function* (outcome: Outcome) {
    if (different.size > 0) return
    const former = yield* searchFormer(outcome.model)
    if (former?.verdict === "holds") (former.edit?.graph === outcome.result.edit?.graph ? same : different).add(outcome)
  })
  yield* Effect.forEach(complete, compare, { concurrency: workers, discard: true })
  const changedModel = complete.find((outcome) => different.has(outcome))?.model.model ?? null
  return { sameGraphs: changedModel !== null ? false : same.size > 0 && same.size === complete.length ? true : null, changedModel }
})

/** `budgets` are the names that `--more` accepts for the checked models. */
export const effectLines = (effect: EditEffect, commit: string, budgets: readonly string[]): readonly string[] => {
  const { unevaluated, sameGraphs, changedModel, next } = effect
  return [
    ...(unevaluated.length === 0
      ? []
      : [`Not exercised: no checked model evaluated ${counted(unevaluated.length, "changed expression")}:`]),
    ...unevaluated.map(({ file, line, column, text }) => `  ${file}:${line}:${column}  ${text}`),
    sameGraphs === null
      ? `The state graphs could not be compared with those at ${commit}.`
      : sameGraphs
        ? `No effect: the state graphs are the same as at ${commit}. The edit is a refactoring or changes only properties, or the bounds are too small.`
        : `The edit changes the state graph of ${changedModel}, and possibly others.`,
    ...(next === null ? [] : [`Next, raise a budget (${budgets.join(", ")}): ${next}`]),
  ]
}

/** Tells after a pass of `--changed` if the models have exercised the edit. */
import * as Effect from "effect/Effect"
import type { ActionPart } from "../../../packages/tla/report/changed-expressions.ts"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import type { SourceLocation } from "../../../packages/tla/src/index.ts"
import { counted } from "../../base/plural.ts"
import { differencesInCounts, type Outcome } from "./judge.ts"
import type { Model } from "./manifest.ts"

export type Unevaluated = { readonly file: string; readonly line: number; readonly column: number; readonly text: string }

/** The key `edit` of `--json`. */
export type EditEffect = {
  readonly unevaluated: readonly Unevaluated[]
  /** The parts of actions that occur in no step, although the edit has changed them, or although they did before it. */
  readonly neverEnabled: readonly Unevaluated[]
  /** True if all checked models have the states and steps that they had before the edit; null if that is unknown. */
  readonly sameGraphs: boolean | null
  /** A model whose state graph has changed. */
  readonly changedModel: string | null
  /** A command that may reach the edit; null if the models have exercised it, or have no budgets. */
  readonly next: string | null
}

const startsAfter = (at: SourceLocation, line: number, column: number): boolean => (at.line - line || at.column - column) >= 0

const isIn = (inner: SourceLocation, outer: SourceLocation): boolean =>
  inner.file === outer.file && startsAfter(inner, outer.line, outer.column) && !startsAfter(inner, outer.endLine, outer.endColumn)

type Placed = { readonly at: SourceLocation; readonly text: string }

const placeOf = ({ at, text }: Placed): string => [at.file, at.line, at.column, at.endLine, at.endColumn, text].join()

/** The expressions that no model has reached, each of them once. */
const missedByAll = <T extends Placed>(all: readonly T[], isReached: (one: T) => boolean): readonly T[] => {
  const open = new Map(all.map((one) => [placeOf(one), one]))
  for (const one of all) if (isReached(one)) open.delete(placeOf(one))
  return [...open.values()]
}

/** Outer expressions must come first. */
const outermost = <T extends Placed>(all: readonly T[]): readonly T[] => {
  const found: T[] = []
  for (const one of all) if (!found.some(({ at }) => isIn(one.at, at))) found.push(one)
  return found
}

const shown = ({ file, line, column }: SourceLocation, text: string): Unevaluated => ({ file, line, column, text })

const partsIn = (results: readonly RunResult[]): readonly ActionPart[] => results.flatMap(({ edit }) => edit?.actionParts ?? [])

/** An edit moves the lines below it, so a part is recognized by its text. */
const nameOf = ({ at, definition, text }: ActionPart): string => [at.file, definition, text].join()

const takenIn = (results: readonly RunResult[]): ReadonlySet<string> =>
  new Set(
    partsIn(results)
      .filter(({ isTaken }) => isTaken)
      .map(nameOf),
  )

/**
 * Finds the parts of the edit that the models have missed. It also searches the models as they were before the edit, as far as needed to
 * find a changed state graph and the actions that the edit has disabled. `searchFormer` returns undefined for a new model.
 */
export const examineEdit = Effect.fnUntraced(function* (
  outcomes: readonly Outcome[],
  workers: number,
  searchFormer: (model: Model) => Effect.Effect<RunResult | undefined>,
): Effect.fn.Return<Omit<EditEffect, "next">> {
  const results = outcomes.map(({ result }) => result)
  const expressions = results.flatMap(({ edit }) => edit?.expressions ?? [])
  const unevaluated = outermost(missedByAll(expressions, ({ isEvaluated }) => isEvaluated))
  const taken = takenIn(results)
  const untaken = missedByAll(partsIn(results), ({ isTaken }) => isTaken)
  const suspects = new Set(untaken.map(nameOf).filter((name) => !taken.has(name)))
  const [lost, idleBefore] = [new Set<string>(), new Set<string>()]

  // The counts of the manifest can be outdated or renewed already, so they only decide the order.
  const hasOtherCounts = (outcome: Outcome): number => Math.sign(differencesInCounts(outcome).length)
  const complete = outcomes
    .filter(({ result }) => result.verdict === "holds" && result.edit !== undefined)
    .sort((a, b) => hasOtherCounts(b) - hasOtherCounts(a) || a.result.distinct - b.result.distinct)
  const [same, different] = [new Set<Outcome>(), new Set<Outcome>()]
  const compare = Effect.fnUntraced(function* (outcome: Outcome) {
    const mayHaveLost = lost.size === 0 && partsIn([outcome.result]).some((part) => suspects.has(nameOf(part)))
    if (different.size > 0 && !mayHaveLost) return
    const former = yield* searchFormer(outcome.model)
    if (former === undefined) return
    for (const part of partsIn([former])) if (suspects.has(nameOf(part))) (part.isTaken ? lost : idleBefore).add(nameOf(part))
    if (former.verdict === "holds") (former.edit?.graph === outcome.result.edit?.graph ? same : different).add(outcome)
  })
  yield* Effect.forEach(complete, compare, { concurrency: workers, discard: true })
  const changedModel = complete.find((outcome) => different.has(outcome))?.model.model ?? null
  // A changed line can also contain an old part that the bounds have never enabled. A shortened text cannot show that.
  const isNew = (part: ActionPart): boolean => part.isChanged && (part.text.endsWith("…") || !idleBefore.has(nameOf(part)))
  const disabled = outermost(untaken.filter((part) => isNew(part) || lost.has(nameOf(part))))
  const definitions = new Set(disabled.map(({ definition }) => definition))
  return {
    unevaluated: unevaluated.map(({ at, text }) => shown(at, text)),
    // The use of a listed action would only repeat it.
    neverEnabled: disabled
      .filter(({ text, definition }) => ![...definitions].some((name) => name !== definition && text.replace(/\(.*/, "") === name))
      .map(({ at, definition, text }) => shown(at, `${definition}: ${text}`)),
    sameGraphs: changedModel !== null ? false : same.size > 0 && same.size === complete.length ? true : null,
    changedModel,
  }
})

const listed = (title: string, all: readonly Unevaluated[]): readonly string[] =>
  all.length === 0 ? [] : [[title, ...all.map(({ file, line, column, text }) => `  ${file}:${line}:${column}  ${text}`)].join("\n")]

/** The reasons why the models say nothing about a part of the edit. */
export const effectGaps = ({ unevaluated, neverEnabled }: EditEffect): readonly string[] => [
  ...listed("Never enabled: no checked model takes a step with these actions, which the edit has changed or disabled:", neverEnabled),
  ...listed(`Not exercised: no checked model evaluated ${counted(unevaluated.length, "changed expression")}:`, unevaluated),
]

/** `budgets` are the names that `--more` accepts for the checked models. */
export const effectLines = (effect: EditEffect, commit: string, budgets: readonly string[]): readonly string[] => {
  const { sameGraphs, changedModel, next } = effect
  return [
    sameGraphs === null
      ? `The state graphs could not be compared with those at ${commit}.`
      : sameGraphs
        ? `No effect: the state graphs are the same as at ${commit}. The edit is a refactoring or changes only properties, or the bounds are too small.`
        : `The edit changes the state graph of ${changedModel}, and possibly others.`,
    ...(next === null ? [] : [`Next, raise a budget (${budgets.join(", ")}): ${next}`]),
  ]
}

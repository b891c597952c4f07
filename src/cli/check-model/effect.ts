/** Tells after a pass of `--changed` if the models have exercised the edit. */
import * as Effect from "effect/Effect"
import type { ActionPart } from "../../../packages/tla/report/changed-expressions.ts"
import { assumptionsCheck, type Replacement } from "../../../packages/tla/report/check-digests.ts"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import type { SourceLocation } from "../../../packages/tla/src/index.ts"
import { counted } from "../../base/plural.ts"
import type { Outcome } from "./judge.ts"
import { isOrdinary, type Model } from "./manifest.ts"

export type Unevaluated = { readonly file: string; readonly line: number; readonly column: number; readonly text: string }

/** The key `edit` of `--json`. */
export type EditEffect = {
  readonly unevaluated: readonly Unevaluated[]
  /** The parts of actions that occur in no step, although the edit has changed them, or although they did before it. */
  readonly neverEnabled: readonly Unevaluated[]
  /** The actions and branches that a model took before the edit has removed them, with their former positions. */
  readonly removed: readonly Unevaluated[]
  /** The models that have fewer initial states than before, although their bounds are the same. */
  readonly narrowed: readonly { readonly model: string; readonly before: number; readonly after: number }[]
  /** The invariants and properties that models no longer check. `Deadlock` is the check for deadlocks. */
  readonly dropped: readonly { readonly property: string; readonly models: readonly string[] }[]
  /** The former conjuncts of the remaining checks, and of the assumptions, that the edit has removed, or whose meaning it has changed. */
  readonly lostClaims: readonly { readonly property: string; readonly text: string }[]
  /** The checked invariants and properties that are new, or use a changed definition. */
  readonly changedProperties: readonly string[]
  /** The properties of ordinary models that depend on new lines of their configuration, such as `IsLost <- Serving`. */
  readonly replaced: readonly { readonly model: string; readonly property: string; readonly lines: readonly string[] }[]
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

/**
 * The definitions and branches that a model took, and that are no part of its actions any more. A renamed or edited one is missing too, so
 * they only count if their number has fallen. `taken` are the parts that any model takes now.
 */
const removedParts = (before: readonly ActionPart[], after: readonly ActionPart[], taken: readonly ActionPart[]): readonly ActionPart[] => {
  const [old, current] = [new Set(before.map(({ definition }) => definition)), new Set(after.map(({ definition }) => definition))]
  // The definitions that only one version has form one group, because they may be the same under another name.
  const groupOf = ({ definition }: ActionPart): string => (old.has(definition) && current.has(definition) ? definition : "")
  const branchesLike = (part: ActionPart, parts: readonly ActionPart[]): number =>
    parts.filter((other) => other.isBranch && groupOf(other) === groupOf(part)).length
  const isKept = (part: ActionPart): boolean =>
    taken.some(({ text, definition }) => text === part.text && (definition === part.definition || !old.has(definition)))
  const definitions = (old.size > current.size ? [...old] : [])
    .filter((name) => !taken.some(({ definition }) => definition === name))
    .flatMap((name) => before.find(({ definition, isTaken }) => isTaken && definition === name) ?? [])
  const branches = before.filter(
    (part) => part.isBranch && part.isTaken && branchesLike(part, before) > branchesLike(part, after) && !isKept(part),
  )
  // The branches around a removed one have another text too.
  return [...definitions, ...branches.filter((part) => !branches.some((inner) => inner !== part && isIn(inner.at, part.at)))]
}

/** The use of a listed action would only repeat it. */
const shownParts = (parts: readonly ActionPart[]): readonly Unevaluated[] =>
  parts
    .filter(
      ({ text, definition }) => !parts.some((other) => other.definition !== definition && text.replace(/\(.*/, "") === other.definition),
    )
    .map(({ at, definition, text }) => shown(at, `${definition}: ${text}`))

/** `before` is undefined for a new model, whose SPECIFICATION replaces no other one. */
const addedReplacements = (now: readonly Replacement[], before: readonly Replacement[] | undefined): readonly Replacement[] => {
  if (before === undefined) return now.filter(({ text }) => !text.startsWith("SPECIFICATION "))
  const renamed = before.filter((old) => !now.some(({ text }) => text === old.text))
  return now.filter(({ text, digest }) => !before.some((old) => old.text === text) && !renamed.some((old) => old.digest === digest))
}

/**
 * Finds the parts of the edit that the models have missed. It also searches each model as it was before the edit, because only that shows
 * the actions and checks that the edit has disabled or removed. `searchFormer` returns undefined for a new model.
 */
export const examineEdit = Effect.fnUntraced(function* (
  outcomes: readonly Outcome[],
  workers: number,
  changesBounds: (model: Model) => boolean,
  searchFormer: (model: Model) => Effect.Effect<RunResult | undefined>,
): Effect.fn.Return<Omit<EditEffect, "next">> {
  const results = outcomes.map(({ result }) => result)
  const complete = outcomes.filter(({ result }) => result.verdict === "holds" && result.edit !== undefined)
  const compare = ({ model, result }: Outcome) =>
    Effect.map(searchFormer(model), (former) => ({
      name: model.model,
      isOrdinary: isOrdinary(model),
      hasSameBounds: !changesBounds(model),
      now: result.edit!,
      before: former?.edit,
      isSame: former?.verdict === "holds" ? former.edit?.graph === result.edit?.graph : null,
    }))
  const pairs = yield* Effect.forEach(complete, compare, { concurrency: workers })
  const changedModel = pairs.find(({ isSame }) => isSame === false)?.name ?? null

  // The liveness check evaluates a fairness condition only as far as needed, so an unchanged one in a changed line is no gap.
  const keptFairness = pairs.flatMap(({ now, before }) =>
    now.fairness.filter(({ at, operands }) => before?.fairness.some((old) => old.at.file === at.file && old.operands === operands)),
  )
  const expressions = results.flatMap(({ edit }) => edit?.expressions ?? [])
  const unevaluated = outermost(missedByAll(expressions, ({ isEvaluated }) => isEvaluated)).filter(
    (one) => !keptFairness.some(({ at }) => isIn(one.at, at) && !isIn(at, one.at)),
  )

  const taken = partsIn(results).filter(({ isTaken }) => isTaken)
  const untaken = missedByAll(partsIn(results), ({ isTaken }) => isTaken)
  const formerParts = pairs.flatMap(({ before }) => before?.actionParts ?? [])
  const takenNames = new Set(taken.map(nameOf))
  const missingNames = (wasTaken: boolean): ReadonlySet<string> =>
    new Set(formerParts.filter((part) => part.isTaken === wasTaken && !takenNames.has(nameOf(part))).map(nameOf))
  const [lost, idleBefore] = [missingNames(true), missingNames(false)]
  // A changed line can also contain an old part that the bounds have never enabled. A shortened text cannot show that.
  const isNew = (part: ActionPart): boolean => part.isChanged && (part.text.endsWith("…") || !idleBefore.has(nameOf(part)))
  const disabled = outermost(untaken.filter((part) => isNew(part) || lost.has(nameOf(part))))
  const removed = pairs.flatMap(({ now, before, isSame }) =>
    isSame === true ? [] : removedParts(before?.actionParts ?? [], now.actionParts, taken),
  )
  const narrowed = pairs.flatMap(({ name, now, before, hasSameBounds }) =>
    hasSameBounds && before !== undefined && now.initialStates < before.initialStates
      ? { model: name, before: before.initialStates, after: now.initialStates }
      : [],
  )
  // A renamed check keeps its digest.
  const dropped = pairs.flatMap(({ name, now, before }) =>
    Object.entries(before?.checks ?? {})
      .filter(([property, digest]) => !(property in now.checks) && !Object.values(now.checks).includes(digest))
      .map(([property]) => ({ property, name })),
  )
  const lostClaims = pairs.flatMap(({ now, before }) =>
    (before?.claims ?? []).filter(
      ({ check, digest }) => (check in now.checks || check === assumptionsCheck) && !now.claims.some((claim) => claim.digest === digest),
    ),
  )
  const changedProperties = pairs.flatMap(({ now, before }) =>
    Object.keys(now.checks).filter((name) => now.checks[name] !== before?.checks[name]),
  )
  const replaced = pairs.flatMap(({ name, now, before, ...model }) => {
    const added = model.isOrdinary ? addedReplacements(now.replacements, before?.replacements) : []
    return Array.from(new Set(added.flatMap(({ checks }) => checks)), (property) => ({
      model: name,
      property,
      lines: added.filter(({ checks }) => checks.includes(property)).map(({ text }) => text),
    }))
  })
  return {
    unevaluated: unevaluated.map(({ at, text }) => shown(at, text)),
    neverEnabled: shownParts(disabled),
    removed: shownParts(outermost(removed)),
    narrowed,
    dropped: Array.from(new Set(dropped.map(({ property }) => property)), (property) => ({
      property,
      models: dropped.filter((one) => one.property === property).map(({ name }) => name),
    })),
    lostClaims: [...new Map(lostClaims.map(({ check, text }) => [`${check} ${text}`, { property: check, text }])).values()],
    changedProperties: [...new Set(changedProperties)],
    replaced,
    sameGraphs: changedModel !== null ? false : pairs.length > 0 && pairs.every(({ isSame }) => isSame === true) ? true : null,
    changedModel,
  }
})

const listed = (title: string, all: readonly Unevaluated[]): readonly string[] =>
  all.length === 0 ? [] : [[title, ...all.map(({ file, line, column, text }) => `  ${file}:${line}:${column}  ${text}`)].join("\n")]

/** The reasons why the models say nothing about a part of the edit. */
export const effectGaps = ({ unevaluated, neverEnabled, removed, narrowed, dropped, lostClaims }: EditEffect): readonly string[] => [
  ...dropped.map(({ property, models }) => `Dropped: ${property} is no longer checked in ${models.join(", ")}.`),
  ...lostClaims.map(
    ({ property, text }) => `Possibly weakened: ${property} has lost this conjunct, or a definition in it has changed: ${text}`,
  ),
  ...narrowed.map(({ model, before, after }) => `Removed: ${model} has ${counted(after, "initial state")} instead of ${before}.`),
  ...listed("Removed: the models took these actions before the edit. The positions are the former ones:", removed),
  ...listed("Never enabled: no checked model takes a step with these actions, which the edit has changed or disabled:", neverEnabled),
  ...listed(`Not exercised: no checked model evaluated ${counted(unevaluated.length, "changed expression")}:`, unevaluated),
]

/** A mutant only shows that a replaced property can still fail if its configuration has the same lines. */
export const replacementGaps = ({ replaced }: EditEffect, outcomes: readonly Outcome[]): readonly string[] =>
  replaced
    .filter(
      ({ property, lines }) =>
        !outcomes.some(
          ({ result }) =>
            result.property === property && lines.every((line) => result.edit?.replacements.some(({ text }) => text === line)),
        ),
    )
    .map(
      ({ model, property, lines }) =>
        `Replaced: ${lines.join(", ")} changes ${property} in ${model}, and no mutant with this replacement violates ${property}.`,
    )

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

/** Narrows the selected models by `--changed` and `--more`. */
import * as Option from "effect/Option"
import type { Job } from "../engines/engine.ts"
import { type Budget, budgetReader, namesOf, raisedAmong, raisedJob } from "./budgets.ts"
import { changesSince, concernedAmong } from "./changes.ts"
import { type Edit, editSince } from "./edit.ts"
import type { Input } from "./flags.ts"
import { isOrdinary, type Model, withoutDescription } from "./manifest.ts"
import { inOrder } from "./selection.ts"

type Scope = {
  /** The models to check, in the order of the manifest, and in the order of their start. */
  readonly chosen: readonly Model[]
  readonly order: readonly Model[]
  /** The models with changed code that were left out, although they must violate a property. They need not be selected. */
  readonly skipped: readonly Model[]
  /** Notes about everything that stays unchecked. */
  readonly notes: readonly string[]
  readonly edit: Edit | undefined
  /** Applies `--more` to a job. */
  readonly raise: (job: Job) => Job
  /** Lists the budgets of the chosen models. */
  readonly budgetNames: () => Promise<readonly string[]>
}

/** @throws Error if no model remains, if a named model lacks a budget, or if a file is invalid */
export const scopeOf = async (
  { changed, since, more, update, model: names }: Input,
  selected: readonly Model[],
  all: readonly Model[],
  specDirectory: string,
  library: readonly string[],
): Promise<Scope> => {
  if (more.length > 0 && update) throw new Error("--more and --update exclude each other, because the manifest is for the usual budgets")
  const isNamed = names.length > 0
  const commit = Option.getOrElse(since, () => (changed ? "HEAD" : null))
  const changes = commit === null ? null : changesSince(commit, all, specDirectory, library)
  const usual = changes === null ? { chosen: inOrder(selected), notes: [] } : concernedAmong(selected, changes, update || isNamed)
  const budgetsOf = budgetReader(specDirectory, library)
  // With higher budgets, a mutant can violate another property than the expected one.
  const { raised, notes } =
    more.length === 0
      ? { raised: new Map(usual.chosen.map((model) => [model, model])), notes: [] }
      : await raisedAmong(isNamed ? usual.chosen : usual.chosen.filter(isOrdinary), more, budgetsOf, isNamed)
  const edit = commit === null || changes === null ? undefined : editSince(commit, specDirectory, library, changes, [...raised.keys()])
  const checked = new Map(Array.from(raised, ([model, copy]) => [model, edit?.changesBounds(model) ? withoutDescription(copy) : copy]))
  const chosen = selected.flatMap((model) => checked.get(model) ?? [])
  const readBudgets = async (): Promise<ReadonlyMap<Model, readonly Budget[]>> => {
    const budgets = new Map<Model, readonly Budget[]>()
    for (const model of chosen) budgets.set(model, await budgetsOf(model))
    return budgets
  }
  const budgets = more.length === 0 ? undefined : await readBudgets()
  return {
    chosen,
    skipped: changes?.concerned.filter((model) => model.expected.property !== null && !raised.has(model) && edit?.changesCode(model)) ?? [],
    order: [...checked.values()],
    notes: [...usual.notes, ...notes],
    edit,
    raise: (job) => (budgets === undefined ? job : raisedJob(job, budgets.get(job.model) ?? [], more)),
    budgetNames: async () => namesOf([...(await readBudgets()).values()].flat()),
  }
}

/**
 * The skipped models that show that the checks can still fail. An edit can weaken a property without touching it, as through a ghost
 * variable or a fairness condition, so all quick ones run. A deep one takes minutes, so it only stands in for a changed property.
 */
export const refutingModels = (changedProperties: readonly string[], { chosen, skipped }: Scope, deep: boolean): readonly Model[] => {
  const usual = skipped.filter(({ profile }) => deep || profile === "quick")
  const refuted = new Set([...chosen, ...usual].map(({ expected }) => expected.property))
  const open = changedProperties.filter((property) => !refuted.has(property))
  return [...usual, ...skipped.filter(({ expected }) => open.some((property) => property === expected.property))]
}

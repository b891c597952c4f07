/** Finds the actions that no checked model takes. The properties hold for such an action even if it is wrong. */
import { existsSync } from "node:fs"
import { basename, join } from "node:path"
import * as Effect from "effect/Effect"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { type ActionUse, mergedUses } from "../../../packages/tla/report/action-uses.ts"
import type { Job } from "../engines/engine.ts"
import { modulesOf } from "../spec/dependencies.ts"
import type { Outcome } from "./judge.ts"
import { isOrdinary, type Model } from "./manifest.ts"

/** Searches a model again, and records the parts of its actions. */
type Search = (model: Model) => Effect.Effect<RunResult>

/**
 * Most models disable some actions on purpose. So an action is a gap only if all quick models that use its module were checked, and
 * otherwise a note. `all` are the models of the manifest.
 */
export const idleActions = Effect.fnUntraced(function* (
  outcomes: readonly Outcome[],
  all: readonly Model[],
  { specDirectory, library }: Pick<Job, "specDirectory" | "library">,
  search: Search,
): Effect.fn.Return<{ readonly gaps: readonly string[]; readonly notes: readonly string[] }> {
  const complete = outcomes.filter(({ model, result }) => isOrdinary(model) && result.verdict === "holds" && result.actions !== undefined)
  const idle = mergedUses(complete.flatMap(({ result }) => result.actions ?? [])).filter(({ isTaken }) => !isTaken)
  if (idle.length === 0) return { gaps: [], notes: [] }
  const isChecked = (one: Model): boolean => complete.some(({ model }) => model.module === one.module && model.model === one.model)
  const ordinary = all.filter((model) => isOrdinary(model) && (model.profile === "quick" || isChecked(model)))
  const folders = library.map((folder) => join(specDirectory, folder))
  const roots = [...new Set(ordinary.map(({ spec }) => spec))].filter((spec) => existsSync(join(specDirectory, spec)))
  const modules = new Map(roots.map((spec) => [spec, modulesOf(join(specDirectory, spec), folders)]))
  const uses = ({ spec }: Model, { at }: ActionUse): boolean => modules.get(spec)?.has(basename(at.file, ".tla")) === true
  const open = idle.filter((action) => ordinary.some((model) => uses(model, action) && !isChecked(model)))
  let missed = idle.filter((action) => !open.includes(action))
  // The counts give each step only one name, so they miss an action that another one contains.
  for (const { model } of complete.toSorted((a, b) => a.result.distinct - b.result.distinct)) {
    if (!missed.some((action) => uses(model, action))) continue
    const taken = (yield* search(model)).edit?.actionParts.filter(({ isTaken }) => isTaken) ?? []
    missed = missed.filter(({ name, at }) => !taken.some((part) => part.definition === name && part.at.file === at.file))
  }
  return {
    gaps: missed.map(({ name, at }) => `Never enabled: no model takes the action ${name}, ${at.file}:${at.line}.`),
    notes: open.length === 0 ? [] : [`Never enabled within the checked bounds: ${[...new Set(open.map(({ name }) => name))].join(", ")}.`],
  }
})

/** Checks that the vacuity plan has every action of the specification, and that models take those without a witness. */
import type { Transition } from "../../packages/tla/src/index.ts"
import type { Model } from "../../src/cli/check-model/manifest.ts"
import type { Plan } from "./plan.ts"
import { type ModelFiles, moduleOf, type Specs, type Trial } from "./trial.ts"

const qualified = (model: ModelFiles, action: string): string => `${action} of module ${moduleOf(model, action)}`

/** Describes the actions that have no entry in the plan. The first model of each root module shows its actions. */
export const missingActions = async (specs: Specs, plan: Plan, models: readonly Model[]): Promise<readonly string[]> => {
  const known = new Set([
    ...plan.reach.flatMap((entry) => (entry.kind === "action" ? [qualified(entry, entry.what)] : [])),
    ...plan.taken.flatMap((entry) => entry.actions.map((action) => qualified(entry, action))),
  ])
  // A model with the diameter 1 has only initial states.
  const withSteps = models.filter(({ mutant, expected }) => mutant === null && expected.diameter !== 1)
  const missing = new Set<string>()
  for (const model of withSteps.filter((one) => one === withSteps.find(({ spec }) => spec === one.spec)))
    for (const action of (await specs.of(model)).actions) if (!known.has(qualified(model, action))) missing.add(qualified(model, action))
  return Array.from(missing, (action) => `no entry for the action ${action}`)
}

/** Searches a model until it has taken all actions of the entry. */
export const tryTaken = async (specs: Specs, entry: Plan["taken"][number]): Promise<Trial> => {
  const open = new Set(entry.actions)
  const signal = { aborted: false }
  const onTransition = ({ action }: Transition): void => {
    open.delete(action().replace(/\(.*/s, ""))
    signal.aborted = open.size === 0
  }
  const { outcome } = (await specs.with(entry, { invariants: [], properties: [] })).check({ signal, onTransition })
  const problem = outcome._tag === "Failed" ? outcome.error.message : open.size > 0 ? `never takes ${[...open].join(", ")}` : null
  const module = moduleOf(entry, entry.actions[0])
  return { kind: "actions", name: entry.actions.join(", "), module, config: entry.config, shown: "", also: [], problem }
}

/** Checks the entries of the vacuity plan. States and steps are evaluated directly; actions and antecedents need a search. */
import {
  type Config,
  loadFiles,
  type Oracle,
  parseConfig,
  type PlainState,
  type ReplacementChecks,
  type Spec,
  TlaError,
} from "../../packages/tla/src/index.ts"
import type { Plan } from "./plan.ts"
import type { Model } from "../../src/cli/check-model/manifest.ts"
import { modulesOf } from "../../src/cli/spec/dependencies.ts"
import { inputOf } from "../../src/cli/spec/load.ts"

/** The result of one entry. */
export type Trial = {
  readonly kind: "invariant" | "step" | "action" | "actions" | "antecedent"
  readonly name: string
  readonly module: string
  readonly config: string
  /** A description of the violating state or step, or the length of the shortest run that reaches the action or antecedent. */
  readonly shown: string
  /** Other properties of the model that the same state or step violates. */
  readonly also: readonly string[]
  /** Null if the entry has the expected result. */
  readonly problem: string | null
}

export type ModelFiles = { readonly spec: string; readonly config: string }

const modelKey = ({ spec, config }: ModelFiles): string => `${spec} ${config}`

/** The module that defines an action or a property of a model. Several modules use the same names, such as Crash. */
export const moduleOf = (model: ModelFiles, name: string): string => {
  const { module, searchPath } = inputOf(model)
  const definition = new RegExp(`^${name}(?:\\(.*\\))? +==`, "m")
  return [...modulesOf(module, searchPath)].find(([, text]) => definition.test(text))?.[0] ?? model.spec
}

/** The models of the specification, each loaded once. */
export class Specs {
  readonly #loaded = new Map<string, Promise<Spec>>()

  /** The specification with the properties of its configuration. */
  of(model: ModelFiles): Promise<Spec> {
    const key = modelKey(model)
    const known = this.#loaded.get(key)
    if (known !== undefined) return known
    const loading = loadFiles(inputOf(model))
    this.#loaded.set(key, loading)
    return loading
  }

  config(model: ModelFiles): Config {
    return parseConfig({ file: model.config, text: inputOf(model).configText })
  }

  /** The specification with other properties than those of its configuration. */
  with(model: ModelFiles, checks: ReplacementChecks): Promise<Spec> {
    return loadFiles({ ...inputOf(model), checks })
  }
}

/** True for invariants about the types of variables, such as TypeOK. */
const isTypeInvariant = (name: string): boolean => name.endsWith("OK")

/** Checks that a state violates the invariant. Except for type invariants, the state must also have the right types. */
export const tryInvariant = async (specs: Specs, entry: Plan["invariants"][number]): Promise<Trial> => {
  const { oracle, config } = await specs.of(entry)
  const base = { kind: "invariant", name: entry.invariant, module: entry.module, config: entry.config, shown: entry.why } as const
  return guarded(base, () => {
    const state = oracle.state(entry.state as PlainState)
    const also = config.invariants.map(({ name }) => name).filter((name) => name !== entry.invariant && !holds(oracle, name, state))
    const value = oracle.evaluate(entry.invariant, state)
    const malformed = isTypeInvariant(entry.invariant) ? [] : also.filter(isTypeInvariant)
    const problem =
      value === true
        ? "the state satisfies the invariant"
        : value !== false
          ? "the value of the invariant in the state is not a boolean"
          : malformed.length > 0
            ? `the state is malformed: it violates ${malformed.join(", ")}`
            : null
    return { ...base, also, problem }
  })
}

/**
 * True if the state does not violate the invariant. An evaluation error, which a malformed state can cause, does not count as a violation.
 */
const holds = (oracle: Oracle, name: string, state: Parameters<Oracle["evaluate"]>[1]): boolean => {
  try {
    return oracle.evaluate(name, state) === true
  } catch (error) {
    if (error instanceof TlaError && error.kind === "evaluation") return true
    throw error
  }
}

/** Checks that a step violates the property. */
export const tryStep = async (specs: Specs, entry: Plan["steps"][number]): Promise<Trial> => {
  const { oracle } = await specs.of(entry)
  const base = { kind: "step", name: entry.property, module: entry.module, config: entry.config, shown: entry.why } as const
  return guarded(base, () => {
    const violated = oracle.violatedSteps(oracle.state(entry.state as PlainState), oracle.state(entry.next as PlainState))
    const problem = violated.includes(entry.property) ? null : "the step satisfies the property"
    return { ...base, also: violated.filter((name) => name !== entry.property), problem }
  })
}

/** The result of a search that checks all witnesses of a model. A witness claims that an action or antecedent is never reached. */
type Reached = {
  /** For each violated witness, the number of states in the shortest run that violates it. */
  readonly states: ReadonlyMap<string, number>
  /** The error that ended the search, if there was one. */
  readonly error: string | null
}

const searchFor = async (specs: Specs, entries: Plan["reach"], model: ModelFiles): Promise<Reached> => {
  const witnesses = (as: Plan["reach"][number]["as"]): readonly string[] => [
    ...new Set(entries.filter((entry) => entry.as === as && modelKey(entry) === modelKey(model)).map(({ witness }) => witness)),
  ]
  const states = new Map<string, number>()
  const spec = await specs.with(model, { invariants: witnesses("invariant"), properties: witnesses("property") })
  const { outcome } = spec.check({ onViolated: (name, length) => void states.set(name, length) })
  return { states, error: outcome._tag === "Failed" ? outcome.error.message : null }
}

/** Checks that actions and antecedents are reached after the expected number of states. Each model is searched once for all its entries. */
export const reachTrials = (specs: Specs, entries: Plan["reach"]): ((entry: Plan["reach"][number]) => Promise<Trial>) => {
  const searches = new Map<string, Promise<Reached>>()
  return async (entry) => {
    const key = modelKey(entry)
    const search = searches.get(key) ?? searchFor(specs, entries, entry)
    searches.set(key, search)
    const { states, error } = await search
    const base = { kind: entry.kind, name: entry.what, module: entry.module, config: entry.config, shown: "", also: [] } as const
    const length = states.get(entry.witness)
    if (length === undefined) return { ...base, problem: error ?? "never reached" }
    const problem = length === entry.states ? null : `reached after ${length} states, expected ${entry.states}`
    return { ...base, shown: `${length} ${length === 1 ? "state" : "states"}`, problem }
  }
}

const guarded = (base: Omit<Trial, "also" | "problem">, run: () => Trial): Trial => {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof TlaError)) throw error
    return { ...base, also: [], problem: error.message }
  }
}

/** A property that needs no entry in the plan, because the model of a mutant violates it. */
export type Refutation = { readonly module: string; readonly property: string; readonly mutant: string; readonly model: string }

/** Finds the first such model for each property. `npm run check:model` checks their verdicts, but skips the deep ones. */
export const refutationsIn = (models: readonly Model[]): readonly Refutation[] => {
  const first = new Map<string, Refutation>()
  for (const entry of models) {
    const { model, mutant, profile } = entry
    const { property } = entry.expected
    if (mutant === null || property === null || profile === "deep") continue
    const module = moduleOf(entry, property)
    const key = `${module} ${property}`
    if (!first.has(key)) first.set(key, { module, property, mutant, model })
  }
  return [...first.values()].toSorted((one, other) => one.module.localeCompare(other.module, "en"))
}

/** The number of steps of an action in a complete search of a model. */
export type ActionCount = { readonly action: string; readonly config: string; readonly times: number }

/** Describes the checked invariants and step properties that have no entry in the plan, and that no model is expected to violate. */
export const missingEntries = async (specs: Specs, plan: Plan, models: readonly Model[]): Promise<readonly string[]> => {
  const known = new Set([
    ...plan.invariants.map(({ invariant }) => invariant),
    ...plan.steps.map(({ property }) => property),
    // A model that is expected to violate a property also shows that the property can be violated.
    ...models.flatMap(({ expected }) => (expected.property === null ? [] : [expected.property])),
  ])
  const missing = new Set<string>()
  const examined = new Set<string>()
  for (const model of models) {
    const { invariants, properties } = specs.config(model)
    for (const { name } of invariants)
      if (!known.has(name)) missing.add(`no mutant and no state violates the invariant ${name} (${model.config})`)
    // The configuration does not show which properties are step properties, so the module must be loaded. Models with the same module and
    // properties are examined only once.
    const key = [model.spec, ...properties.map(({ name }) => name)].join(" ")
    if (examined.has(key) || properties.every(({ name }) => known.has(name))) continue
    examined.add(key)
    for (const name of (await specs.of(model)).stepProperties)
      if (!known.has(name)) missing.add(`no mutant and no step violates the step property ${name} (${model.config})`)
  }
  return [...missing]
}

/** Runs a complete search of each model that the plan lists for an action, and counts the steps of each action. */
export const countActions = async (specs: Specs, plan: Plan): Promise<readonly ActionCount[]> => {
  const models = new Map<string, ModelFiles>()
  for (const entry of plan.reach) if (entry.kind === "action") models.set(entry.config, entry)
  const counts: ActionCount[] = []
  for (const model of models.values()) {
    const { actions } = (await specs.with(model, { invariants: [], properties: [] })).check()
    for (const [action, times] of actions) counts.push({ action, config: model.config, times })
  }
  return counts
}

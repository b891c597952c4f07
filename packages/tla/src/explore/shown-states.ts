// Prepares the states of a counterexample for display: their variables, or the ALIAS of the configuration.
import { recordOf } from "../library/records.ts"
import { definitionNamed } from "../model/binding.ts"
import type { Model } from "../model/model.ts"
import type { ActionFacts } from "../model/run-facts.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import { forced, toText } from "../value/runtime.ts"
import { FunctionLike, type Value } from "../value/value.ts"
import type { ValueView } from "./result.ts"
import type { Behavior } from "./trace.ts"

/** The states for display, and as records: the variables, or the fields of the ALIAS in the order of its text. */
export const shownStates = (
  model: Model,
  { states, loopsTo, steps }: Pick<Behavior, "states" | "loopsTo"> & { readonly steps: readonly (ActionFacts | null)[] },
  withAlias: boolean,
): { readonly views: readonly ReadonlyMap<string, ValueView>[]; readonly records: readonly Value[] } => {
  const { program, roles, context } = model
  const alias = !withAlias || roles.alias === null ? undefined : program.evaluate.get(roles.alias)
  if (alias === undefined)
    return {
      views: states.map((state) => new Map(model.variables.map((name, i) => [name, viewOf(state[i] ?? false)]))),
      records: states.map((state) => recordOfState(model, state)),
    }
  const fields = fieldsOf(model)
  const { run, level } = context
  try {
    const records = states.map((state, i) => {
      const next = i + 1 < states.length ? i + 1 : (loopsTo ?? i)
      program.load(state)
      program.loadNext(states[next] ?? state)
      context.level = i + 1
      context.nextLevel = next + 1
      if (run !== null) context.run = { ...run, action: (ofNext) => steps[ofNext ? next : i] ?? initialAction(model) }
      return forced(alias())
    })
    const views = records.map((record) => {
      const shown = record.domain.keys.map((key, k) => [toText(key).replaceAll('"', ""), viewOf(record.values[k] ?? false)] as const)
      return new Map(shown.toSorted(([a], [b]) => fields.indexOf(a) - fields.indexOf(b)))
    })
    return { views, records }
  } finally {
    Object.assign(context, { run, level, nextLevel: null })
  }
}

/** A state as a record with the variables. */
export const recordOfState = (model: Model, state: readonly Value[]): Value =>
  recordOf(model.valueTable, Object.fromEntries(model.variables.map((name, i) => [name, state[i] ?? false])))

/** The fields of the ALIAS in the order of its text. Empty if its definition is not a record constructor. */
const fieldsOf = ({ spec, config }: Model): readonly string[] => {
  const symbol = config.alias === null ? null : definitionNamed(spec, config.alias)
  let expr = symbol?.body == null ? null : withoutParentheses(symbol.body.expr)
  while (expr?.kind === "let") expr = withoutParentheses(expr.body)
  return expr?.kind === "record" ? expr.fields.map(({ name }) => name) : []
}

/** The initial predicate. */
const initialAction = ({ program }: Model): ActionFacts | null => {
  const initial = program.subactions.find(({ isInitial, isTaken }) => isInitial && isTaken)
  return initial === undefined ? null : { name: initial.name, at: initial.at, parameters: [] }
}

const viewOf = (value: Value): ValueView => {
  const text = toText(value)
  if (!(value instanceof FunctionLike)) return { text }
  const { domain, values } = value.force()
  return { text, entries: domain.keys.map((key, i) => [toText(key), toText(values[i] ?? false)]) }
}

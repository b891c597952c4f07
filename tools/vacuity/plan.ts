/**
 * Reads `spec/vacuity.json`. It has a violating state or step for each property that no mutant's model violates, and for each action and
 * antecedent a model that must reach it. An antecedent is the condition of a property, such as P in P => Q. A property proves nothing if no
 * state can violate it, or if its antecedent is never true.
 */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"

/** The model in which an entry is checked. `spec` and `config` are paths relative to `spec/vacuity.json`. */
const model = { module: Schema.NonEmptyString, spec: Schema.NonEmptyString, config: Schema.NonEmptyString }

const State = Schema.Record(Schema.String, Schema.Unknown)

const PlanSchema = Schema.Struct({
  invariants: Schema.Array(Schema.Struct({ invariant: Schema.NonEmptyString, ...model, why: Schema.NonEmptyString, state: State })),
  steps: Schema.Array(Schema.Struct({ property: Schema.NonEmptyString, ...model, why: Schema.NonEmptyString, state: State, next: State })),
  reach: Schema.Array(
    Schema.Struct({
      kind: Schema.Literals(["action", "antecedent"]),
      what: Schema.NonEmptyString,
      /** A definition that claims that the action or antecedent is never reached. It must be violated. */
      witness: Schema.NonEmptyString,
      as: Schema.Literals(["invariant", "property"]),
      ...model,
      /** The number of states in the shortest run that reaches the action or antecedent. */
      states: Schema.Natural,
    }),
  ),
  /** Actions without a witness, and a model that must take them. */
  taken: Schema.Array(Schema.Struct({ spec: model.spec, config: model.config, actions: Schema.NonEmptyArray(Schema.NonEmptyString) })),
})

export type Plan = typeof PlanSchema.Type

const decode = Schema.decodeUnknownResult(PlanSchema)

/**
 * Parses the text of a plan. `file` is its name in error messages.
 *
 * @throws Error with all wrong entries
 */
export const parsePlan = (file: string, text: string): Plan => {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    throw new Error(`${file}: not JSON: ${error instanceof Error ? error.message : String(error)}`, { cause: error })
  }
  const decoded = decode(json, { errors: "all", onExcessProperty: "error" })
  if (Result.isFailure(decoded)) throw new Error(`${file}: ${decoded.failure.message}`)
  return decoded.success
}

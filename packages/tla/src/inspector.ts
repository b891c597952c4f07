// Evaluates invariants and step properties one by one, and reports the variables that each evaluation reads.
import { TlaError } from "./error.ts"
import type { Program } from "./compile/program.ts"
import type { Model } from "./model/model.ts"
import type { Inspection } from "./model/inspections.ts"
import { type Decoded, fromFrozen, type PlainData, PlainDataError } from "./value/plain.ts"
import type { Value } from "./value/value.ts"

export type { Inspection } from "./model/inspections.ts"

/**
 * A variable that was read. `variable` is its index in `Inspector.variables`. `isNext` is false for the first state of a step. It is true
 * for the second state, and for a state that is checked alone.
 */
export type Read = { readonly variable: number; readonly isNext: boolean }

/** The result of one evaluation, and the variables in the order of their first read. */
export type Finding = { readonly holds: boolean; readonly reads: readonly Read[] }

/** Returns the value of a variable in one state. `variable` is the index of the variable in `Inspector.variables`. */
export type Fetch = (variable: number) => PlainData

/**
 * Evaluates invariants and step properties in states whose variables are fetched on demand. Evaluation is deterministic: the first
 * variable that a check reads is always the same, and the values read so far determine the next variable. Callers can therefore
 * cache findings by the values that were read.
 */
export class Inspector {
  readonly #model: Model
  readonly #program: Program
  readonly inspections: readonly Inspection[]
  readonly #decoded: Decoded = new WeakMap()
  /** The last frozen data of each variable, because successive checks mostly read the same state. */
  readonly #last: { readonly data: PlainData; readonly value: Value }[] = []

  constructor(model: Model) {
    this.#model = model
    const { program, inspections } = model.compileInspections()
    this.#program = program
    this.inspections = inspections
  }

  get variables(): readonly string[] {
    return this.#model.variables
  }

  /**
   * Evaluates one check in a state, or in a step from one state to another.
   *
   * @throws TlaError if the evaluation fails or a variable's value is invalid
   */
  inspect({ key, kind }: Inspection, to: Fetch, from?: Fetch): Finding {
    const evaluate = this.#program.evaluate.get(key)
    if (evaluate === undefined) throw new TlaError("evaluation", "this check belongs to another specification", null)
    if (kind === "step" && from === undefined)
      throw new TlaError("evaluation", "a step property needs two states, but only one is given", null)
    const reads: Read[] = []
    this.#program.supply((isNext, variable) => {
      reads.push({ variable, isNext })
      const fetch = isNext || from === undefined ? to : from
      return this.#value(variable, fetch(variable))
    })
    try {
      return { holds: evaluate() === true, reads }
    } catch (error) {
      throw this.#program.explain(error)
    }
  }

  #value(variable: number, data: PlainData): Value {
    const last = this.#last[variable]
    if (last?.data === data) return last.value
    try {
      const value = fromFrozen(data, this.#model.valueTable, this.#decoded)
      if (Object.isFrozen(data)) this.#last[variable] = { data, value }
      return value
    } catch (error) {
      if (!(error instanceof PlainDataError)) throw error
      throw new TlaError("evaluation", `${this.variables[variable] ?? ""}${error.path.slice(1)}: ${error.detail}`, null)
    }
  }
}

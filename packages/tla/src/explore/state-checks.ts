// The checks that a search makes in each state and step, and the violations after which it has continued.
import { Model } from "../model/model.ts"
import { checkFor, holds, isKnown, violationOf } from "./checks.ts"
import type { Check } from "./checks.ts"
import type { CheckOptions, CheckOutcome } from "./result.ts"
import type { TraceEnd } from "./trace.ts"

/** A violation, and the end of its counterexample. */
export type Violation = TraceEnd & { readonly outcome: CheckOutcome }

/** The place of a search: the state that it expands, the action, and the level. */
export type Place = { readonly last: number; readonly subaction: number; readonly depth: number }

type Options = {
  readonly onViolated: CheckOptions["onViolated"]
  /** The numbers of the values in the current and in the next state. */
  readonly current: Int32Array
  readonly next: Int32Array
  readonly place: () => Place
}

/** The checks of one search. */
export class StateChecks {
  readonly #model: Model
  readonly #options: Options
  readonly invariants: readonly Check[]
  readonly properties: readonly Check[]
  readonly initially: readonly Check[]
  readonly constraints: readonly Check[]
  readonly actionConstraints: readonly Check[]
  readonly steps: readonly Check[]
  /** The violations after which the search has continued. */
  readonly reported = new Map<Check, Violation>()

  constructor(model: Model, options: Options) {
    this.#model = model
    this.#options = options
    const { roles } = model
    const checksFor = (keys: readonly string[]): readonly Check[] => keys.map((key) => checkFor(model, key))
    this.invariants = checksFor(roles.invariants)
    this.properties = checksFor(roles.always)
    this.initially = checksFor(roles.initially)
    this.constraints = checksFor(roles.constraints)
    this.actionConstraints = checksFor(roles.actionConstraints)
    this.steps = checksFor(roles.steps)
  }

  /** True if all these checks hold. */
  holdAll(checks: readonly Check[]): boolean {
    for (const check of checks) if (!this.#holds(check)) return false
    return true
  }

  /** The first violated check after which the search must end; null if there is none. */
  firstViolated(checks: readonly Check[]): Check | null {
    for (const check of checks) if (!this.reported.has(check) && !this.#holds(check) && !this.#reportAndContinue(check)) return check
    return null
  }

  /** Passes a violation to `onViolated`. Without `onViolated`, returns false: the first violation ends the search. */
  #reportAndContinue(check: Check): boolean {
    const { onViolated, place } = this.#options
    if (onViolated === undefined) return false
    const { last, subaction, depth } = place()
    const successor = this.#model.withoutLazyValues(this.#model.program.next())
    this.reported.set(check, { outcome: violationOf(this.#model, check), last, successor, subaction })
    onViolated(Model.nameOf(check.name), depth + 1)
    return true
  }

  #holds(check: Check): boolean {
    return isKnown(check, this.#options.current, this.#options.next) || holds(this.#model, check)
  }
}

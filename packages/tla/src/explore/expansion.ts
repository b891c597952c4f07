// Generates the initial states, and the successors of single states. Stores the new ones, and checks states and steps.
import { TlaError } from "../error.ts"
import type { Model } from "../model/model.ts"
import type { Steps } from "../parallel/thread-search.ts"
import type { StateSet } from "../store/state-set.ts"
import type { Value } from "../value/value.ts"
import { ActionCounts } from "./action-counts.ts"
import { violationOf, type Check } from "./checks.ts"
import type { CheckOptions, CheckOutcome } from "./result.ts"
import { StateChecks, type Violation } from "./state-checks.ts"
import { stateKeysOf, type StateKeys } from "./state-keys.ts"
import { notStorable } from "./storage-error.ts"
import { stateText, transitionOf, valuesText } from "./trace.ts"

type Options = Pick<CheckOptions, "onTransition" | "onViolated"> & {
  /** Called before each initial state. */
  readonly onInitial: () => void
}

/** The states of one search, and the code that adds to them. */
export class Expansion {
  readonly #model: Model
  readonly #options: Options
  readonly checks: StateChecks
  readonly counts: ActionCounts
  readonly #current: Int32Array
  readonly #row: Int32Array
  readonly #values: Value[]
  readonly keys: StateKeys
  /** Must be set before the first state is generated. */
  states!: StateSet
  /** Receives the steps, for the liveness check. Null if there is none. */
  steps: Steps | null = null
  /** True while the states are in shared memory, and other threads can improve the steps to them. */
  isShared = false
  /** The level of the state that is expanded; 0 for the initial states. */
  depth = 0
  /** The number of levels that have states. */
  levels = 0
  /** The state that is expanded. */
  expanding = -1
  violation: Violation | null = null
  #emitted = 0
  #subaction = -1
  /** The number of generated states when the newest state was stored. */
  #newest = 0
  /** The current stage. It decides which state is shown with an evaluation error. */
  #stage: "generating" | "storing" | "examining" = "generating"
  /** The generated state that was examined when an evaluation failed. */
  failedState: readonly Value[] | null = null

  constructor(model: Model, options: Options) {
    this.#model = model
    this.#options = options
    const width = model.variables.length
    this.keys = stateKeysOf(model)
    this.counts = new ActionCounts(model.program)
    this.#current = new Int32Array(width)
    this.#row = new Int32Array(width)
    this.#values = Array.from({ length: width }, () => false)
    this.checks = new StateChecks(model, {
      onViolated: options.onViolated,
      current: this.#current,
      next: this.#row,
      place: () => ({ last: this.expanding, subaction: this.#subaction, depth: this.depth }),
    })
  }

  /** Generates the initial states. Null if there is no violation. */
  generateInitial(): CheckOutcome | null {
    const { program, valueTable, context } = this.#model
    program.setEmit((subaction) => this.#initial(subaction))
    // Initial states have no state before them.
    this.#current.fill(valueTable.encode(false))
    program.load(this.#values.fill(false))
    this.depth = 0
    // TLC numbers the levels from 1, but reports 0 while it generates the initial states. These are the next states of the program.
    context.level = -1
    this.#generate("Init")
    if (this.violation !== null) return this.violation.outcome
    this.levels = this.counts.total === 0 ? 0 : 1
    return null
  }

  /** Must be called before the first state is expanded, and after other code has used the program. */
  prepare(): void {
    this.#model.program.setEmit((subaction) => this.#successor(subaction))
  }

  /** Expands a state. Null if there is no violation. */
  expand(index: number): CheckOutcome | null {
    const { program, valueTable, context, config } = this.#model
    this.states.row(index, this.#current)
    for (let i = 0; i < this.#values.length; i++) this.#values[i] = valueTable.decode(this.#current[i] ?? 0)
    program.load(this.#values)
    context.level = this.depth
    this.expanding = index
    this.#emitted = 0
    this.#generate("Next")
    if (this.violation !== null) return this.violation.outcome
    if (this.#emitted === 0 && config.checkDeadlock !== false) {
      this.violation = { outcome: { _tag: "Deadlock" }, last: index, successor: null, subaction: -1 }
      return this.violation.outcome
    }
    this.steps?.close(index)
    return null
  }

  /** Forgets a violation or an error, so that further states can be expanded. */
  reset(): void {
    this.violation = null
    this.#stage = "generating"
  }

  /** The number of states that wait for their expansion. Like TLC, does not count a new successor before it has passed all checks. */
  get queue(): number {
    const isChecked =
      this.violation === null
        ? this.#stage === "examining" && this.expanding >= 0 && this.#newest === this.counts.total
        : this.violation.last > this.expanding
    return this.states.count - this.expanding - (isChecked ? 2 : 1)
  }

  /** Adds the position and the state to an evaluation error. `evaluated` is the state that was evaluated last. */
  explain(error: unknown, evaluated: { readonly store: StateSet; readonly state: number }): unknown {
    const model = this.#model
    const plain = model.program.explain(error)
    if (!(plain instanceof TlaError) || plain.kind !== "evaluation") return plain
    const explained = this.#stage === "storing" ? notStorable(model, this.#subaction, plain) : plain
    if (this.#stage === "examining") this.failedState = model.program.next()
    if (this.failedState !== null) explained.stateText = valuesText(model, this.failedState)
    else if (evaluated.state >= 0) explained.stateText = stateText(model, evaluated.store, evaluated.state)
    return explained
  }

  /** Runs the generated code. A violation stops it with an exception, because the rest of this code could fail. */
  #generate(name: "Init" | "Next"): void {
    const run = this.#model.program.generate.get(name)
    if (run === undefined) throw new Error(`the compiled behaviour lacks ${name}`)
    try {
      run()
    } catch (error) {
      if (this.violation === null || error !== this.violation) throw error
    }
  }

  #initial(subaction: number): void {
    this.#options.onInitial()
    this.counts.generated(subaction)
    const { program, context } = this.#model
    this.#stage = "storing"
    this.#subaction = subaction
    program.encodeNext(this.#row, this.#current)
    this.#stage = "examining"
    context.level = 0
    const index = this.checks.holdAll(this.checks.constraints) ? this.#add(-1) : null
    if (index === null || index >= 0) this.#examineInitial(subaction, index)
    context.level = -1
    this.#stage = "generating"
  }

  #examineInitial(subaction: number, index: number | null): void {
    const { checks } = this
    const violated =
      checks.firstViolated(checks.invariants) ?? checks.firstViolated(checks.properties) ?? checks.firstViolated(checks.initially)
    if (violated !== null) this.#report(violated, index ?? -1, index === null, subaction)
  }

  #successor(subaction: number): void {
    this.#emitted++
    this.counts.generated(subaction)
    this.#stage = "storing"
    this.#subaction = subaction
    this.#model.program.encodeNext(this.#row, this.#current)
    this.#stage = "examining"
    if (this.checks.constraints.length > 0 || this.checks.actionConstraints.length > 0) this.#constrained(subaction)
    else {
      const index = this.#add(this.expanding)
      this.steps?.add(index < 0 ? -1 - index : index)
      if (index >= 0) this.#examine(subaction, index)
    }
    if (this.checks.steps.length > 0 && this.violation === null) this.#examineStep(subaction)
    this.#stage = "generating"
  }

  /**
   * Handles a successor if there are constraints. As in TLC, a state that violates a constraint is checked, but neither stored nor
   * expanded.
   */
  #constrained(subaction: number): void {
    const inModel = this.checks.holdAll(this.checks.constraints) && this.checks.holdAll(this.checks.actionConstraints)
    const index = inModel ? this.#add(this.expanding) : null
    if (index !== null) this.steps?.add(index < 0 ? -1 - index : index)
    if (index === null || index >= 0) this.#examine(subaction, index)
  }

  #examine(subaction: number, index: number | null): void {
    const violated = this.checks.firstViolated(this.checks.invariants) ?? this.checks.firstViolated(this.checks.properties)
    if (violated !== null) this.#report(violated, index ?? this.expanding, index === null, subaction)
  }

  #examineStep(subaction: number): void {
    const violated = this.checks.firstViolated(this.checks.steps)
    if (violated !== null) this.#report(violated, this.expanding, true, subaction)
  }

  #report(check: Check, last: number, withSuccessor: boolean, subaction: number): void {
    const successor = withSuccessor ? this.#model.withoutLazyValues(this.#model.program.next()) : null
    this.violation = { outcome: violationOf(this.#model, check), last, successor, subaction }
    this.#stage = "generating"
    throw this.violation
  }

  #add(predecessor: number): number {
    const index = this.states.add(this.#row, predecessor, this.keys.of(this.#row), this.#subaction)
    if (index >= 0 && !this.isShared) {
      this.counts.distinct(this.#subaction)
      this.#newest = this.counts.total
      this.levels = this.depth + 1
    }
    this.#options.onTransition?.(transitionOf(this.#model, this.#subaction, predecessor, index))
    return index
  }
}

// Checks random behaviours instead of all states, for specifications whose state graph is too large.
import { TlaError, type SourceLocation } from "../error.ts"
import { checkFor, holds, violationOf, type Check } from "../explore/checks.ts"
import { checkPostcondition, evaluatePostcondition } from "../explore/postcondition.ts"
import type { CheckOptions, CheckOutcome, CheckResult, TraceStep } from "../explore/result.ts"
import { actionAt, recordsOf, traceOf } from "../explore/trace.ts"
import { Model } from "../model/model.ts"
import type { ActionFacts } from "../model/run-facts.ts"
import { toText } from "../value/text.ts"
import type { Value } from "../value/value.ts"
import { livenessViolation } from "./behaviour-liveness.ts"
import { randomFrom } from "./random.ts"
import { simulationFacts } from "./simulation-facts.ts"

/** The progress of a simulation. `states` counts all generated states, as in TLC. */
export type SimulationProgress = {
  readonly states: number
  readonly behaviours: number
  /** The mean and the variance of the numbers of states in the behaviours. */
  readonly meanLength: number
  readonly variance: number
  readonly seconds: number
}

/** The limits and callbacks of a simulation. Without `maxBehaviours` and `maxSeconds`, it runs until it finds a violation. */
export type SimulationOptions = Pick<
  CheckOptions,
  "nowMs" | "maxSeconds" | "signal" | "onPrint" | "onInitialStates" | "progressEveryMs"
> & {
  /** Any text. The same seed gives the same behaviours. */
  readonly seed: string
  /**
   * Checks all successors of each state (`simulate`, the default), or only those of the behaviour (`generate`). The second mode is for
   * specifications that collect statistics about the behaviours.
   */
  readonly mode?: "simulate" | "generate"
  /** The maximum number of steps of a behaviour. */
  readonly depth: number
  readonly maxBehaviours?: number
  readonly onProgress?: (progress: SimulationProgress) => void
  /** Called with each complete behaviour. */
  readonly onBehaviour?: (trace: readonly TraceStep[], index: number) => void
}

/** The result of a simulation. The outcome `Holds` means that no violation was found, which proves nothing about other behaviours. */
export type SimulationResult = Pick<CheckResult, "outcome" | "trace" | "loopsTo" | "loopStep" | "warnings"> & SimulationProgress

type State = readonly Value[]

type Successor = { readonly state: State; readonly action: ActionFacts | null }

/** Ends a simulation. `states` is the behaviour that the result shows. */
type End = { readonly outcome: CheckOutcome; readonly states: readonly State[]; readonly loopsTo: number | null }

/** The table of values grows with each new state. Above this size, in bytes, the simulation continues with an empty table. */
const maxTableBytes = 2 ** 28

/** The number of steps between two checks of the time. */
const stepsBetweenTimes = 64

/** One simulation of one model. */
export class Simulation {
  #model: Model
  readonly #options: SimulationOptions
  readonly #random: () => number
  readonly #started: number
  readonly #warnings: string[] = []
  #states = 0
  #behaviours = 0
  #meanLength = 0
  #squares = 0
  #steps = 0
  #nextProgressMs = 0
  #end: End | null = null
  /** The assumption that is being evaluated. */
  #assumption: { readonly assumption?: SourceLocation } = {}
  /** The current behaviour, and the actions that led to its states. The action of the initial state is null. */
  #path: State[] = []
  #actions: (ActionFacts | null)[] = []
  /** Returns the action that has created the next state. */
  #next: () => ActionFacts | null = () => null
  /** True while a new state is checked, so that an error message shows this state. */
  #isExamining = false

  constructor(model: Model, options: SimulationOptions) {
    this.#model = model
    this.#options = options
    this.#random = randomFrom(options.seed)
    this.#started = this.#now()
  }

  /** Runs until a limit is reached or a property is violated. */
  run(): SimulationResult {
    try {
      const end = this.#simulate()
      return this.#result(end.outcome._tag === "Holds" ? { ...end, outcome: checkPostcondition(this.#model) } : end)
    } catch (error) {
      const explained = this.#model.program.explain(error)
      if (!(explained instanceof TlaError)) throw explained
      const states = this.#isExamining ? [...this.#path, this.#model.program.next()] : this.#path
      return this.#result({ outcome: { _tag: "Failed", error: explained, ...this.#assumption }, states, loopsTo: null })
    }
  }

  #simulate(): End {
    const { maxBehaviours = Number.POSITIVE_INFINITY } = this.#options
    for (;;) {
      this.#prepareContext()
      const assumption = this.#falseAssumption()
      if (assumption !== null) return { outcome: assumption, states: [], loopsTo: null }
      const initial = this.#initialStates()
      if (this.#end !== null) return this.#end
      if (this.#behaviours === 0) this.#options.onInitialStates?.(initial.length)
      if (initial.length === 0) {
        this.#warnings.push("no initial state satisfies the initial predicate and the constraints, so no step was checked")
        return { outcome: { _tag: "Holds" }, states: [], loopsTo: null }
      }
      while (this.#behaviours < maxBehaviours && this.#model.valueTable.byteEstimate < maxTableBytes) {
        const end = this.#behaviour(initial[Math.floor(this.#random() * initial.length)] ?? [])
        if (end !== null) return end
      }
      if (this.#behaviours >= maxBehaviours) return { outcome: { _tag: "Holds" }, states: [], loopsTo: null }
      this.#model = this.#model.renewed()
    }
  }

  #prepareContext(): void {
    const { context, config, valueTable } = this.#model
    context.onPrint = this.#options.onPrint ?? null
    context.isExitRequested = false
    context.run = simulationFacts(valueTable, config, this.#options, {
      progress: () => this.#progress(),
      behaviour: () => this.#actions,
      trace: (withNext) => recordsOf(this.#model, withNext ? [...this.#path, this.#model.program.next()] : this.#path),
      action: (ofNext) => (ofNext ? this.#next() : (this.#actions.at(-1) ?? null)),
    })
  }

  #falseAssumption(): CheckOutcome | null {
    for (const { name, at } of this.#model.roles.assumptions) {
      this.#assumption = { assumption: at }
      const assumed = this.#model.program.evaluate.get(name)?.()
      if (typeof assumed !== "boolean")
        throw new TlaError("evaluation", `the assumption is not a boolean but ${toText(assumed ?? false)}`, at)
      if (!assumed) return { _tag: "AssumptionViolated", at }
    }
    this.#assumption = {}
    return null
  }

  #checks(keys: readonly string[]): readonly Check[] {
    return keys.map((key) => checkFor(this.#model, key))
  }

  /** Generates and checks all initial states within the constraints. */
  #initialStates(): readonly State[] {
    const { program, roles, context } = this.#model
    const init = program.generate.get("Init")
    if (init === undefined)
      throw new TlaError("config", "the configuration names no behaviour of this module", null, "Give SPECIFICATION, or INIT and NEXT.")
    const checks = this.#checks([...roles.invariants, ...roles.always, ...roles.initially])
    const constraints = this.#checks(roles.constraints)
    const found: State[] = []
    this.#path = []
    this.#actions = []
    program.load(this.#model.variables.map(() => false))
    // As in a search, an initial state is the next state of the program.
    context.level = -1
    this.#run(init, (subaction) => {
      this.#next = () => actionAt(this.#model, subaction)
      this.#states++
      context.level = 0
      this.#examine(checks)
      if (this.#holdAll(constraints)) found.push(this.#model.withoutLazyValues(program.next()))
      context.level = -1
    })
    return found
  }

  /** Runs one behaviour from an initial state. Returns null if it violates nothing. */
  #behaviour(first: State): End | null {
    const { program, roles, config, context } = this.#model
    const next = program.generate.get("Next") ?? (() => undefined)
    const checks = this.#checks([...roles.invariants, ...roles.always, ...roles.steps])
    const constraints = this.#checks([...roles.constraints, ...roles.actionConstraints])
    this.#path = [first]
    this.#actions = [null]
    for (let step = 0; step < this.#options.depth; step++) {
      const stopped = this.#pause()
      if (stopped !== null) return stopped
      if (context.isExitRequested) return { outcome: { _tag: "Holds" }, states: [], loopsTo: null }
      context.level = step + 1
      program.load(this.#path.at(-1) ?? first)
      const successor = this.#successor(next, checks, constraints)
      if (this.#end !== null) return this.#end
      // Like TLC, reports a deadlock also if the constraints exclude all successors.
      if (successor === null && config.checkDeadlock !== false) return { outcome: { _tag: "Deadlock" }, states: this.#path, loopsTo: null }
      if (successor === null) break
      this.#path.push(successor.state)
      this.#actions.push(successor.action)
    }
    const violation = livenessViolation(this.#model, this.#path)
    if (violation !== null) return { ...violation, outcome: { _tag: "PropertyViolated", name: violation.property } }
    // Like TLC, does not count the state after the last step of a behaviour with the maximum length.
    this.#count(Math.min(this.#path.length, this.#options.depth))
    const { onBehaviour } = this.#options
    onBehaviour?.(traceOf(this.#model, { states: this.#path, loopsTo: null, subaction: -1 }, this.#warnings).trace, this.#behaviours - 1)
    return null
  }

  /**
   * Chooses an action, and one of its successors within the constraints. Checks all successors, or only the chosen one in the mode `generate`.
   * Returns null if there is none.
   */
  #successor(next: () => void, checks: readonly Check[], constraints: readonly Check[]): Successor | null {
    const { program } = this.#model
    const checksChosen = this.#options.mode === "generate"
    /** One successor of each action, chosen at random, and the number of successors of the action. */
    const chosen = new Map<number, { readonly successor: Successor; readonly count: number }>()
    const isPossible = (): boolean => {
      this.#states++
      this.#examine(checks)
      return this.#holdAll(constraints)
    }
    this.#run(next, (subaction) => {
      this.#next = () => actionAt(this.#model, subaction)
      if (!checksChosen && !isPossible()) return
      const known = chosen.get(subaction)
      const count = (known?.count ?? 0) + 1
      const successor =
        known === undefined || this.#random() * count < 1
          ? { state: this.#model.withoutLazyValues(program.next()), action: this.#next() }
          : known.successor
      chosen.set(subaction, { successor, count })
    })
    const successors = [...chosen.values()]
    while (this.#end === null && successors.length > 0) {
      const [choice] = successors.splice(Math.floor(this.#random() * successors.length), 1)
      if (choice === undefined || !checksChosen) return choice?.successor ?? null
      const { state, action } = choice.successor
      this.#next = () => action
      let isAllowed = false
      this.#run(
        () => {
          program.loadNext(state)
          isAllowed = isPossible()
        },
        () => undefined,
      )
      if (isAllowed) return choice.successor
    }
    return null
  }

  /** Runs generated code, which calls `emit` for each new state. A violation ends it with an exception. */
  #run(generate: () => void, emit: (subaction: number) => void): void {
    this.#model.program.setEmit(emit)
    try {
      generate()
    } catch (error) {
      if (this.#end === null || error !== this.#end) throw error
    }
  }

  #examine(checks: readonly Check[]): void {
    this.#isExamining = true
    for (const check of checks) {
      if (holds(this.#model, check)) continue
      this.#end = {
        outcome: violationOf(this.#model, check),
        states: [...this.#path, this.#model.withoutLazyValues(this.#model.program.next())],
        loopsTo: null,
      }
      throw this.#end
    }
    this.#isExamining = false
  }

  #holdAll(checks: readonly Check[]): boolean {
    return checks.every((check) => holds(this.#model, check))
  }

  /** Counts a complete behaviour, and updates the mean and the variance of the lengths with Welford's method. */
  #count(length: number): void {
    this.#behaviours++
    this.#actions = []
    const difference = length - this.#meanLength
    this.#meanLength += difference / this.#behaviours
    this.#squares += difference * (length - this.#meanLength)
  }

  /** Reports the progress, and ends the simulation at a limit. */
  #pause(): End | null {
    if (this.#steps++ % stepsBetweenTimes !== 0) return null
    const { maxSeconds, signal, progressEveryMs = 1000, onProgress } = this.#options
    const elapsedMs = this.#now() - this.#started
    const ended = (reason: string): End => ({ outcome: { _tag: "NotFinished", reason }, states: [], loopsTo: null })
    if (signal?.aborted === true) return ended("interrupted")
    if (maxSeconds !== undefined && elapsedMs >= maxSeconds * 1000) return ended(`the limit of ${maxSeconds} seconds is reached`)
    if (elapsedMs >= this.#nextProgressMs) {
      this.#nextProgressMs = elapsedMs + progressEveryMs
      onProgress?.(this.#progress())
    }
    return null
  }

  #now(): number {
    return this.#options.nowMs?.() ?? 0
  }

  #progress(): SimulationProgress {
    return {
      states: this.#states,
      behaviours: this.#behaviours,
      meanLength: this.#meanLength,
      variance: this.#behaviours === 0 ? 0 : this.#squares / this.#behaviours,
      seconds: (this.#now() - this.#started) / 1000,
    }
  }

  #result({ outcome, states, loopsTo }: End): SimulationResult {
    const behaviour = traceOf(this.#model, { states, loopsTo, subaction: -1 }, this.#warnings)
    evaluatePostcondition(this.#model, outcome, this.#warnings)
    return { outcome, ...behaviour, warnings: [...this.#warnings, ...this.#model.warningLines], ...this.#progress() }
  }
}

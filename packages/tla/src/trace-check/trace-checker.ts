// Checks that a recorded trace of a program is a behaviour of a specification. The trace can lack variables, parameters and steps, so the
// checker follows all states in which the program can be.
import { TlaError } from "../error.ts"
import { checkAssumptions } from "../explore/assumptions.ts"
import { checkFor, holds, type Check } from "../explore/checks.ts"
import { Model } from "../model/model.ts"
import { toText } from "../value/text.ts"
import type { Value } from "../value/value.ts"
import { differencesBetween, type Difference, hasValue } from "./comparison.ts"
import { observationOf, type Observation } from "./observation.ts"

type State = readonly Value[]

/** A step that the specification allows, and its differences from the trace. */
export type NearestStep = {
  /** The name and the parameters of the action, such as `Send(s1)`. Null if the state does not change. */
  readonly action: string | null
  readonly differences: readonly Difference[]
}

/** The reason why a line does not fit. */
export type Rejection = {
  readonly kind: "no such step" | "not enabled" | "invariant" | "property"
  /** The violated invariant or property; null for a line without a step in the specification. */
  readonly invariant: string | null
  /** One state in which the program can have been before the line, as TLA+ text. Null for the first line. */
  readonly before: readonly (readonly [variable: string, text: string])[] | null
  /** The step that differs least from the trace. */
  readonly nearest: NearestStep | null
  /** The actions that are possible before the line. */
  readonly enabled: readonly string[]
}

export type TraceOptions = {
  /** The maximum number of steps between two lines that the program does not log. */
  readonly hiddenSteps?: number
  /** The maximum number of states in which the program can be after a line. */
  readonly maxStates?: number
}

const defaultMaxStates = 100_000

/** A false check, and the state in which it is false. */
type Violation = { readonly check: Check; readonly state: State }

/** A state in which the program can be. It has a violation if each behaviour that leads to it has one. */
type Possible = { readonly state: State; readonly violation: Violation | null }

/** A candidate for the state after a line. `from` is the state before its last step; null if there is no step. */
type Candidate = Possible & { readonly from: State | null; readonly action: string | null; readonly differences: readonly Difference[] }

/** Follows a trace line by line. */
export class TraceChecker {
  readonly #model: Model
  /** The checks of the first state, of each state, and of each step. */
  readonly #checks: Readonly<Record<"first" | "states" | "steps", readonly Check[]>>
  readonly #hiddenSteps: number
  readonly #maxStates: number
  /** All states in which the program can be; null before the first line. */
  #possible: readonly Possible[] | null = null
  #hasObserved = false

  constructor(model: Model, { hiddenSteps = 0, maxStates = defaultMaxStates }: TraceOptions = {}) {
    this.#model = model
    const { invariants, always, initially, steps } = model.roles
    const checksFor = (keys: readonly string[]): readonly Check[] => keys.map((key) => checkFor(model, key))
    this.#checks = { first: checksFor(initially), states: checksFor([...invariants, ...always]), steps: checksFor(steps) }
    this.#hiddenSteps = hiddenSteps
    this.#maxStates = maxStates
  }

  /** The number of states in which the program can be after the last line. */
  get possibleStates(): number {
    return this.#possible?.length ?? 0
  }

  /** True if a line has named an action, or has a value of a parameter or a variable. Other lines fit every specification. */
  get hasObserved(): boolean {
    return this.#hasObserved
  }

  /** The properties with temporal parts and the postconditions. They are not checked, because they need infinite behaviours or a search. */
  get uncheckedProperties(): readonly string[] {
    const { roles, config } = this.#model
    return [...new Set([...(roles.temporal?.properties ?? []), ...config.postconditions].map(({ name }) => name))]
  }

  /**
   * Checks the next line. Returns null if the specification allows it. After a rejection, the checker stays before the line.
   *
   * @throws ObservationError if the line is not in the form of `observationOf`
   * @throws TlaError if the specification cannot be evaluated, if an assumption is false, or if there are too many possible states
   */
  next(line: unknown): Rejection | null {
    const observation = observationOf(line, this.#model.variables)
    const isFirst = this.#possible === null
    const before = this.#possible ?? this.#initialStates()
    const candidates =
      isFirst && observation.action === null
        ? before.map((possible) => this.#compared(possible, null, null, observation))
        : this.#candidates(before, observation)
    const fitting = this.#distinct(
      candidates.filter(({ differences }) => differences.length === 0).map((one) => this.#judged(one, one.from)),
    )
    if (fitting.length === 0)
      return this.#rejection(isFirst && observation.action === null ? null : (before[0]?.state ?? null), observation, candidates)
    const violation = fitting.some((one) => one.violation === null) ? null : (fitting[0]?.violation ?? null)
    if (violation !== null) {
      const { check, state } = violation
      const kind = check.name.startsWith("invariant:") ? "invariant" : "property"
      return { kind, invariant: Model.nameOf(check.name), before: this.#text(state), nearest: null, enabled: [] }
    }
    this.#possible = fitting
    this.#hasObserved ||= observation.action !== null || hasValue(observation.parameters) || hasValue(observation.state)
    return null
  }

  /** All states that can follow after the hidden steps and the logged one. */
  #candidates(before: readonly Possible[], observation: Observation): readonly Candidate[] {
    const found: Candidate[] = []
    // Without an action, the line can also repeat the same state.
    if (observation.action === null) for (const possible of before) found.push(this.#compared(possible, null, null, observation))
    let from = before
    for (let hidden = 0; hidden <= this.#hiddenSteps; hidden++) {
      const following: Possible[] = []
      for (const { state, violation } of from) {
        this.#steps(state, (next, action, isLogged) => {
          if (isLogged(observation)) found.push(this.#compared({ state: next, violation }, state, action, observation))
          if (hidden < this.#hiddenSteps) following.push(this.#judged({ state: next, violation }, state))
        })
      }
      from = this.#distinct(following)
    }
    return found
  }

  #compared({ state, violation }: Possible, from: State | null, action: string | null, { state: logged }: Observation): Candidate {
    const differences = this.#model.variables.flatMap((name, i) =>
      Object.hasOwn(logged, name) ? differencesBetween(name, logged[name], state[i] ?? false) : [],
    )
    return { state, violation, from, action, differences }
  }

  #initialStates(): readonly Possible[] {
    const { program } = this.#model
    this.#run(() => {
      const outcome = checkAssumptions(this.#model, () => undefined)
      if (outcome?._tag === "AssumptionViolated") throw new TlaError("evaluation", "this assumption is false", outcome.at)
    })
    const found: State[] = []
    program.load(this.#model.variables.map(() => false))
    program.setEmit(() => found.push(this.#model.withoutLazyValues(program.next())))
    this.#run(program.generate.get("Init"))
    const { first, states } = this.#checks
    return this.#distinct(found.map((state) => ({ state, violation: this.#violation([...states, ...first], state) })))
  }

  /** Calls `visit` with each successor, the text of its action, and a function that compares the action with an observation. */
  #steps(state: State, visit: (next: State, action: string, isLogged: (observation: Observation) => boolean) => void): void {
    const { program } = this.#model
    const found: [State, string, (observation: Observation) => boolean][] = []
    program.load(state)
    program.setEmit((subaction) => {
      const { name = "", parameters = [] } = program.subactions[subaction] ?? {}
      const values = program.parameters(subaction)
      const known = new Map(parameters.flatMap((parameter, i) => (values[i] === undefined ? [] : [[parameter, values[i]] as const])))
      const text = known.size === 0 ? name : `${name}(${[...known.values()].map(toText).join(",")})`
      const isLogged = ({ action, parameters: logged }: Observation): boolean => {
        if (action !== null && action !== name && action.replaceAll(" ", "") !== text.replaceAll(" ", "")) return false
        return Object.entries(logged).every(([parameter, data]) => {
          const value = known.get(parameter)
          return value !== undefined && differencesBetween(parameter, data, value).length === 0
        })
      }
      found.push([this.#model.withoutLazyValues(program.next()), text, isLogged])
    })
    this.#run(program.generate.get("Next"))
    for (const each of found) visit(...each)
  }

  #run(generate: (() => void) | undefined): void {
    if (generate === undefined)
      throw new TlaError("config", "the configuration names no behaviour", null, "Give SPECIFICATION, or INIT and NEXT.")
    try {
      generate()
    } catch (error) {
      throw this.#model.program.explain(error)
    }
  }

  #distinct(states: readonly Possible[]): readonly Possible[] {
    const known = new Map<string, Possible>()
    for (const possible of states) {
      const key = possible.state.map((value) => this.#model.valueTable.encode(value)).join(" ")
      if (known.get(key)?.violation !== null) known.set(key, possible)
    }
    if (known.size <= this.#maxStates) return [...known.values()]
    throw new TlaError(
      "limit",
      `the program can be in more than ${this.#maxStates} states`,
      null,
      "Log more variables, or allow fewer hidden steps.",
    )
  }

  /** Applies the checks to the step from `from`, unless the behaviour has a violation already. */
  #judged({ state, violation }: Possible, from: State | null): Possible {
    if (violation !== null || from === null) return { state, violation }
    this.#model.program.load(from)
    return { state, violation: this.#violation([...this.#checks.states, ...this.#checks.steps], state) }
  }

  #violation(checks: readonly Check[], state: State): Violation | null {
    const { program } = this.#model
    program.loadNext(state)
    try {
      const check = checks.find((one) => !holds(this.#model, one))
      return check === undefined ? null : { check, state }
    } catch (error) {
      throw program.explain(error)
    }
  }

  #rejection(before: State | null, observation: Observation, candidates: readonly Candidate[]): Rejection {
    const enabled = new Set<string>()
    if (before !== null) this.#steps(before, (_, action) => enabled.add(action))
    const nearest = candidates.toSorted((a, b) => a.differences.length - b.differences.length)[0]
    return {
      kind: observation.action !== null && candidates.length === 0 ? "not enabled" : "no such step",
      invariant: null,
      before: before === null ? null : this.#text(before),
      nearest: nearest === undefined ? null : { action: nearest.action, differences: nearest.differences },
      enabled: [...enabled],
    }
  }

  #text(state: State): readonly (readonly [string, string])[] {
    return this.#model.variables.map((name, i) => [name, toText(state[i] ?? false)] as const)
  }
}

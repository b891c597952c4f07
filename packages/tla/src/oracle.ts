// Evaluates single states and steps of a specification. Can also build the complete state graph of a small specification.
import { TlaError } from "./error.ts"
import { Model } from "./model/model.ts"
import { definitionTaking } from "./model/binding.ts"
import { innerActions, type NamedAction } from "./explanation/inner-action.ts"
import { stepAt } from "./explore/trace.ts"
import type { Program } from "./compile/program.ts"
import { nounFor } from "./plural.ts"
import type { PlainData } from "./value/plain.ts"
import { fromPlain, PlainDataError, toPlain } from "./value/plain.ts"
import type { Value } from "./value/value.ts"

/** A state as plain data: variable names with their values. */
export type PlainState = { readonly [variable: string]: PlainData }

/** A state in the engine's internal form. Valid only for the oracle that created it. */
export type NativeState = readonly Value[]

/** A step: the name and the parameters of the action, and the next state. */
export type Successor = {
  readonly action: string
  readonly parameters: readonly { readonly name: string; readonly value: string }[]
  readonly state: NativeState
}

/** An edge of the state graph; `from` and `to` are indexes of states. */
export type GraphEdge = {
  readonly from: number
  readonly to: number
  readonly action: string
  readonly parameters: Successor["parameters"]
}

/** A complete state graph. States are in breadth-first order, beginning with the initial ones. */
export type StateGraph = { readonly states: readonly NativeState[]; readonly initialCount: number; readonly edges: readonly GraphEdge[] }

/** Evaluates single states and steps of a specification. */
export class Oracle {
  readonly #model: Model
  readonly #operators = new Map<string, Program>()
  #innerActions: ReturnType<typeof innerActions> | undefined
  readonly #index: ReadonlyMap<string, number>

  constructor(model: Model) {
    this.#model = model
    this.#index = new Map(model.variables.map((name, i) => [name, i]))
  }

  /**
   * Converts a state from plain data. It must contain exactly the variables of the specification.
   *
   * @throws TlaError that names the variable and the path to the invalid value
   */
  state(plain: PlainState): NativeState {
    if (typeof plain !== "object" || (plain as unknown) === null)
      throw new TlaError("evaluation", "a state is an object with a value for each variable", null)
    const values = Array.from<unknown, Value>(this.#model.variables, () => false)
    let count = 0
    for (const name in plain) {
      const index = this.#index.get(name)
      if (index === undefined)
        throw new TlaError("evaluation", `the state has a variable '${name}' that the specification does not declare`, null)
      values[index] = this.#read(name, plain[name])
      count++
    }
    if (count < values.length) {
      const missing = this.#model.variables.filter((name) => !(name in plain))
      throw new TlaError("evaluation", `the state lacks the ${nounFor(missing.length, "variable")} ${missing.join(", ")}`, null)
    }
    return values
  }

  #read(name: string, data: unknown): Value {
    try {
      return fromPlain(data, this.#model.valueTable)
    } catch (error) {
      if (error instanceof PlainDataError) throw new TlaError("evaluation", `${name}${error.path.slice(1)}: ${error.detail}`, null)
      throw error
    }
  }

  /** Converts a state to plain data. */
  plain(state: NativeState): PlainState {
    return Object.fromEntries(this.#model.variables.map((name, i) => [name, toPlain(state[i] ?? false)]))
  }

  /** A number for the value of each variable. Two states are equal if and only if all their numbers are equal. */
  key(state: NativeState): readonly number[] {
    return native(state).map((value) => this.#model.valueTable.encode(value))
  }

  equal(a: NativeState, b: NativeState): boolean {
    native(b)
    return native(a).every((value, i) => this.#model.valueTable.encode(value) === this.#model.valueTable.encode(b[i] ?? false))
  }

  initialStates(): readonly NativeState[] {
    const { program } = this.#model
    const states: NativeState[] = []
    program.setEmit(() => states.push(this.#model.withoutLazyValues(program.next())))
    this.#run(() => this.#action("Init")())
    return states
  }

  /**
   * All steps from `state` that the next-state relation allows, in the order of the actions in the text. Includes the step that changes no
   * variable only if an action allows it. The same step appears more than once if several branches of the next-state relation allow it.
   */
  successors(state: NativeState): readonly Successor[] {
    const { program } = this.#model
    const found: Successor[] = []
    program.setEmit((subaction) => {
      const { name, parameters } = stepAt(this.#model, subaction)
      found.push({ action: name, parameters, state: this.#model.withoutLazyValues(program.next()) })
    })
    program.load(native(state))
    this.#run(() => this.#action("Next")())
    return found
  }

  /** The actions that lead from one state to the other. Empty if the next-state relation does not allow the step. */
  stepsBetween(from: NativeState, to: NativeState): readonly Successor[] {
    return this.successors(from).filter((successor) => this.equal(successor.state, to))
  }

  /** The action that a step takes inside the wrapper `name`, such as `Next /\ Remembers`. Undefined if `name` is an ordinary action. */
  innerAction(name: string, from: NativeState, to: NativeState): NamedAction | undefined {
    this.#innerActions ??= innerActions(this.#model)
    return this.#innerActions(name, native(from), (state) => this.equal(state, to))
  }

  /** True if the configured invariant with this name holds in `state`. */
  invariant(name: string, state: NativeState): boolean {
    const run = this.#model.program.evaluate.get(`invariant:${name}`)
    if (run === undefined) throw new TlaError("config", `the configuration lists no invariant '${name}'`, null)
    this.#model.program.loadNext(native(state))
    return this.#run(run) === true
  }

  /** The configured invariants that are false in `state`. */
  violated(state: NativeState): readonly string[] {
    const { program, roles } = this.#model
    program.loadNext(native(state))
    return roles.invariants
      .filter((key) => this.#run(program.evaluate.get(key) ?? (() => true)) !== true)
      .map((key) => key.slice("invariant:".length))
  }

  /** The configured properties that have a part of the form `[][A]_v` which this step violates, in the order of the configuration. */
  violatedSteps(from: NativeState, to: NativeState): readonly string[] {
    const { program, roles } = this.#model
    program.load(native(from))
    program.loadNext(native(to))
    const violated = roles.steps.filter((key) => this.#run(program.evaluate.get(key) ?? (() => true)) !== true)
    return [...new Set(violated.map((key) => Model.nameOf(key)))]
  }

  /** Evaluates a definition of the root module in `state`. The definition must have no parameters. */
  evaluate(name: string, state: NativeState): PlainData {
    const known = this.#operators.get(name)
    const { spec } = this.#model
    const program = known ?? this.#model.compileValue(definitionTaking(spec, { name, at: spec.root.module.at }, 0), "state", [])
    if (known === undefined) this.#operators.set(name, program)
    program.loadNext(native(state))
    try {
      return toPlain(program.evaluate.get("value")?.() ?? false)
    } catch (error) {
      throw program.explain(error)
    }
  }

  /**
   * The complete state graph. Ignores the constraints, the VIEW and the SYMMETRY of the configuration.
   *
   * @throws TlaError of kind `limit` if there are more than `maxStates` states
   */
  graph(maxStates: number): StateGraph {
    const states: NativeState[] = []
    const known = new Map<string, number>()
    const indexOf = (state: NativeState): number => {
      const key = this.key(state).join(" ")
      const index = known.get(key) ?? states.length
      if (index === states.length) {
        known.set(key, index)
        states.push(state)
      }
      return index
    }
    for (const state of this.initialStates()) indexOf(state)
    const initialCount = states.length
    const edges: GraphEdge[] = []
    for (let from = 0; from < states.length; from++) {
      if (states.length > maxStates) throw new TlaError("limit", `the state graph has more than ${maxStates} states`, null)
      for (const { action, parameters, state } of this.successors(states[from] ?? [])) {
        edges.push({ from, to: indexOf(state), action, parameters })
      }
    }
    return { states, initialCount, edges }
  }

  #action(name: string): () => void {
    const run = this.#model.program.generate.get(name)
    if (run === undefined)
      throw new TlaError("config", "the configuration names no behaviour", null, "Give SPECIFICATION, or INIT and NEXT.")
    return run
  }

  #run<T>(run: () => T): T {
    try {
      return run()
    } catch (error) {
      throw this.#model.program.explain(error)
    }
  }
}

/** Throws an error unless the state is a `NativeState`. JavaScript callers can pass plain data by mistake. */
const native = (state: NativeState): NativeState => {
  if (Array.isArray(state)) return state
  throw new TlaError(
    "evaluation",
    "a state in the engine's own form is expected here",
    null,
    "Convert plain data with oracle.state(…) first.",
  )
}

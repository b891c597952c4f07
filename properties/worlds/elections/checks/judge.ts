/** Checks states and steps of simulated elections by the text of the specification. */
import type { Inspector, Spec } from "../../../../packages/tla/src/index.ts"
import { Formulas, type State } from "../../../engine/formulas.ts"
import { requireFormula } from "../../../engine/formula-judge.ts"
import { namesOf } from "../../../engine/listed-checks.ts"
import { Fingerprints } from "../abstraction/fingerprint.ts"
import { finals, partsOf, variables } from "../abstraction/state.ts"
import type { Stage, World } from "../world/world.ts"
import { checks, specificationOf } from "./specification.ts"

const resultsMax = 4_000_000

/** `state` and `step` return the names of the violated properties. */
export class Judge {
  readonly #formulas: Formulas
  readonly #fingerprints: Fingerprints
  /** The fingerprints of the state before the last step. */
  readonly #former: Float64Array
  #before: World | undefined
  #after: World | undefined
  /** The variables that the last step has changed, and those that have changed since the last check of each kind, as bits. */
  #changed = -1
  #unchecked = { state: -1, step: -1 }

  /** With `only`, no other property is evaluated. */
  constructor(inspector: Inspector, only?: string) {
    if (only !== undefined) requireFormula(inspector, namesOf(checks), [only])
    const inspections = inspector.inspections.filter(({ check }) => only === undefined || check === only)
    this.#formulas = new Formulas(inspector, resultsMax, inspections)
    this.#fingerprints = new Fingerprints(inspector.variables)
    this.#former = new Float64Array(inspector.variables.length)
  }

  get statistics(): Formulas["statistics"] {
    return this.#formulas.statistics
  }

  state(world: World): readonly string[] {
    this.#turnTo(world)
    const changed = this.#unchecked.state
    this.#unchecked.state = 0
    return this.#formulas.violated(this.#stateOf(world, this.#fingerprints.all), undefined, changed)
  }

  step(before: World, after: World): readonly string[] {
    if (this.#before !== before || this.#after !== after) {
      this.#turnTo(before)
      this.#turnTo(after)
    }
    const changed = this.#unchecked.step
    this.#unchecked.step = 0
    return this.#formulas.violated(this.#stateOf(after, this.#fingerprints.all), this.#stateOf(before, this.#former), changed)
  }

  #turnTo(world: World): void {
    if (this.#after === world) return
    this.#before = this.#after
    this.#after = world
    this.#former.set(this.#fingerprints.all)
    const earlier = this.#changed
    this.#changed = this.#fingerprints.turnTo(world)
    this.#unchecked.state |= this.#changed
    this.#unchecked.step |= this.#changed | earlier
  }

  #stateOf(world: World, prints: Float64Array): State {
    return {
      value: (variable) => {
        const name = this.#formulas.names[variable] ?? ""
        const read = name === "finals" ? finals : variables[name]
        if (read === undefined) throw new RangeError(`the abstraction does not know the variable ${name} of the specification`)
        return read(world)
      },
      key: (variable) => prints[variable]!,
      parts: (variable) => partsOf(this.#formulas.names[variable] ?? "", world),
    }
  }
}

const judges = new WeakMap<Spec, Map<string | undefined, Judge>>()

/** The checks for a simulated ensemble: all invariants and step properties of the specification, without mutants, or only `only`. */
export const judgeOf = async (stage: Stage, only?: string): Promise<Judge> => {
  const spec = await specificationOf(stage)
  const known = judges.get(spec) ?? new Map<string | undefined, Judge>()
  judges.set(spec, known)
  const judge = known.get(only) ?? new Judge(spec.inspector, only)
  known.set(only, judge)
  return judge
}

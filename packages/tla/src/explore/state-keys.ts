// Computes the keys that identify states if the configuration has a VIEW or SYMMETRY.
import type { Model } from "../model/model.ts"
import { toText } from "../value/text.ts"
import { ModelValue, SetValue, type Value } from "../value/value.ts"
import { compiledValue } from "./checks.ts"
import { Symmetry } from "./symmetry.ts"

/** The keys of states. Two states count as one if they have the same key. */
export class StateKeys {
  readonly #view: (() => number) | null
  readonly #symmetry: Symmetry | null
  readonly #key: Int32Array

  constructor(model: Model) {
    const { view, symmetry } = model.roles
    const valueOfView = view === null ? null : compiledValue(model, view)
    this.#view = valueOfView === null ? null : () => model.valueTable.encode(valueOfView())
    this.#symmetry =
      symmetry === null ? null : new Symmetry(compiledValue(model, symmetry)(), model.valueTable, model.config.symmetry?.at ?? null)
    if (this.#symmetry !== null) warnAboutConstants(model, this.#symmetry)
    this.#key = new Int32Array(view !== null ? 1 : symmetry !== null ? model.variables.length : 0)
  }

  /** The length of a key, in 32-bit integers; 0 if the row of a state is its key. */
  get width(): number {
    return this.#key.length
  }

  /** The key of the state that the program has generated, and whose row is `row`. It is valid until the next call. */
  of(row: Int32Array): Int32Array {
    if (this.#view !== null) {
      const value = this.#view()
      this.#key[0] = this.#symmetry === null ? value : this.#symmetry.canonicalValue(value)
    } else if (this.#symmetry !== null) this.#symmetry.canonical(row, this.#key)
    else return row
    return this.#key
  }
}

/**
 * Warns about a constant that is one of several symmetric values, such as `Leader = s1`. It makes this value different from the others, so the
 * search can miss states. A constant such as `s1 = s1` only names the value.
 */
const warnAboutConstants = (model: Model, symmetry: Symmetry): void => {
  for (const [symbol, value] of model.constants) {
    if (symbol.kind !== "constant") continue
    const { name, at } = symbol
    if (!isEnumerable(value) || (value instanceof ModelValue && value.name === name) || !symmetry.changes(value)) continue
    const text = `the constant '${name}' is ${toText(value)}, which SYMMETRY exchanges with other values, so the search can miss states and errors`
    model.warnings.set(`symmetry ${name}`, { at, text })
  }
}

const isEnumerable = (value: Value): boolean => !(value instanceof SetValue) || value.isFinite

/** Creates the keys of a model. @throws TlaError if its VIEW or SYMMETRY has no value */
export const stateKeysOf = (model: Model): StateKeys => {
  try {
    return new StateKeys(model)
  } catch (error) {
    throw model.program.explain(error)
  }
}

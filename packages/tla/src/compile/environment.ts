// The meaning of names during code generation: bound values, parameters, LET definitions, and the substitutions of the current
// instance.
import type { BoundSymbol, Instance, Reference, Symbol } from "../resolve/symbol.ts"
import type { Argument, Expr } from "../syntax/ast.ts"
import type { Block, Code, CodeType } from "./block.ts"

/**
 * Selects the JavaScript variables from which an expression reads the current and the next state. Each state has a family of JavaScript
 * variables, one for each TLA+ variable: `v` stands for `v_0`, `v_1` and so on. `next` is null where a prime is not allowed: in state
 * predicates and inside another prime. `building` is the family that the current action assigns, if any.
 *
 * Inside an ENABLED, `enabledIn` is the frame that contains the ENABLED. The next state of an ENABLED has a value for each variable of that
 * module, even if an INSTANCE replaces the variable by an expression. So substitutions apply there only to the current state.
 */
export type Mode = {
  readonly current: string
  readonly next: string | null
  readonly building: string | null
  readonly enabledIn?: InstanceFrame
}

/**
 * The variables of the new state that already have a value: all of them (null), a known set, or "checked" if the program must test at
 * each read that the variable has a value.
 */
export type Assigned = ReadonlySet<number> | "checked" | null

/** The meaning of a symbol at one point of the generated code. */
export type Local =
  /** A JavaScript expression that can be repeated without cost. */
  | { readonly kind: "value"; readonly js: string; readonly type: CodeType }
  /** A JavaScript function without parameters that returns the value of a lazily evaluated argument. */
  | { readonly kind: "thunk"; readonly js: string }
  /** An expression that is generated again at each use (call by name). */
  | { readonly kind: "name"; readonly expr: Expr; readonly env: Environment }
  /** An expression that is evaluated at its first use (call by need). */
  | { readonly kind: "need"; readonly expr: Expr; readonly env: Environment; readonly scope: CodeScope }
  /** An operator parameter that is a JavaScript function. Its arguments are evaluated before each call. */
  | { readonly kind: "operator"; readonly js: string }
  /** An operator parameter whose argument is generated again at each use, or as a function in `scope` if there are many uses. */
  | { readonly kind: "operatorArgument"; readonly argument: Argument; readonly env: Environment; readonly scope?: CodeScope }
  /**
   * The replacement of a constant or variable that is not in the WITH of an INSTANCE: the symbol with the same name at the INSTANCE
   * statement.
   */
  | { readonly kind: "reference"; readonly reference: Reference; readonly env: Environment }
  /** A definition in a LET. */
  | { readonly kind: "let"; readonly env: Environment; readonly scope: CodeScope }

/**
 * A scope of the generated program that contains the functions of definitions and their stored values: the top of the program, or the
 * block of a LET. `compiled` has the functions that were generated already.
 */
export type CodeScope = { readonly block: Block; readonly compiled: Map<string, Code>; readonly id: number; readonly isTop: boolean }

/** The substitutions that apply inside the definitions of an instance. */
export class InstanceFrame {
  static #count = 0
  readonly id = InstanceFrame.#count++
  readonly scope: CodeScope
  readonly #substituted: ReadonlyMap<Symbol, Local>
  readonly #outer: InstanceFrame | null
  readonly #children = new Map<Instance, InstanceFrame>()

  constructor(scope: CodeScope, outer: InstanceFrame | null, substituted: ReadonlyMap<Symbol, Local>) {
    this.scope = scope
    this.#outer = outer
    this.#substituted = substituted
  }

  /** The substitution for a symbol. Ignores the substitutions in the frame `end` and outside of it. */
  lookup(symbol: Symbol, end: InstanceFrame | null = null): Local | null {
    return this === end ? null : (this.#substituted.get(symbol) ?? this.#outer?.lookup(symbol, end) ?? null)
  }

  /**
   * Returns the frame for `instance`, an instance that the definitions in this frame use. `make` creates the returned frame at the first
   * call. `instance` must be at module level and have no parameters.
   */
  child(instance: Instance, make: () => InstanceFrame): InstanceFrame {
    const known = this.#children.get(instance)
    if (known !== undefined) return known
    const made = make()
    this.#children.set(instance, made)
    return made
  }
}

/** An immutable environment: every binding creates a new one. */
export class Environment {
  readonly frame: InstanceFrame
  readonly mode: Mode
  readonly assigned: Assigned
  /**
   * True if every part of an expression's value is needed, for example because the value becomes part of a state. Functions are then
   * evaluated immediately.
   */
  readonly eager: boolean
  readonly #locals: LocalList
  readonly #instances: InstanceList

  constructor(
    frame: InstanceFrame,
    mode: Mode,
    assigned: Assigned,
    locals: LocalList = null,
    instances: InstanceList = null,
    eager = false,
  ) {
    this.frame = frame
    this.mode = mode
    this.assigned = assigned
    this.eager = eager
    this.#locals = locals
    this.#instances = instances
  }

  /** The local meaning of `symbol`. Null if there is none, for example for a variable that no INSTANCE replaces. */
  lookup(symbol: Symbol): Local | null {
    for (let entry = this.#locals; entry !== null; entry = entry.rest) if (entry.symbol === symbol) return entry.local
    const { next, enabledIn } = this.mode
    const isNextOfEnabled = next === null && enabledIn !== undefined && symbol.kind === "variable"
    return this.frame.lookup(symbol, isNextOfEnabled ? enabledIn : null)
  }

  bind(symbol: Symbol, local: Local): Environment {
    return new Environment(this.frame, this.mode, this.assigned, { symbol, local, rest: this.#locals }, this.#instances, this.eager)
  }

  bindValue(symbol: Symbol, js: string, type: CodeType = "any"): Environment {
    return this.bind(symbol, { kind: "value", js, type })
  }

  /** Records the environment and the scope in which a LET has defined an instance. */
  bindInstance(instance: Instance, scope: CodeScope): Environment {
    const entry = { instance, env: this as Environment, scope, rest: this.#instances }
    return new Environment(this.frame, this.mode, this.assigned, this.#locals, entry, this.eager)
  }

  letInstance(instance: Instance): { readonly env: Environment; readonly scope: CodeScope } | null {
    for (let entry = this.#instances; entry !== null; entry = entry.rest) if (entry.instance === instance) return entry
    return null
  }

  withMode(mode: Mode): Environment {
    return new Environment(this.frame, mode, this.assigned, this.#locals, this.#instances, this.eager)
  }

  withAssigned(assigned: Assigned): Environment {
    return new Environment(this.frame, this.mode, assigned, this.#locals, this.#instances, this.eager)
  }

  withEager(eager: boolean): Environment {
    return eager === this.eager ? this : new Environment(this.frame, this.mode, this.assigned, this.#locals, this.#instances, eager)
  }

  /** An environment with the names of this one, and with the mode and the assigned variables of `use`. */
  usedIn(use: Environment): Environment {
    return new Environment(this.frame, use.mode, use.assigned, this.#locals, this.#instances)
  }

  /** The environment for definitions of another frame, without local names. */
  inFrame(frame: InstanceFrame): Environment {
    return new Environment(frame, this.mode, this.assigned)
  }

  /** The environment inside a prime; null where a prime is not allowed. */
  primed(): Environment | null {
    return this.mode.next === null ? null : this.withMode({ ...this.mode, current: this.mode.next, next: null })
  }
}

type LocalList = { readonly symbol: Symbol; readonly local: Local; readonly rest: LocalList } | null

type InstanceList = {
  readonly instance: Instance
  readonly env: Environment
  readonly scope: CodeScope
  readonly rest: InstanceList
} | null

/** The symbol for `@`, the old value in an EXCEPT. */
export const previous: BoundSymbol = { kind: "bound", name: "@", arity: 0, at: { file: "", line: 0, column: 0, endLine: 0, endColumn: 0 } }

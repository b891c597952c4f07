// Finds the target of a name: follows instances, overrides of the configuration, and local bindings.
import type { Resolution } from "../resolve/resolution.ts"
import type { DefinitionSymbol, Instance, ParameterSymbol, Reference, Symbol, VariableSymbol } from "../resolve/symbol.ts"
import type { Argument, ExprOf } from "../syntax/ast.ts"
import type { Value } from "../value/value.ts"
import type { Local, CodeScope } from "./environment.ts"
import { Environment, InstanceFrame } from "./environment.ts"

/** The target of a reference. */
export type Target =
  | { readonly kind: "local"; readonly symbol: Symbol; readonly local: Local }
  | { readonly kind: "variable"; readonly index: number; readonly symbol: VariableSymbol }
  | { readonly kind: "constant"; readonly symbol: Symbol }
  | { readonly kind: "definition"; readonly symbol: DefinitionSymbol; readonly env: Environment; readonly scope: CodeScope }
  | { readonly kind: "other"; readonly symbol: Symbol; readonly env: Environment }

/** The values and definitions with which the configuration replaces symbols. */
export type Binding = {
  /** Values of constants and definitions. */
  readonly values: ReadonlyMap<Symbol, Value>
  /** Definitions that replace constants or other definitions. */
  readonly overrides: ReadonlyMap<Symbol, DefinitionSymbol>
  /**
   * The references with which the root module uses the names in the configuration. As in TLC, the replacement or value of a definition `D`
   * applies to all uses of `D` in the modules that the root module extends, also when they are instantiated again. It does not apply to `I!D`.
   */
  readonly named: ReadonlyMap<Symbol, Reference>
  /** Replacements that apply to one module: `name <-[Module] definition`. */
  readonly moduleOverrides: ReadonlyMap<Symbol, DefinitionSymbol>
  /** Definitions whose value is given for one module: `name = [Module] value`. Instances of this module use the value, too. */
  readonly moduleValues: ReadonlySet<Symbol>
}

/** True if the reference leads through the same instances as `other`. */
const hasPath = ({ through }: Reference, other: Reference | undefined): boolean =>
  other !== undefined &&
  through.length === other.through.length &&
  through.every(({ instance }, index) => instance === other.through[index]?.instance)

/** Follows references in one specification. */
export class Linker {
  readonly resolution: Resolution
  readonly variables: ReadonlyMap<Symbol, number>
  readonly variableCount: number
  /** Variables of instantiated modules that an ENABLED uses in its next state. Their numbers follow those of `variables`. */
  readonly #enabledVariables = new Map<Symbol, number>()
  readonly #binding: Binding
  readonly #top: InstanceFrame

  constructor(resolution: Resolution, variables: readonly VariableSymbol[], binding: Binding, top: InstanceFrame) {
    this.resolution = resolution
    // Modules that are extended together can declare the same variable, each with a symbol of its own.
    const names = [...new Set(variables.map(({ name }) => name))]
    this.variableCount = names.length
    this.variables = new Map(variables.map((variable) => [variable, names.indexOf(variable.name)]))
    this.#binding = binding
    this.#top = top
  }

  /** The target of `reference` when it is used in `env`. */
  target(reference: Reference, env: Environment): Target {
    let at = env
    for (const step of reference.through) at = this.#enter(step.instance, step.args, at, env)
    const { symbol } = reference
    const { values, overrides, moduleOverrides, moduleValues, named } = this.#binding
    const isNamed = symbol.kind !== "definition" || hasPath(reference, named.get(symbol))
    const replacement = moduleOverrides.get(symbol) ?? (isNamed ? overrides.get(symbol) : undefined)
    if (replacement !== undefined) {
      // The variables of an instance are also substituted in the replacement of its definitions.
      const frame = symbol.kind === "definition" && !moduleOverrides.has(symbol) ? env.frame : this.#top
      return { kind: "definition", symbol: replacement, env: env.inFrame(frame), scope: frame.scope }
    }
    if (values.has(symbol) && (isNamed || moduleValues.has(symbol))) return { kind: "constant", symbol }
    return this.#symbol(symbol, at)
  }

  #symbol(symbol: Symbol, env: Environment): Target {
    if (symbol.kind === "definition") {
      const self = env.lookup(symbol)
      if (self !== null && self.kind !== "let") return { kind: "local", symbol, local: self }
      if (!symbol.inLet) return { kind: "definition", symbol, env: env.inFrame(env.frame).withEager(env.eager), scope: env.frame.scope }
      if (self === null) throw new Error(`the LET definition ${symbol.name} is not in scope`)
      return { kind: "definition", symbol, env: self.env.bind(symbol, self).usedIn(env).withEager(env.eager), scope: self.scope }
    }
    const local = env.lookup(symbol)
    if (local !== null) return { kind: "local", symbol, local }
    if (symbol.kind === "variable") return { kind: "variable", index: this.variables.get(symbol) ?? this.#enabledVariable(symbol), symbol }
    if (symbol.kind === "constant") return { kind: "constant", symbol }
    return { kind: "other", symbol, env: env.inFrame(env.frame) }
  }

  /** The number of variables, including those of instantiated modules that an ENABLED uses. */
  get slotCount(): number {
    return this.variableCount + this.#enabledVariables.size
  }

  #enabledVariable(symbol: VariableSymbol): number {
    const index = this.#enabledVariables.get(symbol) ?? this.slotCount
    this.#enabledVariables.set(symbol, index)
    return index
  }

  #enter(instance: Instance, args: readonly Argument[], at: Environment, use: Environment): Environment {
    const inLet = at.letInstance(instance)
    const home = inLet?.env ?? at.inFrame(at.frame)
    if (inLet === null && instance.params.length === 0) {
      return at.inFrame(at.frame.child(instance, () => this.#frame(instance, home, at.frame.scope)))
    }
    const withArguments = instance.params.reduce((env, param, i) => {
      const argument = args[i]
      return argument === undefined ? env : env.bind(param, argumentLocal(param, argument, use))
    }, home)
    // The arguments, and names of a LET, are only valid in the JavaScript scope of this use. The definitions of the instance are therefore
    // generated inline, at each use.
    return at.inFrame(this.#frame(instance, withArguments, inline))
  }

  #frame(instance: Instance, home: Environment, scope: CodeScope): InstanceFrame {
    const substituted = new Map<Symbol, Local>()
    for (const [symbol, replacement] of instance.substitutions) {
      if (replacement.kind === "argument") {
        substituted.set(
          symbol,
          symbol.kind === "constant" && symbol.arity > 0
            ? { kind: "operatorArgument", argument: replacement.value, env: home }
            : nameLocal(replacement.value, home),
        )
      } else {
        substituted.set(symbol, { kind: "reference", reference: replacement.reference, env: home })
      }
    }
    return new InstanceFrame(scope, home.frame, substituted)
  }
}

/** The scope of instances whose definitions cannot be JavaScript functions, and are generated inline at each use. */
export const inline: CodeScope = {
  get block(): never {
    throw new Error("the definitions of this instance are generated inline, so they have no block")
  },
  compiled: new Map(),
  id: -1,
  isTop: false,
}

/** Binds the definitions of a LET. They are generated inline at each use, so that the binding is valid in every JavaScript scope. */
export const bindLet = (resolution: Resolution, expr: ExprOf<"let">, env: Environment): Environment =>
  resolution
    .let(expr)
    .reduce(
      (result, symbol) =>
        symbol.kind === "instance"
          ? result.bindInstance(symbol.instance, inline)
          : result.bind(symbol, { kind: "let", env: result, scope: inline }),
      env,
    )

/** The binding of a parameter to its argument, which is generated again at each use. */
export const argumentLocal = (param: ParameterSymbol, argument: Argument, env: Environment): Local =>
  param.arity > 0 || argument.kind === "lambda" ? { kind: "operatorArgument", argument, env } : { kind: "name", expr: argument, env }

const nameLocal = (argument: Argument, env: Environment): Local =>
  argument.kind === "lambda" ? { kind: "operatorArgument", argument, env } : { kind: "name", expr: argument, env }

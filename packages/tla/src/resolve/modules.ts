// Resolves modules: EXTENDS, declarations, definitions in their order, INSTANCE with substitutions, and inner modules.
import type { SourceLocation } from "../error.ts"
import { formatLocation, TlaError } from "../error.ts"
import { library } from "../library/library.ts"
import { counted } from "../plural.ts"
import type { ExprOf, Identifier, Module, Parameter, Unit } from "../syntax/ast.ts"
import { ExpressionResolver, rejectDuplicates } from "./expressions.ts"
import { Resolution } from "./resolution.ts"
import type { ResolvedSpec } from "./resolution.ts"
import { nearest } from "./nearest.ts"
import { direct, Scope } from "./scope.ts"
import { javaOperator, standardScope, unsupportedModules } from "./standard-modules.ts"
import type {
  ConstantSymbol,
  DefinitionSymbol,
  Instance,
  InstanceSymbol,
  ModuleScope,
  ParameterSymbol,
  Reference,
  ScopeEntry,
  Substituted,
  Symbol,
  VariableSymbol,
} from "./symbol.ts"

/** Returns the parsed module with this name, or null if there is none. */
export type ModuleFinder = (name: string) => Module | null

/** Resolves `root` and all modules that it extends or instantiates. */
export const resolveSpec = (root: Module, find: ModuleFinder): ResolvedSpec => {
  const resolver = new ModuleResolver(find)
  const scope = resolver.resolveRoot(root)
  return { root: scope, modules: resolver.modules, resolution: resolver.resolution, warnings: resolver.warnings }
}

type InnerModules = ReadonlyMap<string, ModuleScope>

class ModuleResolver {
  readonly modules = new Map<string, ModuleScope>()
  readonly resolution = new Resolution()
  readonly warnings: { readonly at: SourceLocation; readonly text: string }[] = []
  readonly #find: ModuleFinder
  readonly #inProgress: string[] = []
  readonly #expressions: ExpressionResolver
  #current: {
    readonly module: ModuleScope
    readonly inner: Map<string, ModuleScope>
    readonly pending: Map<string, DefinitionSymbol>
  } | null = null

  constructor(find: ModuleFinder) {
    this.#find = find
    this.#expressions = new ExpressionResolver(
      this.resolution,
      (node, scope) => this.#let(node, scope),
      () => this.#currentModule,
    )
  }

  resolveRoot(root: Module): ModuleScope {
    return this.#module(root, null, new Map())
  }

  #named(identifier: Identifier, inner: InnerModules, why: "EXTENDS" | "INSTANCE"): ModuleScope {
    const { name, at } = identifier
    const local = inner.get(name)
    if (local !== undefined) return local
    const known = this.modules.get(name)
    if (known !== undefined) return known
    if (this.#inProgress.includes(name)) {
      const cycle = [...this.#inProgress.slice(this.#inProgress.indexOf(name)), name].join(" -> ")
      throw new TlaError("semantic", `modules depend on each other in a circle: ${cycle}`, at, `Remove this ${why}.`)
    }
    const parsed = this.#find(name)
    if (parsed !== null) return this.#module(parsed, null, inner)
    const standard = standardScope(name, this.modules)
    if (standard !== null) return standard
    if (unsupportedModules.has(name)) {
      throw new TlaError(
        "semantic",
        `the standard module '${name}' is not supported by this engine`,
        at,
        `To use your own module '${name}', put a file ${name}.tla into the folder of the specification.`,
      )
    }
    const guess = nearest(name, [...library.keys(), ...this.modules.keys(), ...inner.keys()])
    const hint = guess !== null ? `Did you mean '${guess}'?` : `There is no file ${name}.tla, and the engine has no module of this name.`
    throw new TlaError("semantic", `cannot find the module '${name}'`, at, hint)
  }

  #module(module: Module, outer: Scope | null, inheritedModules: InnerModules): ModuleScope {
    const entries = new Map<string, ScopeEntry>()
    const result: ModuleScope = { name: module.name, source: module.source, module, entries, constants: [], variables: [], assumptions: [] }
    const scope = new Scope(outer ?? primitives, entries)
    const inner = new Map(inheritedModules)
    this.#inProgress.push(module.name)
    const enclosing = this.#current
    for (const extended of module.extends) this.#extend(result, this.#named(extended, inner, "EXTENDS"), scope, extended.at)
    this.#current = { module: result, inner, pending: new Map() }
    const outerUnits = this.#expressions.unitsByName
    this.#expressions.unitsByName = unitLocations(module)
    for (const unit of module.units) this.#unit(unit, scope, result)
    this.#expressions.unitsByName = outerUnits
    this.#rejectPending()
    this.#current = enclosing
    this.#inProgress.pop()
    if (outer === null) this.modules.set(module.name, result)
    return result
  }

  #rejectPending(): void {
    for (const symbol of this.#current?.pending.values() ?? []) {
      if (symbol.body === null) throw new TlaError("semantic", `'${symbol.name}' is declared RECURSIVE but never defined`, symbol.at)
    }
  }

  #extend(into: ModuleScope, from: ModuleScope, scope: Scope, at: SourceLocation): void {
    for (const [name, entry] of from.entries) if (!entry.local) this.#include(name, { ...entry, at }, scope, at)
    for (const constant of from.constants) if (!into.constants.includes(constant)) into.constants.push(constant)
    for (const variable of from.variables) if (!into.variables.includes(variable)) into.variables.push(variable)
    for (const assumption of from.assumptions) if (!into.assumptions.includes(assumption)) into.assumptions.push(assumption)
  }

  /** Adds a name of an extended or instantiated module to `scope`. If another module defines it, too, the first definition counts. */
  #include(name: string, entry: Omit<ScopeEntry, "isIncluded">, scope: Scope, at: SourceLocation): void {
    const known = scope.include(name, entry)
    if (known === null) return
    const [first, second] = [known.reference.symbol, entry.reference.symbol]
    if (isDeclaration(first) || isDeclaration(second)) {
      // Two declarations of a variable or a constant in different modules declare the same one.
      if (first.kind !== second.kind) scope.declare(name, entry.reference, at)
      return
    }
    const where = known.at === null ? "a standard module" : formatLocation(known.at)
    this.warnings.push({ at, text: `'${name}' is already defined by ${where}, so the definition in the module named here is not used` })
  }

  #unit(unit: Unit, scope: Scope, module: ModuleScope): void {
    switch (unit.kind) {
      case "constants":
        for (const param of unit.params) {
          if (isDeclared(param.name, "constant", scope)) continue
          const symbol: ConstantSymbol = { kind: "constant", name: param.name, arity: param.arity, at: param.at }
          scope.declare(param.name, direct(symbol), param.at)
          module.constants.push(symbol)
        }
        return
      case "variables":
        for (const { name, at } of unit.names) {
          if (isDeclared(name, "variable", scope)) continue
          const symbol: VariableSymbol = { kind: "variable", name, at }
          scope.declare(name, direct(symbol), at)
          module.variables.push(symbol)
        }
        return
      case "assume":
        this.#expressions.expression(unit.body, scope)
        if (unit.name !== null)
          scope.declare(unit.name.name, direct({ kind: "fact", name: unit.name.name, at: unit.name.at, expr: unit.body }), unit.name.at)
        module.assumptions.push({ name: unit.name?.name ?? null, expr: unit.body, at: unit.at, isAxiom: unit.isAxiom })
        return
      case "theorem":
        if (unit.body !== null) this.#expressions.expression(unit.body, scope)
        if (unit.name !== null)
          scope.declare(unit.name.name, direct({ kind: "fact", name: unit.name.name, at: unit.name.at, expr: unit.body }), unit.name.at)
        return
      case "module": {
        const inner = this.#module(unit.module, scope, this.#current?.inner ?? new Map())
        this.#current?.inner.set(unit.module.name, inner)
        return
      }
      case "operator":
      case "function":
      case "instance":
      case "recursive":
        this.#definition(unit, scope, false)
    }
  }

  /** Resolves a definition at module level or in a LET. Returns its symbol, or null for RECURSIVE and an unnamed INSTANCE. */
  #definition(unit: DefinitionUnit, scope: Scope, inLet: boolean): DefinitionSymbol | InstanceSymbol | null {
    switch (unit.kind) {
      case "recursive":
        for (const operator of unit.operators) {
          const replacement = inLet
            ? null
            : this.#inJava(
                operator.name,
                Array.from({ length: operator.arity }, () => 0),
              )
          if (replacement !== null) {
            scope.declare(operator.name, replacement, operator.at)
            continue
          }
          const params = Array.from({ length: operator.arity }, (_, i): ParameterSymbol => ({
            kind: "parameter",
            name: `#${i}`,
            arity: 0,
            at: operator.at,
          }))
          const symbol = this.#newDefinition(operator.name, params, operator.at, inLet, true)
          scope.declare(operator.name, direct(symbol), operator.at)
          this.#current?.pending.set(operator.name, symbol)
        }
        return null
      case "operator":
        return this.#operator(unit, scope, inLet)
      case "function": {
        const symbol = this.#newDefinition(unit.name.name, [], unit.name.at, inLet, true)
        const self = new Scope(scope)
        self.declare(unit.name.name, direct(symbol), unit.name.at)
        this.#expressions.expression(unit.body, this.#expressions.bounds(unit.bounds, self))
        symbol.body = { kind: "function", bounds: unit.bounds, expr: unit.body }
        scope.declare(unit.name.name, direct(symbol), unit.name.at, unit.local)
        return symbol
      }
      case "instance":
        return this.#instance(unit, scope)
    }
  }

  #operator(unit: Extract<Unit, { kind: "operator" }>, scope: Scope, inLet: boolean): DefinitionSymbol {
    const { name, at } = unit.name
    const pending = this.#current?.pending.get(name)
    const declared = pending !== undefined && pending.body === null && scope.lookup(name)?.reference.symbol === pending ? pending : null
    if (declared !== null && declared.arity !== unit.params.length) {
      throw new TlaError(
        "semantic",
        `'${name}' is declared RECURSIVE with ${counted(declared.arity, "argument")} (${formatLocation(declared.at)}) but defined with ${unit.params.length}`,
        at,
      )
    }
    rejectDuplicates(unit.params, "parameter")
    const inner = new Scope(scope)
    const params = this.#parameters(unit.params, inner)
    const symbol = declared === null ? this.#newDefinition(name, params, at, inLet, false) : declared
    // The symbol of a RECURSIVE declaration has only placeholder parameters. The definition replaces them in the same symbol, because
    // earlier uses refer to that symbol.
    if (declared !== null) (declared.params as ParameterSymbol[]).splice(0, params.length, ...params)
    this.#expressions.expression(unit.body, inner)
    symbol.body = { kind: "expression", expr: unit.body }
    // Like SANY, ignores LOCAL if the name is declared RECURSIVE.
    const arities = unit.params.map(({ arity }) => arity)
    const reference = (inLet ? null : this.#inJava(name, arities)) ?? direct(symbol)
    if (declared === null) scope.declare(name, reference, at, unit.local)
    return symbol
  }

  /** The built-in operator that replaces a definition of the current module, because TLC implements it in Java. */
  #inJava(name: string, arities: readonly number[]): Reference | null {
    const module = this.#current?.module.name
    return module === undefined || this.#inProgress.at(-1) !== module ? null : javaOperator(module, name, arities)
  }

  #newDefinition(
    name: string,
    params: readonly ParameterSymbol[],
    at: SourceLocation,
    inLet: boolean,
    recursive: boolean,
  ): DefinitionSymbol {
    return { kind: "definition", name, params, arity: params.length, at, module: this.#currentModule, inLet, recursive, body: null }
  }

  get #currentModule(): ModuleScope {
    if (this.#current === null) throw new Error("no module is being resolved")
    return this.#current.module
  }

  #parameters(params: readonly Parameter[], scope: Scope): ParameterSymbol[] {
    return params.map((param) => {
      const symbol: ParameterSymbol = { kind: "parameter", name: param.name, arity: param.arity, at: param.at }
      scope.declare(param.name, direct(symbol), param.at)
      return symbol
    })
  }

  #let(node: ExprOf<"let">, scope: Scope): void {
    const symbols: (DefinitionSymbol | InstanceSymbol)[] = []
    for (const unit of node.units) {
      if (!isDefinition(unit))
        throw new TlaError(
          "semantic",
          `a LET cannot contain ${unit.kind === "module" ? "a module" : `a declaration of ${unit.kind}`}`,
          unit.at,
        )
      const symbol = this.#definition(unit, scope, true)
      if (symbol !== null) symbols.push(symbol)
    }
    this.resolution.setLet(node, symbols)
  }

  #instance(unit: Extract<Unit, { kind: "instance" }>, scope: Scope): InstanceSymbol | null {
    const module = this.#named(unit.module, this.#current?.inner ?? new Map(), "INSTANCE")
    const inner = new Scope(scope)
    const params = this.#parameters(unit.params, inner)
    const substitutions = new Map<ConstantSymbol | VariableSymbol, Substituted>()
    rejectDuplicates(unit.substitutions, "substitution for")
    const declared = [...module.constants, ...module.variables]
    for (const substitution of unit.substitutions) {
      const symbol = declared.find((candidate) => candidate.name === substitution.name)
      if (symbol === undefined) {
        const guess = nearest(
          substitution.name,
          declared.map((candidate) => candidate.name),
        )
        throw new TlaError(
          "semantic",
          `module '${module.name}' declares no constant or variable '${substitution.name}'`,
          substitution.at,
          guess === null ? null : `Did you mean '${guess}'?`,
        )
      }
      this.#expressions.argument(substitution.value, symbol.kind === "constant" ? symbol.arity : 0, inner)
      substitutions.set(symbol, { kind: "argument", value: substitution.value })
    }
    for (const symbol of declared) {
      if (substitutions.has(symbol)) continue
      const reference = this.#implicit(symbol, inner, unit.module)
      if (reference.symbol !== symbol) substitutions.set(symbol, { kind: "reference", reference })
    }
    const instance: Instance = { module, params, substitutions, at: unit.at }
    if (unit.name !== null) {
      const symbol: InstanceSymbol = { kind: "instance", name: unit.name.name, arity: params.length, instance }
      scope.declare(unit.name.name, direct(symbol), unit.name.at, unit.local)
      return symbol
    }
    for (const [name, entry] of module.entries) {
      const { symbol, through } = entry.reference
      if (entry.local || symbol.kind === "constant" || symbol.kind === "variable") continue
      const plain = symbol.kind === "library" || substitutions.size === 0
      const reference = plain ? entry.reference : { through: [{ instance, args: [] }, ...through], symbol }
      this.#include(name, { reference, local: unit.local, at: unit.at, isDefault: entry.isDefault }, scope, unit.at)
    }
    return null
  }

  #implicit(symbol: ConstantSymbol | VariableSymbol, scope: Scope, module: Identifier): Reference {
    const entry = scope.lookup(symbol.name)
    if (entry !== null) return entry.reference
    throw new TlaError(
      "semantic",
      `the ${symbol.kind} '${symbol.name}' of module '${module.name}' has no substitution`,
      module.at,
      `Add WITH ${symbol.name} <- …, or declare '${symbol.name}' here.`,
    )
  }
}

const isDeclaration = (symbol: Symbol): boolean => symbol.kind === "constant" || symbol.kind === "variable"

/** True if an extended module declares the same name. The declaration is then redundant, for which SANY prints a warning. */
const isDeclared = (name: string, kind: "constant" | "variable", scope: Scope): boolean => {
  const known = scope.lookup(name)
  return known !== null && known.isIncluded && known.reference.symbol.kind === kind
}

const unitLocations = (module: Module): ReadonlyMap<string, SourceLocation> =>
  new Map(
    module.units.flatMap((unit): (readonly [string, SourceLocation])[] => {
      if (unit.kind === "operator" || unit.kind === "function") return [[unit.name.name, unit.at]]
      if (unit.kind === "instance" && unit.name !== null) return [[unit.name.name, unit.at]]
      if (unit.kind === "variables") return unit.names.map(({ name, at }) => [name, at])
      return unit.kind === "constants" ? unit.params.map(({ name, at }) => [name, at]) : []
    }),
  )

type DefinitionUnit = Extract<Unit, { kind: "operator" | "function" | "instance" | "recursive" }>

const isDefinition = (unit: Unit): unit is DefinitionUnit =>
  unit.kind === "operator" || unit.kind === "function" || unit.kind === "instance" || unit.kind === "recursive"

const primitives = new Scope(
  null,
  new Map(
    (["BOOLEAN", "STRING"] as const).map((name) => [
      name,
      { reference: direct({ kind: "primitive", name, arity: 0 }), local: false, at: null, isDefault: false, isIncluded: false },
    ]),
  ),
)

// A compiled specification with its configuration. `Search`, `Oracle` and `Inspector` use it.
import type { ActionCall } from "../compile/action-trail.ts"
import type { Config } from "../config.ts"
import { formatLocation, type SourceLocation, TlaError } from "../error.ts"
import { Block } from "../compile/block.ts"
import { InstanceFrame } from "../compile/environment.ts"
import type { CodeScope } from "../compile/environment.ts"
import { Generator } from "../compile/generator.ts"
import type { Probes } from "../compile/probes.ts"
import { compileProgram } from "../compile/program.ts"
import type { Entries, Formula, Program } from "../compile/program.ts"
import { Linker } from "../compile/references.ts"
import { StrictnessAnalysis } from "../compile/strictness.ts"
import { successorTests } from "../compile/successor-tests.ts"
import { UsageAnalysis } from "../compile/usage.ts"
import type { Host } from "../library/library.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import type { DefinitionSymbol, Symbol } from "../resolve/symbol.ts"
import { cachedUpdates, type StoredUpdate } from "../value/update-cache.ts"
import { ValueTable } from "../value/value-table.ts"
import { toText } from "../value/text.ts"
import type { Value } from "../value/value.ts"
import { bindConstants } from "./binding.ts"
import type { ConstantValues } from "./binding.ts"
import { ModelContext } from "./context.ts"
import { namedDefinition, withConjuncts } from "./conjuncts.ts"
import type { Conjuncts } from "./conjuncts.ts"
import { selectFormulas, formulaIn, referenceTo } from "./formulas.ts"
import { type Inspection, inspectionsOf } from "./inspections.ts"
import type { ModeName, FormulaBuilder, Roles } from "./formulas.ts"
import { registerTexts } from "./text-order.ts"

/** A compiled specification. */
export class Model {
  readonly spec: ResolvedSpec
  readonly config: Config
  readonly valueTable: ValueTable
  readonly context: ModelContext
  readonly variables: readonly string[]
  /** Findings that are not errors: an EXCEPT with a key that the function does not have. */
  readonly warnings: Map<string, { readonly at: SourceLocation; readonly text: string }>
  /** The keys of the formulas in `program.evaluate`. */
  readonly roles: Roles
  readonly conjuncts: Conjuncts
  readonly program: Program
  readonly #binding: ReturnType<typeof bindConstants>
  readonly #storedUpdate: StoredUpdate
  readonly #probes: Probes | undefined
  /** The values of constants in addition to those of the configuration. */
  readonly #constants: ConstantValues
  /** The compiled inspections, which the models with the same compiled program share. */
  readonly #shared: { inspected?: ReturnType<Model["compileInspections"]> }

  /** `compiled` is another model of the same specification. The new model uses the compiled program and the value table of that model. */
  constructor(
    spec: ResolvedSpec,
    config: Config,
    constants: ConstantValues = {},
    compiled?: Model,
    host: Host | null = null,
    probes?: Probes,
  ) {
    this.#probes = probes
    this.spec = spec
    this.config = config
    this.#constants = constants
    this.#shared = compiled === undefined ? {} : compiled.#shared
    this.valueTable = compiled?.valueTable ?? new ValueTable()
    this.#storedUpdate = compiled === undefined ? cachedUpdates(this.valueTable) : compiled.#storedUpdate
    this.context = compiled?.context ?? new ModelContext(this.valueTable, host)
    this.warnings =
      compiled?.warnings ??
      new Map(
        [...spec.warnings, ...(config.warnings ?? [])].map(({ at, text }) => [`${at.file}:${at.line}:${at.column} ${text}`, { at, text }]),
      )
    this.variables = [...new Set(spec.root.variables.map((variable) => variable.name))]
    if (compiled === undefined) registerTexts(spec, config, this.valueTable)
    this.#binding = bindConstants(spec, config, this.valueTable, constants)
    for (const warning of this.#binding.warnings) this.warnings.set(`${warning.at.file}:${warning.at.line}:${warning.at.column}`, warning)
    if (compiled !== undefined) {
      this.program = compiled.program.withConstants(this.#binding.values)
      this.roles = compiled.roles
      this.conjuncts = compiled.conjuncts
      return
    }
    const { program, selected } = this.#compile((builder) => withConjuncts(selectFormulas(spec, config, builder), builder))
    this.program = program
    this.roles = selected.roles
    this.conjuncts = selected.conjuncts
    for (const { at, text } of selected.warnings) this.warnings.set(`${at.file}:${at.line}:${at.column} ${text}`, { at, text })
  }

  /**
   * The same model with other values of constants, without compiling it again.
   *
   * @throws TlaError if a constant with a number or boolean value changes, because the compiled program contains these values
   */
  withSimilarConstants(constants: ConstantValues): Model {
    const other = new Model(this.spec, this.config, constants, this)
    for (const [symbol, value] of this.#binding.values) {
      const now = other.#binding.values.get(symbol)
      if (now !== value && (typeof value !== "object" || typeof now !== "object"))
        throw new TlaError("config", `the constant '${symbol.name}' cannot change from ${toText(value)} without a new compilation`, null)
    }
    return other
  }

  /** The same model with an empty value table, which frees the memory of all states. */
  renewed(): Model {
    return new Model(this.spec, this.config, this.#constants, undefined, this.context.host)
  }

  /** The values of the constants. */
  get constants(): ReadonlyMap<Symbol, Value> {
    return this.#binding.values
  }

  /** The warnings with their locations. */
  get warningLines(): readonly string[] {
    return [...this.warnings.values()].map(({ at, text }) => `${formatLocation(at)}: ${text}`)
  }

  /**
   * True if the configuration names a behaviour. Without a behaviour, a search checks only the assumptions and the POSTCONDITION, and fails
   * if the module has variables.
   */
  get hasBehavior(): boolean {
    return this.program.generate.size > 0
  }

  /**
   * Compiles any definition of the root module into a separate program, which uses the constants and the value table of this model. `args`
   * are the values of the definition's parameters.
   */
  compileValue(symbol: DefinitionSymbol, mode: ModeName, args: readonly Value[]): Program {
    const valueOf = (builder: FormulaBuilder): Formula => {
      const named = builder.formula(referenceTo(symbol, this.spec), mode)
      const { current, next, temporal } = builder.usage.of(named.expr, named.env)
      if (temporal || (mode === "constant" && (current !== 0n || next !== 0n))) {
        const what = temporal ? "is a temporal formula" : "refers to variables"
        throw new TlaError("evaluation", `'${symbol.name}' ${what}, so it has no value outside of a state`, symbol.at)
      }
      const definition = namedDefinition(named, builder)
      if (definition === undefined) return named
      const { expr, env } = definition.body
      return { expr, env: definition.symbol.params.reduce((result, param, i) => result.bindValue(param, `values_[${i}]`), env) }
    }
    return this.compileFormula(valueOf, args)
  }

  /**
   * Compiles a formula into a separate program, with the key `value`. The generated code can read `args` as `values_[i]`, also after their
   * values have changed.
   */
  compileFormula(make: (builder: FormulaBuilder) => Formula, args: readonly Value[]): Program {
    return this.#compile((builder) => ({ entries: { actions: new Map(), values: new Map([["value", make(builder)]]) } }), args).program
  }

  /**
   * Compiles the invariants and step properties of the configuration into a program that fetches each variable at its first read.
   * An invariant that is a conjunction gets one entry for each conjunct.
   */
  compileInspections(): { readonly program: Program; readonly inspections: readonly Inspection[] } {
    const { inspected } = this.#shared
    if (inspected !== undefined) return { ...inspected, program: inspected.program.withConstants(this.#binding.values) }
    const { program, selected } = this.#compile((builder) => inspectionsOf(this.spec, this.config, builder), [], true)
    return (this.#shared.inspected = { program, inspections: selected.inspections })
  }

  /** Compiles the next-state relation into a separate program, which records its named actions in `trail`. */
  compileNext(trail: ActionCall[]): Program {
    return this.#compile((builder) => {
      const { actions } = selectFormulas(this.spec, this.config, builder).entries
      return { entries: { actions: new Map([...actions].filter(([name]) => name === "Next")), values: new Map() }, trail }
    }).program
  }

  #compile<T extends { readonly entries: Entries; readonly trail?: ActionCall[] }>(
    select: (builder: FormulaBuilder) => T,
    args: readonly Value[] = [],
    suppliesVariables = false,
  ): { readonly program: Program; readonly selected: T } {
    const top: CodeScope = { block: new Block(), compiled: new Map(), id: 0, isTop: true }
    const frame = new InstanceFrame(top, null, new Map())
    const linker = new Linker(this.spec.resolution, this.spec.root.variables, this.#binding, frame)
    const usage = new UsageAnalysis(linker)
    const { overrides, moduleOverrides } = this.#binding
    const strictness = new StrictnessAnalysis(this.spec.resolution, new Set([...overrides.keys(), ...moduleOverrides.keys()]))
    const missingKey = (at: SourceLocation, key: Value): void => {
      const text = `EXCEPT names ${toText(key)}, which is not in the domain of the function; the function stays as it is`
      this.warnings.set(`${at.file}:${at.line}:${at.column}`, { at, text })
    }
    const generator = new Generator({
      linker,
      usage,
      strictness,
      valueTable: this.valueTable,
      context: this.context,
      top,
      tests: successorTests,
      missingKey,
      suppliesVariables,
      storedUpdate: this.#storedUpdate,
      constantValues: this.#binding.values,
    })
    if (args.length > 0) top.block.push(`const values_ = ${generator.constant(args)};`)
    const selected = select({ formula: (expr, mode) => formulaIn(frame, expr, mode), linker, usage })
    generator.probes = this.#probes
    generator.trail = selected.trail
    return { program: compileProgram(generator, this.variables, selected.entries), selected }
  }

  /**
   * Copies a state, and evaluates its lazy values. If they were evaluated later, they would read another state, which the program has
   * loaded meanwhile.
   */
  withoutLazyValues(state: readonly Value[]): readonly Value[] {
    return state.map((value) => this.valueTable.decode(this.valueTable.encode(value)))
  }

  /** The name of a formula in the configuration, from its key. */
  static nameOf(key: string): string {
    return key.split(":")[1] ?? key
  }
}

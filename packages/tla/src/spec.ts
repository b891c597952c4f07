// Loads specifications, and provides the functions to check and evaluate them.
import { parseConfig } from "./config.ts"
import type { Config } from "./config.ts"
import { TlaError } from "./error.ts"
import { Search } from "./explore/search.ts"
import type { CheckOptions, CheckResult } from "./explore/result.ts"
import { loadModules } from "./model/load.ts"
import type { SourceFinder } from "./model/load.ts"
import { Model } from "./model/model.ts"
import { definitionTaking } from "./model/binding.ts"
import type { ConstantValues } from "./model/binding.ts"
import type { Cause } from "./explanation/cause.ts"
import { causeOf, type Violated } from "./explanation/violation.ts"
import { Inspector } from "./inspector.ts"
import type { Host } from "./library/library.ts"
import { Oracle } from "./oracle.ts"
import type { ThreadSearch } from "./parallel/thread-search.ts"
import { Simulation, type SimulationOptions, type SimulationResult } from "./simulation/simulation.ts"
import type { Identifier, Source } from "./syntax/ast.ts"
import { TraceChecker, type TraceOptions } from "./trace-check/trace-checker.ts"
import type { PlainData } from "./value/plain.ts"
import { fromPlain, toPlain } from "./value/plain.ts"
import { toText } from "./value/text.ts"
import type { Value } from "./value/value.ts"

/** The texts of a specification: its modules, the name of the root module, and the configuration. */
export type SpecInput = {
  /** Module texts by name. Messages refer to a module M as `M.tla`. */
  readonly modules: ReadonlyMap<string, string>
  readonly root: string
  /** The text of a TLC configuration. Without it, `check` evaluates only the assumptions, and fails if the module has variables. */
  readonly config?: string
  readonly configName?: string
  /** Values of constants, in addition to those of the configuration. */
  readonly constants?: ConstantValues
  /** Access to files and programs. Without it, the operators of modules such as IOUtils fail. */
  readonly host?: Host
}

/**
 * Loads a specification. The caller must first load the grammar with `initGrammar`. Only `loadFiles` in `files.ts` does this itself.
 *
 * @throws TlaError if the text or the configuration is invalid
 */
export const loadSpec = async (input: SpecInput): Promise<Spec> => {
  const find = (name: string): Source | null => {
    const text = input.modules.get(name)
    return text === undefined ? null : { file: `${name}.tla`, text }
  }
  const root = find(input.root)
  if (root === null) throw new TlaError("semantic", `no text is given for the module '${input.root}'`, null)
  const config = { file: input.configName ?? `${input.root}.cfg`, text: input.config ?? "" }
  return loadSource(root, find, config, undefined, input.constants, input.host ?? null)
}

/** Names of definitions to check in place of those in the configuration. */
export type ReplacementChecks = { readonly invariants: readonly string[]; readonly properties: readonly string[] }

/**
 * Loads a specification. `find` returns other modules by name. `constants` are added to those of the configuration. Without a `host`, the
 * operators for files and programs fail.
 */
export const loadSource = async (
  root: Source,
  find: SourceFinder,
  config: Source,
  checks?: ReplacementChecks,
  constants: ConstantValues = {},
  host: Host | null = null,
): Promise<Spec> => {
  const parsed = parseConfig(config)
  const at = { file: config.file, line: 1, column: 1, endLine: 1, endColumn: 1 }
  const named = (names: readonly string[]): readonly Identifier[] => names.map((name) => ({ name, at }))
  const adjusted = checks === undefined ? parsed : { ...parsed, invariants: named(checks.invariants), properties: named(checks.properties) }
  return loadConfigured(root, find, adjusted, constants, host)
}

/** Loads a specification with a configuration that is already parsed. */
export const loadConfigured = async (
  root: Source,
  find: SourceFinder,
  config: Config,
  constants: ConstantValues = {},
  host: Host | null = null,
): Promise<Spec> => {
  try {
    return new Spec(new Model(await loadModules(root, find), config, constants, undefined, host))
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new TlaError(
      "syntax",
      `${root.file}, or a module that it uses, contains an expression that is nested too deeply`,
      null,
      "Break it into definitions.",
    )
  }
}

/** The compiled model of a specification, for the reports of this package. */
export let modelOf: (spec: Spec) => Model

/** A loaded specification. */
export class Spec {
  readonly #model: Model
  #oracle: Oracle | null = null
  #inspector: Inspector | null = null

  static {
    modelOf = (spec) => spec.#model
  }

  constructor(model: Model) {
    this.#model = model
  }

  /**
   * The same specification with other values for the constants that the configuration does not set, without parsing its text again. Values
   * and states of one `Spec` are not valid for the other.
   */
  withConstants(constants: ConstantValues): Spec {
    return new Spec(new Model(this.#model.spec, this.#model.config, constants, undefined, this.#model.context.host))
  }

  /**
   * Like `withConstants`, but also without compiling the specification again, which is much faster. A constant cannot change if its old or
   * new value is a number or a boolean, because the compiled code contains such values. Both specifications share one table of values. Its
   * memory is freed only when neither specification is in use.
   */
  withSimilarConstants(constants: ConstantValues): Spec {
    return new Spec(this.#model.withSimilarConstants(constants))
  }

  /** The configuration. `postcondition` is the former field for a single postcondition. */
  get config(): Config & { readonly postcondition: Identifier | null } {
    const { config } = this.#model
    return { ...config, postcondition: config.postconditions[0] ?? null }
  }

  /** The modules that were read from files, beginning with the root module. */
  get sources(): readonly Source[] {
    const { root, modules } = this.#model.spec
    return [root, ...modules.values()].flatMap(({ source }, index, all) =>
      source.text === "" || all.findIndex((other) => other.source.file === source.file) < index ? [] : [source],
    )
  }

  /** The names of the variables, in the order of their declaration. */
  get variables(): readonly string[] {
    return this.#model.variables
  }

  /** The configured properties that contain a part of the form `[][A]_v`, which restricts steps. */
  get stepProperties(): readonly string[] {
    return [...new Set(this.#model.roles.steps.map((key) => Model.nameOf(key)))]
  }

  /** The names of the actions in the next-state relation, in the order in which the relation uses them. */
  get actions(): readonly string[] {
    const { subactions } = this.#model.program
    return [...new Set(subactions.filter(({ isTaken, isInitial }) => isTaken && !isInitial).map(({ name }) => name))]
  }

  /** Searches all reachable states. This is synchronous; use a worker if the thread has other work. */
  check(options: CheckOptions = {}): CheckResult {
    return this.search(options).run()
  }

  /** The same search before it begins. */
  search(options: CheckOptions = {}): Search {
    return new Search(this.#model, options)
  }

  /** A search with which this thread can help another one (see `help`). */
  get threadSearch(): ThreadSearch {
    return new Search(this.#model, {})
  }

  /** Checks random behaviours. This is synchronous, like `check`. */
  simulate(options: SimulationOptions): SimulationResult {
    return new Simulation(this.#model, options).run()
  }

  /** Checks a recorded trace of a program, line by line. */
  traceChecker(options: TraceOptions = {}): TraceChecker {
    return new TraceChecker(this.#model, options)
  }

  /** The part of the violated formula that is false in the last state or step of the counterexample. Null if it is unknown. */
  causeOf(result: Violated): Cause | null {
    return causeOf(this.#model, result)
  }

  /** Evaluates an operator of the root module. The operator must not refer to variables. Arguments and result are plain data. */
  evaluate(name: string, args: readonly PlainData[] = []): PlainData {
    return toPlain(this.#evaluate(name, args))
  }

  /**
   * Evaluates a definition without parameters once. Returns its value as TLA+ text and as plain data, which is null for infinite sets.
   * `onPrint` receives the output of Print and PrintT.
   */
  evaluation(name: string, onPrint: (text: string) => void): { readonly text: string; readonly data: PlainData | null } {
    this.#model.context.onPrint = onPrint
    const value = this.#evaluate(name, [], false)
    const text = toText(value)
    try {
      return { text, data: toPlain(value) }
    } catch {
      return { text, data: null }
    }
  }

  /** Like `evaluate`, but returns TLA+ text. */
  evaluateText(name: string, args: readonly PlainData[] = []): string {
    return toText(this.#evaluate(name, args))
  }

  /** Finds initial states and successors, and checks single states and steps. */
  get oracle(): Oracle {
    this.#oracle ??= new Oracle(this.#model)
    return this.#oracle
  }

  /** Evaluates the invariants and step properties one by one, and reports the variables that each of them reads. */
  get inspector(): Inspector {
    this.#inspector ??= new Inspector(this.#model)
    return this.#inspector
  }

  /** `isStored` is true if the value must be finite. */
  #evaluate(name: string, args: readonly PlainData[], isStored = true): Value {
    const { spec } = this.#model
    const program = this.#model.compileValue(
      definitionTaking(spec, { name, at: spec.root.module.at }, args.length),
      "constant",
      args.map((arg) => fromPlain(arg, this.#model.valueTable)),
    )
    try {
      const value = program.evaluate.get("value")?.() ?? false
      if (isStored) this.#model.valueTable.encode(value)
      return value
    } catch (error) {
      throw program.explain(error)
    }
  }
}

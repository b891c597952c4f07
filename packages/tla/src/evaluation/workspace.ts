// Evaluates expressions that a user types, together with earlier definitions and with the definitions of a specification.
import type { Config, ConfigConstant } from "../config.ts"
import { TlaError, type SourceLocation } from "../error.ts"
import { library, type Host } from "../library/library.ts"
import { loadModules, type SourceFinder } from "../model/load.ts"
import type { ConstantSymbol } from "../resolve/symbol.ts"
import { loadConfigured, type Spec } from "../spec.ts"
import type { Source } from "../syntax/ast.ts"
import type { PlainData } from "../value/plain.ts"
import { definedName, tokensIn } from "./typed-text.ts"

/** The specification whose definitions an expression can use. `config` has the values of its constants. */
export type WorkspaceBase = { readonly module: Source; readonly find: SourceFinder; readonly config: Config }

/** The value of an expression, as TLA+ text and as plain data. `data` is null for an infinite set. */
export type Evaluation = { readonly text: string; readonly data: PlainData | null }

/** The modules that every expression can use, unless the specification defines the same names. */
const usualModules: readonly string[] = ["Integers", "Sequences", "FiniteSets", "Bags", "TLC"]

const moduleName = "Prompt"
const resultName = "Prompt_value"

/** A typed text in the generated module. `name` describes it in messages. */
type Piece = { readonly name: string; readonly text: string }

const withoutBehaviour: Omit<Config, "constants" | "overrides"> = {
  specification: null,
  init: null,
  next: null,
  invariants: [],
  properties: [],
  constraints: [],
  actionConstraints: [],
  symmetry: null,
  view: null,
  alias: null,
  postconditions: [],
  checkDeadlock: null,
}

/** The names of a specification, and its configuration without anything to check. `operators` defines its constants that are operators. */
type Prepared = {
  readonly names: ReadonlySet<string>
  readonly config: Config
  readonly modules: readonly string[]
  readonly operators: string
}

/** Gives each constant without a value a model value with the name of the constant. An operator returns this model value. */
const prepare = async ({ module, find, config }: WorkspaceBase): Promise<Prepared> => {
  const { root } = await loadModules(module, find)
  const given = new Set([...config.constants, ...config.overrides].map(({ name }) => name))
  const missing = root.constants.filter(({ name }) => !given.has(name))
  const operators = missing.filter(({ arity }) => arity > 0)
  const valueOf = ({ name, at, arity }: ConstantSymbol): ConfigConstant => ({
    name: arity > 0 ? `${moduleName}_value_${name}` : name,
    at,
    module: null,
    value: { kind: "modelValue", name, at },
  })
  const definitionOf = (name: string): string => `${moduleName}_operator_${name}`
  const names = new Set(root.entries.keys())
  return {
    names,
    modules: [root.name],
    operators: operators
      .map((symbol) => {
        const parameters = Array.from({ length: symbol.arity }, (_, i) => `${moduleName}_${i}`)
        const { name: value } = valueOf(symbol)
        return ` CONSTANT ${value} ${definitionOf(symbol.name)}(${parameters.join(", ")}) == ${value}`
      })
      .join(""),
    config: {
      ...withoutBehaviour,
      constants: [...config.constants, ...missing.map(valueOf)],
      overrides: [...config.overrides, ...operators.map(({ name, at }) => ({ name, at, module: null, definition: definitionOf(name) }))],
    },
  }
}

const nothing: Prepared = { names: new Set(), modules: [], operators: "", config: { ...withoutBehaviour, constants: [], overrides: [] } }

export type WorkspaceOptions = {
  /** Receives the output of Print and PrintT. */
  readonly onPrint?: (text: string) => void
  /** Calls each evaluation, for example to end it after a while. */
  readonly evaluating?: <T>(run: () => T) => T
  /** Access to files and programs. Without it, the operators of modules such as IOUtils fail. */
  readonly host?: Host
}

/** Definitions and expressions that a user types one after the other. */
export class Workspace {
  readonly #base: WorkspaceBase | null
  readonly #options: WorkspaceOptions
  #prepared: Promise<Prepared> | null = null
  #definitions: readonly string[] = []

  constructor(base: WorkspaceBase | null, options: WorkspaceOptions = {}) {
    this.#base = base
    this.#options = options
  }

  /** The definitions in the order in which they were added. */
  get definitions(): readonly string[] {
    return this.#definitions
  }

  /**
   * Adds a definition. It replaces an earlier definition of the same name.
   *
   * @throws TlaError if the definition is wrong
   */
  async define(text: string): Promise<void> {
    const name = definedName(text)
    const definitions = [...this.#definitions.filter((other) => definedName(other) !== name), text]
    await this.#run(definitions, "TRUE", () => undefined)
    this.#definitions = definitions
  }

  /**
   * Evaluates an expression.
   *
   * @throws TlaError if the expression is wrong or has no value
   */
  evaluate(text: string): Promise<Evaluation> {
    return this.#run(this.#definitions, text, (spec) => spec.evaluation(resultName, this.#options.onPrint ?? (() => undefined)))
  }

  /** Loads a module with these definitions and this expression. Locations in errors refer to the typed texts. */
  async #run<T>(definitions: readonly string[], expression: string, use: (spec: Spec) => T): Promise<T> {
    const base = this.#base
    this.#prepared ??= base === null ? Promise.resolve(nothing) : prepare(base)
    const { names, config, modules, operators } = await this.#prepared
    const pieces: readonly Piece[] = [
      ...definitions.map((text) => ({ name: `definition of ${definedName(text)}`, text })),
      { name: "expression", text: expression },
    ]
    const extended = [...modules, ...modulesFor(pieces, names)]
    const header = `---- MODULE ${moduleName} ----\n${extended.length === 0 ? "" : `EXTENDS ${extended.join(", ")}`}${operators}\n`
    const texts = pieces.map(({ text }, index) => (index === pieces.length - 1 ? `${resultName} ==\n${text}\n` : `${text}\n`))
    const root = { file: `${moduleName}.tla`, text: `${header}${texts.join("")}====\n` }
    const find: SourceFinder = (name) => (base !== null && name === modules[0] ? base.module : (base?.find(name) ?? null))
    try {
      const { host = null, evaluating = (run) => run() } = this.#options
      const spec = await loadConfigured(root, find, config, undefined, host)
      return evaluating(() => use(spec))
    } catch (error) {
      throw error instanceof TlaError ? relocated(error, pieces, texts) : error
    }
  }
}

/** The modules of the library that the texts use. Omits modules that define a name of the specification in another way. */
const modulesFor = (pieces: readonly Piece[], names: ReadonlySet<string>): readonly string[] => {
  const words = new Set(pieces.flatMap(({ text }) => tokensIn(text).tokens.map((token) => token.text)))
  const own = new Set(pieces.slice(0, -1).map(({ text }) => definedName(text)))
  const operators = (module: string): readonly string[] => [...(library.get(module)?.operators.keys() ?? [])]
  const isFree = (module: string): boolean => operators(module).every((name) => !names.has(name) && !own.has(name))
  const usual = usualModules.filter((module) => isFree(module))
  const known = new Set([...names, ...own, ...usual.flatMap(operators)])
  const further = [...library.keys()].filter((module) => {
    const isNeeded = !usual.includes(module) && operators(module).some((name) => words.has(name) && !known.has(name))
    if (!isNeeded || !isFree(module)) return false
    for (const name of operators(module)) known.add(name)
    return true
  })
  return [...usual, ...further]
}

/** Replaces locations in the generated module by locations in the typed texts. */
const relocated = (error: TlaError, pieces: readonly Piece[], texts: readonly string[]): TlaError => {
  const move = (at: SourceLocation): SourceLocation => {
    if (at.file !== `${moduleName}.tla`) return at
    let first = 3
    for (const [index, piece] of pieces.entries()) {
      const isLast = index === pieces.length - 1
      const lines = (texts[index] ?? "").split("\n").length - 1
      if (at.line >= first + lines && !isLast) {
        first += lines
        continue
      }
      const typed = piece.text.split("\n")
      const line = Math.max(at.line - first + (isLast ? 0 : 1), 1)
      // An error at the end of the text has the location of the next line.
      if (line > typed.length) {
        const column = (typed.at(-1) ?? "").length + 1
        return { file: piece.name, line: typed.length, column, endLine: typed.length, endColumn: column }
      }
      return { ...at, file: piece.name, line, endLine: line + at.endLine - at.line }
    }
    return at
  }
  const moved = new TlaError(
    error.kind,
    error.detail.replaceAll(`'${resultName}'`, "the expression"),
    error.at === null ? null : move(error.at),
    error.hint,
  )
  moved.frames = error.frames.map((frame) => ({
    ...frame,
    at: move(frame.at),
    definition: frame.definition === resultName ? null : frame.definition,
  }))
  return moved
}

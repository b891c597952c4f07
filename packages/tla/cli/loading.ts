/** Loads the specification that a command line names. */
import { dirname, resolve } from "node:path"
import { parseConfig, type Config } from "../src/config.ts"
import { TlaError, type SourceLocation } from "../src/error.ts"
import { loadModel, moduleFinder, readSource } from "../src/files.ts"
import type { Spec } from "../src/spec.ts"
import type { Identifier, Source } from "../src/syntax/ast.ts"
import { withDefinitions } from "../src/syntax/added-definitions.ts"
import { configurationFor } from "./new-configuration.ts"
import { exitCodes, loadingExitCode } from "./exit-code.ts"
import type { CheckArguments } from "./options.ts"
import { findModel, type ModelFiles } from "../src/model-files.ts"
import { hasAlgorithm } from "../src/pluscal/translate.ts"

/** An error before the search, with its exit code. */
export class LoadingError extends Error {
  override readonly name = "LoadingError"
  readonly reason: TlaError
  readonly exitCode: number

  constructor(reason: TlaError, exitCode: number = loadingExitCode(reason)) {
    super(reason.message)
    this.reason = reason
    this.exitCode = exitCode
  }
}

/** Converts an error of the engine. `exitCode` replaces the usual exit code of such an error. */
const attempt = async <T>(run: () => T | Promise<T>, exitCode?: number): Promise<T> => {
  try {
    return await run()
  } catch (error) {
    throw error instanceof TlaError ? new LoadingError(error, exitCode) : error
  }
}

/** Definitions for the formulas of the command line, and the configuration that names them. */
const commandLineChecks = (
  { invariants, maxLevel, postconditions }: CheckArguments,
  config: Config,
): { readonly definitions: readonly string[]; readonly config: Config } => {
  const definitions: string[] = []
  const at: SourceLocation = { file: "the command line", line: 1, column: 1, endLine: 1, endColumn: 1 }
  const define = (prefix: string, formula: string): Identifier => {
    const name = `${prefix}_${definitions.length + 1}`
    definitions.push(`${name} ==\n${formula}`)
    return { name, at }
  }
  const named = invariants.map((formula) => define("CommandLine", formula))
  if (maxLevel !== null) {
    const tlc = define("CommandLineTLC", "INSTANCE TLC")
    named.push(define("CommandLineLevel", `${tlc.name}!TLCGet("level") # ${maxLevel}`))
  }
  const ends = postconditions.map((path) => {
    const [module = "", name = ""] = path.split("!")
    if (name === "") return { name: path, at }
    return define(`${module}_${name}`, `${define("CommandLineModule", `INSTANCE ${module}`).name}!${name}`)
  })
  return {
    config: {
      ...config,
      invariants: [...config.invariants, ...named],
      postconditions: [...config.postconditions, ...ends],
    },
    definitions,
  }
}

/** True if a module has an algorithm, but no translation. Definitions such as Spec are then missing. */
const isUntranslated = (module: Source): boolean => hasAlgorithm(module.text) && !/BEGIN TRANSLATION/.test(module.text)

/** Adds the remedy for a missing translation to an error. */
const withTranslationHint = ({ reason, exitCode }: LoadingError, module: Source): LoadingError => {
  const hint = `Translate its PlusCal algorithm first: zoocheck tla translate ${module.file}`
  return new LoadingError(new TlaError(reason.kind, reason.detail, reason.at, hint), exitCode)
}

/**
 * Loads the specification of a command line.
 *
 * @throws LoadingError if a file is missing or wrong
 */
export const loadArguments = async (given: CheckArguments, module: string): Promise<Spec> => {
  const files = await attempt(() => findModel(module, given.config), exitCodes.general)
  const root = await attempt(() => readSource(files.module))
  try {
    return await loadRoot(given, root, files)
  } catch (error) {
    throw error instanceof LoadingError && isUntranslated(root) ? withTranslationHint(error, root) : error
  }
}

const loadRoot = async (given: CheckArguments, root: Source, files: ModelFiles): Promise<Spec> => {
  if (files.config === null) throw new LoadingError(configurationFor(root, files.expectedConfig), exitCodes.general)
  const configSource = await attempt(() => readSource(files.config ?? ""), exitCodes.general)
  const parsed = await attempt(() => parseConfig(configSource), exitCodes.general)
  const { config, definitions } = commandLineChecks(given, given.checkDeadlock ? parsed : { ...parsed, checkDeadlock: false })
  return attempt(() => {
    const source = definitions.length === 0 ? root : withDefinitions(root, definitions).source
    return loadModel(source, moduleFinder([dirname(resolve(files.module)), ...given.searchPath]), config)
  })
}

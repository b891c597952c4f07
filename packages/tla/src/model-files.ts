// Finds the files of a specification from the name that the user gives.
import { statSync } from "node:fs"
import { basename, dirname, join, resolve } from "node:path"
import process from "node:process"
import { TlaError } from "./error.ts"

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true

/** The module and the configuration of a model. `config` is null if there is no configuration. */
export type ModelFiles = { readonly module: string; readonly config: string | null; readonly expectedConfig: string }

const missing = (what: string, path: string, hint: string): TlaError => new TlaError("config", `there is no ${what} ${path}`, null, hint)

/** The path of a module, which can be given without `.tla`. */
export const findModule = (given: string): string => {
  const found = [given, `${given}.tla`].find(isFile)
  if (found !== undefined) return found
  const path = given.endsWith(".tla") ? given : `${given}.tla`
  throw missing("file", path, `Give the path of a module. The working directory is ${process.cwd()}.`)
}

/**
 * The files for a command line. A configuration can stand in place of the module, if both have the same name. A configuration that is named
 * explicitly can be relative to the working directory or to the module, and needs no `.cfg`.
 */
export const findModel = (given: string, config: string | null): ModelFiles => {
  const isConfig = given.endsWith(".cfg") && isFile(given)
  const module = findModule(isConfig ? given.replace(/\.cfg$/, ".tla") : given)
  const folder = dirname(resolve(module))
  const expectedConfig = join(dirname(module), `${basename(module).replace(/\.tla$/, "")}.cfg`)
  if (config === null) return { module, config: isFile(expectedConfig) ? expectedConfig : null, expectedConfig }
  const candidates = [config, `${config}.cfg`].flatMap((name) => [name, resolve(folder, name)])
  const found = candidates.find(isFile)
  if (found === undefined) throw missing("configuration", config, `-config looks in the working directory and in ${folder}.`)
  return { module, config: found, expectedConfig }
}

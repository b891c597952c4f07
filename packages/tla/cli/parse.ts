/** Parses a module and checks its names, without a configuration: the command `zoocheck tla parse`. Prints the messages of SANY. */
import { dirname, resolve } from "node:path"
import { parseConfig } from "../src/config.ts"
import { TlaError } from "../src/error.ts"
import { Workspace } from "../src/evaluation/workspace.ts"
import { loadGrammar, moduleFinder, readSource } from "../src/files.ts"
import { findModule } from "../src/model-files.ts"
import type { Source } from "../src/syntax/ast.ts"
import { readArguments } from "./arguments.ts"
import { exitCodes } from "./exit-code.ts"
import { UsageError } from "./option-table.ts"
import { printerTo } from "./output/message.ts"
import { printModuleError, printModules } from "./output/parsing.ts"
import { standardError, standardOutput } from "./output/stream.ts"

/** Runs the command with the words after `parse`. Returns the exit code. */
export const runParse = async (words: readonly string[]): Promise<number> => {
  const printer = printerTo(standardOutput(), true)
  try {
    const { module: given, searchPath } = readArguments(words)
    if (given === null) throw new UsageError("a module is missing: zoocheck tla parse Spec.tla")
    const module = readSource(findModule(given))
    const sources: Source[] = [module]
    const finder = moduleFinder([dirname(resolve(module.file)), ...searchPath])
    const find = (name: string): Source | null => {
      const source = finder(name)
      if (source !== null && sources.every(({ file }) => file !== source.file)) sources.push(source)
      return source
    }
    await loadGrammar()
    // An expression over the module also checks the levels of all definitions.
    await new Workspace({ module, find, config: parseConfig({ file: "", text: "" }) }).evaluate("TRUE")
    printModules(sources, printer)
    return exitCodes.success
  } catch (error) {
    if (error instanceof UsageError) {
      standardError().write(`${error.message}\n`)
      return exitCodes.wrongArguments
    }
    if (!(error instanceof TlaError)) throw error
    printModuleError(error, printer)
    return exitCodes.parsing
  }
}

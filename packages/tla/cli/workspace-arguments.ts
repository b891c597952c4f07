/** Opens a workspace for the commands `eval` and `repl`, with the definitions of a specification if the user names one. */
import { dirname, resolve } from "node:path"
import { parseConfig } from "../src/config.ts"
import { Workspace, type WorkspaceOptions } from "../src/evaluation/workspace.ts"
import { loadGrammar, moduleFinder, readSource } from "../src/files.ts"
import { nodeHost } from "../src/host.ts"
import { UsageError } from "./option-table.ts"
import { findModel } from "../src/model-files.ts"

/** The options of `eval` and `repl`, and the other words. */
export type WorkspaceArguments = {
  readonly module: string | null
  readonly config: string | null
  readonly isJson: boolean
  readonly isHelp: boolean
  readonly words: readonly string[]
}

/**
 * Reads a command line. A word after `--` is never an option, so that an expression can begin with a minus sign.
 *
 * @throws UsageError if an option is unknown or lacks its value
 */
export const readWorkspaceArguments = (given: readonly string[]): WorkspaceArguments => {
  const rest = [...given]
  const words: string[] = []
  let [module, config, isJson, isHelp]: [string | null, string | null, boolean, boolean] = [null, null, false, false]
  const take = (option: string): string => {
    const value = rest.shift()
    if (value === undefined) throw new UsageError(`${option} needs a file`)
    return value
  }
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const name = word.replace(/^--?(?=[a-z])/, "")
    if (word === "--") words.push(...rest.splice(0))
    else if (name === word) words.push(word)
    else if (name === "module") module = take(word)
    else if (name === "config") config = take(word)
    else if (name === "json") isJson = true
    else if (name === "help" || name === "h") isHelp = true
    else throw new UsageError(`unknown option ${word}; the options are --module FILE, --config FILE and --json`)
  }
  return { module, config, isJson, isHelp, words }
}

/**
 * Opens a workspace.
 *
 * @throws TlaError if a file is missing or wrong
 */
export const openWorkspace = async (
  { module, config }: Pick<WorkspaceArguments, "module" | "config">,
  options: WorkspaceOptions,
): Promise<Workspace> => {
  const files = module === null ? null : findModel(module, config)
  const base =
    files === null
      ? null
      : {
          module: readSource(files.module),
          find: moduleFinder([dirname(resolve(files.module))]),
          config: parseConfig(files.config === null ? { file: "", text: "" } : readSource(files.config)),
        }
  await loadGrammar()
  return new Workspace(base, { ...options, host: nodeHost })
}

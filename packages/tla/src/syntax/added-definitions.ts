// Adds definitions to the end of a module, such as an invariant from the command line.
import type { Source } from "./ast.ts"
import { findModuleText } from "./module-text.ts"
import { makeText } from "./text.ts"

/** A module with added definitions. `line` is the line of the first one; the lines before it are unchanged. */
export type ExtendedSource = { readonly source: Source; readonly line: number }

/**
 * Adds definitions before the closing line of the first module in a file.
 *
 * @throws TlaError if the file contains no complete module
 */
export const withDefinitions = (source: Source, definitions: readonly string[]): ExtendedSource => {
  const text = makeText(source)
  const { tokens, end } = findModuleText(text)
  const closing = tokens.at(-1)?.start ?? end
  const before = `${text.original(0, closing)}\n`
  return {
    source: { file: source.file, text: `${before}${definitions.join("\n")}\n${text.original(closing, text.parsed.length)}` },
    line: before.split("\n").length,
  }
}

// Lists the words and strings of a module, without comments and the text around the module.
import type { Source } from "./ast.ts"
import { decodeString } from "./literals.ts"
import { findModuleText } from "./module-text.ts"
import { makeText } from "./text.ts"

/**
 * Two lists for a module and its inner modules, both in the order of the text: `words` has the names, keywords and numbers, and `strings`
 * has the values of the string literals.
 */
export const wordsOf = (source: Source): { readonly words: readonly string[]; readonly strings: readonly string[] } => {
  const { tokens } = findModuleText(makeText(source))
  return {
    words: tokens.flatMap(({ kind, text }) => (kind === "word" || kind === "number" ? [text] : [])),
    strings: tokens.flatMap(({ kind, text }) => (kind === "string" ? [decodeString(text)] : [])),
  }
}

// The sentence that a specification writes above a definition.
import type { SourceLocation } from "../error.ts"
import type { Source } from "../syntax/ast.ts"

/** The text of the comment lines directly above a definition, or null if there are none. */
export const commentAbove = (sources: readonly Source[], at: SourceLocation): string | null => {
  const lines = sources.find(({ file }) => file === at.file)?.text.split("\n") ?? []
  const above = lines.slice(0, at.line - 1)
  const start = above.findLastIndex((line) => !/^\s*\\\*/.test(line)) + 1
  const text = above.slice(start).map((line) => line.replace(/^\s*\\\*\s*/, ""))
  return text.length === 0 ? null : text.join(" ").trim()
}

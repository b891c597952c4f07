// Quotes expressions in messages.
import type { SourceLocation } from "../error.ts"
import type { Source } from "./ast.ts"

const LONGEST = 80

type Range = Pick<SourceLocation, "line" | "column" | "endLine" | "endColumn">

const textOf = ({ line, column, endLine, endColumn }: Range, source: Source): string => {
  const lines = source.text
    .replace(/^\uFEFF/, "")
    .split("\n")
    .slice(line - 1, endLine)
  const cut = lines.map((text, index) => {
    const characters = Array.from(text)
    return characters.slice(index === 0 ? column - 1 : 0, index === lines.length - 1 ? endColumn - 1 : characters.length).join("")
  })
  return cut.join("\n")
}

/** The text of an expression, divided at one of its parts. */
export type DividedText = { readonly before: string; readonly part: string; readonly after: string }

/** Divides the source text of an expression at one of its parts. The lines keep their indentation relative to the first one. */
export const dividedText = (whole: SourceLocation, part: SourceLocation, source: Source): DividedText => {
  const indentation = new RegExp(`\n {0,${whole.column - 1}}`, "g")
  const text = (range: Range): string => textOf(range, source).replaceAll(indentation, "\n")
  return {
    before: text({ ...whole, endLine: part.line, endColumn: part.column }),
    part: text(part),
    after: text({ ...whole, line: part.endLine, column: part.endColumn }),
  }
}

/** The source text of a node without comments, in one line of at most 80 characters. Longer text is cut and ends with `…`. */
export const sourceText = (node: { readonly at: SourceLocation }, source: Source): string => {
  const joined = Array.from(withoutComments(textOf(node.at, source)).replace(/\s+/g, " ").trim())
  return joined.length <= LONGEST ? joined.join("") : `${joined.slice(0, LONGEST - 1).join("")}…`
}

const withoutComments = (text: string): string => text.replace(/\\\*.*$/gm, "").replace(/\(\*[\s\S]*?\*\)/g, " ")

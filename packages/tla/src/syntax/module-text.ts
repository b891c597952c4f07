// Finds the module in a file. Comments and the text around the module are not parsed.
import { TlaError } from "../error.ts"
import type { Source } from "./ast.ts"
import { makeText } from "./text.ts"
import type { Text } from "./text.ts"
import { tokenize } from "./tokens.ts"
import type { Span, Token } from "./tokens.ts"

/** The first module of a text, from its header line to the end of its closing line. */
export type ModuleText = {
  readonly start: number
  readonly end: number
  readonly tokens: readonly Token[]
  /**
   * The text up to the end of the module. Comments and the text before the module are replaced by blanks, so that all offsets
   * stay the same.
   */
  readonly code: string
}

const HEADER = /-{4,} *MODULE\b/

/** Finds the module. Fails if there is none, if it is not closed, or if it contains an unclosed string or comment. */
export const findModuleText = (text: Text): ModuleText => {
  const { parsed } = text
  const header = HEADER.exec(parsed)
  if (header === null) throw new TlaError("syntax", "no module starts in this file", text.locate(0, 0), missingModuleHint(text))
  const start = header.index
  const open: Token[] = []
  const { tokens, comments, unclosed } = tokenize(parsed, start, (token) => {
    if (token.kind === "header") open.push(token)
    if (token.kind === "ending") open.pop()
    return open.length === 0
  })
  if (unclosed?.kind === "comment") {
    throw new TlaError(
      "syntax",
      "the comment that starts here is never closed",
      text.locate(unclosed.start, unclosed.start + 2),
      "close it with *)",
    )
  }
  if (unclosed?.kind === "string") {
    const lineEnd = parsed.indexOf("\n", unclosed.start)
    throw new TlaError(
      "syntax",
      "the string that starts here is not closed on its line",
      text.locate(unclosed.start, lineEnd < 0 ? parsed.length : lineEnd),
      'close it with "',
    )
  }
  const innermost = open.at(-1)
  if (innermost !== undefined) {
    const at = text.locate(innermost.start, innermost.end)
    throw new TlaError(
      "syntax",
      "the module that starts here has no closing line",
      at,
      "end it with a line of four or more equals signs: ====",
    )
  }
  const end = tokens.at(-1)?.end ?? start
  return { start, end, tokens, code: blankOut(parsed.slice(0, end), [{ start: 0, end: start }, ...comments]) }
}

const blankOut = (code: string, spans: readonly Span[]): string => {
  const pieces: string[] = []
  let done = 0
  for (const { start, end } of spans) {
    pieces.push(code.slice(done, start), code.slice(start, end).replace(/[^\n]/g, " "))
    done = end
  }
  pieces.push(code.slice(done))
  return pieces.join("")
}

const missingModuleHint = (text: Text): string => {
  const name = /([A-Za-z0-9_]+)\.tla$/.exec(text.source.file)?.[1] ?? "Name"
  return `put definitions between a line "---- MODULE ${name} ----" and a line "===="`
}

/**
 * A section of a file that begins with the line `---- KIND name ----`, and ends with a line `====`. Lines before it are empty, so that the
 * lines of the section keep their numbers. Null if there is no such section.
 */
const sectionOf = (lines: readonly string[], kind: "MODULE" | "CONFIG", name: string, from: number): readonly string[] | null => {
  const header = new RegExp(`^-{4,}\\s*${kind}\\s+${name}\\s*-{4,}\\s*$`)
  const start = lines.findIndex((line, i) => i >= from && header.test(line))
  if (start < 0) return null
  const end = lines.findIndex((line, i) => i > start && line.startsWith("===="))
  return [...lines.slice(0, start).map(() => ""), ...lines.slice(start, end < 0 ? lines.length : end + 1)]
}

/** A module that follows the first module in the same file. */
export const laterModule = (source: Source, name: string): Source | null => {
  const text = makeText(source)
  const end = text.locate(0, findModuleText(text).end).endLine
  const lines = sectionOf(source.text.split("\n"), "MODULE", name, end)
  return lines === null ? null : { file: source.file, text: lines.join("\n") }
}

/** The configuration in a file with a module, which stands between the lines `---- CONFIG name ----` and `====`. */
export const configurationIn = (source: Source, name: string): Source | null => {
  const lines = sectionOf(source.text.split("\n"), "CONFIG", name, 0)
  return lines === null
    ? null
    : {
        file: source.file,
        text: lines
          .slice(0, -1)
          .map((line) => (line.startsWith("----") ? "" : line))
          .join("\n"),
      }
}

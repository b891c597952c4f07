/**
 * Parses files in Java's properties format, such as zoo.cfg. This format has comments, escapes and continuation lines. `=`, `:` or a blank
 * separates key and value. (Apache: QuorumPeerConfig.parse with java.util.Properties.load.)
 */

/** An entry with the number of its first line, starting at 1. */
export type Entry = { readonly key: string; readonly value: string; readonly line: number }

/** An entry with the number of its last line, because an entry can continue on the next lines. */
export type FileEntry = Entry & { readonly lastLine: number }

/** A line that neither this parser nor Java can read. */
export type BadLine = { readonly line: number; readonly key: string; readonly wrong: string; readonly right: string }

const isBlank = (character: string | undefined): boolean => character === " " || character === "\t" || character === "\f"

const isSeparator = (character: string | undefined): boolean => character === "=" || character === ":"

const withoutLeadingBlanks = (line: string): string => line.replace(/^[ \t\f]+/, "")

/** True if the line ends with an unescaped backslash. */
const continues = (line: string): boolean => {
  let first = line.length
  while (line[first - 1] === "\\") first -= 1
  return (line.length - first) % 2 === 1
}

/** Trims like Java's String.trim. Unlike JavaScript's, it does not remove a non-breaking space. */
const trimmed = (text: string): string => {
  let from = 0
  let to = text.length
  while (from < to && text.charCodeAt(from) <= 32) from += 1
  while (to > from && text.charCodeAt(to - 1) <= 32) to -= 1
  return text.slice(from, to)
}

const escapes: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f" }

/** Replaces the escapes with their characters; null if `\u` is not followed by four hexadecimal digits. */
const unescaped = (text: string): string | null => {
  let isBroken = false
  const plain = text.replaceAll(/\\(?:u([0-9a-fA-F]{4})|([\s\S]))/g, (_whole, code: string | undefined, other: string | undefined) => {
    if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16))
    if (other === "u") isBroken = true
    return other === undefined ? "" : (escapes[other] ?? other)
  })
  return isBroken ? null : plain
}

/** The offsets at which the key of a line ends and its value begins. */
const partsOf = (line: string): readonly [keyEnd: number, valueStart: number] => {
  let end = 0
  while (end < line.length && !isSeparator(line[end]) && !isBlank(line[end])) end += line[end] === "\\" ? 2 : 1
  end = Math.min(end, line.length)
  let start = end
  while (isBlank(line[start])) start += 1
  if (isSeparator(line[start])) start += 1
  while (isBlank(line[start])) start += 1
  return [end, start]
}

/** Joins continuation lines, and removes comments and empty lines. `line` is the number of the first line. */
const logicalLines = (text: string): readonly { readonly line: number; readonly lastLine: number; readonly text: string }[] => {
  const lines = text.split(/\r\n|\n|\r/)
  const found: { line: number; lastLine: number; text: string }[] = []
  for (let index = 0; index < lines.length; index++) {
    const line = index + 1
    const first = withoutLeadingBlanks(lines[index] ?? "")
    // As in Java, a line that contains only a backslash is ignored, and does not continue on the next line.
    if (first === "" || first === "\\" || first.startsWith("#") || first.startsWith("!")) continue
    const pieces: string[] = []
    let piece = first
    while (continues(piece)) {
      pieces.push(piece.slice(0, -1))
      index += 1
      piece = withoutLeadingBlanks(lines[index] ?? "")
    }
    pieces.push(piece)
    found.push({ line, lastLine: index + 1, text: pieces.join("") })
  }
  return found
}

/** Returns all entries in their order. If a key is repeated, the last entry takes effect, but all are returned. */
export const parseProperties = (text: string): { readonly entries: readonly FileEntry[]; readonly bad: readonly BadLine[] } => {
  const entries: FileEntry[] = []
  const bad: BadLine[] = []
  for (const { line, lastLine, text: whole } of logicalLines(text)) {
    const [end, start] = partsOf(whole)
    const key = unescaped(whole.slice(0, end))
    const value = unescaped(whole.slice(start))
    if (key !== null && value !== null) entries.push({ key: trimmed(key), value: trimmed(value), line, lastLine })
    else {
      const right = "write four digits, as in \\u0041, or \\\\u for a backslash and a u"
      bad.push({ line, key: whole.slice(0, end), wrong: "contains \\u without four hexadecimal digits", right })
    }
  }
  return { entries, bad }
}

/** Compares two versions of a source file whose comments the caller has blanked, so that only an edit of code counts. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

/** Lines of the new text. If lines were only removed, `first` is the line after them, `last` the line before them, and `column` their start. */
export type LineRange = { readonly first: number; readonly last: number; readonly column?: number }

/** The lines that are not blank, with their numbers. */
const codeLines = (text: string) =>
  text.split("\n").flatMap((line, at) => (line.trim() === "" ? [] : [{ number: at + 1, code: line.trimEnd() }]))

/** @throws Error if Git fails */
export const changedLines = (before: string, after: string): readonly LineRange[] => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-diff-"))
  try {
    const lines = codeLines(after)
    for (const [name, some] of Object.entries({ before: codeLines(before), after: lines }))
      writeFileSync(join(folder, name), some.map(({ code }) => `${code}\n`).join(""))
    const options = ["--no-index", "--text", "--unified=0", "--inter-hunk-context=0", "--no-color", "--no-ext-diff", "--no-textconv"]
    const { status, stdout, stderr } = spawnSync("git", ["diff", ...options, "before", "after"], {
      cwd: folder,
      encoding: "utf8",
      maxBuffer: 2 ** 26,
    })
    if (status !== 0 && stdout === "") throw new Error(`Git cannot compare two texts: ${stderr}`)
    const numberOf = (line: number): number => lines[line - 1]?.number ?? (line === 0 ? 0 : (lines.at(-1)?.number ?? 0) + 1)
    return Array.from(stdout.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@.*\n.( *)/gm), ([, line, count = "1", indent = ""]) => {
      const first = Number(line) + (count === "0" ? 1 : 0)
      return { first: numberOf(first), last: numberOf(first + Number(count) - 1), ...(count === "0" && { column: indent.length + 1 }) }
    })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

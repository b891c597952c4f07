/** Shows a step that the specification does not allow. */
import type { Style } from "../../../src/cli/report/layout.ts"
import { plainText } from "../../../src/cli/report/words.ts"

/** The heading of the allowed steps in a diagnosis. Each step follows with its indented differences, the closest one first. */
export const allowedTitle = "  the specification allows these steps:"

/** A diagnosis as the values of a report. Stored runs and `--json` have it as text, with all allowed steps. */
export const differenceValues = (lines: readonly string[], { verbose }: Style): readonly string[] => {
  const title = lines.indexOf(allowedTitle)
  if (verbose || title === -1) return lines.map(plainText)
  const second = lines.findIndex((line, at) => at > title + 1 && /^ {4}\S/.test(line))
  const closest = lines.slice(title + 1, second === -1 ? undefined : second)
  const state = lines.findIndex((line) => line.startsWith("  state of server"))
  const [event, before] = [lines.slice(0, state), lines.slice(state, title)]
  return [...event, "The closest step that the specification allows:", ...[...closest, ...before].map((line) => line.slice(2))].map(
    plainText,
  )
}

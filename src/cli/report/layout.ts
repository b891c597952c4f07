/** The layout of every violation: the property with the values that break it, the steps that led there, and the replay command. */
import { clipped, type Diagram, drawn } from "../../../packages/viewer/diagram.ts"
import { wrapped } from "../../../packages/viewer/lines.ts"

/** A word of a report with its meaning. The legend has it only if the report uses it. */
export type Term = readonly [use: RegExp, meaning: string]

export type Report = {
  readonly property: string
  /** The mutant, or the implementation under test. */
  readonly by?: string | undefined
  /** The property in one sentence. */
  readonly sentence: string | undefined
  /** The values that break the property. */
  readonly values: readonly string[]
  /** The ensemble, and the length of the run. */
  readonly about: readonly string[]
  /** `hasZxids` is false for a protocol in which a number such as 2.1 can mean something else. */
  readonly diagram?: (Diagram & { readonly terms?: readonly Term[]; readonly hasZxids?: boolean }) | undefined
  /** Lines between the diagram and the command, such as stored files. */
  readonly remarks?: readonly string[]
  readonly command: string
}

export type Style = { readonly verbose: boolean; readonly width?: number | undefined }

export const usualWidth = 130

/** A narrower diagram has no space for the effects of its steps. */
const widthMin = 100

/** The style for the standard output. */
export const styleOf = ({ verbose = false }: { readonly verbose?: boolean | undefined }): Style => ({
  verbose,
  width: Math.max(widthMin, process.stdout.columns || usualWidth),
})

/** The usual limit of a report's lines, and the fewest lines for its steps. */
const height = { report: 70, steps: 36 }

/** A long value keeps its end too, because the newest elements of its lists are there. */
const withoutMiddle = (lines: readonly string[]): readonly string[] =>
  lines.length <= 4 ? lines : [lines[0]!, `${lines[1]} …`, ...lines.slice(-2)]

const zxidTerm: Term = [/(?<![\w.])\d+\.\d+(?![\w.]| s\b)/, "2.1 is a zxid: epoch 2, counter 1"]

const primeTerm: Term = [/\w'(?:\[| =)/, "x' is x after the last step"]

const deviationTerm: Term = [/correct would/, "correct would be: the first difference from the run without the mutant"]

const leaveTerm: Term = [/\bLeaveOffice\b/, "LeaveOffice: a leader's role ends"]

/** The first sentence of a description, or all of them. */
const sentenceText = (text: string, isWhole: boolean): string =>
  (isWhole ? text : text.replace(/\. [A-Z].*/, "")).replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, ".")

export const testedBy = ({ mutant, subject }: { readonly mutant?: string | null | undefined; readonly subject?: string | undefined }) =>
  mutant == null ? subject : `the mutant ${mutant}`

/** The most characters for the meanings of words. */
const legendMax = 720

/** The meanings of the words in these lines. If not all fit, those of the first lines are kept. */
const meaningsOf = (terms: readonly Term[], lines: readonly string[], most: number): readonly string[] => {
  const used = new Set(lines.flatMap((line) => terms.filter(([use]) => use.test(line))))
  let length = 0
  const kept = [...used].filter((term) => (length += term[1].length) <= most || term === zxidTerm)
  return terms.flatMap((term) => (kept.includes(term) ? [term[1]] : []))
}

export const reportLines = (report: Report, { verbose, width = usualWidth }: Style): readonly string[] => {
  const { property, by, sentence, values, about, diagram, remarks = [], command } = report
  const indented = (line: string): readonly string[] => {
    const indent = " ".repeat(2 + line.length - line.trimStart().length)
    const parts = clipped(line.trim(), width - indent.length - 2, Number.POSITIVE_INFINITY, 4)
    return (verbose ? parts : withoutMiddle(parts)).map((part) => indent + part)
  }
  const head = [
    `VIOLATED: ${property}${by === undefined ? "" : ` by ${by}`}`,
    ...(sentence === undefined ? [] : wrapped("  Property: ", sentenceText(sentence, verbose), width, 6)),
    ...values.flatMap((value) => value.split("\n")).flatMap(indented),
    "",
    ...about.flatMap((line) => wrapped("", line, width, 2)),
  ]
  const withSteps = (most?: number): readonly string[] => {
    const { lines = [], legend = [] } = diagram === undefined || diagram.rows.length === 0 ? {} : drawn(diagram, width, most)
    const terms = [...(diagram?.hasZxids === false ? [] : [zxidTerm]), primeTerm, leaveTerm, deviationTerm, ...(diagram?.terms ?? [])]
    const meanings = [...legend, ...meaningsOf(terms, [...values, ...lines.toReversed()], verbose ? Number.POSITIVE_INFINITY : legendMax)]
    const body = [...head, ...lines, ...(meanings.length === 0 ? [] : wrapped("Legend: ", meanings.join(" · "), width, 2))]
    return [...body, ...(body.at(-1) === "" ? [] : [""]), ...remarks, `Repeat with: ${command}`]
  }
  if (verbose) return withSteps()
  // The legend depends on the shown steps, so the space for them is found by trying.
  for (let most = height.report; ;) {
    const lines = withSteps(most)
    if (lines.length <= height.report || most === height.steps) return lines
    most = Math.max(height.steps, most - (lines.length - height.report))
  }
}

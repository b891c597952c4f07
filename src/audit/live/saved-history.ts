/** Judges a file with a history of `zoocheck audit live` or of Jepsen. */
import { NotAudited } from "../not-audited.ts"
import { diagram, type Shown } from "./diagram.ts"
import { textOf } from "./edn.ts"
import { type Exercise, exerciseOf } from "./exercise.ts"
import { evidenceOf, explain } from "./explanation.ts"
import { isHistory, linesOf, omissionsIn, readHistory } from "./history-file.ts"
import { type JepsenOperation, readOperations } from "./jepsen-operations.ts"
import { judgeJepsen } from "./jepsen.ts"
import type { Recorded } from "./judging/evidence.ts"
import { judgeAside } from "./judging/thread.ts"
import type { Judgement, JudgeOptions, Violation } from "./judging/verdict.ts"
import { type Guarantee, guarantees } from "./judging/violation.ts"

export type JudgedFile = Judgement & {
  readonly format: "zoocheck" | "Jepsen"
  /** The history; undefined for one of Jepsen. */
  readonly recorded: Recorded | undefined
  /** The number of replies and events, or of operations. */
  readonly entries: number
  readonly exercised: Exercise
  readonly inapplicable: readonly Guarantee[]
  /** The lines that explain a violation. */
  readonly explain: (violation: Violation) => readonly string[]
  /** The requests and events that contradict each other. */
  readonly evidenceOf: (violation: Violation) => readonly Shown[]
}

const jepsenEvidence =
  (operations: readonly JepsenOperation[]) =>
  ({ evidence }: Violation): readonly Shown[] => {
    const lines = new Set(evidence.map(({ index }) => index))
    return operations
      .filter(({ line }) => lines.has(line))
      .map(({ process, f, value, invoked, from, to, hasFailed, line }) => ({
        client: `process ${process}`,
        from,
        to,
        request: `${f}${invoked === "nil" ? "" : ` ${textOf(invoked)}`} (line ${line})`,
        reply: to === Number.POSITIVE_INFINITY ? "result unknown" : hasFailed ? "failed" : f === "read" ? textOf(value) : "ok",
      }))
  }

/** The result of the checks of a history, with its explanations. */
export const judgedHistory = (recorded: Recorded, judgement: Judgement): JudgedFile => {
  const { histories, last } = recorded
  return {
    ...judgement,
    format: "zoocheck",
    recorded,
    entries: histories.reduce((sum, { entries }) => sum + entries.length, 0),
    exercised: exerciseOf(histories),
    inapplicable: [],
    explain: (violation) => explain(violation, histories, { last }),
    evidenceOf: (violation) => evidenceOf(violation, histories),
  }
}

const compressed = "\u001F"

type FileOptions = Omit<JudgeOptions, "living">

const judgeLines = async (path: string, lines: AsyncGenerator<string>, options: FileOptions): Promise<JudgedFile> => {
  const before: string[] = []
  let first = ""
  while (first.trim() === "") {
    const { value, done } = await lines.next()
    if (done === true) throw new NotAudited(`${path} is empty`)
    first = value
    before.push(value)
  }
  async function* everyLine(): AsyncGenerator<string> {
    yield* before
    yield* lines
  }
  if (isHistory(first)) {
    const recorded = await readHistory(path, everyLine())
    const { violations, undecided } = await judgeAside(recorded, options)
    return judgedHistory(recorded, { violations, undecided: [...undecided, ...omissionsIn(recorded)] })
  }
  if (first.startsWith(compressed)) throw new NotAudited(`${path} is compressed; decompress it first`)
  const all: string[] = []
  for await (const line of everyLine()) all.push(line)
  const text = all.join("\n")
  // EDN begins with a keyword, a tag or a comment, possibly in a collection.
  if (!/^[\s[({]*[:;#]/.test(text))
    throw new NotAudited(
      `${path} is no history of zoocheck audit live, whose first line has "format":"zoocheck-history", and no history of Jepsen in EDN`,
    )
  const operations = readOperations(path, text)
  const evidence = jepsenEvidence(operations)
  return {
    ...judgeJepsen(path, operations, options.steps),
    format: "Jepsen",
    recorded: undefined,
    entries: operations.length,
    explain: (violation) => {
      const { guarantee, what } = violation
      return [`${guarantee}: ${guarantees[guarantee]}`, what, "", ...diagram(evidence(violation), () => "")]
    },
    evidenceOf: evidence,
  }
}

/**
 * Reads and judges a history.
 * @throws NotAudited if the file is no history, or invalid or incomplete
 */
export const judgeFile = async (path: string, options: FileOptions = {}): Promise<JudgedFile> => {
  const lines = linesOf(path)
  try {
    return await judgeLines(path, lines, options)
  } finally {
    // Closes the file if it was refused before its end.
    await lines.return(undefined)
  }
}

/** Runs `zoocheck audit answers` in the process of a test. */
import { type AnswersArguments, runAnswers } from "../../../src/cli/audit/run-answers.ts"
import { noSteps } from "../../../src/cli/audit/terminal.ts"

export type JsonRow = {
  readonly id: string
  readonly verdict: string
  readonly requests?: readonly string[]
  readonly here?: string
  readonly command?: string
}

/** Returns the exit code and both outputs together. The time limit for replies is long, so that a busy machine causes no difference. */
export const runCommand = async (given: AnswersArguments): Promise<{ readonly code: number; readonly text: string }> => {
  let text = ""
  const outputs = { out: async (some: string) => void (text += some), err: (line: string) => void (text += `${line}\n`), steps: noSteps }
  return { code: await runAnswers({ timeout: 60, ...given }, outputs), text }
}

/** The rows of a report in JSON that are not supported. */
export const differingIn = (text: string): readonly JsonRow[] =>
  (JSON.parse(text) as { readonly rows: readonly JsonRow[] }).rows.filter(({ verdict }) => verdict !== "supported")

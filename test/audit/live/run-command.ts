/** Runs `zoocheck audit live` in the process of a test. */
import { expect } from "vitest"
import { type LiveArguments, runLive } from "../../../src/cli/audit/live.ts"
import { noSteps } from "../../../src/cli/audit/terminal.ts"

const defaults = { seconds: 1, clients: 5, rate: 300, timeout: 20 }

export type Result = { readonly code: number; readonly out: string; readonly err: string }

/** Returns the exit code and the outputs. The workload and the session timeouts are short. */
export const runCommand = async (
  given: Omit<LiveArguments, "settings"> & Partial<LiveArguments>,
  signal = new AbortController().signal,
  hurry?: AbortSignal,
): Promise<Result> => {
  let [out, err] = ["", ""]
  const settings = { ...defaults, ...given.settings }
  const outputs = {
    out: async (text: string) => void (out += text),
    err: (line: string) => void (err += `${line}\n`),
    steps: noSteps,
  }
  const code = await runLive({ sessionTimeoutsMs: [1000, 1500], ...given, settings }, signal, outputs, hurry)
  return { code, out, err }
}

/** Expects a finished audit without violations. A short one rarely sees a session expire, so it is usually undecided. */
export const expectNoViolations = ({ code, out }: Pick<Result, "code" | "out">): void => {
  const summary = out.startsWith("{") ? (JSON.parse(out) as { summary: string }).summary : out.trimEnd().split("\n").at(-1)
  expect(summary, out).toMatch(/^(?:No violations of|Undecided: no violations, but the run is too short)/)
  expect(code).toBe(summary?.startsWith("No") === true ? 0 : 2)
}

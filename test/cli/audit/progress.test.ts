/** The commands of `zoocheck audit` show which file they read. */
import { join } from "node:path"
import { expect, it } from "vitest"
import { runDiff } from "../../../src/cli/audit/diff.ts"
import { runHistory } from "../../../src/cli/audit/history.ts"
import { runRescue } from "../../../src/cli/audit/rescue.ts"
import type { StepDisplay } from "../../../src/cli/audit/terminal.ts"
import { copyOf, golden, newFolder } from "./copies.ts"

const directory = join(golden, "standalone-data")
const format = { json: false, html: false } as const
const out = (): Promise<void> => Promise.resolve()

const fail = (text: string): never => expect.fail(text)

it.each([
  ["diff", (steps: StepDisplay) => runDiff({ first: directory, second: copyOf("standalone-data"), ...format }, out, fail, steps)],
  ["history", (steps: StepDisplay) => runHistory({ directory, node: "/none", ...format }, out, fail, steps)],
  ["rescue", (steps: StepDisplay) => runRescue({ paths: [directory], logPaths: [], to: newFolder(), ...format }, out, fail, steps)],
] as const)("%s", async (_, run) => {
  const shown: string[] = []
  let isCleared = true
  const steps: StepDisplay = {
    show: (step) => {
      shown.push(step)
      isCleared = false
    },
    end: () => void (isCleared = true),
  }
  expect(await run(steps)).toBe(0)
  expect(shown.some((step) => step.startsWith(join(directory, "version-2", "log.")))).toBe(true)
  expect(isCleared).toBe(true)
})

/** The audit finds nothing in the files of servers that run, are killed, and change their members. */
import { expect, it } from "vitest"
import { playAuditRounds } from "../../properties/campaigns/audit/real.ts"

it("an ensemble that grows from one server to three has no findings", async () => {
  const seconds = 4
  const lines: string[] = []
  const { directories, wrong } = await playAuditRounds({
    others: new Map(),
    seconds,
    directoriesMin: 6,
    seed: 7,
    report: (line) => void lines.push(line),
  })
  expect({ wrong, lines }).toEqual({ wrong: [], lines: [expect.any(String) as string] })
  expect(directories).toBeGreaterThan(5)
})

/** The mutants that hardly delay full servers, and that the campaign `invariants` finds instead. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { propertyNames } from "../../../../properties/campaigns/invariants/timed/judge.ts"
import { families } from "../../../../properties/campaigns/server/mutant-families.ts"
import { tryMutant } from "../../../../properties/commands/mutants/generated.ts"

// The rule refuses about every tenth run with a clock, but another property can fail before it.
it.each(Object.entries(families.server.mutants).filter(([, { refusedBy }]) => refusedBy !== undefined))(
  "%s is found by the properties of the campaign invariants",
  { timeout: 3_600_000 },
  async (_, { edits: [edit] }) => {
    const file = `src/${edit!.file}`
    const start = readFileSync(file, "utf8").indexOf(edit!.from)
    const { found } = await tryMutant({ file, line: 0, start, end: start + edit!.from.length, replacement: edit!.to }, 1, 900)
    expect(propertyNames).toContain(found)
  },
)

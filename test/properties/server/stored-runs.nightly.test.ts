/** The simulation finds seeded faults again, also after changes that make their stored runs stale. Each fault needs a thread of its own. */
import { readFileSync } from "node:fs"
import { afterAll, expect, it, onTestFinished } from "vitest"
import { tryMutant } from "../../../properties/commands/mutants/generated.ts"
import { propertyNames } from "../../../properties/campaigns/invariants/timed/judge.ts"
import { replayOf } from "../../../properties/campaigns/server/finding.ts"
import { families, familyNames, readKills } from "../../../properties/campaigns/server/mutant-families.ts"
import { plansFor, violationsIn } from "../../../properties/campaigns/server/mutant-search.ts"
import { playerOf } from "../../../properties/worlds/server/player.ts"

/** More than ten times the runs that the rarest mutant has needed. Most need fewer than five. */
const runsMax = 1500

const stored = familyNames.flatMap((family) => Object.entries(readKills(family)).map(([name, kill]) => ({ family, name, kill })))

const correct = playerOf(undefined)
afterAll(() => correct.close())

it.each(stored)("$name is found by its stored run, or by the search after it", { timeout: 3_600_000 }, async ({ family, name, kill }) => {
  const player = playerOf(name)
  onTestFinished(() => player.close())
  const found = await violationsIn(player, plansFor(families[family], name, 1, kill), (run) => run <= runsMax).next()
  if (found.done === true) return expect.fail(`${name} survives ${runsMax} runs`)
  const { plan } = found.value
  expect((await correct.play(plan)).wrong, `npm run campaign -- ${plan.subject} --replay ${replayOf(plan)}`).toEqual([])
})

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

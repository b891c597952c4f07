/** Each exemption of complete servers is needed. A change of the server can change what a seed does, so the next seeds follow the stored one. */
import { readFileSync } from "node:fs"
import { afterAll, expect, it } from "vitest"
import { type ExemptionName, exemptions } from "../../../properties/engine/exemptions.ts"
import type { Finding } from "../../../properties/campaigns/server/finding.ts"
import { playerOf } from "../../../properties/worlds/server/player.ts"

const runsMax = 300

const player = playerOf(undefined)
afterAll(() => player.close())

const names = (Object.keys(exemptions) as ExemptionName[]).filter((name) => exemptions[name].run.startsWith("server/"))

it.each(names)("a run fails only without %s", { timeout: 3_600_000 }, async (without) => {
  const { plan } = JSON.parse(readFileSync(`properties/corpus/${exemptions[without].run}`, "utf8")) as Finding
  for (let { seed } = plan; seed < plan.seed + runsMax; seed += 1)
    if ((await player.play({ ...plan, seed, without })).wrong.length > 0)
      return expect((await player.play({ ...plan, seed })).wrong).toEqual([])
  return expect.fail(`${runsMax} runs pass without it`)
})

/** The correct code passes the runs of simulated server processes in properties/corpus. Only the nightly job plays all. */
import { afterAll, expect, it } from "vitest"
import { readCorpus } from "../../../properties/campaigns/server/finding.ts"
import { playerOf } from "../../../properties/worlds/server/player.ts"
import { isNightly } from "../../deep.ts"

const shortSecondsMax = 20

const player = playerOf(undefined)
afterAll(() => player.close())

const all = readCorpus().filter(({ mutant }) => mutant === undefined)
// Changes of credentials go on after the seconds of the plan.
const short = all.filter(({ plan }) => plan.seconds <= shortSecondsMax && plan.conditions?.includes("credentials") !== true)
const runs = isNightly ? all : short.filter(({ plan }) => plan.seed % 4 === 0)

it.each(runs)("passes now: $what", async (finding) => {
  expect((await player.play(finding.plan)).wrong).toEqual([])
})

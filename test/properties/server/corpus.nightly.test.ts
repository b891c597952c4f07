/** The correct code passes the runs of simulated server processes in properties/corpus. */
import { afterAll, expect, it } from "vitest"
import { readCorpus } from "../../../properties/campaigns/server/finding.ts"
import { playerOf } from "../../../properties/worlds/server/player.ts"

const player = playerOf(undefined)
afterAll(() => player.close())

const runs = readCorpus().filter(({ mutant }) => mutant === undefined)

it.each(runs)("passes now: $what", async (finding) => {
  expect((await player.play(finding.plan)).wrong).toEqual([])
})

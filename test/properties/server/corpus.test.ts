/** The correct code passes the runs of simulated server processes in properties/corpus. The nightly job has the long ones. */
import { afterAll, expect, it } from "vitest"
import { readCorpus } from "../../../properties/server/finding.ts"
import { playerOf } from "../../../properties/server/player.ts"
import { isSlow } from "../../deep.ts"

const shortSecondsMax = 20

const player = playerOf(undefined)
afterAll(() => player.close())

const runs = readCorpus().filter(({ mutant, plan }) => mutant === undefined && plan.seconds <= shortSecondsMax === isSlow)

it.each(runs)("passes now: $what", async (finding) => {
  expect((await player.play(finding.plan)).wrong).toEqual([])
})

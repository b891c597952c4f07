import { expect, it } from "vitest"
import { searchRuns } from "../../../../properties/engine/walk/play.ts"
import { logWalk, usualProgressMs } from "../../../../properties/campaigns/log/walk.ts"

const options = { mutant: undefined, only: undefined, validate: 0, servers: undefined, progressMs: usualProgressMs }

it("zoocheck's peer keeps all guarantees of a replicated log, with all optional parts", async () => {
  const tally = logWalk.counters.empty()
  expect(await searchRuns(logWalk, options, { seed: 1, runs: 40 }, tally)).toBeUndefined()
  expect(tally.points.Leaders).toBeGreaterThan(tally.runs)
  const unreached = Object.entries({ ...tally.events, ...tally.points }).flatMap(([name, times]) => (times === 0 ? name : []))
  expect(unreached).toEqual(["Duplicate", "Lose", "Recoveries"])
})

it("the report names the parts that no run has tested", () => {
  const tally = logWalk.counters.empty()
  Object.assign(tally.points, { ProposalReplies: 1, VoterChanges: 1 })
  expect(logWalk.report.summary(tally, { ...options, only: "safety" }).lines).toEqual([
    "not tested: Progress, reads, transfers, failed syncs, a lost disk",
  ])
})

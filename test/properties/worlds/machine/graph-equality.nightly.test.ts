/** The large state graphs of server state machines are equal to those of the specification. graph-equality.test.ts explains the comparison. */
import { describe, expect, it } from "vitest"
import { compare } from "../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../properties/commands/explore/drift/text.ts"
import { machineSides } from "../../../../properties/commands/explore/drift/machine.ts"
import { expectEqualGraphs, type Row } from "./equal-graphs.ts"

describe("the state graph of server state machines", { timeout: 3_600_000 }, () => {
  it.each<Row>([
    ["servers-early-end", "HoldsVote"],
    ["peer-observer", "AnswerObserver"],
    ["peer-isolated", "Reunite"],
    ["servers-observer", "AnswerObserver"],
    ["servers-isolated", "Reunite"],
    ["servers", "HoldsVote"],
    ["servers-losses", "LosePower"],
    ["servers-leave", "Leave"],
    ["servers-old-leader", "Separate"],
  ])("is equal to that of the model %s, and has the action %s", expectEqualGraphs)

  // The specification lets a leader choose between ResignsFor and LeaderReads. The code decides by the history that the learner has reported.
  it("with the bound promised is a part of that of the model servers-promised", async () => {
    const { drift, actions } = compare(await machineSides("servers-promised"))
    expect(driftText(drift)).toMatch(/(?:ResignsFor|LeaderReads).* only in the specification/)
    expect(actions).toContain("ResignsFor")
  })
})

/** Rounds with real processes and power losses: correct servers keep their writes, and the campaign detects a loss. */
import { rmSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { playRound } from "../../properties/rounds/round.ts"
import { faultsOf } from "../../properties/rounds/faults.ts"
import { expectCorrect, short } from "./short-rounds.ts"
import { textOf } from "../../properties/engine/violation.ts"

// The length is given in cycles, not in seconds, because processes start slowly on a busy machine.
describe("server processes under faults", () => {
  it("lose no acknowledged write (five servers and an observer, killed leaders and power losses)", async () => {
    const seed = 7
    const faults = faultsOf(["kill the leader", "power loss of all", "power loss of one"])
    const round = await playRound({ ...short, participants: 5, observers: 1, seed, faults })
    expectCorrect(round, seed)
    expect(round.counts.get("starts")).toBeGreaterThan(6)
  })

  it("lose writes if the disks do not flush, which the campaign detects", async () => {
    const faults = faultsOf(["power loss of all"])
    const round = await playRound({
      ...short,
      participants: 3,
      observers: 0,
      seconds: 100,
      seed: 3,
      faults,
      skipsFlushes: true,
      convergenceTimeoutMs: 15_000,
      // The start does not count for this limit.
      opening: async ({ ensemble }) => {
        for (const { process } of ensemble.members) process.start()
        await ensemble.untilServing([1, 2, 3])
        return []
      },
    })
    if (round.kept !== undefined) rmSync(round.kept, { recursive: true })
    expect(round.wrong.map(textOf).join("\n")).toMatch(
      /but no client has deleted it|but no write between \S+ and \S+ explains the difference|does not start with its files/,
    )
  })
})

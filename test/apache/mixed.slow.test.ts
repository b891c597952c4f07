/** Ensembles with servers of both implementations keep a common history, under leaders of both. */
import { describe, expect, it } from "vitest"
import { connect } from "../../src/client/index.ts"
import { ensembleOf } from "./ensemble.ts"
import { fourLetters } from "./four-letter-words.ts"
import { expectNoLostWrite } from "./mixed-leaders.ts"

describe("an ensemble with servers of both implementations", () => {
  it.for<{ ours: readonly number[] }>([{ ours: [2] }])(
    "loses no write when leaders of both are killed (zoocheck has the ids $ours)",
    { timeout: 1_200_000 },
    expectNoLostWrite,
  )

  it("raises no alarm for the wrong digests that Apache's leader sends after a write to the root node", async (context) => {
    const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "Apache" })
    expect(await ensemble.untilServing("both serve")).toBe(2)
    await using client = await connect(`127.0.0.1:${ensemble.place(1).clientPort}`, { sessionTimeoutMs: 120_000 })
    await ensemble.until("the two writes overlap", async () => {
      await Promise.all([client.setData("/", ""), client.create("/n", "", { sequential: true })])
      return /^zk_digest_mismatches_count\t[1-9]/m.test((await fourLetters(ensemble.place(1).clientPort, "mntr")) ?? "")
    })
    expect(await fourLetters(ensemble.place(1).clientPort, "srvr")).not.toContain("Wrong digest")
  })
})

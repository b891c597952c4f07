/** Before its first transaction, Apache's leader sends snapshots whose zxid has the new epoch and the counter 0. */
import { readdirSync, rmSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { recovered } from "./data-directory.ts"
import { ledByLast } from "./ensemble.ts"
import { writeHistoryOf } from "./writes.ts"

describe("a server with a snapshot of an epoch without transactions", () => {
  it("can follow a leader whose last transaction is of the previous epoch", { timeout: 1_200_000 }, async (context) => {
    const [apache, joining, leading] = [1, 2, 3] as const
    const ensemble = await ledByLast(context, { [apache]: "Apache", [joining]: "zoocheck", [leading]: "zoocheck" })
    const history = writeHistoryOf(ensemble)
    await history.write(leading, 5)
    // Apache's server has transactions that the joining one lacks, so it leads the next epoch. There are no writes in that epoch.
    await ensemble.kill(joining)
    await history.write(await ensemble.untilServing("two serve"), 5)
    await ensemble.untilSame("both have it")
    await ensemble.kill(leading)
    ensemble.start(joining)
    expect(await ensemble.untilServing("Apache leads")).toBe(apache)
    ensemble.start(leading)
    await ensemble.untilServing("all serve again")
    const { last } = recovered(ensemble.place(leading).dataDir)

    await ensemble.kill(joining)
    const folder = join(ensemble.place(joining).dataDir, "version-2")
    rmSync(folder, { recursive: true })
    ensemble.start(joining)
    await ensemble.untilServing("the new disk is filled")
    expect(ensemble.process(joining).output()).toMatch(/synchronizes this server by SNAP/)
    const snapshots = readdirSync(folder).filter((name) => name.startsWith("snapshot."))
    expect(snapshots).toEqual([expect.stringMatching(/^snapshot\.[1-9a-f]+0{8}$/)])
    expect(recovered(ensemble.place(joining).dataDir).last > last).toBe(true)

    await ensemble.kill(apache, joining)
    ensemble.start(apache)
    expect(await ensemble.untilServing("zoocheck leads")).toBe(leading)
    ensemble.start(joining)
    expect(await ensemble.untilServing("all serve in the end")).toBe(leading)
    await history.write(leading, 5)
    await history.check("in the end")
  })
})

/** The medium state graphs of server state machines are equal to those of the specification. graph-equality.test.ts explains the comparison. */
import { describe, expect, it } from "vitest"
import { compare } from "../../../../properties/commands/explore/drift/compare.ts"
import { machineSides } from "../../../../properties/commands/explore/drift/machine.ts"
import { expectEqualGraphs, type Row } from "./equal-graphs.ts"

describe("the state graph of server state machines", { timeout: 3_600_000 }, () => {
  it.each<Row>([
    ["servers-power", "LosePower"],
    ["servers-rounds", "LosesPeer"],
    ["servers-read-only", "ServesReaders"],
    ["servers-two-txns", "Broadcasts"],
  ])("is equal to that of the model %s, and has the action %s", expectEqualGraphs)

  it("has steps that the specification lacks if servers serve until their disks are idle", async () => {
    expect(compare(await machineSides("servers-read-only", "ServesUntilDiskIsIdle")).drift?.code).toBeDefined()
  })
})

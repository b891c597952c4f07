/** The medium state graphs of Zab are equal to those of the specification. graph-equality.test.ts explains the comparison. */
import { describe, it } from "vitest"
import type { ZabMutantName } from "../../../../../properties/worlds/zab/mutants/zab.ts"
import type { BoundName } from "../../../../../properties/worlds/zab/explorer/bounds.ts"
import { expectDrift, expectEqualGraphs } from "./equal-graphs.ts"

describe("the state graph of Zab's code and disks", () => {
  it.each<BoundName>(["sync-snap"])("is equal to that of the specification with the bound %s", expectEqualGraphs)

  it.each<[ZabMutantName, BoundName]>([["WindowSkipsSync", "sync-lagging"]])(
    "differs from that of the specification if only the code has the mutant %s",
    expectDrift,
  )
})

/** The large state graphs of Zab are equal to those of the specification. graph-equality.test.ts explains the comparison. */
import { describe, expect, it } from "vitest"
import { compare } from "../../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../../properties/commands/explore/drift/text.ts"
import { zabSides } from "../../../../../properties/commands/explore/drift/zab.ts"
import type { ZabMutantName } from "../../../../../properties/worlds/zab/mutants/zab.ts"
import type { BoundName } from "../../../../../properties/worlds/zab/explorer/bounds.ts"
import { expectDrift, expectEqualGraphs, expectEqualWithLargeQuorum } from "./equal-graphs.ts"

describe("the state graph of Zab's code and disks", () => {
  it.each<BoundName>(["observer-crash", "sync-cut", "sync-ahead", "sync-crash", "sync-three-epochs", "write-power"])(
    "is equal to that of the specification with the bound %s",
    expectEqualGraphs,
  )

  it.each<BoundName>(["sync-four", "sync-four-commit", "sync-five"])(
    "is equal to that of the model %s, in which a quorum needs two followers",
    expectEqualWithLargeQuorum,
  )

  it.each<[ZabMutantName, BoundName]>([
    ["SoftRestartKeepsTree", "lagging-leave"],
    ["EmptyWindowFromZero", "snap"],
    ["AckBeforeApply", "lagging-leave"],
    ["KeepPartialSnap", "snap-leave"],
    ["SnapKeepsLogTail", "sync-ahead"],
    ["EpochFromLog", "lagging-leave"],
    ["SnapWhenEqual", "snap"],
    ["AckBeforeApply", "sync-lagging"],
  ])("is equal to that of the specification with the mutant %s and the bound %s", async (name, bound) => {
    const { states, drift } = compare(await zabSides(bound, name, [name]))
    expect(driftText(drift)).toBe("")
    expect(states).toBeGreaterThan(2_000)
  })

  it.each<[ZabMutantName, BoundName]>([
    ["KeepPartialSnap", "snap-leave"],
    ["RejoinersCount", "lagging-leave"],
  ])("differs from that of the specification if only the code has the mutant %s", expectDrift)
})

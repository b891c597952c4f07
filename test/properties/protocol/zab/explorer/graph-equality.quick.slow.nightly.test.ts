// Within a bound, the code has exactly the steps of module Synchronization: both have the same initial states, states and steps, with the
// same action names and parameters. The states of the code are compared as the specification's variables.
//
// The bounds include a crash between any two steps, a power loss while the log thread writes or flushes, a broken connection, an observer,
// and servers whose logs are behind or ahead of the leader's. The graphs must also be equal if code and specification have the same mutant.
import { describe, expect, it } from "vitest"
import { compare } from "../../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../../properties/commands/explore/drift/text.ts"
import { zabSides } from "../../../../../properties/commands/explore/drift/zab.ts"
import type { ZabMutantName } from "../../../../../properties/worlds/mutants/zab.ts"
import type { BoundName } from "../../../../../properties/worlds/zab/explorer/bounds.ts"
import { deep, nightly, quick, slow } from "../../../../deep.ts"

describe("the state graph of Zab's code and disks", () => {
  it.each<BoundName>([
    ...quick<BoundName>("sync-power"),
    ...slow<BoundName>("sync-snap"),
    ...nightly<BoundName[]>(
      "sync-snap",
      "observer-crash",
      ...deep<BoundName>("sync-cut", "sync-ahead", "sync-crash", "sync-three-epochs", "write-power"),
    ),
  ])("is equal to that of the specification with the bound %s", async (bound) => {
    const { states, steps, drift } = compare(await zabSides(bound))
    expect(driftText(drift)).toBe("")
    expect(states).toBeGreaterThan(4_000)
    expect(steps).toBeGreaterThan(10_000)
  })

  it.each([
    ...quick<BoundName>("sync-five-commit"),
    ...nightly<BoundName[]>("sync-four", ...deep<BoundName>("sync-four-commit", "sync-five")),
  ])("is equal to that of the model %s, in which a quorum needs two followers", async (bound) => {
    const { actions, drift } = compare(await zabSides(bound))
    expect(driftText(drift)).toBe("")
    expect(actions).toContain(bound.endsWith("commit") ? "HearCommit" : "HearUptodate")
  })

  it.each<[ZabMutantName, BoundName]>([
    ...nightly<[ZabMutantName, BoundName][]>(
      ["SoftRestartKeepsTree", "lagging-leave"],
      ["EmptyWindowFromZero", "snap"],
      ["AckBeforeApply", "lagging-leave"],
      ...deep<[ZabMutantName, BoundName]>(
        ["KeepPartialSnap", "snap-leave"],
        ["SnapKeepsLogTail", "sync-ahead"],
        ["EpochFromLog", "lagging-leave"],
        ["SnapWhenEqual", "snap"],
        ["AckBeforeApply", "sync-lagging"],
      ),
    ),
  ])("is equal to that of the specification with the mutant %s and the bound %s", async (name, bound) => {
    const { states, drift } = compare(await zabSides(bound, name, [name]))
    expect(driftText(drift)).toBe("")
    expect(states).toBeGreaterThan(2_000)
  })

  it.each<[ZabMutantName, BoundName]>([
    ...slow<[ZabMutantName, BoundName]>(["WindowSkipsSync", "sync-lagging"]),
    ...nightly<[ZabMutantName, BoundName][]>(
      ["WindowSkipsSync", "sync-lagging"],
      ...deep<[ZabMutantName, BoundName]>(["KeepPartialSnap", "snap-leave"], ["RejoinersCount", "lagging-leave"]),
    ),
  ])("differs from that of the specification if only the code has the mutant %s", async (name, bound) => {
    expect(compare(await zabSides(bound, name)).drift).toBeDefined()
  })
})

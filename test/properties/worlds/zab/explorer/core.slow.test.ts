/** Explorations compare their steps with module ZabCore. */
import { describe, expect, it } from "vitest"
import type { SearchCallbacks } from "../../../../../properties/engine/explorer/search.ts"
import { explore as exploreServers } from "../../../../../properties/worlds/machine/exploration.ts"
import { coreRules } from "../../../../../properties/worlds/zab/checks/core.ts"
import { explore } from "../../../../../properties/worlds/zab/explorer/exploration.ts"

const limits = { maxStates: 100_000, timeoutSeconds: Number.POSITIVE_INFINITY }
const callbacks: SearchCallbacks = { nowMs: () => 0, pause: async () => undefined, report: () => undefined, isInterrupted: () => false }

describe("the comparison with ZabCore", () => {
  it("allows all steps of the protocol, and adds no states", async () => {
    const search = (properties: readonly string[]) => explore({ bound: "sync-observer", mutant: undefined, properties }, limits, callbacks)
    // The additional place of the comparison changes the fingerprints.
    const { fingerprint: _, ...plain } = await search([])
    expect(await search(coreRules)).toMatchObject({ ...plain, outcome: { _tag: "Holds" } })
  })

  it("names the rule of a wrong step of Zab", async () => {
    const { outcome } = await explore({ bound: "sync-heavy", mutant: "CommitByHeads", properties: coreRules }, limits, callbacks)
    expect(outcome).toMatchObject({ _tag: "Violated", properties: ["CommitsWithQuorum"] })
  })

  it("shows the damage of a wrong step unless a rule is selected", async () => {
    const { outcome } = await explore({ bound: "sync-heavy", mutant: "CommitByHeads", properties: undefined }, limits, callbacks)
    expect(outcome).toMatchObject({ _tag: "Violated", properties: expect.arrayContaining(["CommittedIsDurable"]) as unknown })
  })

  it("allows all steps of server state machines that begin in an established epoch", async () => {
    const { outcome } = await exploreServers({ bound: "pair-power", mutant: undefined, properties: coreRules }, limits, callbacks)
    expect(outcome).toEqual({ _tag: "Holds" })
  })
})

/** The traces of runs with a clock go on with fillers, and after an operator has replaced files. */
import { describe, expect, it } from "vitest"
import { compare, tracesOf } from "../../../../../properties/campaigns/invariants/timed/traces.ts"
import { anyRound } from "../../../../../properties/worlds/machine/events.ts"
import { protocol, type Rules } from "../../../../../properties/worlds/machine/world.ts"
import type { Event } from "../../../../../properties/worlds/timed/events.ts"
import { copy } from "../../../../../properties/worlds/machine/replacements.ts"
import { beginning, type World } from "../../../../../properties/worlds/timed/world.ts"
import { rejectionIn } from "../../../../../properties/worlds/machine/recorder.ts"
import type { Machine } from "../../../../../properties/worlds/zab/world/machine.ts"
import { unbounded } from "../../../../../properties/worlds/zab/world/world.ts"
import { zabHooks } from "../../../../../src/protocol/server/order.ts"
import type { ZabHooks } from "../../../../../src/protocol/zookeeper/zab/hooks.ts"
import { createZab } from "../../../../../src/protocol/zookeeper/zab/zab.ts"

const ensembleOf = (voters: number): World => {
  const shape = { voters, observers: 0, weighting: "even", apache: [], losses: "any", history: [17], windowSize: 5 } as const
  const limits = { maxEpoch: 100, maxRound: anyRound, budget: unbounded, lastCounter: 15 }
  return beginning(
    { ...shape, ...limits, splitFlush: false, tickMs: 600, busyMs: 0, observerDelayMs: 0, begun: false, delays: true },
    undefined,
  )
}

const all = (_tag: "Start" | "LoseDisk", ...ids: readonly number[]): readonly Event[] =>
  ids.map((id) => ({ _tag, server: id - 1, other: 0 }))
const wait: Event = { _tag: "Run", ms: 6000, seed: 1, until: "complete" }

const expectValidated = async (first: World, events: readonly Event[], server: number): Promise<void> => {
  const { steps, skipped, rejected } = await compare(first, events, { mutant: undefined }, server)
  expect({ ...skipped, rejected }).toEqual({ OtherServers: expect.any(Number), ElectionTraceEnded: 0, EpochLimit: 0 })
  expect(steps).toBeGreaterThan(0)
}

describe.each([
  { voters: 2, leader: 2, filler: 1, events: [...all("Start", 1, 2), wait, ...all("LoseDisk", 1), ...all("Start", 1), wait] },
  { voters: 4, leader: 4, filler: 2, events: [...all("Start", 1, 2, 3, 4), wait, ...all("LoseDisk", 1, 2), ...all("Start", 1, 2), wait] },
])("with a filler among $voters voters", ({ voters, leader, filler, events }) => {
  const first = ensembleOf(voters)

  it.each([leader, filler])("the specification allows the steps of server %i", async (server) => {
    expect(tracesOf(first, events, server).traces[0]!.zab.text).toMatch(/"LEADERINFO","epoch":\d+,"fills":true/)
    await expectValidated(first, events, server)
  })

  const mutants: readonly (readonly [string, number, Partial<ZabHooks>, string])[] = [
    ["a filler that reports its history", filler, { wantsSnapshot: () => false }, "WriteAcceptedEpoch"],
    ["a leader that does not tell it", leader, { versionFor: (usual) => usual }, "WriteAcceptedEpoch"],
    // One of two voters meets every quorum, so it need not wait.
    voters === 2
      ? ["a leader that lets it wait", leader, { maySynchronize: (_, { fills }) => fills !== true }, "WriteCurrentEpoch"]
      : ["a leader that synchronizes it at once", leader, { maySynchronize: () => true }, "WriteCurrentEpoch"],
  ]

  it.each(mutants)("it rejects %s", async (_, server, hooks, action) => {
    const { zab } = protocol.server
    const rules: Rules = { ...protocol, aroundZab: () => createZab(zab, { ...zabHooks(zab), ...hooks }) as Machine }
    const { traces } = tracesOf(first, events, server, rules)
    expect((await rejectionIn([{ server, zab: traces[0]!.zab }], events))?.action).toBe(action)
  })
})

it("the specification allows that a server with copied files begins a repair", async () => {
  const first = ensembleOf(3)
  const events = [...all("Start", 1, 2, 3), wait, { _tag: "Replace", server: 0, other: copy } as const, ...all("Start", 1), wait]
  const [, { election } = expect.unreachable()] = tracesOf(first, events, 1).traces
  expect(election.lines).toContainEqual(expect.objectContaining({ action: "BeginRepair" }))
  for (const server of [1, 3]) await expectValidated(first, events, server)
})

/** Beside Apache's servers, zoocheck's servers prevent no election that would succeed without them. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { timedScenarios } from "../../../../properties/campaigns/invariants/timed/scenarios.ts"
import type { Event } from "../../../../properties/worlds/timed/events.ts"
import { workingLeader } from "../../../../properties/worlds/timed/predicates.ts"
import { after } from "../../../../properties/worlds/timed/step.ts"
import { beginning } from "../../../../properties/worlds/timed/world.ts"

const { maxEpoch, maxRound, budget } = fc.sample(timedScenarios, { seed: 1, numRuns: 1 })[0]!.constants
const five = { voters: 5, observers: 0, history: [17], windowSize: 5, splitFlush: false, begun: false, delays: true }
const times = { tickMs: 600, busyMs: 0, observerDelayMs: 0 }

/** Server 5 reaches only server 1, which passes that vote on to the connected quorum of 2, 3 and 4. */
const broken = [
  [5, 2],
  [5, 3],
  [5, 4],
  [1, 2],
] as const

it.each([[[2, 3, 4, 5]], [[1, 2, 4]]])("a quorum gives up a candidate that it cannot reach, with Apache's servers %j", (apache) => {
  const events: Event[] = [
    ...[0, 1, 2, 3, 4].map((server) => ({ _tag: "Start", server, other: 0 }) as const),
    { _tag: "Block", links: broken.flatMap(([a, b]) => [[a - 1, b - 1] as const, [b - 1, a - 1] as const]) },
    { _tag: "Run", ms: 30_000, seed: 1 },
  ]
  const first = beginning({ ...five, ...times, maxEpoch, maxRound, budget, apache }, undefined)
  expect(workingLeader(events.reduce((world, event) => after(world, event).world, first))).toBe(3)
})

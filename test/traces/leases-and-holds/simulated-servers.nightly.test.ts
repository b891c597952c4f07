/** Simulated server processes record their leases and holds. The specification allows these traces, and rejects those of mutants. */
import { expect, it, onTestFinished } from "vitest"
import type { Condition } from "../../../properties/worlds/server/campaigns.ts"
import type { ObservedPlan as Plan } from "../../properties/worlds/server/player.ts"
import { playerOf } from "../../properties/worlds/server/player.ts"
import { checkEmbedded } from "../../../properties/traces/embedded.ts"
import { openFailOverTrace } from "../../../properties/traces/failover.ts"
import type { FailOverEvent } from "../../../src/server/tracing/failover-event.ts"

/** The searches end at the first suitable run, so that a change of the simulation needs no new seeds. */
const firstSeed = 3
const seedsMax = 60

const planOf = (seed: number, condition: Condition): Plan => ({
  seed,
  seconds: 8,
  leftOut: [],
  skipsSyncs: false,
  subject: "service",
  conditions: [condition, "three"],
  tracesFailOver: true,
})

const firstRejected = async (traces: readonly string[]): Promise<string | undefined> => {
  for (const text of traces) {
    const outcome = await checkEmbedded(openFailOverTrace("server.ndjson", Buffer.from(text)))
    if (outcome._tag !== "Allowed") return outcome.event.text
  }
  return undefined
}

/** The outputs in a trace, each with the last input before it. */
const situationsIn = function* (text: string): Generator<string> {
  let input = ""
  for (const line of text.trimEnd().split("\n").slice(1)) {
    const { action } = JSON.parse(line) as FailOverEvent
    if (action === "SendPacket" || action === "Forward" || action === "ProposeEnd") yield `${action} after ${input}`
    else input = action
  }
}

it("allows repeated writes, withheld output and expiries, and tracing changes no run", async () => {
  const player = playerOf(undefined)
  onTestFinished(() => player.close())
  const missing = new Set([
    "Forward after EndHold",
    "SendPacket after EndHold",
    "SendPacket after ExtendLease",
    "ProposeEnd after HearEcho",
  ])
  for (let seed = firstSeed; seed <= seedsMax && missing.size > 0; seed++) {
    const plan = planOf(seed, "sessions")
    const { failOverTraces = [], ...traced } = await player.play(plan)
    if (seed === firstSeed) expect(traced).toEqual(await player.play({ ...plan, tracesFailOver: false }))
    expect(await firstRejected(failOverTraces)).toBeUndefined()
    for (const text of failOverTraces) for (const situation of situationsIn(text)) missing.delete(situation)
  }
  expect([...missing]).toEqual([])
})

it.each([
  ["PingWithoutRenewal", "SendPacket", "disturbances"],
  ["ExpiresWithoutPoll", "ProposeEnd", "sessions"],
  ["WriteMadeTwice", "Forward", "sessions"],
] as const)("rejects the mutant %s at the action %s", async (mutant, action, condition) => {
  const player = playerOf(mutant)
  onTestFinished(() => player.close())
  let rejected: string | undefined
  for (let seed = firstSeed; seed <= seedsMax && rejected === undefined; seed++)
    rejected = await firstRejected((await player.play(planOf(seed, condition))).failOverTraces ?? [])
  expect(rejected).toContain(`"action":"${action}"`)
})

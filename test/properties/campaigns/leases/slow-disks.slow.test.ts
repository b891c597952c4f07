/** Simulated servers commit early only where the links cause the wait, so that no read waits for another server's slow disk. */
import { afterAll, expect, it } from "vitest"
import { simulator } from "../../../../properties/campaigns/leases/campaign.ts"
import type { Scenario, Step } from "../../../../properties/campaigns/leases/scenarios.ts"

const thread = simulator(undefined)
afterAll(thread.close)

const play = (scenario: Scenario) => thread.call("play", { scenario, signs: new Int32Array(1) })

const rounds = 12

/** A follower's client writes while the logs of both followers hang for `flushMs`, and the leader's client reads. Returns simulated times. */
const durations = async (latencyMs: number, flushMs: number) => {
  const idle: Scenario = { seed: 1, voters: 3, observers: 0, hasLateVoter: false, timeoutMs: 6000, latencyMs, clients: [], steps: [] }
  const leader = (await play(idle)).leaders.at(-1)!.server
  const round: readonly Step[] = [
    { afterMs: 400, act: { _tag: "Fault", kind: "hang", target: "leader", direction: "both", ms: 2 * latencyMs + flushMs } },
    { afterMs: 0, act: { _tag: "Send", client: 0, operations: ["set"] } },
    { afterMs: latencyMs + 15, act: { _tag: "Send", client: 1, operations: ["read"] } },
  ]
  const clients = [leader % 3, leader - 1].map((server) => ({ server, routine: [] }))
  const { conversations } = await play({ ...idle, clients, steps: Array.from({ length: rounds }, () => round).flat() })
  const of = (wanted: string) =>
    conversations.flatMap(({ exchanges }) =>
      exchanges.filter(({ operation }) => operation === wanted).map((one) => one.reply!.at - one.sentAt),
    )
  const [reads, writes] = [of("read"), of("set")]
  expect([reads.length, writes.length]).toEqual([rounds, rounds])
  return { reads, writes }
}

it("on a fast network, no read waits for the followers' disks", async () => {
  const { reads, writes } = await durations(0, 200)
  expect(Math.min(...writes)).toBeGreaterThan(190)
  expect(Math.max(...reads)).toBeLessThan(50)
})

it("with slow links and far slower disks, reads soon stop waiting", async () => {
  const { reads } = await durations(5, 200)
  expect(Math.max(...reads.slice(4))).toBeLessThan(50)
})

it.each([0, 40])("with a round trip of 80 ms and flushes of %i ms, a write takes one round trip", async (flushMs) => {
  const { writes } = await durations(40, flushMs)
  expect(Math.max(...writes)).toBeLessThan(1.5 * 80 + flushMs)
})

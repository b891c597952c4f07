import { expect, it } from "vitest"
import { openAcl } from "../../src/store/tree/acl.ts"
import { emptyTree } from "../../src/store/tree/tree.ts"
import { alone, settings } from "./alone.ts"
import { asking, connecting } from "./talking.ts"

it.each([1, 1.5])("with an interval of %d ticks, expired nodes go at the allowed rate", (ticks) => {
  const { tickTimeMs } = settings
  const tree = emptyTree()
  const containers = { checkIntervalMs: ticks * tickTimeMs, perMinuteMax: (10 * 60_000) / tickTimeMs, neverUsedMs: 0 }
  const { connect, pass } = alone({ tree, settings: { containers } })
  const client = connect()
  client.say(connecting())
  for (let at = 1; at <= 100; at += 1)
    client.say(asking(at, { _tag: "createTTL", path: `/${at}`, data: null, acl: openAcl, flags: 5, ttl: 1n }))
  for (let tick = 0; tick < 4; tick += 1) pass(tickTimeMs)
  expect(tree.timed).toHaveLength(60)
})

it("with an interval below a tick, nodes go between the ticks, each by one transaction, and at the allowed rate", () => {
  const { tickTimeMs } = settings
  const containers = { checkIntervalMs: 1, perMinuteMax: (10 * 60_000) / tickTimeMs, neverUsedMs: 0 }
  const { connect, pass, flush, service, tree } = alone({ settings: { containers } })
  const client = connect()
  client.say(connecting())
  const leftOf = (added: number): number => {
    for (let at = 0; at < added; at += 1) {
      const path = `/${added}-${at}`
      client.say(asking(1, { _tag: "createContainer", path, data: null, acl: openAcl, flags: 4, ttl: 0n }))
      client.say(asking(2, { _tag: "create", path: `${path}/a`, data: null, acl: openAcl, flags: 0, ttl: 0n }))
      client.say(asking(3, { _tag: "delete", path: `${path}/a`, version: -1 }))
    }
    for (let check = 0; check < 5; check += 1) service.checkContainers()
    flush()
    return tree.containers.length
  }
  expect([leftOf(3), leftOf(27), leftOf(0)]).toEqual([0, 20, 20])
  pass(tickTimeMs)
  expect(leftOf(0)).toBe(10)
})

it.each([
  ["renewed", [{ _tag: "setData", path: "/a", data: null, version: -1 }]],
  [
    "replaced",
    [
      { _tag: "delete", path: "/a", version: -1 },
      { _tag: "createTTL", path: "/a", data: null, acl: openAcl, flags: 5, ttl: 3_600_000n },
    ],
  ],
] as const)("an expired node stays if an outstanding transaction has %s it", (_, operations) => {
  const containers = { checkIntervalMs: settings.tickTimeMs, perMinuteMax: 10_000, neverUsedMs: 0 }
  const { connect, pass, flush, outstanding, tree } = alone({ settings: { containers }, holds: true })
  const client = connect()
  client.say(connecting())
  flush()
  client.say(asking(1, { _tag: "createTTL", path: "/a", data: null, acl: openAcl, flags: 5, ttl: 1n }))
  flush()
  client.say(asking(2, { _tag: "multi", operations }))
  pass(settings.tickTimeMs)
  // The search has ordered its deletion behind the multi.
  expect(outstanding).toHaveLength(2)
  flush()
  expect(tree.timed).toHaveLength(1)
})

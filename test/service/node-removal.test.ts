import { expect, it } from "vitest"
import { openAcl } from "../../src/store/tree/acl.ts"
import { emptyTree } from "../../src/store/tree/tree.ts"
import { alone, settings } from "./alone.ts"
import { asking, connecting } from "./talking.ts"

it.each([0.05, 1, 1.5])("with an interval of %d ticks, expired nodes go at the allowed rate", (ticks) => {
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

/** The property LivingSessionsStay, on invented histories. The faults end at 1 s, and servers can be stale for 2 s. */
import { expect, it } from "vitest"
import type { Entry } from "../../../../../src/audit/live/clients/history.ts"
import { livingSessions } from "../../../../../properties/worlds/server/service/living-sessions.ts"

const opened: Entry = { _tag: "opened", session: "0x1", timeoutMs: 4000, atMs: 0 }

it.each([
  ["is reported", 3000, 0, ["LivingSessionsStay"]],
  ["is accepted if its server may have been stale", 2999, 0, []],
  ["is accepted if its client was silent for the timeout", 3000, 4000, []],
])("a session that ends after the faults %s", (_, lostMs, silentMs, expected) => {
  const living = livingSessions(2000)
  const history = { client: "client 0", entries: [opened] }
  living.faultsEnd(1000)
  living.protect(["0x1"])
  living.check(history, { _tag: "lost", unanswered: [], sentMs: [], atMs: lostMs }, lostMs)
  living.check(history, { _tag: "expired", silentMs, atMs: 5000 }, 5000)
  expect(living.wrong.map(({ property }) => property)).toEqual(expected)
})

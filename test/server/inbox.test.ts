import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import type { DriverOptions } from "../../src/protocol/server/executor.ts"
import { newInbox } from "../../src/server/inputs/inbox.ts"
import { server } from "../../src/protocol/server/server.ts"
import { looking } from "../protocol/server/leading.ts"

it("a stranger that connects before the state machine runs gets heartbeats", () => {
  const inbox = newInbox()
  inbox.feed({ _tag: "PeerConnected", peer: 9 })
  inbox.feedFirst({ _tag: "Beat", busyMs: 0 })
  const options = {
    server: { ...server, start: () => ({ state: looking, outputs: [], action: "Start" }) },
    host: () => new Proxy({}, { get: () => () => undefined }),
    onStep: () => undefined,
    onDefect: (error: unknown) => expect.fail(String(error)),
  } as unknown as DriverOptions
  Effect.runSync(Effect.scoped(inbox.run(options)))
  expect(inbox.state().peers[9]?.connection).toBe("open")
})

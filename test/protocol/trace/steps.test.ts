/** Traces contain each step of an election, also if no message or timer of the election causes it. */
import { expect, it } from "vitest"
import { zero } from "../../../src/base/zxid.ts"
import { server as protocolServer } from "../../../src/protocol/server/server.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { eventsOf } from "../../../src/protocol/trace/steps.ts"
import { says, settingsOf, voteFor } from "../zookeeper/election/conversation.ts"
import { roleSettings } from "../server/role-settings.ts"

const { start, step } = protocolServer

it("an election that waits for missing members has the event Finalize when it ends", () => {
  const election = settingsOf(2)
  const common = { ensemble: election.ensemble, self: 2, configuration: "" }
  let { state } = start(
    {
      election,
      zab: { ...common, windowSize: 5, lastCounter: 9, lastEpoch: 9 },
      role: { ...roleSettings, asksStandalone: true },
    },
    { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [] },
  )
  const actions: (string | undefined)[] = []
  const inputs: readonly Input[] = [
    { _tag: "Notified", notification: { _tag: "Received", from: 3, notification: says("LOOKING", voteFor(3), 1) } },
    { _tag: "TimerEnded" },
    { _tag: "StandaloneFound", zxids: {} },
  ]
  for (const input of inputs) {
    const result = step(state, input)
    actions.push(
      eventsOf(2, { ...result, before: state, input }, "")
        .events.map(({ action }) => action)
        .join(),
    )
    state = result.state
  }
  expect(actions).toEqual(["HearProposal", "", "Finalize"])
})

/** A trace contains only steps that the specification can take, and the specification only has members of the ensemble. */
import { expect, it } from "vitest"
import { majority, nobody } from "../../../src/base/ensemble.ts"
import { none, zero } from "../../../src/base/zxid.ts"
import { times } from "../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { quorumPeer } from "../../../properties/worlds/elections/world/quorum-peer.ts"
import { stepEvent } from "../../../src/protocol/trace/writing.ts"

it("a trace contains messages of observers of the ensemble, but not of unknown servers", () => {
  const settings = { ensemble: majority([1, 2, 3], [4]), self: 1, configuration: "", ...times }
  const { state: looking } = quorumPeer.start(settings, { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero })
  const decided = { leader: 3, zxid: zero, electionEpoch: 1, peerEpoch: 0, version: 2, configuration: "" }
  const { state } = ([2, 3] as const).reduce(
    (before, from) =>
      quorumPeer.step(before.state, {
        _tag: "Received",
        from,
        notification: { ...decided, state: from === 3 ? "LEADING" : "FOLLOWING" },
      }),
    { state: looking },
  )
  const question: Notification = {
    state: "LOOKING",
    leader: nobody,
    zxid: none,
    electionEpoch: 1,
    peerEpoch: nobody,
    version: 2,
    configuration: "",
  }
  const eventFrom = (from: number) => {
    const step = quorumPeer.step(state, { _tag: "Received", from, notification: question })
    expect(step.action).toBe("AnswerObserver")
    expect(step.outputs).toMatchObject([{ _tag: "Send", to: from }])
    return stepEvent({ server: 1, ...step, received: { from, notification: question } })
  }
  expect(eventFrom(4)).toMatchObject({ server: 1, action: "AnswerObserver", from: 4 })
  expect(eventFrom(5)).toBeUndefined()
})

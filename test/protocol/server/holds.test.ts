/** A deposed leader keeps its clients only if its successor sends transactions instead of a snapshot. */
import { expect, it } from "vitest"
import { majority, type ServerId } from "../../../src/base/ensemble.ts"
import { zero } from "../../../src/base/zxid.ts"
import { createZab } from "../../../src/protocol/server/server.ts"
import { type LearnerPacket, learnerVersion } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { rules } from "../../../src/protocol/zookeeper/zab/rules.ts"
import { initial, type Input } from "../../../src/protocol/zookeeper/zab/state.ts"

const zab = createZab(rules)
const [shared, first] = [
  { epoch: 1, counter: 1 },
  { epoch: 2, counter: 1 },
]

it.each(["before", "after"])("a wish for transactions counts if it arrives %s the epoch is established", (when) => {
  let state = initial(
    { ensemble: majority([1, 2, 3]), self: 2, configuration: "", windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff },
    { acceptedEpoch: 1, currentEpoch: 1, lastZxid: shared, base: zero, window: [{ zxid: shared, payload: 1 }] },
  )
  const after = (input: Input) => {
    const result = zab(state, input)
    state = result.state
    return result.outputs
  }
  const hears = (from: ServerId, packet: LearnerPacket) => after({ _tag: "Received", from, packet })
  const introduces = (serverId: ServerId): void => {
    after({ _tag: "LearnerConnected", learner: serverId })
    hears(serverId, {
      _tag: "FOLLOWERINFO",
      acceptedEpoch: 1,
      serverId,
      protocolVersion: learnerVersion,
      configVersion: zero,
      wantsTxns: true,
    })
  }

  after({ _tag: "Lead" })
  introduces(1)
  after({ _tag: "AcceptedEpochWritten", epoch: 2 })
  hears(1, { _tag: "ACKEPOCH", epoch: 1, lastZxid: shared })
  after({ _tag: "CurrentEpochWritten", epoch: 2 })
  if (when === "before") introduces(3)
  hears(1, { _tag: "ACK", zxid: { epoch: 2, counter: 0 } })
  if (when === "after") introduces(3)
  after({ _tag: "Propose", payload: 2 })
  after({ _tag: "Logged", zxids: [first] })
  hears(1, { _tag: "ACK", zxid: first })
  expect(state.processed).toEqual(first)

  expect(hears(3, { _tag: "ACKEPOCH", epoch: 1, lastZxid: { epoch: 1, counter: 2 } })[0]).toEqual({
    _tag: "Send",
    to: 3,
    packet: { _tag: "TRUNC", zxid: shared },
  })
})

/** A DIFF can have more transactions than a function can have arguments, because a leader reads them from its log. */
import { expect, it } from "vitest"
import { majority } from "../../../../src/base/ensemble.ts"
import { zero } from "../../../../src/base/zxid.ts"
import { learnerVersion, type Packet, protocolVersion } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { initial, type Input, type State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { rules } from "../../../../src/protocol/zookeeper/zab/rules.ts"
import { createZab } from "../../../../src/protocol/server/server.ts"

const zab = createZab(rules)

const count = 150_000
const txns = Array.from({ length: count }, (_, at) => ({ zxid: { epoch: 1, counter: at + 1 }, payload: at }))
const [first, last] = [1, count].map((counter) => ({ epoch: 1, counter })) as [typeof zero, typeof zero]

const serverOf = (self: number, lastZxid: typeof zero) => {
  const settings = { ensemble: majority([1, 2]), self, configuration: "", windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 9 }
  let state: State = initial(settings, { acceptedEpoch: 1, currentEpoch: 1, lastZxid, base: zero, window: [] })
  return (input: Input) => {
    const result = zab(state, input)
    ;({ state } = result)
    return result.outputs
  }
}

const sent = (outputs: ReturnType<ReturnType<typeof serverOf>>): readonly Packet[] =>
  outputs.flatMap((output) => (output._tag === "Send" ? [output.packet] : []))

/** Lets server 2 lead until it has synchronized server 1, which has only the first transaction. */
const leaderFor = (version: number) => {
  const leader = serverOf(2, last)
  const hears = (packet: Packet) => leader({ _tag: "Received", from: 1, packet })
  leader({ _tag: "Lead" })
  leader({ _tag: "LearnerConnected", learner: 1 })
  hears({ _tag: "FOLLOWERINFO", acceptedEpoch: 1, serverId: 1, protocolVersion: version, configVersion: zero })
  leader({ _tag: "AcceptedEpochWritten", epoch: 2 })
  leader({ _tag: "WindowExtended", txns })
  hears({ _tag: "ACKEPOCH", epoch: 1, lastZxid: first })
  return { hears, packets: sent(leader({ _tag: "CurrentEpochWritten", epoch: 2 })) }
}

it("a new leader sends a long DIFF, and the follower applies it", () => {
  const follower = serverOf(1, first)
  follower({ _tag: "Follow", leader: 2 })
  follower({ _tag: "Received", from: 2, packet: { _tag: "LEADERINFO", epoch: 2, protocolVersion } })
  follower({ _tag: "AcceptedEpochWritten", epoch: 2 })
  for (const packet of leaderFor(learnerVersion).packets) follower({ _tag: "Received", from: 2, packet })
  const delivered = follower({ _tag: "CurrentEpochWritten", epoch: 2 }).filter((output) => output._tag === "Deliver")
  expect([delivered.length, delivered.at(-1)?.txn.zxid]).toEqual([count - 1, last])
})

it("a new leader commits as many transactions that it has repeated for a follower of Apache's", () => {
  const packets = sent(leaderFor(protocolVersion).hears({ _tag: "ACK", zxid: { epoch: 2, counter: 0 } }))
  expect([packets.length, packets.at(-1)]).toEqual([count, { _tag: "COMMIT", zxid: last }])
})

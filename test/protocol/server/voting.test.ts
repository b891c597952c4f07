/** An election waits only for servers that may still have a better vote, and a leader only for servers that may still follow it. */
import { describe, expect, it } from "vitest"
import { majority } from "../../../src/base/ensemble.ts"
import { type Peers, withNotification, withPeer } from "../../../src/protocol/extensions/peers.ts"
import { answerWithinMs, electionDelay, isAbandoned } from "../../../src/protocol/extensions/quick-election/quick-election.ts"
import { Draft } from "../../../src/protocol/server/draft.ts"
import { server as protocolServer } from "../../../src/protocol/server/server.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { createElection, initial, type State } from "../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { rules } from "../../../src/protocol/zookeeper/election/rules.ts"
import { notificationOf } from "../../../src/protocol/zookeeper/election/vote.ts"
import { settingsOf } from "../zookeeper/election/conversation.ts"
import { looking as started } from "./leading.ts"
import { roleSettings } from "./role-settings.ts"

const { start, step } = protocolServer

const usualMs = 200
const third = 3
const zero = { epoch: 0, counter: 0 }
const elect = createElection(rules)

type Received = readonly (readonly [number, Notification])[]

/** The state of server 2 of three in its second round, after these notifications. */
const looking = (received: Received = []): State => {
  let { state } = elect({ ...initial(settingsOf(2)), clock: 1 }, { _tag: "LookForLeader", zxid: zero, peerEpoch: 1 })
  for (const [from, notification] of received) state = elect(state, { _tag: "Received", from, notification }).state
  return state
}
const votes = (leader: number, round = 2): Notification => notificationOf("LOOKING", { leader, zxid: zero, peerEpoch: 1 }, round, "")

const heard = (received: Received, gone: readonly number[] = []): Peers =>
  gone.reduce(
    (peers, id) => withPeer(peers, id, { connection: "gone" }),
    received.reduce<Peers>((peers, [from, notification]) => withNotification(peers, from, notification), {}),
  )
const stepAfter = (received: Received, gone: readonly number[] = []): Draft =>
  new Draft(undefined as never, { ...started, peers: heard(received, gone), election: looking(received) })
const waitMs = (received: Received, gone?: readonly number[]) => electionDelay(stepAfter(received, gone), usualMs)

describe("a server whose vote has a quorum", () => {
  it("does not wait if the third server is unreachable or has the same vote", () => {
    expect(waitMs([[1, votes(2)]], [third])).toBe(0)
    expect(
      waitMs([
        [1, votes(3)],
        [3, votes(3)],
      ]),
    ).toBe(0)
  })

  it("waits for the normal time while the third server may have a better vote", () => {
    expect(waitMs([[1, votes(2)]])).toBe(usualMs)
    expect(
      waitMs([
        [1, votes(2)],
        [third, votes(2, 1)],
      ]),
    ).toBe(usualMs)
  })
})

describe("a server whose vote has no quorum", () => {
  it("waits for the normal time, even if a server is unreachable", () => {
    expect(waitMs([], [third])).toBe(usualMs)
    expect(waitMs([[1, votes(1, 1)]], [third])).toBe(usualMs)
  })

  it("waits only briefly for a server with a worse vote, and sends its own vote to it again only once", () => {
    const worse: Received = [[1, votes(1)]]
    const draft = stepAfter(worse)
    expect([electionDelay(draft, usualMs), electionDelay(draft, 2 * usualMs)]).toEqual([answerWithinMs, 2 * usualMs])
  })
})

it("a leader is not abandoned if a quorum is connected to it, whatever these servers proposed before", () => {
  const state: State = { ...looking(), state: "LEADING" }
  const peers = heard([[1, votes(1, 3)]], [third])
  expect([peers, withPeer(peers, 1, { isLearner: true })].map((all) => isAbandoned(all, state))).toEqual([true, false])
})

it("a server without a leader reconnects at once only once in a round, and a leader does not", () => {
  const common = { ensemble: majority([1, 2, 3]), self: 2, configuration: "" }
  let { state } = start(
    {
      election: settingsOf(2),
      zab: { ...common, windowSize: 5, lastCounter: 9, lastEpoch: 9 },
      role: roleSettings,
    },
    { currentEpoch: 1, acceptedEpoch: 1, lastZxid: zero, base: zero, window: [] },
  )
  const calls = (...inputs: readonly Input[]): number =>
    inputs.flatMap((input) => {
      const result = step(state, input)
      state = result.state
      return result.outputs.filter(({ _tag }) => _tag === "Call")
    }).length
  const lost: Input = { _tag: "PeerDisconnected", peer: third }
  expect(calls(lost, lost)).toBe(1)
  // A proxy accepts connections for a server that is down, and an election that waits repeats no vote.
  expect(calls({ _tag: "TimePassed", timer: "calls" })).toBe(1)
  const notification = votes(1, state.election.clock + 1)
  expect(calls({ _tag: "Notified", notification: { _tag: "Received", from: 1, notification } }, lost)).toBe(1)
  expect(calls({ _tag: "Appointed", leader: 2 }, lost)).toBe(0)
})

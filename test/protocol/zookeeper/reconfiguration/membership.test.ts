/** A member whose ensemble is reconfigured: which configuration it uses, and the leader that it names. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { majority, nobody } from "../../../../src/base/ensemble.ts"
import { type Zxid, zero } from "../../../../src/base/zxid.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { noVote } from "../../../../src/protocol/zookeeper/election/vote.ts"
import {
  effectiveConfiguration,
  membersAtStart,
  type VersionedConfiguration,
} from "../../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { server } from "../../../../src/protocol/server/server.ts"
import type { Input, Output, State } from "../../../../src/protocol/server/state.ts"
import { says, settingsOf, voteFor } from "../election/conversation.ts"
import { readerOf, roleSettings } from "../../server/role-settings.ts"

const version = (number: bigint, participants: readonly number[], needsRestart = false): VersionedConfiguration => ({
  version: number,
  text: `version=${number}`,
  ensemble: majority(participants),
  needsRestart,
})
const three = version(0n, [1, 2, 3])
const all = [
  three,
  version(2n, [2, 3]),
  version(3n, [1, 2, 3, 4]),
  version(4n, [1, 2, 3], true),
  { ...version(0x1_0000_0000n, [1, 2, 3]), text: "first" },
  { ...version(0x1_0000_0000n, [1, 3]), text: "other members" },
]

/** Servers 1 and 4 swap their roles. */
const swapped = [
  { ...version(5n, []), ensemble: majority([2, 3, 4], [1]) },
  { ...version(6n, []), ensemble: majority([1, 2, 3], [4]) },
] as const

const { start, step } = server

/** Only version 4 has new addresses. */
const haveSameAddresses = (one: string, other: string): boolean => (one === "version=4") === (other === "version=4")

const begin = (self: number, inFiles = three, inLog?: VersionedConfiguration): State => {
  const common = { ensemble: inFiles.ensemble, self, configuration: inFiles.text }
  return start(
    {
      election: { ...settingsOf(self), ...common },
      zab: { ...common, windowSize: 5, lastCounter: 9, lastEpoch: 9 },
      role: roleSettings,
      members: membersAtStart({ id: self, role: "participant" }, inFiles, inLog),
      reader: { ...readerOf([...all, ...swapped]), haveSameAddresses },
    },
    { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [] },
  ).state
}

/** Processes inputs, and returns the last state with all outputs. */
const take = (first: State, inputs: readonly Input[]): { readonly state: State; readonly outputs: readonly Output[] } => {
  let state = first
  const outputs: Output[] = []
  for (const input of inputs) {
    const result = step(state, input)
    state = result.state
    outputs.push(...result.outputs)
  }
  return { state, outputs }
}

const notified = (from: number, notification: Notification): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification },
})
const received = (from: number, packet: Extract<Input, { _tag: "Received" }>["packet"]): Input => ({ _tag: "Received", from, packet })
const marker: Zxid = { epoch: 1, counter: 0 }
const first: Zxid = { epoch: 1, counter: 1 }

/** Server 1 leads epoch 1, and both others follow. */
const leading = (inFiles = three): { readonly state: State; readonly outputs: readonly Output[] } => {
  const joins = (id: number): readonly Input[] => [
    { _tag: "LearnerConnected", learner: id, role: "participant" },
    received(id, { _tag: "FOLLOWERINFO", acceptedEpoch: 0, serverId: id, protocolVersion: 0x1_0000, configVersion: zero }),
  ]
  const synchronizes = (id: number): readonly Input[] => [received(id, { _tag: "ACKEPOCH", epoch: 0, lastZxid: zero })]
  return take(begin(1, inFiles), [
    ...[2, 3].map((from) => notified(from, says("FOLLOWING", voteFor(1), 1))),
    ...joins(2),
    ...joins(3),
    { _tag: "AcceptedEpochWritten", epoch: 1 },
    ...synchronizes(2),
    ...synchronizes(3),
    { _tag: "CurrentEpochWritten", epoch: 1 },
    ...[2, 3].map((id) => received(id, { _tag: "ACK", zxid: marker })),
  ])
}

/** A learner connects that has promised epoch 2. */
const promising = (learner: number): readonly Input[] => [
  { _tag: "LearnerConnected", learner, role: "participant" },
  received(learner, { _tag: "FOLLOWERINFO", acceptedEpoch: 2, serverId: learner, protocolVersion: 0x1_0000, configVersion: zero }),
]

/** Commits a reconfiguration with the acknowledgements of both followers. */
const reconfigure = (leader: State, configuration: VersionedConfiguration) =>
  take(leader, [
    { _tag: "Propose", payload: configuration },
    { _tag: "Logged", zxids: [first] },
    ...[3, 2].map((from) => received(from, { _tag: "ACK", zxid: first })),
  ])

/** The leaders that are named to learners. */
const named = (outputs: readonly Output[]): readonly (readonly [number, number])[] =>
  outputs.flatMap((output) =>
    output._tag === "Zab" && output.output._tag === "Send" && "designatedLeader" in output.output.packet
      ? [[output.output.to, output.output.packet.designatedLeader] as const]
      : [],
  )

/** The texts of the configuration in these outputs that a leader sends to learners. */
const announced = (outputs: readonly Output[]): readonly string[] =>
  outputs.flatMap((output) =>
    output._tag === "Zab" && output.output._tag === "Send" && output.output.packet._tag === "NEWLEADER"
      ? [output.output.packet.config]
      : [],
  )

describe("the initial configuration", () => {
  const firstVersion = "version=4294967296"

  it("gets the zxid of NEWLEADER as its version from the first leader, and keeps it under later leaders", () => {
    const { state, outputs } = leading(three)
    expect(announced(outputs)).toEqual([firstVersion, firstVersion])
    expect([state.members?.inFiles.version, state.members?.last.text, state.election.settings.configuration]).toEqual([
      0x1_0000_0000n,
      firstVersion,
      firstVersion,
    ])
    expect(announced(leading(version(0x7_0000_0000n, [1, 2, 3])).outputs)[0]).toBe("version=30064771072")
  })

  it("keeps version 0 if a server's line contains an address that others cannot use", () => {
    expect(announced(leading({ ...three, text: "wildcard" }).outputs)).toEqual(["wildcard", "wildcard"])
  })

  const following = (config: string): State =>
    take(begin(2), [
      ...[1, 3].map((from) => notified(from, says(from === 1 ? "LEADING" : "FOLLOWING", voteFor(1), 1))),
      received(1, { _tag: "LEADERINFO", epoch: 1, protocolVersion: 0x1_0000 }),
      { _tag: "AcceptedEpochWritten", epoch: 1 },
      received(1, { _tag: "DIFF", zxid: zero }),
      received(1, { _tag: "NEWLEADER", epoch: 1, config }),
    ]).state

  it("gets the version that the leader announces, with this server's own addresses, if both list the same members", () => {
    expect(following("first").members?.inFiles).toEqual({ ...three, version: 0x1_0000_0000n, text: firstVersion })
    expect(following("other members").members?.inFiles).toBe(three)
    expect(following("").members?.inFiles).toBe(three)
  })
})

describe("a leader that commits a reconfiguration", () => {
  it("continues to lead if it remains a participant", () => {
    const { state, outputs } = reconfigure(leading().state, version(3n, [1, 2, 3, 4]))
    expect(named(outputs)).toEqual([
      [2, 1],
      [3, 1],
    ])
    expect([state.zab.role, state.end.successor, state.zab.settings.configuration]).toEqual(["LEADING", undefined, "version=3"])
  })

  it.each([
    ["it is removed", version(2n, [2, 3]), 2],
    ["it must restart with other addresses", version(4n, [1, 2, 3], true), 3],
  ])("names the follower that has acknowledged the most as its successor if %s", (_, configuration, successor) => {
    const { state, outputs } = reconfigure(leading().state, configuration)
    expect(named(outputs)).toEqual([
      [2, successor],
      [3, successor],
    ])
    expect(state.end.successor).toBe(successor)
  })

  it("names no leader in the commit of another transaction", () => {
    const { outputs } = take(leading().state, [
      { _tag: "Propose", payload: "x" },
      { _tag: "Logged", zxids: [first] },
      received(3, { _tag: "ACK", zxid: first }),
    ])
    expect(named(outputs)).toEqual([])
    expect(outputs.some((output) => output._tag === "Zab" && output.output._tag === "Deliver")).toBe(true)
  })

  it("lets a server that it has removed cause an election, but no stranger", () => {
    // The leader does not store notifications of a removed server, so it does not know that server's history.
    const { state } = reconfigure(leading().state, version(4n, [1, 2]))
    expect(take(state, promising(9)).state.zab.role).toBe("LEADING")
    expect(take(state, promising(3)).state.zab.role).toBe("LOOKING")
  })

  it("lets a member with an outdated configuration cause an election, but not if that member has a newer history", () => {
    const roleAfter = (peerEpoch: number) =>
      take(leading().state, [notified(3, says("LOOKING", voteFor(nobody, { zxid: "0x0", peerEpoch }), 1)), ...promising(3)]).state.zab.role
    expect([0, 2].map(roleAfter)).toEqual(["LOOKING", "LEADING"])
    const observing = take(leading().state, [notified(3, says("LOOKING", noVote, 1)), ...promising(3)])
    expect(observing.state.zab.role).toBe("LEADING")
  })
})

it("a leader that logs its own move keeps its old addresses in its notifications, but not in NEWLEADER", () => {
  const texts = (configuration: VersionedConfiguration) => {
    const { election, zab } = take(leading(all[4]).state, [{ _tag: "Propose", payload: configuration }]).state
    return [election.settings.configuration, zab.settings.configuration]
  }
  expect(texts(version(4n, [1, 2, 3], true))).toEqual(["first", "version=4"])
  expect(texts(version(4n, [1, 2, 3]))).toEqual(["version=4", "version=4"])
  // The others need the new members to find a leader.
  expect(texts(version(3n, [1, 2, 3, 4], true))).toEqual(["version=3", "version=3"])
})

it.each([
  [1, "LOOKING"],
  [3, "FOLLOWING"],
])("a follower of server %i, whose new epoch commits the removal of server 1, is then %s", (leader, role) => {
  const { state } = take(begin(2, three, version(2n, [2, 3])), [
    ...[1, 3].map((from) => notified(from, says(from === leader ? "LEADING" : "FOLLOWING", voteFor(leader), 1))),
    received(leader, { _tag: "LEADERINFO", epoch: 1, protocolVersion: 0x1_0000 }),
    { _tag: "AcceptedEpochWritten", epoch: 1 },
    received(leader, { _tag: "DIFF", zxid: zero }),
    received(leader, { _tag: "NEWLEADER", epoch: 1, config: "version=2" }),
    { _tag: "CurrentEpochWritten", epoch: 1 },
    received(leader, { _tag: "UPTODATE" }),
  ])
  expect([state.zab.currentEpoch, state.zab.role]).toEqual([1, role])
})

describe("a server that looks for a leader", () => {
  it("borrows a configuration with its own members only if that is newer, and has other addresses", () => {
    const borrowed = (own: VersionedConfiguration, configuration: string) =>
      take(begin(1, own), [notified(2, { ...says("FOLLOWING", voteFor(3), 1), configuration })]).state.members?.borrowed?.text
    expect(borrowed(three, "version=4")).toBe("version=4")
    expect(borrowed(three, "first")).toBeUndefined()
    expect(borrowed(version(7n, [1, 2, 3]), "version=4")).toBeUndefined()
  })

  it("counts quorums with the configuration that follows from everything it has heard", () => {
    const heard = fc
      .tuple(fc.constantFrom(2, 3), fc.constantFrom(...all))
      .map(([from, { text }]) => notified(from, { ...says("LOOKING", voteFor(from), 1), configuration: text }))
    const inputs = fc.array(fc.oneof(heard, fc.constant<Input>({ _tag: "TimePassed", timer: "members" })), { maxLength: 8 })
    fc.assert(
      fc.property(fc.constantFrom(1, 4), inputs, (self, some) => {
        // Only the files of server 4 list it.
        const { state } = take(begin(self, self === 1 ? three : { ...version(0n, [1, 2, 3, 4]), text: "joining" }), some)
        expect(state.election.settings.ensemble).toEqual(state.members && effectiveConfiguration(state.members).ensemble)
      }),
      { numRuns: 300 },
    )
  })

  it("does not answer an observer that takes it for an observer, because they would answer each other endlessly", () => {
    const answersTo = (configuration: string, round: number) =>
      take(begin(1, swapped[1]), [notified(4, { ...says("LOOKING", voteFor(3), round), configuration })]).outputs
    const answer = [{ _tag: "Election", output: { _tag: "Send", to: 4 } }]
    expect(answersTo("version=5", 1)).toEqual([])
    expect(answersTo("version=5", 0)).toMatchObject(answer)
    expect(answersTo("version=6", 1)).toMatchObject(answer)
  })

  it("borrows a configuration again without a new offer, if it could not connect to the leader that it has found", () => {
    const decided = (state: "FOLLOWING" | "LEADING") => ({ ...says(state, voteFor(4), 1), configuration: "version=3" })
    const { state } = take(begin(1), [notified(2, decided("FOLLOWING")), notified(4, decided("LEADING"))])
    expect(state.zab).toMatchObject({ role: "FOLLOWING", leader: 4 })
    const lost = take(state, [
      { _tag: "TimePassed", timer: "members" },
      { _tag: "ConnectionLost", other: 4, why: "refused", isReplaced: false },
    ])
    expect(lost.outputs).toContainEqual({ _tag: "SetTimer", timer: "members", afterMs: 1000, randomMs: 2000 })
    expect(take(lost.state, [{ _tag: "TimePassed", timer: "members" }]).state.members?.borrowed?.text).toBe("version=3")
  })

  it("has the addresses looked up again before it connects to its next leader, if it found the last one with a borrowed configuration", () => {
    const decided = (state: "FOLLOWING" | "LEADING", leader: number, configuration: string) => ({
      ...says(state, voteFor(leader), 1),
      configuration,
    })
    const nextLeader = (former: number, configuration: string) => {
      const lost = take(begin(1), [
        notified(2, decided("FOLLOWING", former, configuration)),
        notified(former, decided("LEADING", former, configuration)),
        { _tag: "ConnectionLost", other: former, why: "refused", isReplaced: false },
      ])
      const { state, outputs } = take(lost.state, [
        notified(2, decided("FOLLOWING", 3, three.text)),
        notified(3, decided("LEADING", 3, three.text)),
      ])
      expect(state.members?.foundWith).toBeUndefined()
      return outputs.filter(({ _tag }) => _tag === "MembersChanged" || _tag === "Connect")
    }
    expect(nextLeader(4, "version=3")).toEqual([{ _tag: "MembersChanged" }, { _tag: "Connect", leader: 3 }])
    expect(nextLeader(3, three.text)).toEqual([{ _tag: "Connect", leader: 3 }])
  })

  it("borrows the newer configuration in a notification for a second, and then pauses", () => {
    const newer = { ...says("LOOKING", voteFor(4), 1), configuration: "version=3" }
    const { state, outputs } = take(begin(1), [notified(2, newer)])
    expect(state.election.settings.ensemble.members.map(({ id }) => id)).toEqual([1, 2, 3, 4])
    expect(outputs).toContainEqual({ _tag: "SetTimer", timer: "members", afterMs: 1000, randomMs: 0 })
    expect(outputs).toContainEqual({ _tag: "MembersChanged" })
    const paused = take(state, [{ _tag: "TimePassed", timer: "members" }])
    expect(paused.state.election.settings.ensemble).toEqual(three.ensemble)
    const offered = take(paused.state, [notified(2, newer)])
    expect(offered.state.election.settings.ensemble).toEqual(three.ensemble)
    expect(offered.outputs).toContainEqual({ _tag: "SetTimer", timer: "members", afterMs: 1000, randomMs: 2000 })
  })
})

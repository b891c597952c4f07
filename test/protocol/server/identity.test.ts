/** Conversations with servers that know the ids of ensembles. */
import { describe, expect, it } from "vitest"
import { type Ensemble, majority } from "../../../src/base/ensemble.ts"
import { uninitialized, zero } from "../../../src/base/zxid.ts"
import type { FoundIdentity } from "../../../src/protocol/extensions/identity/state.ts"
import { refusalTexts } from "../../../src/protocol/extensions/identity/texts.ts"
import {
  extendedPing,
  extensionOf,
  fillerVersion,
  type Heartbeat,
  heartbeatVersion,
  noId,
  type Origin,
} from "../../../src/protocol/extensions/messages.ts"
import { shortageText } from "../../../src/protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import { server } from "../../../src/protocol/server/server.ts"
import type { Input, Recovered, State } from "../../../src/protocol/server/state.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { type ConfigurationReader, leaderWithConfiguration } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { says, settingsOf, three } from "../zookeeper/election/conversation.ts"
import { beat, chooses, leads } from "./choosing.ts"
import { ack, at, heartbeat, received, run, type Run } from "./leading.ts"
import { lost, roleSettings } from "./role-settings.ts"

const [ours, theirs, drawn] = [0xa, 0xb, 0xc]
const four = majority([1, 2, 3, 4])
const files: Recovered = { currentEpoch: 1, acceptedEpoch: 1, lastZxid: at(1, 7), base: zero, window: [] }
const noFiles: Recovered = { ...files, currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, loss: "possible" }
const reader = {
  inText: () => undefined,
  haveSameAddresses: (one: string, other: string) => one === other,
} as unknown as ConfigurationReader

const started = (self: number, identity: Partial<FoundIdentity>, recovered = files, ensemble: Ensemble = three): State => {
  const zab = { ensemble, configuration: "", self, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff }
  return server.start(
    { election: settingsOf(self, ensemble), zab, role: roleSettings, reader },
    { ...recovered, identity: { id: ours, voters: [1, 2, 3], newId: drawn, mayBeRestored: false, ...identity } },
  ).state
}

const hears = (from: number, notification: Notification, origin: Partial<Origin> = {}, isEmpty = false): readonly Input[] => [
  { _tag: "PeerConnected", peer: from },
  {
    _tag: "Notified",
    notification: { _tag: "Received", from, notification: { ...notification, configuration: notification.configuration || "version=0" } },
    origin: { id: ours, files: "intact", isEmpty: false, restored: undefined, voters: [1, 2, 3], ...origin },
    isEmpty,
  },
]
const proposes = (leader: number, peerEpoch = 1, zxid = at(1, 7), round = 1) => says("LOOKING", { leader, peerEpoch, zxid }, round)
const poll: Input = { _tag: "TimePassed", timer: "repair" }

const packetsIn = ({ outputs }: Run) => outputs.flatMap((one) => (one._tag === "Zab" && one.output._tag === "Send" ? [one.output] : []))
const idsSentIn = (taken: Run) =>
  packetsIn(taken).flatMap(({ to, packet }) =>
    packet._tag === "PING" && extensionOf(packet.zxid)?._tag === "EnsembleId" ? [[to, packet.zxid.counter]] : [],
  )
const has = ({ outputs }: Run, tag: string): boolean => outputs.some(({ _tag }) => _tag === tag)

const connects = (learner: number, info: Partial<Extract<Packet, { acceptedEpoch: number }>>): readonly Input[] => [
  { _tag: "LearnerConnected", learner },
  received(learner, { _tag: "FOLLOWERINFO", acceptedEpoch: 1, serverId: learner, protocolVersion: 0x1_0001, configVersion: zero, ...info }),
]
const promises = (learner: number): Input => received(learner, { _tag: "ACKEPOCH", epoch: 1, lastZxid: at(1, 7) })
const accepted: Input = { _tag: "AcceptedEpochWritten", epoch: 2 }
const adopted: Input = { _tag: "CurrentEpochWritten", epoch: 2 }

/** Server 1 leads epoch 2, and server 2 follows it with this id. */
const leading = (own: number, follower: number): Run =>
  run(
    started(1, { id: own }),
    { _tag: "Appointed", leader: 1 },
    ...connects(2, { ensembleId: follower }),
    accepted,
    promises(2),
    adopted,
    ack(2, at(2, 0)),
  )
const joins = (info: { ensembleId?: number }): readonly Input[] => [...connects(3, info), promises(3), ack(3, at(2, 0))]

describe("a leader without an id", () => {
  it("draws one when the last voter follows, and sends it only from its disk", () => {
    const { state } = leading(noId, noId)
    expect(state.identity?.id).toBe(noId)
    const complete = run(state, ...joins({ ensembleId: noId }))
    expect([complete.state.identity?.id, idsSentIn(complete)]).toEqual([drawn, []])
    expect(idsSentIn(run(complete.state, { _tag: "IdentityStored", id: drawn }))).toEqual([2, 3].map((to) => [to, drawn]))
  })

  it("draws none while a voter knows no ids", () => {
    expect(run(leading(noId, noId).state, ...joins({})).state.identity?.id).toBe(noId)
  })

  it.each([
    [[1, 3], drawn],
    [[2, 3], noId],
  ])("draws one only as a voter, after a reconfiguration to the voters %j", (voters, id) => {
    const state = leaderWithConfiguration(leading(noId, noId).state, { ensemble: majority(voters), text: "" })
    expect(run(state, ...joins({ ensembleId: noId })).state.identity?.id).toBe(id)
  })

  it("takes that of a learner, and keeps its role until the id is stored", () => {
    const { state } = run(leading(noId, ours).state, { _tag: "ConnectionLost", other: 2, why: "", isReplaced: false })
    expect([state.identity?.id, state.zab.role]).toEqual([ours, "LEADING"])
    expect(run(state, { _tag: "IdentityStored", id: ours }).state.zab.role).toBe("LOOKING")
  })
})

describe("a server of another ensemble", () => {
  it("gets no vote, neither directly nor through a server without an id", () => {
    const better = proposes(3, 30)
    const { state } = run(started(1, {}), ...hears(3, better, { id: theirs }), ...hears(2, better, { id: noId }))
    expect(state.election.vote.leader).toBe(1)
    expect(refusalTexts(state)).toEqual([
      expect.stringContaining("server 3 has the data of ensemble 0000000b, and this server that of ensemble 0000000a"),
    ])
  })

  it("is forgotten when the real member returns", () => {
    const { state } = run(started(1, {}), ...hears(3, proposes(3, 30), { id: theirs }), ...hears(3, proposes(3)))
    expect([state.election.vote.leader, refusalTexts(state)]).toEqual([3, []])
  })

  it.each([
    [ours, 0],
    [theirs, 1],
    [noId, 1],
  ])("is accepted again only if it has taken this ensemble's id: a heartbeat with %i", (ensembleId, refusals) => {
    const { state } = run(started(1, {}), ...hears(3, proposes(3), { id: theirs }), heartbeat(3, { ensembleId }))
    expect(refusalTexts(state)).toHaveLength(refusals)
  })

  it("is accepted again when this server takes its id from their common leader", () => {
    const { state } = run(
      started(1, {}),
      { _tag: "Appointed", leader: 2 },
      received(2, { _tag: "LEADERINFO", epoch: 2, protocolVersion: 0x1_0000 }),
      accepted,
      received(2, { _tag: "DIFF", zxid: at(1, 7) }),
      received(2, { _tag: "NEWLEADER", epoch: 2, config: "" }),
      adopted,
      received(2, { _tag: "UPTODATE" }),
      ...hears(3, proposes(3), { id: theirs }),
    )
    expect(refusalTexts(state)).toHaveLength(1)
    const told = run(state, received(2, extendedPing("EnsembleId", theirs))).state
    expect([told.identity?.id, refusalTexts(told)]).toEqual([theirs, []])
  })

  it("cannot follow", () => {
    const refused = run(leading(ours, ours).state, ...connects(3, { ensembleId: theirs, acceptedEpoch: 3 }))
    expect(refused.outputs).toMatchObject([{ output: { _tag: "Violation", from: 3 } }])
  })

  it("is repaired if it has no records, and its vote does not count meanwhile", () => {
    const copy = started(3, { id: noId, voters: [] }, { ...files, currentEpoch: 30, acceptedEpoch: 30 })
    expect(run(copy, ...hears(1, proposes(1), { id: noId })).state.repair).toBeUndefined()
    expect(run(copy, ...hears(1, proposes(1))).state.repair?._tag).toBe("UnderRepair")
    const member = run(started(1, {}), ...hears(3, proposes(3, 30), { id: noId, files: "unrecorded", voters: [] }))
    expect(member.state.election.vote.leader).toBe(1)
  })

  it("gets its records only at the end of that repair, so that a crash cannot end it", () => {
    const decided = (from: number) =>
      hears(from, says(from === 1 ? "LEADING" : "FOLLOWING", { leader: 1, peerEpoch: 2, zxid: at(1, 7) }, 1))
    const synchronized = run(
      started(3, { id: noId, voters: [] }),
      ...[1, 2].flatMap(decided),
      received(1, { _tag: "LEADERINFO", epoch: 2, protocolVersion: 0x1_0000 }),
      accepted,
    )
    const { state } = synchronized
    const syncing = { ...state, zab: { ...state.zab, phase: "SYNCHRONIZATION", mode: "DIFF", heard: at(1, 7) } } as const
    const adopts = run(syncing, received(1, { _tag: "NEWLEADER", epoch: 2, config: "" }), adopted, received(1, { _tag: "UPTODATE" }))
    expect([adopts.state.identity?.voters, has(adopts, "Repair")]).toEqual([[1, 2, 3], false])
    const txn = { zxid: at(2, 1), payload: "" }
    const fresh = [received(1, { _tag: "PROPOSAL", txn }), received(1, { _tag: "COMMIT", zxid: txn.zxid })]
    expect(run(adopts.state, ...fresh, { _tag: "LossCleared" }).outputs).toContainEqual({
      _tag: "Repair",
      task: { _tag: "StoreIdentity", id: noId, voters: [1, 2, 3] },
    })
  })
})

it("a late notification without records does not silence a voter whose heartbeats have the id", () => {
  const late = hears(3, { ...proposes(3), version: heartbeatVersion }, { id: noId, files: "unrecorded", voters: [] })
  const isHeard = (ensembleId: number): boolean =>
    run(started(1, {}), beat, ...late, chooses(3, 3, { ensembleId })).state.heartbeats?.links[3]?.last !== undefined
  expect([isHeard(noId), isHeard(ours)]).toEqual([false, true])
})

it("a leader resigns for a later promise only if the learner has reported its history since its last restart", () => {
  const { state } = run(leading(ours, ours).state, ...hears(3, proposes(3)))
  const resigns = (...inputs: readonly Input[]): boolean => has(run(state, ...inputs, ...connects(3, { acceptedEpoch: 3 })), "RoleEnds")
  expect([resigns(), resigns({ _tag: "PeerConnected", peer: 3 })]).toEqual([true, false])
})

it("a follower under repair does not count for the choice of the epoch", () => {
  const lostFiles = hears(3, proposes(3, 0, uninitialized), { id: noId, files: "lost" })
  const { state } = run(started(1, {}), ...lostFiles, ...hears(2, proposes(1)), { _tag: "TimerEnded" })
  expect(state.zab).toMatchObject({ role: "LEADING", epoch: 0 })
  const epochWith = (learner: number, acceptedEpoch: number): number => run(state, ...connects(learner, { acceptedEpoch })).state.zab.epoch
  expect([epochWith(3, 0), epochWith(2, 1)]).toEqual([0, 2])
})

describe("an empty server", () => {
  const backup: Partial<Origin> = { id: noId, files: "lost", restored: { peerEpoch: 2, zxid: at(2, 9) } }
  const withoutVote = proposes(1, 0, uninitialized)
  const startsAnew = (...inputs: readonly Input[]): boolean => has(run(started(2, {}), ...inputs), "StartAnew")

  it("starts anew for a backup when it knows that the third voter is empty, too", () => {
    expect(startsAnew(...hears(3, proposes(3), { isEmpty: true }, true), ...hears(1, withoutVote, backup, true))).toBe(true)
  })

  it.each([
    ["the third voter is unknown", hears(1, withoutVote, backup, true)],
    ["the third voter has nodes", [...hears(3, proposes(3), {}, true), ...hears(1, withoutVote, backup, true)]],
    [
      "the sender has other addresses",
      [...hears(3, proposes(3), { isEmpty: true }, true), ...hears(1, { ...withoutVote, configuration: "other" }, backup, true)],
    ],
  ])("stays if %s", (_, inputs) => expect(startsAnew(...inputs)).toBe(false))

  it("trusts the report of its former leader only if it is of the present round, or a poll", () => {
    const report = hears(3, proposes(3), { isEmpty: true }, true)
    const follows: readonly Input[] = [...report, { _tag: "TimerEnded" }]
    expect(run(started(2, {}), ...follows).state.zab.role).toBe("FOLLOWING")
    const restored = hears(1, withoutVote, backup, true)
    expect(startsAnew(...follows, lost(3), ...restored)).toBe(false)
    for (const again of [proposes(3, 1, at(1, 7), 2), proposes(3, 0, uninitialized)])
      expect(startsAnew(...follows, lost(3), ...hears(3, again, { isEmpty: true }, true), ...restored)).toBe(true)
  })

  it("with heartbeats, takes the tree of a voter from its status", () => {
    const announces = (from: number, notification: Notification, origin: Partial<Origin>) =>
      hears(from, { ...notification, version: heartbeatVersion }, origin, true)
    const status = (from: number, fields: Partial<Heartbeat>) => ({ ...chooses(from, 0, fields), isEmpty: true }) as Input
    const known = [beat, ...announces(3, proposes(3), { isEmpty: true }), status(3, { isEmpty: false })]
    const restored = [...announces(1, withoutVote, backup), status(1, { zxid: uninitialized })]
    expect([startsAnew(...known, ...restored), startsAnew(...known, ...restored, status(3, { isEmpty: true }))]).toEqual([false, true])
  })

  const emptyOne = (from: number, origin: Partial<Origin>, configuration = "") =>
    hears(from, { ...proposes(from), configuration }, { isEmpty: true, ...origin }, true)

  it.each([
    ["has a third id", true, emptyOne(3, { id: drawn })],
    ["is new", true, emptyOne(3, { id: noId, files: "unproven" })],
    ["completes its quorum", false, emptyOne(3, {})],
    ["has nodes of its ensemble", false, hears(3, proposes(3), {}, true)],
    ["has damaged files", false, hears(3, proposes(3, -1, uninitialized), { files: "lost", isEmpty: true }, true)],
    ["is unknown", false, []],
  ])("beside an empty server with another id, and a voter that %s, starts anew: %s", (_, expected, third) => {
    const other = emptyOne(1, { id: theirs })
    expect([startsAnew(...other, ...third), startsAnew(...third, ...other)]).toEqual([expected, expected])
  })

  it("stays beside an empty server with other addresses", () => {
    expect(startsAnew(...emptyOne(1, { id: theirs }, "other"), ...emptyOne(3, { id: noId, files: "unproven" }))).toBe(false)
  })

  it("lets restored servers wait only if its epoch is a later one", () => {
    const copied: Recovered = { ...files, currentEpoch: 2, acceptedEpoch: 2, lastZxid: at(2, 9), loss: "possible" }
    const besideEpoch = (epoch: number): State => {
      const round = [...hears(3, proposes(3, epoch, zero), { isEmpty: true }), ...hears(2, withoutVote, backup), poll]
      return run(started(1, { id: noId, voters: [], mayBeRestored: true }, copied, majority([1, 2, 3])), ...round, ...round, ...round).state
    }
    expect([besideEpoch(1).repair?._tag, besideEpoch(4).repair?._tag]).toEqual(["Unproven", "UnderRepair"])
    expect(shortageText(viewOf(besideEpoch(4)))).toContain("the empty tree of server 3 would replace the restored data; start all servers")
  })

  it("is not followed by a server with a backup, even if a quorum serves with it", () => {
    const restored = run(started(1, { id: noId, voters: [], mayBeRestored: true }, { ...files, loss: "possible" }), beat).state
    const roleBeside = (isEmpty: boolean): string => {
      const announced = [2, 3].flatMap((from) => hears(from, { ...proposes(from), version: heartbeatVersion }, { isEmpty }))
      const serving = [heartbeat(2, { epoch: 4, choice: 3, isEmpty }), leads(3, { epoch: 4, isEmpty })]
      return run(restored, ...announced, ...serving).state.zab.role
    }
    expect([roleBeside(false), roleBeside(true)]).toEqual(["FOLLOWING", "LOOKING"])
  })

  it("is named as a danger to a backup while a server is missing", () => {
    const restored = started(1, { id: noId, voters: [], mayBeRestored: true }, { ...files, loss: "possible" }, majority([1, 2, 3]))
    const { state } = run(restored, ...hears(3, proposes(3, 4, zero), { isEmpty: true }), poll)
    expect(shortageText(viewOf(state))).toContain("without it, the empty tree of server 3 would replace the restored data; start server 2")
  })

  it("stays a danger if it votes for a server that has been restored since", () => {
    const restored = started(1, { id: noId, voters: [], mayBeRestored: true }, { ...files, loss: "possible" })
    const round = [...hears(3, proposes(2, 4, zero), { isEmpty: true }), ...hears(2, withoutVote, backup), poll]
    expect(run(restored, ...round, ...round, ...round).state.repair?._tag).toBe("UnderRepair")
  })

  it("gets no follower with a backup", () => {
    const restored = started(1, { id: noId, voters: [], mayBeRestored: true }, { ...files, loss: "possible" })
    const decided = [2, 3].flatMap((from) =>
      hears(from, says(from === 3 ? "LEADING" : "FOLLOWING", { leader: 3, peerEpoch: 4, zxid: zero }, 1), { isEmpty: true }),
    )
    const { state } = run(restored, ...decided)
    expect([state.zab.role, refusalTexts(state)]).toEqual(["LOOKING", [expect.stringContaining("server 3 leads an empty tree")]])
  })
})

describe("with two intact servers of four", () => {
  const waiting = (voters: readonly number[]): State =>
    run(started(4, { id: noId, voters: [] }, noFiles, four), ...[1, 2].flatMap((from) => hears(from, proposes(2), { voters })), poll).state

  it("a lost server votes, unless the former voters had a quorum without them", () => {
    expect([waiting([1, 2, 3]).repair, shortageText(viewOf(waiting([1, 2, 3])))]).toMatchObject([{ fills: true }, undefined])
    expect(shortageText(viewOf(waiting([2, 3, 4])))).toContain("server 4 is under repair, and server 3 is missing")
  })

  it("a server that runs is not called missing", () => {
    const { state } = run(waiting([2, 3, 4]), { _tag: "PeerConnected", peer: 3 })
    expect(shortageText(viewOf(state))).toContain("server 4 is under repair, and server 3 runs, but takes no part in this election")
  })

  const candidate = run(started(1, {}, files, four), { _tag: "Appointed", leader: 1 }).state
  const fills = (learner: number) => connects(learner, { ensembleId: noId, fills: true })

  it("the leader chooses no epoch with two fillers", () => {
    expect(run(candidate, ...fills(3), ...fills(4)).state.zab.epoch).toBe(0)
  })

  it("the leader synchronizes a filler after the intact follower", () => {
    const promised = run(candidate, ...connects(2, {}), ...fills(4), accepted, promises(2))
    expect(packetsIn(promised)).toContainEqual({
      _tag: "Send",
      to: 4,
      packet: { _tag: "LEADERINFO", epoch: 2, protocolVersion: fillerVersion },
    })
    expect(promised.state.zab.adopting).toBe(false)
    const synchronizing = run(promised.state, received(4, { _tag: "ACKEPOCH", epoch: -1, lastZxid: zero }), adopted)
    expect(new Set(packetsIn(synchronizing).map(({ to }) => to))).toEqual(new Set([2]))
    const taken = run(synchronizing.state, ack(2, at(2, 0)))
    expect([packetsIn(taken).at(-1), taken.state.zab.phase]).toMatchObject([{ to: 4, packet: { _tag: "NEWLEADER" } }, "SYNCHRONIZATION"])
    expect(run(taken.state, ack(4, at(2, 0))).state.zab.phase).toBe("BROADCAST")
  })
})

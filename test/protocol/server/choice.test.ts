/** The election among zoocheck's servers, at server 1 of three. test/spec/rules compares its rules with the specification. */
import { describe, expect, it } from "vitest"
import { majority } from "../../../src/base/ensemble.ts"
import { uninitialized, zero } from "../../../src/base/zxid.ts"
import type { Heartbeat } from "../../../src/protocol/extensions/messages.ts"
import { shortageText } from "../../../src/protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import type { Input, State } from "../../../src/protocol/server/state.ts"
import { type ConfigurationReader, membersAtStart } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { beat, chooses, connects, lastStatus, leads } from "./choosing.ts"
import { at, heartbeat, looking, lookingWith, received, run, tags } from "./leading.ts"
import { lost } from "./role-settings.ts"

const timerEnded: Input = { _tag: "TimerEnded" }
const older = { zxid: at(1, 6) }
const connected = run(looking, beat, ...connects(2), ...connects(3)).state
const roleAfter = (state: State, ...inputs: readonly Input[]): string => run(state, ...inputs).state.zab.role

it("a server asks for a status as soon as another one has announced heartbeats", () => {
  expect(run(looking, beat, ...connects(2)).outputs).toContainEqual(
    expect.objectContaining({ _tag: "Heartbeat", to: 2, heartbeat: expect.objectContaining({ asks: true, choice: 1 }) }),
  )
})

it.each<[string, Partial<Heartbeat>, Partial<Heartbeat>, number]>([
  ["the highest id", {}, {}, 3],
  ["the newest history", { zxid: at(1, 8) }, {}, 2],
  ["only an electable server", {}, { isFit: false }, 2],
  ["itself if the others are older", older, older, 1],
  ["a server with a lower handicap", {}, { handicap: 2 }, 2],
  ["a leader with followers", { state: "LEADING", isFree: false, hasFollowers: true }, {}, 2],
  ["no leader without followers, if there is a better candidate", { state: "LEADING", isFree: false, isFit: true, handicap: 1 }, {}, 3],
])("it chooses %s", (_, second, third, choice) => {
  const { state } = run(connected, chooses(3, 3, third), chooses(2, 2, second))
  expect(state.heartbeats?.told?.choice).toBe(choice)
})

it("it does not count on a server whose configuration forbids it", () => {
  const omitting = [2, 3].map((from) => chooses(from, 3, { ...older, omitsReceiver: true }))
  expect(lastStatus(run(connected, ...omitting))).toMatchObject({ isFit: false })
})

describe("a server leads", () => {
  it("at once if all voters choose it", () => {
    expect(roleAfter(connected, chooses(2, 1, older), chooses(3, 1, older))).toBe("LEADING")
  })

  it("after the wait for a better candidate if only a quorum does", () => {
    const { state } = run(connected, chooses(2, 1, older))
    expect([state.zab.role, roleAfter(state, timerEnded), roleAfter(state, chooses(3, 3), timerEnded)]).toEqual([
      "LOOKING",
      "LEADING",
      "LOOKING",
    ])
  })

  it("not for the followers of its last term", () => {
    expect(roleAfter(connected, ...[2, 3].map((from) => heartbeat(from, { choice: 1, epoch: 2 })), timerEnded)).toBe("LOOKING")
  })
})

describe("a new leader", () => {
  const elected = run(connected, chooses(2, 1, older), chooses(3, 1, older)).state
  const info = received(2, { _tag: "FOLLOWERINFO", acceptedEpoch: 2, serverId: 2, protocolVersion: 0x1_0000, configVersion: zero })
  const hasEpoch = run(elected, chooses(3, 3), { _tag: "LearnerConnected", learner: 2 }, info, {
    _tag: "AcceptedEpochWritten",
    epoch: 3,
  }).state

  it("gives up as soon as no quorum chooses it", () => {
    expect([roleAfter(elected, chooses(3, 3)), roleAfter(elected, chooses(3, 3), chooses(2, 3))]).toEqual(["LEADING", "LOOKING"])
  })

  it("gives up if its only follower must connect again after its promise", () => {
    const after = (promised: number): boolean => tags(run(hasEpoch, lost(2), chooses(2, 1, { ...older, promised }))).includes("RoleEnds")
    expect([after(2), after(3)]).toEqual([false, true])
  })

  it("keeps its term for a follower that connects again after the promises", () => {
    const promise = received(2, { _tag: "ACKEPOCH", epoch: 1, lastZxid: at(1, 6) })
    const synchronizing = run(hasEpoch, promise, { _tag: "CurrentEpochWritten", epoch: 3 }).state
    expect(tags(run(synchronizing, lost(2), chooses(2, 3, { ...older, promised: 3 })))).not.toContain("RoleEnds")
  })

  it("waits for a silent follower if no other term could succeed", () => {
    expect(roleAfter(hasEpoch, ...Array.from({ length: 20 }, () => beat))).toBe("LEADING")
  })

  it("does not wait for it beside a newer server that is electable", () => {
    const besideNewer = Array.from({ length: 5 }, () => [beat, chooses(3, 3, { zxid: at(1, 9) })]).flat()
    expect(roleAfter(hasEpoch, ...besideNewer)).toBe("LOOKING")
  })
})

describe("a server follows", () => {
  const follower = run(connected, chooses(2, 3), leads(3)).state

  it("only when its choice says that it leads", () => {
    expect([roleAfter(connected, chooses(2, 3), chooses(3, 3), timerEnded), follower.zab.role]).toEqual(["LOOKING", "FOLLOWING"])
  })

  it("no longer if that one gives up", () => {
    expect(run(follower, chooses(3, 3)).lines).toEqual([expect.stringMatching(/^LOOKING .*: lost its leader: server 3 does not lead$/)])
  })

  it("a lost leader again only after its next status, and takes its choice back meanwhile", () => {
    const left = run(follower, lost(3))
    expect([left.state.zab.role, lastStatus(left)?.choice, roleAfter(left.state, leads(3))]).toEqual(["LOOKING", 2, "FOLLOWING"])
  })
})

describe("a server that cannot hear an established leader", () => {
  const serves = (epoch: number): Input => heartbeat(2, { epoch, choice: 3, availability: "intact" })
  const waits = (beats: number, epoch: number): readonly Input[] => Array.from({ length: beats }, () => [beat, serves(epoch)]).flat()
  const beside = run(looking, beat, ...connects(2)).state
  const trying = run(beside, ...waits(4, 5)).state

  it("follows it by hearsay once it is absent, unless it has promised that epoch already", () => {
    const { acceptedEpoch } = looking.zab
    expect([roleAfter(beside, ...waits(2, 5)), trying.zab.leader, roleAfter(beside, ...waits(4, acceptedEpoch))]).toEqual([
      "LOOKING",
      3,
      "LOOKING",
    ])
  })

  it("gives up soon without an answer, and tries again only in a later epoch", () => {
    const { state, lines } = run(trying, ...waits(30, 5))
    expect(lines).toEqual([expect.stringMatching(/^LOOKING .*: lost its leader: server 3 does not answer$/)])
    expect(roleAfter(state, serves(6))).toBe("FOLLOWING")
  })

  it("keeps its read-only clients if it has missed the election", () => {
    const readOnly: State = { ...run(beside, beat, beat, beat, beat).state, isReadOnly: true }
    expect([roleAfter(readOnly, ...waits(4, 5)), roleAfter(readOnly, chooses(2, 3), ...waits(4, 5))]).toEqual(["LOOKING", "FOLLOWING"])
  })

  it("keeps its read-only clients if it reaches no quorum", () => {
    const { state } = run(lookingWith({}, majority([1, 2, 3, 4, 5])), beat, ...connects(2), chooses(2, 2))
    expect([true, false].map((isReadOnly) => roleAfter({ ...state, isReadOnly }, ...waits(4, 5)))).toEqual(["LOOKING", "FOLLOWING"])
  })

  it("takes no word about its own former role", () => {
    expect(viewOf(run(connected, heartbeat(2, { epoch: 5, choice: 1 })).state).epochOf(1)).toBe(0)
  })
})

describe("a server without files", () => {
  const empty = run(lookingWith({ currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, loss: "possible" }), beat).state
  const asNew = { peerEpoch: 0, zxid: zero, isIntact: false, availability: "new" } as const
  const amongNew = run(empty, ...[2, 3].flatMap((from) => connects(from, { peerEpoch: 0, zxid: zero }))).state

  it("does not take the word of an established leader alone", () => {
    const { state } = run(amongNew, leads(3, { epoch: 5 }))
    expect([state.repair?._tag, state.zab.role]).toEqual(["UnderRepair", "LOOKING"])
    expect([roleAfter(state, chooses(2, 3)), roleAfter(state, heartbeat(2, { epoch: 5, choice: 3 }))]).toEqual(["LOOKING", "FOLLOWING"])
  })

  it("joins its leader also if its host announces no connections", () => {
    const notified = [2, 3].map((from) => connects(from)[1]!)
    expect(roleAfter(empty, ...notified, leads(3, { epoch: 5 }), heartbeat(2, { epoch: 5, choice: 3 }))).toBe("FOLLOWING")
  })

  it("advises no operator to give up data beside a follower whose leader it cannot reach", () => {
    const repairing = run(amongNew, leads(3, { epoch: 5 }), { _tag: "PeerDisconnected", peer: 3 }).state
    const textAfter = (status: Input) => shortageText(viewOf(run(repairing, status).state))
    expect([textAfter(chooses(2, 0)), textAfter(heartbeat(2, { epoch: 5, choice: 3 }))]).toEqual([
      expect.stringContaining("continue"),
      undefined,
    ])
  })

  it("follows no leader that lacks a history of which it has heard before it gave up its files", () => {
    const withHeard = (counter: number): State => ({
      ...amongNew,
      repair: { _tag: "Unproven", atLeast: { peerEpoch: 1, zxid: at(1, counter) } },
    })
    expect([7, 8].map((counter) => roleAfter(withHeard(counter), leads(3), timerEnded))).toEqual(["FOLLOWING", "LOOKING"])
  })

  it("passes over no history that it sees, even if its owner is not electable", () => {
    const withData = chooses(2, 0, { ...asNew, zxid: at(0, 7), isFit: false })
    expect([roleAfter(amongNew, leads(3, asNew)), roleAfter(amongNew, withData, leads(3, asNew))]).toEqual(["FOLLOWING", "LOOKING"])
  })
})

describe("ZooKeeper's election", () => {
  const usesVotes = (...inputs: readonly Input[]): boolean => viewOf(run(connected, ...inputs).state).usesVotes()
  const apache = connects(2, { version: 2 })

  it.each<[string, readonly Input[], boolean]>([
    ["does not run among servers with choices", [chooses(2, 3), chooses(3, 3)], false],
    ["runs beside Apache", apache, true],
    ["runs beside an earlier version", [heartbeat(2, {})], true],
    ["runs beside the neighbour of an old voter", [chooses(2, 3, { hearsOldVoter: true })], true],
    ["ends with the connection of the old voter", [...apache, { _tag: "PeerDisconnected", peer: 2 }], false],
  ])("%s", (_, inputs, expected) => {
    expect(usesVotes(...inputs)).toBe(expected)
  })

  it("counts the votes that have arrived before the old voter", () => {
    expect(run(connected, ...connects(2, { version: 2, zxid: at(1, 6) })).state.election).toMatchObject({
      vote: { leader: 3 },
      waiting: true,
    })
  })
})

it("the facts about a server's files expire with its link", () => {
  const repairing = chooses(2, 0, { peerEpoch: 0, zxid: uninitialized, isIntact: false, availability: "repairing", isEmpty: true })
  const reportAfter = (...inputs: readonly Input[]) => viewOf(run(connected, repairing, ...inputs).state).reportOf(2)
  expect(reportAfter(beat, beat)).toMatchObject({ zxid: uninitialized, isEmpty: true })
  expect([reportAfter(beat, beat, beat), reportAfter({ _tag: "PeerDisconnected", peer: 2 })]).toEqual([undefined, undefined])
})

it("a stranger is forgotten with its connection", () => {
  const { state } = run(connected, ...connects(9), chooses(9, 9), { _tag: "PeerDisconnected", peer: 9 }, beat)
  expect([9 in state.peers, 9 in state.heartbeats!.links]).toEqual([false, false])
})

describe("with reconfigEnabled, a candidate that is no member here, and whose log ends with its removal,", () => {
  const inText = (text: string) => ({ text, version: 5n, ensemble: majority(text.split(",").map(Number)) })
  const members = membersAtStart({ id: 1, role: "participant" }, { ...inText("1,2,3"), version: 0n }, undefined)
  const reader = { inText, inTxn: () => undefined, withVersion: (one) => one, isForAll: () => true } satisfies ConfigurationReader
  const afterNotification = (configuration: string) =>
    run(
      { ...looking, members, reader },
      beat,
      ...connects(2, { configuration }),
      ...connects(9, { configuration: "1,2,3" }),
      chooses(2, 9, { isFit: false }),
      leads(9, { zxid: at(1, 8), isFit: true, asks: true }),
    )

  it("is not followed without its address, and learns that", () => {
    const result = afterNotification("1,2,3")
    expect(result.state.zab.role).toBe("LOOKING")
    expect(result.outputs.findLast((output) => output._tag === "Heartbeat" && output.to === 9)).toMatchObject({
      heartbeat: { omitsReceiver: true },
    })
  })

  it("is followed at the address that a server tells which is no member here either", () => {
    const { zab } = run(afterNotification("1,2,3").state, ...connects(8, { configuration: "2,3,8,9" }), beat).state
    expect([zab.role, zab.leader]).toEqual(["FOLLOWING", 9])
  })

  it("is followed at the address that another voter tells", () => {
    const { zab, members: after } = afterNotification("1,2,3,9").state
    expect([zab.role, zab.leader, after?.foundWith?.text]).toEqual(["FOLLOWING", 9, "1,2,3,9"])
  })
})

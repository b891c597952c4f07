/**
 * Tests a server during its election and as a leader or follower: the actions that wait for the disk, the messages that it accepts, and its
 * vote.
 */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { majority } from "../../../src/base/ensemble.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { membersAtStart, type VersionedConfiguration } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { active, awaitsDisk } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { server } from "../../../src/protocol/server/server.ts"
import type { Input, Output, Settings, State, StepResult } from "../../../src/protocol/server/state.ts"
import { peerStateOf } from "../../../src/protocol/trace/peer-state.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import type { DiskResult, DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import { says, settingsOf, three, voteFor } from "../zookeeper/election/conversation.ts"
import { lost, readerOf, roleSettings } from "./role-settings.ts"

const { start, step } = server

const common = { ensemble: three, configuration: "version=0" }
const settings = (self: number): Settings => ({
  election: settingsOf(self),
  zab: { ...common, self, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff },
  role: roleSettings,
})

const versionOf = (version: bigint, ensemble = three): VersionedConfiguration => ({ version, ensemble, text: `version=${version}` })

/** The settings with `reconfigEnabled`. */
const reconfigurable = (self: number): Settings => ({
  ...settings(self),
  members: membersAtStart({ id: self, role: "participant" }, versionOf(1n), undefined),
  reader: readerOf([]),
})

const at = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const recovered = { currentEpoch: 1, acceptedEpoch: 2, lastZxid: at(1, 7), base: { epoch: 0, counter: 0 }, window: [] }

const notified = (from: number, notification: ReturnType<typeof says>): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification },
})
const received = (from: number, packet: Packet): Input => ({ _tag: "Received", from, packet })

/** Processes several inputs, and returns the last state with all outputs. */
const takeAll = (state: State, inputs: readonly Input[]): { readonly state: State; readonly outputs: readonly Output[] } => {
  let now = state
  const outputs: Output[] = []
  for (const input of inputs) {
    const result = step(now, input)
    now = result.state
    outputs.push(...result.outputs)
    // The log has no transactions that are older than the window.
    for (const output of result.outputs)
      if (output._tag === "ReadLog") {
        const read = takeAll(now, [{ _tag: "LogRead", learner: output.learner, packet: output.packet, txns: undefined }])
        now = read.state
        outputs.push(...read.outputs)
      }
  }
  return { state: now, outputs }
}
const take = (state: State, ...inputs: readonly Input[]): State => takeAll(state, inputs).state

/** Receives the votes of two other servers for this leader, so that the server takes its role. */
const told = (self: number, leader: number, settingsFor = settings): StepResult => {
  const [first = 0, second = 0] = [1, 2, 3].filter((id) => id !== self)
  const word = (id: number): Input => notified(id, says(id === leader ? "LEADING" : "FOLLOWING", voteFor(leader), leader === self ? 1 : 5))
  const { state } = start(settingsFor(self), recovered)
  return step(step(state, word(first)).state, word(second))
}
const following = (): State => told(2, 3).state
const leading = (): State => told(1, 1).state

const tags = (outputs: readonly Output[]): readonly string[] =>
  outputs.map((output) => {
    if (output._tag === "Election") return output.output._tag
    if (output._tag !== "Zab") return output._tag
    const { output: asked } = output
    return asked._tag === "Send" ? `${asked.packet._tag} to ${asked.to}` : asked._tag === "Do" ? asked.task._tag : asked._tag
  })

const roleTimeOver: Input = { _tag: "TimePassed", timer: "role" }
const leaderInfo = received(3, { _tag: "LEADERINFO", epoch: 5, protocolVersion: 0x10000 })

describe("a server", () => {
  it("looks for a leader with the state of its disk", () => {
    const { state, outputs, action } = start(settings(1), recovered)
    expect(action).toBe("Start")
    expect(state.election).toMatchObject({ state: "LOOKING", vote: { leader: 1, zxid: at(1, 7), peerEpoch: 1 } })
    expect(peerStateOf(state)).toMatchObject({ disk: { currentEpoch: 1, acceptedEpoch: 2, lastZxid: at(1, 7) }, synced: 0 })
    expect(tags(outputs)).toEqual(["Send", "Send", "SetTimer"])
  })

  it("connects to its leader before it sends anything, or waits for learners as a leader", () => {
    const follower = told(2, 3)
    expect(tags(follower.outputs).filter((tag) => tag !== "StopTimer" && tag !== "Send")).toEqual(["Connect", "FOLLOWERINFO to 3"])
    expect(follower.state.zab).toMatchObject({ role: "FOLLOWING", leader: 3 })
    const leader = told(1, 1)
    expect(tags(leader.outputs)).toContain("AcceptLearners")
    expect(leader.state.zab.role).toBe("LEADING")
  })
})

describe("the end of a role", () => {
  it("happens at once without outstanding disk tasks", () => {
    const { state, outputs, action } = step(following(), lost(3))
    expect(action).toBe("LeaveLeader")
    expect(state).toMatchObject({ rolePhase: active, election: { state: "LOOKING" }, zab: { role: "LOOKING" } })
    expect(tags(outputs)).toEqual(["RoleEnds", "Disconnect", "Send", "Send", "SetTimer"])
  })

  it("waits for outstanding disk tasks, after which the vote agrees with the disk", () => {
    const promising = step(following(), leaderInfo)
    expect(tags(promising.outputs)).toEqual(["WriteAcceptedEpoch"])
    const leaving = step(promising.state, lost(3))
    expect([leaving.action, tags(leaving.outputs), awaitsDisk(leaving.state), leaving.state.zab.role]).toEqual([
      "Ignore",
      ["RoleEnds"],
      true,
      "FOLLOWING",
    ])
    const done = step(leaving.state, { _tag: "AcceptedEpochWritten", epoch: 5 })
    expect(tags(done.outputs)).toEqual(["ACKEPOCH to 3", "Disconnect", "Send", "Send", "SetTimer"])
    expect(done.state).toMatchObject({ rolePhase: active, unfinishedTasks: 0, zab: { role: "LOOKING", acceptedEpoch: 5 } })
  })

  it("ignores the quorum port while it waits, but not the election port", () => {
    const leaving = take(following(), leaderInfo, lost(3))
    const deaf: readonly Input[] = [
      received(3, { _tag: "DIFF", zxid: at(1, 7) }),
      leaderInfo,
      { _tag: "LearnerConnected", learner: 1 },
      lost(1),
      { _tag: "Propose", payload: "x" },
      lost(3),
      roleTimeOver,
    ]
    for (const input of deaf) expect(step(leaving, input)).toEqual({ state: leaving, outputs: [], action: "Ignore" })
    const asked = step(leaving, notified(1, says("LOOKING", voteFor(1), 1)))
    expect(tags(asked.outputs)).toEqual(["Send"])
    expect(awaitsDisk(asked.state)).toBe(true)
  })

  it("is not caused by events of another role", () => {
    for (const [state, input] of [
      [following(), roleTimeOver],
      [leading(), lost(3)],
      [start(settings(1), recovered).state, lost(3)],
    ] as const)
      expect(step(state, input)).toEqual({ state, outputs: [], action: "Ignore" })
  })
})

/** The packets between a leader of epoch 3 and the follower 2. */
const conversation: readonly Input[] = [
  { _tag: "LearnerConnected", learner: 2 },
  received(2, { _tag: "FOLLOWERINFO", acceptedEpoch: 2, serverId: 2, protocolVersion: 0x10000, configVersion: at(0, 0) }),
  { _tag: "AcceptedEpochWritten", epoch: 3 },
  received(2, { _tag: "ACKEPOCH", epoch: 1, lastZxid: at(1, 7) }),
  { _tag: "CurrentEpochWritten", epoch: 3 },
  received(2, { _tag: "ACK", zxid: at(3, 0) }),
]

describe("a leader that loses its only follower", () => {
  const halfTick: Input = { _tag: "HalfTick" }
  const resigns = (...inputs: readonly Input[]): boolean => tags(takeAll(leading(), inputs).outputs).includes("RoleEnds")

  it("resigns at once in an established epoch", () => {
    expect(resigns(...conversation)).toBe(false)
    expect(resigns(...conversation, lost(2))).toBe(true)
  })

  it("resigns during the synchronization only if two regular checks find no quorum", () => {
    const synchronizing = conversation.slice(0, -1)
    expect(resigns(...synchronizing, halfTick, halfTick, lost(2), halfTick)).toBe(false)
    expect(resigns(...synchronizing, lost(2), halfTick, halfTick)).toBe(true)
    const [returns] = conversation as readonly [Input, ...Input[]]
    expect(resigns(...synchronizing, lost(2), halfTick, returns, halfTick, lost(2), halfTick)).toBe(false)
  })
})

describe("a leader that a reconfiguration removes", () => {
  it("leads until its timer ends, and then follows its successor without an election", () => {
    const removed = takeAll(told(1, 1, reconfigurable).state, [
      ...conversation,
      { _tag: "Propose", payload: versionOf(5n, majority([2])) },
      { _tag: "Logged", zxids: [at(3, 1)] },
      received(2, { _tag: "ACK", zxid: at(3, 1) }),
    ])
    expect(removed.state.zab.role).toBe("LEADING")
    expect(tags(removed.outputs).at(-1)).toBe("SetTimer")
    const resigning = step(removed.state, roleTimeOver)
    expect(resigning.outputs[0]).toEqual({ _tag: "RoleEnds", reason: "SuccessorNamed", why: "lost its quorum: no longer a participant" })
    expect(resigning.moves?.map(({ action }) => action)).toEqual(["LeaveOffice", "Appoint"])
    expect(resigning.state.zab).toMatchObject({ role: "FOLLOWING", leader: 2 })
  })
})

describe("the vote of a member", () => {
  it("contains the new epoch as soon as a leader has established it", () => {
    const before = take(leading(), ...conversation.slice(0, -1))
    expect([before.zab.phase, before.election.vote.peerEpoch, peerStateOf(before).synced]).toEqual(["SYNCHRONIZATION", 0, 0])
    const after = take(leading(), ...conversation)
    expect([after.zab.phase, after.election.vote.peerEpoch, peerStateOf(after).synced]).toEqual(["BROADCAST", 3, 3])
  })

  it("contains the new epoch as soon as a learner has received UPTODATE", () => {
    const synchronizing = take(
      following(),
      leaderInfo,
      { _tag: "AcceptedEpochWritten", epoch: 5 },
      received(3, { _tag: "DIFF", zxid: at(1, 7) }),
      received(3, { _tag: "NEWLEADER", epoch: 5, config: "" }),
      { _tag: "CurrentEpochWritten", epoch: 5 },
    )
    expect([synchronizing.zab.phase, synchronizing.election.vote.peerEpoch]).toEqual(["SYNCHRONIZATION", 0])
    const serving = step(synchronizing, received(3, { _tag: "UPTODATE" }))
    expect([serving.state.zab.phase, serving.state.election.vote.peerEpoch]).toEqual(["BROADCAST", 5])
  })
})

describe("a leader that has used the last zxid of its epoch", () => {
  const propose: Input = { _tag: "Propose", payload: "x" }
  const established = take(leading(), ...conversation)
  const { zab } = established
  const last = take({ ...established, zab: { ...zab, settings: { ...zab.settings, lastCounter: 1 } } }, propose)

  it("serves until the next proposal, and then resigns as soon as the disk has finished", () => {
    expect(last).toMatchObject({ rolePhase: active, zab: { role: "LEADING", pending: [{ zxid: at(3, 1) }] } })
    const leaving = step(last, propose)
    expect([leaving.outputs, awaitsDisk(leaving.state)]).toEqual([
      [{ _tag: "RoleEnds", reason: "NoZxidLeft", why: "epoch 3 has no zxid left" }, { _tag: "StopServing" }],
      true,
    ])
    const left = step(leaving.state, { _tag: "Logged", zxids: [at(3, 1)] })
    expect(tags(left.outputs)).toEqual(["Disconnect", "Deliver", "Send", "Send", "SetTimer"])
    expect(left.state).toMatchObject({ rolePhase: active, zab: { role: "LOOKING", processed: at(3, 1) } })
  })

  it("resigns at once if the disk is idle", () => {
    const { action, outputs } = step(take(last, { _tag: "Logged", zxids: [at(3, 1)] }), propose)
    expect([action, outputs[2]]).toEqual(["LeaveOffice", { _tag: "Disconnect", wasEstablished: true }])
  })
})

const doneOf = (task: DiskTask): DiskResult => {
  switch (task._tag) {
    case "WriteAcceptedEpoch":
      return { _tag: "AcceptedEpochWritten", epoch: task.epoch }
    case "WriteCurrentEpoch":
      return { _tag: "CurrentEpochWritten", epoch: task.epoch }
    case "Append":
      return { _tag: "Logged", zxids: [task.txn.zxid] }
    case "Truncate":
      return { _tag: "Truncated", lastZxid: task.zxid, window: [] }
    case "InstallSnapshot":
      return { _tag: "SnapshotInstalled", zxid: task.zxid }
  }
}

describe("a leader with any sequence of events", () => {
  it("counts its outstanding disk tasks, and stops leading only when there are none", () => {
    const events = fc.array(fc.constantFrom("disk", "next", "propose", "ack", "lost", "timeout"), { maxLength: 40 })
    fc.assert(
      fc.property(events, (schedule) => {
        let { state } = told(1, 1)
        const tasks: DiskTask[] = []
        const script = conversation.filter(({ _tag }) => _tag !== "AcceptedEpochWritten" && _tag !== "CurrentEpochWritten")
        let said = 0
        const feed = (input: Input): void => {
          const wasLeaving = awaitsDisk(state)
          const result = step(state, input)
          state = result.state
          for (const output of result.outputs) if (output._tag === "Zab" && output.output._tag === "Do") tasks.push(output.output.task)
          expect(state.unfinishedTasks).toBe(tasks.length)
          if (result.action === "LeaveOffice")
            expect([tasks.length, result.outputs[0]?._tag === "RoleEnds" || wasLeaving]).toEqual([0, true])
          if (awaitsDisk(state)) expect(tasks.length).toBeGreaterThan(0)
        }
        for (const event of schedule) {
          const next = script[said]
          const task = event === "disk" ? tasks.shift() : undefined
          if (task !== undefined) feed(doneOf(task))
          else if (event === "next" && next !== undefined) {
            said += 1
            feed(next)
          } else if (event === "propose") feed({ _tag: "Propose", payload: "x" })
          else if (event === "ack") feed(received(2, { _tag: "ACK", zxid: state.zab.pending.at(-1)?.zxid ?? at(3, 0) }))
          else if (event === "lost") feed(lost(2))
          else if (event === "timeout") feed(roleTimeOver)
        }
      }),
      { numRuns: 300, endOnFailure: true },
    )
  })
})

describe("a changed configuration", () => {
  const four = versionOf(5n, majority([1, 2, 3, 4]))
  const installed: Input = { _tag: "LogReplaced", configuration: four }
  const proposed: Input = { _tag: "Propose", payload: four }
  const electors = (outputs: readonly Output[]): readonly number[] =>
    outputs.flatMap((output) => (output._tag === "Election" && output.output._tag === "Send" ? [output.output.to] : []))

  it("makes a server that looks for a leader begin its round again", () => {
    const { state, outputs, action } = step(start(reconfigurable(1), recovered).state, installed)
    expect(action).toBe("Configure")
    expect(electors(outputs)).toEqual([2, 3, 4])
    expect(state.zab.settings).toMatchObject({ ensemble: four.ensemble, configuration: four.text })
  })

  it("is sent by a follower immediately, and used by it from the next round on", () => {
    const follower = take(told(2, 3, reconfigurable).state, installed)
    expect(follower.zab.settings.ensemble).toBe(three)
    const asked = step(follower, notified(1, says("LOOKING", voteFor(1), 1)))
    expect(asked.outputs).toMatchObject([{ output: { to: 1, notification: { configuration: four.text } } }])
    const looking = step(follower, lost(3))
    expect(electors(looking.outputs)).toEqual([1, 3, 4])
    expect(looking.state.next).toBeUndefined()
  })

  /** A leader in an established epoch, with one follower. */
  const established = (): State => take(told(1, 1, reconfigurable).state, ...conversation)

  it("is used by a leader immediately, which then needs three of four acknowledgements instead of two of three", () => {
    const txn = (counter: number): Txn => ({ zxid: at(3, counter), payload: counter })
    const logged = (counter: number): Input => ({ _tag: "Logged", zxids: [txn(counter).zxid] })
    const propose = (counter: number): Input => ({ _tag: "Propose", payload: counter })
    const ack = (from: number, counter: number): Input => received(from, { _tag: "ACK", zxid: at(3, counter) })
    const before = takeAll(established(), [propose(1), logged(1), ack(2, 1)])
    expect(tags(before.outputs)).toContain("Deliver")
    const after = takeAll(before.state, [propose(2), proposed, logged(2), ack(2, 2)])
    expect(tags(after.outputs)).not.toContain("Deliver")
    const third = conversation
      .map((input): Input => ("from" in input ? { ...input, from: 4 } : "learner" in input ? { ...input, learner: 4 } : input))
      .filter((input) => "learner" in input || "from" in input)
    const all = takeAll(after.state, [...third, ack(4, 2)])
    expect(tags(all.outputs)).toContain("Deliver")
  })

  it("ends a confirmation whose echoes are a quorum of the new members", () => {
    const alone: Input = { _tag: "Propose", payload: versionOf(5n, majority([1])) }
    const waiting = take(established(), { _tag: "ConfirmationRequested" })
    expect([alone, proposed].map((input) => tags(step(waiting, input).outputs).includes("LeadConfirmed"))).toEqual([true, false])
  })

  it("lets a server that is not a member follow without a vote", () => {
    const leader = established()
    const { ensemble } = take(leader, { _tag: "LearnerConnected", learner: 9, role: "observer" }).zab.settings
    expect(ensemble.members.find(({ id }) => id === 9)).toEqual({ id: 9, role: "observer", weight: 0, group: 0 })
    expect(ensemble.groups).toEqual(three.groups)
    const left = take(leader, { _tag: "LearnerConnected", learner: 9, role: "observer" }, lost(2))
    expect(left.zab.settings.ensemble).toBe(three)
  })
})

describe("strangers", () => {
  it("leave nothing behind, because they can connect with any number of ids", () => {
    const { state } = start(settings(1), recovered)
    const visits = Array.from({ length: 50 }, (_, index) => 1000 + index).flatMap((peer): readonly Input[] => [
      { _tag: "PeerConnected", peer },
      notified(peer, says("LOOKING", voteFor(3), 1)),
      { _tag: "PeerDisconnected", peer },
      { _tag: "PeerUnreachable", peer },
    ])
    const { state: after, outputs } = takeAll(state, visits)
    expect(after.peers).toEqual(state.peers)
    expect(outputs.filter(({ _tag }) => _tag === "Call")).toEqual([])
  })
})

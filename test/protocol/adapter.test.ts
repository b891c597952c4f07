/** The inputs and settings that only `zoocheck/protocol` has. */
import { describe, expect, it } from "vitest"
import {
  createMember,
  createServer,
  createZab,
  ensembleOf,
  majority,
  type RoleSettings,
  rules,
  type ServerInput,
  type Server,
} from "../../src/protocol/index.ts"
import { server as ofProcess } from "../../src/protocol/server/server.ts"
import { says, voteFor } from "./zookeeper/election/conversation.ts"
import { at, leading, looking, received, run, vote } from "./server/leading.ts"
import { lost, readerOf, roleSettings } from "./server/role-settings.ts"

type MachineState = Parameters<Server["step"]>[0]

const { step } = createServer(rules)

const withSettings = (state: MachineState, role: Partial<RoleSettings>): MachineState => ({
  ...state,
  end: { ...state.end, settings: { ...state.end.settings, ...role } },
})

const take = (first: MachineState, ...inputs: readonly ServerInput[]): MachineState =>
  inputs.reduce((state, input) => step(state, input).state, first)

const looks = (from: number): ServerInput => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification: says("LOOKING", voteFor(from), 2) },
})

it("the deprecated fields and the timer `shutdown` follow the phase of the role", () => {
  const { state } = step(take(leading, { _tag: "Propose", payload: 1 }), { _tag: "StopRequested" })
  expect(state).toMatchObject({ shutdown: "waiting", leaving: false })
  expect(take(state, { _tag: "TimePassed", timer: "shutdown" })).toMatchObject({ shutdown: "ready" })
  expect(take(state, lost(2), { _tag: "HalfTick" })).toMatchObject({ leaving: true, isWithdrawn: true })
})

it("the states of the moves have the deprecated fields, with the values of their own moment", () => {
  const waiting = step(take(leading, { _tag: "Propose", payload: 1 }), lost(2)).state
  const { moves = [] } = step(waiting, { _tag: "Logged", zxids: [at(3, 1)] })
  expect([waiting, ...moves.map(({ state }) => state)].map(({ leaving }) => leaving)).toEqual([true, false])
  expect(step(looking, looks(2)).moves?.[0]?.state).toMatchObject({
    leaving: false,
    isWithdrawn: false,
    shutdown: "none",
    transfer: undefined,
    end: { isPausing: false, isHandingOver: false },
  })
})

it("`freeSince` is the beat at which a server has found or lost its leader", () => {
  const beat: ServerInput = { _tag: "Beat", busyMs: 0 }
  const freeSince = (...inputs: readonly ServerInput[]) => step(take(leading, ...inputs), beat).state.heartbeats?.freeSince
  expect([freeSince(beat, beat), freeSince(beat, beat, lost(2), beat)]).toEqual([1, 2])
})

it("the output `Repair` repeats the reason for saving a tree", () => {
  const leaderInfo = received(3, { _tag: "LEADERINFO", epoch: 4, protocolVersion: 0x1_0000 })
  const following = take(leading, lost(2), vote(2, 3), vote(3, 3), leaderInfo, { _tag: "AcceptedEpochWritten", epoch: 4 })
  const { outputs } = step(following, received(3, { _tag: "SNAP", zxid: at(0, 0), content: [] }))
  expect(outputs.find((output) => output._tag === "Repair")?.why).toMatch(/was committed$/)
})

describe("the short cuts", () => {
  it("LearnerLost and LeaderLost have the effect of ConnectionLost", () => {
    expect(step(leading, { _tag: "LearnerLost", learner: 2 })).toMatchObject(ofProcess.step(leading, lost(2)))
    const following = run(looking, vote(2, 3), vote(3, 3)).state
    expect(step(following, { _tag: "LeaderLost", why: "lost its leader: closed" })).toMatchObject(ofProcess.step(following, lost(3)))
    expect(take(following, { _tag: "LeaderLost" }).zab.role).toBe("LOOKING")
    const same = take(following, { _tag: "LearnerLost", learner: 3 })
    expect(same).toMatchObject(following)
    expect(take(same, { _tag: "LearnerLost", learner: 3 })).toBe(same)
  })

  it("QuorumLost lets a leader resign that still has its quorum", () => {
    const { state, outputs } = step(leading, { _tag: "QuorumLost", why: "told so" })
    expect([state.zab.role, ...outputs.slice(0, 2)]).toEqual([
      "LOOKING",
      { _tag: "RoleEnds", reason: "QuorumLost", why: "told so" },
      { _tag: "StopServing" },
    ])
  })

  it("SuccessorNamed and Committed let a removed leader follow its successor", () => {
    const committed: ServerInput = { _tag: "Committed", configuration: { ensemble: majority([2, 3]), version: 5n } }
    const removed = take(leading, { _tag: "SuccessorNamed", leader: 2 }, committed)
    expect(removed.zab.role).toBe("LEADING")
    expect(take(removed, { _tag: "TimePassed", timer: "role" }).zab).toMatchObject({ role: "FOLLOWING", leader: 2 })
  })

  it("Configured changes the members", () => {
    const ensemble = majority([1, 2, 3, 4])
    const { state, action } = step(looking, { _tag: "Configured", configuration: { ensemble, text: "version=5" } })
    expect([action, state.election.settings.ensemble]).toEqual(["Configure", ensemble])
  })

  it("Flushed reaches a Zab with this input", () => {
    const seen: string[] = []
    const zab = createZab(rules.zab)
    const other = createServer(rules, (state, input) => {
      seen.push(input._tag)
      return zab(state, { _tag: "Logged", zxids: [] })
    })
    other.step(leading, { _tag: "Flushed" } as never)
    expect(seen).toEqual(["Flushed"])
  })
})

it("createMember puts its reader into the settings", () => {
  const reader = readerOf([])
  const settings = { election: looking.election.settings, zab: looking.zab.settings, role: roleSettings }
  const recovered = { currentEpoch: 0, acceptedEpoch: 0, lastZxid: at(0, 0), base: at(0, 0), window: [] }
  expect(createMember(createServer(rules), reader).start(settings, recovered).state.reader).toBe(reader)
})

describe("a leader in its lastRound", () => {
  it("loses its last follower, and stays", () => {
    const { state, outputs } = step(withSettings(leading, { lastRound: 1 }), lost(2))
    expect([state.zab.role, state.leaving, state.zab.learners.some(Boolean), outputs]).toEqual(["LEADING", false, false, []])
    expect(take(state, { _tag: "QuorumLost" }, { _tag: "HalfTick" })).toMatchObject({ leaving: false, zab: { role: "LEADING" } })
  })

  it("resigns in an earlier round", () => {
    expect(take(withSettings(leading, { lastRound: 2 }), lost(2)).zab.role).toBe("LOOKING")
  })
})

describe("a server with remembersVotes", () => {
  it.each([
    [true, "LOOKING"],
    [false, "LEADING"],
  ])("%s is %s when its voters look for another leader", (remembersVotes, role) => {
    const state = take(withSettings(looking, { remembersVotes }), vote(2, 1), vote(3, 1), looks(2), looks(3))
    expect([state.zab.role, Object.keys(state.peers).length > 0]).toEqual([role, remembersVotes])
  })

  it.each([
    [true, "LOOKING"],
    [false, "LEADING"],
  ])("%s is %s when an observer has promised a later epoch", (remembersVotes, role) => {
    const members = leading.zab.settings.ensemble.members.map((one) => (one.id === 3 ? { ...one, role: "observer" as const } : one))
    const zab = { ...leading.zab, settings: { ...leading.zab.settings, ensemble: ensembleOf(members) } }
    const info = received(3, { _tag: "OBSERVERINFO", acceptedEpoch: 4, serverId: 3, protocolVersion: 0x1_0000, configVersion: at(0, 0) })
    expect(take(withSettings({ ...leading, zab }, { remembersVotes }), { _tag: "LearnerConnected", learner: 3 }, info).zab.role).toBe(role)
  })
})

/** Random inputs: every input in every state leads to a step or a named error. Most inputs are invalid, and some are those of a correct peer. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { majority } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import {
  type LeaderPacket,
  type LearnerPacket,
  type Packet,
  protocolVersion,
  type Txn,
} from "../../../../src/protocol/zookeeper/zab/packet.ts"
import {
  actions,
  type Input,
  initial,
  type Phase,
  type Role,
  type Settings,
  type State,
} from "../../../../src/protocol/zookeeper/zab/state.ts"
import { zab } from "../../../../src/protocol/zookeeper/zab/zab.ts"

const ensemble = majority([1, 2, 3], [4])

const settingsOf = (self: number): Settings => ({
  ensemble,
  self,
  configuration: "",
  windowSize: 3,
  lastCounter: 0xffff_ffff,
  lastEpoch: 0x7fff_ffff,
})

const zxid: fc.Arbitrary<Zxid.Zxid> = fc.oneof(
  { weight: 8, arbitrary: fc.record({ epoch: fc.integer({ min: 0, max: 4 }), counter: fc.integer({ min: 0, max: 4 }) }) },
  {
    weight: 1,
    arbitrary: fc.record({ epoch: fc.integer({ min: -1, max: 0x7fff_ffff }), counter: fc.integer({ min: 0, max: 0xffff_ffff }) }),
  },
)
const epoch = fc.oneof(
  { weight: 8, arbitrary: fc.integer({ min: 0, max: 4 }) },
  { weight: 1, arbitrary: fc.integer({ min: -1, max: 0x7fff_ffff }) },
)
const txn: fc.Arbitrary<Txn> = fc.record({ zxid, payload: fc.constant(1) })
const id = fc.integer({ min: 1, max: 5 })
const body = fc.constant(undefined)

const learnerPacket: fc.Arbitrary<LearnerPacket> = fc.oneof(
  fc.record({
    _tag: fc.constantFrom("FOLLOWERINFO", "OBSERVERINFO"),
    acceptedEpoch: epoch,
    serverId: id,
    protocolVersion: fc.constant(protocolVersion),
    configVersion: fc.constant(Zxid.zero),
  }),
  fc.record({ _tag: fc.constant("ACKEPOCH" as const), epoch: fc.oneof(epoch, fc.constant(-1)), lastZxid: zxid }),
  fc.record({ _tag: fc.constant("ACK" as const), zxid }),
  fc.record({ _tag: fc.constant("REQUEST" as const), body }),
  fc.record({ _tag: fc.constantFrom("PING", "REVALIDATE"), zxid, body }),
)

const leaderPacket: fc.Arbitrary<LeaderPacket> = fc.oneof(
  fc.record({ _tag: fc.constant("LEADERINFO" as const), epoch, protocolVersion: fc.constant(protocolVersion) }),
  fc.record({ _tag: fc.constantFrom("DIFF", "TRUNC", "COMMIT", "SYNC"), zxid }),
  fc.record({ _tag: fc.constant("SNAP" as const), zxid, content: fc.array(txn, { maxLength: 2 }) }),
  fc.record({ _tag: fc.constantFrom("PROPOSAL", "INFORM"), txn }),
  fc.record({ _tag: fc.constant("NEWLEADER" as const), epoch, config: fc.constant("") }),
  fc.record({ _tag: fc.constant("UPTODATE" as const) }),
  fc.record({ _tag: fc.constant("COMMITANDACTIVATE" as const), zxid, designatedLeader: id }),
  fc.record({ _tag: fc.constant("INFORMANDACTIVATE" as const), txn, designatedLeader: id }),
)

const input: fc.Arbitrary<Input> = fc.oneof(
  {
    weight: 1,
    arbitrary: fc.constantFrom<Input>({ _tag: "Lead" }, { _tag: "LeaveLeader" }, { _tag: "LeaveOffice" }),
  },
  { weight: 1, arbitrary: fc.constant<Input>({ _tag: "Propose", payload: 1 }) },
  { weight: 1, arbitrary: fc.record({ _tag: fc.constant("Follow" as const), leader: id }) },
  { weight: 2, arbitrary: fc.record({ _tag: fc.constantFrom("LearnerConnected", "LearnerLost"), learner: id }) },
  { weight: 8, arbitrary: fc.record({ _tag: fc.constant("Received" as const), from: id, packet: fc.oneof(learnerPacket, leaderPacket) }) },
  { weight: 2, arbitrary: fc.record({ _tag: fc.constantFrom("AcceptedEpochWritten", "CurrentEpochWritten"), epoch }) },
  { weight: 1, arbitrary: fc.record({ _tag: fc.constant("Logged" as const), zxids: fc.array(zxid, { maxLength: 2 }) }) },
  { weight: 1, arbitrary: fc.record({ _tag: fc.constant("Truncated" as const), lastZxid: zxid, window: fc.array(txn, { maxLength: 2 }) }) },
  { weight: 1, arbitrary: fc.record({ _tag: fc.constant("SnapshotInstalled" as const), zxid }) },
)

/** The next packet of a correct peer, or the next completed write to disk. */
const sensible = (state: State, choice: number): Input => {
  const { role, phase, leader, mode, heard, settings } = state
  const propose: Input = { _tag: "Propose", payload: 1 }
  const oldest = state.pending.at(0)
  if (role === "LOOKING") return choice % 2 === 0 ? { _tag: "Lead" } : { _tag: "Follow", leader: settings.self === 1 ? 2 : 1 }
  if (role === "FOLLOWING") {
    const from = (packet: LeaderPacket): Input => ({ _tag: "Received", from: leader, packet })
    const next: Txn = { zxid: { epoch: heard.epoch, counter: heard.counter + 1 }, payload: 1 }
    const informs = settings.self === 4 && (mode === "LOG" || phase === "BROADCAST")
    if (phase === "DISCOVERY" && state.epoch === 0)
      return from({ _tag: "LEADERINFO", epoch: state.acceptedEpoch + (choice % 3 === 0 ? 0 : 1), protocolVersion })
    if (phase === "DISCOVERY" && state.acceptedEpoch !== state.epoch) return { _tag: "AcceptedEpochWritten", epoch: state.epoch }
    if (phase === "DISCOVERY" && choice < 3) return from({ _tag: "TRUNC", zxid: Zxid.zero })
    if (phase === "DISCOVERY" && choice < 5) return from({ _tag: "SNAP", zxid: { epoch: 1, counter: 2 }, content: [] })
    if (phase === "DISCOVERY") return from({ _tag: "DIFF", zxid: state.processed })
    if (choice < 4) return from(informs ? { _tag: "INFORM", txn: next } : { _tag: "PROPOSAL", txn: next })
    if (choice < 6 && oldest !== undefined) return from({ _tag: "COMMIT", zxid: oldest.zxid })
    if (phase === "SYNCHRONIZATION" && mode !== "LOG") return from({ _tag: "NEWLEADER", epoch: state.epoch, config: "" })
    if (phase === "SYNCHRONIZATION" && state.currentEpoch !== state.epoch) return { _tag: "CurrentEpochWritten", epoch: state.epoch }
    return phase === "SYNCHRONIZATION" ? from({ _tag: "UPTODATE" }) : from({ _tag: "PING", zxid: heard })
  }
  const position = state.learners.findIndex((learner) => learner !== undefined)
  const learner = state.learners[position]
  if (learner === undefined) return { _tag: "LearnerConnected", learner: settings.self === 2 ? 1 : 2 }
  const hears = (packet: LearnerPacket): Input => ({ _tag: "Received", from: ensemble.members[position]?.id ?? 0, packet })
  const info = { acceptedEpoch: 1, serverId: 2, protocolVersion, configVersion: Zxid.zero }
  if (learner.progress === "CONNECTED") return hears({ _tag: position === 3 ? "OBSERVERINFO" : "FOLLOWERINFO", ...info })
  if (state.epoch !== 0 && state.acceptedEpoch !== state.epoch) return { _tag: "AcceptedEpochWritten", epoch: state.epoch }
  if (learner.progress === "INFO") return hears({ _tag: "ACKEPOCH", epoch: choice === 0 ? state.currentEpoch + 1 : 0, lastZxid: Zxid.zero })
  if (state.adopting) return { _tag: "CurrentEpochWritten", epoch: state.epoch }
  if (learner.progress === "SYNCING") return hears({ _tag: "ACK", zxid: { epoch: state.epoch, counter: 0 } })
  return choice < 5 && oldest !== undefined ? hears({ _tag: "ACK", zxid: oldest.zxid }) : propose
}

/** Packets that a server ignores. */
const passed: ReadonlySet<Packet["_tag"]> = new Set<Packet["_tag"]>(["REQUEST", "PING", "REVALIDATE", "SYNC"])

const isConnected = ({ role, leader, learners, settings }: State, from: number): boolean =>
  role === "FOLLOWING" ? leader === from : role === "LEADING" && learners[settings.ensemble.positions.get(from) ?? -1] !== undefined

/** True for an ACK of a learner that has not acknowledged NEWLEADER yet. The leader only remembers it. */
const isEarlyAck = ({ learners, settings }: State, given: Input): boolean =>
  given._tag === "Received" &&
  given.packet._tag === "ACK" &&
  learners[settings.ensemble.positions.get(given.from) ?? -1]?.progress === "SYNCING"

/** A server whose disk has a snapshot, or only a log. */
const start = (self: number, base: Zxid.Zxid): State =>
  initial(settingsOf(self), {
    acceptedEpoch: 1,
    currentEpoch: 1,
    lastZxid: { epoch: 1, counter: 1 },
    base,
    window: [{ zxid: { epoch: 1, counter: 1 }, payload: 1 }],
  })

describe("the state machine of Zab", () => {
  const met = { actions: new Set<string>(), places: new Set<`${Role} ${Phase}`>(), violations: new Set<string>() }

  it("accepts any input in any state", () => {
    const script = fc.array(fc.record({ input, choice: fc.integer({ min: -3, max: 9 }) }), { minLength: 1, maxLength: 80 })
    fc.assert(
      fc.property(fc.constantFrom(1, 2, 4), fc.boolean(), script, (self, hasSnapshot, inputs) => {
        let state = start(self, hasSnapshot ? { epoch: 1, counter: 1 } : Zxid.zero)
        for (const { input: random, choice } of inputs) {
          const given = choice >= 0 ? sensible(state, choice) : random
          const before = JSON.stringify(state)
          const { state: next, outputs, action } = zab(state, given)
          expect(actions).toContain(action)
          met.actions.add(action)
          met.places.add(`${next.role} ${next.phase}`)
          const violations = outputs.flatMap((output) => (output._tag === "Violation" ? [output.violation] : []))
          for (const violation of violations) {
            expect(violation).not.toBe("")
            met.violations.add(violation.replaceAll(/0x[0-9a-f]+|\d+/g, "n"))
          }
          // A state is never changed in place, and ignored inputs return the same state.
          expect(JSON.stringify(state)).toBe(before)
          if (action === "Ignore" && !isEarlyAck(state, given)) expect(JSON.stringify(next)).toBe(before)
          const isPassed = given._tag === "Received" && (passed.has(given.packet._tag) || isEarlyAck(state, given))
          if (given._tag === "Received" && action === "Ignore" && isConnected(state, given.from) && !isPassed)
            expect(violations, `${given.packet._tag} in ${state.role} ${state.phase} is a step or a violation`).toHaveLength(1)
          if (given._tag === "Received" && !isConnected(state, given.from) && state.role !== "LEADING") expect(outputs).toEqual([])
          expect(next.window.length).toBeLessThanOrEqual(next.settings.windowSize)
          expect(next.pending.length + next.commitQueue.length).toBeLessThanOrEqual(state.pending.length + state.commitQueue.length + 1)
          state = next
        }
      }),
      { seed: 20_261_123, numRuns: 300 },
    )
    // The inputs must reach every role, phase and action.
    const wanted = ["LEADING", "FOLLOWING"].flatMap((role) =>
      ["DISCOVERY", "SYNCHRONIZATION", "BROADCAST"].map((phase) => `${role} ${phase}`),
    )
    expect([...met.places]).toEqual(expect.arrayContaining(wanted))
    expect(actions.filter((action) => !met.actions.has(action))).toEqual([])
    expect(met.violations.size).toBeGreaterThan(15)
  })
})

/**
 * The mutants of server state machines: faults where election, Zab and disk meet. Each one replaces rules, or wraps the server's state machine.
 */
import { isMarker, type Zxid } from "../../../../src/base/zxid.ts"
import { active, awaitsDisk } from "../../../../src/protocol/zookeeper/peer/roles.ts"
import type { Packet } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { Input, Output, Server as StateMachine, State, StepResult } from "../../../../src/protocol/server/state.ts"
import type { Rules as ServerRules } from "../../../../src/protocol/server/rules.ts"
import type { BoundName } from "../bounds.ts"
import type { Rules } from "../world.ts"
import { type RuleMutant, ruleMutant } from "../../../engine/mutants/rules.ts"

/** `steps` is the number of steps in the shortest run that violates the property. */
type ServerMutant = RuleMutant<Rules, BoundName> & { readonly breaks: string; readonly steps: number }

const withRules =
  (replaced: Partial<ServerRules>) =>
  ({ server }: Rules): Partial<Rules> => ({ server: { ...server, ...replaced } })

/** Replaces the steps of the state machine. `step` takes the correct ones. */
const stepping = (taken: (step: StateMachine["step"], ...given: Parameters<StateMachine["step"]>) => StepResult) => (): Partial<Rules> => ({
  around: (machine) => ({ ...machine, step: (state, input) => taken(machine.step, state, input) }),
})

/** Changes the outputs of each step, also of the first one. */
const withOutputs = (changed: (output: Output) => readonly Output[]) => (): Partial<Rules> => {
  const wrong = (result: StepResult): StepResult => ({ ...result, outputs: result.outputs.flatMap(changed) })
  return { around: ({ start, step }) => ({ start: (...given) => wrong(start(...given)), step: (...given) => wrong(step(...given)) }) }
}

const losesLeader = ({ zab }: State, input: Input): boolean => input._tag === "ConnectionLost" && zab.role === "FOLLOWING"

/** A state with the zxids that learners have reported on earlier connections, by id. */
type WithReports = State & { readonly reported?: Readonly<Record<number, Zxid>> }

/** Lets a leader remember zxids of its learners, and count them as acknowledgements while these learners synchronize again. */
const countsReported = (zxidIn: (packet: Packet) => Zxid | undefined) =>
  stepping((step, state: WithReports, input) => {
    const { role, learners, settings } = state.zab
    const { reported = {} } = state
    if (role !== "LEADING") return step(state.reported === undefined ? state : ({ ...state, reported: {} } as WithReports), input)
    if (input._tag === "Received") {
      const zxid = zxidIn(input.packet)
      return step(zxid === undefined ? state : ({ ...state, reported: { ...reported, [input.from]: zxid } } as WithReports), input)
    }
    if (input._tag !== "Logged" || awaitsDisk(state)) return step(state, input)
    const counted = settings.ensemble.members.map(({ id }, at) => {
      const told = reported[id]
      return learners[at]?.progress === "SYNCING" && told !== undefined ? { progress: "SYNCED" as const, told } : learners[at]
    })
    return withZab(step({ ...state, zab: { ...state.zab, learners: counted } }, input), { learners })
  })

const withZab = (result: StepResult, changed: Partial<State["zab"]>): StepResult => ({
  ...result,
  state: { ...result.state, zab: { ...result.state.zab, ...changed } },
})

const mutant = (
  description: string,
  [breaks, bound, steps]: readonly [breaks: string, bound: BoundName, steps: number],
  change: (correct: Rules) => Partial<Rules>,
): ServerMutant => ({ ...ruleMutant(description, [breaks, bound], change), breaks, steps })

const serverMutants = {
  VotesBeforeFlush: mutant(
    "a role ends, and the server votes, before the disk has finished its tasks",
    ["VotesWithItsDisk", "write-leave", 3],
    withRules({ mayLeave: () => true }),
  ),
  ForgetsTasks: mutant(
    "a server that loses its leader forgets the disk tasks that are not finished",
    ["KnowsItsDisk", "write-leave", 3],
    stepping((step, state, input) => step(losesLeader(state, input) ? { ...state, unfinishedTasks: 0 } : state, input)),
  ),
  CountsFlushesOnce: mutant(
    "a flush of several transactions counts as one finished task, so the server waits for its disk forever",
    ["KnowsItsDisk", "two-txns", 5],
    withRules({ finishedTaskCount: ({ _tag }) => (/Written|Flushed|Logged|Truncated|Installed/.test(_tag) ? 1 : 0) }),
  ),
  VotesWithPromise: mutant(
    "a server votes with its acceptedEpoch instead of its currentEpoch",
    ["VotesWithItsDisk", "start-crash", 9],
    withRules({ votedHistory: ({ processed, acceptedEpoch }) => ({ zxid: processed, peerEpoch: acceptedEpoch }) }),
  ),
  VotesWithSnapshot: mutant(
    "a server votes with the zxid of its snapshot, and ignores the log",
    ["VotesWithItsDisk", "start", 1],
    withRules({ votedHistory: ({ base, currentEpoch }) => ({ zxid: base, peerEpoch: currentEpoch }) }),
  ),
  VoteKeepsEpoch: mutant(
    "servers keep the old epoch in their votes when an epoch is established",
    ["AnswersWithItsEpoch", "start", 15],
    withRules({ raisedEpoch: (voted) => voted }),
  ),
  ForgetsPromise: mutant(
    "a server forgets a promised epoch when its role ends",
    ["KnowsItsDisk", "start-crash", 9],
    stepping((step, state, input) => {
      const result = step(state, input)
      const hasLeft = state.zab.role !== "LOOKING" && result.state.zab.role === "LOOKING"
      return hasLeft ? withZab(result, { acceptedEpoch: result.state.zab.currentEpoch }) : result
    }),
  ),
  ResumesOffice: mutant(
    "a leader that is elected again continues its old epoch",
    ["OneLeaderPerEpoch", "write-leave", 3],
    stepping((step, state, input) => {
      const result = step(state, input)
      const { role, currentEpoch } = result.state.zab
      const isElected = state.zab.role === "LOOKING" && role === "LEADING" && currentEpoch > 1
      return isElected ? withZab(result, { epoch: currentEpoch, phase: "BROADCAST" }) : result
    }),
  ),
  StartsWithoutFlush: mutant(
    "a server votes with transactions that it has read after a crash, but not flushed",
    ["VotesWithItsDisk", "write-power", 5],
    () => ({ flushesAtStart: false }),
  ),
  TruncationUnnoticed: mutant(
    "a server keeps the last zxid from before the truncation of its log",
    ["PacketsAreLegal", "write-cut", 12],
    stepping((step, state, input) => step(state, input._tag === "Truncated" ? { ...input, lastZxid: state.zab.lastLogged } : input)),
  ),
  ForgetsToLeave: mutant(
    "a server that has lost its leader while its disk was busy stays in its role",
    ["ServesAtRest", "write-leave", 7],
    stepping((step, state, input) => {
      const isResult = /Written|Flushed|Logged|Truncated|Installed/.test(input._tag)
      if (!awaitsDisk(state) || !isResult) return step(state, input)
      const result = step({ ...state, rolePhase: active }, input)
      return { ...result, state: { ...result.state, rolePhase: state.rolePhase } }
    }),
  ),
  StaysWithoutQuorum: mutant(
    "a leader that has lost its quorum continues to lead",
    ["ServesAtRest", "isolated", 23],
    stepping((step, state, input) => {
      if (state.zab.role !== "LEADING" || awaitsDisk(state) || input._tag === "Propose") return step(state, input)
      const result = step(state, input)
      if (!result.outputs.some(({ _tag }) => _tag === "RoleEnds")) return result
      // With one more disk task, the leader only announces that it leaves.
      const { state: after, outputs, ...others } = step({ ...state, unfinishedTasks: state.unfinishedTasks + 1 }, input)
      return {
        ...others,
        state: { ...after, rolePhase: state.rolePhase, unfinishedTasks: after.unfinishedTasks - 1 },
        outputs: outputs.filter(({ _tag }) => _tag !== "RoleEnds" && _tag !== "StopServing"),
      }
    }),
  ),
  ServesUntilDiskIsIdle: mutant(
    "a server whose role has ended serves clients until its disk has finished all tasks",
    ["ServesOnlyInRole", "write-leave", 2],
    stepping((step, state, input) => {
      const result = step(state, input)
      const stops = awaitsDisk(state) && !awaitsDisk(result.state) && state.zab.phase === "BROADCAST"
      const outputs = awaitsDisk(result.state) ? result.outputs.filter(({ _tag }) => _tag !== "StopServing") : result.outputs
      return { ...result, outputs: stops ? [{ _tag: "StopServing" }, ...outputs] : outputs }
    }),
  ),
  PausesForever: mutant(
    "a learner that pauses, because its roles have ended early, never looks for a leader again",
    ["ServesAtRest", "pauses", 8],
    stepping((step, state, input) =>
      input._tag === "TimePassed" && state.rolePhase._tag === "Pausing" ? { state, outputs: [], action: "Ignore" } : step(state, input),
    ),
  ),
  NoElectionTimer: mutant(
    "a server never sets the timer of its election",
    ["ServesAtRest", "start", 3],
    withOutputs((output) => (output._tag === "Election" && output.output._tag === "SetTimer" ? [] : [output])),
  ),
  NoInitLimit: mutant(
    "a new leader sets no timer, and waits for its quorum for ever",
    ["ServesAtRest", "start-crash", 14],
    withOutputs((output) => (output._tag === "SetTimer" && output.timer === "role" ? [] : [output])),
  ),
  SnapshotOutlivesLeader: mutant(
    "a learner that loses its leader before NEWLEADER keeps the received snapshot for the next leader",
    ["HasElectedRole", "apache-snapshot", 13],
    stepping((step, state, input) => {
      const result = step(state, input)
      return result.outputs.some(({ _tag }) => _tag === "Disconnect") ? { ...result, state: { ...result.state, held: state.held } } : result
    }),
  ),
  FuzzySnapshotInstalled: mutant(
    "a learner installs a fuzzy snapshot without the transactions that were committed while it was sent",
    ["KnowsItsDisk", "apache-snapshot", 18],
    withOutputs((output) =>
      output._tag === "Zab" && output.output._tag === "Do" && output.output.task._tag === "InstallSnapshot"
        ? [{ ...output, output: { _tag: "Do", task: { ...output.output.task, later: [] } } }]
        : [output],
    ),
  ),
  EarlyInformDropped: mutant(
    "an observer ignores INFORM before NEWLEADER",
    ["SynchronizedHoldsInitial", "apache-observer", 21],
    stepping((step, state, input) =>
      input._tag === "Received" && input.packet._tag === "INFORM" && state.zab.mode === "DIFF"
        ? { state, outputs: [], action: "Ignore" }
        : step(state, input),
    ),
  ),
  ImpossibleTruncationSkipped: mutant(
    "a learner that cannot truncate its log goes on with the log as it is",
    ["PacketsAreLegal", "apache-truncation", 11],
    stepping((step, state, input) =>
      step(
        state,
        input._tag === "TruncationImpossible" ? { _tag: "Received", from: input.from, packet: { _tag: "DIFF", zxid: input.zxid } } : input,
      ),
    ),
  ),
  // A learner that returns with a proposal that is not committed yet must remove it, and gets it again before NEWLEADER.
  AcksOutliveConnection: mutant(
    "a leader counts the acknowledgements of a learner's earlier connection while this learner synchronizes again",
    ["CommittedIsDurable", "write-leave", 12],
    countsReported((packet) => (packet._tag === "ACK" && !isMarker(packet.zxid) ? packet.zxid : undefined)),
  ),
  LastZxidCountsAsAck: mutant(
    "a leader counts the last zxid of a returning learner as an acknowledgement, although the learner must truncate its log",
    ["CommittedIsDurable", "write-leave", 11],
    countsReported((packet) => (packet._tag === "ACKEPOCH" ? packet.lastZxid : undefined)),
  ),
} as const satisfies Readonly<Record<string, ServerMutant>>

export type ServerMutantName = keyof typeof serverMutants

export const serverMutantNames = Object.keys(serverMutants) as readonly ServerMutantName[]

export const serverMutantNamed = (name: ServerMutantName): ServerMutant => serverMutants[name]

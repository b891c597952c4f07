/**
 * One server of an ensemble as a pure state machine: leader election, and Zab between two
 * elections. (Apache: QuorumPeer.)
 *
 *                 takeRole                    establishes
 *   LOOKING ───────────────► LEADING or FOLLOWING ───────► serves clients
 *      ▲                            │ resign, leaveLeader        │
 *      └──── leave ◄── disk is idle ┴────────────────────────────┘
 *
 * `take` passes each input to steps.ts, hand-over.ts or one of the files *-steps.ts. A server
 * stops serving clients at the moment at which its role ends. It leaves the role only after the
 * disk has finished all tasks, so that its next vote matches its disk.
 */
import type { Zxid } from "../../base/zxid.ts"
import { createElection, initial as electionInitial } from "../zookeeper/election/election.ts"
import { nextZxid } from "../zookeeper/zab/leader.ts"
import { isFollowing } from "../zookeeper/zab/learner.ts"
import { initial as zabInitial } from "../zookeeper/zab/state.ts"
import { createZab, type Zab } from "../zookeeper/zab/zab.ts"
import * as Confirmation from "./confirmation.ts"
import { add, type Draft, isRemembered, type Parts, remember, update } from "./draft.ts"
import { continueHandOver, continueTrial, handOverRequested, stopRequested, successorTried } from "./hand-over.ts"
import * as Heartbeats from "./heartbeat-steps.ts"
import { identityAtStart } from "./identity.ts"
import * as Ids from "./identity-steps.ts"
import { learnerConnected, learnerLost, propose, received } from "./packet-steps.ts"
import { continueRequested, lossCleared, repairRulesOf, returnAsFiller } from "./repair-steps.ts"
import * as Repair from "./repair.ts"
import * as Roles from "./roles.ts"
import { type Rules, rules as protocol } from "./rules.ts"
import * as Stalls from "./stalls.ts"
import type { Input, Recovered, Server, Settings, State, StepResult } from "./state.ts"
import {
  changeMembers,
  elect,
  leaveLeader,
  notified,
  releaseVotes,
  runZab,
  startReadOnlyTimer,
  startRound,
} from "./steps.ts"
import { electionTimerEnded, halfTick, standaloneFound, timePassed } from "./timer-steps.ts"
import * as Voting from "./voting.ts"

/** Handles an input. */
export const take = (step: Draft, input: Input): void => {
  const { state } = step
  // A server that waits for its disk to leave its role ignores the quorum port.
  const leaving = Roles.awaitsDisk(state)
  switch (input._tag) {
    case "Received":
      Heartbeats.messageReceived(step, input.from)
      return leaving ? undefined : received(step, input.from, input.packet)
    case "Propose":
      return propose(step, input.payload)
    case "Logged":
    case "AcceptedEpochWritten":
    case "Truncated":
    case "SnapshotInstalled":
      return void runZab(step, input)
    case "CurrentEpochWritten":
      runZab(step, input)
      return returnAsFiller(step)
    case "IdentityStored":
      return Ids.identityStored(step, input.id)
    case "LossCleared":
      return lossCleared(step)
    case "ConfirmationRequested":
      return Roles.leads(state) ? add(step, Confirmation.begun(state)) : undefined
    case "ContinueRequested":
      return continueRequested(step)
    case "TruncationImpossible":
      return leaving ? undefined : void runZab(step, input)
    case "LogRead": {
      if (leaving) return
      const { learner, packet, txns } = input
      if (txns !== undefined) update(step, { zab: step.parts.zab(state.zab, { _tag: "WindowExtended", txns }).state })
      return void runZab(step, { _tag: "Received", from: learner, packet })
    }
    case "LearnerConnected":
      return leaving ? undefined : learnerConnected(step, input.learner, input.role)
    case "ConnectionLost":
      if (isFollowing(state.zab, input.other)) return leaveLeader(step, `lost its leader: ${input.why}`)
      return state.zab.role === "LEADING" && !input.isReplaced && !leaving ? learnerLost(step, input.other) : undefined
    case "HalfTick":
      return halfTick(step, input.unloggedBytes ?? 0)
    case "Notified":
      if (!Ids.acceptsNotification(step, input)) return
      Heartbeats.messageReceived(step, input.notification.from)
      Heartbeats.greetObserver(step, input.notification.from, input.notification.notification)
      return notified(step, input.notification.from, input.notification.notification)
    case "Beat":
      return Heartbeats.beat(step, input.busyMs)
    case "HeartbeatReceived":
      return Ids.acceptsHeartbeat(step, input.from, input.heartbeat)
        ? Heartbeats.heartbeatReceived(step, input.from, input.heartbeat)
        : undefined
    case "TimerEnded":
      return electionTimerEnded(step)
    case "Appointed":
      return elect(step, input)
    case "PeerConnected":
      return remember(step, input.peer, { connection: "open" })
    case "PeerDisconnected":
      if (!isRemembered(state, input.peer)) return
      add(step, Voting.peerDisconnected(state, input.peer))
      Heartbeats.connectionEnded(step, input.peer)
      return input.peer === Voting.nextLeader(state.election) ? releaseVotes(step) : undefined
    case "PeerUnreachable":
      return isRemembered(state, input.peer) ? add(step, Voting.peerUnreachable(state, input.peer)) : undefined
    case "StandaloneFound":
      return standaloneFound(step, input.zxids)
    case "LogReplaced":
      return changeMembers(step, input)
    case "TimePassed":
      return timePassed(step, input.timer)
    case "StopRequested":
      return stopRequested(step)
    case "HandOverRequested":
      return handOverRequested(step, input.to)
    case "SuccessorTried":
      return successorTried(step, input.successor, input.why)
  }
}

/** The state of a server that has read its disk, before its first election round. */
export const initial = (settings: Settings, recovered: Recovered): State => ({
  election: electionInitial(settings.election),
  zab: zabInitial(settings.zab, recovered),
  unfinishedTasks: 0,
  rolePhase: Roles.active,
  end: Roles.firstRole(settings.role),
  peers: {},
  abstainsMs: 0,
  isSuccessor: false,
  next: undefined,
  members: settings.members,
  reader: settings.reader,
  held: undefined,
  founding: Voting.bootstrapOf(settings.role.asksStandalone),
  isReadOnly: false,
  stop: "none",
  synchronizedLast: [],
  stalls: Stalls.noStalls,
  ...(recovered.identity && { identity: identityAtStart(recovered.identity, recovered.loss === undefined) }),
})

/** True if a step can have changed what the heartbeats say. The steps of a write do not. */
const concernsHeartbeats = (before: State, after: State): boolean =>
  after.heartbeats !== undefined &&
  (after.election !== before.election ||
    after.peers !== before.peers ||
    after.repair !== before.repair ||
    after.stop !== before.stop ||
    Roles.handsOver(after) !== Roles.handsOver(before) ||
    after.heartbeats !== before.heartbeats)

/** Creates a state machine in which `handle` takes each input. */
export const machineOf = <Given>(
  rules: Rules,
  zab: Zab,
  handle: (step: Draft, input: Given) => void,
): Server<Given> => {
  const parts: Parts = { rules, election: createElection(rules.election), zab }
  const draftOf = (state: State): Draft => ({ parts, state, outputs: [], action: "Ignore", moves: undefined })
  const resultOf = ({ state, outputs, action, moves }: Draft): StepResult => ({ state, outputs, action, moves })
  return {
    start: (settings, recovered) => {
      const step = draftOf(initial(settings, recovered))
      const repair = Repair.atStart(repairRulesOf(step).lossOf(recovered.loss))
      if (repair !== undefined) update(step, { repair })
      startRound(step, "Start")
      startReadOnlyTimer(step)
      return resultOf(step)
    },
    step: (state, input) => {
      const step = draftOf(state)
      handle(step, input)
      if (step.action === "HearNewLeaderAck" || step.action === "WriteCurrentEpoch") Ids.spreadId(step)
      if (step.state.zab.settings !== state.zab.settings && Roles.leads(step.state))
        add(step, Confirmation.recounted(step.state))
      if (step.state.next !== state.next) Heartbeats.greetNewPartners(step, state)
      if (step.state.trial !== undefined) continueTrial(step)
      if (Roles.isRetiring(step.state)) continueHandOver(step)
      if (concernsHeartbeats(state, step.state)) Heartbeats.review(step)
      if (state.abstainsMs > 0 && step.state.abstainsMs === 0) Heartbeats.greetAfterAbstention(step)
      return resultOf(step)
    },
  }
}

/** Creates the state machine for a set of rules. `zab` is the part between two elections. */
export const createServer = (rules: Rules, zab: Zab = createZab(rules.zab)): Server => machineOf(rules, zab, take)

/** The state machine of the protocol. */
export const server: Server = createServer(protocol)

/**
 * The input that proposes a transaction; undefined if this server cannot propose anything. A
 * transaction depends on its zxid, so `make` gets it. `make` is not called if the epoch has no zxid
 * left. The leader then resigns.
 */
export const proposalOf = (state: State, make: (zxid: Zxid) => unknown): Input | undefined => {
  if (!Roles.acceptsWrites(state)) return undefined
  const zxid = nextZxid(protocol.zab, state.zab)
  return { _tag: "Propose", payload: zxid === undefined ? undefined : make(zxid) }
}

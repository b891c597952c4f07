/**
 * One server of an ensemble as a pure state machine: leader election, and Zab between two
 * elections. (Apache: QuorumPeer.)
 *
 *                 takeRole                    establishes
 *   LOOKING ───────────────► LEADING or FOLLOWING ───────► serves clients
 *      ▲                            │ resign, leaveLeader        │
 *      └──── leave ◄── disk is idle ┴────────────────────────────┘
 *
 * `take` passes each input to a function of steps.ts, heartbeat-steps.ts or hand-over.ts. A server
 * stops serving clients at the moment at which its role ends. It leaves the role only after the
 * disk has finished all tasks, so that its next vote matches its disk.
 */
import type { Zxid } from "../../base/zxid.ts"
import { createElection, initial as electionInitial } from "../election/election.ts"
import { nextZxid } from "../zab/leader.ts"
import { isFollowing } from "../zab/learner.ts"
import { initial as zabInitial } from "../zab/state.ts"
import { createZab, type Zab } from "../zab/zab.ts"
import * as Confirmation from "./confirmation.ts"
import {
  continueShutdown,
  continueTrial,
  handOverRequested,
  isOfTrial,
  shutdownTimerEnded,
  stopRequested,
  successorTried,
  trialPingReceived,
} from "./hand-over.ts"
import * as Heartbeats from "./heartbeat-steps.ts"
import { identityAtStart } from "./identity.ts"
import * as Ids from "./identity-steps.ts"
import * as Membership from "./membership.ts"
import * as Repair from "./repair.ts"
import * as Roles from "./roles.ts"
import { rules as protocol, type Rules } from "./rules.ts"
import * as Stalls from "./stalls.ts"
import type { Input, Recovered, Server, Settings, State, StepResult, TimerName } from "./state.ts"
import {
  add,
  changeMembers,
  continueAbstention,
  continueRequested,
  type Draft,
  elect,
  electionTimerEnded,
  halfTick,
  isRemembered,
  learnerConnected,
  learnerLost,
  leaveLeader,
  lossCleared,
  notified,
  type Parts,
  poll,
  propose,
  received,
  releaseVotes,
  remember,
  repairRulesOf,
  returnAsFiller,
  roleTimerEnded,
  runZab,
  standaloneFound,
  startReadOnlyTimer,
  startRound,
  update,
  withdraw,
} from "./steps.ts"
import * as Voting from "./voting.ts"

const timePassed = (step: Draft, timer: TimerName): void => {
  const { leaving, founding, members, election, zab } = step.state
  switch (timer) {
    case "role":
      return leaving ? undefined : roleTimerEnded(step)
    case "founding":
      update(step, { founding: { ...founding, starting: "over" } })
      return founding.isDue ? electionTimerEnded(step) : undefined
    case "calls":
      return add(step, Voting.callsDue(step.state))
    case "members":
      return members && Membership.phaseMs(members) !== undefined
        ? changeMembers(step, { _tag: "TimerEnded" })
        : undefined
    case "readOnly":
      if (election.state !== "LOOKING") return
      // The tree may be empty, or lack changes that clients have seen, so it must not be read.
      if (Repair.isUnderRepair(step.state.repair)) return
      update(step, { isReadOnly: true })
      return void step.outputs.push({ _tag: "Serve", mode: "read-only", epoch: zab.currentEpoch })
    case "repair":
      return poll(step)
    case "shutdown":
      return shutdownTimerEnded(step)
  }
}

/** Handles an input. */
export const take = (step: Draft, input: Input): void => {
  const { state } = step
  // A server that waits for its disk to leave its role ignores the quorum port.
  const { leaving } = state
  switch (input._tag) {
    case "Received":
      Heartbeats.messageReceived(step, input.from)
      if (input.packet._tag === "PING" && isOfTrial(input.packet.zxid))
        return trialPingReceived(step, input.from, input.packet.zxid)
      return leaving || !Ids.acceptsPacket(step, input.from, input.packet)
        ? undefined
        : received(step, input.from, input.packet)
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
      if (state.abstainsMs > 0) return continueAbstention(step)
      // A reconfiguration can have changed the voters, so a leader stores them again.
      Ids.spreadId(step)
      return leaving ? withdraw(step) : halfTick(step, input.unloggedBytes ?? 0)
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
  leaving: false,
  isWithdrawn: false,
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
  shutdown: "none",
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
    after.shutdown !== before.shutdown ||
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
      if (step.state.shutdown !== "none") continueShutdown(step)
      if (concernsHeartbeats(state, step.state)) Heartbeats.review(step)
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

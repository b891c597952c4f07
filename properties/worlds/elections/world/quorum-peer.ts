/**
 * One server in simulations of elections: the state machine of the election, which real servers run as well, and a simulated disk. Zab is
 * reduced to its effects on the disk and the vote, so that these simulations stay small; `properties/worlds/machine` simulates server state machines.
 * (Spec: the variables of module ElectionState that belong to one server; LookForLeader, Start, and the effects of Establish and Join on a
 * member. Apache: QuorumPeer.)
 */
import type * as Zxid from "../../../../src/base/zxid.ts"
import {
  actions as electionActions,
  createElection,
  initial,
  type Output,
  type Settings,
} from "../../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import type { Rules as ElectionRules } from "../../../../src/protocol/zookeeper/election/rules.ts"
import { rules as serverRules } from "../../../../src/protocol/server/rules.ts"
import type { Disk, PeerState } from "../../../../src/protocol/trace/peer-state.ts"
import type { ElectionSubject } from "./subject.ts"

export type { Disk }
export type State = PeerState

export type Input =
  | { readonly _tag: "Received"; readonly from: number; readonly notification: Notification }
  | { readonly _tag: "TimerEnded" }
  /** This learner has lost its leader: the leader is unreachable, has refused this server, or has resigned. */
  | { readonly _tag: "LeaderLost" }
  /** This leader has no quorum of connected followers. */
  | { readonly _tag: "QuorumLost" }
  /** A quorum has accepted the epoch of this leader. */
  | { readonly _tag: "Established"; readonly epoch: number }
  /** This learner has the leader's history and epoch. It may have joined after the epoch was established. */
  | { readonly _tag: "Synchronized"; readonly epoch: number; readonly zxid: Zxid.Zxid }

/** The names of the specification's steps that one server takes. `Ignore` stands for no step: the state stays the same. */
export const actions = [
  ...electionActions.filter((action) => action !== "LookForLeader" && action !== "RaiseEpoch" && action !== "Appoint"),
  "Start",
  "LeaveLeader",
  "LeaveOffice",
  "Establish",
  "Join",
] as const

export type Action = (typeof actions)[number]

export type StepResult = { readonly state: State; readonly outputs: readonly Output[]; readonly action: Action }

/** The decisions of a server that a mutant can replace to reproduce a bug; see `src/protocol/zookeeper/election/rules.ts`. */
export type Rules = {
  readonly election: ElectionRules
  /** The epoch in a member's vote after `epoch` is established. It was `voted` before. (Spec: RaisedVote.) */
  readonly raisedEpoch: (voted: number, epoch: number) => number
  /** Returns the last processed zxid of a server that has just been elected. (Spec: TakeRole.) */
  readonly processedWhenElected: (processed: Zxid.Zxid, disk: Disk) => Zxid.Zxid
  /** True if a server reads notifications while it waits for a better vote. (Spec: Polls.) */
  readonly polls: boolean
  /** Another implementation of the election, which replaces that of src/protocol/zookeeper/election. */
  readonly subject?: ElectionSubject
}

export const rules: Rules = {
  election: serverRules.election,
  raisedEpoch: serverRules.raisedEpoch,
  processedWhenElected: (processed) => processed,
  polls: true,
}

export type QuorumPeer = {
  /** Takes the first step of a server that has read its disk. */
  readonly start: (settings: Settings, disk: Disk) => StepResult
  readonly step: (state: State, input: Input) => StepResult
}

export const createQuorumPeer = (given: Rules): QuorumPeer => {
  const { initial: first, step: elect } = given.subject ?? { initial, step: createElection(given.election) }

  const startRound = (state: State, action: Action): StepResult => {
    const { state: election, outputs } = elect(state.election, {
      _tag: "LookForLeader",
      zxid: state.processed,
      peerEpoch: state.disk.currentEpoch,
    })
    return { state: { ...state, election, synced: 0 }, outputs, action }
  }

  /** The state of a member of an established epoch. */
  const serving = ({ disk, election }: State, epoch: number, processed: Zxid.Zxid, lastZxid: Zxid.Zxid): State => ({
    disk: { ...disk, currentEpoch: epoch, acceptedEpoch: Math.max(disk.acceptedEpoch, epoch), lastZxid },
    processed,
    election: elect(election, { _tag: "EpochRaised", peerEpoch: given.raisedEpoch(election.vote.peerEpoch, epoch) }).state,
    synced: epoch,
  })

  /** True for a vote that a server keeps unread while it waits for a better one. */
  const staysUnread = ({ election: { settings, waiting } }: State, input: Input): boolean =>
    !given.polls &&
    waiting &&
    input._tag === "Received" &&
    settings.ensemble.positions.has(input.from) &&
    given.election.hears(settings.ensemble, input.from, input.notification)

  const step = (state: State, input: Input): StepResult => {
    const role = state.election.state
    const ignore: StepResult = { state, outputs: [], action: "Ignore" }
    switch (input._tag) {
      case "Received":
      case "TimerEnded": {
        if (input._tag === "Received" && staysUnread(state, input)) return { ...ignore, outputs: [{ ...input, _tag: "PutBack" }] }
        const { state: election, outputs, action } = elect(state.election, input)
        if (election === state.election) return { state, outputs, action: action as Action }
        const elected = role === "LOOKING" && election.state === "LEADING"
        const processed = elected ? given.processedWhenElected(state.processed, state.disk) : state.processed
        return { state: { ...state, election, processed }, outputs, action: action as Action }
      }
      case "LeaderLost":
        return role === "FOLLOWING" || role === "OBSERVING" ? startRound(state, "LeaveLeader") : ignore
      case "QuorumLost":
        return role === "LEADING" ? startRound(state, "LeaveOffice") : ignore
      case "Established": {
        if (role !== "LEADING" || state.synced !== 0) return ignore
        // A new leader reports the first zxid of its epoch only after the epoch is established.
        const processed = { epoch: input.epoch, counter: 0 }
        return { state: serving(state, input.epoch, processed, state.disk.lastZxid), outputs: [], action: "Establish" }
      }
      case "Synchronized":
        if ((role !== "FOLLOWING" && role !== "OBSERVING") || state.synced !== 0) return ignore
        return { state: serving(state, input.epoch, input.zxid, input.zxid), outputs: [], action: "Join" }
    }
  }

  return {
    start: (settings, disk) => startRound({ disk, processed: disk.lastZxid, election: first(settings), synced: 0 }, "Start"),
    step,
  }
}

export const quorumPeer: QuorumPeer = createQuorumPeer(rules)

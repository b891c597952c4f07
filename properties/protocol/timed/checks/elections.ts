/** The waits and short cuts of elections. A wrong one costs only time, and mostly too little for the limits in fail-over.ts. */
import { isVoter, nobody, weightOf } from "../../../../src/base/ensemble.ts"
import { compareHistories } from "../../../../src/base/history.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { equal, outranks } from "../../../../src/protocol/election/vote.ts"
import { isBroken, statusOf, toldStatus } from "../../../../src/protocol/machine/heartbeats.ts"
import type { PeerStatus } from "../../../../src/protocol/machine/peer-status.ts"
import { isWithdrawn } from "../../../../src/protocol/machine/roles.ts"
import type { State, Step } from "../../../../src/protocol/machine/state.ts"
import * as Times from "../../../../src/protocol/machine/times.ts"
import { mustAsk, otherVoters, peerOf } from "../../../../src/protocol/machine/voting.ts"
import type { Course } from "../course.ts"
import { haveAllHeartbeats } from "../situation.ts"
import { alarms, processAt } from "../world.ts"
import { beatsInState, heardBy, isOverdue, leads } from "./heartbeats.ts"
import { allHold, isQuorumWith, outputsOf, type Properties, type Property } from "./property.ts"

const notificationsOf = (step: Step) => outputsOf(step, "Election").flatMap(({ output }) => (output._tag === "Send" ? output : []))

/** The last delay that a step gives to the timer of the election. */
const delayOf = (step: Step): number | undefined =>
  outputsOf(step, "Election")
    .flatMap(({ output }) => (output._tag === "SetTimer" ? output.afterMs : []))
    .at(-1)

const isUnfit = (state: State, id: number): boolean => isBroken(state, id) || statusOf(state, id)?.isElectable === false

/** (Spec: HasAllVotes in module CompositionPeers.) */
const waitsOnlyForVotes: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input, moves = [] } = step
    const { election, peers } = state
    if (election.state !== "LOOKING" || (input?._tag !== "Notified" && input?._tag !== "PeerUnreachable") || moves.length > 1) return true
    const delayMs = delayOf(step)
    const voteOf = (id: number) => (peerOf(peers, id).last?.electionEpoch === election.clock ? peerOf(peers, id).last : undefined)
    const awaited = otherVoters(election).filter((id) => {
      const vote = voteOf(id)
      return peerOf(peers, id).connection !== "gone" && (vote === undefined || !equal(vote, election.vote))
    })
    if (input._tag !== "Notified") {
      const isLast = election.waiting && awaited.length === 0 && peerOf(peers, input.peer).connection === "gone"
      return allHold(course, { "the wait ends exactly when the last awaited voter is gone": (delayMs === 0) === isLast })
    }
    if (delayMs === undefined) return true
    const { from } = input.notification
    // The new vote can release one that has waited, which sets the timer again.
    if (moves.some(({ received }) => received?.from !== from)) return true
    const isBehind = (id: number): boolean => !election.waiting && voteOf(id)?.state === "LOOKING" && outranks(election.vote, voteOf(id)!)
    const behind = otherVoters(election).filter(isBehind)
    return allHold(course, {
      "a quorum waits exactly for the voters that may answer":
        (delayMs === 0) === (election.waiting && awaited.every((id) => isBroken(state, id))),
      "a worse vote is answered soon": !behind.includes(from) || delayMs <= Times.answerWithinMs,
      "each worse vote shortens one delay":
        delayMs !== Times.answerWithinMs ||
        (behind.some((id) => id === from || !peerOf(before!.peers, id).isAnswered) && behind.every((id) => peerOf(peers, id).isAnswered)),
    })
  },
}

/** (Spec: MustWait in module CompositionPeers, and Choice in module Partitions.) */
const votesCount: Property = {
  ofStep: ({ before, state, input, moves = [] }, { after }, course) => {
    const { election, peers, repair } = state
    const { vote, clock, waiting, received, settings } = election
    if (election.state !== "LOOKING" || before === undefined || repair !== undefined || state.members !== undefined) return true
    if (before.election === election && before.peers === peers && input?._tag !== "Beat") return true
    const isOther = (id: number): boolean => id !== nobody && id !== settings.self
    const hasLeft = before.zab.role !== "LOOKING" && before.end.successor === undefined && state.heartbeats !== undefined
    // The finalize wait discards votes, and a better one can end it.
    const hasWaited = moves.some((move) => move.state.election.waiting)
    const filters = haveAllHeartbeats(after)
    return (
      allHold(course, {
        "no server supports an unfit one": !filters || !isOther(vote.leader) || !isUnfit(state, vote.leader),
        "the proposal that ends the finalize wait is heard": moves.every(
          ({ action, received: one }, at) =>
            action !== "Reconsider" ||
            one!.notification.state !== "LOOKING" ||
            one!.notification.zxid.epoch < 0 ||
            moves[at + 1]?.received === one,
        ),
      }) &&
      otherVoters(election).every((id) => {
        const { last, isWaiting, connection } = peerOf(peers, id)
        if (last?.state !== "LOOKING") return allHold(course, { "only proposals wait": !isWaiting })
        const awaitsLeader = waiting && isOther(vote.leader) && id !== vote.leader && peerOf(peers, vote.leader).connection === "open"
        const isRival = awaitsLeader && last.leader > vote.leader && compareHistories(last, vote) === 0
        const isEarly = hasLeft && connection === "open" && last.electionEpoch >= clock && last.zxid.epoch >= 0 && last.leader !== nobody
        return allHold(course, {
          "a vote waits only for an unfit candidate, or for the chosen one":
            !isWaiting || isRival || (isOther(last.leader) && isUnfit(state, last.leader)),
          "a vote from before the end of a role counts":
            !isEarly || isWaiting || hasWaited || received[settings.ensemble.positions.get(id)!] !== undefined,
        })
      })
    )
  },
}

const historyOf = ({ zab }: State) => ({ peerEpoch: zab.currentEpoch, zxid: zab.processed })

/** True for a voter that cannot lead, and would accept this server. */
const wouldFollow = (state: State, id: number): boolean => {
  const other = statusOf(state, id)
  return other?.state === "LOOKING" && !other.isElectable && other.isIntact && compareHistories(other, historyOf(state)) <= 0
}

const hasVoteOf = ({ election: { received, settings } }: State, id: number): boolean =>
  received[settings.ensemble.positions.get(id)!]?.leader === settings.self

/** Judges a server that still looks for a leader after a beat. */
const missesNoRole = (step: Step, own: PeerStatus, allBeat: boolean, course: Course): boolean => {
  const { state } = step
  const { election, zab, heartbeats } = state
  const { ensemble, self } = election.settings
  const leaders = heardBy(state).filter(leads)
  const [established, isAlone] = [leaders.filter(({ epoch }) => epoch > 0), !own.isElectable && isVoter(ensemble, self)]
  const takesWord = !isVoter(ensemble, self) || state.knownCommit !== undefined
  if (established.length > 0)
    return allHold(course, {
      "a server that lacks votes joins an established leader": !isOverdue(state) && !isAlone,
      "a server with waiting clients joins a new epoch at once": !takesWord || established.some(({ epoch }) => epoch <= zab.currentEpoch),
    })
  const acceptable = leaders.filter((one) => compareHistories(one, own) >= 0)
  const hasRival = heardBy(state).some((one) => one.state === "LOOKING" && one.isElectable && one.isIntact)
  const stands = allBeat && own.hasPreVoteQuorum && own.isElectable && !election.waiting && election.vote.leader === self
  const couldLead =
    stands &&
    otherVoters(election).some((id) => wouldFollow(state, id)) &&
    isQuorumWith(election.settings, (id) => wouldFollow(state, id) || hasVoteOf(state, id))
  const isSlow = heartbeats!.beats % Times.slowBeats === 0
  const isMisled = (id: number): boolean => {
    const { isWaiting, last } = peerOf(state.peers, id)
    return isWaiting && last?.leader !== id && !isBroken(state, id)
  }
  return allHold(course, {
    "a server that lacks votes follows its choice": isAlone || !isOverdue(state) || !leads(statusOf(state, election.vote.leader)),
    "a server follows the successor of its leader": isAlone || isOverdue(state) || !acceptable.some((one) => one.isAppointed),
    "a server with the weight of a quorum needs no votes":
      !isOverdue(state) ||
      election.waiting ||
      election.vote.leader !== self ||
      mustAsk(state) ||
      !isQuorumWith(election.settings, () => false),
    "an unfit server follows a leader that has no rival": !isAlone || hasRival || acceptable.length === 0,
    "a server leads for a quorum that cannot vote for it, after the checks of a first election":
      !couldLead ||
      (mustAsk(state) &&
        outputsOf(step, "AskStandalone").length > 0 === (isSlow && beatsInState(state) * Times.beatMs >= Times.startingMs)),
    "a new round frees a voter that supports an unfit candidate":
      !isSlow || !allBeat || election.waiting || !otherVoters(election).some(isMisled),
  })
}

/** (Spec: MayFollow and Lead in module Partitions.) */
const rolesHaveGrounds: Property = {
  ofStep: (step, { after }, course) => {
    const { before, state, input, moves } = step
    if (before?.zab.role !== "LOOKING" || state.members !== undefined || (moves === undefined && input?._tag !== "Beat")) return true
    const own = toldStatus(state)
    if (own === undefined) return true
    if (moves === undefined) return !own.isIntact || missesNoRole(step, own, haveAllHeartbeats(after), course)
    const appointment = moves.findIndex(({ action }) => action === "Appoint")
    if (appointment < 0 || input?._tag === "Appointed" || state.zab.role === "LOOKING" || outputsOf(step, "RoleEnds").length > 0)
      return true
    const { election, zab, heartbeats } = state
    const { leader } = election.vote
    const voted = moves[appointment - 1]?.state ?? before
    if (leader === election.settings.self)
      return allHold(course, {
        "an intact server leads without votes only for a quorum that will follow":
          own.isIntact && isQuorumWith(election.settings, (id) => wouldFollow(state, id) || hasVoteOf(voted, id)),
      })
    const other = statusOf(state, leader)
    const isEarly = heartbeats!.beats - before.heartbeats!.stateSince < Times.lookingBeatsMax && own.isElectable
    const isNews = other !== undefined && (other.epoch === 0 ? other.isAppointed : other.epoch > zab.currentEpoch)
    return allHold(course, {
      "an intact server follows without votes only one that leads": own.isIntact && leads(other),
      "the votes get their time, except for a successor or a new epoch": !isEarly || isNews,
      "a new leader has this server's vote, or its history":
        other?.epoch !== 0 || voted.election.vote.leader === leader || compareHistories(other, historyOf(state)) >= 0,
    })
  },
}

const roundsHaveGrounds: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input, moves = [] } = step
    if (before === undefined || (moves.length === 0 && state.abstainsMs === before.abstainsMs)) return true
    const { election, abstainsMs, repair } = state
    const { settings, vote, received } = election
    const isSilent = abstainsMs > 0 && before.abstainsMs > 0
    const looks = before.zab.role === "LOOKING" && repair === undefined && before.repair === undefined && state.members === undefined
    const candidates = [before.election.vote, ...Object.values(state.peers).flatMap(({ last }) => last ?? [])]
    const wasSupported = before.election.received.some(
      (one, at) => one?.leader === settings.self && at !== settings.ensemble.positions.get(settings.self),
    )
    return allHold(course, {
      "a withdrawn or abstaining server takes no part in elections":
        !(isSilent || (isWithdrawn(before) && isWithdrawn(state))) ||
        notificationsOf(step).length <= moves.filter(({ action }) => action === "Greet").length,
      "only a candidate without a quorum of votes abstains":
        abstainsMs === 0 ||
        (vote.leader === settings.self && !isQuorumWith(settings, (id) => received[settings.ensemble.positions.get(id)!] !== undefined)),
      "an abstention begins after a round in vain, without a quorum of links":
        abstainsMs <= before.abstainsMs ||
        !looks ||
        ((wasSupported || isSilent) &&
          election.clock > before.election.clock &&
          !isQuorumWith(settings, (id) => statusOf(state, id) !== undefined)),
      "an abstention runs out, and then the vote is sent":
        input?._tag !== "HalfTick" ||
        before.abstainsMs === 0 ||
        (abstainsMs < before.abstainsMs && (abstainsMs === 0) === (delayOf(step) === 0)),
      "a round begins anew only because of an unfit candidate, or an own quorum that does not count":
        !looks ||
        (input?._tag === "HalfTick" && !before.election.waiting && isQuorumWith(settings, () => false)) ||
        !moves.some(({ action }) => action === "LookForLeader") ||
        candidates.some(({ leader }) => leader !== settings.self && isUnfit(state, leader)),
    })
  },
}

const callsAreDue: Property = {
  ofStep: (step, { before: world, after }, course) => {
    const { before, state, input } = step
    if (before === undefined || state.members !== undefined) return true
    const calls = (id: number): boolean => outputsOf(step, "Call").some(({ peer }) => peer === id)
    const looks = before.zab.role === "LOOKING"
    const dueMs = (one: typeof world): number => processAt(one, state.zab.settings.self - 1).deadlines[alarms.indexOf("calls")]!
    switch (input?._tag) {
      case "PeerDisconnected":
        return allHold(course, {
          "a server without a leader calls again at once, but once in a round":
            calls(input.peer) === (looks && peerOf(before.peers, input.peer).calledIn !== before.election.clock),
        })
      case "PeerUnreachable": {
        const [was, now] = [before, state].map(({ peers }) => peerOf(peers, input.peer).connection)
        return allHold(course, {
          "a failed call is repeated, and delays no other": Number.isFinite(dueMs(after)) && dueMs(after) <= dueMs(world),
          "exactly a server that was connected is gone": (now === "gone") === (was === "lost" || was === "gone"),
        })
      }
      case "TimePassed":
        return (
          input.timer !== "calls" ||
          allHold(course, {
            "failed calls are repeated exactly without a leader": Object.entries(before.peers).every(
              ([id, one]) => calls(Number(id)) === (looks && one.isCallDue),
            ),
          })
        )
      default:
        return true
    }
  },
  ofOutput: {
    Call: ({ output: { peer }, step: { state, input } }, { after }, course) => {
      const { connection } = peerOf(state.peers, peer)
      return (
        input?._tag !== "Beat" ||
        allHold(course, {
          "a server with a role calls only for heartbeats": state.zab.role !== "LOOKING" && !after.stage.constants.apache.includes(peer),
          "a server calls a lost server at once, and a gone one seldom":
            connection === "lost" || (connection === "gone" && state.heartbeats!.beats % Times.slowBeats === 0),
        })
      )
    },
  },
}

const firstElectionAsks: Property = {
  ofStep: (step, { after }, course) => {
    const { before, state, input } = step
    if (before?.zab.role !== "LOOKING" || state.members !== undefined || state.repair?._tag === "UnderRepair" || step.outputs.length === 0)
      return true
    const { self, ensemble } = state.election.settings
    if (course.conducts.get(self)?.wasEstablished !== false || !after.stage.role.asksStandalone) return true
    const unheard = otherVoters(state.election).filter((id) => peerOf(state.peers, id).last === undefined)
    const { vote } = state.election
    const isEmpty =
      state.election.waiting && vote.peerEpoch === 0 && Zxid.equal(vote.zxid, Zxid.zero) && weightOf(ensemble, vote.leader) > 0
    const waits = outputsOf(step, "SetTimer").some(({ timer }) => timer === "founding")
    const asked = input?._tag === "Beat" ? [] : outputsOf(step, "AskStandalone")
    return allHold(course, {
      "no timeout ends the first election while a voter is unheard":
        input?._tag !== "TimerEnded" || state.zab.role === "LOOKING" || unheard.length === 0,
      "exactly the unheard voters are asked": asked.every(({ servers }) => servers.length > 0 && servers.join() === unheard.join()),
      "only an ensemble without data waits for its members, and only once": !waits || (isEmpty && before.founding.starting === "later"),
      "an ensemble without data asks after its wait": asked.length === 0 || !isEmpty || state.founding.starting === "over",
      "an ensemble with data asks briefly": asked.every(({ withinMs }) => withinMs === (isEmpty ? Times.askEveryMs : Times.askBrieflyMs)),
    })
  },
}

export const ofElections: Properties = {
  WaitsOnlyForVotes: waitsOnlyForVotes,
  VotesCount: votesCount,
  RolesHaveGrounds: rolesHaveGrounds,
  RoundsHaveGrounds: roundsHaveGrounds,
  CallsAreDue: callsAreDue,
  FirstElectionAsks: firstElectionAsks,
}

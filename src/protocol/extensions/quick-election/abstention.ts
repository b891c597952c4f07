/**
 * Keeps a server that reaches too few voters from winning every election.
 *
 * Take five servers, of which the one with the best vote reaches only one other. That one passes
 * the vote on, so a quorum elects the server. But the server never learns this, and its followers
 * cannot connect. They give up, and elect it again, although they are healthy and connected.
 * (Apache's servers do so until the network is repaired.)
 *
 * The server notices it when a voter that has voted for it begins a later round. It then abstains:
 * it sends no notification, as if it were down, until it hears from a quorum. With three voters
 * this never happens, because one vote besides its own is a quorum. Nor does it happen while
 * heartbeats come from a quorum. (Spec: module Links, which can lose any notification.)
 */
import { isQuorum, isVoter } from "../../../base/ensemble.ts"
import type { Input as ElectionInput, State as Election } from "../../zookeeper/election/election.ts"
import { hasOtherMembers } from "../../zookeeper/reconfiguration/membership.ts"
import { limitsOf } from "../border.ts"
import type { Step } from "./quick-election.ts"

/**
 * The longest abstention. It exceeds initLimit, after which the other voters return from their vain
 * attempt. Without a limit, two servers that both abstain could never find each other.
 */
const abstentionMs = (initLimitMs: number): number => 1.5 * initLimitMs

/** True if a server proposes itself, and has heard from too few voters in this round. */
const isOutOfReach = ({ state, vote, received, settings: { ensemble, self } }: Election): boolean =>
  state === "LOOKING" && vote.leader === self && !isQuorum(ensemble, (position) => received[position] !== undefined)

/**
 * True if a step of the election ends a round in which other voters have supported this server in
 * vain.
 */
const wasElectedInVain = (before: Election, after: Election, wasAbstaining: boolean): boolean => {
  const { ensemble, self } = before.settings
  const isSupported = before.received.some(
    (vote, position) => vote?.leader === self && ensemble.members[position]?.id !== self,
  )
  return after.clock > before.clock && isOutOfReach(before) && (isSupported || wasAbstaining)
}

/** True if a connected server has other members. It begins a round with each attempt as a guest, and needs this server's notifications. */
const hasGuests = ({ state: { members, reader, peers } }: Step): boolean =>
  members !== undefined &&
  Object.values(peers).some(({ last, connection }) => {
    const configuration = last !== undefined && connection === "open" ? reader?.inText(last.configuration) : undefined
    return configuration !== undefined && hasOtherMembers(members, configuration)
  })

/** True if this server's last configuration leaves it out. Its voters then ignore the server, whatever the links do. */
const isNoVoter = ({ state: { members } }: Step): boolean =>
  members !== undefined && !isVoter(members.last.ensemble, members.own.id)

/** Ends an abstention. The worse votes of the others make this server send its own again. */
export const end = (step: Step): void => {
  if (step.state.abstainsMs > 0) step.set({ abstainsMs: 0 })
}

/** Begins or ends an abstention after a step of the election. */
export const review = (step: Step, before: Election, input: ElectionInput): void => {
  const { election, abstainsMs } = step.state
  if (!isOutOfReach(election)) return end(step)
  // A server under repair begins a round to fill the quorum. Without this server's vote, it would
  // elect a worse one, whose epoch cannot be established.
  if (input._tag !== "Received" || step.originOf(input.from)?.files === "lost") return
  if (!wasElectedInVain(before, election, abstainsMs > 0) || step.reachesQuorum()) return
  if (!hasGuests(step) && !isNoVoter(step)) step.set({ abstainsMs: abstentionMs(step.state.end.settings.initLimitMs) })
}

/**
 * Counts half a tick of an abstention. It can have begun before the first heartbeats, so it ends
 * when these come from a quorum. The server then sends its vote at once.
 */
export const halfTick = (step: Step): void => {
  const leftMs = step.state.abstainsMs - limitsOf(step.state.end.settings).tickMs / 2
  step.set({ abstainsMs: step.reachesQuorum() ? 0 : Math.max(0, leftMs) })
  if (step.state.abstainsMs === 0) step.setElectionTimer(0)
}

/** Lets a server without a leader open its lost connections again, without waiting for its next vote. */
import type { ServerId } from "../../../base/ensemble.ts"
import { setTimer } from "../../zookeeper/peer/state.ts"
import { peerOf } from "../peers.ts"
import { hasAllVotes, type Step } from "./quick-election.ts"

/**
 * The pause before a server without a leader tries again to reach another server. After a
 * long network failure, the protocol sends the next notification only after up to a minute.
 */
const callAgainMs = 2000

const callLater = (step: Step, peer: ServerId): void => {
  if (!Object.values(step.state.peers).some(({ isCallDue }) => isCallDue)) step.emit(setTimer("calls", callAgainMs))
  step.note(peer, { isCallDue: true })
}

/**
 * Handles the end of the connection to another server. This server's vote may have been lost with
 * it, so it connects again. Only the first call of a round is immediate, because a proxy accepts and
 * closes each connection to a server that is down.
 */
export const disconnected = (step: Step, peer: ServerId): void => {
  const { election, peers } = step.state
  if (election.state !== "LOOKING") return
  if (peerOf(peers, peer).calledIn === election.clock) return callLater(step, peer)
  step.note(peer, { calledIn: election.clock })
  step.emit({ _tag: "Call", peer })
}

/** Handles a failed attempt to reach another server. */
export const unreachable = (step: Step, peer: ServerId): void => {
  const { election, peers } = step.state
  callLater(step, peer)
  if (peerOf(peers, peer).connection === "gone" && hasAllVotes(peers, election)) step.setElectionTimer(0)
}

/** Tries again to reach other servers, unless there is a leader by now. */
export const due = (step: Step): void => {
  for (const [id, { isCallDue }] of Object.entries(step.state.peers)) {
    if (!isCallDue) continue
    step.note(Number(id), { isCallDue: false })
    if (step.state.election.state === "LOOKING") step.emit({ _tag: "Call", peer: Number(id) })
  }
}

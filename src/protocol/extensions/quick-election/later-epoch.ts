/**
 * Lets a leader resign for a learner that can only follow a later epoch.
 *
 * A server promises an epoch to a leader that may never get a quorum for it. If the others then
 * establish a lower epoch, this server cannot follow their leader: it would have to take back its
 * promise. The next leader chooses an epoch that all of them can follow. Apache's leaders do not
 * resign. Such a server cannot follow them until the next election.
 */
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import { compareHistories } from "../../../base/history.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import type { State as Zab } from "../../zookeeper/zab/state.ts"
import { skippedEpochs } from "../messages.ts"
import { peerOf, type Peers } from "../peers.ts"
import type { Step } from "./quick-election.ts"

/**
 * True if a leader should resign for `learner`.
 *
 * `configured` are the members of the configuration. The leader's own state also contains other
 * learners, in the roles that they claim. `former` are the members before the reconfigurations that
 * this process has seen. A removed server must be able to follow, because otherwise it could not
 * become a member again.
 */
export const needsElection = (
  peers: Peers,
  leader: Zab,
  { configured, former }: { readonly configured: Ensemble; readonly former: Ensemble },
  learner: ServerId,
  acceptedEpoch: number,
): boolean => {
  const { role, phase, epoch, currentEpoch, processed, settings } = leader
  // Each failed leader raises the promised epoch by one, so a large distance is unlikely within one
  // ensemble. The files then probably belong to another one, and must not cause an election. But
  // an operator can have told the learner to continue just before the missing server returned.
  const isNear = (skipped: number): boolean => Math.abs(acceptedEpoch - epoch - skipped) <= configured.members.length
  const isPossible =
    role === "LEADING" && phase === "BROADCAST" && acceptedEpoch > epoch && (isNear(0) || isNear(skippedEpochs))
  // Any server can connect as a learner, but only members and former members may cause an election.
  if (!isPossible || !(configured.positions.has(learner) || former.positions.has(learner))) return false
  // The leader's own state contains a removed server as a participant without weight. A server that
  // cannot lead cannot win, so its history does not matter.
  if (!mayLead(configured, learner) && !mayLead(settings.ensemble, learner)) return true
  // A server with a newer history than the leader's must never win an election that this leader has
  // caused.
  const { history } = peerOf(peers, learner)
  return history !== undefined && compareHistories(history, { peerEpoch: currentEpoch, zxid: processed }) <= 0
}

/**
 * True if a learner has promised a later epoch than the leader's. A learner whose restored history
 * is itself from a later epoch belongs to another ensemble, and does not count.
 */
export const isLater = (step: Step, learner: ServerId, acceptedEpoch: number): boolean => {
  const { epoch } = step.state.zab
  return acceptedEpoch > epoch && (step.originOf(learner)?.restored?.peerEpoch ?? 0) <= epoch
}

/** Resigns for such a learner, and returns true, if that helps it. */
export const resignsFor = (step: Step, learner: ServerId, acceptedEpoch: number): boolean => {
  const { zab, peers, next, members } = step.state
  const { ensemble } = next ?? zab.settings
  const known = { configured: ensemble, former: members?.inFiles.ensemble ?? ensemble }
  if (!needsElection(peers, zab, known, learner, acceptedEpoch)) return false
  step.endRole(
    "LaterEpoch",
    `resigned: server ${learner} has promised epoch ${acceptedEpoch}, and can only follow a later leader`,
  )
  return true
}

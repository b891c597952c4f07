/**
 * Holds: lets a server keep its clients during an election. The service for clients holds their
 * connections. Their answers and events need each transaction, so this part asks the next leader
 * for transactions instead of a snapshot.
 *
 * Apache's servers close all connections at the end of a role, and send a snapshot to a deposed
 * leader.
 *
 * This extension guards data. (Spec: module Holding.)
 */
import * as Zxid from "../../../base/zxid.ts"
import type { LearnerInfo } from "../../zookeeper/zab/packet.ts"
import {
  above,
  isEstablished,
  lastZxidOf,
  type LearnerState,
  type State as Zab,
  upTo,
} from "../../zookeeper/zab/state.ts"
import type { Decision, LeaderHistory } from "../../zookeeper/zab/sync-decision.ts"
import type { Changes, PeerView, ViewOf } from "../border.ts"
import { heartbeatVersion } from "../messages.ts"
import { otherVoters, type Peer, peerOf } from "../peers.ts"

declare module "../../zookeeper/zab/state.ts" {
  interface LearnerState {
    /** True if the learner has asked for transactions instead of a snapshot. */
    readonly wantsTxns?: true
  }
}

export type Own = {
  /** True once a role in an established epoch has ended. */
  readonly hasServed: boolean
}

type View = ViewOf<Own, "files">

/** Notes the end of a role. */
export const roleLeft = (step: Changes<Own, never>, before: Zab): void => {
  if (isEstablished(before)) step.set({ hasServed: true })
}

/** Lets an intact learner that has served clients ask for transactions. */
export const learnerInfo = (view: View): Partial<LearnerInfo> =>
  view.state.hasServed && view.files() === "intact" ? { wantsTxns: true } : {}

/** Copies this request into the leader's record of the learner. */
export const withWish = (learner: LearnerState, { wantsTxns }: Pick<LearnerInfo, "wantsTxns">): LearnerState =>
  wantsTxns ? { ...learner, wantsTxns } : learner

/**
 * Replaces a snapshot by a truncation across epochs, if the window reaches back far enough. This is
 * the usual case of a deposed leader. Its last epoch was established, so its log begins with the
 * same transactions as the history of each later leader. (Spec: WithoutSnapshot.)
 */
export const withoutSnapshot = (decision: Decision, { window }: LeaderHistory, peer: Zxid.Zxid): Decision => {
  const shared = decision.header === "SNAP" && !Zxid.isMarker(peer) ? upTo(window, peer) : []
  return shared.length === 0 ? decision : { header: "TRUNC", zxid: lastZxidOf(shared), txns: above(window, peer) }
}

/**
 * True if a server's version records session moves. A heartbeat shows that too, if a new member's
 * notification came too early.
 */
const recordsMoves = ({ last, hasSentHeartbeat = false }: Peer): boolean =>
  last === undefined ? hasSentHeartbeat : last.version === heartbeatVersion

/** True if every other voter is known to record the moves of sessions when it leads. */
export const allRecordMoves = (state: PeerView): boolean =>
  otherVoters(state.election).every((id) => recordsMoves(peerOf(state.peers, id)))

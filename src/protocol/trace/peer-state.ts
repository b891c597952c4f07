/**
 * The state of a server as module Election of the specification models it. From Zab, it contains
 * only the results, such as the data on disk and the established epoch, and not Zab's own state.
 * Traces record this state.
 */
import type * as Zxid from "../../base/zxid.ts"
import type { State as ElectionState } from "../zookeeper/election/election.ts"
import type { State } from "../server/state.ts"

/** The data that survives a crash. */
export type Disk = {
  /**
   * The content of the file currentEpoch: the last epoch in which this server has led, or has
   * followed a leader.
   */
  readonly currentEpoch: number
  /**
   * The content of the file acceptedEpoch: the highest epoch that this server has promised to
   * follow; never below currentEpoch.
   */
  readonly acceptedEpoch: number
  /** The last transaction in the log or the newest snapshot. */
  readonly lastZxid: Zxid.Zxid
}

/** The state of a running server. */
export type PeerState = {
  readonly disk: Disk
  /**
   * The last zxid applied to the tree (ZKDatabase.getDataTreeLastProcessedZxid). The tree stays in
   * memory when a role ends.
   */
  readonly processed: Zxid.Zxid
  readonly election: ElectionState
  /** The established epoch that this server leads or has joined; 0 before that. */
  readonly synced: number
}

/** Extracts the `PeerState` from the complete state of a server. */
export const peerStateOf = ({
  election,
  zab: { currentEpoch, acceptedEpoch, lastLogged, processed, phase, epoch },
}: State): PeerState => ({
  disk: { currentEpoch, acceptedEpoch, lastZxid: lastLogged },
  processed,
  election,
  synced: phase === "BROADCAST" ? epoch : 0,
})

/**
 * The decisions of a server that combines election and Zab, separate from the steps that use them.
 * `rules` contains the decisions of the protocol. A mutant, which is a copy of the protocol with an
 * injected bug, replaces one of them; the steps stay the same.
 */
import type * as Zxid from "../../../base/zxid.ts"
import { type Rules as ElectionRules, rules as electionRules } from "../election/rules.ts"
import { type Rules as ZabRules, rules as zabRules } from "../zab/rules.ts"
import type { Input as ZabInput, State as ZabState } from "../zab/state.ts"

/** The decisions that a mutant can replace. */
export type Rules = {
  readonly election: ElectionRules
  readonly zab: ZabRules
  /**
   * The zxid and the epoch in the vote with which the server proposes itself at the beginning of an
   * election round. (Spec: InitialVote.)
   */
  readonly votedHistory: (zab: ZabState) => { readonly zxid: Zxid.Zxid; readonly peerEpoch: number }
  /**
   * Returns the epoch in a member's vote after `epoch` is established. `voted` is the epoch that
   * the vote contained before. (Spec: RaisedVote.)
   */
  readonly raisedEpoch: (voted: number, epoch: number) => number
  /** The number of disk tasks that an input reports as finished. (Spec: LogThreadIsDone.) */
  readonly finishedTaskCount: (input: ZabInput) => number
  /**
   * True if the server may leave its role (leader, follower or observer) while this number of disk
   * tasks is unfinished. (Spec: LogThreadIsDone.)
   */
  readonly mayLeave: (unfinishedTasks: number) => boolean
}

/** The decisions of the protocol. */
export const rules: Rules = {
  election: electionRules,
  zab: zabRules,
  votedHistory: ({ processed, currentEpoch }) => ({ zxid: processed, peerEpoch: currentEpoch }),
  raisedEpoch: (_voted, epoch) => epoch,
  finishedTaskCount: (input) => {
    switch (input._tag) {
      case "Logged":
        return input.zxids.length
      case "AcceptedEpochWritten":
      case "CurrentEpochWritten":
      case "Truncated":
      case "SnapshotInstalled":
        return 1
      default:
        return 0
    }
  },
  mayLeave: (unfinishedTasks) => unfinishedTasks === 0,
}

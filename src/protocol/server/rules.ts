/** The decisions of a server state machine. A mutant replaces one of them; the steps stay the same. */
import { type RepairRules, repairRules } from "../extensions/repair/state.ts"
import { type Rules as PeerRules, rules as peerRules } from "../zookeeper/peer/rules.ts"

/** The decisions that a mutant can replace. */
export type Rules = PeerRules & {
  /** The decisions after a loss of files (default: those of the protocol). */
  readonly repair?: RepairRules
}

/** The decisions of the protocol. */
export const rules: Rules = { ...peerRules, repair: repairRules }

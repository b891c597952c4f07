/**
 * Lets the simulated leaders synchronize their learners as Apache's do. The connections keep the packets of the specification, so that all
 * its properties apply. A learner receives other packets in their place, one at a time, and can lose its leader between any two.
 */
import { isVoter, type ServerId } from "../../../src/base/ensemble.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import type { DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { above, lastZxidOf, type State as ZabState } from "../../../src/protocol/zookeeper/zab/state.ts"

/** The inputs that replace the oldest `count` packets of a connection. */
type Replacement = { readonly inputs: readonly Input[]; readonly count: number }

/** The number of transactions that a leader commits while it sends a snapshot. The snapshot contains the effect of the first one. */
const commitsDuringSnapshot = 2

/** Returns undefined if Apache's leader would send the same packet as the oldest one in `queue`. */
export const apachePackets = (queue: readonly Packet[], from: ServerId, { settings, mode }: ZabState): Replacement | undefined => {
  const [first, second] = queue
  const observes = !isVoter(settings.ensemble, settings.self)
  const received = (packet: Packet): Input => ({ _tag: "Received", from, packet })
  const committed = (txn: Txn): readonly Packet[] =>
    observes
      ? [{ _tag: "INFORM", txn }]
      : [
          { _tag: "PROPOSAL", txn },
          { _tag: "COMMIT", zxid: txn.zxid },
        ]
  switch (first?._tag) {
    case "SNAP": {
      const tree = first.content as readonly Txn[]
      const count = queue.findIndex(({ _tag }) => _tag === "NEWLEADER") + 1
      const zxid = lastZxidOf(tree.slice(0, -commitsDuringSnapshot))
      // The leader also repeats a transaction that the snapshot contains completely.
      const txns = tree.slice(-commitsDuringSnapshot - 1)
      const snapshot: Packet = { _tag: "SNAP", zxid, content: tree.slice(0, -1), isFuzzy: true }
      return { inputs: [snapshot, ...txns.flatMap(committed), ...queue.slice(1, count)].map(received), count }
    }
    case "PROPOSAL":
      return observes && mode !== "LOG" && second?._tag === "COMMIT" ? { inputs: committed(first.txn).map(received), count: 2 } : undefined
    case "TRUNC":
      // Apache's servers leave snapshots and logs with gaps, to which no truncation is possible. Here, all servers with odd ids have such files.
      return settings.self % 2 === 1
        ? { inputs: [{ _tag: "TruncationImpossible", from, zxid: first.zxid, why: "a gap" }], count: 1 }
        : undefined
    default:
      return undefined
  }
}

/** Applies the transactions that have followed a fuzzy snapshot. A transaction whose effect the tree already has changes nothing. */
export const withCompleteTree = (task: DiskTask): DiskTask => {
  if (task._tag !== "InstallSnapshot" || task.later === undefined) return task
  const tree = task.content as readonly Txn[]
  return { _tag: "InstallSnapshot", zxid: task.zxid, content: [...tree, ...above(task.later, lastZxidOf(tree))] }
}

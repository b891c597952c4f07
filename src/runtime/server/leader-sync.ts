/**
 * Makes snapshots from Apache's leaders consistent. Such a leader continues to apply transactions while it sends a snapshot, so the
 * snapshot may contain some effects of transactions that are newer than its zxid (a fuzzy snapshot). The leader then sends PROPOSAL and
 * COMMIT for these transactions, and NEWLEADER after them. This module applies the transactions to the received tree, and passes the tree
 * on when NEWLEADER arrives. (Apache: LearnerHandler.run, which sends the tree before it queues NEWLEADER; Learner.syncWithLeader.)
 */
import * as Zxid from "../../base/zxid.ts"
import { type ReplayedTree, treeReplica } from "../../storage/replica.ts"
import type { LeaderPacket, Packet, Txn } from "../../zab/packet.ts"
import { follows } from "../../zab/state.ts"

/** The packets for the state machine, or a description of the leader's protocol violation. */
export type Prepared = readonly Packet[] | { readonly wrong: string }

export type LeaderSync = {
  /** Handles the next packet of the leader. The content of SNAP must be the received tree. */
  readonly take: (packet: Packet) => Prepared
}

/** A received snapshot before NEWLEADER. */
type Held = {
  /** The zxid in the SNAP packet. */
  readonly label: Zxid.Zxid
  readonly tree: ReplayedTree
  /** Zxid of the last transaction applied to the tree. */
  readonly last: Zxid.Zxid
  /** Proposed transactions that are not committed yet. */
  readonly proposed: readonly Txn[]
}

const replica = treeReplica()

/** The tree to install. Transactions on a fuzzy snapshot cause digest mismatches, which are no errors and are dropped. */
const settled = ({ label, last, tree }: Held): ReplayedTree =>
  Zxid.equal(label, last) ? tree : { tree: tree.tree, reader: undefined, differing: { count: 0, first: undefined } }

/** Handles the packets of one connection to a leader. */
export const leaderSync = (): LeaderSync => {
  let held: Held | undefined
  /** True after NEWLEADER. All later packets pass unchanged. */
  let isSynchronized = false

  /** Applies a committed transaction to the tree. */
  const committed = (now: Held, txn: Txn, proposed: readonly Txn[]): Prepared => {
    const bytes = txn.payload as Uint8Array
    const wrong = replica.apply(now.tree, bytes, 0, bytes.length)
    if (wrong !== undefined) return { wrong: `transaction ${Zxid.format(txn.zxid)}: ${wrong}` }
    held = { ...now, last: txn.zxid, proposed }
    return []
  }

  /** The error if a transaction does not directly follow the previous one. */
  const gapError = (now: Held, txn: Txn): { readonly wrong: string } | undefined => {
    const before = now.proposed.at(-1)?.zxid ?? now.last
    return follows(before, txn.zxid) ? undefined : { wrong: `${Zxid.format(txn.zxid)} does not follow ${Zxid.format(before)}` }
  }

  /** Handles a packet between SNAP and NEWLEADER. Ignores transactions that the snapshot contains completely. */
  const hold = (now: Held, packet: LeaderPacket): Prepared => {
    const isInside = (zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, now.label) <= 0
    switch (packet._tag) {
      case "PROPOSAL": {
        if (isInside(packet.txn.zxid)) return []
        const wrong = gapError(now, packet.txn)
        if (wrong !== undefined) return wrong
        held = { ...now, proposed: [...now.proposed, packet.txn] }
        return []
      }
      case "COMMIT":
      case "COMMITANDACTIVATE": {
        if (isInside(packet.zxid)) return []
        const [txn, ...proposed] = now.proposed
        if (txn === undefined || !Zxid.equal(txn.zxid, packet.zxid))
          return { wrong: `COMMIT ${Zxid.format(packet.zxid)} while ${txn === undefined ? "nothing" : Zxid.format(txn.zxid)} is pending` }
        return committed(now, txn, proposed)
      }
      case "INFORM":
      case "INFORMANDACTIVATE":
        return isInside(packet.txn.zxid) ? [] : (gapError(now, packet.txn) ?? committed(now, packet.txn, now.proposed))
      case "NEWLEADER": {
        held = undefined
        isSynchronized = true
        return [
          { _tag: "SNAP", zxid: now.last, content: settled(now) },
          ...now.proposed.map((txn): Packet => ({ _tag: "PROPOSAL", txn })),
          packet,
        ]
      }
      case "PING":
        return []
      default:
        return { wrong: `${packet._tag} between SNAP and NEWLEADER` }
    }
  }

  return {
    take: (packet) => {
      if (held !== undefined) return hold(held, packet as LeaderPacket)
      if (isSynchronized) return [packet]
      switch (packet._tag) {
        case "SNAP":
          held = { label: packet.zxid, tree: packet.content as ReplayedTree, last: packet.zxid, proposed: [] }
          return []
        case "NEWLEADER":
          isSynchronized = true
          return [packet]
        case "INFORM":
        case "INFORMANDACTIVATE":
          // An Apache leader sends INFORM for transactions that it commits while it still synchronizes an observer. The state machine
          // accepts only PROPOSAL and COMMIT before NEWLEADER.
          return [
            { _tag: "PROPOSAL", txn: packet.txn },
            { _tag: "COMMIT", zxid: packet.txn.zxid },
          ]
        default:
          return [packet]
      }
    },
  }
}

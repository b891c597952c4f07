/** Checks that the proposals and commits on one connection continue the history of the learner, in order and without gaps. */
import { epochOf, zxidText } from "../live/clients/history.ts"
import { follows, isMarker } from "./zxids.ts"
import type { Terms } from "./terms.ts"
import type { Transactions } from "./transactions.ts"
import { type Problem, problemExcept, type WireRule } from "./violation.ts"
import { proposalQueue } from "./proposal-queue.ts"

export type SentHistory = {
  /** The end of the history that the learner has after all packets that were sent to it. */
  readonly end: () => number
  /**
   * The end of the part that the learner has logged when it acknowledges NEWLEADER. Apache ZooKeeper logs proposals without a COMMIT only after
   * UPTODATE, and acknowledges them one by one (Learner.syncWithLeader).
   */
  readonly committedEnd: () => number
  /** The learner reports its last zxid in ACKEPOCH. */
  readonly reports: (zxid: number) => void
  /** The leader begins the synchronization. */
  readonly begins: (type: "DIFF" | "TRUNC" | "SNAP", zxid: number) => Problem | undefined
  /** The leader sends a PROPOSAL. `isSynchronizing` is true before NEWLEADER. */
  readonly proposes: (zxid: number, payload: Uint8Array, isSynchronizing: boolean) => Problem | undefined
  /** The leader sends an INFORM, which needs no COMMIT. */
  readonly informs: SentHistory["proposes"]
  readonly commits: (zxid: number) => Problem | undefined
}

/** Creates the history of a connection on which nothing was sent. */
export const sentHistoryOf = (
  transactions: Transactions,
  terms: Pick<Terms, "committedBetween" | "inheritedBy">,
  accepts?: ReadonlySet<WireRule>,
  firstCounter?: number,
): SentHistory => {
  const unlessAccepted = problemExcept(accepts)
  let end = 0
  let committedEnd = 0
  /** The end of the learner's history after DIFF, TRUNC or SNAP. */
  let firstEnd = 0
  /** The last proposal; undefined before the first one after SNAP, which can repeat transactions of the snapshot. */
  let lastProposal: number | undefined = 0
  /** The proposals without a COMMIT. */
  const uncommitted = proposalQueue()

  /** The problem if the first transaction of an epoch follows one that the leader of this epoch did not have. */
  const surplusBefore = (zxid: number): Problem | undefined => {
    const inherited = epochOf(zxid) > epochOf(end) && !isMarker(end) ? terms.inheritedBy(epochOf(zxid)) : undefined
    return inherited === undefined || end <= inherited
      ? undefined
      : unlessAccepted(
          "epoch-history",
          `the learner keeps ${zxidText(end)}, but ${zxidText(zxid)} follows ${zxidText(inherited)} on the leader`,
        )
  }

  const extend = (zxid: number, payload: Uint8Array, isSynchronizing: boolean): Problem | undefined => {
    // Apache ZooKeeper 3.4 can send a committed transaction twice before NEWLEADER (Leader.startForwarding).
    const isRepeated = isSynchronizing && firstEnd < zxid && zxid <= committedEnd
    const isNext = lastProposal === undefined ? zxid <= end || follows(end, zxid, firstCounter) : follows(lastProposal, zxid, firstCounter)
    // The first zxid of an epoch does not show where the earlier ones have ended.
    const skipped = zxid > end + 1 ? terms.committedBetween(end, zxid) : undefined
    const without = skipped === undefined ? "" : `, without the committed ${zxidText(skipped)}`
    const found =
      (isNext || isRepeated) && !isMarker(zxid) && skipped === undefined
        ? surplusBefore(zxid)
        : unlessAccepted(
            "proposal-gap",
            `${zxidText(zxid)} follows ${zxidText(lastProposal ?? end)} on this connection${isNext ? without : ""}`,
          )
    lastProposal = zxid
    end = Math.max(end, zxid)
    return found ?? transactions.check(zxid, payload)
  }

  const commits = (zxid: number): Problem | undefined => {
    const first = uncommitted.first()
    if (first !== zxid) {
      const right =
        first === undefined ? "there is no proposal without a COMMIT" : `the oldest proposal without a COMMIT is ${zxidText(first)}`
      const found = unlessAccepted("commit-order", `it commits ${zxidText(zxid)}, but ${right}`)
      if (found !== undefined) return found
    }
    uncommitted.removeTo(zxid)
    committedEnd = Math.max(committedEnd, zxid)
    return undefined
  }

  return {
    end: () => end,
    committedEnd: () => committedEnd,
    reports: (zxid) => {
      end = zxid
    },
    begins: (type, zxid) => {
      const found =
        type === "TRUNC" && zxid > end
          ? unlessAccepted("proposal-gap", `it truncates to ${zxidText(zxid)}, but the learner's history ends at ${zxidText(end)}`)
          : undefined
      if (type !== "DIFF") end = zxid
      lastProposal = type === "SNAP" ? undefined : end
      committedEnd = end
      firstEnd = end
      return found
    },
    proposes: (zxid, payload, isSynchronizing) => {
      uncommitted.add(zxid)
      return extend(zxid, payload, isSynchronizing)
    },
    informs: extend,
    commits,
  }
}

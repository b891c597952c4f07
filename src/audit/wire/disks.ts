/** Checks that no server reports less than it has reported before, unless it has announced a loss. (Spec: EpochFilesSane in module SyncProperties.) */
import { type Ensemble, isQuorumOf, type ServerId } from "../../base/ensemble.ts"
import { isWithoutVote, skippedEpochs } from "../../protocol/extensions/messages.ts"
import { epochOf, zxidText } from "../live/clients/history.ts"
import { type Problem, problem, problemExcept } from "./violation.ts"
import type { Terms, TermsOptions } from "./terms.ts"
import { isMarker, markerOf } from "./zxids.ts"

/** The facts that one server has reported, and must therefore have on its disk. */
type Disk = {
  accepted: number
  current: number
  logged: number
  /** True if a leader has replaced or truncated the history, and the server has not adopted the epoch of this leader. */
  isReplaced: boolean
  /** True from a vote with zxid -1 until the next synchronization. The server may then report less than before. */
  mayHaveLost: boolean
  /** True if the server has last looked for a leader with such a vote. Servers repeat old votes, so this alone proves no loss. */
  isWithoutVote: boolean
  /** True if the server is under repair: it votes with zxid -1, and has reported less than before, or no epoch. */
  isLost: boolean
}

export type Disks = Pick<
  Terms,
  "forgets" | "notifies" | "isLost" | "returns" | "reports" | "promises" | "adopts" | "logs" | "truncates"
> & {
  /** A leader proposes a new epoch. */
  readonly proposes: (leader: ServerId, epoch: number) => Problem | undefined
  /** The leader of an epoch had this transaction before, so every server that adopts the epoch has it too. */
  readonly inherits: (epoch: number, zxid: number) => void
  /** The end of the history with which the leader of an epoch began, if it is known. */
  readonly inheritedBy: (epoch: number) => number | undefined
  /** The problem of a leader that sends a transaction which it cannot have. */
  readonly sends: Terms["sends"]
  /** Servers may get transactions that the audit does not see. */
  readonly missesTransactions: () => void
  /** The last transaction before this epoch that a quorum has acknowledged in the epoch of its proposal, and still has; 0 if there is none. */
  readonly loggedByQuorum: (ensemble: Ensemble, before: number) => number
  /** The epoch of a leader is established. */
  readonly establishes: (leader: ServerId, epoch: number) => void
}

/** Creates the facts about servers that have reported nothing yet. */
export const disksOf = ({ isObserved, accepts, onLoss }: TermsOptions): Disks => {
  const unlessAccepted = problemExcept(accepts)
  const disks = new Map<ServerId, Disk>()
  /** A transaction that the leader of each epoch had before, as did every server that has adopted the epoch. */
  const inherited = new Map<number, number>()
  /**
   * The last epoch that each server has adopted, and the last transaction that leaders have sent to it, if the audit has seen all its packets
   * since. This says nothing about later epochs, because a leader can log its own proposals without sending them.
   */
  const received = new Map<ServerId, { readonly epoch: number; last: number }>()

  const diskOf = (server: ServerId): Disk => {
    const known = disks.get(server)
    if (known !== undefined) return known
    const disk = { accepted: 0, current: 0, logged: 0, isReplaced: false, mayHaveLost: false, isWithoutVote: false, isLost: false }
    disks.set(server, disk)
    return disk
  }
  const replaceHistory = (server: ServerId): void => {
    const disk = diskOf(server)
    disk.logged = 0
    disk.isReplaced = true
    received.delete(server)
  }
  /** The problem of a server that has less than before. If the server has announced a loss, its earlier reports are forgotten instead. */
  const unlessLost = (server: ServerId, found: Problem | undefined, accepted: number): Problem | undefined => {
    const disk = diskOf(server)
    if (found === undefined || !disk.mayHaveLost) return found
    Object.assign(disk, { accepted, current: 0, isLost: disk.isWithoutVote })
    replaceHistory(server)
    onLoss?.()
    return undefined
  }
  /** Notes the epoch of a server that may have voted again by the operator's command. */
  const reaches = (disk: Disk, epoch: number): void => {
    if (disk.mayHaveLost && !disk.isWithoutVote && epoch >= skippedEpochs) onLoss?.()
    disk.accepted = Math.max(disk.accepted, epoch)
  }
  /** The problem of a learner that reports a shorter history, or an earlier currentEpoch, than it must have. */
  const historyProblem = (learner: ServerId, current: number, last: number): Problem | undefined => {
    const disk = diskOf(learner)
    if (current >= 0 && current < disk.current)
      return problem("epoch-decreases", `it reports currentEpoch ${current}, but has followed a leader of epoch ${disk.current}`)
    const expected = inherited.get(current) ?? 0
    if (last < expected && !disk.isReplaced)
      return problem(
        "epoch-history",
        `it reports currentEpoch ${current}, but not ${zxidText(expected)}, which the leader of this epoch had before`,
      )
    // A learner whose disk cannot make a truncation reports an empty history, to get a snapshot. It has promised the epoch before.
    if (last < disk.logged && isObserved(learner) && !(current < 0 && last === 0))
      return problem("logged-kept", `its last transaction is ${zxidText(last)}, but it has acknowledged ${zxidText(disk.logged)}`)
    return undefined
  }

  return {
    forgets: (server) => {
      // A leader may truncate its log on such a connection.
      replaceHistory(server)
      diskOf(server).isLost = false
    },
    notifies: (server, notification) => {
      if (notification.state !== "LOOKING") return
      const disk = diskOf(server)
      disk.isWithoutVote = isWithoutVote(notification)
      if (disk.isWithoutVote) disk.mayHaveLost = true
      // The server has returned, or no quorum of intact servers exists.
      else disk.isLost = false
    },
    isLost: (server) => diskOf(server).isLost,
    returns: (server) => void (diskOf(server).isLost = false),
    reports: (learner, accepted) => {
      const disk = diskOf(learner)
      if (accepted === 0 && disk.isWithoutVote) disk.isLost = true
      const found =
        accepted < disk.accepted
          ? problem("epoch-decreases", `it reports acceptedEpoch ${accepted}, but has promised epoch ${disk.accepted} before`)
          : undefined
      reaches(disk, accepted)
      return unlessLost(learner, found, accepted)
    },
    proposes: (leader, epoch) => {
      const disk = diskOf(leader)
      const lower =
        epoch > disk.accepted
          ? undefined
          : unlessAccepted("epoch-decreases", `it proposes epoch ${epoch}, but has promised epoch ${disk.accepted} before`)
      reaches(disk, epoch)
      return (
        unlessLost(leader, lower, epoch) ??
        (disk.isLost ? unlessAccepted("repair-quorum", `it proposes epoch ${epoch}, but is under repair`) : undefined)
      )
    },
    promises: (learner, epoch, current, last) => {
      const disk = diskOf(learner)
      disk.accepted = Math.max(disk.accepted, epoch)
      return unlessLost(learner, historyProblem(learner, current, last), epoch)
    },
    inherits: (epoch, zxid) => void inherited.set(epoch, Math.min(zxid, inherited.get(epoch) ?? zxid)),
    inheritedBy: (epoch) => inherited.get(epoch),
    sends: (leader, learner, zxid) => {
      const ofLearner = received.get(learner)
      if (ofLearner !== undefined) ofLearner.last = Math.max(ofLearner.last, zxid)
      const own = received.get(leader)
      // After a loss, an operator may have given the server other files.
      if (own === undefined || zxid <= own.last || zxid >= markerOf(own.epoch + 1) || isMarker(zxid) || diskOf(leader).mayHaveLost)
        return undefined
      return unlessAccepted(
        "proposal-known",
        `it sends ${zxidText(zxid)}, but has followed the leader of epoch ${own.epoch}, and has received nothing after ${zxidText(own.last)}`,
      )
    },
    missesTransactions: () => received.clear(),
    loggedByQuorum: (ensemble, before) => {
      const isKept = (server: ServerId, zxid: number): boolean => {
        const { current, logged, mayHaveLost } = diskOf(server)
        return isObserved(server) && !mayHaveLost && current === epochOf(zxid) && current === epochOf(logged) && logged >= zxid
      }
      const ends = [...disks.values()].map(({ logged }) => logged)
      return Math.max(0, ...ends.filter((zxid) => zxid < markerOf(before) && isQuorumOf(ensemble, (server) => isKept(server, zxid))))
    },
    adopts: (learner, epoch, last, sent) => {
      if (isObserved(learner)) received.set(learner, { epoch, last: sent })
      const disk = diskOf(learner)
      disk.current = Math.max(disk.current, epoch)
      // After a synchronization without transactions, the position is only the beginning of an epoch.
      disk.logged = isMarker(last) ? 0 : last
      disk.isReplaced = false
      disk.mayHaveLost = false
    },
    establishes: (leader, epoch) => {
      const disk = diskOf(leader)
      disk.current = Math.max(disk.current, epoch)
    },
    logs: (learner, zxid) => {
      const disk = diskOf(learner)
      if (zxid > disk.logged) disk.logged = zxid
    },
    truncates: replaceHistory,
  }
}

/**
 * Digests: keeps a wrong tree from serving, leading and spreading. Each transaction has the digest of
 * its leader's tree. A mismatch does not show which of the two trees is wrong, so each server reports
 * its latest comparisons in its heartbeats. A tree is *contradicted* if a quorum agrees on another
 * one. Its server then leaves its role, saves the tree, and fetches a snapshot. It keeps its promises
 * and its log until then, so it needs no repair.
 *
 * A *copy* may only repeat its leader's defect: it is from a snapshot, or began to differ with a transaction
 * from that leader's log. It counts once a quorum of other servers has agreed with it. Without a quorum,
 * nothing but the alarm follows, so a bug in the digest cannot stop an ensemble.
 *
 * Apache's servers only raise the alarm.
 *
 * This extension guards data. (Spec: module Digests.)
 */
import { type Ensemble, isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { servesInRole } from "../../zookeeper/peer/roles.ts"
import { runZab } from "../../zookeeper/peer/steps.ts"
import { awaitsSynchronization, wantsSnapshot } from "../../zookeeper/zab/learner.ts"
import type { Packet } from "../../zookeeper/zab/packet.ts"
import type { PeerView, SafetyStep, ViewOf } from "../border.ts"
import type { Comparisons } from "../messages.ts"
import { without } from "../peers.ts"

type Reports = Readonly<Record<ServerId, Comparisons>>

export type Own = {
  /** Missing while no connected server reports another result than this one. */
  readonly dispute?: { readonly own: Comparisons; readonly others: Reports } | undefined
  /**
   * True from the snapshot that has replaced a contradicted tree until a digest matches. If that tree
   * is wrong too, a further snapshot would not help.
   */
  readonly hasReplacedTree?: boolean | undefined
  /** The servers that have agreed with a copy. Missing once they are a quorum. */
  readonly copyAgreesWith?: readonly ServerId[] | undefined
  /** The beginning of the last difference that this server has examined. */
  readonly differedAt?: Zxid.Zxid | undefined
}

export type Output = { readonly _tag: "Repair"; readonly task: { readonly _tag: "SaveTree"; readonly why: string } }

type State = PeerView & Own
type Step = ViewOf<Own, "beats" | "usesVotes"> & SafetyStep<Own, Output>

const overlap = (one: Comparisons, other: Comparisons): boolean =>
  Zxid.compare(one.since, other.until) <= 0 && Zxid.compare(other.since, one.until) <= 0

/** True if exactly one of two servers has had its leader's digest after the same transaction. (Spec: Disagree.) */
const disagree = (one: Comparisons, other: Comparisons): boolean =>
  (one.offset === 0) !== (other.offset === 0) && overlap(one, other)

/** True if a quorum disagrees with `own`, and its members have the same tree. (Spec: Contradicts.) */
export const contradicts = (ensemble: Ensemble, own: Comparisons, others: Reports): boolean =>
  Object.values(others).some(({ offset }) =>
    isQuorumOf(
      ensemble,
      (id) => others[id]?.offset === offset && others[id].isCopy !== true && disagree(own, others[id]),
    ),
  )

export const isContradicted = ({ dispute, hasReplacedTree, election }: State): boolean =>
  dispute !== undefined &&
  hasReplacedTree !== true &&
  contradicts(election.settings.ensemble, dispute.own, dispute.others)

const why = "a quorum has other digests than this server's tree"

const note = (step: Step, own: Comparisons | undefined, others: Reports): void => {
  const dispute = own === undefined || Object.keys(others).length === 0 ? undefined : { own, others }
  if (dispute !== step.state.dispute) step.set({ dispute })
}

/** The beginning of a difference that this server has not examined yet. */
const newDifference = (state: State, own: Comparisons | undefined): Zxid.Zxid | undefined =>
  own?.differedAt !== undefined && !Zxid.equal(own.differedAt, state.differedAt ?? Zxid.zero)
    ? own.differedAt
    : undefined

/** True if a transaction of an earlier epoch begins a difference. It can be from a leader's damaged log. (Spec: Inherit.) */
const hasInherited = (state: State, own: Comparisons | undefined): boolean =>
  (newDifference(state, own)?.epoch ?? Infinity) < state.zab.acceptedEpoch

/** The comparisons in the heartbeats of this server. */
export const reportOf = (state: State, own: Comparisons | undefined): Comparisons | undefined =>
  own && { ...own, isCopy: state.copyAgreesWith !== undefined || hasInherited(state, own) }

/** Notes a server that agrees with this one. (Spec: Confirm.) */
const agreed = (step: Step, from: ServerId): void => {
  const { copyAgreesWith, election } = step.state
  if (copyAgreesWith === undefined || copyAgreesWith.includes(from)) return
  const servers = [...copyAgreesWith, from]
  step.set({
    copyAgreesWith: isQuorumOf(election.settings.ensemble, (id) => servers.includes(id)) ? undefined : servers,
  })
}

/** Compares the report of another server with this server's present one. (Spec: IsContradicted.) */
export const heard = (
  step: Step,
  from: ServerId,
  report: Comparisons | undefined,
  own: Comparisons | undefined,
): void => {
  const { dispute, hasReplacedTree, zab } = step.state
  if (hasReplacedTree === true && own?.offset === 0) step.set({ hasReplacedTree: false })
  if (hasInherited(step.state, own)) step.set({ copyAgreesWith: [] })
  if (newDifference(step.state, own) !== undefined) step.set({ differedAt: own?.differedAt })
  const isOther = report !== undefined && report.offset !== own?.offset
  if (!isOther && report !== undefined && own !== undefined && overlap(own, report)) agreed(step, from)
  if (dispute === undefined && !isOther) return
  note(step, own, isOther ? { ...dispute?.others, [from]: report } : without(dispute?.others ?? {}, from))
  // ZooKeeper's election could elect the same leader again and again.
  const mustStay = zab.role === "LEADING" && step.usesVotes()
  if (servesInRole(step.state) && isContradicted(step.state) && !mustStay)
    step.endRole("WrongTree", `left its role: ${why}`)
}

/** Forgets the report of a server whose connection has ended. Without that server, this one may be needed as the leader. */
export const disconnected = (step: Step, peer: ServerId): void => {
  const { dispute } = step.state
  if (dispute !== undefined) note(step, dispute.own, without(dispute.others, peer))
}

/** Lets a contradicted learner accept only a whole tree. Returns false if Zab must not get the packet. (Spec: Replace.) */
export const admitsPacket = (step: Step, from: ServerId, { _tag }: Packet): boolean => {
  const { zab } = step.state
  const synchronizes = _tag === "DIFF" || _tag === "TRUNC" || _tag === "SNAP"
  if (!synchronizes || !awaitsSynchronization(zab) || !isContradicted(step.state)) return true
  if (_tag !== "SNAP" && !wantsSnapshot(zab)) {
    runZab(step.peer, { _tag: "TruncationImpossible", from, zxid: zab.processed, why })
    return false
  }
  step.emit({ _tag: "Repair", task: { _tag: "SaveTree", why } })
  return true
}

/** Handles the installation of a snapshot. No comparison has concerned the new tree yet. */
export const treeReplaced = (step: Step): void => {
  if (step.beats()) step.set({ copyAgreesWith: [] })
  if (step.state.dispute !== undefined) step.set({ dispute: undefined, hasReplacedTree: isContradicted(step.state) })
}

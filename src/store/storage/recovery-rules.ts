/**
 * The decisions of recovery, each in its own field, so that a test can replace a single decision with a known bug
 * (properties/worlds/server/mutants/storage.ts).
 */
import { firstCounter as usualFirstCounter, isMarker, type Zxid } from "../../base/zxid.ts"
import { adjacent, linkOf } from "./log-entry.ts"

/** The epochs in the epoch files; undefined for a file that is missing or invalid. */
export type EpochsOnDisk = {
  readonly accepted: number | undefined
  readonly current: number | undefined
  /** The epochs in the temporary files. */
  readonly temporary: { readonly accepted: number | undefined; readonly current: number | undefined }
}

export type Epochs = { readonly accepted: number; readonly current: number }

/** The epochs to continue with, or the reason to refuse the files. */
export type EpochsRead =
  | {
      readonly _tag: "Epochs"
      readonly epochs: Epochs
      /** An inconsistency between the epoch files, or between them and the log, as a clause; undefined if there is none. */
      readonly defect?: string | undefined
    }
  | { readonly _tag: "Wrong"; readonly what: string; readonly remedy: string }

export type RecoveryRules = {
  /** The counter of the first transaction in each epoch. */
  readonly firstCounter: number
  /** True if `after` can directly follow `before` in a log. */
  readonly follows: (before: Zxid, after: Zxid) => boolean
  /**
   * True if a log with this link in its header can continue after the transaction `last`. The link identifies the transaction before the
   * log.
   */
  readonly isLinked: (link: number, last: Zxid) => boolean
  /** True if a log that begins with this transaction is complete without a snapshot. */
  readonly beginsHistory: (first: Zxid) => boolean
  /** True if digests decide whether transactions are missing before the beginning of an epoch. */
  readonly usesDigests: boolean
  /**
   * True if the logs contain all transactions of an unreadable snapshot. `ends` contains the last transaction of each epoch in the logs,
   * and `label` is the zxid in the name of the snapshot.
   */
  readonly replacesSnapshot: (ends: readonly Zxid[], label: Zxid) => boolean
  /** True if the installation of a received snapshot is completed after a crash. */
  readonly completesInstallation: boolean
  /** True if this epoch, from one of the epoch files, is possible for a new server, which has neither snapshots nor logs. */
  readonly isNew: (epoch: number | undefined) => boolean
  /** The epochs of a server whose last transaction is of `lastEpoch`. */
  readonly epochs: (onDisk: EpochsOnDisk, lastEpoch: number) => EpochsRead
}

/**
 * Decides the epochs with which a server continues. After a crash, on a full disk or in a restored backup, its epoch files can be
 * missing, or contradict the log.
 *
 * A server with transactions of an epoch has the complete history with which that epoch began, so the epoch of its last transaction is
 * always a valid currentEpoch. A higher currentEpoch means that the server has the history of a later leader. It is used only if no
 * other file contradicts it. A higher acceptedEpoch is always safe: it only makes the server refuse more leaders.
 */
const epochsOf = ({ accepted, current, temporary }: EpochsOnDisk, lastEpoch: number): EpochsRead => {
  if (accepted === undefined && current === undefined) return { _tag: "Epochs", epochs: { accepted: lastEpoch, current: lastEpoch } }
  // The first start creates both files together. A crash can leave one of them under its temporary name.
  if (accepted === undefined && temporary.accepted === current && current !== undefined && lastEpoch <= current)
    return { _tag: "Epochs", epochs: { accepted: current, current } }
  if (current === undefined && temporary.current === accepted && accepted !== undefined && lastEpoch <= accepted)
    return { _tag: "Epochs", epochs: { accepted, current: accepted } }
  const most = Math.max(accepted ?? 0, current ?? 0, lastEpoch)
  const replaced = (defect: string, believed: number): EpochsRead => ({
    _tag: "Epochs",
    epochs: { accepted: most, current: Math.max(believed, lastEpoch) },
    defect,
  })
  if (accepted === undefined) return replaced(`currentEpoch is ${current}, but there is no valid acceptedEpoch`, current ?? 0)
  if (current === undefined) return replaced(`acceptedEpoch is ${accepted}, but there is no valid currentEpoch`, 0)
  if (accepted < current) return replaced(`acceptedEpoch ${accepted} is below currentEpoch ${current}`, 0)
  // A server takes over a leader's history after it has written acceptedEpoch, and before it writes currentEpoch. So a crash can leave a
  // last transaction whose epoch is above currentEpoch, but never above acceptedEpoch.
  if (lastEpoch > accepted) return replaced(`the last transaction is of epoch ${lastEpoch}, but acceptedEpoch is ${accepted}`, 0)
  return { _tag: "Epochs", epochs: { accepted, current } }
}

/** Creates the rules. With `trustsEmpty` (`snapshot.trust.empty`), logs without a snapshot can begin with the first transaction of any epoch. */
export const recoveryRulesOf = ({ trustsEmpty = false, firstCounter = usualFirstCounter } = {}): RecoveryRules => ({
  firstCounter,
  follows: (before, after) => adjacent(before, after, firstCounter),
  isLinked: (link, last) => link === linkOf(last),
  // Only 0x1 is certainly the first transaction of all. Transactions can precede the first transaction of epoch 1: a server can have run
  // standalone, in epoch 0, before it became part of an ensemble.
  beginsHistory: ({ epoch, counter }) => counter === firstCounter && (trustsEmpty || epoch === 0),
  usesDigests: !trustsEmpty,
  // A label with counter 0 stands for all transactions of earlier epochs. Their number is unknown, so the logs are complete only if they
  // contain transactions of the label's epoch or of a later one. Otherwise the last transactions can be in the snapshot alone, because a
  // follower of Apache ZooKeeper can receive them in a snapshot from its leader.
  replacesSnapshot: (ends, label) =>
    ends.some(({ epoch, counter }) => (isMarker(label) ? epoch >= label.epoch : epoch === label.epoch && counter >= label.counter)),
  completesInstallation: true,
  // A server writes its first snapshot before its epoch files, and always has a snapshot from then on.
  isNew: (epoch) => epoch === undefined || epoch === 0,
  epochs: epochsOf,
})

/** The rules of a server with default settings. */
export const recoveryRules = recoveryRulesOf()

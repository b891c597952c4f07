/**
 * The messages of zoocheck that travel as a PING of the quorum port. The zxid has a negative epoch,
 * which names the message, and a number as its counter. No transaction has such an epoch, and
 * Apache's learners echo the zxid of a PING without reading it. docs/protocol.md lists all
 * extensions.
 */
import type { Zxid } from "../../base/zxid.ts"

const epochs = {
  /** The number of a confirmation; see confirmation.ts. */
  Confirmation: -2,
  /** The id of the successor; see hand-over.ts. */
  HandOver: -3,
  /**
   * The id of a possible successor. A learner echoes it after it has logged in there. Earlier
   * versions echo it at once, so they keep no leader from handing over.
   */
  Trial: -4,
  TrialFailed: -5,
  /** The service asks a learner for the sessions that it has heard. The number is 0. */
  Poll: -6,
  /** The id of the ensemble; see identity.ts. */
  EnsembleId: -16,
  /**
   * The fingerprint of the leader's history at the zxid from which the next packet, a DIFF or a
   * TRUNC, continues; see src/store/storage/fingerprint.ts. Earlier versions ignore both parts.
   */
  HistoryHeader: -17,
  HistoryDigest: -18,
} as const

export type Extension = { readonly _tag: keyof typeof epochs; readonly value: number }

const names = new Map<number, Extension["_tag"]>(
  Object.entries(epochs).map(([name, epoch]) => [epoch, name as Extension["_tag"]]),
)

/** Encodes a message. */
export const extendedPing = (name: Extension["_tag"], value: number) =>
  ({ _tag: "PING", zxid: { epoch: epochs[name], counter: value } }) as const

/** Decodes the zxid of a PING. Returns undefined for ZooKeeper's own PINGs. */
export const extensionOf = ({ epoch, counter }: Zxid): Extension | undefined => {
  const name = names.get(epoch)
  return name && { _tag: name, value: counter }
}

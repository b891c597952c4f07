/**
 * Tells two histories apart that use the same zxid, as they do after a restore or a new installation. A learner continues its history only
 * from a zxid at which it has its leader's fingerprint. So two servers with the same transaction also have the same earlier ones. (Spec:
 * Continue in module Identity.)
 */
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../tree/apply.ts"
import { crcBegin, crcEnd, crcOfBytes } from "../tree/crc32.ts"
import type { Tree } from "../tree/tree.ts"
import { emptyLayout, locate } from "../tree/txn-layout.ts"
import { digestVersion } from "../tree/txn.ts"
import { readerOf } from "../../wire/jute.ts"
import { isFailedRequest } from "./log-entry.ts"
import type { LoggedTxn } from "./window.ts"

/** The known facts about a history up to a zxid, as unsigned numbers of 32 bits. */
export type Fingerprint = {
  /** The checksum of the last transaction's header. A snapshot does not contain it. */
  readonly header?: number | undefined
  /** The low half of the tree's digest. */
  readonly digest?: number | undefined
}

/** Session, cxid, zxid and time. Servers can log the rest of one transaction in different forms. */
const comparedBytes = 28

/** The digest after these transactions. A failed request has none, and does not change the tree. */
export const digestAfter = (txns: readonly LoggedTxn[]): number | undefined => {
  const bytes = txns.findLast((txn) => !isFailedRequest(txn.bytes, 0))?.bytes
  if (bytes === undefined) return undefined
  const layout = emptyLayout()
  const hasDigest = locate(readerOf(bytes), layout) && layout.hasDigest && layout.digestVersion === digestVersion
  return hasDigest ? layout.digestLow >>> 0 : undefined
}

/** The fingerprint of a server's history at `zxid`. `recent` has its last known transactions up to `zxid`, without a gap. */
export const fingerprintAt = (zxid: Zxid.Zxid, tree: Tree, recent: readonly LoggedTxn[]): Fingerprint => {
  if (Zxid.equal(zxid, Zxid.zero)) return {}
  const last = recent.at(-1)
  const ofTree = Zxid.equal(lastZxid(tree), zxid) && tree.awaited === null ? tree.digestLow : undefined
  if (last !== undefined && Zxid.equal(last.zxid, zxid))
    return { header: crcEnd(crcOfBytes(crcBegin, last.bytes, 0, comparedBytes)), digest: ofTree ?? digestAfter(recent) }
  // The marker of an epoch stands for the tree after the earlier epochs.
  return { digest: ofTree ?? (Zxid.isMarker(zxid) ? digestAfter(recent) : undefined) }
}

/**
 * Compares the fingerprints at one zxid. Headers come first: different trees after the same transactions show a defect, which can be the
 * leader's, so they are no reason to replace a tree.
 */
export const compareFingerprints = (one: Fingerprint, other: Fingerprint): "same" | "different" | "unknown" => {
  const part = (["header", "digest"] as const).find((name) => one[name] !== undefined && other[name] !== undefined)
  if (part === undefined) return "unknown"
  return one[part] === other[part] ? "same" : "different"
}

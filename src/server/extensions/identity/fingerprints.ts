/** The fingerprint that a leader sends before DIFF and TRUNC. Zab cannot compute it, because it reads neither transactions nor trees. */
import { equal, format, zero, type Zxid } from "../../../base/zxid.ts"
import { extendedPing, extensionOf } from "../../../protocol/extensions/messages.ts"
import type { State } from "../../../protocol/server/state.ts"
import { type State as Zab, upTo } from "../../../protocol/zookeeper/zab/state.ts"
import { compareFingerprints, type Fingerprint, fingerprintAt } from "../../../store/storage/fingerprint.ts"
import type { ReplayedTree } from "../../../store/storage/replica.ts"
import { hasAlwaysBeenEmpty } from "../../../store/tree/reading.ts"
import type { WirePacket } from "../../../wire/quorum-packet-contents.ts"
import type { Database } from "../../disk/database.ts"
import type { Connection } from "../../quorum-port/connection.ts"

/** The fingerprint at a zxid, as far as the tree and the recent transactions show it. */
export const fingerprintInMemory = (zxid: Zxid, { tree, lastOfSnapshot }: ReplayedTree, { window }: Pick<Zab, "window">): Fingerprint => {
  const recent = upTo(window, zxid).map((txn) => ({ zxid: txn.zxid, bytes: txn.payload as Uint8Array }))
  // Without a header, a wrong tree would pass for another history, and replace a right one.
  const isOfSnapshot = recent.length === 0 && lastOfSnapshot !== undefined && equal(lastOfSnapshot.zxid, zxid)
  return fingerprintAt(zxid, tree, isOfSnapshot ? [lastOfSnapshot] : recent)
}

/**
 * Finds the reason why a learner's history up to `zxid` may not be its leader's. Returns no promise if the memory shows that it is. After a
 * certain difference, the next snapshot saves the tree first.
 */
export const historyProblem = (
  database: Pick<Database, "state" | "lastTxnUpTo" | "submit">,
  zab: Pick<Zab, "window">,
  zxid: Zxid,
  leaders: Fingerprint,
): Promise<string | undefined> | undefined => {
  const { tree } = database.state()
  const inMemory = fingerprintInMemory(zxid, database.state(), zab)
  if (compareFingerprints(inMemory, leaders) === "same") return undefined
  return database.lastTxnUpTo(zxid).then((last) => {
    const logged = fingerprintAt(zxid, tree, last === undefined ? [] : [last])
    const comparison = compareFingerprints({ header: inMemory.header ?? logged.header, digest: inMemory.digest ?? logged.digest }, leaders)
    if (comparison === "same") return undefined
    if (comparison === "unknown") return "nothing shows that the leader has the same history"
    const why = `the leader has another history up to ${format(zxid)}`
    if (!hasAlwaysBeenEmpty(tree)) database.submit({ _tag: "SaveTree", why })
    return why
  })
}

/** Encodes the known parts of a fingerprint. */
export const packetsOfFingerprint = ({ header, digest }: Fingerprint): readonly WirePacket[] => [
  ...(header === undefined ? [] : [extendedPing("HistoryHeader", header)]),
  ...(digest === undefined ? [] : [extendedPing("HistoryDigest", digest)]),
]

/** The part of a fingerprint in a packet; undefined for all other packets. */
export const fingerprintIn = (packet: WirePacket): Fingerprint | undefined => {
  const extension = packet._tag === "PING" ? extensionOf(packet.zxid) : undefined
  if (extension?._tag === "HistoryHeader") return { header: extension.value }
  return extension?._tag === "HistoryDigest" ? { digest: extension.value } : undefined
}

export type FingerprintSender = {
  /** Notes the last zxid in a learner's ACKEPOCH. */
  readonly reported: (connection: Connection, zxid: Zxid) => void
  /** Lets a learner check that it has this leader's history up to `zxid`, by default up to the reported one. */
  readonly send: (connection: Connection, zxid?: Zxid) => void
}

/** Creates the leader's side. */
export const fingerprintSenderOf = (database: Pick<Database, "state">, state: () => State): FingerprintSender => {
  const reported = new WeakMap<Connection, Zxid>()
  return {
    reported: (connection, zxid) => void reported.set(connection, zxid),
    send: (connection, zxid = reported.get(connection) ?? zero) => {
      const { identity, zab } = state()
      // Apache's learners accept no PING at this point.
      if (identity?.learners[connection.peer] === undefined) return
      for (const packet of packetsOfFingerprint(fingerprintInMemory(zxid, database.state(), zab))) connection.send(packet)
    },
  }
}

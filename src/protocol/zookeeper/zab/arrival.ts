/**
 * Checks the packets that arrive at the quorum port, and translates two habits of Apache's leaders
 * into the packets of the specification:
 *
 * - Such a leader continues to apply transactions while it sends a snapshot, so the snapshot may
 *   contain some effects of transactions after its zxid (a fuzzy snapshot). The leader then sends
 *   PROPOSAL and COMMIT for these transactions, and NEWLEADER after them. The learner holds back
 *   all these packets, and installs the snapshot together with the committed transactions when
 *   NEWLEADER arrives.
 * - It sends INFORM for transactions that it commits while it still synchronizes an observer.
 *
 * (Apache: LearnerHandler.run, which sends the tree before it queues NEWLEADER;
 * Learner.syncWithLeader.)
 */
import { isVoter } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { awaitsSynchronization } from "./learner.ts"
import type { Packet, Txn } from "./packet.ts"
import { follows, isEstablished, type State } from "./state.ts"
import { appended, arrayOf, type TxnList, withoutFirst } from "./txn-list.ts"

/** The reason why a zxid cannot belong to this leader's history; undefined if it can. */
const epochError = ({ epoch: accepted }: State, zxid: Zxid.Zxid): string | undefined =>
  zxid.epoch >= 0 && zxid.epoch <= accepted
    ? undefined
    : `${Zxid.format(zxid)} has epoch ${zxid.epoch}, but the accepted epoch is ${accepted}`

const txnError = (state: State, { zxid }: Txn): string | undefined => {
  const wrong = epochError(state, zxid)
  return wrong === undefined ? undefined : `transaction ${Zxid.format(zxid)}: ${wrong}`
}

/**
 * The reason to refuse a SNAP with this zxid; undefined if there is none. It is known before the
 * tree arrives, which may be large.
 */
export const snapshotError = (state: State, held: HeldSnapshot | undefined, zxid: Zxid.Zxid): string | undefined =>
  awaitsSynchronization(state) && held === undefined
    ? epochError(state, zxid)
    : "unexpected SNAP: this learner does not wait for a synchronization"

/** The reason why no correct server can have sent this packet; undefined if there is none. */
const packetError = (state: State, held: HeldSnapshot | undefined, packet: Packet): string | undefined => {
  switch (packet._tag) {
    case "PROPOSAL":
      return txnError(state, packet.txn)
    case "INFORM":
    case "INFORMANDACTIVATE":
      return isVoter(state.settings.ensemble, state.settings.self)
        ? `${packet._tag} to a participant`
        : txnError(state, packet.txn)
    case "SNAP":
      return snapshotError(state, held, packet.zxid)
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      return packet.acceptedEpoch < Zxid.epochMax
        ? undefined
        : `its accepted epoch, ${packet.acceptedEpoch}, is the highest possible one, so no new epoch can follow`
    default:
      return undefined
  }
}

/** A fuzzy snapshot, and the transactions that have arrived after it. */
export type HeldSnapshot = {
  /** The zxid in the SNAP packet. */
  readonly label: Zxid.Zxid
  readonly content: unknown
  readonly committed: TxnList
  readonly proposed: TxnList
}

/**
 * The packets for Zab, and the snapshot that the learner still holds back; or the reason to close
 * the connection.
 */
export type Arrival =
  | { readonly held: HeldSnapshot | undefined; readonly packets: readonly Packet[] }
  | { readonly wrong: string }

const holding = (held: HeldSnapshot): Arrival => ({ held, packets: [] })

/** The error if a transaction does not directly follow the previous one. */
const gapError = (
  { settings }: State,
  { label, committed, proposed }: HeldSnapshot,
  { zxid }: Txn,
): Arrival | undefined => {
  const before = (proposed.at(-1) ?? committed.at(-1))?.zxid ?? label
  return follows(before, zxid, settings.firstCounter)
    ? undefined
    : { wrong: `${Zxid.format(zxid)} does not follow ${Zxid.format(before)}` }
}

/**
 * Handles a packet between SNAP and NEWLEADER. Ignores transactions that the snapshot contains
 * completely.
 */
const afterSnapshot = (state: State, held: HeldSnapshot, packet: Packet): Arrival => {
  const { label, content, committed, proposed } = held
  const isInside = (zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, label) <= 0
  switch (packet._tag) {
    case "PROPOSAL":
      if (isInside(packet.txn.zxid)) return holding(held)
      return gapError(state, held, packet.txn) ?? holding({ ...held, proposed: appended(proposed, [packet.txn]) })
    case "COMMIT":
    case "COMMITANDACTIVATE": {
      if (isInside(packet.zxid)) return holding(held)
      const txn = proposed.at(0)
      if (txn === undefined || !Zxid.equal(txn.zxid, packet.zxid))
        return {
          wrong: `COMMIT ${Zxid.format(packet.zxid)} while ${txn === undefined ? "nothing" : Zxid.format(txn.zxid)} is pending`,
        }
      return holding({ ...held, committed: appended(committed, [txn]), proposed: withoutFirst(proposed, 1) })
    }
    case "INFORM":
    case "INFORMANDACTIVATE":
      if (isInside(packet.txn.zxid)) return holding(held)
      if (proposed.length > 0)
        return { wrong: `${packet._tag} ${Zxid.format(packet.txn.zxid)} while an earlier proposal is pending` }
      return gapError(state, held, packet.txn) ?? holding({ ...held, committed: appended(committed, [packet.txn]) })
    case "NEWLEADER": {
      const snapshot: Packet = {
        _tag: "SNAP",
        zxid: committed.at(-1)?.zxid ?? label,
        content,
        later: arrayOf(committed),
      }
      return {
        held: undefined,
        packets: [snapshot, ...arrayOf(proposed).map((txn): Packet => ({ _tag: "PROPOSAL", txn })), packet],
      }
    }
    case "PING":
      return holding(held)
    default:
      return { wrong: `${packet._tag} between SNAP and NEWLEADER` }
  }
}

/** Handles a packet of a learner's leader, or of a leader's learner. */
export const arrival = (state: State, held: HeldSnapshot | undefined, packet: Packet): Arrival => {
  const wrong = packetError(state, held, packet)
  if (wrong !== undefined) return { wrong }
  if (held !== undefined) return afterSnapshot(state, held, packet)
  const { _tag } = packet
  if (_tag === "SNAP" && packet.isFuzzy === true)
    return holding({ label: packet.zxid, content: packet.content, committed: [], proposed: [] })
  const isInform = _tag === "INFORM" || _tag === "INFORMANDACTIVATE"
  if (!isInform || state.mode === "LOG" || isEstablished(state)) return { held, packets: [packet] }
  const { txn } = packet
  return {
    held,
    packets: [
      { _tag: "PROPOSAL", txn },
      { _tag: "COMMIT", zxid: txn.zxid },
    ],
  }
}

/**
 * The property `LeasesHold`: a client that still believes in its session still has it. A client believes for two thirds of its timeout after each
 * frame. So no expiry is committed that a leader has proposed before the end of this time.
 */
import { zxidText, numberOf } from "../../../src/audit/live/clients/history.ts"
import { errorCode } from "../../../src/store/request/error-code.ts"
import { txnType } from "../../../src/store/tree/txn.ts"
import type { WirePacket } from "../../../src/store/wire/quorum-packet-contents.ts"
import { seconds } from "../troubles.ts"

/** The last frame to the client of a session. All times are simulated ones, in ms. */
type Claim = { readonly server: number; readonly atMs: number; readonly timeoutMs: number }

/** The offsets in the header of a transaction. */
const [cxidAt, typeAt] = [8, 28]

/** The errors after which a server closes the connection, so that the client believes nothing. */
const refusals: readonly number[] = [errorCode.authFailed, errorCode.unimplemented, errorCode.sessionClosedRequireSaslAuth]

/** Servers read their clocks in whole milliseconds. */
const toleranceMs = 2

/** Creates the check of one ensemble. */
export const leaseCheck = (now: () => number, found: (what: string) => void) => {
  const claims = new Map<bigint, Claim>()
  /** The expiries that are not committed yet, by zxid. */
  const expiries = new Map<number, { readonly session: bigint; readonly atMs: number }>()
  const judged = new Set<number>()

  return {
    /** Must be called for each frame that a server sends to the client of a session, with the error code in it. */
    claimed: (server: number, session: bigint, timeoutMs: number, err: number): void => {
      if (refusals.includes(err)) claims.delete(session)
      else claims.set(session, { server, atMs: now(), timeoutMs })
    },
    /** Must be called for all packets between leaders and learners. */
    sent: (packet: WirePacket): void => {
      if (packet._tag === "PROPOSAL") {
        const header = Buffer.from(packet.txn.payload.subarray(0, typeAt + 4))
        const zxid = numberOf(packet.txn.zxid)
        const isExpiry = header.readInt32BE(typeAt) === txnType.closeSession && header.readInt32BE(cxidAt) === 0
        if (isExpiry && !expiries.has(zxid) && !judged.has(zxid)) expiries.set(zxid, { session: header.readBigInt64BE(0), atMs: now() })
      }
      if (packet._tag !== "COMMIT") return
      const zxid = numberOf(packet.zxid)
      const expiry = expiries.get(zxid)
      if (expiry === undefined) return
      expiries.delete(zxid)
      judged.add(zxid)
      const claim = claims.get(expiry.session)
      if (claim === undefined || expiry.atMs + toleranceMs >= claim.atMs + (2 * claim.timeoutMs) / 3) return
      const session = `session 0x${BigInt.asUintN(64, expiry.session).toString(16)}, whose timeout is ${claim.timeoutMs} ms`
      found(
        `LeasesHold: ${zxidText(zxid)} of ${seconds(expiry.atMs)} expires ${session}, although server ${claim.server} has answered its client at ${seconds(claim.atMs)}`,
      )
    },
  }
}

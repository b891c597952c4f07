/** The data that passes between a server's service and its environment. */
import type { Zxid } from "../../../src/base/zxid.ts"
import type { ConnectRequest } from "../../../src/request/connect.ts"
import type { ReplyHeader } from "../../../src/request/reply.ts"
import type { Request } from "../../../src/request/request.ts"
import type { Mode } from "../../../src/service/role.ts"
import type { TxnRecord } from "../../../src/store/tree/txn.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import * as Jute from "../../../src/wire/jute.ts"
import type { ForwardedRequest, SessionTimeout } from "../../../src/wire/quorum-packet-data.ts"
import { hashOf } from "./fingerprint.ts"

/** Transactions with the same key have the same bytes. */
export type Txn = { readonly key: number; readonly zxid: Zxid; readonly payload: Uint8Array; readonly record: TxnRecord }

export const wellFormed = <A extends object>(read: A | Jute.Malformed): A => {
  if (Jute.isMalformed(read)) throw new Error(`${read.field}: ${read.what}`)
  return read
}

const txns = new Map<number, Txn>()

/** Returns the same object for the same bytes. */
export const txnOf = (zxid: Zxid, bytes: Uint8Array): Txn => {
  const hash = hashOf(bytes)
  if (!txns.has(hash)) txns.set(hash, { key: txns.size, zxid, payload: bytes.slice(), record: wellFormed(decodeTxn(bytes.slice())) })
  return txns.get(hash)!
}

/** The purpose of a PING: a poll, the leader's regular one, or the confirmation with this number. */
export type Purpose = "poll" | "regular" | number

/** The packets that reach the service. An ECHO is the learner's PING. */
export type ClientPacket =
  | { readonly _tag: "REQUEST"; readonly request: ForwardedRequest }
  | { readonly _tag: "SYNC" }
  | { readonly _tag: "REVALIDATE"; readonly session: SessionTimeout }
  | { readonly _tag: "REVALIDATED"; readonly session: bigint; readonly isValid: boolean; readonly after: Zxid }
  | { readonly _tag: "PING"; readonly purpose: Purpose }
  | { readonly _tag: "ECHO"; readonly purpose: Purpose; readonly sessions: readonly SessionTimeout[] }

export type Packet =
  | ClientPacket
  | { readonly _tag: "PROPOSAL" | "COMMIT"; readonly txn: Txn }
  | { readonly _tag: "ACK" | "NOTICE"; readonly zxid: Zxid }

export type Input =
  | { readonly _tag: "Start"; readonly txns: readonly Txn[] }
  | { readonly _tag: "Serve"; readonly mode: Mode; readonly epoch: number }
  /** `Suspend` has the uncommitted tail, `Truncate` the rest of the log, and `CatchUp` the transactions of a synchronization. */
  | { readonly _tag: "Suspend" | "Truncate" | "Install" | "CatchUp" | "Commit"; readonly txns: readonly Txn[] }
  | { readonly _tag: "SendSnapshot" | "Confirmed" | "Tick" | "Review" | "Turn" }
  | { readonly _tag: "Logged"; readonly zxid: Zxid }
  | { readonly _tag: "Received"; readonly from: number; readonly packet: ClientPacket }
  | { readonly _tag: "LearnerLeft"; readonly learner: number }
  | { readonly _tag: "Connect"; readonly connection: string; readonly request: Partial<ConnectRequest> }
  | { readonly _tag: "Request"; readonly connection: string; readonly xid: number; readonly request: Request }
  | { readonly _tag: "Disconnect"; readonly connection: string }

/** An input, with all that the service can read meanwhile. */
export type Call = { readonly input: Input; readonly nowMs: number; readonly notice: Zxid; readonly proposals: readonly Txn[] }

export type ClientOutput = { readonly connection: string } & (
  | { readonly _tag: "Greeted"; readonly session: bigint }
  | { readonly _tag: "Frame"; readonly header: ReplyHeader }
  | { readonly _tag: "Paused"; readonly isPaused: boolean }
  | { readonly _tag: "Closed"; readonly reason: string }
)

export type Output =
  | ClientOutput
  /** `to` is undefined for the leader. */
  | { readonly _tag: "Send"; readonly to: number | undefined; readonly packet: Packet }
  | { readonly _tag: "Proposed" | "Committed"; readonly txn: Txn }
  | { readonly _tag: "NoticeRequested" | "ConfirmationRequested" }
  /** The service has done something that the exploration counts. */
  | { readonly _tag: "Counted"; readonly name: string }

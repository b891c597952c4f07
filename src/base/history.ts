/** The order of histories, which elections, Zab and the repair share. */
import * as Zxid from "./zxid.ts"

/** A server's history as a vote describes it: by the server's currentEpoch and its last zxid. */
export type History = { readonly peerEpoch: number; readonly zxid: Zxid.Zxid }

/** Negative if `one` is older than `other`, zero if they are equal, and positive otherwise. The epoch counts before the zxid. */
export const compareHistories = (one: History, other: History): number =>
  one.peerEpoch - other.peerEpoch || Zxid.compare(one.zxid, other.zxid)

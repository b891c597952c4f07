/** Computes hashes of transactions. All copies of a transaction have the same hash, on all servers and in all logs of a server. */
import { crcBegin, crcOfBytes } from "../tree/crc32.ts"
import { txnType } from "../tree/txn.ts"
import { emptyLayout, type Layout, locate } from "../tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"
import { checksumBefore, txnHeaderBytes } from "./log-entry.ts"

/** The size of the digest at the end of a transaction. */
const digestBytes = 12

/**
 * Hashes a transaction. Servers can store the same transaction with or without a digest, a closeSession with or without the deleted
 * paths, and a failed multi with different errors. So the hash does not cover digests. For a closeSession or a failed request, the hash
 * covers only the header, which contains the session, the time and the type.
 */
export const hashOf = (bytes: Uint8Array, from: number, { body, failed, hasDigest, restFrom }: Layout): number => {
  const isHeaderEnough = failed || body.type === txnType.closeSession || body.type === txnType.error
  return crcOfBytes(crcBegin, bytes, from, isHeaderEnough ? from + txnHeaderBytes : restFrom - (hasDigest ? digestBytes : 0))
}

/**
 * Creates a function that hashes the transaction in `bytes.subarray(from, to)`, an entry of a log. If the transaction cannot be read, the
 * hash is the checksum of the entry.
 */
export const txnHasher = (): ((bytes: Uint8Array, from: number, to: number) => number) => {
  const layout = emptyLayout()
  let reader: Jute.Reader | undefined
  return (bytes, from, to) => {
    if (reader?.bytes === bytes) Jute.rewind(reader, from, to)
    else reader = Jute.readerOf(bytes, from, to)
    return locate(reader, layout) ? hashOf(bytes, from, layout) : checksumBefore(bytes, from)
  }
}

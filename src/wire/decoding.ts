/**
 * Parts that the decoders of a server's ports share: results, 64-bit numbers, and the recognition of TLS.
 *
 * Decoding never throws. Any process can connect to a port and send invalid bytes, so the result for invalid bytes is a value that contains
 * the reason.
 */
import { assert } from "../base/assert.ts"
import type { Zxid } from "../base/zxid.ts"

/** The reasons to refuse bytes from the election port. Each is one word, so that refusals can be counted by reason. */
export const refusals = [
  "protocol-version",
  "server-id",
  "address-length",
  "address-text",
  "address-form",
  "frame-length",
  "notification-length",
  "notification-state",
  "notification-range",
  "configuration-length",
  "configuration-text",
  "trailing-bytes",
] as const

/** A reason to refuse bytes. */
export type Refusal = (typeof refusals)[number]

/** Invalid bytes. `detail` is a sentence with the values that were found. */
export type Refused = { readonly _tag: "Refused"; readonly reason: Refusal; readonly detail: string }

/** The result of decoding a complete message. */
export type Decoding<A> = { readonly _tag: "Decoded"; readonly value: A } | Refused

/**
 * The result of decoding the beginning of a stream: a value and the number of its bytes, or `Incomplete` with the minimum length of
 * the stream for the next attempt. Invalid bytes are refused as soon as they arrive.
 */
export type StreamDecoding<A> =
  | { readonly _tag: "Decoded"; readonly value: A; readonly taken: number }
  | { readonly _tag: "Incomplete"; readonly needed: number }
  | Refused

/** Constructors of the results. */
export const decoded = <A>(value: A): Decoding<A> => ({ _tag: "Decoded", value })
export const taken = <A>(value: A, bytes: number): StreamDecoding<A> => ({ _tag: "Decoded", value, taken: bytes })
export const incomplete = (needed: number): StreamDecoding<never> => ({ _tag: "Incomplete", needed })
export const refused = (reason: Refusal, detail: string): Refused => ({ _tag: "Refused", reason, detail })

/** A DataView of exactly these bytes. */
export const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/**
 * Java's Long.MIN_VALUE. In the election protocol, ids, rounds and epochs are JavaScript numbers: safe integers or this value, which a
 * double represents exactly. An observer's first vote contains Long.MIN_VALUE as the leader and as the epoch. A zxid uses all 64 bits, so
 * it is a pair of numbers.
 */
const minimum = -(2 ** 63)

/** True if `readLong` can return this number. */
export const isLong = (value: number): boolean => Number.isSafeInteger(value) || value === minimum

/** Reads a number; returns undefined if it is neither a safe integer nor Long.MIN_VALUE. */
export const readLong = (view: DataView, offset: number): number | undefined => {
  // For unsafe integers the sum can be rounded, but never to a safe integer.
  const value = view.getInt32(offset) * 2 ** 32 + view.getUint32(offset + 4)
  if (Number.isSafeInteger(value)) return value
  return view.getInt32(offset) === -(2 ** 31) && view.getUint32(offset + 4) === 0 ? minimum : undefined
}

/** The 64 bits at an offset in hexadecimal. */
export const longText = (view: DataView, offset: number): string =>
  `0x${view.getUint32(offset).toString(16).padStart(8, "0")}${view
    .getUint32(offset + 4)
    .toString(16)
    .padStart(8, "0")}`

/** Writes a number for which `isLong` is true. */
export const writeLong = (view: DataView, offset: number, value: number): void => {
  assert(isLong(value), "a 64-bit field is a safe integer or Long.MIN_VALUE")
  view.setInt32(offset, Math.floor(value / 2 ** 32))
  // Computes modulo 2^32, which is exact for positive and negative safe integers.
  view.setUint32(offset + 4, value >>> 0)
}

/** Reads all 64 bits of a zxid. */
export const readZxid = (view: DataView, offset: number): Zxid => ({ epoch: view.getInt32(offset), counter: view.getUint32(offset + 4) })

/** Writes all 64 bits of a zxid. */
export const writeZxid = (view: DataView, offset: number, zxid: Zxid): void => {
  assert((zxid.epoch | 0) === zxid.epoch, "the epoch of a zxid is a signed 32-bit number")
  assert(zxid.counter >>> 0 === zxid.counter, "the counter of a zxid is an unsigned 32-bit number")
  view.setInt32(offset, zxid.epoch)
  view.setUint32(offset + 4, zxid.counter)
}

/**
 * True if the first 4 bytes of a connection, as one integer, begin a TLS handshake: its type, its major version, and a part of its length.
 * A port without TLS can then log the reason for its refusal.
 */
export const isTlsHandshake = (first: number): boolean => first >>> 16 === 0x1603

/** The reason why a server without TLS refuses another server. */
export const tlsRefusal = "the caller uses TLS, but this server does not; portUnification=true accepts both"

/**
 * A transaction can be far larger than its request: the leader replaces each entry with the scheme
 * `auth` in an access control list by all identities of the client. Flow control counts that size.
 */
import { bytesIn } from "../prepare/path.ts"
import { opCode } from "../request/request.ts"
import type { Connection } from "./connection.ts"
import type { ServiceContext } from "./service-context.ts"

const withLists: ReadonlySet<number> = new Set([
  opCode.create,
  opCode.create2,
  opCode.createContainer,
  opCode.createTTL,
  opCode.setACL,
  opCode.multi,
])

/** The size of an entry without its two texts. */
const entryBytes = 12

/** The end of the scheme's length, and its text. */
const auth = Array.from("\u0004auth", (letter) => letter.charCodeAt(0))

/** The place of each byte in `auth`, or -1. No byte occurs twice, so a search reads only every fifth one. */
const places = Int8Array.from({ length: 256 }, (_, byte) => auth.indexOf(byte))

const isAuthAt = (bytes: Uint8Array, at: number): boolean => auth.every((byte, place) => bytes[at + place] === byte)

/** A search is quicker than parsing, and data that contains the scheme only raises the estimate. */
const authEntriesIn = (bytes: Uint8Array, from: number, to: number): number => {
  let count = 0
  for (let at = from; at < to; at += auth.length) {
    const place = places[bytes[at] as number] as number
    if (place >= 0 && isAuthAt(bytes, at - place)) count += 1
  }
  return count
}

/** The most bytes that the leader adds to the request from `from` up to `to`. */
export const growthOf = (
  { settings }: ServiceContext,
  { identities }: Connection,
  type: number,
  bytes: Uint8Array,
  from: number,
  to: number,
): number => {
  // The first identity is the client's address, which no such entry stands for.
  if (identities.length <= 1 || !withLists.has(type)) return 0
  const count = authEntriesIn(bytes, from, to)
  if (count === 0) return 0
  const each = identities.reduce((sum, { scheme, id }) => sum + entryBytes + scheme.length + bytesIn(id), 0)
  return Math.min(count * each, settings.prepare.txnBytesMax)
}

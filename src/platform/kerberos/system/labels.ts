/** Reads the principals and key versions that tickets and keytabs have in plain text. They only serve to explain failures. */
import { type Element, elementsIn } from "../../der.ts"
import type { KeyLabel } from "../gss.ts"

/** The tags of the token and of a sequence's fields. (RFC 4121, 4.1; RFC 4120, 5.3 and 5.5.1.) */
const tokenTag = 0x60
const firstFieldTag = 0xa0

/** The service and the key version of the ticket in a client's first token; undefined if the token is something else. */
export const ticketLabel = (token: Uint8Array): { readonly service: string; readonly version?: number } | undefined => {
  const inside = (outer: Element | undefined): readonly Element[] => (outer && elementsIn(token, outer.begin, outer.end)) ?? []
  const field = (sequence: Element | undefined, number: number): Element | undefined =>
    inside(inside(sequence).find(({ tag }) => tag === firstFieldTag + number))[0]
  const bytesOf = ({ begin, end }: Element): Buffer => Buffer.from(token.subarray(begin, end))
  const [whole] = elementsIn(token) ?? []
  if (whole?.tag !== tokenTag) return undefined
  // The request follows the mechanism's identifier and two bytes for its type.
  const [request] = elementsIn(token, whole.begin + 2 + (token[whole.begin + 1] ?? 0) + 2, whole.end) ?? []
  const [ticket] = inside(field(inside(request)[0], 3))
  const [realm, names, version] = [field(ticket, 1), inside(field(field(ticket, 2), 1)), field(field(ticket, 3), 1)]
  if (realm === undefined || names.length === 0) return undefined
  const service = `${names.map(bytesOf).join("/")}@${bytesOf(realm).toString()}`
  return version === undefined ? { service } : { service, version: bytesOf(version).reduce((sum, byte) => 256 * sum + byte, 0) }
}

/** Reads one entry of a keytab. @throws RangeError if it is incomplete */
const entryOf = (entry: Buffer): KeyLabel => {
  let at = 2
  const counted = (): Buffer => {
    const begin = at + 2
    at = begin + entry.readUInt16BE(at)
    return entry.subarray(begin, at)
  }
  const realm = counted().toString()
  const names = Array.from({ length: entry.readUInt16BE(0) }, counted)
  // The type of the name and a time precede the low byte of the version. The key's type and the key follow, and then often the whole version.
  const low = entry.readUInt8(at + 8)
  at += 11
  counted()
  return { principal: `${names.join("/")}@${realm}`, version: (at + 4 <= entry.length && entry.readUInt32BE(at)) || low }
}

const keytabFormat = 0x0502

/** The keys in a keytab; undefined if the file has another format. */
export const keytabLabels = (file: Buffer): readonly KeyLabel[] | undefined => {
  const labels: KeyLabel[] = []
  try {
    if (file.readUInt16BE(0) !== keytabFormat) return undefined
    for (let at = 2; at + 4 <= file.length;) {
      // A removed entry has a negative length.
      const length = file.readInt32BE(at)
      if (length > 0) labels.push(entryOf(file.subarray(at + 4, at + 4 + length)))
      at += 4 + Math.abs(length)
    }
    return labels
  } catch {
    return undefined
  }
}

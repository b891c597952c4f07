/**
 * Formats the names in certificates as Java does, because access control lists contain them in this form. It is the form of RFC 2253 with
 * Java's deviations. (Java: X500Principal.getName, sun.security.x509.AVA.toRFC2253String.)
 */
import { type Element, elementsIn, identifierOf, tag } from "../../platform/der.ts"

/**
 * The keywords of attribute types. Every other attribute is written with the object identifier of its type, such as 2.5.4.5, and with its
 * value in hexadecimal.
 */
const keywords: Readonly<Record<string, string>> = {
  "2.5.4.3": "CN",
  "2.5.4.6": "C",
  "2.5.4.7": "L",
  "2.5.4.8": "ST",
  "2.5.4.9": "STREET",
  "2.5.4.10": "O",
  "2.5.4.11": "OU",
  "0.9.2342.19200300.100.1.1": "UID",
  "0.9.2342.19200300.100.1.25": "DC",
}

/** The tags of UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString. Java decodes all of them as UTF-8. */
const texts: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1e])

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true })

const escaped = (text: string): string =>
  text
    .replaceAll(/[,=+<>#;"\\]/g, "\\$&")
    .replaceAll("\0", "\\00")
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/./gs, "\\$&"))

const attribute = (bytes: Uint8Array, { begin, end }: Element): string | undefined => {
  const [type, value] = elementsIn(bytes, begin, end) ?? []
  if (type?.tag !== tag.objectIdentifier || value === undefined) return undefined
  const identifier = identifierOf(bytes, type)
  const keyword = keywords[identifier]
  return keyword !== undefined && texts.has(value.tag)
    ? `${keyword}=${escaped(utf8.decode(bytes.subarray(value.begin, value.end)))}`
    : `${keyword ?? identifier}=#${Buffer.from(bytes.subarray(value.from, value.end)).toString("hex")}`
}

/** Joins the parts; undefined if `parts` or any part is undefined. */
const joined = (parts: readonly (string | undefined)[] | undefined, separator: string): string | undefined =>
  parts === undefined || parts.includes(undefined) ? undefined : parts.join(separator)

const nameIn = (bytes: Uint8Array, { begin, end }: Element): string | undefined => {
  const parts = elementsIn(bytes, begin, end)?.map((part) =>
    joined(
      elementsIn(bytes, part.begin, part.end)?.map((one) => attribute(bytes, one)),
      "+",
    ),
  )
  // RFC 2253 requires the reverse order.
  return joined(parts?.toReversed(), ",")
}

/** Formats a DER-encoded name; undefined if it is invalid. */
export const nameOf = (bytes: Uint8Array): string | undefined => {
  const [name] = elementsIn(bytes) ?? []
  return name === undefined ? undefined : nameIn(bytes, name)
}

/** The subject of a certificate; undefined if the certificate is invalid. */
export const subjectOf = (certificate: Uint8Array): string | undefined => {
  const [whole] = elementsIn(certificate) ?? []
  const [signed] = whole === undefined ? [] : (elementsIn(certificate, whole.begin, whole.end) ?? [])
  const fields = signed === undefined ? [] : (elementsIn(certificate, signed.begin, signed.end) ?? [])
  // The fields are version, serial number, algorithm, issuer, validity and subject. Certificates of version 1 have no version field (tag
  // 0xa0).
  const subject = fields[fields[0]?.tag === 0xa0 ? 5 : 4]
  return subject === undefined ? undefined : nameIn(certificate, subject)
}

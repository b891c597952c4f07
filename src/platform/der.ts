/** Parses DER, the encoding of certificates and keys. (ITU-T X.690.) */

/** An element of DER data. Its content is the bytes from `begin` up to `end`. */
export type Element = {
  readonly tag: number
  /** The offset of the tag, with which the element begins. */
  readonly from: number
  readonly begin: number
  readonly end: number
}

export const tag = { objectIdentifier: 0x06, octetString: 0x04, sequence: 0x30, set: 0x31 } as const

/** The maximum size of a length field. More than 4 bytes would mean an element of more than 4 GiB. */
const lengthBytesMax = 4

const elementAt = (bytes: Uint8Array, from: number, to: number): Element | undefined => {
  const first = bytes[from + 1]
  // 0x80 means an indefinite length, which DER does not allow.
  if (from + 2 > to || first === undefined || first === 0x80) return undefined
  const lengthBytes = first < 0x80 ? 0 : first - 0x80
  const begin = from + 2 + lengthBytes
  if (lengthBytes > lengthBytesMax || begin > to) return undefined
  const length = lengthBytes === 0 ? first : bytes.subarray(from + 2, begin).reduce((sum, byte) => sum * 256 + byte, 0)
  const end = begin + length
  return end > to ? undefined : { tag: bytes[from] ?? 0, from, begin, end }
}

/** Parses consecutive elements from `from` up to `to`; undefined if the bytes are invalid. */
export const elementsIn = (bytes: Uint8Array, from = 0, to = bytes.length): readonly Element[] | undefined => {
  const elements: Element[] = []
  for (let at = from; at < to;) {
    const element = elementAt(bytes, at, to)
    if (element === undefined) return undefined
    elements.push(element)
    at = element.end
  }
  return elements
}

/** Decodes an object identifier, such as 2.5.4.3. */
export const identifierOf = (bytes: Uint8Array, { begin, end }: Element): string => {
  const numbers: bigint[] = []
  let number = 0n
  for (const byte of bytes.subarray(begin, end)) {
    number = (number << 7n) | BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    numbers.push(number)
    number = 0n
  }
  const [first = 0n, ...rest] = numbers
  // The first two numbers are encoded as one.
  const root = first < 80n ? first / 40n : 2n
  return [root, first - 40n * root, ...rest].join(".")
}

/**
 * Strict UTF-8. Accepts only the shortest encoding of Unicode scalar values, so that a decoded string encodes to the same bytes. The only
 * exception is a character above U+FFFF that is encoded as two sequences, one for each surrogate, as Apache's servers and Java clients
 * write it. (Apache: BinaryOutputArchive.stringToByteBuffer.) `encodeUtf8` writes such a character as one sequence, so code that needs the
 * original bytes must keep them. (This file does not use TextDecoder, because TextDecoder is not part of the JavaScript language, and
 * refuses surrogates.)
 */

/** The number of code units per call of `String.fromCharCode`, because the number of arguments is limited. */
const sliceUnits = 4096

/**
 * The possible lengths of a sequence. For each length: the bits of the first byte that mark it, and the smallest scalar value that needs
 * it.
 */
const forms = [
  { length: 2, mark: 0b110_00000, mask: 0b111_00000, least: 0x80 },
  { length: 3, mark: 0b1110_0000, mask: 0b1111_0000, least: 0x800 },
  { length: 4, mark: 0b11110_000, mask: 0b11111_000, least: 0x1_0000 },
] as const

type Character = { readonly scalar: number; readonly length: number }

/** Decodes the low surrogate at `offset`, and combines it with the high one before it. Returns undefined if they are no pair. */
const pairAt = (bytes: Uint8Array, offset: number, high: number): Character | undefined => {
  const [first, second = 0, third = 0] = bytes.subarray(offset, offset + 3)
  if (high >= 0xdc00 || first !== 0xed || (second & 0b1111_0000) !== 0b1011_0000 || (third & 0b11_000000) !== 0b10_000000) return undefined
  const low = ((second & 0b1111) << 6) | (third & 0b00_111111)
  return { scalar: 0x1_0000 + ((high - 0xd800) << 10) + low, length: 6 }
}

/** Decodes the character at `offset`, which begins with a byte beyond ASCII. Returns undefined for an invalid sequence. */
const scalarAt = (bytes: Uint8Array, offset: number): Character | undefined => {
  const first = bytes[offset] ?? 0
  const form = forms.find(({ mark, mask }) => (first & mask) === mark)
  if (form === undefined || offset + form.length > bytes.length) return undefined
  let scalar = first & ~form.mask & 0xff
  for (let index = 1; index < form.length; index += 1) {
    const next = bytes[offset + index] ?? 0
    if ((next & 0b11_000000) !== 0b10_000000) return undefined
    scalar = (scalar << 6) | (next & 0b00_111111)
  }
  if (scalar >= 0xd800 && scalar <= 0xdfff) return form.length === 3 ? pairAt(bytes, offset + form.length, scalar) : undefined
  return scalar < form.least || scalar > 0x10_ffff ? undefined : { scalar, length: form.length }
}

/** Decodes UTF-8, also with surrogate pairs. For invalid UTF-8, returns the offset of the first invalid sequence. */
export const decodeUtf8 = (bytes: Uint8Array): string | { readonly invalidAt: number } => {
  let text = ""
  let units: number[] = []
  for (let offset = 0; offset < bytes.length;) {
    const byte = bytes[offset] ?? 0
    if (byte < 0x80) {
      units.push(byte)
      offset += 1
    } else {
      const found = scalarAt(bytes, offset)
      if (found === undefined) return { invalidAt: offset }
      if (found.scalar < 0x1_0000) units.push(found.scalar)
      else units.push(0xd7c0 + (found.scalar >> 10), 0xdc00 + (found.scalar & 0x3ff))
      offset += found.length
    }
    if (units.length >= sliceUnits) {
      text += String.fromCharCode(...units)
      units = []
    }
  }
  return text + String.fromCharCode(...units)
}

/** Encodes a string. An unpaired surrogate becomes `?`, as in Java's String.getBytes. */
export const encodeUtf8 = (text: string): Uint8Array => {
  const bytes = new Uint8Array(text.length * 3)
  let length = 0
  const put = (byte: number): void => {
    bytes[length] = byte
    length += 1
  }
  for (const character of text) {
    const scalar = character.codePointAt(0) ?? 0
    if (scalar < 0x80) put(scalar)
    else if (scalar < 0x800) {
      put(0b110_00000 | (scalar >> 6))
      put(0b10_000000 | (scalar & 0b00_111111))
    } else if (scalar >= 0xd800 && scalar <= 0xdfff) put(0x3f)
    else if (scalar < 0x1_0000) {
      put(0b1110_0000 | (scalar >> 12))
      put(0b10_000000 | ((scalar >> 6) & 0b00_111111))
      put(0b10_000000 | (scalar & 0b00_111111))
    } else {
      put(0b11110_000 | (scalar >> 18))
      put(0b10_000000 | ((scalar >> 12) & 0b00_111111))
      put(0b10_000000 | ((scalar >> 6) & 0b00_111111))
      put(0b10_000000 | (scalar & 0b00_111111))
    }
  }
  return bytes.slice(0, length)
}

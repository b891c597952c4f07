/** CRC-32 as in zip files. The digest of the tree is a sum of these checksums. The functions process four bytes per step. */

/** Four tables of 256 entries, one for each byte of a step. The last table is for the first byte. */
const tables = ((): Int32Array => {
  const made = new Int32Array(4 * 256)
  for (let byte = 0; byte < 256; byte += 1) {
    let rest = byte
    for (let bit = 0; bit < 8; bit += 1) rest = (rest & 1) === 1 ? (rest >>> 1) ^ 0xedb8_8320 : rest >>> 1
    made[byte] = rest
  }
  for (let index = 256; index < made.length; index += 1) {
    const before = made[index - 256] as number
    made[index] = (before >>> 8) ^ (made[before & 0xff] as number)
  }
  return made
})()

/** The initial state. States are signed 32-bit numbers. */
export const crcBegin = -1

/** Converts the final state to the checksum, an unsigned 32-bit number. */
export const crcEnd = (state: number): number => ~state >>> 0

/** Continues a checksum: returns the CRC-32 of all previous bytes and `bytes`. `before` is the CRC-32 of the previous bytes. */
export type NativeCrc = (bytes: Uint8Array, before: number) => number

let nativeCrc: NativeCrc | undefined

/** Installs another implementation for long data. The implementation in Node.js gives the same results and is several times as fast. */
export const useNativeCrc = (native: NativeCrc | undefined): void => void (nativeCrc = native)

/** The minimum length for the installed implementation, in bytes. For shorter data the call costs more than it saves. */
const nativeFrom = 256

/** Continues a state with `bytes.subarray(from, to)`. */
export const crcOfBytes = (state: number, bytes: Uint8Array, from: number, to: number): number => {
  if (to - from >= nativeFrom && nativeCrc !== undefined) return ~nativeCrc(bytes.subarray(from, to), ~state >>> 0)
  let at = from
  let crc = state
  for (const whole = to - 3; at < whole; at += 4) {
    crc =
      (tables[768 + ((crc ^ (bytes[at] as number)) & 0xff)] as number) ^
      (tables[512 + (((crc >>> 8) ^ (bytes[at + 1] as number)) & 0xff)] as number) ^
      (tables[256 + (((crc >>> 16) ^ (bytes[at + 2] as number)) & 0xff)] as number) ^
      (tables[(crc >>> 24) ^ (bytes[at + 3] as number)] as number)
  }
  for (; at < to; at += 1) crc = (crc >>> 8) ^ (tables[(crc ^ (bytes[at] as number)) & 0xff] as number)
  return crc
}

/** Continues a state with `ints.subarray(from, to)`, each number as four bytes in big-endian order. */
export const crcOfInts = (state: number, ints: Int32Array, from: number, to: number): number => {
  let crc = state
  for (let at = from; at < to; at += 1) {
    const int = ints[at] as number
    crc =
      (tables[768 + ((crc ^ (int >>> 24)) & 0xff)] as number) ^
      (tables[512 + (((crc >>> 8) ^ (int >>> 16)) & 0xff)] as number) ^
      (tables[256 + (((crc >>> 16) ^ (int >>> 8)) & 0xff)] as number) ^
      (tables[((crc >>> 24) ^ int) & 0xff] as number)
  }
  return crc
}

/** Adler-32 (RFC 1950), the checksum of ZooKeeper's logs and snapshots. */

/** The largest prime below 65536. */
const modulus = 65521

/**
 * The number of bytes after which the sums are reduced modulo 65521, so that they fit into a signed 32-bit number. A multiple of
 * eight, because the loop adds eight bytes at a time.
 */
const bytesPerReduction = 3840

/** The Adler-32 of `bytes.subarray(from, to)`, as an unsigned 32-bit number. */
export const adler32 = (bytes: Uint8Array, from: number, to: number): number => resumedAdler32(1, bytes, from, to)

/** Continues an Adler-32 with `bytes.subarray(from, to)`. `before` is the checksum of all previous bytes. */
export const resumedAdler32 = (before: number, bytes: Uint8Array, from: number, to: number): number => {
  let a = before & 0xffff
  let b = before >>> 16
  let at = from
  while (at < to) {
    const end = at + Math.min(bytesPerReduction, to - at)
    // Adds eight bytes per iteration. This is three times as fast as one byte per iteration, because the processor can compute several
    // parts of the sum at the same time.
    for (const lastStart = end - 7; at < lastStart; at += 8) {
      const p = bytes[at] ?? 0
      const q = bytes[at + 1] ?? 0
      const r = bytes[at + 2] ?? 0
      const s = bytes[at + 3] ?? 0
      const t = bytes[at + 4] ?? 0
      const u = bytes[at + 5] ?? 0
      const v = bytes[at + 6] ?? 0
      const w = bytes[at + 7] ?? 0
      b = (b + ((a << 3) + ((p << 3) + 7 * q + 6 * r) + (5 * s + (t << 2) + 3 * u) + ((v << 1) + w))) | 0
      a = (a + (p + q + r + s) + (t + u + v + w)) | 0
    }
    for (; at < end; at++) {
      a = (a + (bytes[at] ?? 0)) | 0
      b = (b + a) | 0
    }
    a %= modulus
    b %= modulus
  }
  return b * 65536 + a
}

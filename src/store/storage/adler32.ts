/** Adler-32 (RFC 1950), the checksum of ZooKeeper's logs and snapshots. */

/** The largest prime below 65536. */
const modulus = 65521

/** The Adler-32 of `bytes.subarray(from, to)`, as an unsigned 32-bit number. */
export const adler32 = (bytes: Uint8Array, from: number, to: number): number => resumedAdler32(1, bytes, from, to)

/** The number of bytes whose sums fit into the 16-bit halves of a number. */
const blockBytes = 64

/** Fewer blocks do not repay the creation of a view. */
const blocksMin = 8

/**
 * Continues an Adler-32 with whole blocks. Each of the four positions in a 32-bit word has its own two sums, and two positions share a
 * number. This halves the time for large values and snapshots.
 */
const withBlocks = (before: number, view: DataView): number => {
  let a = before & 0xffff
  let b = before >>> 16
  for (let at = 0, to = view.byteLength; at < to;) {
    let even = 0
    let odd = 0
    let evenSums = 0
    let oddSums = 0
    for (const end = at + blockBytes; at < end; at += 8) {
      const one = view.getInt32(at, true)
      const other = view.getInt32(at + 4, true)
      const evenBetween = (even + (one & 0xff_00ff)) | 0
      const oddBetween = (odd + ((one >> 8) & 0xff_00ff)) | 0
      even = (evenBetween + (other & 0xff_00ff)) | 0
      odd = (oddBetween + ((other >> 8) & 0xff_00ff)) | 0
      evenSums = (evenSums + evenBetween + even) | 0
      oddSums = (oddSums + oddBetween + odd) | 0
    }
    const sums = (evenSums & 0xffff) + (evenSums >>> 16) + (oddSums & 0xffff) + (oddSums >>> 16)
    // A byte counts four times for each word from its own on, less its position in the word.
    b = (b + blockBytes * a + 4 * sums - (odd & 0xffff) - 2 * (even >>> 16) - 3 * (odd >>> 16)) % modulus
    a = (a + (even & 0xffff) + (even >>> 16) + (odd & 0xffff) + (odd >>> 16)) % modulus
  }
  return b * 65536 + a
}

/** Continues an Adler-32 with `bytes.subarray(from, to)`. `before` is the checksum of all previous bytes. */
export const resumedAdler32 = (before: number, bytes: Uint8Array, from: number, to: number): number => {
  let at = to - from < blocksMin * blockBytes ? from : to - ((to - from) % blockBytes)
  const begun = at === from ? before : withBlocks(before, new DataView(bytes.buffer, bytes.byteOffset + from, at - from))
  let a = begun & 0xffff
  let b = begun >>> 16
  // Adds eight bytes per iteration. This is three times as fast as one byte per iteration, because the processor can compute several
  // parts of the sum at the same time.
  for (const lastStart = to - 7; at < lastStart; at += 8) {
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
  for (; at < to; at++) {
    a = (a + (bytes[at] ?? 0)) | 0
    b = (b + a) | 0
  }
  return (b % modulus) * 65536 + (a % modulus)
}

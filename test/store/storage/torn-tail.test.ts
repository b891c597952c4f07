/** Comparisons with zeros, and the distinction of interrupted writes from damage. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { isTorn, isZero, lastUsed, sectorBytes } from "../../../src/store/storage/torn-tail.ts"

it("lastUsed finds the last byte that is not zero, also next to the border between two steps of its search", () => {
  const stepBytes = 4096
  for (const length of [stepBytes, stepBytes + 1, 3 * stepBytes, 3 * stepBytes + 7])
    for (const at of [-1, 0, 1, ...[0, 1, 2].flatMap((steps) => [-2, -1, 0].map((beside) => length - steps * stepBytes + beside))]) {
      if (at < -1 || at >= length) continue
      const bytes = new Uint8Array(length)
      if (at >= 0) bytes[0] = bytes[at] = 1
      expect(lastUsed(bytes)).toBe(at)
    }
})

it("isZero finds a byte that is not zero at every position, for every alignment of the range", () => {
  const offsets = fc.nat({ max: 40 })
  fc.assert(
    fc.property(offsets, offsets, offsets, offsets, fc.constantFrom(1, 128), (offset, from, length, used, byte) => {
      const bytes = new Uint8Array(new ArrayBuffer(96), offset, 48)
      bytes[used] = byte
      const isWithin = used >= from && used < from + length
      expect(isZero(bytes, from, from + length)).toBe(!isWithin)
    }),
  )
})

it("a crash explains a missing length only if the whole sector of the length is missing", () => {
  const [offset, noLength] = [16, 13]
  // The entry continues after its missing head, and stray bytes follow in the third sector.
  const damaged = new Uint8Array(3 * sectorBytes)
  damaged.fill(7, 20, 50)
  damaged.fill(7, 2 * sectorBytes, 2 * sectorBytes + 20)
  expect(isTorn(damaged, offset, noLength, undefined)).toBe(false)
  const torn = damaged.slice().fill(0, 0, sectorBytes - offset)
  expect(isTorn(torn, offset, noLength, undefined)).toBe(true)
})

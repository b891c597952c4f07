/** Comparisons with zeros, and the distinction of interrupted writes from damage. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { isTorn, isZero, sectorBytes } from "../../../src/store/storage/log-scan.ts"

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

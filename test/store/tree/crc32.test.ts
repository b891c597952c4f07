/** CRC-32 has two implementations, in TypeScript for short data and of Node.js for long ones. */
import { crc32 } from "node:zlib"
import fc from "fast-check"
import { afterEach, describe, expect, it } from "vitest"
import { crcBegin, crcEnd, crcOfBytes, useNativeCrc } from "../../../src/store/tree/crc32.ts"

afterEach(() => useNativeCrc(undefined))

describe("CRC-32", () => {
  it.each([
    ["in TypeScript", undefined],
    ["of Node.js", crc32],
  ])("%s gives the same checksum for any division of the data", (_, native) => {
    useNativeCrc(native)
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 5000, size: "max" }), fc.nat(), fc.nat(), (bytes, one, other) => {
        const [first, second] = [one % (bytes.length + 1), other % (bytes.length + 1)].sort((a, b) => a - b) as [number, number]
        const parts = [
          [0, first],
          [first, second],
          [second, bytes.length],
        ] as const
        const state = parts.reduce((before, [from, to]) => crcOfBytes(before, bytes, from, to), crcBegin)
        expect(crcEnd(state)).toBe(crc32(bytes))
      }),
    )
  })
})

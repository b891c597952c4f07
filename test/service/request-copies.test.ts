/** Copies of requests that wait for their turn. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { requestCopies } from "../../src/service/requests/request-copies.ts"
import { readerOf, rewind } from "../../src/wire/jute.ts"

it("copies of requests stay as they were, although the buffer of the requests is reused", () => {
  const size = fc.oneof(fc.nat(200), fc.integer({ min: 1000, max: 1050 }), fc.constant(20_000))
  fc.assert(
    fc.property(fc.array(size, { maxLength: 200 }), (sizes) => {
      const copy = requestCopies(1000)
      const buffer = new Uint8Array(20_010)
      const copies = sizes.map((bytes, index) => {
        buffer.fill(index, 7, 7 + bytes)
        const reader = copy(readerOf(buffer, 7, 7 + bytes))
        return { reader, from: reader.at, bytes }
      })
      for (const [index, { reader, from, bytes }] of copies.entries()) {
        rewind(reader, from, from + bytes)
        expect(Buffer.compare(reader.bytes.subarray(reader.at, reader.end), new Uint8Array(bytes).fill(index))).toBe(0)
        expect(reader.lengthMax).toBe(1000)
      }
    }),
  )
})

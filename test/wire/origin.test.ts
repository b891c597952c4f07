import fc from "fast-check"
import { expect, it } from "vitest"
import { heartbeatVersion, type Origin, originVersion } from "../../src/protocol/extensions/messages.ts"
import { decodeNotification, encodeNotification } from "../../src/wire/notification.ts"
import { originIn, withOrigin } from "../../src/wire/origin.ts"
import { arbitraryNotification } from "./arbitrary-messages.ts"

const [epoch, unsigned] = [fc.nat(2 ** 31 - 1), fc.nat(2 ** 32 - 1)]
const arbitraryOrigin: fc.Arbitrary<Origin> = fc.record({
  id: unsigned,
  files: fc.constantFrom("intact", "unrecorded", "unproven", "lost"),
  isEmpty: fc.boolean(),
  restored: fc.option(fc.record({ peerEpoch: epoch, zxid: fc.record({ epoch, counter: fc.integer({ min: 1 }) }) }), { nil: undefined }),
  voters: fc.array(fc.maxSafeNat()),
})
const withFormer = fc.tuple(arbitraryOrigin, fc.array(fc.maxSafeNat(), { minLength: 1 })).map(([one, former]) => ({ ...one, former }))
const announcing = fc
  .tuple(arbitraryNotification, fc.constantFrom(heartbeatVersion, originVersion))
  .map(([one, version]) => ({ ...one, version }))

it("an origin keeps its fields and its notification, also if a later version appends others", () => {
  fc.assert(
    fc.property(announcing, fc.oneof(arbitraryOrigin, withFormer), fc.uint8Array(), (notification, origin, fields) => {
      const later = origin.former === undefined && fields.length > 0 ? [0, 0, ...fields] : fields
      const bytes = Uint8Array.of(...withOrigin(encodeNotification(notification), origin), ...later)
      expect(decodeNotification(bytes)).toEqual({ _tag: "Decoded", value: notification })
      expect(originIn(bytes, notification.version)).toEqual(origin)
    }),
  )
})

it("an incomplete origin, and bytes of an unknown version, count as none", () => {
  fc.assert(
    fc.property(announcing, arbitraryOrigin, fc.nat(), (notification, origin, cut) => {
      const plain = encodeNotification(notification)
      const bytes = withOrigin(plain, origin)
      expect(originIn(bytes.slice(0, plain.length + (cut % (bytes.length - plain.length))), notification.version)).toBeUndefined()
      expect(originIn(bytes, 3)).toBeUndefined()
    }),
  )
})

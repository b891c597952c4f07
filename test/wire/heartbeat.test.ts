import fc from "fast-check"
import { expect, it } from "vitest"
import { type Heartbeat, statusFlags } from "../../src/protocol/extensions/messages.ts"
import { decodeHeartbeat, encodeHeartbeat, isHeartbeat } from "../../src/wire/heartbeat.ts"
import { encodeNotification, serverStates } from "../../src/wire/notification.ts"
import { arbitraryNotification } from "./arbitrary-messages.ts"

const furtherFlags = ["needsFillers", "hasFollowers", "hearsOldVoter", "omitsReceiver", "isEmpty", "hearsAllNew"]
const [epoch, unsigned] = [fc.nat(2 ** 31 - 1), fc.nat(2 ** 32 - 1)]
const zxid = fc.record({ epoch, counter: unsigned })
const arbitraryHeartbeat = fc.record({
  ...Object.fromEntries(["asks", ...statusFlags, ...furtherFlags].map((flag) => [flag, fc.boolean()])),
  state: fc.constantFrom(...serverStates),
  silentBeats: unsigned,
  ensembleId: unsigned,
  busyMs: unsigned,
  failedTerms: unsigned,
  silentLeaders: fc.nat(3),
  choice: fc.integer({ min: -1, max: Number.MAX_SAFE_INTEGER }),
  promised: epoch,
  handicap: unsigned,
  epoch,
  peerEpoch: epoch,
  zxid,
  comparisons: fc.record({ since: zxid, until: zxid, offset: unsigned, isCopy: fc.boolean() }),
}) as fc.Arbitrary<Heartbeat>

it("a heartbeat keeps all its fields, also if a later version appends others", () => {
  fc.assert(
    fc.property(arbitraryHeartbeat, fc.uint8Array(), (heartbeat, later) => {
      const bytes = Uint8Array.of(...encodeHeartbeat(heartbeat), ...later)
      expect(isHeartbeat(bytes)).toBe(true)
      expect(decodeHeartbeat(bytes)).toEqual({ _tag: "Decoded", value: heartbeat })
    }),
  )
})

const ofChoice = ["choice", "promised", "handicap", ...furtherFlags]

it.each([
  [58, []],
  [41, ofChoice],
  [36, [...ofChoice, "failedTerms", "silentLeaders"]],
])("the heartbeat of an earlier version, with %i bytes, lacks the later fields", (length, others) => {
  const lacking = new Set(["comparisons", ...others])
  fc.assert(
    fc.property(arbitraryHeartbeat, (heartbeat) => {
      const value = Object.fromEntries(Object.entries(heartbeat).filter(([name]) => !lacking.has(name)))
      expect(decodeHeartbeat(encodeHeartbeat(heartbeat).slice(0, length))).toEqual({ _tag: "Decoded", value })
    }),
  )
})

it("a heartbeat that is too short, or has an unknown state, is refused", () => {
  const bytes = encodeHeartbeat(fc.sample(arbitraryHeartbeat, 1)[0]!)
  expect(decodeHeartbeat(bytes.slice(0, 31))).toMatchObject({ _tag: "Refused", reason: "notification-length" })
  expect(decodeHeartbeat(bytes.with(4, 4))).toMatchObject({ _tag: "Refused", reason: "notification-state" })
})

it("no notification looks like a heartbeat", () => {
  fc.assert(fc.property(arbitraryNotification, (notification) => !isHeartbeat(encodeNotification(notification))))
})

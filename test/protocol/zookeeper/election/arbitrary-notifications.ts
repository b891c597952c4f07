/** Generators of valid notifications, and of any that can be encoded. */
import fc from "fast-check"
import type { Zxid } from "../../../../src/base/zxid.ts"
import * as Zxids from "../../../../src/base/zxid.ts"
import type { Notification, ServerState, Vote } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { noVote } from "../../../../src/protocol/zookeeper/election/vote.ts"

export const states: readonly ServerState[] = ["LOOKING", "FOLLOWING", "LEADING", "OBSERVING"]

/** A vote in a small ensemble, or the vote of an observer. The ranges are small, so that equal votes occur. */
export const votes: fc.Arbitrary<Vote> = fc.oneof(
  { weight: 1, arbitrary: fc.constant(noVote) },
  {
    weight: 9,
    arbitrary: fc.record({
      leader: fc.integer({ min: 1, max: 4 }),
      zxid: fc.record({ epoch: fc.nat(2), counter: fc.constantFrom(0, 1, 2, 15) }),
      peerEpoch: fc.nat(2),
    }),
  },
)

/** A notification of a server in a small ensemble. */
export const notifications: fc.Arbitrary<Notification> = fc
  .record({ vote: votes, state: fc.constantFrom(...states), electionEpoch: fc.nat(3) })
  .map(({ vote, state, electionEpoch }) => ({ ...vote, state, electionEpoch, version: 2, configuration: "" }))

/** Java's Long.MIN_VALUE. */
const minimum = -(2 ** 63)

/** A number that is valid in a 64-bit field. Small ones are more frequent. */
export const longs: fc.Arbitrary<number> = fc.oneof(
  fc.integer({ min: 0, max: 4 }),
  fc.constantFrom(-1, minimum, Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER),
  fc.maxSafeInteger(),
)

const zxids: fc.Arbitrary<Zxid> = fc.oneof(
  fc.constantFrom(Zxids.zero, Zxids.uninitialized, Zxids.none),
  fc.record({ epoch: fc.nat(2), counter: fc.nat(2) }),
  fc.record({ epoch: fc.integer({ min: -0x8000_0000, max: 0x7fff_ffff }), counter: fc.integer({ min: 0, max: 0xffff_ffff }) }),
)

/** Any decodable notification: from unknown servers, with wrong content, or in old versions. */
export const anyNotifications: fc.Arbitrary<Notification> = fc.record({
  leader: longs,
  zxid: zxids,
  peerEpoch: longs,
  state: fc.constantFrom(...states),
  electionEpoch: longs,
  version: fc.constantFrom(0, 1, 2, 3, -1),
  configuration: fc.constantFrom("", "version=0"),
})

/** Generators of valid and invalid packets of leaders and learners. */
import fc from "fast-check"
import { bareTypes, type WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import type { TxnBytes } from "../../src/wire/quorum-packet-data.ts"
import { arbitraryZxid } from "./arbitrary-messages.ts"
import { quorumMessages } from "./quorum-golden.ts"

const int = fc.oneof(fc.nat({ max: 9 }), fc.integer(), fc.constantFrom(-1, -(2 ** 31), 2 ** 31 - 1))
const sessionId = fc.oneof(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), fc.constantFrom(0n, 0x0100_0024_1544_0000n, -1n))
const serverId = fc.oneof(fc.nat({ max: 9 }), fc.maxSafeInteger())
const bytes = fc.uint8Array({ maxLength: 80 })
const text = fc.string({ unit: "binary", maxLength: 40 })
const sessionTimeout = fc.record({ sessionId, timeoutMs: int })
const credentials = fc.option(fc.array(fc.record({ scheme: text, id: text }), { maxLength: 4 }), { nil: null })
const zxid = arbitraryZxid

const tag = <A extends string>(...tags: readonly A[]): fc.Arbitrary<A> => fc.constantFrom(...tags)
const epoch = fc.oneof(fc.nat({ max: 9 }), fc.integer())

/** Random bytes of a transaction, with its zxid in the header. */
const txn = fc.record({ zxid, payload: fc.uint8Array({ minLength: 32, maxLength: 90 }) }).map(({ zxid: own, payload }): TxnBytes => {
  const view = new DataView(payload.buffer, payload.byteOffset)
  view.setInt32(12, own.epoch)
  view.setUint32(16, own.counter)
  return { zxid: own, payload }
})

/** A random packet of any type. */
export const arbitraryPacket: fc.Arbitrary<WirePacket> = fc.oneof(
  fc.record({ _tag: tag(...bareTypes), zxid }),
  fc.record({
    _tag: tag("FOLLOWERINFO", "OBSERVERINFO"),
    acceptedEpoch: epoch,
    serverId: fc.maxSafeNat(),
    protocolVersion: int,
    configVersion: zxid,
  }),
  fc.record({ _tag: tag("LEADERINFO"), epoch, protocolVersion: int }),
  fc.record({ _tag: tag("ACKEPOCH"), epoch: int, lastZxid: zxid }),
  fc.record({ _tag: tag("NEWLEADER"), epoch, config: text }),
  fc.record({ _tag: tag("UPTODATE") }),
  fc.record({ _tag: tag("PROPOSAL", "INFORM"), txn }),
  fc.record({ _tag: tag("COMMITANDACTIVATE"), zxid, designatedLeader: serverId }),
  fc.record({ _tag: tag("INFORMANDACTIVATE"), txn, designatedLeader: serverId }),
  fc.record({ _tag: tag("REQUEST"), body: fc.record({ sessionId, cxid: int, opcode: int, request: bytes, authinfo: credentials }) }),
  fc.record({ _tag: tag("PING"), zxid }),
  fc.record({ _tag: tag("PING"), zxid, body: fc.array(sessionTimeout, { maxLength: 5 }) }),
  fc.record({ _tag: tag("REVALIDATE"), zxid, body: fc.oneof(sessionTimeout, fc.record({ sessionId, valid: fc.boolean() })) }),
)

/** A recorded message with random changes, deletions and insertions, and its sender. */
export const arbitraryQuorumMutation = fc
  .tuple(
    fc.constantFrom(...quorumMessages),
    fc.array(fc.tuple(fc.constantFrom("change", "drop", "add"), fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 4 }),
  )
  .map(([{ from, bytes: recorded, isSnapshot }, edits]) => {
    const mutated = [...recorded]
    for (const [edit, where, byte] of edits) {
      // Half of the edits are in the first 24 bytes, because headers have more invalid values than data.
      const at = where % (where % 2 === 0 ? 24 : mutated.length + 1)
      mutated.splice(at, edit === "add" ? 0 : 1, ...(edit === "drop" ? [] : [byte]))
    }
    return { from, bytes: Uint8Array.from(mutated), isSnapshot }
  })

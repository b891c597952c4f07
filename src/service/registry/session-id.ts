/**
 * Session ids. (Apache: SessionTrackerImpl.initializeNextSessionId.)
 *
 *     63    56 55                        16 15    9 8      0
 *     | server | start time in milliseconds | count | server |
 *
 * As in ZooKeeper, the highest byte is the lowest byte of the server id, and the first id of a
 * process contains its start time. ZooKeeper counts in all of the lowest 16 bits, so servers 1 and
 * 257 can allocate the same id. Here the lowest 9 bits depend only on the server, and differ
 * between servers that share the highest byte.
 */

const lowBits = 9
const countingBits = 56

/** The distance between two consecutive ids of one server. */
const step = 1n << BigInt(lowBits)

/**
 * The bits for start time and count. The count overflows into the time, and the time wraps to 0
 * every 34.8 years.
 */
const countingMask = (1n << BigInt(countingBits)) - 1n

/**
 * The bits that depend only on the server id. They are unique for server ids below 65536. Two
 * servers with larger ids can have the same bits, but not if their ids differ in only one byte.
 * ZooKeeper marks TTL nodes with the highest byte 0xff, so server 255 uses the highest byte of
 * server 254 and another value in the lowest bits.
 */
const serverBits = (serverId: number): bigint => {
  const lowest = serverId % 256
  let others = 0
  for (let rest = Math.floor(serverId / 256); rest > 0; rest = Math.floor(rest / 256)) others ^= rest % 256
  const [high, low] = lowest === 0xff ? [0xfe, 0x100 + others] : [lowest, others]
  return (BigInt(high) << BigInt(countingBits)) | BigInt(low)
}

/**
 * The next id of the same server. It skips 0, which no session has, and 0x8000000000000000, which
 * marks containers.
 */
export const sessionIdAfter = (id: bigint): bigint => {
  const counted = (id + step) & countingMask
  return BigInt.asIntN(64, (id & ~countingMask) | (counted === 0n ? step : counted))
}

/** The first id of a process that started to serve at this time, in milliseconds since 1970. */
export const firstSessionId = (serverId: number, beganAtMs: number): bigint => {
  const time = BigInt.asUintN(40, BigInt(Math.floor(beganAtMs))) << 16n
  const first = BigInt.asIntN(64, serverBits(serverId) | time)
  return (first & countingMask) === 0n ? sessionIdAfter(first) : first
}

/** The first of the ids with which a learner asks its leader for a lease, or other questions. */
export const firstReserved = -(2n ** 63n)

/**
 * True for such an id. No session has one, because its start time is 0 or 1. A learner must not pass
 * it on for a client, or it would take the leader's answer for that to its own question.
 */
export const isReserved = (id: bigint): boolean => id < firstReserved + 2n ** 17n

/** True if a server with this id allocated the session. */
export const isAllocatedBy = (serverId: number, session: bigint): boolean =>
  BigInt.asUintN(64, session & ~countingMask) + BigInt.asUintN(lowBits, session) === serverBits(serverId)

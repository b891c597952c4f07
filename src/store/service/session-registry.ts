/**
 * The sessions that a server knows. A leader or standalone server expires the global sessions. A learner reports its active sessions to the
 * leader. Every server expires its own local sessions. (Apache: SessionTrackerImpl, LeaderSessionTracker, LearnerSessionTracker,
 * UpgradeableSessionTracker.)
 */
import { usualSizes } from "../../base/sizes.ts"
import { errorCode } from "../request/error-code.ts"
import type { SessionTimeout } from "../wire/quorum-packet-data.ts"
import type { Settings } from "./dependencies.ts"

// Session ids. (Apache: SessionTrackerImpl.initializeNextSessionId.)
//
//     63    56 55                        16 15    9 8      0
//     | server | start time in milliseconds | count | server |
//
// As in ZooKeeper, the highest byte is the lowest byte of the server id, and the first id of a process contains its
// start time. ZooKeeper counts in all of the lowest 16 bits, so servers 1 and 257 can allocate the same id. Here the
// lowest 9 bits depend only on the server, and differ between servers that share the highest byte.

const lowBits = 9
const countingBits = 56

/** The distance between two consecutive ids of one server. */
const step = 1n << BigInt(lowBits)

/** The bits for start time and count. The count overflows into the time, and the time wraps to 0 every 34.8 years. */
const countingMask = (1n << BigInt(countingBits)) - 1n

/**
 * The bits that depend only on the server id. They are unique for server ids below 65536. Two servers with larger ids can have the same
 * bits, but not if their ids differ in only one byte. ZooKeeper marks TTL nodes with the highest byte 0xff, so server 255 uses the highest
 * byte of server 254 and another value in the lowest bits.
 */
const serverBits = (serverId: number): bigint => {
  const lowest = serverId % 256
  let others = 0
  for (let rest = Math.floor(serverId / 256); rest > 0; rest = Math.floor(rest / 256)) others ^= rest % 256
  const [high, low] = lowest === 0xff ? [0xfe, 0x100 + others] : [lowest, others]
  return (BigInt(high) << BigInt(countingBits)) | BigInt(low)
}

/** The next id of the same server. It skips 0, which no session has, and 0x8000000000000000, which marks containers. */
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

/** True if a server with this id allocated the session. */
export const isAllocatedBy = (serverId: number, session: bigint): boolean =>
  BigInt.asUintN(64, session & ~countingMask) + BigInt.asUintN(lowBits, session) === serverBits(serverId)

// Session expiry. Expiry times are rounded up to a multiple of the tick. Sessions with the same expiry time form a bucket, and expire
// together. A session that is active twice within a tick stays in its bucket. (Apache: SessionTrackerImpl, ExpiryQueue.) All times are in
// milliseconds of a monotonic clock.

type Session = {
  readonly id: bigint
  timeoutMs: number
  expiresAtMs: number
  isClosing: boolean
  owner: unknown
}

/** The state of a session. `closing`: its closeSession transaction is not applied yet. */
type SessionState = "open" | "closing" | "unknown"

/** Sessions with their expiry times. */
export type Tracker = {
  /** Adds a session, or renews a known one with this timeout. */
  readonly add: (session: bigint, timeoutMs: number, nowMs: number) => void
  /** Renews a session that was active, optionally with a new timeout. Returns false if the session is closing or unknown. */
  readonly touch: (session: bigint, nowMs: number, timeoutMs?: number) => boolean
  /** Removes a session that has ended. */
  readonly remove: (session: bigint) => void
  /** Marks a session as closing: it neither expires nor can be renewed. */
  readonly setClosing: (session: bigint) => void
  readonly stateOf: (session: bigint) => SessionState
  readonly timeoutOf: (session: bigint) => number | undefined
  /** The owner that `setOwner` has set last: the server to which the session's client is connected. Undefined if there is none. */
  readonly owner: (session: bigint) => unknown
  readonly setOwner: (session: bigint, owner: unknown) => void
  /** Marks expired sessions as closing, and returns them ordered by expiry time. */
  readonly expire: (nowMs: number) => readonly bigint[]
  /** The earliest expiry time; undefined if there is no session. */
  readonly nextExpiryMs: () => number | undefined
  /** The sessions, grouped by expiry time. The earliest expiry time comes first. */
  readonly buckets: () => readonly { readonly expiresAtMs: number; readonly sessions: readonly bigint[] }[]
  /** The number of sessions, closing ones included. */
  readonly size: number
}

/** Creates an empty tracker; `tickTimeMs` is the configured tickTime. */
export const trackerOf = (tickTimeMs: number): Tracker => {
  const sessions = new Map<bigint, Session>()
  const buckets = new Map<number, Set<Session>>()

  const expiryOf = (timeoutMs: number, nowMs: number): number => (Math.floor((nowMs + timeoutMs) / tickTimeMs) + 1) * tickTimeMs

  const addToBucket = (session: Session): void => {
    const bucket = buckets.get(session.expiresAtMs)
    if (bucket === undefined) buckets.set(session.expiresAtMs, new Set([session]))
    else bucket.add(session)
  }

  const removeFromBucket = (session: Session): void => {
    const bucket = buckets.get(session.expiresAtMs)
    if (bucket?.delete(session) === true && bucket.size === 0) buckets.delete(session.expiresAtMs)
  }

  const expiryTimes = (): readonly number[] => Array.from(buckets.keys()).sort((one, other) => one - other)

  const touch = (id: bigint, nowMs: number, timeoutMs?: number): boolean => {
    const session = sessions.get(id)
    if (session === undefined || session.isClosing) return false
    if (timeoutMs !== undefined) session.timeoutMs = timeoutMs
    const expiresAtMs = expiryOf(session.timeoutMs, nowMs)
    if (expiresAtMs === session.expiresAtMs) return true
    removeFromBucket(session)
    session.expiresAtMs = expiresAtMs
    addToBucket(session)
    return true
  }

  return {
    add: (id, timeoutMs, nowMs) => {
      if (sessions.has(id)) return void touch(id, nowMs, timeoutMs)
      const session = { id, timeoutMs, expiresAtMs: expiryOf(timeoutMs, nowMs), isClosing: false, owner: undefined }
      sessions.set(id, session)
      addToBucket(session)
    },
    touch,
    remove: (id) => {
      const session = sessions.get(id)
      if (session === undefined) return
      removeFromBucket(session)
      sessions.delete(id)
    },
    setClosing: (id) => {
      const session = sessions.get(id)
      if (session === undefined) return
      removeFromBucket(session)
      session.isClosing = true
    },
    stateOf: (id) => {
      const session = sessions.get(id)
      if (session === undefined) return "unknown"
      return session.isClosing ? "closing" : "open"
    },
    timeoutOf: (id) => sessions.get(id)?.timeoutMs,
    owner: (id) => sessions.get(id)?.owner,
    setOwner: (id, owner) => {
      const session = sessions.get(id)
      if (session !== undefined) session.owner = owner
    },
    expire: (nowMs) => {
      const expired: bigint[] = []
      for (const expiresAtMs of expiryTimes()) {
        if (expiresAtMs > nowMs) break
        for (const session of buckets.get(expiresAtMs) ?? []) {
          session.isClosing = true
          expired.push(session.id)
        }
        buckets.delete(expiresAtMs)
      }
      return expired
    },
    nextExpiryMs: () => expiryTimes()[0],
    buckets: () =>
      expiryTimes().map((expiresAtMs) => ({ expiresAtMs, sessions: Array.from(buckets.get(expiresAtMs) ?? [], ({ id }) => id) })),
    get size() {
      return sessions.size
    },
  }
}

// The registry of global and local sessions.

/** The id of the server to which the session's client is connected. */
export type Owner = number

/** The registry of one server. Times are in milliseconds of a monotonic clock. */
export type SessionRegistry = {
  /**
   * Starts a role. The timeouts of all sessions begin again. If `expires` is true, this server expires the global sessions.
   * `sessions` is the live session table of the tree, which the registry reads until the next role starts. Local sessions end,
   * unless `keepsLocal` is true.
   */
  readonly begin: (expires: boolean, sessions: ReadonlyMap<bigint, number>, nowMs: number, keepsLocal?: boolean) => void
  /** Allocates a session id that no known session has. */
  readonly next: () => bigint
  /** Adds a session whose createSession transaction was proposed by this server, or applied. */
  readonly add: (session: bigint, timeoutMs: number, nowMs: number) => void
  /** Removes a session whose closeSession transaction was applied. */
  readonly remove: (session: bigint) => void
  readonly beginLocal: (session: bigint, timeoutMs: number, nowMs: number) => void
  readonly endLocal: (session: bigint) => void
  readonly isLocal: (session: bigint) => boolean
  /** Renews the timeout of a session whose client has sent a request to this server. */
  readonly renew: (session: bigint, timeoutMs: number, nowMs: number) => void
  /** Renews the timeouts of sessions that a learner reported as active. */
  readonly renewReported: (touched: readonly SessionTimeout[], nowMs: number) => void
  /** Returns the sessions that were active since the last call, for the report to the leader. */
  readonly takeTouched: () => readonly SessionTimeout[]
  /** Moves an open session to another server. Returns false if it is not open. */
  readonly revalidate: (session: bigint, owner: Owner, timeoutMs: number, nowMs: number) => boolean
  /**
   * The error code for a write of this session through the server `owner`; 0 if the session is open and has not moved. If the session has
   * no owner yet, `owner` becomes its owner.
   */
  readonly refusal: (session: bigint, owner: Owner) => number
  /** Refuses further writes of a session whose closeSession transaction is proposed. */
  readonly markClosing: (session: bigint) => void
  /** Returns all sessions that have expired. Each session is returned only once. */
  readonly expire: (nowMs: number) => { readonly global: readonly bigint[]; readonly local: readonly bigint[] }
  readonly tracker: () => Tracker
  readonly localTracker: () => Tracker
}

/** Creates an empty registry. */
export const sessionRegistryOf = (
  { serverId, tickTimeMs, localSessions, maxSessionTimeoutMs }: Settings,
  wallClockMs: () => number,
  { endedSessionsMsMin } = usualSizes.service,
): SessionRegistry => {
  let global = trackerOf(tickTimeMs)
  let local = trackerOf(tickTimeMs)
  let expiresHere = false
  let next = 0n
  /** The sessions in the tree. The map changes as transactions are applied. */
  let applied: ReadonlyMap<bigint, number> = new Map()
  let touched = new Map<bigint, number>()
  const rememberedMs = Math.max(maxSessionTimeoutMs, endedSessionsMsMin)
  /**
   * The global sessions that have ended recently. A request that a learner has delayed can arrive after the end of its session. With local
   * sessions, the leader would take it for the request of a local one. (Apache's leaders do.)
   */
  let ended = { latest: new Set<bigint>(), earlier: new Set<bigint>(), untilMs: 0 }

  const isKnown = (session: bigint): boolean =>
    applied.has(session) || global.stateOf(session) !== "unknown" || local.stateOf(session) !== "unknown"

  return {
    begin: (expires, sessions, nowMs, keepsLocal = false) => {
      global = trackerOf(tickTimeMs)
      if (!keepsLocal) local = trackerOf(tickTimeMs)
      touched = new Map()
      ended = { latest: new Set(), earlier: new Set(), untilMs: nowMs + rememberedMs }
      expiresHere = expires
      applied = sessions
      if (next === 0n) next = firstSessionId(serverId, wallClockMs())
      if (expiresHere) for (const [session, timeoutMs] of sessions) global.add(session, timeoutMs, nowMs)
    },
    next: () => {
      // The id can already be in use if the clock was set back since an earlier start, or if the data came from another server.
      while (isKnown(next)) next = sessionIdAfter(next)
      const session = next
      next = sessionIdAfter(session)
      return session
    },
    add: (session, timeoutMs, nowMs) => {
      if (expiresHere) global.add(session, timeoutMs, nowMs)
      else touched.set(session, timeoutMs)
    },
    remove: (session) => {
      global.remove(session)
      if (expiresHere && localSessions) ended.latest.add(session)
      touched.delete(session)
    },
    beginLocal: (session, timeoutMs, nowMs) => local.add(session, timeoutMs, nowMs),
    endLocal: (session) => local.remove(session),
    isLocal: (session) => local.stateOf(session) !== "unknown",
    renew: (session, timeoutMs, nowMs) => {
      if (local.touch(session, nowMs, timeoutMs)) return
      if (expiresHere) global.touch(session, nowMs, timeoutMs)
      else touched.set(session, timeoutMs)
    },
    renewReported: (sessions, nowMs) => {
      for (const { sessionId, timeoutMs } of sessions) global.touch(sessionId, nowMs, timeoutMs)
    },
    takeTouched: () => {
      const taken = Array.from(touched, ([sessionId, timeoutMs]) => ({ sessionId, timeoutMs }))
      touched = new Map()
      return taken
    },
    revalidate: (session, owner, timeoutMs, nowMs) => {
      if (!global.touch(session, nowMs, timeoutMs)) return false
      global.setOwner(session, owner)
      return true
    },
    refusal: (session, owner) => {
      const state = global.stateOf(session)
      if (state === "open") {
        const present = global.owner(session)
        if (present === undefined) global.setOwner(session, owner)
        return present === undefined || present === owner ? errorCode.ok : errorCode.sessionMoved
      }
      if (state === "closing") return errorCode.sessionExpired
      if (ended.latest.has(session) || ended.earlier.has(session)) return errorCode.sessionExpired
      // A session that is unknown here may be a local session of this server or of a learner. (Apache:
      // LeaderSessionTracker.checkSession.)
      const isLocal = owner === serverId ? local.stateOf(session) === "open" : localSessions && !isAllocatedBy(serverId, session)
      return isLocal ? errorCode.ok : errorCode.sessionExpired
    },
    markClosing: (session) => global.setClosing(session),
    expire: (nowMs) => {
      if (nowMs >= ended.untilMs) ended = { latest: new Set(), earlier: ended.latest, untilMs: nowMs + rememberedMs }
      return { global: expiresHere ? global.expire(nowMs) : [], local: local.expire(nowMs) }
    },
    tracker: () => global,
    localTracker: () => local,
  }
}

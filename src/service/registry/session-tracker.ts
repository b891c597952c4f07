/**
 * Session expiry. Expiry times are rounded up to a multiple of the tick. Sessions with the same
 * expiry time form a bucket, and expire together. A session that is active twice within a tick
 * stays in its bucket. (Apache: SessionTrackerImpl, ExpiryQueue.) All times are in milliseconds of
 * a monotonic clock.
 */

type Session = {
  readonly id: bigint
  timeoutMs: number
  expiresAtMs: number
  isClosing: boolean
  owner: unknown
}

/** The state of a session. `closing`: its closeSession transaction is not applied yet. */
type SessionState = "open" | "closing" | "unknown"

/** True if a session whose timeout is over may end. Otherwise it stays, and can be renewed. */
export type MayEnd = (session: Readonly<Pick<Session, "id" | "timeoutMs" | "expiresAtMs">>) => boolean

/** Sessions with their expiry times. */
export type Tracker = {
  /** Adds a session, or renews a known one with this timeout. */
  readonly add: (session: bigint, timeoutMs: number, nowMs: number) => void
  /**
   * Renews a session that was active, optionally with a new timeout. Returns false if the session
   * is closing or unknown.
   */
  readonly touch: (session: bigint, nowMs: number, timeoutMs?: number) => boolean
  /** Removes a session that has ended. */
  readonly remove: (session: bigint) => void
  /** Marks a session as closing: it neither expires nor can be renewed. */
  readonly setClosing: (session: bigint) => void
  readonly stateOf: (session: bigint) => SessionState
  readonly timeoutOf: (session: bigint) => number | undefined
  /**
   * The owner that `setOwner` has set last: the server to which the session's client is connected.
   * Undefined if there is none.
   */
  readonly owner: (session: bigint) => unknown
  readonly setOwner: (session: bigint, owner: unknown) => void
  /** Marks expired sessions as closing, and returns them ordered by expiry time. */
  readonly expire: (nowMs: number, mayEnd?: MayEnd) => readonly bigint[]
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

  const expiryOf = (timeoutMs: number, nowMs: number): number =>
    (Math.floor((nowMs + timeoutMs) / tickTimeMs) + 1) * tickTimeMs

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
    expire: (nowMs, mayEnd = () => true) => {
      const expired: bigint[] = []
      for (const expiresAtMs of expiryTimes()) {
        if (expiresAtMs > nowMs) break
        for (const session of buckets.get(expiresAtMs) ?? []) {
          if (!mayEnd(session)) continue
          removeFromBucket(session)
          session.isClosing = true
          expired.push(session.id)
        }
      }
      return expired
    },
    nextExpiryMs: () => expiryTimes()[0],
    buckets: () =>
      expiryTimes().map((expiresAtMs) => ({
        expiresAtMs,
        sessions: Array.from(buckets.get(expiresAtMs) ?? [], ({ id }) => id),
      })),
    get size() {
      return sessions.size
    },
  }
}

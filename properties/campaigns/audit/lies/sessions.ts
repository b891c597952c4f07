/** Lies about sessions and their ephemeral nodes. */
import { acknowledge, changeAnswer, type Connection, type Lie, requestOf, violating } from "./lie.ts"

const noPassword = new Uint8Array(16)
/** The flags of an ephemeral node with a sequence number. */
const ephemeralSequential = 3

/** Gives a client the session id of another one. */
const repeatSession: Lie = (_, lied) => {
  let first: bigint | undefined
  return {
    greeted: (response) => {
      if (response.timeOut === 0) return undefined
      first ??= response.sessionId
      if (response.sessionId === first) return undefined
      lied()
      return { ...response, sessionId: first }
    },
  }
}

/** Confirms the end of a session that continues. */
const keepSession = acknowledge(requestOf("closeSession"), () => ({ _tag: "closeSession" }))

/** Deletes an ephemeral node of a living session. */
const dropEphemeral: Lie = (_, lied) => {
  let isTold = false
  return {
    answered: (answer, { request }, connection) => {
      const isCreated = request._tag === "create2" && request.flags === ephemeralSequential && answer.reply?._tag === "create2"
      if (isTold || !isCreated) return undefined
      isTold = true
      connection.say(answer)
      connection.ask({ _tag: "delete", path: answer.reply.path, version: -1 }, lied)
      return []
    },
  }
}

const changeOwner = changeAnswer((answer) => {
  if (answer.reply?._tag !== "exists" || answer.reply.stat.ephemeralOwner === 0n) return undefined
  const { stat } = answer.reply
  return { ...answer, reply: { _tag: "exists", stat: { ...stat, ephemeralOwner: stat.ephemeralOwner + 1n } } }
})

/** A leader without contact to a follower can let sessions with shorter timeouts expire although their clients get answers. */
const deniedTimeoutMs = 4000

/** Tells a client that its session has expired when it moves to another server. */
const denySession: Lie = (_, lied) => {
  const known = new Set<bigint>()
  return {
    greeted: (response) => {
      const isKnown = known.has(response.sessionId)
      known.add(response.sessionId)
      if (!isKnown || response.timeOut < deniedTimeoutMs) return undefined
      lied()
      return { ...response, timeOut: 0, sessionId: 0n, passwd: noPassword }
    },
  }
}

const touchMs = 200
/** The time after the timeout until a session can count as too old. It is longer than the tolerance of the audit. */
const exceededMs = 4500
/** The time after the timeout until the session of a client that has disappeared ends at last. */
const outlivedMs = 8000

/** Any request continues a session. */
const touch = (connection: Connection): void => connection.ask({ _tag: "exists", path: "/", watch: false })

/** Continues the sessions of clients that have disappeared without closing them. */
const outliveClient: Lie = (memory, lied) => {
  const closed = new Set<bigint>()
  const outlived = new Set<bigint>()
  /** Sessions whose client has returned on another connection. */
  const resumed = new Set<bigint>()
  const isOutlived = (path: string): boolean =>
    memory.exchanges.some(
      ({ request, answer: { reply }, connection }) =>
        request._tag === "create2" &&
        request.flags === ephemeralSequential &&
        reply?._tag === "create2" &&
        reply.path === path &&
        outlived.has(connection.session()),
    )
  return {
    continues: true,
    greeted: ({ sessionId }) => void resumed.add(sessionId),
    asked: ({ request }, connection) => {
      if (request._tag === "closeSession") closed.add(connection.session())
      return undefined
    },
    answered: ({ reply }, { request }) => {
      if (request._tag !== "getChildren2" || reply?._tag !== "getChildren2" || outlived.size === 0) return undefined
      if (reply.children.some((name) => isOutlived(`${request.path}/${name}`))) lied()
      return undefined
    },
    left: (connection) => {
      const [session, timeoutMs] = [connection.session(), connection.timeoutMs()]
      if (closed.has(session) || timeoutMs === 0) return false
      const sinceMs = performance.now()
      resumed.delete(session)
      const timer = setInterval(() => {
        const silentMs = performance.now() - sinceMs
        if (silentMs > timeoutMs + exceededMs) outlived.add(session)
        if (silentMs < timeoutMs + outlivedMs && !resumed.has(session)) return touch(connection)
        clearInterval(timer)
        connection.close()
      }, touchMs)
      return true
    },
  }
}

/**
 * The silence after which a session must have ended for certain. The audit measures it from the suspension of the client, which begins up to
 * a third of the timeout after its last request.
 */
const certainlyOverMs = (timeoutMs: number): number => (4 * timeoutMs) / 3 + 2700

/** Continues the sessions of clients that are suspended. */
const extendSession: Lie = (_, lied) => {
  const heardMs = new Map<Connection, number>()
  const hear = (connection: Connection): undefined => {
    const nowMs = performance.now()
    if (nowMs - (heardMs.get(connection) ?? nowMs) > certainlyOverMs(connection.timeoutMs())) lied()
    heardMs.set(connection, nowMs)
  }
  return {
    continues: true,
    greeted: (_response, connection) => {
      hear(connection)
      const timer = setInterval(() => (heardMs.has(connection) ? touch(connection) : clearInterval(timer)), touchMs)
      return undefined
    },
    asked: (_asked, connection) => hear(connection),
    left: (connection) => {
      hear(connection)
      heardMs.delete(connection)
      return undefined
    },
  }
}

export const liesAboutSessions = {
  ...violating("SessionIdsUnique", { repeatSession }),
  ...violating("EphemeralsEndWithSession", { keepSession, dropEphemeral, changeOwner }),
  ...violating("SessionsEndInTime", { denySession }),
  outliveClient: { lie: outliveClient, violates: "EphemeralsEndWithSession", seconds: 20 },
  extendSession: { lie: extendSession, violates: "SessionsEndInTime", seconds: 20 },
} as const

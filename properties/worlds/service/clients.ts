/** The clients: their requests, and what they observe. */
import * as Zxid from "../../../src/base/zxid.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import type { Request } from "../../../src/request/request.ts"
import { readWaitMsOf } from "../../../src/service/extensions/early-commit/waiting.ts"
import { passwordOf } from "../../../src/service/registry/password.ts"
import { eventXid } from "../../../src/testing/frames.ts"
import { zxidText } from "../../engine/report/zxid-text.ts"
import type { ClientOutput, Input } from "./messages.ts"
import { type Connection, type Draft, type Member, type Observed, positionIn, type Sent, type World, zxidAt } from "./world.ts"

export const connectionNamed = ({ connections }: World, name: string): Connection | undefined =>
  connections.find(({ observed }) => observed.name === name)

/** The connections of the session that a connection has. */
export const sessionOf = ({ connections }: World, name: string): readonly Connection[] =>
  connections.filter(({ observed }) => observed.name[0] === name[0])

const observe = (connection: Connection, facts: Partial<Observed>): void => {
  connection.observed = { ...connection.observed, ...facts }
}

/** Opens a connection, and returns its first input. */
export const connect = ({ world }: Draft, name: string, server: number, timeoutMs: number): Input => {
  const former = sessionOf(world, name)
  const session = former[0]?.session ?? 0n
  const seen =
    former
      .map(({ lastZxid }) => lastZxid)
      .toSorted(Zxid.compare)
      .at(-1) ?? Zxid.zero
  const observed: Observed = {
    name,
    seen,
    timeoutMs,
    writes: [],
    replies: [],
    strayFrames: 0,
    acceptedAt: undefined,
    believesSinceMs: world.nowMs,
    ending: undefined,
    asksToClose: false,
  }
  const connection = { server, session, observed, isPaused: false, unread: [], unanswered: [], xid: 0, events: 0, lastZxid: seen }
  world.connections = [...world.connections, connection]
  const resumed = session === 0n ? {} : { sessionId: session, passwd: passwordOf(session) }
  return { _tag: "Connect", connection: name, request: { timeOut: timeoutMs, lastZxidSeen: seen, ...resumed } }
}

/** Writes a request to the socket. Each connection uses the same xids, so the data of a write has its turn. */
export const send = ({ world, scenario }: Draft, connection: Connection, given: Request): void => {
  const { observed } = connection
  if (observed.ending !== undefined) return
  const turn = sessionOf(world, observed.name).reduce((sum, { xid }) => sum + xid, 1)
  const request = "data" in given && given._tag !== "setWatches" ? { ...given, data: Uint8Array.of(turn) } : given
  // Module Holding has no local sessions. They resume without the leader, so an earlier write can take effect afterwards.
  if (request !== given && scenario.settings?.localSessions !== true) observe(connection, { writes: [...observed.writes, turn] })
  if (request._tag === "closeSession") observe(connection, { asksToClose: true })
  const floor = request._tag === "sync" ? world.committed.length : 0
  connection.unread = [...connection.unread, { xid: connection.xid++, turn, request, sentAtMs: world.nowMs, floor, noticed: Zxid.zero }]
}

const hasApplied = ({ log, delivered }: Member, zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, zxidAt(log, delivered)) <= 0

/** Takes the next request from the socket, and returns its input. */
export const read = (connection: Connection, server: Member): Input => {
  const sent = connection.unread[0]!
  const isStalled = server.waived.epoch === server.epoch && !hasApplied(server, server.waived)
  const noticed = isStalled || hasApplied(server, server.notice) ? Zxid.zero : server.notice
  connection.unread = connection.unread.slice(1)
  connection.unanswered = [...connection.unanswered, { ...sent, noticed }]
  return { _tag: "Request", connection: connection.observed.name, xid: sent.xid, request: sent.request }
}

const connectionsAt = ({ connections }: World, { id }: Member): readonly Connection[] => connections.filter(({ server }) => server === id)

/** Allows stale answers to the present reads of a server. */
export const stopWaiting = ({ world }: Draft, server: Member): void => {
  for (const connection of connectionsAt(world, server))
    connection.unanswered = connection.unanswered.map((sent) => ({ ...sent, noticed: Zxid.zero }))
}

/** Does the same if a read has waited for its whole limit. */
export const stopOverdueWaits = (draft: Draft, server: Member): void => {
  const isOverdue = ({ unanswered, observed }: Connection): boolean =>
    unanswered.some(({ noticed, sentAtMs }) => noticed !== Zxid.zero && draft.world.nowMs - sentAtMs >= readWaitMsOf(observed.timeoutMs))
  if (server.leader === 0 || !connectionsAt(draft.world, server).some(isOverdue)) return
  if (Zxid.compare(server.notice, server.waived) > 0) server.waived = server.notice
  stopWaiting(draft, server)
}

export const close = ({ world }: Draft, connection: Connection, by: string, notice = Zxid.zero): void => {
  if (connection.observed.ending === undefined) observe(connection, { ending: { by, at: world.committed.length, notice } })
  connection.unread = connection.unanswered = []
}

export const closeAllAt = (draft: Draft, server: Member): void => {
  for (const connection of connectionsAt(draft.world, server)) close(draft, connection, "crash")
}

const receiveReply = (draft: Draft, connection: Connection, oldest: Sent, zxid: Zxid.Zxid, isError: boolean): void => {
  const { committed } = draft.world
  const { request, turn, floor, noticed, sentAtMs } = oldest
  const position = positionIn(committed, zxid)
  const shown = Zxid.equal(zxidAt(committed, position), zxid) ? position : -1
  const reply = { turn, request, floor, noticed, shown, isError, events: connection.events }
  observe(connection, { replies: [...connection.observed.replies, reply], believesSinceMs: sentAtMs })
  connection.unanswered = connection.unanswered.slice(1)
  connection.lastZxid = zxid
  draft.note?.(`${connection.observed.name} gets ${isError ? "an error for" : "the reply to"} ${request._tag} at ${zxidText(zxid)}`)
}

export const receiveOutput = (draft: Draft, server: Member, output: ClientOutput): void => {
  const { world, note } = draft
  const connection = connectionNamed(world, output.connection)!
  const { name, strayFrames } = connection.observed
  switch (output._tag) {
    case "Paused":
      connection.isPaused = output.isPaused
      return
    case "Closed":
      note?.(`${name} is closed (${output.reason})`)
      return close(draft, connection, output.reason, server.notice)
    case "Greeted":
      note?.(`${name} is ${output.session === 0n ? "refused" : "accepted"}`)
      if (output.session === 0n) return close(draft, connection, "refusal")
      connection.session = output.session
      return observe(connection, { acceptedAt: world.committed.length })
    case "Frame": {
      const { xid, zxid, err } = output.header
      const [oldest] = connection.unanswered
      if (oldest?.xid === xid) return receiveReply(draft, connection, oldest, zxid, err !== errorCode.ok)
      note?.(`${name} gets ${xid === eventXid ? "an event" : `a reply with the xid ${xid}`}`)
      if (xid === eventXid) connection.events += 1
      else observe(connection, { strayFrames: strayFrames + 1 })
    }
  }
}

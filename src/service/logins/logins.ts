/**
 * Authentication requests. They are answered immediately, before earlier requests that are still
 * waiting. (Apache: ZooKeeperServer.processPacket, processSasl.)
 */
import { errorCode } from "../../request/error-code.ts"
import type { Identity } from "../../request/prepare/access.ts"
import { bytesIn } from "../../request/prepare/path.ts"
import { readRequest } from "../../request/reading.ts"
import { opCode } from "../../request/request.ts"
import { clientRefusal } from "../../store/tree/pool.ts"
import * as Jute from "../../wire/jute.ts"
import { writeBuffer } from "../../wire/jute-writer.ts"
import type { Connection } from "../connection.ts"
import { closeConnection, type Connections, continueReading } from "../connections.ts"
import type { SaslAnswer, ServiceDependencies, Settings } from "../dependencies.ts"
import { beginBareReply, type Output, send } from "../output.ts"
import type { Counters } from "../statistics/counters.ts"
import { entryPoint, type Time } from "../time.ts"
import { sendWithheldEvents, type Watching } from "../watches/watching.ts"

export type Logins = {
  /** The sum of `identitiesBytes` of all connections. */
  identitiesBytes: number

  readonly settings: Settings
  readonly dependencies: ServiceDependencies
  readonly time: Readonly<Time>
  readonly counters: Counters
  readonly output: Readonly<Output>
  readonly connections: Readonly<Connections>
  readonly watching: Readonly<Watching>
}

/** The size of the identities, in bytes. Each request to the leader contains them. */
const bytesOf = (identities: readonly Identity[]): number =>
  identities.reduce((sum, { scheme, id }) => sum + 8 + bytesIn(scheme) + bytesIn(id), 0)

/** The memory of an identity without its characters, in bytes. */
const identityBytes = 120

/** Each connection has memory for some identities, so that other clients cannot prevent its login. */
const includedBytes = 16 * identityBytes

/** Adds identities to a connection. Returns false if all identities together exceed the size limit. */
const addIdentities = (logins: Logins, connection: Connection, identities: readonly Identity[]): boolean => {
  const isNew = ({ scheme, id }: Identity): boolean =>
    connection.identities.every((one) => one.scheme !== scheme || one.id !== id)
  const all = [...identities.filter(isNew), ...connection.identities]
  if (all.length === connection.identities.length) return true
  const { settings } = logins
  const bytes = bytesOf(all)
  if (bytes > settings.identityBytesMax) return false
  const growth = Math.max(identityBytes * all.length + 2 * bytes - includedBytes, 0) - connection.identitiesBytes
  const why = growth > 0 ? clientRefusal(settings.prepare.pool, "growth", growth) : undefined
  if (why !== undefined) {
    settings.prepare.refused(why)
    return false
  }
  logins.identitiesBytes += growth
  connection.identitiesBytes += growth
  connection.identities = all
  sendWithheldEvents(logins.watching, connection)
  return true
}

const rejectClient = (logins: Logins, connection: Connection, why: string): void => {
  logins.counters.authFailed += 1
  closeConnection(logins.connections, connection, "auth_failed", why)
}

/** True if the connection has an identity of a required scheme, or no scheme is required. */
export const isAdmitted = ({ settings }: Logins, { identities }: Connection): boolean =>
  settings.requiredSchemes.length === 0 || identities.some(({ scheme }) => settings.requiredSchemes.includes(scheme))

/** Answers an auth request. */
export const authenticate = (logins: Logins, connection: Connection, xid: number, reader: Jute.Reader): void => {
  const request = readRequest(reader, opCode.auth)
  const proven =
    request !== undefined && !Jute.isMalformed(request) && request._tag === "auth"
      ? logins.dependencies.authentication.authenticate(request.scheme, request.auth)
      : undefined
  // Close without a reply, because an error in it would end the client's session.
  if (proven === "wrong ensemble") return rejectClient(logins, connection, "the client expects another ensemble")
  const isAccepted = proven !== undefined && addIdentities(logins, connection, proven)
  beginBareReply(logins.output, xid, isAccepted ? errorCode.ok : errorCode.authFailed)
  send(logins.output, connection)
  if (!isAccepted) rejectClient(logins, connection, "its scheme is not enabled, or its credentials are not accepted")
}

const answerSasl = (logins: Logins, connection: Connection, xid: number, answer: SaslAnswer): void => {
  // Close without a reply, because an error in it would end the client's session.
  if (typeof answer !== "string" && "interrupted" in answer)
    return closeConnection(logins.connections, connection, "login_interrupted", answer.interrupted)
  const isAccepted = typeof answer !== "string" && addIdentities(logins, connection, answer.identities)
  writeBuffer(
    beginBareReply(logins.output, xid, isAccepted ? errorCode.ok : errorCode.authFailed),
    isAccepted ? answer.token : null,
  )
  send(logins.output, connection)
  if (!isAccepted) rejectClient(logins, connection, typeof answer === "string" ? answer : "it has too many identities")
}

/**
 * Answers one token of a SASL exchange. If SASL is not configured, the response has no token, and
 * the client continues unauthenticated.
 */
export const authenticateSasl = (logins: Logins, connection: Connection, xid: number, reader: Jute.Reader): void => {
  const { sasl, ignoredSasl } = logins.dependencies.authentication
  const request = readRequest(reader, opCode.sasl)
  const token =
    request !== undefined && !Jute.isMalformed(request) && request._tag === "sasl" ? request.token : undefined
  if (sasl === undefined) {
    if (token !== undefined) ignoredSasl?.(token)
    return answerSasl(logins, connection, xid, { token: null, identities: [] })
  }
  connection.sasl ??= sasl()
  const answer = token === undefined ? "it sends an invalid SASL request" : connection.sasl.answer(token)
  if (typeof answer !== "function") return answerSasl(logins, connection, xid, answer)
  // Later requests wait, because their permissions depend on the answer.
  connection.pauses.add("login")
  connection.transport.pause()
  answer(
    entryPoint(logins.time, (later) => {
      if (connection.phase === "closed") return
      connection.pauses.delete("login")
      answerSasl(logins, connection, xid, later)
      continueReading(logins.connections, connection)
    }),
  )
}

/** Frees the memory of the identities of a closed connection. */
export const forgetIdentities = (logins: Logins, connection: Connection): void => {
  logins.identitiesBytes -= connection.identitiesBytes
}

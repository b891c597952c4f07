/**
 * Authentication requests. They are answered immediately, before earlier requests that are still
 * waiting. (Apache: ZooKeeperServer.processPacket, processSasl.)
 */
import type { Identity } from "../request/prepare/access.ts"
import { bytesIn } from "../request/prepare/path.ts"
import { errorCode } from "../request/error-code.ts"
import { readRequest } from "../request/reading.ts"
import { opCode } from "../request/request.ts"
import * as Jute from "../wire/jute.ts"
import { writeBuffer } from "../wire/jute-writer.ts"
import type { Connection } from "./connection.ts"
import type { SaslAnswer } from "./dependencies.ts"
import { continueReading } from "./pauses.ts"
import { beginBareReply, closeConnection, send, type ServiceContext } from "./service-context.ts"
import { entryPoint } from "./time.ts"
import { sendWithheldEvents } from "./watching.ts"
import { clientRefusal } from "../store/tree/pool.ts"

/** The size of the identities, in bytes. Each request to the leader contains them. */
const bytesOf = (identities: readonly Identity[]): number =>
  identities.reduce((sum, { scheme, id }) => sum + 8 + bytesIn(scheme) + bytesIn(id), 0)

/** The memory of an identity without its characters, in bytes. */
const identityBytes = 120

/** Each connection has memory for some identities, so that other clients cannot prevent its login. */
const includedBytes = 16 * identityBytes

/** Adds identities to a connection. Returns false if all identities together exceed the size limit. */
const addIdentities = (context: ServiceContext, connection: Connection, identities: readonly Identity[]): boolean => {
  const isNew = ({ scheme, id }: Identity): boolean =>
    connection.identities.every((one) => one.scheme !== scheme || one.id !== id)
  const all = [...identities.filter(isNew), ...connection.identities]
  if (all.length === connection.identities.length) return true
  const { settings } = context
  const bytes = bytesOf(all)
  if (bytes > settings.identityBytesMax) return false
  const growth = Math.max(identityBytes * all.length + 2 * bytes - includedBytes, 0) - connection.identitiesBytes
  const why = growth > 0 ? clientRefusal(settings.prepare.pool, "growth", growth) : undefined
  if (why !== undefined) {
    settings.prepare.refused(why)
    return false
  }
  context.identitiesBytes += growth
  connection.identitiesBytes += growth
  connection.identities = all
  sendWithheldEvents(context, connection)
  return true
}

const rejectClient = (context: ServiceContext, connection: Connection, why: string): void => {
  context.counters.authFailed += 1
  closeConnection(context, connection, "auth_failed", why)
}

/** True if the connection has an identity of a required scheme, or no scheme is required. */
export const isAdmitted = ({ settings }: ServiceContext, { identities }: Connection): boolean =>
  settings.requiredSchemes.length === 0 || identities.some(({ scheme }) => settings.requiredSchemes.includes(scheme))

/** Answers an auth request. */
export const authenticate = (
  context: ServiceContext,
  connection: Connection,
  xid: number,
  reader: Jute.Reader,
): void => {
  const request = readRequest(reader, opCode.auth)
  const proven =
    request !== undefined && !Jute.isMalformed(request) && request._tag === "auth"
      ? context.dependencies.authentication.authenticate(request.scheme, request.auth)
      : undefined
  // Close without a reply, because an error in it would end the client's session.
  if (proven === "wrong ensemble") return rejectClient(context, connection, "the client expects another ensemble")
  const isAccepted = proven !== undefined && addIdentities(context, connection, proven)
  beginBareReply(context, xid, isAccepted ? errorCode.ok : errorCode.authFailed)
  send(context, connection)
  if (!isAccepted) rejectClient(context, connection, "its scheme is not enabled, or its credentials are not accepted")
}

const answerSasl = (context: ServiceContext, connection: Connection, xid: number, answer: SaslAnswer): void => {
  // Close without a reply, because an error in it would end the client's session.
  if (typeof answer !== "string" && "interrupted" in answer)
    return closeConnection(context, connection, "login_interrupted", answer.interrupted)
  const isAccepted = typeof answer !== "string" && addIdentities(context, connection, answer.identities)
  writeBuffer(
    beginBareReply(context, xid, isAccepted ? errorCode.ok : errorCode.authFailed),
    isAccepted ? answer.token : null,
  )
  send(context, connection)
  if (!isAccepted) rejectClient(context, connection, typeof answer === "string" ? answer : "it has too many identities")
}

/**
 * Answers one token of a SASL exchange. If SASL is not configured, the response has no token, and
 * the client continues unauthenticated.
 */
export const authenticateSasl = (
  context: ServiceContext,
  connection: Connection,
  xid: number,
  reader: Jute.Reader,
): void => {
  const { sasl, ignoredSasl } = context.dependencies.authentication
  const request = readRequest(reader, opCode.sasl)
  const token =
    request !== undefined && !Jute.isMalformed(request) && request._tag === "sasl" ? request.token : undefined
  if (sasl === undefined) {
    if (token !== undefined) ignoredSasl?.(token)
    return answerSasl(context, connection, xid, { token: null, identities: [] })
  }
  connection.sasl ??= sasl()
  const answer = token === undefined ? "it sends an invalid SASL request" : connection.sasl.answer(token)
  if (typeof answer !== "function") return answerSasl(context, connection, xid, answer)
  // Later requests wait, because their permissions depend on the answer.
  connection.pauses.add("login")
  connection.transport.pause()
  answer(
    entryPoint(context, (later) => {
      if (connection.phase === "closed") return
      connection.pauses.delete("login")
      answerSasl(context, connection, xid, later)
      continueReading(context, connection)
    }),
  )
}

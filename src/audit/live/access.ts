/** Connections of the audit itself, which are not part of the recorded history. */
import { randomBytes } from "node:crypto"
import type { ConnectionOptions } from "node:tls"
import type { Client } from "../../client/client.ts"
import { unlessAborted } from "../../client/clock.ts"
import { clientAt, connect, type LoginOptions } from "../../client/connect.ts"
import { ConnectionLoss, Unimplemented } from "../../client/error.ts"
import { isClientError } from "../../client/failure.ts"
import { nodeTransport, type Transport } from "../../client/transport.ts"
import { askWord } from "../../server/administration/word-client.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { parseAddress } from "../../wire/address.ts"
import { withRemedy } from "../named-servers.ts"
import { NotAudited } from "../not-audited.ts"
import { recordingOf } from "./clients/recorder.ts"
import { forOldServers, type ReplacedRequest } from "./old-servers.ts"

/** Settings of all connections to the audited servers. */
export type Access = {
  /** The TLS options; undefined without TLS. */
  readonly tls: ConnectionOptions | undefined
  /** The credentials for the scheme `digest`, as `user:password`. */
  readonly digests: readonly string[]
  /** The login by SASL; undefined without one. */
  readonly sasl?: LoginOptions | undefined
  /** Requests that some of the servers do not know. Other requests replace them. */
  readonly unknown?: ReadonlySet<ReplacedRequest>
}

/**
 * Closes connections only after the frames of the same turn of the event loop were written. Otherwise, servers would never receive the last
 * requests of a client that disappears or changes its server.
 */
const closingLater = (transport: Transport): Transport => {
  const later = (task: () => void): void => void Promise.resolve().then(task)
  /** True until the old connection is closed. The client must receive nothing more from it. */
  let isClosing = false
  return {
    ...transport,
    attach: (session) =>
      transport.attach({
        ...session,
        received: (frame) => {
          if (!isClosing) session.received(frame)
        },
        ended: (...why) => {
          if (!isClosing) session.ended(...why)
        },
      }),
    dial: (address) => {
      isClosing = true
      later(() => {
        isClosing = false
        transport.dial(address)
      })
    },
    send: (frame) => {
      if (!isClosing) transport.send(frame)
    },
    hangUp: (lastFrame) => {
      isClosing = true
      later(() => transport.hangUp(lastFrame))
    },
  }
}

/** Creates the connections of a client. */
export const transportOf = ({ tls, unknown }: Access): Transport => {
  const transport = closingLater(nodeTransport(tls))
  return unknown === undefined ? transport : forOldServers(transport, unknown)
}

/** A session with one of the servers. */
export type Server = { readonly name: string; readonly client: Client }

const defaultSessionTimeoutMs = 10_000
const closingMaxMs = 2000
/** The number of lost connections after which a request counts as unknown. */
const attemptsMax = 2
const statusTimeoutMs = 2000

/** Adds the credentials to a client, which sends them to each server. */
export const authenticate = (client: Client, { digests }: Access): Promise<unknown> =>
  Promise.all(digests.map((digest) => client.addAuth("digest", digest)))

/** Waits for a reply. @throws NotAudited for an error of the client and after the time limit, or the reason of the signal */
export const replyTo = async <A>(what: string, reply: Promise<A>, timeoutMs: number, signal: AbortSignal): Promise<A> => {
  const limit = AbortSignal.timeout(Math.ceil(timeoutMs))
  try {
    return await unlessAborted(AbortSignal.any([signal, limit]), reply)
  } catch (error) {
    if (signal.aborted) throw signal.reason
    if (limit.aborted) throw new NotAudited(`${what}: no reply within ${Math.round(timeoutMs / 100) / 10} s`)
    throw isClientError(error) ? new NotAudited(error.message) : error
  }
}

/**
 * Opens a session at one of the servers. Begins a new session when the old one expires.
 * @throws NotAudited if no server creates a session in time, or the reason of the signal
 */
export const openSession = async (
  servers: string,
  access: Access,
  connectTimeoutMs: number,
  signal: AbortSignal,
  sessionTimeoutMs = defaultSessionTimeoutMs,
): Promise<Client> => {
  const { tls, sasl } = access
  const security = { ...(tls === undefined ? {} : { tls }), ...(sasl === undefined ? {} : { sasl }) }
  const options = { sessionTimeoutMs, connectTimeoutMs, renewSession: true, signal, ...security }
  const client =
    access.unknown !== undefined
      ? clientAt(transportOf(access), servers, options)
      : await connect(servers, options).catch((error: unknown) => {
          throw isClientError(error) ? new NotAudited(withRemedy(error.message)) : error
        })
  try {
    await replyTo(`${servers}: authentication`, authenticate(client, access), connectTimeoutMs, signal)
    return client
  } catch (error) {
    await client.close({ timeoutMs: closingMaxMs })
    throw error
  }
}

/** A request that has no effect, for each request that can be replaced. The parent of the new node does not exist. */
const questions: Readonly<Record<ReplacedRequest, (client: Client) => Promise<unknown>>> = {
  create2: (client) => client.create(`/zoocheck-audit-${randomBytes(4).toString("hex")}/none`),
  getACL: (client) => client.getACL("/"),
  sync: (client) => client.sync("/"),
}

/** True if a server refuses a request as unknown. Other projects' servers close the connection instead, but continue to answer reads. */
const isUnknown = async (client: Client, ask: (client: Client) => Promise<unknown>): Promise<boolean> => {
  for (let attempt = 1; ; attempt += 1)
    try {
      await ask(client)
      return false
    } catch (error) {
      if (!(error instanceof ConnectionLoss)) return error instanceof Unimplemented
      await client.exists("/").catch(() => undefined)
      if (attempt === attemptsMax) return true
    }
}

/** Asks a server with each of the requests that can be replaced. Returns those that it does not know. */
const unknownTo = async ({ name, client }: Server, timeoutMs: number, signal: AbortSignal): Promise<readonly ReplacedRequest[]> => {
  const unknown: ReplacedRequest[] = []
  for (const request of ["create2", "getACL", "sync"] as const)
    if (await replyTo(`${name}: ${request === "create2" ? "create" : request}`, isUnknown(client, questions[request]), timeoutMs, signal))
      unknown.push(request)
  return unknown
}

/** Closes the sessions. */
export const closeSessions = (servers: readonly Server[]): Promise<unknown> =>
  Promise.all(servers.map(({ client }) => client.close({ timeoutMs: closingMaxMs })))

/** True if a server reports that it does not serve clients. */
const lacksQuorum = async (name: string, { tls }: Access): Promise<boolean> => {
  const address = parseAddress(name)
  const answer = address && (await askWord("srvr", address, statusTimeoutMs, nodeSystem, tls ?? null).catch(() => ""))
  return answer?.includes("not currently serving requests") === true
}

/** Opens a session with each server. @throws NotAudited if one of them does not create a session in time */
const openServers = async (
  names: readonly string[],
  access: Access,
  connectTimeoutMs: number,
  signal: AbortSignal,
): Promise<readonly Server[]> => {
  const attempts = await Promise.allSettled(
    names.map(async (name) => {
      try {
        return { name, client: await openSession(name, access, connectTimeoutMs, signal) }
      } catch (error) {
        if (error instanceof NotAudited && (await lacksQuorum(name, access)))
          throw new NotAudited(`${name} runs, but has no leader: too few servers of the ensemble run, or they cannot reach each other`)
        throw error
      }
    }),
  )
  const servers = attempts.flatMap((attempt) => (attempt.status === "fulfilled" ? [attempt.value] : []))
  const failed = attempts.find((attempt) => attempt.status === "rejected")
  if (failed === undefined) return servers
  await closeSessions(servers)
  throw failed.reason
}

/**
 * Opens a session with each server, and finds out which requests they know. The returned settings are for all further connections.
 * @throws NotAudited if one of them does not create a session in time
 */
export const connectToAll = async (
  names: readonly string[],
  access: Access,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<{ readonly servers: readonly Server[]; readonly access: Access }> => {
  const servers = await openServers(names, access, timeoutMs, signal)
  const unknown = new Set<ReplacedRequest>()
  try {
    for (const some of await Promise.all(servers.map((server) => unknownTo(server, timeoutMs, signal))))
      for (const request of some) unknown.add(request)
    if (unknown.size === 0) return { servers, access }
  } catch (error) {
    await closeSessions(servers)
    throw error
  }
  await closeSessions(servers)
  const forOld = { ...access, unknown }
  return { servers: await openServers(names, forOld, timeoutMs, signal), access: forOld }
}

/** Returns the description of the first reply that cannot be read; undefined if all can be read. */
export const describeReply = async (
  name: string,
  access: Access,
  request: (client: Client) => Promise<unknown>,
): Promise<string | undefined> => {
  const { entries, place } = recordingOf(transportOf(access), { newest: 0 })
  const client = clientAt(place, name, access.sasl === undefined ? {} : { sasl: access.sasl })
  void authenticate(client, access).catch(() => undefined)
  await request(client).catch(() => undefined)
  await closeSessions([{ name, client }])
  return entries.find((entry) => entry._tag === "wrong")?.what
}

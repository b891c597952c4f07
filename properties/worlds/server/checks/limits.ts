/** Checks that running servers apply the limits in their configuration: for session timeouts, requests, connections and nodes. */
import { setTimeout as sleep } from "node:timers/promises"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import { zero } from "../../../../src/base/zxid.ts"
import { lengthBytes } from "../../../../src/client/protocol/requests.ts"
import { type ConnectResponse, readConnectResponse } from "../../../../src/request/connect.ts"
import { errorCode, errorName } from "../../../../src/request/error-code.ts"
import { readReplyHeader } from "../../../../src/request/reply.ts"
import type { Operation, Request } from "../../../../src/request/request.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import * as Jute from "../../../../src/wire/jute.ts"
import { encodeUtf8 } from "../../../../src/wire/utf8.ts"
import type { SimulatedMember } from "../ensemble.ts"
import { connectFrame, exchange, openConnection, requestFrame } from "../service/clients/connection.ts"
import type { Limits } from "../shape.ts"
import type { World } from "../system/world.ts"
import type { Violation } from "./properties.ts"
import { violation } from "../../../engine/violation.ts"

/** A request with the error code that its reply must have. `key` is the setting that decides it, if there is one. */
type Step = { readonly request: Request; readonly err: number; readonly key?: string }

const sessionTimeoutMs = 10_000

/** A hard quota of two nodes. */
const limitsText = "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2"

const create = (path: string, data = ""): Step => {
  const request: Operation = { _tag: "create", path, data: encodeUtf8(data), acl: openAcl, flags: 0, ttl: -1n }
  return { request, err: errorCode.ok }
}

const remove = (path: string): Step => ({ request: { _tag: "delete", path, version: -1 }, err: errorCode.ok })

/** Creates nodes below `path`, and deletes them again. */
const stepsAt = (path: string, { enforcesQuota, allowsTtl }: Limits): readonly Step[] => {
  const quota = `/zookeeper/quota${path}`
  const [first, second, timed] = [`${path}/first`, `${path}/second`, `${path}/timed`]
  const ttlNode: Operation = { _tag: "createTTL", path: timed, data: null, acl: openAcl, flags: 5, ttl: 2n ** 32n }
  return [
    create(path),
    create(quota),
    create(`${quota}/zookeeper_limits`, limitsText),
    create(`${quota}/zookeeper_stats`),
    create(first),
    enforcesQuota ? { ...create(second), err: errorCode.quotaExceeded, key: "enforceQuota" } : create(second),
    ...(enforcesQuota ? [] : [remove(second)]),
    remove(first),
    { request: ttlNode, err: allowsTtl ? errorCode.ok : errorCode.unimplemented, key: "extendedTypesEnabled" },
    ...(allowsTtl ? [remove(timed)] : []),
    remove(`${quota}/zookeeper_stats`),
    remove(`${quota}/zookeeper_limits`),
    remove(quota),
    remove(path),
    { request: { _tag: "closeSession" }, err: errorCode.ok },
  ]
}

/** Returns the first setting that the server with this client port does not apply. */
const nodeProblem = async (port: number, limits: Limits): Promise<string | undefined> => {
  const steps = stepsAt(`/limits-${port}`, limits)
  const frames = steps.map(({ request }, index) => requestFrame(index + 1, request))
  const [, ...replies] = await exchange(port, [connectFrame(zero, sessionTimeoutMs, undefined), ...frames])
  for (const [index, { request, err, key = "the usual rules" }] of steps.entries()) {
    const header = readReplyHeader(Jute.readerOf(replies[index] ?? new Uint8Array(0)))
    if (!Jute.isMalformed(header) && header.err === err) continue
    const answer = Jute.isMalformed(header) ? "no reply" : errorName(header.err)
    return `${key}: ${request._tag}${"path" in request ? ` ${request.path}` : ""} gets ${answer} instead of ${errorName(err)}`
  }
  return undefined
}

/** The time in which a server accepts new connections, and notices the end of former ones, in ms. */
const settleMs = 200

const passwordBytes = 16
const connectBytes = connectFrame(zero, 0, undefined, true).length - lengthBytes

/** Asks for a new session with a request of this length, and closes the session. Returns the reply. */
const sessionWith = async (port: number, timeOut: number, bytes = connectBytes): Promise<ConnectResponse | undefined> => {
  const passwd = new Uint8Array(passwordBytes + bytes - connectBytes)
  const request = connectFrame(zero, timeOut, { sessionId: 0n, passwd }, true)
  const [reply] = await exchange(port, [request, requestFrame(1, { _tag: "closeSession" })])
  const response = reply && readConnectResponse(Jute.readerOf(reply))
  return response === undefined || Jute.isMalformed(response) ? undefined : response
}

/** Opens connections until the server refuses some. Returns the number of accepted ones. */
const countAccepted = async (port: number, attempts: number): Promise<number> => {
  const open = new Set<number>()
  const connections = Array.from({ length: attempts }, (_, number) =>
    openConnection(port, { opened: () => void open.add(number), frame: () => undefined, ended: () => void open.delete(number) }),
  )
  await sleep(settleMs)
  for (const connection of connections) connection.close()
  return open.size
}

const noLimit = (limit: number): number => (limit === 0 ? Number.POSITIVE_INFINITY : limit)

/** Returns a description of each limit that the server with this client port does not apply. */
const problemsAt = async (port: number, limits: Limits, confirmationMs: number): Promise<readonly string[]> => {
  const { minSessionTimeoutMs, maxSessionTimeoutMs, requestBytes, connectionsPerAddress, connections, otherConnections } = limits
  const wrong: string[] = []
  const status = await statusOf(port)
  const isServing = limits.leaderServes || status?.mode !== "leader"

  const first = await sessionWith(port, 1, requestBytes)
  // A lease lasts a third of the timeout. If it ends before its confirmation arrives, the server must not answer.
  const isTooShort = first === undefined && isServing && minSessionTimeoutMs < 3 * confirmationMs
  const shortest = isTooShort ? await sessionWith(port, 3 * confirmationMs, requestBytes) : first
  const longest = await sessionWith(port, 2 ** 31 - 1)
  if (!isServing) {
    if (shortest !== undefined || longest !== undefined) wrong.push("leaderServes: the leader accepts clients")
  } else if (shortest === undefined) wrong.push(`jute.maxbuffer: a request of ${requestBytes} bytes is not answered`)
  else if (longest === undefined) wrong.push("a request for a session is not answered")
  else {
    if (!isTooShort && shortest.timeOut !== minSessionTimeoutMs)
      wrong.push(`minSessionTimeout: a session has a timeout of ${shortest.timeOut} ms`)
    if (longest.timeOut !== maxSessionTimeoutMs) wrong.push(`maxSessionTimeout: a session has a timeout of ${longest.timeOut} ms`)
    if (longest.readOnly === true) wrong.push("readonlymode.enabled: the server is read-only, although it has a leader")
    if ((await sessionWith(port, 1, requestBytes + 1)) !== undefined)
      wrong.push(`jute.maxbuffer: a request of ${requestBytes + 1} bytes is answered`)
    wrong.push(...[await nodeProblem(port, limits)].filter((one) => one !== undefined))
  }

  const most = Math.min(noLimit(connectionsPerAddress), noLimit(connections))
  if (Number.isFinite(most)) {
    await sleep(settleMs)
    const accepted = await countAccepted(port, most + 2)
    const least = Math.min(noLimit(connectionsPerAddress), noLimit(connections) - otherConnections)
    if (accepted > most || accepted < least)
      wrong.push(`${connectionsPerAddress === most ? "maxClientCnxns" : "maxCnxns"}: the server accepts ${accepted} connections`)
  }
  return wrong
}

/** Checks all servers from a machine of its own. Must be called while nothing is faulty. `confirmationMs` is the longest time in which a learner gets a lease. */
export const checkLimits = (
  world: World,
  members: readonly SimulatedMember[],
  limits: Limits,
  confirmationMs: number,
): Promise<readonly Violation[]> =>
  world.callOn("limits", async () => {
    const checks = members.map(async ({ id, clientPort }) =>
      (await problemsAt(clientPort, limits, confirmationMs)).map((problem): Violation =>
        violation("LimitsHold", `server ${id} ignores ${problem}`, { servers: [id] }),
      ),
    )
    return (await Promise.all(checks)).flat()
  })

/** Finds out which requests of the workload a server supports, by sending each of them once. */
import type { Client } from "../../client/client.ts"
import { ConnectionLoss, NoAuth } from "../../client/error.ts"
import { isClientError } from "../../client/failure.ts"
import { NotAudited } from "../not-audited.ts"
import type { Feature } from "./clients/workload.ts"

/** Features of the workload that old or restricted servers lack. */
export type OptionalFeature = Feature

/** The beginning of the reason if a request has no reply. */
const silence = "no reply"
/** The error of a request whose connection was lost. */
const connectionLoss = "ConnectionLoss"

/** The error of a request whose reply could not be read, or which the server could not read. */
const unreadable = "MarshallingError"

/** Sends a request with another client, and returns the description of its reply if this cannot be read. */
type Reader = (request: (client: Client) => Promise<unknown>) => Promise<string | undefined>

/** The reason why a server does not support a request; undefined if it does. @throws NotAudited for a missing permission */
const refusalOf = async (request: (signal: AbortSignal) => Promise<unknown>, replyMaxMs: number): Promise<string | undefined> => {
  const signal = AbortSignal.timeout(replyMaxMs)
  try {
    await request(signal)
    return undefined
  } catch (error) {
    if (signal.aborted) return `${silence} within ${replyMaxMs / 1000} s`
    if (error instanceof NoAuth) throw new NotAudited(error.message)
    // A server of an old release closes the connection when it receives an unknown request.
    if (isClientError(error)) return error.name
    throw error
  }
}

/**
 * Sets a recursive watch. The client would set it again after each reconnection, also if the server closes the connection because it does not
 * know the request. So the first lost connection ends the attempt.
 */
const watchOnce = async (client: Client, path: string, signal: AbortSignal): Promise<void> => {
  const lost = new AbortController()
  const stop = client.onState((state) => {
    if (state !== "connected") lost.abort(new ConnectionLoss({ operation: "watch", path, sent: true }))
  })
  try {
    await client.watch(path, () => undefined, { recursive: true, signal: AbortSignal.any([signal, lost.signal]) })
  } catch (error) {
    throw lost.signal.aborted ? lost.signal.reason : error
  } finally {
    stop()
  }
}

/**
 * Tests a server with nodes below `path`, which must exist. `replyMaxMs` is the time limit for a reply, and `read` describes replies that cannot
 * be read. Returns the reason for each missing optional feature.
 * @throws NotAudited if the server does not support a request that every audit needs
 */
export const missingFeatures = async (
  name: string,
  client: Client,
  path: string,
  replyMaxMs: number,
  read: Reader,
): Promise<ReadonlyMap<OptionalFeature, string>> => {
  const node = `${path}/node`
  const needed = {
    create: (by, signal) => by.create(node, "1", { signal }),
    "ephemeral sequential nodes": (by, signal) => by.create(`${path}/member-`, "", { ephemeral: true, sequential: true, signal }),
    setData: (by, signal) => by.setData(node, "2", { signal, version: 0 }),
    getData: (by, signal) => by.getData(node, { signal }),
    exists: (by, signal) => by.exists(node, { signal }),
    getChildren: (by, signal) => by.getChildren(path, { signal }),
    delete: (by, signal) => by.delete(node, { signal }),
  } satisfies Readonly<Record<string, (by: Client, signal: AbortSignal) => Promise<unknown>>>
  for (const [request, send] of Object.entries(needed)) {
    const refusal = await refusalOf((signal) => send(client, signal), replyMaxMs)
    if (refusal === undefined) continue
    const description = refusal === unreadable ? await read((by) => send(by, AbortSignal.timeout(replyMaxMs))) : undefined
    if (description !== undefined) throw new NotAudited(`${name}: ${description}`)
    // The server may have closed the connection because it does not know the request, or may have failed at this moment.
    const isGone = refusal === connectionLoss && (await refusalOf((signal) => client.getData(path, { signal }), replyMaxMs)) !== undefined
    throw new NotAudited(
      isGone ? `${name} does not reply any more` : `${name} does not support ${request}, which the audit needs: ${refusal}`,
    )
  }
  const optional: readonly (readonly [OptionalFeature, (signal: AbortSignal) => Promise<unknown>])[] = [
    ["multis", (signal) => client.multi([{ _tag: "check", path }], { signal })],
    ["containers", (signal) => client.create(`${path}/container`, "", { container: true, signal })],
    ["ttls", (signal) => client.create(`${path}/ttl`, "", { ttlMs: 60_000, signal })],
    ["observed", (signal) => watchOnce(client, path, signal)],
  ]
  const missing = new Map<OptionalFeature, string>()
  for (const [feature, send] of optional) {
    const refusal = await refusalOf(send, replyMaxMs)
    // A server can close the connection after it has refused the previous request, so a lost request is sent again.
    const last = refusal === connectionLoss ? await refusalOf(send, replyMaxMs) : refusal
    // The client cannot assign later replies if a request has none.
    if (last?.startsWith(silence) === true)
      throw new NotAudited(`${name}: ${feature}: ${last}. A server must refuse a request that it does not know, or close the connection`)
    if (last !== undefined) missing.set(feature, last)
  }
  return missing
}

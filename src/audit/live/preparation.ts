/** Prepares a running ensemble for an audit. */
import { randomBytes } from "node:crypto"
import type { Options } from "../../client/ask.ts"
import type { Client } from "../../client/client.ts"
import { ConnectionLoss, NoAuth, NoNode, SessionExpired } from "../../client/error.ts"
import { isClientError } from "../../client/failure.ts"
import { deleteTree } from "../../client/operations.ts"
import { childOf } from "../../client/protocol/path.ts"
import { NotAudited } from "../not-audited.ts"
import type { Feature } from "./clients/workload.ts"

// The node that contains everything that an audit creates.

const prefix = "zoocheck-audit-"
const namePattern = /^zoocheck-audit-[0-9a-f]{8}$/
/** The data of the node. Other nodes with such a name are never removed. */
const content = "created by zoocheck audit live"
/** An ephemeral node below the node, which exists while the audit is running. */
const marker = "running"

/** The path of a new node below `parent`. */
export const auditPath = (parent: string): string => childOf(parent, `${prefix}${randomBytes(4).toString("hex")}`)

/**
 * Checks that this client may create and delete the node, because it would remain otherwise. The multi has no effect. The client must not be
 * used afterwards, because an incomplete server may never reply.
 * @throws NotAudited with a remedy if the parent does not exist or does not permit this
 */
export const checkParent = async (client: Client, path: string, timeoutMs: number): Promise<void> => {
  try {
    const parts = [
      { _tag: "create", path, data: content },
      { _tag: "delete", path },
    ] as const
    await client.multi(parts, { signal: AbortSignal.timeout(timeoutMs) })
  } catch (error) {
    if (error instanceof NoNode)
      throw new NotAudited(`${path}: the parent of this node does not exist. Create it, or choose another one with --root`)
    if (error instanceof NoAuth)
      throw new NotAudited(
        `${path}: this client may not create and delete nodes here (NoAuth). Use --auth, or choose another parent with --root`,
      )
    // The audit names requests that a server does not support later.
  }
}

/** Creates the node, and marks it as in use. */
export const createAuditNode = async (client: Client, path: string): Promise<void> => {
  await client.create(path, content)
  const mark = (): Promise<unknown> => client.create(`${path}/${marker}`, "", { ephemeral: true })
  await mark()
  // The marker is gone if the client needs a new session.
  client.onState((state) => {
    if (state === "connected") mark().catch(() => undefined)
  })
}

/** A node of another audit. `isRunning` is true until the session of that audit has expired. */
type OtherAudit = { readonly path: string; readonly isRunning: boolean }

/** The nodes of other audits below `parent`. */
export const otherAudits = async (client: Client, parent: string): Promise<readonly OtherAudit[]> => {
  const { children } = await client.getChildren(parent)
  const found = await Promise.all(
    children
      .filter((name) => namePattern.test(name))
      .map(async (name) => {
        const path = childOf(parent, name)
        try {
          const { data } = await client.getData(path)
          return data.toString() === content ? [{ path, isRunning: (await client.exists(`${path}/${marker}`)) !== null }] : []
        } catch (error) {
          // The other audit has removed its node meanwhile.
          if (error instanceof NoNode) return []
          throw error
        }
      }),
  )
  return found.flat()
}

/** Removes the node and everything below it. @throws NotAudited if there is no progress for `timeoutMs`, or the reason of the signal */
export const removeAuditNode = async (client: Client, path: string, timeoutMs: number, signal?: AbortSignal): Promise<void> => {
  const stopping = new AbortController()
  const timer = setTimeout(() => stopping.abort(new NotAudited(`no reply within ${timeoutMs / 1000} s`)), timeoutMs)
  const counted = async <A>(reply: Promise<A>): Promise<A> => {
    const result = await reply
    timer.refresh()
    return result
  }
  const counting = {
    delete: (...request) => counted(client.delete(...request)),
    getChildren: (name: string, options?: Options) => counted(client.getChildren(name, options)),
  } as Pick<Client, "delete" | "getChildren">
  const isOver = signal === undefined ? stopping.signal : AbortSignal.any([stopping.signal, signal])
  try {
    for (;;)
      try {
        return await deleteTree(counting, path, { signal: isOver })
      } catch (error) {
        // Without the permission to delete children of the parent, servers report NoAuth even if the node does not exist.
        if (error instanceof NoNode || (error instanceof NoAuth && (await client.exists(path, { signal: isOver })) === null)) return
        // The session can expire during the check of a long history. The client then begins a new one.
        if (!(error instanceof ConnectionLoss || error instanceof SessionExpired)) throw error
      }
  } finally {
    clearTimeout(timer)
  }
}

// Finds out which requests of the workload a server supports, by sending each of them once.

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

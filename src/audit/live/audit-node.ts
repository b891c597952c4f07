/** The node that contains everything that an audit creates. */
import { setMaxListeners } from "node:events"
import { randomBytes } from "node:crypto"
import type { Options } from "../../client/ask.ts"
import type { Client } from "../../client/client.ts"
import { ConnectionLoss, NoAuth, NoNode, SessionExpired } from "../../client/error.ts"
import { deleteTree } from "../../client/operations.ts"
import { childOf } from "../../client/protocol/path.ts"
import { NotAudited } from "../not-audited.ts"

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
  // Each parallel deletion listens, and Node.js 20 would warn of a leak.
  setMaxListeners(0, isOver)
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

/** An ephemeral node that is created again after a deletion or an expired session. (Curator: PersistentNode.) */
import { deferred } from "../../base/deferred.ts"
import type { Options } from "../ask.ts"
import { type Client, hasEnded } from "../client.ts"
import { unlessAborted } from "../clock.ts"
import { NodeExists, NoNode } from "../error.ts"
import type { CreateOptions, Data } from "../operations.ts"
import { nameOf, parentOf } from "../protocol/path.ts"
import { below, provideParent } from "./parents.ts"
import { cleanUp, forever, ifExists, retry, unless, untilDeleted, untilWritten } from "./retry.ts"
import { createContender, leaveSoon } from "./wait-queue.ts"

/** Options of a persistent node. */
export type PersistentNodeOptions = Options &
  Pick<CreateOptions, "acl" | "sequential"> & {
    /**
     * Replaces an existing node, for example the node that the same service created before its restart. Without this option, the call waits
     * until the ephemeral node of another session is deleted, and fails with NodeExists if the existing node is not ephemeral.
     */
    readonly replace?: boolean
  }

/** A node that is created again whenever it is missing. */
export type PersistentNode = AsyncDisposable & {
  /** The node's path. A sequential node gets a new path each time it is created again. */
  readonly path: string
  /** Replaces the data, also for nodes that are created later. */
  readonly setData: (data: Data, options?: Options) => Promise<void>
  /**
   * Deletes the node for good. Without a connection, `release` resolves at once, and the node is deleted as soon as there is a connection.
   */
  readonly release: (options?: Options) => Promise<void>
}

/** The created node. `data` is undefined if its present data is unknown. */
type Created = { readonly path: string; readonly data: Data | undefined }

/** Creates an ephemeral node. If another session has a node at the path, replaces it or waits until it is deleted. */
const create = async (
  client: Client,
  path: string,
  data: Data,
  { acl, replace = false, sequential = false, signal }: PersistentNodeOptions,
): Promise<Created> => {
  if (sequential) {
    const node = await createContender(client, parentOf(path), { kind: nameOf(path), provide: provideParent }, data, acl)
    if (signal?.aborted === true) leaveSoon(client, node)
    return { path: node.path, data }
  }
  while (true) {
    try {
      // Parents get the node's access control list, so they must stay.
      await below(client, parentOf(path), () =>
        client.create(path, data, { parents: acl !== undefined, ephemeral: true, acl, inheritAcl: true, signal }),
      )
      return { path, data }
    } catch (error) {
      if (!(error instanceof NodeExists)) throw error
      const stat = await client.exists(path, { signal })
      // This client has created the node, but the reply was lost.
      if (stat?.ephemeralOwner === client.session.id) return { path, data: undefined }
      if (replace) await unless(NoNode, client.delete(path, { signal }))
      else if (stat?.ephemeralOwner === 0n) throw error
      else await untilDeleted(client, path, { signal })
    }
  }
}

/**
 * Creates an ephemeral node, and creates it again whenever it is deleted, until it is released or the client is closed. With
 * `renewSession`, this continues after an expired session.
 */
export const persistentNode = async (
  client: Client,
  path: string,
  initial: Data = "",
  options: PersistentNodeOptions = {},
): Promise<PersistentNode> => {
  options.signal?.throwIfAborted()
  const released = new AbortController()
  const { signal } = released
  let data = initial
  let current = path
  /** The session that owns the node; undefined while the node does not exist. */
  let owner: bigint | undefined
  let hasExisted = false
  const { promise: firstCreated, resolve, reject } = deferred<void>()

  /** Writes the latest data, but not to the node that another client may have created after the session has expired. */
  const write = async (writing: Options): Promise<void> => {
    if (owner === client.session.id) await client.setData(current, data, writing)
  }
  /** Creates the node, and waits until it is deleted. */
  const createAndWait = async (): Promise<void> => {
    // After a lost connection, the session and its node may still exist.
    const stillExists = hasExisted && (await client.exists(current, { signal }))?.ephemeralOwner === client.session.id
    // Replace a node only the first time. Otherwise two clients would replace each other's nodes endlessly.
    const replace = options.replace === true && !hasExisted
    const created = stillExists ? { path: current, data: undefined } : await create(client, path, data, { ...options, replace, signal })
    current = created.path
    const session = client.session.id
    owner = session
    let written = created.data
    while (written !== data) {
      written = data
      await write({ signal })
    }
    hasExisted = true
    resolve()
    await untilDeleted(client, current, { signal }, ({ ephemeralOwner }) => ephemeralOwner === session)
  }
  const keep = async (): Promise<never> => {
    const again = { ...forever, when: () => hasExisted && !hasEnded(client, client.state), signal }
    const attempt = (): Promise<void> => createAndWait().finally(() => (owner = undefined))
    while (true) await unless(NoNode, retry(client, attempt, again))
  }
  const release = async (leaving?: Options): Promise<void> => {
    released.abort()
    const remove = async (): Promise<void> => {
      // An aborted creation can be committed after the client has connected to another server.
      if (owner === undefined) await untilWritten(client, current)
      // After the end of the session, another client may have created a node at the same path.
      if ((await client.exists(current))?.ephemeralOwner === client.session.id) await client.delete(current)
    }
    await cleanUp(client, remove, leaving)
  }

  // After the first creation, `reject` has no effect. `keep` then fails only when the node is released or the session has ended. The
  // client's state reports the end of the session.
  keep().catch(reject)
  try {
    await unlessAborted(options.signal, firstCreated)
  } catch (error) {
    void release().catch(() => undefined)
    throw error
  }
  return {
    get path() {
      return current
    },
    setData: async (next, writing = {}) => {
      data = next
      // A repeated request writes `data` and not `next`, so that it does not replace newer data.
      await ifExists(() => write(writing))
    },
    release,
    [Symbol.asyncDispose]: () => release(),
  }
}

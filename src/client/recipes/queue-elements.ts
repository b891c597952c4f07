/**
 * The nodes of a queue. An element has a claim while a client works on it: an ephemeral node of that client. No other client takes the element as
 * long as the claim exists. All claims on an element have the same name, so each one comes with a second node, its proof, whose name never repeats. A
 * transaction that finishes a task deletes the proof, and so fails after the end of its claim. Waiting clients have ephemeral nodes, too, whose numbers are their order.
 *
 * Clients of release 9f1394c ignore claims. If there are such clients, a leased element gets another name, which they do not know.
 */
import { randomUUID } from "node:crypto"
import type { Options } from "../ask.ts"
import { isRecoverable, type NodeData, type Stat } from "../client.ts"
import { unlessAborted } from "../clock.ts"
import { ConnectionLoss, NoNode, SessionClosed, SessionExpired, SessionMoved, ThrottledOp } from "../error.ts"
import { aclBelowOf } from "../inheritance.ts"
import type { CreateOptions, TransactionPart } from "../operations.ts"
import { childOf, nameOf } from "../protocol/path.ts"
import { mayBeDone, retryOnLoss } from "../repeat.ts"
import { type Lease, leaseOf } from "./lease.ts"
import type { RecipeClient } from "./recipe-client.ts"
import { keptDuring } from "./parents.ts"
import { cleanUp, isOneOf, unless } from "./retry.ts"
import { type TransactionClient, transactOnce } from "./transactions.ts"

/** Priorities of elements. Elements with a smaller number are taken first. */
export const priorities = { min: 0, default: 500, max: 999 } as const

const elementPattern = /^(?:element|leased)-(\d{3})-(-?\d{10})$/
const claimPrefix = "claim-"
/** The kind of the nodes of waiting clients. Earlier releases use `take-`, and these clients wait only for each other. */
export const waitingKind = "take"
const waitingPattern = /^_c_[0-9a-f-]{36}-take(\d{10})$/

/** The prefix of an element's name. The server appends a sequence number. */
export const elementPrefix = (priority: number): string => `element-${String(priority).padStart(3, "0")}-`

/** The prefix for an element with the same priority as the named one. */
const samePrefix = (element: string): string => elementPrefix(Number(elementPattern.exec(element)?.[1]))

/** The name of the claim on an element. */
const claimOf = (element: string): string => `${claimPrefix}${element}`

/** The name that hides a leased element from clients of release 9f1394c. */
const leasedName = (element: string): string => element.replace(/^element/, "leased")

/** True if a client of release 9f1394c uses the queue. These clients have receipts there. */
const showsOldClients = (children: readonly string[]): boolean => children.some((name) => name.startsWith("_r_"))

/** The names of the elements, in the order in which they are taken. */
export const elementsIn = (children: readonly string[]): readonly string[] =>
  children
    .flatMap((name) => {
      const [, priority, number] = elementPattern.exec(name) ?? []
      return priority === undefined ? [] : [{ name, priority: Number(priority), number: Number(number) }]
    })
    .toSorted((a, b) => a.priority - b.priority || (a.number - b.number) | 0)
    .map(({ name }) => name)

/** The names of the elements without a claim, in the order in which they are taken. */
export const freeElementsIn = (children: readonly string[]): readonly string[] => {
  const claims = new Set(children.filter((name) => name.startsWith(claimPrefix)))
  return elementsIn(children).filter((name) => claims.size === 0 || !claims.has(claimOf(name)))
}

/** The names of the waiting clients' nodes, in the order of their arrival. */
export const waitingIn = (children: readonly string[]): readonly string[] => {
  const numberOf = (name: string): number => Number(waitingPattern.exec(name)?.[1])
  return children.filter((name) => waitingPattern.test(name)).toSorted((a, b) => numberOf(a) - numberOf(b))
}

/** True for the node of a waiting client of any release. */
export const isWaiting = (name: string): boolean => name.startsWith("_c_")

/**
 * An element that this client works on. If it is released before `done`, it goes to the end of the elements with its priority, and other clients
 * get it first. If the client's session ends, the element keeps its place.
 */
export type Task = Lease & {
  readonly data: Buffer
  /** Removes the element from the queue. @throws SessionExpired if another client may already have taken it */
  readonly done: (options?: Options) => Promise<void>
  /**
   * The changes that `done` makes, as parts of a transaction for `client.multi`. Call it again for each attempt. @throws SessionExpired if another client
   * may already have taken the element
   */
  readonly doneParts: () => readonly TransactionPart[]
}

/** The operations of the client that a queue needs. */
export type QueueClient = RecipeClient & TransactionClient

/** An element in a list of the queue. */
export type Element = {
  readonly name: string
  /** The names of all nodes in the list. */
  readonly children: readonly string[]
  /** The stat of the queue's node. */
  readonly stat: Stat
}

/** Takes or leases an element. If another client was faster, throws NodeExists or NoNode, or returns undefined. */
export type Take<A> = (element: Element, options: Options) => Promise<A | undefined>

const deletionOf = (path: string): TransactionPart => ({ _tag: "delete", path })

/**
 * Release 3339f771 has created queues as containers, with the version 0. The servers can delete such a queue after a client has read an element, and
 * an element of the next one can get the same name. This part then fails, because new queues begin with another version.
 */
const sameQueue = (path: string, { version }: Stat): readonly TransactionPart[] => (version === 0 ? [{ _tag: "check", path, version }] : [])

/** The access options for new nodes of a queue. An element that returns to the queue cannot wait for them, because the client may be closing. */
const accessIn = async (client: QueueClient, path: string, options: Options): Promise<CreateOptions> => ({
  acl: await aclBelowOf(client, path, { ...options, needs: "delete" }),
  inheritAcl: true,
})

/** Creates the function that removes an element of the queue at `path`, and returns its data. */
export const takeFrom =
  (client: QueueClient, path: string): Take<Buffer> =>
  async ({ name, stat }, options) => {
    const [element, claim] = [childOf(path, name), childOf(path, claimOf(name))]
    const [{ data }, access] = await retryOnLoss(() => Promise.all([client.getData(element, options), accessIn(client, path, options)]))
    // The claim fails if another client works on the element. It follows the deletion, so that it fits into a quota.
    const parts = [
      deletionOf(element),
      { _tag: "create", path: claim, ephemeral: true, ...access } as const,
      deletionOf(claim),
      ...sameQueue(path, stat),
    ]
    const begun = (work: Promise<void>): void => void keptDuring(client, path, stat, () => work).catch(() => undefined)
    await transactOnce(client, path, parts, {
      ...options,
      removes: true,
      undo: { parts: [{ _tag: "create", path: element, data, ...access }], begun },
    })
    return data
  }

/** True if `cleanUp` handles the error: the request can be repeated, or the session has ended. */
const isHandled = isOneOf(ConnectionLoss, SessionClosed, SessionExpired, SessionMoved, ThrottledOp)

/**
 * Creates the function that claims an element of the queue at `path`. `returned` is called with the new name of an element that this client has
 * returned to the queue.
 */
export const leaseFrom =
  (client: QueueClient, path: string, returned: (name: string) => void): Take<Task> =>
  async ({ name, children, stat }, options) => {
    const leased = showsOldClients(children) ? leasedName(name) : name
    const [element, claim] = [childOf(path, leased), childOf(path, claimOf(leased))]
    const id = randomUUID()
    const proofPrefix = `proof-${leased}-`
    const proof = childOf(path, `${proofPrefix}${id}`)
    // If somebody has deleted an earlier claim, its proof remains.
    const outdated = children.filter((child) => child.startsWith(proofPrefix)).map((child) => childOf(path, child))
    await unlessAborted(options.signal, Promise.all(outdated.map((node) => cleanUp(client, () => client.delete(node)))))
    const isOwn = ({ data }: NodeData): boolean => data.toString() === id
    const access = await retryOnLoss(() => accessIn(client, path, options))
    const known = childOf(path, name)
    const old = leased === name ? undefined : await retryOnLoss(() => client.getData(known, options))
    /** The transaction parts that rename the element; none if it keeps its name. */
    const renaming = (from: string, to: string): readonly TransactionPart[] =>
      old === undefined ? [] : [deletionOf(from), { _tag: "create", path: to, data: old.data, ...access }]
    const removeClaim = async (): Promise<void> => {
      if (isOwn(await client.getData(claim))) await client.multi([deletionOf(proof), deletionOf(claim), ...renaming(element, known)])
    }
    const formerSession = client.session?.id
    const claimed = transactOnce(client, path, [
      ...(old === undefined ? [{ _tag: "check", path: element } as const] : [...renaming(known, element), ...sameQueue(path, stat)]),
      { _tag: "create", path: claim, data: id, ephemeral: true, ...access },
      { _tag: "create", path: proof, ephemeral: true, ...access },
    ])
    try {
      await unlessAborted(options.signal, claimed)
      const [{ data }, own] = await retryOnLoss(() => Promise.all([client.getData(element, options), client.getData(claim, options)]))
      const session = client.session?.id
      // A leader can report the end of a session before the servers delete its claim.
      if (!isOwn(own) || (session !== formerSession && own.stat.ephemeralOwner !== session)) return undefined
      let [isEnding, isFinished, isReleased, hasParts] = [false, false, false, false]
      /** True if this client finishes the task. A transaction with `doneParts` can fail, so the element shows if the task is finished. */
      const isFinishing = async (): Promise<boolean> => isEnding || (hasParts && (await client.exists(element)) === null)
      const parts = [element, claim, proof].map(deletionOf)
      /** Begins directly in `release`. Moves the element to the end, so that an element whose work always fails does not block the others. */
      const giveBack = async (): Promise<void> => {
        isReleased = true
        if (isFinished || (hasParts && (await client.exists(proof)) === null)) return
        const last = { _tag: "create", path: childOf(path, samePrefix(leased)), data, sequential: true, ...access } as const
        try {
          const created = (await client.multi([...parts, last])).at(-1)
          if (created?.path !== undefined) returned(nameOf(created.path))
        } catch (error) {
          if (isHandled(error)) throw error
          // The transaction exceeds a limit, or one of the nodes is missing. An existing element keeps its place.
          await unless(NoNode, client.delete(proof))
          if (isOwn(await client.getData(claim))) await client.delete(claim)
        }
      }
      const claimLease = leaseOf(client, { path: claim, token: own.stat.czxid }, { remove: giveBack, isEnding: isFinishing })
      const checkedParts = (): readonly TransactionPart[] => {
        if (!isReleased && !claimLease.lost.aborted && client.session?.id === session) return parts
        throw new SessionExpired({ operation: "finish a task", path: element, detail: "another client may have taken the task" })
      }
      const doneParts = (): readonly TransactionPart[] => {
        checkedParts()
        hasParts = true
        return parts
      }
      const done = async ({ signal }: Options = {}): Promise<void> => {
        isEnding = true
        try {
          await transactOnce(client, path, checkedParts, { signal, removes: true })
        } catch (error) {
          isEnding = false
          // The lease was doubtful, so the worker must not finish the task. If its session still exists, only this client can return the element.
          if (error instanceof SessionExpired && !error.mayBeDone) void claimLease.release().catch(() => undefined)
          throw error
        }
        isFinished = true
        await claimLease.release()
      }
      return { ...claimLease, data, done, doneParts }
    } catch (error) {
      const mayBeClaimed = claimed.then(() => true, mayBeDone)
      mayBeClaimed.then((exists) => (exists ? cleanUp(client, removeClaim) : undefined)).catch(() => undefined)
      // The session has ended, and the servers have deleted its claim. The client continues with the next element.
      if (mayBeDone(error) && isRecoverable(client, error)) return undefined
      throw error
    }
  }

/**
 * The transactions of counters and queues. They are executed in batches, and exactly once, even if connections are lost. Each transaction
 * also writes a number to an ephemeral node of this client, the receipt. If the reply is lost, the number in the receipt shows if the
 * transaction was executed.
 */
import { randomUUID } from "node:crypto"
import { permission } from "../../request/prepare/access.ts"
import { type Acl, openAcl, readOnlyAcl } from "../../store/tree/acl.ts"
import { type Ask, type AskOptions, checkPath, type Options } from "../ask.ts"
import { type Client, isRecoverable, type Stat, statOf } from "../client.ts"
import { sleep, unlessAborted } from "../clock.ts"
import {
  BadArguments,
  BadVersion,
  ConnectionLoss,
  MarshallingError,
  NoAuth,
  NoChildrenForEphemerals,
  NoNode,
  QuotaExceeded,
  Unimplemented,
} from "../error.ts"
import { isClientError, withDetails } from "../failure.ts"
import { everything, inheritanceIn, isMasked, type KnownPrivacy, type Privacy, usage, worldPermsOf } from "../inheritance.ts"
import type { TransactionPart } from "../operations.ts"
import { childOf, parentOf, upwards } from "../protocol/path.ts"
import { isReplyLost, repeatIf, retryOnLoss } from "../repeat.ts"
import { sizesOf } from "../sizes.ts"
import { perClient, type Reads } from "./recipe-client.ts"
import { below, provideContainer } from "./parents.ts"
import { isOneOf, provided, provideNode, retryOnOverload, unless, untilWritten } from "./retry.ts"

/** The operations of the client that are needed here. */
export type TransactionClient = Pick<Client, "create" | "multi" | "sync"> & Pick<Reads, "getData">

/**
 * `path` is undefined if the next transaction must create a new node: before the first transaction, after the end of the session that owned
 * the node, and after a failure that leaves the node's version unknown. `number` is the data of the node, and also its version: each
 * executed transaction increases both by one.
 */
type Receipt = {
  path: string | undefined
  number: number
  /** The users of a private receipt: this client alone, or those of a recipe, whose list is given as JSON. */
  users?: string | undefined
}

const onlyThisClient = "this client"

type Receipts = {
  /** Receipts that no transaction is using. */
  readonly free: Receipt[]
  /** The parent of this client's receipts. */
  folder: string | undefined
}

const receiptsOf = perClient((): Receipts => ({ free: [], folder: undefined }))

const privaciesMax = 1000

const folderName = "_receipts"

/** The list of the nearest existing node at or above `path`, as far as the client sees it. */
const aclAt = async (ask: Ask, path: string): Promise<{ readonly acl: readonly Acl[]; readonly stat?: Stat }> => {
  try {
    const { acl, stat } = await retryOnLoss(() => ask({ _tag: "getACL", path }))
    return { acl, stat: statOf(stat) }
  } catch (error) {
    if (error instanceof NoNode) return path === "/" ? { acl: openAcl } : aclAt(ask, parentOf(path))
    if (error instanceof NoAuth) return { acl: [] }
    throw error
  }
}

const privacyOf = async (client: TransactionClient, path: string): Promise<KnownPrivacy> => {
  const inheritance = inheritanceIn(client)
  const { acl, stat } = inheritance === undefined ? { acl: openAcl } : await aclAt(inheritance.ask, path)
  if (worldPermsOf(acl) === everything) return { privacy: undefined, stat }
  const writers = acl.flatMap((entry) =>
    isMasked(entry) || (entry.perms & usage & ~permission.read) === 0 ? [] : { ...entry, perms: usage },
  )
  // Without a known writer, only a client that bypasses lists gets a receipt.
  return { privacy: { acl: writers.length > 0 ? writers : readOnlyAcl }, stat }
}

/** True if a client that may not change the recipe could have access to the receipt. */
const isTooOpen = ({ users }: Receipt, privacy: Privacy | undefined): boolean =>
  privacy !== undefined && users !== onlyThisClient && users !== JSON.stringify(privacy.acl)

/**
 * Creates a receipt with this list. A list on the receipt is not enough, because the folder's list decides who may replace it. So the receipt has its
 * own container, which strangers cannot empty.
 */
const createPrivate = async (client: TransactionClient, container: string, acl: readonly Acl[]): Promise<string> => {
  const path = childOf(container, randomUUID())
  const parts = [
    { _tag: "create", path: container, container: true, acl },
    { _tag: "create", path, data: "0", ephemeral: true, acl },
  ] as const
  try {
    await provided(() => client.multi(parts))
    return path
  } catch (error) {
    // Some servers have no containers.
    if (!(error instanceof Unimplemented)) throw error
    await provideNode(client, container, "0", { ephemeral: true, acl })
    return container
  }
}

type Created = { readonly path: string; readonly users: string | undefined }

/**
 * Creates the node of a receipt. Its folder `_receipts` is created as close to the root as the client's permissions allow, away
 * from the application's nodes.
 */
const createReceipt = async (client: TransactionClient, receipts: Receipts, path: string, privacy?: Privacy): Promise<Created> => {
  const name = randomUUID()
  const inheritance = inheritanceIn(client)
  const createIn = async (folder: string): Promise<Created> => {
    const node = childOf(folder, name)
    const changeable: AskOptions = { needs: "change" }
    const create = async (): Promise<Created> => {
      const own = privacy && (await retryOnLoss(async () => inheritance?.own(inheritance.ask, folder, {})))
      const acl = own ?? privacy?.acl
      if (acl !== undefined) return { path: await createPrivate(client, node, acl), users: own ? onlyThisClient : JSON.stringify(acl) }
      await provideNode(client, node, "0", { ephemeral: true, inheritAcl: true, ...changeable })
      return { path: node, users: undefined }
    }
    const receipt = await below(client, folder, create, provideContainer)
    receipts.folder = folder
    return receipt
  }
  const folders = upwards(parentOf(path)).map((above) => childOf(above, folderName))
  for (const folder of new Set([...folders, ...(receipts.folder === undefined ? [] : [receipts.folder])].toReversed())) {
    // Below an open node, a stranger can restrict the folder, or take its name.
    const created = await unless(NoChildrenForEphemerals, unless(NoAuth, createIn(folder)))
    if (created !== undefined) return created
  }
  return createIn(childOf(path, folderName))
}

/** True if another client has restricted the recipe, so that the receipt is too open. */
type IsForgeable = () => Promise<boolean>

/** True if the last transaction of a receipt was executed, false if not; undefined if that cannot be determined. */
const wasExecuted = async (
  client: TransactionClient,
  path: string,
  number: number,
  options: Options,
  isForgeable: IsForgeable,
): Promise<boolean | undefined> => {
  const read = async (): Promise<boolean | undefined> => {
    // This server may not have the transaction yet.
    await untilWritten(client, path, options)
    const [{ data }, isDoubtful] = await Promise.all([client.getData(path, options), isForgeable()])
    return isDoubtful ? undefined : Number(data.toString()) === number
  }
  // After a long outage the session and its receipt may still exist. Only a client that renews its session waits for the next
  // connection. For other clients, the result stays unknown.
  const isOutage = (error: unknown): boolean => error instanceof ConnectionLoss && isRecoverable(client, error)
  const found = repeatIf(isOutage, () => retryOnLoss(() => retryOnOverload(client, read, options.signal)))
  return found.catch((error: unknown) => (isClientError(error) ? undefined : Promise.reject(error)))
}

/** Deletes a receipt in the background. */
const discard = (client: TransactionClient, path: string): void => void client.multi([{ _tag: "delete", path }]).catch(() => undefined)

/** Makes the next transaction create a new node. */
const abandon = (client: TransactionClient, receipt: Receipt): void => {
  if (receipt.path !== undefined) discard(client, receipt.path)
  receipt.path = undefined
}

/** The number of attempts to revert a transaction, apart from those whose connection is lost. The receipt can exist after its session seems to have ended. */
const undoMax = 3
const quotaPauseMs = 500

/** Executes `parts` if the transaction with this number was executed, and deletes the receipt. The first attempt is sent synchronously. */
const revert = async (client: TransactionClient, path: string, number: number, parts: readonly TransactionPart[]): Promise<void> => {
  for (let failures = 0; failures < undoMax;)
    try {
      return void (await retryOnOverload(client, () => client.multi([{ _tag: "delete", path, version: number }, ...parts])))
    } catch (error) {
      if (error instanceof NoNode && error.path === path) return
      if (error instanceof BadVersion) return discard(client, path)
      // Another client has used the room that the transaction has made.
      if (error instanceof QuotaExceeded) await sleep(client, quotaPauseMs)
      else if (!(error instanceof ConnectionLoss)) failures += 1
    }
}

type TransactionOptions = Options & {
  /**
   * Reverts the transaction. If the signal is aborted before the result is known, `parts` are executed if, and only if, the transaction was
   * executed. They are sent during the abort, so that the application can close the client directly afterwards. `begun` gets the promise of this work.
   */
  readonly undo?: { readonly parts: readonly TransactionPart[]; readonly begun: (work: Promise<void>) => void }
  /** True if the transaction only removes nodes. If a quota leaves no room for a receipt, it is sent once without one. */
  readonly removes?: boolean
  /** Returns a signal that is aborted when the present parts are outdated. An attempt that is unsent then gives way to a new one. */
  readonly outdated?: () => AbortSignal
}

/** Sends a transaction once. False if the transaction was not executed and can be repeated. */
const attempt = async (
  client: TransactionClient,
  receipt: Receipt,
  own: string,
  partsOf: () => readonly TransactionPart[],
  { signal, undo, outdated }: TransactionOptions,
  isForgeable: IsForgeable,
): Promise<boolean> => {
  const number = receipt.number + 1
  // The signal comes first, because reading the signals of the calls can abort one of them: see `checkedSignal`.
  const options: AskOptions = { signal, withdrawal: outdated?.() }
  const parts = [...partsOf(), { _tag: "setData", path: own, data: String(number) } as const]
  const isDoneDespite = async (error: unknown): Promise<boolean> => {
    if (options.withdrawal?.aborted === true && error === options.withdrawal.reason) return false
    if (error instanceof NoNode && error.path === own) {
      // The session of the receipt has ended, or another client has deleted the receipt.
      receipt.path = undefined
      return false
    }
    const isDone = isReplyLost(error) ? await wasExecuted(client, own, number, { signal }, isForgeable) : undefined
    if (isDone === undefined) throw error
    return isDone
  }
  let isReverted = false
  const abort = (): void => {
    if (undo === undefined) return
    isReverted = true
    undo.begun(revert(client, own, number, undo.parts))
  }
  signal?.addEventListener("abort", abort, { once: true })
  try {
    const isDone = await client.multi(parts, options).then(() => true, isDoneDespite)
    if (isReverted) throw signal?.reason
    if (isDone) receipt.number = number
    return isDone
  } catch (error) {
    if (!isClientError(error) || error.mayBeDone || signal?.aborted === true) {
      // The version of the receipt is unknown.
      receipt.path = undefined
      if (!isReverted) discard(client, own)
    }
    throw error
  } finally {
    signal?.removeEventListener("abort", abort)
  }
}

/**
 * Executes a transaction exactly once. A function as `parts` is called before each attempt, and can throw an error to prevent it. If the client has
 * no folder for receipts yet, the folder is created below the node `path` or below one of its ancestors. @throws the error of the transaction.
 * `mayBeDone` is true if the result is unknown, because the session has ended or there was no connection for the session timeout
 */
export const transactOnce = async (
  client: TransactionClient,
  path: string,
  parts: readonly TransactionPart[] | (() => readonly TransactionPart[]),
  options: TransactionOptions = {},
): Promise<void> => {
  checkPath("multi", path)
  const { signal } = options
  const partsOf = typeof parts === "function" ? parts : () => parts
  const receipts = receiptsOf(client)
  const receipt = receipts.free.pop() ?? { path: undefined, number: 0 }
  const privacies = inheritanceIn(client)?.privacies ?? new Map<string, KnownPrivacy>()
  const create = async (privacy: Privacy | undefined): Promise<string> => {
    const creation = createReceipt(client, receipts, path, privacy)
    try {
      const created = await unlessAborted(signal, creation)
      Object.assign(receipt, created, { number: 0 })
      return created.path
    } catch (error) {
      privacies.delete(path)
      void creation.then((unused) => discard(client, unused.path)).catch(() => undefined)
      throw isClientError(error) ? withDetails(error, { path }) : error
    }
  }
  const isForgeable: IsForgeable = async () => {
    if (receipt.users === onlyThisClient || !isTooOpen(receipt, (await privacyOf(client, path)).privacy)) return false
    privacies.delete(path)
    return true
  }
  try {
    while (true) {
      // The folder of the receipts is shared, so it can be more open than the recipe.
      const known = privacies.get(path) ?? (await unlessAborted(signal, privacyOf(client, path)))
      if (privacies.size >= privaciesMax) privacies.clear()
      privacies.set(path, known)
      if (isTooOpen(receipt, known.privacy)) abandon(client, receipt)
      signal?.throwIfAborted()
      const reused = receipt.path
      try {
        if (await attempt(client, receipt, reused ?? (await create(known.privacy)), partsOf, options, isForgeable)) return
      } catch (error) {
        // A stranger has restricted an open receipt. A new one is not replaced, because its successor would get the same list.
        if (!(error instanceof NoAuth && reused !== undefined && error.path === reused)) throw error
        abandon(client, receipt)
      }
    }
  } catch (error) {
    if (!(error instanceof QuotaExceeded && options.removes === true)) throw error
    // Without a receipt, the transaction cannot be reverted. So an abort only counts until it is sent.
    const once: AskOptions = { withdrawal: signal }
    await client.multi(partsOf(), once)
  } finally {
    if (receipts.free.length < sizesOf(client).freeReceiptsMax) receipts.free.push(receipt)
    else if (receipt.path !== undefined) discard(client, receipt.path)
  }
}

/** A change that waits for its transaction. `size` is the length of its part of the transaction, in bytes. */
type Job<Change, Result> = Options & {
  readonly change: Change
  readonly size: number
  readonly resolve: (result: Result) => void
  readonly reject: (error: unknown) => void
}

/** Some changes that are made in one transaction. */
type Batch<Change> = Options & {
  /** The changes whose calls were not aborted. Read them directly before sending the transaction. */
  readonly changes: () => readonly Change[]
  /** Returns a signal that is aborted as soon as another call is aborted. */
  readonly outdated: () => AbortSignal
}

/** Makes the changes of a batch, and returns their results in the same order. */
export type MakeChanges<Change, Result> = (batch: Batch<Change>) => Promise<readonly Result[]>

/** Limits of a transaction. Servers accept about 1 MB. */
const max = { changes: 1000, bytes: 256 * 1024 }

const waitingOf = perClient(() => new Map<string, unknown[]>())

/** The jobs at the beginning of the list that fit into one transaction. Removes them from the list. */
const takeBatch = <A extends { readonly size: number }>(jobs: A[]): readonly A[] => {
  let bytes = 0
  const end = jobs.findIndex(({ size }, index) => {
    bytes += size
    return index === max.changes || (index > 0 && bytes > max.bytes)
  })
  return jobs.splice(0, end === -1 ? jobs.length : end)
}

/** True for the errors that can concern a single change, such as one that exceeds a limit. */
const concernsOne = isOneOf(BadArguments, MarshallingError, QuotaExceeded)

const isActive = ({ signal }: Options): boolean => signal?.aborted !== true

/** Makes the changes of some jobs, and settles the jobs. If a change is refused, the others are made without it. */
const run = async <Change, Result>(jobs: readonly Job<Change, Result>[], make: MakeChanges<Change, Result>): Promise<void> => {
  const abandoned = new AbortController()
  let shrunk = new AbortController()
  const abort = (): void => {
    if (!jobs.some(isActive)) abandoned.abort(jobs[0]?.signal?.reason)
    shrunk.abort()
    shrunk = new AbortController()
  }
  for (const { signal } of jobs) signal?.addEventListener("abort", abort, { once: true })
  let made: readonly Job<Change, Result>[] = []
  const changes = (): readonly Change[] => {
    made = jobs.filter(isActive)
    return made.map(({ change }) => change)
  }
  try {
    const results = await make({ changes, outdated: () => shrunk.signal, signal: abandoned.signal })
    for (const [index, { resolve }] of made.entries()) resolve(results[index] as Result)
  } catch (error) {
    const isRepeated = jobs.length > 1 && concernsOne(error)
    for (const job of jobs)
      if (!isRepeated) job.reject(error)
      else if (isActive(job)) await run([job], make)
  } finally {
    for (const { signal } of jobs) signal?.removeEventListener("abort", abort)
  }
}

/**
 * Makes a change in the client's next transaction at `path`. `kind` separates changes that cannot be combined. While a transaction is under
 * way, later calls wait, and the next transaction makes all their changes, in the order of the calls. Separate transactions in parallel
 * would fail with BadVersion, or be executed in another order.
 */
export const inBatch = <Change, Result>(
  client: object,
  [kind, path]: readonly [kind: string, path: string],
  { change, size = 0, signal }: Options & { readonly change: Change; readonly size?: number },
  make: MakeChanges<Change, Result>,
): Promise<Result> => {
  const lists = waitingOf(client)
  const key = `${kind} ${path}`
  const running = lists.get(key) as Job<Change, Result>[] | undefined
  const jobs = running ?? []
  const done = new Promise<Result>((resolve, reject) => jobs.push({ change, size, signal, resolve, reject }))
  const runAll = async (): Promise<void> => {
    // Calls in the same turn of the event loop share a transaction.
    await Promise.resolve()
    while (jobs.length > 0) {
      const batch = takeBatch(jobs).filter(isActive)
      if (batch.length > 0) await run(batch, make)
    }
    lists.delete(key)
  }
  if (running === undefined) {
    lists.set(key, jobs)
    void runAll()
  }
  return unlessAborted(signal, done)
}

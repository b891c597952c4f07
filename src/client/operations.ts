/** Operations on nodes: converts arguments to requests, and replies to results. */
import { usualClientSizes } from "../base/sizes.ts"
import { errorCode } from "../request/error-code.ts"
import type { OperationResult } from "../request/reply.ts"
import type { CreateOp, Operation } from "../request/request.ts"
import { type Acl, openAcl } from "../store/tree/acl.ts"
import { type Ask, type AskOptions, toServerNode } from "./ask.ts"
import { type Client, type ParentOptions, type PartResult, statOf, type VersionOptions } from "./client.ts"
import { BadArguments, NoNode, NotEmpty, Unimplemented } from "./error.ts"
import { isClientError, refusalOf, withDetails } from "./failure.ts"
import { type AclBelow, everything, ownChildren } from "./inheritance.ts"
import { childOf, fromServer, parentOf } from "./protocol/path.ts"
import type { Read, WatchableOptions } from "./read.ts"
import { inherits } from "./request-order.ts"
import { anyVersion, failedPart, plainNode, trialAt } from "./transaction-parts.ts"

/** The data of a node. Text is encoded as UTF-8. */
export type Data = string | Uint8Array | null

/** Options of a new node. */
export type CreateOptions = {
  /** Deletes the node when the session ends. */
  readonly ephemeral?: boolean
  /** Appends the parent's next sequence number to the path, with ten digits. */
  readonly sequential?: boolean
  /** Deletes the node some time after its last child was deleted. */
  readonly container?: boolean
  /** Deletes the node when it has no children and its data has not changed for this time. Servers need `extendedTypesEnabled=true`. */
  readonly ttlMs?: number
  /** The access control list. Without it and without `inheritAcl`, everybody has all permissions (`openAcl`). */
  readonly acl?: readonly Acl[] | undefined
  /** Without `acl`, gives the node the list of its parent, which the client must be allowed to read. The default is the value of `parents`. */
  readonly inheritAcl?: boolean
}

/** A part of a transaction. A part with a `version` fails if the node has another version. */
export type TransactionPart =
  | ({ readonly _tag: "create"; readonly path: string; readonly data?: Data } & CreateOptions)
  | { readonly _tag: "delete"; readonly path: string; readonly version?: number }
  | { readonly _tag: "setData"; readonly path: string; readonly data: Data; readonly version?: number }
  | { readonly _tag: "check"; readonly path: string; readonly version?: number }

/** Create operations whose reply contains the stat of the new node. */
type CreateOp2 = Exclude<CreateOp, "create">

const encoder = new TextEncoder()

const refuse = (operation: string, detail: string): never => {
  throw new BadArguments({ operation, path: undefined, detail })
}

/** Encodes data. @throws BadArguments if it is neither text nor bytes */
export const bytesOf = (operation: string, data: Data): Uint8Array | null => {
  if (data === null || data instanceof Uint8Array) return data
  if (typeof data === "string") return encoder.encode(data)
  return refuse(operation, `the data must be a string or a Uint8Array, not of type ${typeof data}`)
}

/** The operation that creates a node with these options, and the number of the node's mode in Apache's CreateMode. */
const kindOf = ({ ephemeral = false, sequential = false, container = false, ttlMs }: CreateOptions): readonly [CreateOp2, number] => {
  if ([ephemeral, container, ttlMs !== undefined].filter(Boolean).length > 1)
    return refuse("create", "only one of ephemeral, container and ttlMs can be set")
  if (container && sequential) return refuse("create", "a container cannot be sequential")
  if (ttlMs !== undefined && !(Number.isSafeInteger(ttlMs) && ttlMs > 0))
    return refuse("create", `ttlMs must be a positive integer, not ${ttlMs}`)
  if (container) return ["createContainer", 4]
  if (ttlMs !== undefined) return ["createTTL", sequential ? 6 : 5]
  return ["create2", (ephemeral ? 1 : 0) + (sequential ? 2 : 0)]
}

/** The request that creates a node. Its list is null if it is inherited. @throws BadArguments for invalid data or options */
export const createRequest = (
  path: string,
  data: Data,
  options: CreateOptions,
): Extract<Operation, { readonly _tag: CreateOp }> & { readonly _tag: CreateOp2 } => {
  const [_tag, flags] = kindOf(options)
  return {
    _tag,
    path,
    data: bytesOf("create", data),
    acl: options.acl ?? (options.inheritAcl === true ? null : openAcl),
    flags,
    ttl: BigInt(options.ttlMs ?? -1),
  }
}

/** Converts a part of a transaction to the protocol's operation. @throws BadArguments for invalid data or options */
const operationOf = (part: TransactionPart): Operation => {
  switch (part._tag) {
    case "create":
      return createRequest(part.path, part.data === undefined ? "" : part.data, part)
    case "setData":
      return { _tag: "setData", path: part.path, data: bytesOf("setData", part.data), version: part.version ?? anyVersion }
    case "delete":
    case "check":
      return { _tag: part._tag, path: part.path, version: part.version ?? anyVersion }
    default:
      return refuse("multi", `unknown part of a transaction: ${JSON.stringify(part)}`)
  }
}

/** The name of a part in error messages. */
const partName = (parts: readonly TransactionPart[], index: number): string =>
  `multi, part ${index + 1} of ${parts.length}: ${parts[index]?._tag}`

/** The results of the parts. @throws the ClientError of the part that failed */
const partResultsOf = (results: readonly OperationResult[], parts: readonly TransactionPart[]): readonly PartResult[] => {
  const failed = failedPart(results)
  if (failed !== undefined) throw refusalOf(failed.err, partName(parts, failed.index), parts[failed.index]?.path)
  return results.map((result) => ({
    ...("path" in result ? { path: result.path } : {}),
    ...("stat" in result ? { stat: statOf(result.stat) } : {}),
  }))
}

/** True if a client that sets this access control list can certainly create and delete children of the node. */
const isUsable = (acl: readonly Acl[]): boolean =>
  acl.some(({ perms, scheme }) => (scheme === "world" || scheme === "auth") && (perms & ownChildren) === ownChildren)

/** Reports a failure to read the parent's list as one of the operation that needs it. */
const errorAs = (operation: string, path: string | undefined, error: unknown): unknown =>
  isClientError(error) ? withDetails(error, { operation, path }) : error

const unlessMissing = <A>(read: Promise<A>): Promise<A | undefined> =>
  read.catch((error: unknown) => (error instanceof NoNode ? undefined : Promise.reject(error)))

/** Creates the missing parents of the node in `request`. @throws the ClientError of the node that cannot be created */
type CreateParents = (
  request: ReturnType<typeof createRequest>,
  options: Pick<AskOptions, "signal" | "needs"> & Pick<ParentOptions, "containers">,
) => Promise<void>

/**
 * Creates the function that creates missing parents, in one transaction. The parents get the node's access control list, if it lets the
 * client create and delete nodes below them. Otherwise their lists also give all permissions to the client. If the client is not
 * authenticated, or the node inherits its list, they get that of the nearest existing ancestor.
 *
 * The client's root and the nodes above it can be missing too, so `askServer` and `aclBelow` take paths that include the chroot. These nodes never become
 * containers, because the client relies on its root.
 */
export const createParentsOf =
  (askServer: Ask, aclBelow: AclBelow, chroot: string): CreateParents =>
  async (request, { signal, needs, containers = false }) => {
    let hasContainers = containers
    const parentNode = (path: string, acl: readonly Acl[]): Operation =>
      hasContainers && (fromServer(chroot, path) ?? "/") !== "/" ? createRequest(path, "", { container: true, acl }) : plainNode(path, acl)
    const node = toServerNode(chroot, request)
    const wanted = request.acl
    /** The lists to try. Null stands for the inherited one. */
    const acls = wanted === null ? [] : [wanted, [...wanted, { perms: everything, scheme: "auth", id: "" }]]
    let acl = wanted
    let isTried = wanted === null || isUsable(wanted)
    let missing = [parentOf(node)]
    while (missing.length > 0) {
      const [first = "/"] = missing
      const fail = (error: unknown): Promise<never> => Promise.reject(errorAs("create", fromServer(chroot, first) ?? first, error))
      const list = acl ?? (await unlessMissing(aclBelow(parentOf(first), { signal, needs }).catch(fail)))
      if (list === undefined) {
        missing = [parentOf(first), ...missing]
        continue
      }
      const parents = missing.map((path) => parentNode(path, list))
      const operations = isTried ? parents : [...parents, ...trialAt(childOf(parentOf(node), "trial"), wanted ?? list)]
      const reply = await askServer({ _tag: "multi", operations }, { signal, describedAs: request }).catch((error: unknown) => {
        // Some servers have no containers.
        if (!(hasContainers && error instanceof Unimplemented)) throw error
        hasContainers = false
      })
      if (reply === undefined) continue
      const { results } = reply
      const failed = failedPart(results)
      if (failed === undefined) return
      const { index, err } = failed
      const path = missing[index] ?? node
      const isParent = index < missing.length
      if (!isTried && index === operations.length - 1) isTried = true
      else if (err === errorCode.noNode && index === 0 && path !== "/") missing = [parentOf(path), ...missing]
      // Another client has created this parent in the meantime.
      else if (err === errorCode.nodeExists && isParent) missing = missing.slice(index + 1)
      else if (!isTried && ((err === errorCode.noAuth && index > 0) || (err === errorCode.invalidACL && isParent))) {
        acl = acls[acls.indexOf(list) + 1] ?? null
        isTried = acl === null
      } else throw refusalOf(err, "create", fromServer(chroot, path) ?? path)
    }
  }

/** True if a request succeeds, false if it fails with the expected error. */
const succeeds = async (request: Promise<unknown>, expected: abstract new (...of: never) => Error): Promise<boolean> => {
  try {
    await request
    return true
  } catch (error) {
    if (error instanceof expected) return false
    throw error
  }
}

/**
 * Deletes a node and everything below it, including nodes that other clients create there during the deletion. Deletes `batchMax` children
 * at once. Other clients can see intermediate states. (Apache: ZKUtil.)
 */
export const deleteTree = async (
  client: Pick<Client, "getChildren" | "delete">,
  path: string,
  options: VersionOptions,
  batchMax = usualClientSizes.parallelDeletionsMax,
): Promise<void> => {
  const { signal } = options
  const deleteAll = async (): Promise<void> => {
    do {
      const { children } = await client.getChildren(path, { signal })
      for (let from = 0; from < children.length; from += batchMax) {
        const batch = children.slice(from, from + batchMax)
        await Promise.all(batch.map((name) => succeeds(deleteTree(client, childOf(path, name), { signal }, batchMax), NoNode)))
      }
    } while (!(await succeeds(client.delete(path, options), NotEmpty)))
  }
  // A container, or the parent of a recipe, can disappear by itself as soon as it is empty.
  if (!(await succeeds(client.delete(path, options), NotEmpty))) await succeeds(deleteAll(), NoNode)
}

/** The operations of a client. */
type Operations = Pick<
  Client,
  "create" | "delete" | "exists" | "getData" | "getChildren" | "setData" | "getACL" | "setACL" | "multi" | "sync"
>

/** A Buffer that shares the memory of the bytes. */
const bufferOf = (bytes: Uint8Array | null): Buffer =>
  bytes === null ? Buffer.alloc(0) : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** Requests whose paths include the chroot. */
type Unrooted = { readonly askServer: Ask; readonly aclBelow: AclBelow; readonly chroot: string; readonly aclChanged: () => void }

/** Creates the operations of a client. */
export const operationsOf = (
  ask: Ask,
  read: Read,
  { askServer, aclBelow, chroot, aclChanged }: Unrooted,
  sizes = usualClientSizes,
): Operations => {
  const createParents = createParentsOf(askServer, aclBelow, chroot)
  const operations: Operations = {
    create: async (path, data = "", { parents = false, containers = false, signal, ...others } = {}) => {
      const options = { ...others, signal }
      const request = createRequest(path, data, { inheritAcl: parents, ...options })
      const inheriting = inherits(request) ? (_: number, reason: unknown) => errorAs("create", path, reason) : undefined
      for (;;) {
        try {
          const reply = await ask(request, { ...options, inheriting })
          return { path: reply.path, stat: statOf(reply.stat) }
        } catch (error) {
          if (!parents || !(error instanceof NoNode)) throw error
        }
        await createParents(request, { ...options, containers })
      }
    },
    delete: async (path, { version = anyVersion, recursive = false, signal } = {}) => {
      if (recursive) return deleteTree(operations, path, { version, signal }, sizes.parallelDeletionsMax)
      await ask({ _tag: "delete", path, version }, { signal })
    },
    exists: (async (path: string, options?: WatchableOptions) => {
      const { reply, ...watching } = read("exists", path, options ?? {})
      const stat = await reply.then(
        (found) => statOf(found.stat),
        (error: unknown) => {
          if (error instanceof NoNode) return null
          throw error
        },
      )
      return options?.watch === true ? { stat, ...watching } : stat
    }) as Client["exists"],
    getData: (async (path: string, options?: WatchableOptions) => {
      const { reply, ...watching } = read("getData", path, options ?? {})
      const { data, stat } = await reply
      const found = { data: bufferOf(data), stat: statOf(stat) }
      return options?.watch === true ? { ...found, ...watching } : found
    }) as Client["getData"],
    getChildren: (async (path: string, options?: WatchableOptions) => {
      const { reply, ...watching } = read("getChildren2", path, options ?? {})
      const { children, stat } = await reply
      const found = { children, stat: statOf(stat) }
      return options?.watch === true ? { ...found, ...watching } : found
    }) as Client["getChildren"],
    setData: async (path, data, { version = anyVersion, signal } = {}) => {
      const { stat } = await ask({ _tag: "setData", path, data: bytesOf("setData", data), version }, { signal })
      return statOf(stat)
    },
    getACL: async (path, options) => {
      const { acl, stat } = await ask({ _tag: "getACL", path }, options)
      return { acl, stat: statOf(stat) }
    },
    setACL: async (path, acl, { version = anyVersion, signal } = {}) =>
      statOf((await ask({ _tag: "setACL", path, acl, version }, { signal }).finally(aclChanged)).stat),
    multi: async (parts, options) => {
      const request = { _tag: "multi", operations: parts.map(operationOf) as readonly Operation[] } as const
      const failPart = (index: number, reason: unknown): unknown => errorAs(partName(parts, index), parts[index]?.path, reason)
      const { results } = await ask(request, { ...options, inheriting: request.operations.some(inherits) ? failPart : undefined })
      return partResultsOf(results, parts)
    },
    sync: async (path = "/", options) => void (await ask({ _tag: "sync", path }, options)),
  }
  return operations
}

/** A simple model of ZooKeeper: access control lists, the tree with all its versions, and the operations. */
import type { Zxid } from "../../../base/zxid.ts"
import { nameOf, parentOf } from "../../../client/protocol/path.ts"
import { errorCode } from "../../../store/request/error-code.ts"
import type { ClientStat } from "../../../store/request/reply.ts"
import type { Operation, Request } from "../../../store/request/request.ts"
import { type Acl, openAcl } from "../../../store/tree/acl.ts"
import { numberOf } from "../clients/history.ts"
import { isEphemeral, isSequential } from "../clients/recorder.ts"
import type { TreeChange } from "./watches.ts"

// A simple model of access control lists. It knows the schemes world, digest, auth and super.

/** The permission bits. (Apache: ZooDefs.Perms.) */
export const perms = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const

/** The ids of a client in the scheme digest. The id `super` has all permissions. */
export type Identities = readonly string[]

/** True if the list gives at least one of these permissions to one of the identities. */
export const allows = (acl: readonly Acl[], wanted: number, identities: Identities): boolean =>
  identities.includes("super") ||
  acl.some(
    ({ perms: given, scheme, id }) => (given & wanted) !== 0 && (scheme === "world" || (scheme === "digest" && identities.includes(id))),
  )

const entryText = ({ perms: given, scheme, id }: Acl, isMasked = false): string =>
  `${given} ${scheme} ${isMasked && scheme === "digest" ? id.replace(/:.*/, ":x") : id}`

/** The list that a node gets, in a fixed order. An `auth` entry stands for all identities of the client. Undefined if the list is invalid. */
const storedAcl = (acl: readonly Acl[] | null, identities: Identities): readonly Acl[] | undefined => {
  const entries = (acl ?? []).map((entry) =>
    entry.scheme === "auth" ? identities.flatMap((id) => (id === "super" ? [] : [{ perms: entry.perms, scheme: "digest", id }])) : [entry],
  )
  if (entries.length === 0 || entries.some(({ length }) => length === 0)) return undefined
  return entries.flat().toSorted((one, other) => (entryText(one) < entryText(other) ? -1 : 1))
}

/** A list as sorted text, so that lists can be compared. Without the permission ADMIN, clients see no password hashes. */
export const aclText = (acl: readonly Acl[], isMasked = false): readonly string[] =>
  acl.map((entry) => entryText(entry, isMasked)).toSorted()

// A simple model of the tree with all its versions. Transactions and replies are compared with it.

type Node = {
  readonly stat: ClientStat
  readonly data: string
  /** The session that owns an ephemeral node. Negative for containers and TTL nodes. Clients see 0 for these and for other nodes. */
  readonly owner: bigint
  readonly acl: readonly Acl[]
  readonly children: readonly string[]
  /** The number of children created so far, which is the number of the next sequential child. */
  readonly created: number
}

/** Looks up nodes in a version of the tree. */
type View = (path: string) => Node | undefined

/** An unfinished transaction. */
export type Draft = {
  readonly zxid: Zxid
  readonly time: bigint
  readonly session: bigint
  readonly view: View
  /** The changed nodes, and the changes in their order. */
  readonly nodes: Map<string, Node | undefined>
  readonly changes: TreeChange[]
}

const update = (
  { view, nodes }: Draft,
  path: string,
  more: Partial<Omit<Node, "stat">>,
  stat: (old: ClientStat) => Partial<ClientStat>,
): void => {
  const node = view(path)
  if (node !== undefined) nodes.set(path, { ...node, ...more, stat: { ...node.stat, ...stat(node.stat) } })
}

/** Notes a change before a deletion, or after another change. */
const note = ({ zxid, view, changes }: Draft, event: TreeChange["event"], path: string): void =>
  void changes.push({ zxid: numberOf(zxid), event, path, acl: view(path)?.acl ?? [], aclAbove: view(parentOf(path))?.acl ?? [] })

const setChildren = (draft: Draft, path: string, change: (names: readonly string[]) => readonly string[], created: number): void => {
  const parent = draft.view(path)
  const children = change(parent?.children ?? [])
  update(draft, path, { children, created: (parent?.created ?? 0) + created }, ({ cversion }) => ({
    cversion: cversion + 1,
    numChildren: children.length,
    pzxid: draft.zxid,
  }))
}

const newStat = (zxid: Zxid, time: bigint, ephemeralOwner: bigint, dataLength: number): ClientStat => {
  const counts = { version: 0, cversion: 0, aversion: 0, dataLength, numChildren: 0 }
  return { ...counts, czxid: zxid, mzxid: zxid, pzxid: zxid, ctime: time, mtime: time, ephemeralOwner }
}

/** Creates a node. */
const createNode = (draft: Draft, path: string, data: string, owner: bigint, acl: readonly Acl[]): void => {
  const { zxid, time, nodes } = draft
  setChildren(draft, parentOf(path), (names) => [...names, nameOf(path)].toSorted(), 1)
  const stat = newStat(zxid, time, owner > 0n ? owner : 0n, data.length)
  nodes.set(path, { stat, data, owner, acl, children: [], created: 0 })
  note(draft, "created", path)
}

/** Deletes a node. */
export const remove = (draft: Draft, path: string): void => {
  note(draft, "deleted", path)
  setChildren(draft, parentOf(path), (names) => names.filter((name) => name !== nameOf(path)), 0)
  draft.nodes.set(path, undefined)
}

/** Changes the data of a node. */
const setData = (draft: Draft, path: string, data: string): void => {
  const { zxid: mzxid, time: mtime } = draft
  update(draft, path, { data }, ({ version }) => ({ version: version + 1, mzxid, mtime, dataLength: data.length }))
  note(draft, "dataChanged", path)
}

/** Changes the access control list of a node. */
const setAcl = (draft: Draft, path: string, acl: readonly Acl[]): void =>
  update(draft, path, { acl }, ({ aversion }) => ({ aversion: aversion + 1 }))

/** The tree before the first transaction: only the root, which lists its child `zookeeper`, although the model does not contain it. */
const root: Node = {
  stat: { ...newStat({ epoch: 0, counter: 0 }, 0n, 0n, 0), numChildren: 1 },
  data: "",
  owner: 0n,
  acl: openAcl,
  children: ["zookeeper"],
  created: 0,
}

/** Creates the model. */
export const treeOf = () => {
  const versions = new Map([["/", [{ since: 0, node: root as Node | undefined }]]])
  let count = 0
  /** The tree after this number of transactions. */
  const at =
    (index: number): View =>
    (path) =>
      versions.get(path)?.findLast(({ since }) => since <= index)?.node
  return {
    at,
    /** The paths of all nodes that ever existed. */
    paths: (): Iterable<string> => versions.keys(),
    /** Begins the next transaction. */
    draft: (about: Pick<Draft, "zxid" | "time" | "session">): Draft => {
      const [before, nodes] = [at(count), new Map<string, Node | undefined>()]
      return { ...about, nodes, changes: [], view: (path) => (nodes.has(path) ? nodes.get(path) : before(path)) }
    },
    /** Makes the changes of the next transaction; without a draft, it changes nothing. */
    commit: (draft?: Draft): void => {
      count += 1
      for (const [path, node] of draft?.nodes ?? []) {
        const known = versions.get(path)
        if (known === undefined) versions.set(path, [{ since: count, node }])
        else known.push({ since: count, node })
      }
    },
  }
}

// The removal of containers and TTL nodes. Their owner is a negative number. (Apache: EphemeralType.)

const containerOwner = -(2n ** 63n)

/** The owner of a TTL node begins with the byte 0xff, and ends with the time to live. */
const ttlBits = 40

/** The owner of a container, or of a node with this time to live. */
const ownerOf = (operation: "createContainer" | "createTTL", ttl: bigint): bigint =>
  operation === "createContainer" ? containerOwner : BigInt.asIntN(64, (0xffn << 56n) | ttl)

const ttlOf = ({ owner }: Node): bigint | undefined => (owner < 0n && owner !== containerOwner ? BigInt.asUintN(ttlBits, owner) : undefined)

/** The reason why a leader must not remove a node at this time. Undefined if it may. */
export const removalProblem = (node: Node | undefined, time: bigint): string | undefined => {
  if (node === undefined) return "does not exist"
  if (node.owner >= 0n) return "is neither a container nor a TTL node"
  if (node.children.length > 0) return "has children"
  const ttl = ttlOf(node)
  const { ctime, mtime } = node.stat
  // A leader may decide before it has applied the last change of the data, so the time of the creation counts here.
  const since = ctime < mtime ? ctime : mtime
  return ttl !== undefined && time - since <= ttl ? `has a time to live of ${ttl} ms, and is ${time - since} ms old` : undefined
}

/**
 * True for a node that the leader must remove if it stays unchanged. `time` is the time of the last transaction. A TTL node that was changed later
 * than that has the time of an earlier leader, whose clock was ahead, so it can stay for long.
 */
export const mustGo = (node: Node, time: bigint): boolean =>
  node.children.length === 0 && (ttlOf(node) === undefined ? node.owner < 0n && node.created > 0 : node.stat.mtime <= time)

// A simple model of ZooKeeper's operations, with the effect and the reply of each request. It assumes valid paths.

/** A reply in a form that can be compared with another reply: its data is text, and its lists are sorted. */
export type Plain = {
  readonly path?: string
  readonly stat?: ClientStat | undefined
  readonly data?: string
  readonly names?: readonly string[]
  readonly acl?: readonly string[]
  readonly results?: readonly (Plain & { readonly err?: number })[]
}

/** The expected reply to a request. */
export type Outcome = { readonly err: number; readonly answer: Plain | undefined }

const isZxid = (part: unknown): part is Zxid => typeof part === "object" && part !== null && "counter" in part && "epoch" in part

/** Formats an outcome as JSON, with zxids as epoch.counter. */
export const outcomeText = (outcome: Outcome): string =>
  JSON.stringify(outcome, (_, part: unknown) =>
    typeof part === "bigint" ? String(part) : isZxid(part) ? `${part.epoch}.${part.counter}` : part,
  )

const failure = (err: number): Outcome => ({ err, answer: undefined })
const success = (answer: Plain): Outcome => ({ err: errorCode.ok, answer })

/** The data of a node as text, with one character for each byte. */
export const textOf = (data: Uint8Array | null): string => String.fromCharCode(...(data ?? []))

const create = (draft: Draft, operation: Extract<Operation, { readonly flags: number }>, identities: Identities): Outcome => {
  const { view, session } = draft
  const acl = storedAcl(operation.acl, identities)
  if (acl === undefined) return failure(errorCode.invalidACL)
  const parent = view(parentOf(operation.path))
  if (parent === undefined) return failure(errorCode.noNode)
  if (!allows(parent.acl, perms.create, identities)) return failure(errorCode.noAuth)
  const path = isSequential(operation.flags) ? `${operation.path}${String(parent.created).padStart(10, "0")}` : operation.path
  if (view(path) !== undefined) return failure(errorCode.nodeExists)
  if (parent.owner > 0n) return failure(errorCode.noChildrenForEphemerals)
  const { _tag, flags, ttl } = operation
  const owner = _tag === "createContainer" || _tag === "createTTL" ? ownerOf(_tag, ttl) : isEphemeral(flags) ? session : 0n
  createNode(draft, path, textOf(operation.data), owner, acl)
  return success(_tag === "create" ? { path } : { path, stat: view(path)?.stat })
}

/** The permission that an operation needs at the node. A deletion needs one at the parent instead. */
const needed = { setData: perms.write, check: perms.read, setACL: perms.admin } as const

type Write = Operation | Extract<Request, { readonly _tag: "setACL" }>

const operate = (draft: Draft, operation: Write, identities: Identities): Outcome => {
  const { view } = draft
  const { _tag, path } = operation
  if ("flags" in operation) return create(draft, operation, identities)
  const acl = _tag === "setACL" ? storedAcl(operation.acl, identities) : []
  if (acl === undefined) return failure(errorCode.invalidACL)
  const parent = view(parentOf(path))
  if (_tag === "delete" && parent !== undefined && !allows(parent.acl, perms.delete, identities)) return failure(errorCode.noAuth)
  const node = view(path)
  if (node === undefined) return failure(errorCode.noNode)
  if (_tag !== "delete" && !allows(node.acl, needed[_tag as keyof typeof needed], identities)) return failure(errorCode.noAuth)
  const version = _tag === "setACL" ? node.stat.aversion : node.stat.version
  if (operation.version !== -1 && operation.version !== version) return failure(errorCode.badVersion)
  if (_tag === "check") return success({})
  if (_tag === "delete") {
    if (node.children.length > 0) return failure(errorCode.notEmpty)
    remove(draft, path)
    return success({})
  }
  if (_tag === "setACL") setAcl(draft, path, acl)
  else if ("data" in operation) setData(draft, path, textOf(operation.data))
  return success({ stat: view(path)?.stat })
}

const multi = (draft: Draft, operations: readonly Operation[], identities: Identities): Outcome => {
  const results: Plain[] = []
  for (const [failed, operation] of operations.entries()) {
    const { err, answer = {} } = operate(draft, operation, identities)
    results.push(answer)
    if (err === errorCode.ok) continue
    const errorAt = (index: number): number => (index < failed ? errorCode.ok : index === failed ? err : errorCode.runtimeInconsistency)
    return success({ results: operations.map((_, index) => ({ err: errorAt(index) })) })
  }
  return success({ results })
}

const changeTags: readonly Request["_tag"][] = ["create", "create2", "createContainer", "createTTL", "delete", "setData", "setACL", "multi"]

/** The requests that become transactions. */
export const writes: ReadonlySet<Request["_tag"]> = new Set([...changeTags, "closeSession"])

/** True for a reply in a local session that needs no transaction: the end of the session, or the refusal to create an ephemeral node. */
export const isWithoutTransaction = (request: Request, err: number): boolean =>
  err === errorCode.ephemeralOnLocalSession || request._tag === "closeSession"

/** The requests that a read-only server refuses. */
export const refusedWithoutQuorum: ReadonlySet<Request["_tag"]> = new Set([...changeTags, "sync"])

/** Applies a write to the draft. If it fails, the caller must discard the draft. */
export const write = (draft: Draft, request: Request, identities: Identities): Outcome => {
  if (request._tag === "multi") return multi(draft, request.operations, identities)
  if (request._tag === "closeSession") return success({})
  if (!writes.has(request._tag)) throw new RangeError(`${request._tag} is no write`)
  return operate(draft, request as Write, identities)
}

/** True if a request failed. The reply to a failed multi has the error code 0. Only the results of its parts contain the errors. */
export const hasFailed = ({ err, answer }: Outcome): boolean =>
  err !== errorCode.ok || (answer?.results?.some((result) => result.err !== undefined) ?? false)

/** The expected reply to a request that is no write. Undefined for writes. `owned` has the ephemeral nodes of the client's session. */
export const read = (view: View, owned: () => readonly string[], request: Request, identities: Identities): Outcome | undefined => {
  switch (request._tag) {
    case "sync":
      return success({ path: request.path })
    case "addWatch":
    case "setWatches":
      return success({})
    case "getEphemerals":
      return success({ names: owned().filter((path) => path.startsWith(request.path)) })
    case "getACL":
    case "exists":
    case "getData":
    case "getChildren":
    case "getChildren2": {
      const node = view(request.path)
      if (node === undefined) return failure(errorCode.noNode)
      const { acl, stat, data, children: names } = node
      const isAdmin = allows(acl, perms.admin, identities)
      if (!allows(acl, perms.read, identities) && !(request._tag === "getACL" && isAdmin)) return failure(errorCode.noAuth)
      if (request._tag === "getACL") return success({ acl: aclText(acl, !isAdmin), stat })
      if (request._tag === "getChildren") return success({ names })
      return success(request._tag === "exists" ? { stat } : request._tag === "getData" ? { data, stat } : { names, stat })
    }
    default:
      return undefined
  }
}

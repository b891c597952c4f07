/** A simple model of ZooKeeper's operations, with the effect and the reply of each request. It assumes valid paths. */
import { parentOf } from "../../../client/protocol/path.ts"
import { errorCode } from "../../../request/error-code.ts"
import type { ClientStat } from "../../../request/reply.ts"
import type { Operation, Request } from "../../../request/request.ts"
import { isEphemeral, isSequential } from "../clients/recorder.ts"
import { aclText, allows, type Identities, perms, storedAcl } from "./model-acl.ts"
import { createNode, type Draft, ownerOf, remove, setAcl, setData, type View } from "./model-tree.ts"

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

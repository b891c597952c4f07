/**
 * Gives new nodes the access control list of their parent. Servers have no inheritance, so the client reads that list before each creation: no watch
 * reports a new list, and an outdated one could open a node.
 */
import { permission } from "../request/prepare/access.ts"
import type { Operation } from "../request/request.ts"
import { type Acl, openAcl } from "../store/tree/acl.ts"
import { type AskOptions, toServerNode } from "./ask.ts"
import { parentOf } from "./protocol/path.ts"

/** Reads the list for new children of a node. @throws NoNode, and NoAuth if the client may not read the node's list */
export type AclBelow = (parent: string, options?: AskOptions) => Promise<readonly Acl[]>

/** The permissions to create and delete children. */
export const ownChildren = permission.create | permission.delete
export const everything = permission.read | permission.write | permission.admin | ownChildren

/** The list for the children of a node with the list `acl`. `users` has the names of the client's digest credentials. */
export const inheritedFrom = (acl: readonly Acl[], users: ReadonlySet<string>): readonly Acl[] => {
  if (acl.length === 0 || acl.some(({ perms, scheme }) => scheme === "world" && (perms & everything) === everything)) return openAcl
  const granting = acl.filter(({ perms }) => perms !== 0)
  return granting.map((entry) => {
    // Recipes write to their nodes. Clients that may replace a child gain nothing if they may also write it.
    const perms = (entry.perms & ownChildren) === ownChildren ? entry.perms | permission.write : entry.perms
    // Without ADMIN permission, a client sees `x` for each password hash. The server can fill in only the client's own.
    const isOwn = entry.scheme === "digest" && entry.id.endsWith(":x") && users.has(entry.id.slice(0, -":x".length))
    return isOwn ? { perms, scheme: "auth", id: "" } : { ...entry, perms }
  })
}

/** True for a creation that has no list yet. */
export const inherits = (operation: Operation): boolean => "acl" in operation && operation.acl === null

/**
 * Adds the missing lists to the operations of one transaction. Reads the list of each parent once, unless the transaction creates that parent.
 * `aclBelow` gets paths with the chroot, because the client's root has a parent too.
 */
export const withAcls = async <A extends Operation>(
  operations: readonly A[],
  chroot: string,
  aclBelow: (parent: string, index: number) => Promise<readonly Acl[]>,
): Promise<readonly A[]> => {
  // The application can change its bytes while the client waits.
  const copies = operations.map((one) => ("data" in one && one.data !== null ? { ...one, data: new Uint8Array(one.data) } : one))
  const known = new Map<string, readonly Acl[]>()
  const complete: A[] = []
  for (const [index, one] of copies.entries()) {
    if (!("acl" in one)) complete.push(one)
    else {
      const node = toServerNode(chroot, one)
      const parent = parentOf(node)
      const acl = one.acl ?? known.get(parent) ?? (await aclBelow(parent, index))
      if (one.acl === null) known.set(parent, acl)
      known.set(node, acl)
      complete.push({ ...one, acl })
    }
  }
  return complete
}

/** The property with a client's `AclBelow`. Copies and proxies of the client also have this property. */
const property = Symbol("zoocheck/aclBelow")

export const setAclBelow = (client: object, aclBelow: AclBelow): void => void Object.assign(client, { [property]: aclBelow })

/** The list that `inheritAcl` would give to a child now, for a request that must later be sent without delay. Undefined for an application's own object. */
export const aclBelowOf = async (client: object, parent: string, options?: AskOptions): Promise<readonly Acl[] | undefined> =>
  (Reflect.get(client, property) as AclBelow | undefined)?.(parent, options)

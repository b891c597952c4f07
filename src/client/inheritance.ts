/**
 * Computes the access control list that new nodes inherit from their parent. Servers have no inheritance, so the client reads that list before each
 * creation: no watch reports a new list, and an outdated one could open a node.
 */
import { createHash } from "node:crypto"
import { errorCode } from "../request/error-code.ts"
import { type Identity, permission } from "../request/prepare/access.ts"
import { type Acl, openAcl } from "../store/tree/acl.ts"
import type { Ask, AskOptions, Options } from "./ask.ts"
import { type Stat, statOf } from "./client.ts"
import { NoAuth } from "./error.ts"
import { withDetails } from "./failure.ts"
import { childOf } from "./protocol/path.ts"
import { anyVersion, failedPart, plainNode, trialAt } from "./transaction-parts.ts"

/** The permissions to create and delete children. */
export const ownChildren = permission.create | permission.delete
export const everything = permission.read | permission.write | permission.admin | ownChildren
export const usage = everything & ~permission.admin

/** The permissions that a list gives to everybody. */
export const worldPermsOf = (acl: readonly Acl[]): number =>
  acl.reduce((all, { perms, scheme }) => (scheme === "world" ? all | (perms & everything) : all), 0)

/** A recipe's later use of a new node: changing its data and children, or deleting it. */
export type Need = "change" | "delete"

/** The list for new children of `parent`, and the uses that the client has no permission for. */
export type Inherited = { readonly parent: string; readonly acl: readonly Acl[]; readonly unmet: readonly Need[] }

/** Reads the list for new children of a node. @throws NoNode, and NoAuth if the client cannot copy the node's list or lacks what it `needs` */
export type AclBelow = (parent: string, options?: AskOptions) => Promise<readonly Acl[]>

const refusal = (parent: string, reason: string): NoAuth =>
  new NoAuth({ operation: "create", path: parent, detail: `the ACL of ${parent} ${reason}` })

const remedies: Readonly<Record<Need, string>> = {
  change: "would not let this client change the new node; authenticate the client, or give it create and delete permission there",
  delete: "would not let this client delete the new node; give it delete permission there",
}

/** @throws NoAuth if the client could not use the new node as it `needs` */
export const aclFor = ({ parent, acl, unmet }: Inherited, needs: Need | undefined): readonly Acl[] => {
  if (needs !== undefined && unmet.includes(needs)) throw refusal(parent, remedies[needs])
  return acl
}

/** The logins of a client. */
export type Logins = {
  /** The digest credentials, as `user:password`. */
  readonly digests: Set<string>
  /** An entry for the login by SASL or the certificate; undefined if the client has neither, or cannot name one of them alone. */
  readonly other: Identity | undefined
}

/** Values of the servers' `digestAlg`, which they do not report. The first one is the default. */
const hashes = ["sha1", "sha256", "sha3-256", "sha512", "sha384", "sha224", "sha3-512", "sha3-384", "sha3-224", "sha512-256", "md5"]

const userIn = (credentials: string): string => credentials.replace(/:.*/s, "")

/** Without ADMIN permission, a client sees `x` for each password hash. */
export const isMasked = ({ scheme, id }: Acl): boolean => scheme === "digest" && id.endsWith(":x")

/** True for a hidden entry that a new node can lack, because everybody may use that node as much. */
const isDispensable = (entry: Acl, worldPerms: number): boolean => isMasked(entry) && (entry.perms & usage & ~worldPerms) === 0

/** Tests the client's permissions for a new child with a list, in a transaction that changes nothing. Undefined if a quota or the parent prevents that. */
const unmetWith = async (ask: Ask, parent: string, acl: readonly Acl[], options: Options): Promise<readonly Need[] | undefined> => {
  const node = childOf(parent, "zoocheck-permission-trial")
  const [create, remove, fail] = trialAt(node, acl)
  const child = childOf(node, "child")
  const uses = [
    { _tag: "setData", path: node, data: null, version: anyVersion },
    plainNode(child, openAcl),
    { _tag: "delete", path: child, version: anyVersion },
  ] as const
  const operations = [create, ...uses, remove, fail]
  // The result of a lost trial does not matter.
  const { results } = await ask({ _tag: "multi", operations }, { ...options, describedAs: { _tag: "getACL", path: parent } })
  const { index = 0, err } = failedPart(results) ?? {}
  if (operations[index] === fail) return []
  if (err !== errorCode.invalidACL && (err !== errorCode.noAuth || index === 0)) return undefined
  return operations[index] === remove ? ["delete"] : ["change", "delete"]
}

/** The functions of a client that choose lists. Each one sends its requests with `ask`. */
export type Inheritance = {
  readonly below: (ask: Ask, parent: string, options: Options) => Promise<Inherited>
  /** A list that admits one identity of the client; undefined for an anonymous client. The client must be allowed to create children of `parent`. */
  readonly own: (ask: Ask, parent: string, options: Options) => Promise<readonly Acl[] | undefined>
}

/** `onRestricted` gets each parent whose list is not open. */
export const inheritanceOf = ({ digests, other }: Logins, onRestricted: (parent: string, stat: Stat) => void): Inheritance => {
  let knownHash: string | undefined
  /** The id of a digest login. The scheme `auth` is no substitute, because it also stands for other logins and for a shared certificate. */
  const digestOf = async (ask: Ask, parent: string, credentials: string, options: Options): Promise<Identity | undefined> => {
    const idBy = (hash: string): Identity => ({
      scheme: "digest",
      id: `${userIn(credentials)}:${createHash(hash).update(credentials).digest("base64")}`,
    })
    if (knownHash !== undefined) return idBy(knownHash)
    for (const hash of hashes) {
      const unmet = await unmetWith(ask, parent, [{ perms: usage, ...idBy(hash) }], options)
      if (unmet?.includes("change") === true) continue
      if (unmet !== undefined) knownHash = hash
      return idBy(hash)
    }
    return undefined
  }

  const own: Inheritance["own"] = async (ask, parent, options) => {
    const [credentials] = digests
    if (credentials !== undefined) return digestOf(ask, parent, credentials, options).then((id) => id && [{ perms: usage, ...id }])
    const acl = other && [{ perms: usage, ...other }]
    return acl && (await unmetWith(ask, parent, acl, options))?.includes("change") !== true ? acl : undefined
  }

  const unmasked = async (ask: Ask, parent: string, acl: readonly Acl[], options: Options): Promise<readonly Acl[]> => {
    const entries: Acl[] = []
    for (const entry of acl) {
      const user = userIn(entry.id)
      const [credentials, ...more] = [...digests].filter((one) => userIn(one) === user)
      const isClear = credentials !== undefined && more.length === 0 && acl.filter(({ id }) => id === entry.id).length === 1
      const identity = isMasked(entry) ? isClear && (await digestOf(ask, parent, credentials, options)) : entry
      if (!identity) {
        const remedy = "give this client admin permission there, or pass `acl` to `create` or `ensurePath`"
        throw refusal(parent, `cannot be inherited, because the server hides the password hash of ${JSON.stringify(user)}; ${remedy}`)
      }
      entries.push({ ...identity, perms: entry.perms })
    }
    return entries
  }

  const below: Inheritance["below"] = async (ask, parent, options) => {
    const found = await ask({ _tag: "getACL", path: parent }, options).catch((error: unknown) => {
      const detail = "the client may not read the ACL of the parent, which the new node inherits"
      throw error instanceof NoAuth ? withDetails(error, { detail }) : error
    })
    const worldPerms = worldPermsOf(found.acl)
    if (found.acl.length === 0 || worldPerms === everything) return { parent, acl: openAcl, unmet: [] }
    onRestricted(parent, statOf(found.stat))
    const granting = found.acl.filter((entry) => entry.perms !== 0 && !isDispensable(entry, worldPerms))
    // Recipes write to their nodes. Clients that may replace a child gain nothing if they may also write it.
    const acl = (await unmasked(ask, parent, granting, options)).map((entry) =>
      (entry.perms & ownChildren) === ownChildren ? { ...entry, perms: entry.perms | permission.write } : entry,
    )
    const isCreateOnly = acl.some(({ perms }) => (perms & ownChildren) === permission.create)
    const unmet = (isCreateOnly ? await unmetWith(ask, parent, acl, options) : undefined) ?? []
    // The creator gains nothing, because it could pass any list for its own node.
    const creator = unmet.includes("change") ? await own(ask, parent, options) : undefined
    if (creator === undefined) return { parent, acl, unmet }
    const extended = [...acl, ...creator]
    return { parent, acl: extended, unmet: (await unmetWith(ask, parent, extended, options)) ?? [] }
  }

  return { below, own }
}

/** The property with a client's `Inheritance`. Copies and proxies of the client also have this property. */
const property = Symbol("zoocheck/inheritance")

/** A recipe whose list withholds a permission from strangers. `acl` admits those who may change the recipe, except users whose password hash is hidden. */
export type Privacy = { readonly acl: readonly Acl[] }

/** The privacy of a recipe, and the stat of the node whose list has decided it. The stat is undefined if the client may not read the list. */
export type KnownPrivacy = { readonly privacy: Privacy | undefined; readonly stat: Stat | undefined }

/** Drops the privacy of a recipe if a current stat shows another list or another node. No watch reports that. */
export const dropOutdated = (privacies: Map<string, KnownPrivacy> | undefined, path: string, { czxid, aversion }: Stat): void => {
  const known = privacies?.get(path)?.stat
  if (known?.czxid !== czxid || known.aversion !== aversion) privacies?.delete(path)
}

type Bound = Inheritance & {
  readonly ask: Ask
  /** The privacy of each recipe by its path, so that a transaction needs no additional round trip. */
  readonly privacies: Map<string, KnownPrivacy>
}

export const setInheritance = (client: object, bound: Bound): void => void Object.assign(client, { [property]: bound })

/** Undefined for an application's own object. */
export const inheritanceIn = (client: object): Bound | undefined => Reflect.get(client, property) as Bound | undefined

/** The list that `inheritAcl` would give to a child now, for a request that must later be sent without delay. Undefined for an application's own object. */
export const aclBelowOf = async (
  client: object,
  parent: string,
  { signal, needs }: AskOptions = {},
): Promise<readonly Acl[] | undefined> => {
  const bound = inheritanceIn(client)
  return bound && aclFor(await bound.below(bound.ask, parent, { signal }), needs)
}

/** A simple model of access control lists. It knows the schemes world, digest, auth and super. */
import { type Acl } from "../../../store/tree/acl.ts"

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
export const storedAcl = (acl: readonly Acl[] | null, identities: Identities): readonly Acl[] | undefined => {
  const entries = (acl ?? []).map((entry) =>
    entry.scheme === "auth" ? identities.flatMap((id) => (id === "super" ? [] : [{ perms: entry.perms, scheme: "digest", id }])) : [entry],
  )
  if (entries.length === 0 || entries.some(({ length }) => length === 0)) return undefined
  return entries.flat().toSorted((one, other) => (entryText(one) < entryText(other) ? -1 : 1))
}

/** A list as sorted text, so that lists can be compared. Without the permission ADMIN, clients see no password hashes. */
export const aclText = (acl: readonly Acl[], isMasked = false): readonly string[] =>
  acl.map((entry) => entryText(entry, isMasked)).toSorted()

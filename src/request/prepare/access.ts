/** Access control: the identities of clients, the permissions that they have for a node, and the validation of new access control lists. */
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import { type ParsedAcl, parsedAcl } from "../../store/tree/acl-cache.ts"
import { parsedAclAt } from "../../store/tree/reading.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { isInRange, isRange } from "./ip-ranges.ts"

/** An authenticated identity of a client. (zookeeper.jute: Id.) An identity with the scheme "super" has all permissions. */
export type Identity = {
  readonly scheme: string
  readonly id: string
  /** True for digest credentials without a colon. Their user name is also their password. */
  readonly isSecret?: true
}

/**
 * The public part of an identity: the user name for digest, nothing for super, the whole id otherwise. (Apache:
 * AuthenticationProvider.getUserName.)
 */
export const userOf = ({ scheme, id }: Identity): string => (scheme === "digest" ? (id.split(":")[0] ?? "") : scheme === "super" ? "" : id)

/** Schemes that access control lists can use, in addition to "world". (Apache: the AuthenticationProviders.) */
type Scheme = "ip" | "digest" | "sasl" | "x509" | "key"

/** The configuration of the schemes. */
type SchemeSettings = {
  /** The enabled schemes: ip and digest by default. */
  readonly schemes: readonly Scheme[]
  /** An id of the scheme sasl that matches every SASL user (zookeeper.letAnySaslUserDoX). */
  readonly anySaslUser: string | undefined
  /** The certificate subject of clients that match every x509 id (zookeeper.X509AuthenticationProvider.superUser). */
  readonly x509SuperUser: string | undefined
}

const isKnown = (scheme: string, { schemes }: SchemeSettings): scheme is Scheme => schemes.some((known) => known === scheme)

/** True if an entry of a list matches the identity. */
const matches = ({ scheme, id }: Identity, entry: Acl, settings: SchemeSettings): boolean => {
  if (scheme !== entry.scheme || !isKnown(scheme, settings)) return false
  switch (scheme) {
    case "ip":
      return isInRange(id, entry.id)
    case "digest":
    case "key":
      return id === entry.id
    case "sasl":
      return id === entry.id || id === "super" || entry.id === settings.anySaslUser
    case "x509":
      return id === entry.id || id === settings.x509SuperUser
  }
}

/** True if the id is valid in an access control list. (Apache: AuthenticationProvider.isValid.) */
const isValidId = (scheme: string, id: string, settings: SchemeSettings): boolean => {
  if (scheme === "world") return id === "anyone"
  if (!isKnown(scheme, settings)) return false
  switch (scheme) {
    case "ip":
      return isRange(id)
    case "key":
      return true
    case "digest":
      // A valid id has two parts with a colon between them. Colons at the end of the id are ignored.
      return id.split(":").findLastIndex((part) => part !== "") === 1
    case "sasl":
      return !id.includes("@") || /^[^/@]*(?:\/[^/@]*)?@[^/@]*$/.test(id)
    case "x509":
      return /^\s*(?:[\w.]+\s*=(?:[^,;+"\\]|\\.|"(?:[^"\\]|\\.)*")*(?:[,;+]\s*|$))*$/.test(id)
  }
}

/** The permission bits of access control lists. (Apache: ZooDefs.Perms.) */
export const permission = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const

/** The configuration of access checks. */
export type AccessSettings = SchemeSettings & {
  /** Disables access checks (zookeeper.skipACL). */
  readonly skipAcl: boolean
  /** Called if a list refuses a client, but would admit its Kerberos principal without host or realm. */
  readonly nearlyAdmitted?: ((id: string, listed: string) => void) | undefined
}

const isSuper = ({ scheme }: Identity): boolean => scheme === "super"

const reportShortNames = (
  list: readonly Acl[],
  perms: number,
  identities: readonly Identity[],
  report: (id: string, listed: string) => void,
): void => {
  for (const { id } of identities.filter(({ scheme }) => scheme === "sasl")) {
    const shorter = [id.replace(/[/@].*/, ""), id.replace(/@.*/, ""), id.replace(/\/[^@]*/, "")]
    const entry = list.find((one) => one.scheme === "sasl" && (one.perms & perms) !== 0 && shorter.includes(one.id))
    if (entry !== undefined) report(id, entry.id)
  }
}

/**
 * True if the list gives one of the permissions `perms` to one of the identities. An unreadable list gives none. (Apache:
 * ZooKeeperServer.checkACL, and `matches` of its AuthenticationProviders.)
 */
export const hasPermission = (
  { list, worldPerms }: ParsedAcl,
  perms: number,
  identities: readonly Identity[],
  settings: AccessSettings,
): boolean => {
  if ((worldPerms & perms) !== 0 || settings.skipAcl || identities.some(isSuper)) return true
  const gives = (entry: Acl): boolean => (entry.perms & perms) !== 0 && identities.some((identity) => matches(identity, entry, settings))
  if (list?.some(gives) === true) return true
  if (settings.nearlyAdmitted !== undefined) reportShortNames(list ?? [], perms, identities, settings.nearlyAdmitted)
  return false
}

/** True if one of the identities has one of the permissions `perms` for a node. */
export const hasPermissionAt = (
  tree: Tree,
  row: number,
  perms: number,
  identities: readonly Identity[],
  settings: AccessSettings,
): boolean => hasPermission(parsedAclAt(tree, row), perms, identities, settings)

/** Hides the password hashes of a list from clients without ADMIN permission. (Apache: FinalRequestProcessor.) */
export const maskedAcl = (acl: readonly Acl[]): readonly Acl[] =>
  acl.map((entry) => (entry.scheme === "digest" ? { ...entry, id: entry.id.replace(/:.*/s, ":x") } : entry))

const open = parsedAcl(openAcl)

const isOpen = (acl: readonly Acl[]): boolean => {
  const [entry] = acl
  return acl.length === 1 && entry?.perms === 31 && entry.scheme === "world" && entry.id === "anyone"
}

/** Removes duplicate entries. */
export const unique = (acl: readonly Acl[]): readonly Acl[] => [
  ...new Map(acl.map((entry) => [`${entry.perms} ${entry.scheme.length} ${entry.scheme}${entry.id}`, entry])).values(),
]

/** The maximum number of entries in a list. Each "auth" entry can become many entries. */
const entriesMax = 100_000

/** Schemes that authenticate a client. The scheme ip does not. */
const authenticating: readonly Scheme[] = ["digest", "sasl", "x509", "key"]

/**
 * Replaces an "auth" entry by one entry for each authenticated identity of the client. Returns any other valid entry unchanged, and an
 * empty list for an invalid entry.
 */
const resolved = (entry: Acl, identities: readonly Identity[], settings: SchemeSettings): readonly Acl[] => {
  if (entry.scheme !== "auth") return isValidId(entry.scheme, entry.id, settings) ? [entry] : []
  return identities
    .filter(({ scheme }) => authenticating.some((known) => known === scheme && settings.schemes.includes(known)))
    .map(({ scheme, id }) => ({ perms: entry.perms, scheme, id }))
}

/**
 * The access control list for a node. Undefined if the requested list is empty or too long, or has an invalid entry. The request then fails
 * with INVALIDACL. (Apache: PrepRequestProcessor.fixupACL.)
 */
export const requestedAcl = (
  acl: readonly Acl[] | null,
  identities: readonly Identity[],
  settings: SchemeSettings,
): ParsedAcl | undefined => {
  if (acl === null || acl.length === 0) return undefined
  if (isOpen(acl)) return open
  const entries: Acl[] = []
  for (const entry of unique(acl)) {
    const replacements = resolved(entry, identities, settings)
    if (replacements.length === 0 || entries.length + replacements.length > entriesMax) return undefined
    for (const one of replacements) entries.push(one)
  }
  return parsedAcl(entries)
}

/** The users of the campaign, who authenticate with the scheme digest, and the access control lists of their requests. */
import { createHash } from "node:crypto"
import type { Random } from "../../../../../src/base/random.ts"
import { type Acl, openAcl } from "../../../../../src/store/tree/acl.ts"

/** A user's name and password, as clients send them. */
export type Credentials = `${string}:${string}`

const users: readonly Credentials[] = ["ann:1", "bob:2"]
export const superUser: Credentials = "super:3"

/** The id of a user in access control lists. */
export const idOf = (credentials: Credentials): string =>
  `${credentials.split(":", 1)[0]}:${createHash("sha1").update(credentials).digest("base64")}`

/** The lines of zoo.cfg with which `super` is a superuser. */
export const settingsOfSuperUser = [
  `DigestAuthenticationProvider.superDigest=${idOf(superUser)}`,
  "DigestAuthenticationProvider.enabled=true",
  "DigestAuthenticationProvider.digestAlg=SHA1",
] as const

/** The lines of zoo.cfg with which the access control lists of these users have an effect, too. */
export const settingsOfUsers = [...settingsOfSuperUser, "skipACL=no"] as const

/** The users of a client. The client with the number 0 is the superuser, so that no node is locked forever. */
export const usersOf = (random: Random, client: number): readonly Credentials[] =>
  client === 0 ? [superUser] : users.filter(() => random.chance(0.5))

/** The identities of a client with these users, as the checks use them. */
export const identitiesOf = (credentials: readonly Credentials[]): readonly string[] =>
  credentials.flatMap((one) => (one === superUser ? ["super", idOf(one)] : [idOf(one)]))

const world = (perms: number): Acl => ({ perms, scheme: "world", id: "anyone" })

/** Draws an access control list. Most lists allow everything, so that requests often succeed. */
export const aclIn = (random: Random): readonly Acl[] => {
  const kind = random.fraction()
  const perms = random.between(1, 31)
  const user = users[random.between(0, users.length - 1)] as Credentials
  if (kind < 0.5) return openAcl
  if (kind < 0.65) return [world(perms)]
  if (kind < 0.8) return [{ perms: 31, scheme: "auth", id: "" }]
  if (kind < 0.98) return [{ perms, scheme: "digest", id: idOf(user) }, world(random.between(0, 31))]
  return []
}

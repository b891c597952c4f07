/**
 * The rights of the AdminServer's callers, which follow the rules of the client port. An *operator* is the superuser, or a caller whom the client
 * port admits, and to whom the root's access control list gives all permissions while it denies ADMIN to the world.
 */
import { hasPermission, type Identity, permission } from "../../request/prepare/access.ts"
import { type ParsedAcl, parsedAt, usedIndexes, usersAt } from "../../store/tree/acl-cache.ts"
import { findText, parsedAclAt } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import { type Address, isLoopback } from "../../wire/address.ts"
import { accessSettingsOf, authenticationOf, identitiesOf } from "../client-port/authentication.ts"
import type { HttpRequest } from "./http-port.ts"
import { localAddresses } from "./local-requests.ts"
import type { ServerStatus } from "./server-status.ts"

export type BackupCommand = "snapshot" | "restore"

/** True if a caller may read the node at this path, or a node with this ACL. A missing node may have been private. */
export type MayRead = (node: string | ParsedAcl) => boolean

export type Callers = {
  /** True if the header Authorization proves an identity. */
  readonly isAuthenticated: (request: HttpRequest) => boolean
  /** The reason why the caller may not run a command that needs this four-letter word; undefined if it may. */
  readonly wordRefusal: (word: string, request: HttpRequest) => string | undefined
  readonly isOperator: (request: HttpRequest) => boolean
  readonly readRights: (request: HttpRequest) => MayRead
  /** The same for a connection that a client port has accepted. */
  readonly clientReadRights: (identities: readonly Identity[]) => MayRead
  /** The reason why the caller may not read or replace the whole tree; undefined if it may. */
  readonly backupRefusal: (command: BackupCommand, request: HttpRequest) => string | undefined
}

export const membersPath = "/zookeeper/config"

const allPermissions = Object.values(permission)

/** The permissions with which a client gets the same as a snapshot shows of a node. Only ADMIN reveals password hashes. */
const toSee = ({ list }: ParsedAcl): readonly number[] =>
  list?.some(({ scheme }) => scheme === "digest") === true ? [permission.read, permission.admin] : [permission.read]

const asOperator =
  "authenticate as the superuser, or as a client that the ACL of / names with all permissions, while world:anyone lacks the permission a"

/** `ports` has the bound addresses of the client ports, because a host name can stand for a loopback address. */
export const callersOf = (
  { config, replica, system }: Pick<ServerStatus, "config" | "replica" | "system">,
  ports: { readonly plain: Address | null; readonly secure: Address | null } = config.settings.service.clientPort,
): Callers => {
  const settings = config.settings.service
  const { plain, secure } = ports
  const access = accessSettingsOf(settings)
  const { authenticate } = authenticationOf(settings.authentication, system)

  const ofCertificate = ({ certificate }: HttpRequest): readonly Identity[] =>
    certificate === undefined ? [] : identitiesOf(certificate, settings.authentication)

  const ofHeader = (request: HttpRequest): readonly Identity[] => {
    const [scheme = "", auth, ...rest] = (request.authorization ?? "").split(" ")
    if (rest.length > 0) return []
    if (scheme === "ip") return [{ scheme, id: request.address }]
    if (scheme === "x509") return ofCertificate(request)
    const proven = scheme === "digest" && auth !== undefined ? authenticate(scheme, Buffer.from(auth)) : undefined
    return typeof proven === "object" ? proven : []
  }

  /** Like a client, a caller has the identities of its address and its certificate without asking. */
  const identitiesIn = (request: HttpRequest): readonly Identity[] => [
    { scheme: "ip", id: request.address },
    ...ofCertificate(request),
    ...ofHeader(request),
  ]

  const gives = (acl: ParsedAcl, needed: readonly number[], identities: readonly Identity[]): boolean =>
    needed.every((one) => hasPermission(acl, one, identities, access))

  /** False if the client port is closed, or on a loopback address while the caller is on another machine. */
  const reaches = (identities: readonly Identity[], port: Address | null): boolean =>
    port !== null && (!isLoopback(port.host) || identities.some(({ scheme, id }) => scheme === "ip" && localAddresses.has(id)))

  const lacksLogin = (identities: readonly Identity[]): boolean => {
    const { requiredSchemes } = settings.authentication
    return requiredSchemes.length > 0 && !identities.some(({ scheme }) => requiredSchemes.includes(scheme))
  }

  /** The demand of the client port that these identities do not meet. */
  const unmetDemand = (identities: readonly Identity[]): string | undefined => {
    if (lacksLogin(identities)) return "clients must log in"
    if (reaches(identities, plain)) return undefined
    const needsCertificate = secure !== null && settings.tls.clientCertificate === "need"
    return needsCertificate && !identities.some(({ scheme }) => scheme === "x509") ? "clients need a certificate" : undefined
  }

  const isOperator = (identities: readonly Identity[]): boolean => {
    if (identities.some(({ scheme }) => scheme === "super")) return true
    const { tree } = replica()
    const root = parsedAclAt(tree, tree.root)
    const administers = (some: readonly Identity[]): boolean => hasPermission(root, permission.admin, some, { ...access, skipAcl: false })
    // While everybody may change the list, everybody can add their own name.
    return !administers([]) && administers(identities) && gives(root, allPermissions, identities) && unmetDemand(identities) === undefined
  }

  /** True if the caller, as a client, could do the same to every node. Looks at the distinct lists, which are far fewer than the nodes. */
  const isOpenTo = (command: BackupCommand, identities: readonly Identity[]): boolean => {
    const { tree } = replica()
    const ofMembers = tree.table.rows[findText(tree, membersPath) + Row.acl]
    const ofRoot = tree.table.rows[tree.root + Row.acl]
    for (const index of usedIndexes(tree.acls)) {
      // No client may write the node with the members, and a restore leaves it as it is.
      if (command === "restore" && index === ofMembers && usersAt(tree.acls, index) === 1) continue
      const acl = parsedAt(tree.acls, index)
      if (!gives(acl, command === "restore" || index === ofRoot ? allPermissions : toSee(acl), identities)) return false
    }
    return true
  }

  /** The rule of the client port that would stop these identities. */
  const portObstacle = (identities: readonly Identity[]): string | undefined =>
    [plain, secure].some((port) => reaches(identities, port)) ? unmetDemand(identities) : "clients must be on the server's machine"

  const obstacleFor = (command: BackupCommand, identities: readonly Identity[]): string | undefined =>
    portObstacle(identities) ?? (isOpenTo(command, identities) ? undefined : "ACLs protect some nodes")

  const clientReadRights: Callers["clientReadRights"] = (identities) => (node) => {
    if (lacksLogin(identities)) return false
    if (typeof node !== "string") return gives(node, [permission.read], identities)
    const { tree } = replica()
    const row = findText(tree, node)
    return row !== Row.none && gives(parsedAclAt(tree, row), [permission.read], identities)
  }

  const opens = (word: string, request: HttpRequest): boolean => {
    const words = settings.administration.fourLetterWords
    return localAddresses.has(request.address) || words === "all" || words.has(word)
  }

  return {
    isAuthenticated: (request) => ofHeader(request).length > 0,
    isOperator: (request) => isOperator(identitiesIn(request)),
    clientReadRights,
    readRights: (request) => {
      const identities = identitiesIn(request)
      if (isOperator(identities)) return () => true
      const isClient = portObstacle(identities) === undefined && request.mayBeRebound !== true
      const mayRead = isClient ? clientReadRights(identities) : () => false
      // The command `configuration` shows the members, too.
      return opens("conf", request) ? (node) => node === membersPath || mayRead(node) : mayRead
    },
    wordRefusal: (word, request) => {
      if (opens(word, request) || isOperator(identitiesIn(request))) return undefined
      return `Not authorized: call from 127.0.0.1, add ${word} to 4lw.commands.whitelist, or ${asOperator}`
    },
    backupRefusal: (command, request) => {
      const identities = identitiesIn(request)
      if (isOperator(identities)) return undefined
      // A web page cannot use the client port, however open the tree is.
      if (request.mayBeRebound === true) return `Not authorized: the request names another host; use localhost, or ${asOperator}`
      const obstacle = obstacleFor(command, identities)
      return obstacle && `Not authorized: ${obstacle}; ${asOperator}`
    },
  }
}

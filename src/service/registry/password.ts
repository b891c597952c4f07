/**
 * Session passwords. They are computed from the session id, so that every server can check them.
 * ZooKeeper's formula has no other input, so its passwords are *public*. A *secret* one is a hash
 * with the key in the tree (src/store/tree/session-key.ts).
 */
import { knownKey } from "../../store/tree/session-key.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { ServiceDependencies } from "../dependencies.ts"
import type { SessionRegistry } from "./session-registry.ts"

export type Passwords = {
  /** The newest local session that has got a public password. The ids of one process only grow. */
  lastPublicLocal: bigint | undefined

  readonly dependencies: ServiceDependencies
  readonly registry: SessionRegistry
}

const secret = 0xb341_5c00n
const multiplier = 0x5_deec_e66dn
const bytesInPassword = 16

/**
 * The public password: the first 16 bytes of a java.util.Random with the seed
 * `sessionId ^ 0xB3415C00`. (Apache: ZooKeeperServer.generatePasswd.)
 */
export const passwordOf = (sessionId: bigint): Uint8Array => {
  const password = new Uint8Array(bytesInPassword)
  const view = new DataView(password.buffer)
  let state = BigInt.asUintN(48, sessionId ^ secret ^ multiplier)
  for (let at = 0; at < bytesInPassword; at += 4) {
    state = BigInt.asUintN(48, state * multiplier + 0xbn)
    view.setUint32(at, Number(state >> 16n), true)
  }
  return password
}

const secretPasswordOf = ({ dependencies }: Passwords, session: bigint): Uint8Array | undefined => {
  const key = knownKey(dependencies.tree())
  return key === undefined ? undefined : dependencies.secrets?.hash(key, session).subarray(0, bytesInPassword)
}

/** True if this local session of this server may have got a public password. */
export const isPublicLocal = ({ lastPublicLocal }: Readonly<Passwords>, session: bigint): boolean =>
  lastPublicLocal !== undefined && session <= lastPublicLocal

const isExempt = ({ sessionKey }: Tree, session: bigint): boolean => sessionKey?.exempt?.has(session) ?? true

const acceptsPublic = (passwords: Passwords, session: bigint): boolean =>
  passwords.dependencies.secrets?.isEnabled !== true ||
  isExempt(passwords.dependencies.tree(), session) ||
  (passwords.registry.isLocal(session) && isPublicLocal(passwords, session))

/** The password for a connect response. Clients replace theirs by it, also when they resume a session. */
export const issuePassword = (passwords: Passwords, session: bigint): Uint8Array => {
  const hash = acceptsPublic(passwords, session) ? undefined : secretPasswordOf(passwords, session)
  if (hash !== undefined) return hash
  if (passwords.registry.isLocal(session) && !isPublicLocal(passwords, session)) passwords.lastPublicLocal = session
  return passwordOf(session)
}

/** Compares all bytes, so that the time does not reveal the first wrong one. */
const isSame = (right: Uint8Array | undefined, given: Uint8Array): boolean =>
  right?.length === given.length && right.reduce((wrong, byte, at) => wrong | (byte ^ (given[at] as number)), 0) === 0

/** True if the session may have begun with a key that this server has not applied yet. */
const mayBeNewer = ({ dependencies, registry }: Passwords, session: bigint): boolean =>
  dependencies.secrets?.isEnabled === true && !dependencies.tree().sessions.has(session) && !registry.isLocal(session)

/** True if this password is valid for the session, according to this server's tree. */
export const isPassword = (passwords: Passwords, session: bigint, passwd: Uint8Array): boolean =>
  isSame(secretPasswordOf(passwords, session), passwd) ||
  (acceptsPublic(passwords, session) && !mayBeNewer(passwords, session) && isSame(passwordOf(session), passwd))

/**
 * SASL DIGEST-MD5. The client proves that it knows a password, but does not send the password. The messages equal those of Java. (RFC 2831.
 * Java: com.sun.security.sasl.digest. Apache: SaslServerCallbackHandler, SecurityUtils.createSaslClient.)
 */
import { createHash, timingSafeEqual } from "node:crypto"
import type { Randomness } from "./randomness.ts"

/** The names of the service for which a password counts. */
export type Realm = { readonly realm: string; readonly uri: string }

/** The realms of ZooKeeper: for clients, and between servers. (Apache: ZooKeeperSaslServer, QuorumAuth.) */
export const realms = {
  clients: { realm: "zk-sasl-md5", uri: "zookeeper/zk-sasl-md5" },
  servers: { realm: "zk-quorum-sasl-md5", uri: "zookeeper-quorum/zk-quorum-sasl-md5" },
} as const satisfies Readonly<Record<string, Realm>>

/** Java's limit for the length of a response. */
export const responseBytesMax = 4096

/** Encodes each character as one byte. Text from the client was decoded in the same way, so that its bytes are hashed unchanged. */
const bytesOf = (text: string): Buffer => Buffer.from(text, "latin1")

const md5 = (...parts: readonly (string | Uint8Array)[]): Buffer => {
  const hash = createHash("md5")
  for (const part of parts) hash.update(typeof part === "string" ? bytesOf(part) : part)
  return hash.digest()
}

/** Encodes a name or a password for hashing: as ISO 8859-1 if possible, otherwise as UTF-8. */
const hashedBytes = (text: string): Buffer => Buffer.from(text, /^[\0-\xff]*$/.test(text) ? "latin1" : "utf8")

const directive = /[\s,]*([^\s=,"]+)\s*=\s*(?:"((?:[^"\\]|\\[\s\S])*)"|([^\s,"]*))\s*(?=,|$)/y

/** Parses the directives of a response, such as `username="bob"`; undefined if one is invalid or repeated. */
const directivesOf = (text: string): ReadonlyMap<string, string> | undefined => {
  const directives = new Map<string, string>()
  directive.lastIndex = 0
  while (/[^\s,]/.test(text.slice(directive.lastIndex))) {
    const [found, name = "", quoted, plain = ""] = directive.exec(text) ?? []
    const key = name.toLowerCase()
    if (found === undefined || directives.has(key)) return undefined
    directives.set(key, quoted?.replaceAll(/\\([\s\S])/g, "$1") ?? plain)
  }
  return directives
}

/** True for the first token of a client that uses Kerberos (SASL GSSAPI). With DIGEST-MD5, the first token is empty. */
export const isKerberos = (token: Uint8Array): boolean => token[0] === 0x60

/** The reason why a caller with Kerberos is refused by a server without it. */
export const kerberosRefusal = (section: string): string =>
  `it uses Kerberos, but this server's JAAS file has no section ${section} with a usable keytab; add one with Krb5LoginModule`

/** The reason why a caller with a password is refused by a server that has only Kerberos. */
export const passwordRefusal = "it sends no Kerberos ticket, and this server has no passwords; use Krb5LoginModule in its JAAS file"

/** The server's challenge. Each nonce must be used only once. */
export const challengeOf = (nonce: string, { realm }: Realm = realms.clients): Uint8Array =>
  bytesOf(`realm="${realm}",nonce="${nonce}",charset=utf-8,algorithm=md5-sess`)

/** Creates a random nonce. */
export const newNonce = (randomness: Randomness): string => randomness.bytes(30).toString("base64")

/** The values that a response proves: those of the challenge, of the client, and the user with the password. */
type Proven = {
  readonly realm: string
  readonly user: string
  readonly password: string
  readonly nonce: string
  readonly cnonce: string
  readonly uri: string
  readonly authzid?: string | undefined
}

/**
 * Returns the function that computes the proofs of a login: that of the client has the method `AUTHENTICATE`, and that of the server an empty
 * one.
 */
const proofsOf = ({ realm, user, password, nonce, cnonce, uri, authzid }: Proven): ((method: "AUTHENTICATE" | "") => Buffer) => {
  const secret = md5(hashedBytes(user), ":", realm, ":", hashedBytes(password))
  const key = md5(secret, `:${nonce}:${cnonce}`, authzid === undefined ? "" : `:${authzid}`).toString("hex")
  return (method) => Buffer.from(md5(`${key}:${nonce}:00000001:${cnonce}:auth:${md5(`${method}:${uri}`).toString("hex")}`).toString("hex"))
}

/** Verifies a response. Returns the user, and a proof that the server also knows the password; undefined if the response is wrong. */
export const verifyResponse = (
  response: Uint8Array,
  nonce: string,
  users: ReadonlyMap<string, string>,
  { realm, uri: digestUri }: Realm = realms.clients,
): { readonly user: string; readonly proof: Uint8Array } | undefined => {
  if (response.length > responseBytesMax) return undefined
  const directives = directivesOf(Buffer.from(response).toString("latin1"))
  const [username, cnonce, answer] = [directives?.get("username"), directives?.get("cnonce"), directives?.get("response")]
  if (directives === undefined || username === undefined || cnonce === undefined || answer === undefined) return undefined
  const uri = directives.get("digest-uri") ?? ""
  const answersChallenge =
    directives.get("realm") === realm &&
    directives.get("nonce") === nonce &&
    Number.parseInt(directives.get("nc") ?? "1", 16) === 1 &&
    (directives.get("qop") ?? "auth") === "auth" &&
    (directives.get("charset") ?? "utf-8") === "utf-8" &&
    uri.toLowerCase() === digestUri
  const user = bytesOf(username).toString("utf8")
  const password = users.get(user)
  if (!answersChallenge || password === undefined) return undefined

  const proofOf = proofsOf({ realm, user, password, nonce, cnonce, uri, authzid: directives.get("authzid") })
  const [expected, given] = [proofOf("AUTHENTICATE"), bytesOf(answer)]
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return undefined
  return { user, proof: Buffer.concat([bytesOf("rspauth="), proofOf("")]) }
}

/** The client's response to a challenge, and the token with which a server that knows the password must answer. */
export type ClientResponse = { readonly response: Uint8Array; readonly expected: Uint8Array }

const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, "\\$&")}"`

/** Answers a challenge of the server. Returns the reason if the client cannot answer it. */
export const respondTo = (
  challenge: Uint8Array,
  user: string,
  password: string,
  randomness: Randomness,
  { realm, uri: digestUri }: Realm = realms.clients,
): ClientResponse | string => {
  const directives = directivesOf(Buffer.from(challenge).toString("latin1"))
  const nonce = directives?.get("nonce")
  if (directives === undefined || nonce === undefined || directives.get("algorithm") !== "md5-sess")
    return "the server does not offer DIGEST-MD5"
  if (directives.get("realm") !== realm) return `the server has the realm ${JSON.stringify(directives.get("realm"))} instead of ${realm}`
  const cnonce = newNonce(randomness)
  const proofOf = proofsOf({ realm, user, password, nonce, cnonce, uri: digestUri })
  const username = quoted(Buffer.from(user).toString("latin1"))
  const response = `charset=utf-8,username=${username},realm="${realm}",nonce=${quoted(nonce)},nc=00000001,cnonce="${cnonce}",digest-uri="${digestUri}",maxbuf=65536,response=${proofOf("AUTHENTICATE").toString()},qop=auth`
  return { response: bytesOf(response), expected: Buffer.concat([bytesOf("rspauth="), proofOf("")]) }
}

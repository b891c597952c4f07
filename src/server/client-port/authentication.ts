/**
 * Authenticates clients that send a password (scheme digest), use SASL (DIGEST-MD5 or GSSAPI), or name their ensemble. A client also has the
 * identities of its IP address and of its certificate, without any request. (Apache: DigestAuthenticationProvider,
 * SASLAuthenticationProvider, EnsembleAuthenticationProvider, IPAuthenticationProvider; ZooKeeperServer.processSasl.)
 */
import { createHash, type X509Certificate } from "node:crypto"
import type { Randomness } from "../../platform/randomness.ts"
import type { AccessSettings, Identity } from "../../request/prepare/access.ts"
import type { Authentication, SaslAnswer, SaslExchange } from "../../service/dependencies.ts"
import type { AuthenticationSettings, ServiceSettings } from "../config/service-settings.ts"
import type { AcceptorExchange } from "../../platform/kerberos/exchange.ts"
import {
  challengeOf,
  isKerberos,
  kerberosRefusal,
  newNonce,
  passwordRefusal,
  responseBytesMax,
  verifyResponse,
} from "../../platform/digest-md5.ts"
import { subjectOf } from "../tls/certificate-names.ts"

const superUser: Identity = { scheme: "super", id: "" }

/**
 * Returns the id of a user in access control lists: the user name, a colon, and a hash of `credentials`. `credentials` has the form
 * `user:password`.
 */
export const digestOf = (credentials: string, algorithm: string): string =>
  `${credentials.split(":", 1)[0]}:${createHash(algorithm).update(credentials).digest("base64")}`

/**
 * Returns the identities of a client that sent these credentials; undefined if the scheme is disabled. Every password is accepted. The
 * identity contains a hash of the password, so a client with a wrong password only gets another identity.
 */
const digest = (
  { digest: { enabled, algorithm, superDigest } }: AuthenticationSettings,
  auth: Uint8Array,
): readonly Identity[] | undefined => {
  if (!enabled) return undefined
  const credentials = Buffer.from(auth).toString()
  const id = digestOf(credentials, algorithm)
  return [...(id === superDigest ? [superUser] : []), { scheme: "digest", id, ...(!credentials.includes(":") && { isSecret: true }) }]
}

/** The source of nonces, and the parts of the authentication that only a running server has. */
type SaslOfServer = {
  readonly randomness: Randomness
  /** Begins a login with Kerberos; undefined without it. */
  readonly kerberos?: (() => AcceptorExchange) | undefined
  /** Logs a failed login whose client stays connected. */
  readonly warn?: (text: string) => void
}

/** Starts a SASL exchange with a client. Its first token decides the mechanism. */
const exchangeWith = (
  users: ReadonlyMap<string, string>,
  { saslSuperUsers, failedSaslAllowed, requiredSchemes }: AuthenticationSettings,
  { randomness, kerberos, warn }: SaslOfServer,
): SaslExchange => {
  // After a failure, the client may stay connected without an identity if the configuration allows it.
  const mayStay = failedSaslAllowed && !requiredSchemes.includes("sasl")
  const refused = (why: string): SaslAnswer => {
    if (!mayStay) return why
    warn?.(`a client continues without a login, as allowSaslFailedClients permits: ${why}`)
    return { token: null, identities: [] }
  }
  const loggedIn = (id: string, token: Uint8Array | null): SaslAnswer => ({
    token,
    identities: [{ scheme: "sasl", id }, ...(saslSuperUsers.includes(id) ? [superUser] : [])],
  })
  const withKerberos =
    (exchange: AcceptorExchange): SaslExchange["answer"] =>
    (token) => {
      const step = exchange(Uint8Array.from(token))
      return (done) =>
        void step.then((next) => {
          if (next._tag === "Send") done({ token: next.token, identities: [] })
          // After an empty token, the requests of Java's client would fail.
          else if (next._tag === "Accepted") done(loggedIn(next.id, null))
          else done(next._tag === "Refused" ? refused(`Kerberos: ${next.why}`) : { interrupted: `Kerberos: ${next.why}` })
        })
    }
  const over: SaslExchange["answer"] = () => refused("its SASL login is already over")
  const verify = (token: Uint8Array, nonce: string | undefined): SaslAnswer => {
    answer = over
    if (token.length > responseBytesMax) return refused(`its SASL message is longer than ${responseBytesMax} bytes`)
    const verified = nonce === undefined ? undefined : verifyResponse(token, nonce, users)
    return verified === undefined ? refused("its SASL login has a wrong user or password") : loggedIn(verified.user, verified.proof)
  }
  let answer: SaslExchange["answer"] = (token) => {
    answer = over
    if (isKerberos(token)) {
      if (kerberos === undefined) return refused(kerberosRefusal("Server"))
      answer = withKerberos(kerberos())
      return answer(token)
    }
    if (kerberos !== undefined && users.size === 0) return refused(passwordRefusal)
    if (token.length > 0) return verify(token, undefined)
    const nonce = newNonce(randomness)
    answer = (response) => verify(response, nonce)
    return { token: challengeOf(nonce), identities: [] }
  }
  return { answer: (token) => answer(token) }
}

const numberIn = (bytes: Uint8Array): number => {
  const text = Buffer.from(bytes).toString()
  return /^[+-]?\d{1,10}$/.test(text) ? Number(text) : Number.NaN
}

/** True if the credentials are a multiple of the number in the node `/key`, or if this node does not exist. (Apache: KeyAuthenticationProvider.) */
const isMultiple = (auth: Uint8Array, key: Uint8Array | null): boolean => {
  if (key === null) return true
  const [given, number] = [numberIn(auth), numberIn(key)]
  return !Number.isNaN(given) && (number === 0 || given % number === 0)
}

/** Creates the authentication with these settings. `keyNode` returns the data of the node `/key`, for the scheme `key`. */
export const authenticationOf = (
  settings: AuthenticationSettings,
  server: SaslOfServer,
  keyNode: () => Uint8Array | null = () => null,
): Authentication => {
  const { saslUsers, ensembleNames } = settings
  return {
    authenticate: (scheme, auth) => {
      if (scheme === "digest") return digest(settings, auth)
      // The client already has the identity of its IP address.
      if (scheme === "ip") return []
      // An empty name matches every ensemble.
      if (scheme === "ensemble" && ensembleNames !== null) {
        const isExpected = auth.length === 0 || ensembleNames.length === 0 || ensembleNames.includes(Buffer.from(auth).toString())
        return isExpected ? [] : "wrong ensemble"
      }
      if (scheme === "key" && settings.keyEnabled) return isMultiple(auth, keyNode()) ? [{ scheme, id: "" }] : undefined
      return undefined
    },
    sasl: saslUsers === null ? undefined : () => exchangeWith(saslUsers, settings, server),
    ignoredSasl: (token) =>
      isKerberos(token) ? server.warn?.(`a client continues without a login: ${kerberosRefusal("Server")}`) : undefined,
  }
}

/** The identities of a client with this verified certificate. (Apache: X509AuthenticationProvider.handleAuthentication.) */
export const identitiesOf = (
  { raw }: Pick<X509Certificate, "raw">,
  { x509SuperUser }: Pick<AuthenticationSettings, "x509SuperUser">,
): readonly Identity[] => {
  const id = subjectOf(raw)
  if (id === undefined) return []
  return [...(id === x509SuperUser ? [{ scheme: "super", id }] : []), { scheme: "x509", id }]
}

/** The authentication schemes that access control lists may contain. */
const schemesOf = ({ digest: { enabled }, saslUsers, keyEnabled }: AuthenticationSettings): AccessSettings["schemes"] => [
  "ip",
  "x509",
  ...(keyEnabled ? (["key"] as const) : []),
  ...(enabled ? (["digest"] as const) : []),
  ...(saslUsers === null ? [] : (["sasl"] as const)),
]

/** The settings with which permissions are checked. */
export const accessSettingsOf = ({ requests, authentication }: ServiceSettings): AccessSettings => ({
  skipAcl: requests.aclSkipped,
  schemes: schemesOf(authentication),
  anySaslUser: authentication.anySaslUser ?? undefined,
  x509SuperUser: authentication.x509SuperUser ?? undefined,
})

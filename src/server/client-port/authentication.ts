/**
 * Authenticates clients that send a password (scheme digest), use SASL (DIGEST-MD5 or GSSAPI), or name their ensemble. A client also has the
 * identities of its IP address and of its certificate, without any request. (Apache: DigestAuthenticationProvider,
 * SASLAuthenticationProvider, EnsembleAuthenticationProvider, IPAuthenticationProvider; ZooKeeperServer.processSasl.)
 */
import { createHash, type X509Certificate } from "node:crypto"
import type { Identity } from "../../store/prepare/access.ts"
import type { Authentication, SaslAnswer, SaslExchange } from "../../store/service/dependencies.ts"
import type { AuthenticationSettings } from "../config/service-settings.ts"
import type { AcceptorExchange } from "../../platform/kerberos/exchange.ts"
import { type Element, elementsIn, identifierOf, tag } from "../../platform/der.ts"
import { challengeOf, isKerberos, kerberosRefusal, newNonce, passwordRefusal, verifyResponse } from "../../platform/digest-md5.ts"

// Formats the names in certificates as Java does, because access control lists contain them in this form. It is the form of RFC 2253 with
// Java's deviations. (Java: X500Principal.getName, sun.security.x509.AVA.toRFC2253String.)

/**
 * The keywords of attribute types. Every other attribute is written with the object identifier of its type, such as 2.5.4.5, and with its
 * value in hexadecimal.
 */
const keywords: Readonly<Record<string, string>> = {
  "2.5.4.3": "CN",
  "2.5.4.6": "C",
  "2.5.4.7": "L",
  "2.5.4.8": "ST",
  "2.5.4.9": "STREET",
  "2.5.4.10": "O",
  "2.5.4.11": "OU",
  "0.9.2342.19200300.100.1.1": "UID",
  "0.9.2342.19200300.100.1.25": "DC",
}

/** The tags of UTF8String, PrintableString, T61String, IA5String, GeneralString and BMPString. Java decodes all of them as UTF-8. */
const texts: ReadonlySet<number> = new Set([0x0c, 0x13, 0x14, 0x16, 0x1b, 0x1e])

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true })

const escaped = (text: string): string =>
  text
    .replaceAll(/[,=+<>#;"\\]/g, "\\$&")
    .replaceAll("\0", "\\00")
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/./gs, "\\$&"))

const attribute = (bytes: Uint8Array, { begin, end }: Element): string | undefined => {
  const [type, value] = elementsIn(bytes, begin, end) ?? []
  if (type?.tag !== tag.objectIdentifier || value === undefined) return undefined
  const identifier = identifierOf(bytes, type)
  const keyword = keywords[identifier]
  return keyword !== undefined && texts.has(value.tag)
    ? `${keyword}=${escaped(utf8.decode(bytes.subarray(value.begin, value.end)))}`
    : `${keyword ?? identifier}=#${Buffer.from(bytes.subarray(value.from, value.end)).toString("hex")}`
}

/** Joins the parts; undefined if `parts` or any part is undefined. */
const joined = (parts: readonly (string | undefined)[] | undefined, separator: string): string | undefined =>
  parts === undefined || parts.includes(undefined) ? undefined : parts.join(separator)

const nameIn = (bytes: Uint8Array, { begin, end }: Element): string | undefined => {
  const parts = elementsIn(bytes, begin, end)?.map((part) =>
    joined(
      elementsIn(bytes, part.begin, part.end)?.map((one) => attribute(bytes, one)),
      "+",
    ),
  )
  // RFC 2253 requires the reverse order.
  return joined(parts?.toReversed(), ",")
}

/** Formats a DER-encoded name; undefined if it is invalid. */
export const nameOf = (bytes: Uint8Array): string | undefined => {
  const [name] = elementsIn(bytes) ?? []
  return name === undefined ? undefined : nameIn(bytes, name)
}

/** The subject of a certificate; undefined if the certificate is invalid. */
export const subjectOf = (certificate: Uint8Array): string | undefined => {
  const [whole] = elementsIn(certificate) ?? []
  const [signed] = whole === undefined ? [] : (elementsIn(certificate, whole.begin, whole.end) ?? [])
  const fields = signed === undefined ? [] : (elementsIn(certificate, signed.begin, signed.end) ?? [])
  // The fields are version, serial number, algorithm, issuer, validity and subject. Certificates of version 1 have no version field (tag
  // 0xa0).
  const subject = fields[fields[0]?.tag === 0xa0 ? 5 : 4]
  return subject === undefined ? undefined : nameIn(certificate, subject)
}

// The schemes, and the identities that they give to a client.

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
  const id = digestOf(Buffer.from(auth).toString(), algorithm)
  return [...(id === superDigest ? [superUser] : []), { scheme: "digest", id }]
}

/** The parts of the authentication that only a running server has. */
type SaslOfServer = {
  /** Begins a login with Kerberos; undefined without it. */
  readonly kerberos?: (() => AcceptorExchange) | undefined
  /** Logs a failed login whose client stays connected. */
  readonly warn?: (text: string) => void
}

/** Starts a SASL exchange with a client. Its first token decides the mechanism. */
const exchangeWith = (
  users: ReadonlyMap<string, string>,
  { saslSuperUsers, failedSaslAllowed, requiredSchemes }: AuthenticationSettings,
  { kerberos, warn }: SaslOfServer,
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
    const nonce = newNonce()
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
  keyNode: () => Uint8Array | null = () => null,
  server: SaslOfServer = {},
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

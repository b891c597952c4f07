/**
 * Checks that certificates are not revoked: with the revocation lists in the trust store, with the status protocol (OCSP), or with the lists that the
 * certificates name. OpenSSL could check the lists in the trust store during the handshake, but would refuse all callers if the clock of the authority
 * is a minute ahead. (Java: PKIXRevocationChecker.)
 */
import type { X509Certificate } from "node:crypto"
import { isIP } from "node:net"
import type { Clock } from "../../platform/clock.ts"
import type { Network } from "../../platform/network.ts"
import type { TlsSettings } from "../config/service-settings.ts"
import type { System } from "../system/system.ts"
import { authoritiesOf, pathToAuthority } from "./chain.ts"
import type { Renewals } from "./renewal.ts"
import type { Point, RevocationList, Subject, Validity } from "./revocation-data.ts"
import type { ServerTls } from "./security.ts"

/** The decoder is large, and few servers need it. The simulation cannot wait for a real import, and replaces `load`. */
export const decoder = { load: () => import("./revocation-data.ts") }
type Decoder = Awaited<ReturnType<typeof decoder.load>>

/** The time limit for a request, including the lookup of the host. */
const timeoutMs = 5000
const answerBytesMax = 16 * 1024 * 1024

/** An answer is asked for again after this time, in ms. */
const keptMs = 3_600_000
/** The most answers that are kept. */
const keptMax = 10_000

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** The lookups that have not ended, by host. */
const lookups = new Map<string, Promise<unknown>>()

/**
 * Waits until the name service knows the host. A lookup cannot be cancelled, and occupies a thread. If each request began its own while the name
 * service hangs, the lookups of the other servers would wait behind them all.
 */
const untilKnown = (host: string, signal: AbortSignal, network: Network): Promise<unknown> => {
  if (isIP(host.replace(/^\[(.*)\]$/, "$1")) !== 0) return Promise.resolve()
  const found = lookups.get(host) ?? network.addressesOf(host).finally(() => lookups.delete(host))
  lookups.set(host, found)
  return new Promise((resolve, reject) => {
    signal.addEventListener("abort", () => reject(new Error("the name service does not answer")))
    found.then(resolve, reject)
  })
}

/** Sends an HTTP request. Authorities do not use HTTPS, because their answers are signed. */
const fetchBytes = async (network: Network, address: string, body?: Uint8Array<ArrayBuffer>): Promise<Uint8Array> => {
  const posted = body === undefined ? {} : { method: "POST", headers: { "Content-Type": "application/ocsp-request" }, body }
  try {
    const signal = AbortSignal.timeout(timeoutMs)
    await untilKnown(new URL(address).hostname, signal, network)
    const response = await network.fetch(address, { ...posted, signal })
    if (!response.ok) throw new Error(`status ${response.status}`)
    const parts: Uint8Array[] = []
    let length = 0
    for await (const part of response.body ?? []) {
      length += part.length
      if (length > answerBytesMax) throw new Error("the answer is too long")
      parts.push(part)
    }
    return Buffer.concat(parts)
  } catch (error) {
    // `fetch` only says that it has failed, and has the reason as the cause.
    throw new Error(`${address}: ${messageOf(error instanceof Error ? (error.cause ?? error) : error)}`, { cause: error })
  }
}

/** The first address of many authorities begins with `ldap:`. */
const isHttp = (address: string): boolean => /^http:/i.test(address)

/** Returns the first result. Fails with the first error if all attempts fail, or with `missing` if there are none. */
const firstOf = <A>(attempts: readonly Promise<A>[], missing: string): Promise<A> =>
  Promise.any(attempts).catch((error: unknown) => {
    throw (error as AggregateError).errors[0] ?? new Error(missing)
  })

/** An answer is asked for again after `freshUntilMs`. If no authority answers then, it still counts while it is valid. */
type Answer = Validity & { readonly freshUntilMs: number }

const answerOf = ({ fromMs, untilMs }: Validity, clock: Clock): Answer => ({
  fromMs,
  untilMs,
  freshUntilMs: Math.min(untilMs, clock.wallMs() + keptMs),
})

/** The time between two attempts to replace a valid answer while no authority answers. */
const retryMs = 60_000

/** Keeps answers until they are outdated. Several callers wait for the same request. */
const answersBy = <A extends Answer>(clock: Clock) => {
  const kept = new Map<string, A>()
  const asking = new Map<string, Promise<A>>()
  const renew = async (key: string, ask: () => Promise<A>): Promise<A> => {
    const known = kept.get(key)
    const stillValid = (): A | undefined =>
      known !== undefined && clock.wallMs() < known.untilMs
        ? { ...known, freshUntilMs: Math.min(known.untilMs, clock.wallMs() + retryMs) }
        : undefined
    const answer = await ask().then(
      // An older answer, from a cache or an attacker, lacks later revocations.
      (found) => (known !== undefined && found.fromMs < known.fromMs && !isRevocation(found) ? (stillValid() ?? found) : found),
      (error: unknown) => stillValid() ?? Promise.reject(error),
    )
    kept.delete(key)
    const [oldest] = kept.keys()
    if (kept.size >= keptMax && oldest !== undefined) kept.delete(oldest)
    kept.set(key, answer)
    return answer
  }
  return async (key: string, ask: () => Promise<A>): Promise<A> => {
    const known = kept.get(key)
    if (known !== undefined && clock.wallMs() < known.freshUntilMs) return known
    const asked = asking.get(key) ?? renew(key, ask).finally(() => asking.delete(key))
    asking.set(key, asked)
    return asked
  }
}

type Result = Answer & { readonly isRevoked: boolean }

const isRevocation = (answer: Answer | Result): boolean => "isRevoked" in answer && answer.isRevoked

/** Collects the statements of lists about a certificate. Returns the result once a list revokes it, or the lists cover all reasons. */
const statementsAbout = (subject: Subject, { allReasons, isValid, statementOf }: Decoder, clock: Clock) => {
  let covered = 0
  const used: Answer[] = []
  return (list: RevocationList, answer: Answer, source?: Point): Result | undefined => {
    const { fromMs, untilMs, freshUntilMs } = answer
    const statement = isValid(list, clock.wallMs()) ? statementOf(list, subject, source) : 0
    if (statement === "revoked") return { fromMs, untilMs, freshUntilMs, isRevoked: true }
    if ((statement & ~covered) !== 0) used.push(answer)
    covered |= statement
    if (covered !== allReasons) return undefined
    // The result is outdated with the first of its lists.
    const least = (key: keyof Answer): number => Math.min(...used.map((one) => one[key]))
    return { fromMs: least("fromMs"), untilMs: least("untilMs"), freshUntilMs: least("freshUntilMs"), isRevoked: false }
  }
}

/** The trusted certificates, and the revocation lists beside them, in PEM. */
export type Trusted = { readonly authorities: readonly X509Certificate[]; readonly lists: readonly string[] }

/** Returns the reason why a certificate is refused; undefined if it is not revoked. Its chain must already be verified. */
export type RevocationCheck = (certificate: X509Certificate) => Promise<string | undefined>

/** Creates the check. If neither a list nor an authority has an answer, the certificate is refused. */
export const revocationCheck = (asksStatus: boolean, { authorities, lists }: Trusted, { clock, network }: System): RevocationCheck => {
  const loaded = decoder.load()
  /** The results by certificate, so that a caller whose time limit was too short for the answers can soon connect. */
  const results = answersBy<Result>(clock)
  const downloads = answersBy<Answer & { readonly list: RevocationList }>(clock)
  /** The lists in the trust store by the certificate of their authority. */
  const own = new Map<string, readonly RevocationList[]>()

  const ownLists = (issuer: X509Certificate, { readList }: Decoder): readonly RevocationList[] => {
    const known = own.get(issuer.fingerprint256)
    if (known !== undefined) return known
    const found = lists.map((list) => readList(Buffer.from(list), issuer)).filter((list) => list !== undefined)
    own.set(issuer.fingerprint256, found)
    return found
  }

  const askStatus = (certificate: X509Certificate, issuer: X509Certificate, { readStatus, statusRequest }: Decoder): Promise<Result> => {
    const addresses = [...(certificate.infoAccess ?? "").matchAll(/^OCSP - URI:(.*)$/gm)].map(([, address = ""]) => address)
    const answers = addresses.filter(isHttp).map(async (address) => {
      const found = readStatus(await fetchBytes(network, address, statusRequest(certificate, issuer)), certificate, issuer, clock.wallMs())
      if (found === undefined) throw new Error(`${address} has given no valid answer`)
      return { ...answerOf(found, clock), isRevoked: found.isRevoked }
    })
    return firstOf(answers, "the certificate names no server for its status")
  }

  const findInLists = async (certificate: X509Certificate, issuer: X509Certificate, data: Decoder): Promise<Result> => {
    const subject = data.subjectOf(certificate)
    const add = statementsAbout(subject, data, clock)
    // Operators append new lists. An older one can still be valid, but lacks later revocations.
    const stored = ownLists(issuer, data)
    const answers = stored.map((list) => add(list, answerOf(list, clock)))
    const found = answers.find((result) => result?.isRevoked) ?? answers.findLast((result) => result !== undefined)
    if (found !== undefined) return found
    const fromPoints = subject.points.flatMap((point) =>
      point.names.filter(isHttp).map(async (address) => {
        const download = await downloads(`${address} ${issuer.fingerprint256}`, async () => {
          const list = data.readList(await fetchBytes(network, address), issuer)
          if (list === undefined) throw new Error(`${address} is no revocation list of the authority`)
          if (!data.isValid(list, clock.wallMs())) throw new Error(`${address} is no valid revocation list now`)
          return { ...answerOf(list, clock), list }
        })
        const result = add(download.list, download, point)
        if (result === undefined) throw new Error(`${address} is no valid revocation list for this certificate`)
        return result
      }),
    )
    const problem = stored.some((list) => data.isValid(list, clock.wallMs())) ? "does not cover this certificate" : "is not valid now"
    return firstOf(fromPoints, stored.length > 0 ? `the revocation list in the trust store ${problem}` : "there is no revocation list")
  }

  const find = async (certificate: X509Certificate, issuer: X509Certificate): Promise<Result> => {
    const data = await loaded
    const reasons: unknown[] = []
    for (const ask of asksStatus ? [askStatus, findInLists] : [findInLists])
      try {
        return await ask(certificate, issuer, data)
      } catch (error) {
        reasons.push(error)
      }
    throw new Error(reasons.map(messageOf).join("; "))
  }

  return async (certificate) => {
    const path = pathToAuthority(certificate, authorities)
    if (path === undefined) return "the authority of the certificate is unknown, so its revocation cannot be checked"
    for (const [subject, issuer] of path)
      try {
        const { isRevoked } = await results(subject.fingerprint256, () => find(subject, issuer))
        if (isRevoked) return "the certificate is revoked"
      } catch (error) {
        return `the revocation of the certificate cannot be checked: ${messageOf(error)}`
      }
    return undefined
  }
}

/** Creates the check for these settings, which also uses renewed files. Returns null if none is configured. */
export const revocationCheckOf = (
  { checksLists, asksStatus }: Pick<TlsSettings, "checksLists" | "asksStatus">,
  tls: ServerTls,
  renewals: Renewals | undefined,
  system: System,
): RevocationCheck | null => {
  if (!checksLists && !asksStatus) return null
  const checkWith = (store: ServerTls): RevocationCheck =>
    revocationCheck(asksStatus, { authorities: authoritiesOf(store), lists: store.lists ?? [] }, system)
  let check = checkWith(tls)
  renewals?.((renewed) => {
    check = checkWith(renewed)
  })
  return async (certificate) => {
    for (;;) {
      const used = check
      const refusal = await used(certificate)
      // New lists can arrive while the check waits for an authority.
      if (refusal !== undefined || used === check) return refusal
    }
  }
}

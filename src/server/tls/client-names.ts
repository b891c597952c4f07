/**
 * Checks that a certificate was issued for the address of the other side, or for a host name that leads to this address. (Apache: ZKTrustManager,
 * ZKHostnameVerifier.)
 */
import type { X509Certificate } from "node:crypto"
import { isIP } from "node:net"
import { formatIp, withoutFinalDot } from "../../platform/host-addresses.ts"
import type { NameService } from "../../platform/network.ts"

/**
 * Returns the reason why the certificate does not belong to the other side, which has this IP address; undefined if it does. Looks up no name if
 * `isWaiting` returns false, because the other side has already left.
 */
export type CheckClientNames = (certificate: X509Certificate, address: string, isWaiting: () => boolean) => Promise<string | undefined>

/** The name service for a setting: null if only addresses count. */
export const nameServiceFor = (names: "address" | "host", service: NameService): NameService | null =>
  names === "address" ? null : service

/** The most host names in a certificate that are looked up. */
const namesMax = 10

const hasOtherNames = ({ subjectAltName = "" }: X509Certificate): boolean => /(?:^|, )(?:DNS|IP Address):/.test(subjectAltName)

/** True if the certificate names the host. Without alternative names, the common name of the subject counts. */
const isFor = (certificate: X509Certificate, given: string): boolean => {
  const host = withoutFinalDot(given)
  if (hasOtherNames(certificate))
    return (isIP(host) === 0 ? certificate.checkHost(host, { subject: "never" }) : certificate.checkIP(host)) !== undefined
  return certificate.checkHost(host, { subject: "always" }) !== undefined || certificate.subject.split("\n").includes(`CN=${host}`)
}

/** The host names in a certificate, without patterns such as `*.example.org`. */
const hostNamesIn = (certificate: X509Certificate): readonly string[] => {
  const [text = "", form] = hasOtherNames(certificate)
    ? [certificate.subjectAltName, /(?:^|, )DNS:([\w.-]+)(?=,|$)/g]
    : [certificate.subject, /^CN=([\w.-]+)$/gm]
  return [...text.matchAll(form)].map(([, name = ""]) => name).filter((name) => isIP(name) === 0)
}

/**
 * Creates the check. `known` returns names that are accepted for every address. Only one certificate is checked at a time with the name service: if this does not answer, its lookups would otherwise block the
 * threads that also write to the disk.
 */
export const clientNamesCheck = (names: NameService | null, known: () => readonly string[] = () => []): CheckClientNames => {
  let last: Promise<unknown> = Promise.resolve()

  /** Finds a host name in the certificate that leads to the address. Otherwise returns the host name of the address, if it has one. */
  const find = async (certificate: X509Certificate, address: string, isWaiting: () => boolean, { nameOf, addressesOf }: NameService) => {
    const own = isWaiting() ? await nameOf(address).catch(() => undefined) : undefined
    const candidates = [...(own !== undefined && isFor(certificate, own) ? [own] : []), ...hostNamesIn(certificate).slice(0, namesMax)]
    for (const name of new Set(candidates)) {
      if (!isWaiting()) break
      const found = await addressesOf(name).catch(() => [])
      if (found.some((one) => formatIp(one) === formatIp(address))) return { isFound: true }
    }
    return { isFound: false, own }
  }

  return async (certificate, address, isWaiting) => {
    if ([address, ...known()].some((name) => isFor(certificate, name))) return undefined
    const issuedFor = certificate.subjectAltName ?? certificate.subject.replaceAll("\n", ", ")
    const reason = `the certificate is for ${issuedFor}, not for ${address}`
    if (names === null) return reason
    const lookedUp = last.then(() => find(certificate, address, isWaiting, names))
    last = lookedUp
    const { isFound, own } = await lookedUp
    return isFound ? undefined : `${reason}${own === undefined ? "" : ` or its host name ${own}`}`
  }
}

/** The path from a certificate to a trust store. */
import { X509Certificate } from "node:crypto"
import { type ServerTls, validityProblem } from "./security.ts"

export const authoritiesOf = ({ ca = [] }: ServerTls): readonly X509Certificate[] => [ca].flat().map((one) => new X509Certificate(one))

type Link = readonly [subject: X509Certificate, issuer: X509Certificate]

/** The signatures that lead from a certificate to an authority; none if it is one itself. Undefined if there is no such path. */
export const pathToAuthority = (certificate: X509Certificate, authorities: readonly X509Certificate[]): readonly Link[] | undefined => {
  const chain: X509Certificate[] = []
  for (let one: X509Certificate | undefined = certificate; one !== undefined; one = one.issuerCertificate) chain.push(one)
  const path: Link[] = []
  while (path.length <= chain.length) {
    const subject = path.at(-1)?.[1] ?? certificate
    if (authorities.some(({ fingerprint256 }) => fingerprint256 === subject.fingerprint256)) return path
    // The caller chooses the order of its chain, so the next certificate need not be the issuer.
    const issuer = [...authorities, ...chain].find((other) => subject.checkIssued(other) && subject.verify(other.publicKey))
    if (issuer === undefined) break
    path.push([subject, issuer])
  }
  return undefined
}

/** True if these authorities also trust a certificate that a handshake has verified with another trust store. */
export const isTrusted = (certificate: X509Certificate, authorities: readonly X509Certificate[], nowMs: number): boolean =>
  pathToAuthority(certificate, authorities)?.every(
    // Old root certificates have no extension that marks them as authorities.
    ([, issuer]) =>
      (issuer.ca || (authorities.includes(issuer) && issuer.checkIssued(issuer))) && validityProblem(issuer, nowMs) === undefined,
  ) === true

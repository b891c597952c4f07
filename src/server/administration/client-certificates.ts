/** The AdminServer has the trust store for servers, but a certificate is an identity only if the client port would accept it. */
import type { X509Certificate } from "node:crypto"
import type { Clock } from "../../platform/clock.ts"
import type { Security } from "../client-port/client-port.ts"
import { authoritiesOf, isTrusted } from "../tls/chain.ts"

/** True if the client port would accept this certificate from this address. */
export type IsClientCertificate = (certificate: X509Certificate, address: string, isWaiting: () => boolean) => Promise<boolean>

/** Creates the check. Returns undefined if the client port asks for no certificates. */
export const clientCertificateCheck = (security: Security | null, clock: Clock): IsClientCertificate | undefined => {
  if (security?.tls.requestCert !== true) return undefined
  let authorities = authoritiesOf(security.tls)
  security.renewals?.((renewed) => {
    authorities = authoritiesOf(renewed)
  })
  return async (certificate, address, isWaiting) =>
    isTrusted(certificate, authorities, clock.wallMs()) &&
    (await security.checkRevocation?.(certificate)) === undefined &&
    (await security.checkNames?.(certificate, address, isWaiting)) === undefined
}

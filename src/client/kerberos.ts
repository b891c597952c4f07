/** The login of a client with Kerberos, and the decision which failures end its session. (Apache: client.ZooKeeperSaslClient.) */
import type { InitiatorExchange, InitiatorStep, Unsuccessful } from "../platform/kerberos/exchange.ts"
import type { BeginLogin } from "../platform/kerberos/kerberos.ts"
import { kerberosCode } from "../platform/kerberos/load.ts"
import { BadArguments } from "./error.ts"
import type { Endpoint, Login, LoginAnswer, LoginFailure } from "./protocol/session-types.ts"

/** The options for the login with Kerberos. Without a keytab, the client uses the tickets of `kinit`. */
export type KerberosOptions = {
  readonly mechanism: "GSSAPI"
  /** The principal of the client. A keytab needs it, and a ticket cache has a default. */
  readonly principal?: string | undefined
  /** The path of a keytab. The client then gets and renews its tickets itself. */
  readonly keytab?: string | undefined
  /** The path of a ticket cache, or true for that of `kinit`. With a keytab as well, the cache comes first. */
  readonly ticketCache?: string | true | undefined
  /** The principal of the servers, in which `_HOST` stands for the host in the connect string. The default is `zookeeper/_HOST`. */
  readonly serverPrincipal?: string | undefined
  /** Replaces `_HOST` by the name that the name service has for the server's address, as Java's client does. The default is false. */
  readonly canonicalizeHostName?: boolean | undefined
  /** The path of krb5.conf. The default is that of the system, or KRB5_CONFIG. */
  readonly config?: string | undefined
}

/**
 * Returns the function that begins a login. A client that was logged in before keeps its session through refusals for `graceMs`, because a new key
 * reaches the KDC and the keytabs at different times.
 * @throws BadArguments for a keytab without a principal
 */
export const kerberosLoginWith = (options: KerberosOptions, graceMs: number, elapsedMs: () => number): ((server: Endpoint) => Login) => {
  const { principal, keytab, serverPrincipal: pattern = "zookeeper/_HOST", canonicalizeHostName: canonicalizes = false, config } = options
  if (keytab !== undefined && principal === undefined)
    throw new BadArguments({ operation: "connect", path: undefined, detail: "the option sasl needs the principal of its keytab" })
  let loaded: Promise<BeginLogin> | undefined
  let wasAccepted = false
  let refusedSinceMs: number | undefined

  const failureOf = ({ _tag, why }: Unsuccessful): LoginFailure => {
    if (_tag === "Interrupted") return { retry: why }
    refusedSinceMs ??= elapsedMs()
    return wasAccepted && elapsedMs() - refusedSinceMs < graceMs ? { retry: why } : why
  }
  const answerOf = (step: InitiatorStep): LoginAnswer => {
    if (step._tag === "Send") return step.token
    if (step._tag !== "Accepted") return failureOf(step)
    wasAccepted = true
    refusedSinceMs = undefined
    return undefined
  }
  return ({ host, ip }) => {
    let exchange: InitiatorExchange | undefined
    const step = async (token: Uint8Array | null): Promise<InitiatorStep> => {
      loaded ??= kerberosCode.load().then((code) => code.clientInitiatorOf(options, { pattern, realm: undefined, canonicalizes }, config))
      exchange ??= (await loaded)(host, ip)
      return exchange.answer(token)
    }
    return {
      answer: (token) => {
        const next = step(token && Uint8Array.from(token)).then(answerOf, String)
        return (done) => void next.then(done)
      },
      refused: () => failureOf(exchange?.refused() ?? { _tag: "Refused", why: "the server refuses the login" }),
    }
  }
}

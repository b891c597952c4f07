/**
 * Logins with Kerberos, from the settings to the exchanges: for clients at a server, between servers, and in `zoocheck/client`. (Apache:
 * SecurityUtils, SaslQuorumServerCallbackHandler, Login.)
 */
import { resolve } from "node:path"
import { shown } from "../../base/printable.ts"
import { withoutFinalDot } from "../host-addresses.ts"
import {
  type Acceptor,
  type AcceptorExchange,
  acceptorExchange,
  type InitiatorExchange,
  initiatorExchange,
  refusal,
  type Unsuccessful,
} from "./exchange.ts"
import { explainAccepting, explainInitiating, keytabProblem, versionsOf } from "./failures.ts"
import type { Gss, TicketSource } from "./gss.ts"
import { canonicalName, idOf, inRealm, principalOf, rulesOf, spellingIn } from "./names.ts"
import type { KerberosKeys, KerberosLogin, KerberosSettings, PeerKerberosSettings } from "./settings.ts"
import { type Network, nodeNetwork } from "../network.ts"

/** A part of a server that is ready, with the line for the log. */
export type Opened<A> = { readonly begin: A; readonly line: string }

/** A principal with its realm, whose key is in the keytab. */
type CheckedKeys = KerberosKeys & { readonly defaultRealm: string; readonly description: string }

/** Checks a keytab without the KDC. Returns the problem if it cannot be used. */
const checkKeys = async (gss: Gss, keys: KerberosKeys): Promise<CheckedKeys | string> => {
  const keytab = resolve(keys.keytab)
  const found = await gss.inspect({ keytab })
  if (found._tag === "Failed") return found.text
  const principal = spellingIn(found.keys, inRealm(keys.principal, found.realm))
  if (principalOf(principal) === undefined) return `${shown(principal)} is not a principal; write it as name/host@REALM`
  const versions = typeof found.keys === "string" ? [] : versionsOf(found.keys, principal)
  const description = `${principal}, with key version ${versions.join(", ")} in ${keytab}`
  return keytabProblem(found.keys, principal, keytab) ?? { principal, keytab, defaultRealm: found.realm, description }
}

/** The limit for the tickets of one port that wait for their check. It bounds their memory if the replay cache hangs. */
const waitingCallsMax = 2000

const acceptorOf = (
  gss: Gss,
  { principal, keytab }: KerberosKeys,
  dataDir: string,
  policy: Pick<Acceptor, "identify" | "checksName">,
  waitingBytesMax = Number.POSITIVE_INFINITY,
): (() => AcceptorExchange) => {
  const own = { principal, keytab, replayCache: resolve(dataDir, "kerberos.rcache") }
  let waiting = 0
  let waitingBytes = 0
  const accept: Acceptor["accept"] = async (token) => {
    if (waiting >= waitingCallsMax)
      return { _tag: "Failed", cause: "interrupted", text: `${waitingCallsMax} other tickets wait for their check` }
    if (waitingBytes >= waitingBytesMax)
      return { _tag: "Failed", cause: "interrupted", text: `tickets of ${waitingBytesMax} bytes wait for their check` }
    waiting += 1
    waitingBytes += token.length
    const result = await gss.accept({ ...own, token })
    waiting -= 1
    waitingBytes -= token.length
    return result
  }
  return () => acceptorExchange({ ...gss, ...policy, accept, explain: (failure) => explainAccepting(gss, own, failure) })
}

/** Prepares the logins of clients. Returns the problem if the settings cannot be used. */
export const openForClients = async (
  settings: KerberosSettings,
  dataDir: string,
  network: Network,
  waitingBytesMax: number,
): Promise<Opened<() => AcceptorExchange> | string> => {
  const gss = network.openGss(settings.config)
  const keys = await checkKeys(gss, settings.keys)
  if (typeof keys === "string") return keys
  const rules = rulesOf(settings.rules, keys.defaultRealm)
  if (typeof rules === "string") return `security.auth_to_local: ${rules}; write DEFAULT, or rules like RULE:[2:$1@$0](.*@REALM)s/@.*//`
  const identify = async (text: string): Promise<string | Unsuccessful> => {
    const principal = principalOf(text)
    return principal === undefined
      ? refusal(`${shown(text)} is neither name@REALM nor name/host@REALM`)
      : idOf(principal, { ...settings, rules })
  }
  const host = principalOf(keys.principal)?.host
  const notes = [...(host === undefined ? [] : [`they must call this server ${host}`]), ...rules.flatMap(({ mistake }) => mistake ?? [])]
  return {
    begin: acceptorOf(gss, keys, dataDir, { identify, checksName: false }, waitingBytesMax),
    line: [`clients log in with Kerberos at ${keys.description}`, ...notes].join("; "),
  }
}

/** The spelling of a host in principals. */
const hostInPrincipal = (host: string): string => withoutFinalDot(host).toLowerCase()

/** Prepares the logins of other servers. `members` returns the hosts in the `server.N` lines. Returns the problem if the keys cannot be used. */
export const openForServers = async (
  { config, learnerPrincipal, canonicalizes }: PeerKerberosSettings,
  given: KerberosKeys,
  dataDir: string,
  members: () => readonly string[],
  network: Network,
): Promise<Opened<() => AcceptorExchange> | string> => {
  const gss = network.openGss(config)
  const keys = await checkKeys(gss, given)
  if (typeof keys === "string") return keys
  // Other services on the hosts of the members also have principals, so the host alone does not prove a server.
  const own = [keys.principal, inRealm(learnerPrincipal ?? keys.principal, keys.defaultRealm)].flatMap((one) => principalOf(one) ?? [])
  const identify = async (text: string): Promise<string | Unsuccessful> => {
    const caller = principalOf(text)
    if (caller?.host === undefined || !own.some(({ name, realm }) => name === caller.name && realm === caller.realm)) {
      const forms = [...new Set(own.map(({ name, realm }) => `${name}/HOST@${realm}`))].join(" or ")
      return refusal(`${text} is not the principal of a server; give its section QuorumLearner a principal like ${forms}`)
    }
    const hosts = await Promise.all(
      members().map(async (host) => hostInPrincipal(canonicalizes ? await canonicalName(network, host) : host)),
    )
    if (hosts.includes(hostInPrincipal(caller.host))) return text
    return refusal(`the host of ${text} is in no server.N line, which have ${[...new Set(hosts)].join(", ")}; write the same name in both`)
  }
  return {
    begin: acceptorOf(gss, keys, dataDir, { identify, checksName: true }),
    line: `servers log in with Kerberos at ${keys.description}`,
  }
}

/** The sources of tickets in the order in which Java tries them. */
const sourcesOf = ({ principal, keytab, ticketCache }: KerberosLogin): readonly [TicketSource, TicketSource?] => {
  const cache: TicketSource = { _tag: "Cache", principal, cache: typeof ticketCache === "string" ? ticketCache : undefined }
  if (keytab === undefined || principal === undefined) return [cache]
  const own: TicketSource = { _tag: "Keytab", principal, keytab: resolve(keytab) }
  return ticketCache === undefined ? [own] : [cache, own]
}

/** The names of the servers to which somebody logs in. */
type Services = {
  /** The principal of the servers, in which `_HOST` stands for the called host. */
  readonly pattern: string
  readonly realm: string | undefined
  readonly canonicalizes: boolean
}

/** Begins a login at a host, which has this address if it is known. */
export type BeginLogin = (host: string, ip?: string) => InitiatorExchange

/** Prepares the logins of a client or a server. `config` is the path of krb5.conf. */
export const initiatorOf = (
  login: KerberosLogin,
  { pattern, realm, canonicalizes }: Services,
  config: string | undefined,
  network: Network,
): BeginLogin => {
  const gss = network.openGss(config)
  const [first, second] = sourcesOf(login)
  /** The hosts that have refused the last ticket. */
  const refusing = new Set<string>()
  return (host, ip) => {
    let source = first
    return initiatorExchange({
      ...gss,
      initiate: async () => {
        const name = canonicalizes && pattern.includes("_HOST") ? await canonicalName(network, host, ip) : host
        const service = inRealm(
          pattern.replace(/\/_HOST(?=@|$)/, () => `/${hostInPrincipal(name)}`),
          realm,
        )
        const renews = refusing.delete(host)
        if (second !== undefined) {
          const cached = renews ? undefined : await gss.initiate({ source, service, renews })
          if (cached?._tag === "Done") return { ...cached, isOld: true }
          source = second
        }
        return gss.initiate({ source, service, renews })
      },
      explain: (failure) => explainInitiating(gss, source, failure),
      dropTicket: () => void refusing.add(host),
    })
  }
}

/** Prepares the logins of `zoocheck/client`, which always runs on Node.js, and loads the code for its network only with this module. */
export const clientInitiatorOf = (login: KerberosLogin, services: Services, config: string | undefined): BeginLogin =>
  initiatorOf(login, services, config, nodeNetwork)

/** Prepares the logins of this server at others. Needs no KDC. Returns the problem if the keytab cannot be used. */
export const openLearner = async (
  settings: PeerKerberosSettings,
  login: KerberosLogin,
  network: Network,
): Promise<Opened<BeginLogin> | string> => {
  const { config, servicePrincipal: pattern, realm, canonicalizes } = settings
  const gss = network.openGss(config)
  const [source] = sourcesOf(login)
  const begin = initiatorOf(login, { pattern, realm, canonicalizes }, config, network)
  if (source._tag === "Keytab") {
    const keys = await checkKeys(gss, source)
    return typeof keys === "string" ? keys : { begin, line: `this server logs in with Kerberos at ${pattern} as ${keys.description}` }
  }
  const found = await gss.inspect({})
  return found._tag === "Failed" ? found.text : { begin, line: `this server logs in with Kerberos at ${pattern} with its ticket cache` }
}

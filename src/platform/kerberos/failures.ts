/** Explains failed logins. Each line names the principal, the file and the remedy. */
import { shown } from "../../base/printable.ts"
import { refusal, type Unsuccessful } from "./exchange.ts"
import type { Failure, Gss, KeyLabel, TicketSource } from "./gss.ts"
import { inRealm } from "./names.ts"

/** The number of principals that a line lists. */
const listedMax = 10

/** The key versions of a principal, in ascending order. */
export const versionsOf = (keys: readonly KeyLabel[], principal: string): readonly number[] =>
  [...new Set(keys.filter((key) => key.principal === principal).map(({ version }) => version))].toSorted((a, b) => a - b)

/** The reason why a keytab cannot be used for a principal; undefined if it has a key. */
export const keytabProblem = (keys: readonly KeyLabel[] | string, principal: string, keytab: string): string | undefined => {
  if (typeof keys === "string") return `the keytab ${keytab} of ${principal}: ${keys}; name a keytab that this user can read`
  if (versionsOf(keys, principal).length > 0) return undefined
  const others = [...new Set(keys.map((key) => key.principal))].slice(0, listedMax).join(", ")
  return `the keytab ${keytab} has no key of ${principal}${others === "" ? "" : `, only of ${others}`}; correct the principal, or add its key with ktadd`
}

const clocks = "differ by more than clockskew in krb5.conf, 5 minutes by default; synchronize them"

/** Explains why a server does not accept a token. */
export const explainAccepting = async (
  gss: Gss,
  { principal, keytab, replayCache }: { readonly principal: string; readonly keytab: string; readonly replayCache: string },
  { cause, text, service, version }: Failure,
): Promise<Unsuccessful> => {
  if (cause === "interrupted" || cause === "not installed") return { _tag: "Interrupted", why: text }
  if (cause === "replay cache") return { _tag: "Interrupted", why: `the replay cache ${replayCache} cannot be written: ${text}` }
  if (cause === "replay") return refusal(`the token for ${principal} was already used; somebody may have recorded a login`)
  if (cause === "expired") return refusal(`the ticket for ${principal} has expired; get a new one with kinit, and compare the clocks`)
  if (cause === "clock") return refusal(`the clocks of the caller and of ${principal} ${clocks}`)
  if (service === undefined) return refusal(`the token is not a Kerberos ticket for ${principal}: ${text}`)
  if (service !== principal)
    return refusal(
      `the ticket is for ${shown(service)}, but this server is ${principal}; correct the host or the service that the caller names`,
    )
  const found = await gss.inspect({ keytab })
  if (found._tag === "Failed") return { _tag: "Interrupted", why: found.text }
  const problem = keytabProblem(found.keys, principal, keytab)
  // The keytab was usable at the start, so somebody is replacing it.
  if (problem !== undefined) return { _tag: "Interrupted", why: problem }
  const versions = typeof found.keys === "string" ? [] : versionsOf(found.keys, principal)
  if (version === undefined || versions.includes(version))
    return refusal(`the ticket does not fit the key of ${principal} in ${keytab} (${text}); export the present key with ktadd`)
  const remedy = versions.every((one) => one < version) ? "install the present keytab" : "the caller needs a new ticket"
  return refusal(`the ticket for ${principal} has key version ${version}, but ${keytab} has only ${versions.join(", ")}; ${remedy}`)
}

/** Explains why a client gets no ticket for a service. */
export const explainInitiating = async (gss: Gss, source: TicketSource, { cause, text, service }: Failure): Promise<Unsuccessful> => {
  const client = source.principal ?? "this user"
  if (cause === "not installed") return refusal(text)
  if (cause === "interrupted") return { _tag: "Interrupted", why: text }
  if (cause === "no KDC")
    return { _tag: "Interrupted", why: `no KDC answers the request of ${client} for a ticket; check kdc in krb5.conf` }
  if (cause === "unknown client") return refusal(`the KDC does not know ${client}; correct the principal, or add it with addprinc`)
  if (cause === "unknown service")
    return refusal(
      `the KDC does not know the service ${service}; call the server by the host name in its principal, which it logs at its start`,
    )
  if (cause === "clock") return refusal(`the clocks of ${client} and of the KDC ${clocks}`)
  if (source._tag === "Cache") {
    const cache = source.cache === undefined ? "the default ticket cache" : `the ticket cache ${source.cache}`
    return refusal(`${cache} has no valid ticket of ${client} (${text}); run kinit`)
  }
  if (cause === "expired")
    return { _tag: "Interrupted", why: `a new ticket of ${client} has expired before its use; check maxlife and the clocks` }
  const found = await gss.inspect({ keytab: source.keytab })
  const problem = found._tag === "Failed" ? undefined : keytabProblem(found.keys, inRealm(client, found.realm), source.keytab)
  return refusal(problem ?? `${client} gets no ticket with the keytab ${source.keytab} (${text}); install the present keytab`)
}

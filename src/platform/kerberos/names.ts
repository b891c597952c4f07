/** Principals, and their ids in access control lists. (Apache: KerberosName, SaslServerCallbackHandler, SaslServerPrincipal.) */
import { shown } from "../../base/printable.ts"
import type { NameService } from "../network.ts"
import type { KeyLabel } from "./gss.ts"
import { translatePattern, translateReplacement } from "./java-pattern.ts"

export type Principal = { readonly name: string; readonly host: string | undefined; readonly realm: string }

/** Splits `name@REALM` or `name/host@REALM`. Undefined for all other principals, and for those with escaped characters, which could look like others. */
export const principalOf = (text: string): Principal | undefined => {
  const [, name, host, realm] = /^([^/@\\]+)(?:\/([^/@\\]+))?@([^/@\\]+)$/.exec(text) ?? []
  return name === undefined || realm === undefined ? undefined : { name, host, realm }
}

/** Adds the realm to a principal that has none. */
export const inRealm = (principal: string, realm: string | undefined): string =>
  principal.includes("@") || realm === undefined ? principal : `${principal}@${realm}`

/** The principal as a keytab spells it. Java ignores the case when it looks for a key, and so does Active Directory. */
export const spellingIn = (keys: readonly KeyLabel[] | string, principal: string): string =>
  typeof keys === "string" || keys.some((key) => key.principal === principal)
    ? principal
    : (keys.find((key) => key.principal.toLowerCase() === principal.toLowerCase())?.principal ?? principal)

/** A rule of `auth_to_local`. */
type Rule = {
  /** Returns the short name; undefined if the rule does not apply, and null if it applies but fails. */
  readonly apply: (principal: Principal) => string | null | undefined
  /** The reason why the rule always fails. Apache's servers start with such a rule. */
  readonly mistake?: string | undefined
}

/** Matches one rule: `DEFAULT`, or `RULE:[COUNT:FORMAT]` with an optional `(FILTER)` and an optional `s/FROM/TO/g`. */
const ruleSyntax =
  /DEFAULT|RULE:\[(?<count>\d+):(?<format>[^\]]*)\](?:\((?<filter>[^)]*)\))?(?:s\/(?<from>[^/]*)\/(?<to>[^/]*)\/(?<all>g)?)?/y

const ruleOf = (
  text: string,
  { count, format = "", filter, from, to = "", all = "" }: Readonly<Record<string, string | undefined>>,
): Rule => {
  const isFormat = [...format.matchAll(/\$(\d*)/g)].every(([, number]) => number !== "" && Number(number) <= Number(count))
  const whole = filter === undefined ? undefined : new RegExp(`^(?:${translatePattern(filter).source})$`, "u")
  const pattern = from === undefined ? undefined : translatePattern(from)
  const replaced = pattern && new RegExp(pattern.source, `u${all}`)
  const replacement = pattern === undefined ? "" : translateReplacement(to, pattern)
  const mistake = isFormat ? replacement === undefined && "its replacement is invalid" : `only $0 to $${count} are possible`
  return {
    mistake: mistake === false ? undefined : `the rule ${shown(text)} of security.auth_to_local gives no short names: ${mistake}`,
    apply: ({ name, host, realm }) => {
      const parts = host === undefined ? [realm, name] : [realm, name, host]
      if (parts.length - 1 !== Number(count)) return undefined
      if (!isFormat) return null
      const formatted = format.replaceAll(/\$(\d+)/g, (_whole, number: string) => parts[Number(number)] ?? "")
      if (whole?.test(formatted) === false) return undefined
      if (replaced === undefined || formatted.search(replaced) === -1) return formatted
      return replacement === undefined ? null : formatted.replace(replaced, replacement)
    },
  }
}

/** Parses the value of `security.auth_to_local`. Returns the mistake if it is invalid. */
export const rulesOf = (text: string, defaultRealm: string): readonly Rule[] | string => {
  const rules: Rule[] = []
  for (let rest = text.trim(); rest !== ""; rest = rest.slice(ruleSyntax.lastIndex).trim()) {
    ruleSyntax.lastIndex = 0
    const found = ruleSyntax.exec(rest)
    if (found === null) return `${shown(rest)} is not a rule`
    try {
      rules.push(
        found[0] === "DEFAULT"
          ? { apply: ({ name, realm }) => (realm === defaultRealm ? name : undefined) }
          : ruleOf(found[0], found.groups ?? {}),
      )
    } catch (error) {
      return `${shown(found[0])} is invalid: ${(error as SyntaxError).message}`
    }
  }
  return rules
}

export type Naming = { readonly rules: readonly Rule[]; readonly removesHost: boolean; readonly removesRealm: boolean }

/**
 * The id of a principal in the scheme `sasl`. Without a short name, it is the complete principal, so that the users of another realm never get the
 * ids of this one.
 */
export const idOf = (principal: Principal, { rules, removesHost, removesRealm }: Naming): string => {
  const [host, realm] = [principal.host === undefined ? "" : `/${principal.host}`, `@${principal.realm}`]
  const short = rules.map((rule) => rule.apply(principal)).find((name) => name !== undefined)
  if (typeof short !== "string" || /[/@]/.test(short)) return `${principal.name}${host}${realm}`
  return `${short}${removesHost ? "" : host}${removesRealm ? "" : realm}`
}

/** The name that the name service has for the address of a host; `host` if it has none. (Java: InetAddress.getCanonicalHostName.) */
export const canonicalName = async (names: NameService, host: string, ip?: string): Promise<string> => {
  try {
    return await names.nameOf(ip ?? (await names.addressesOf(host))[0] ?? host)
  } catch {
    return host
  }
}

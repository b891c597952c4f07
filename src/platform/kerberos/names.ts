/** Principals, and their ids in access control lists. (Apache: KerberosName, SaslServerCallbackHandler, SaslServerPrincipal.) */
import { shown } from "../../base/printable.ts"
import type { NameService } from "../network.ts"

export type Principal = { readonly name: string; readonly host: string | undefined; readonly realm: string }

/** Splits `name@REALM` or `name/host@REALM`. Undefined for all other principals, and for those with escaped characters, which could look like others. */
export const principalOf = (text: string): Principal | undefined => {
  const [, name, host, realm] = /^([^/@\\]+)(?:\/([^/@\\]+))?@([^/@\\]+)$/.exec(text) ?? []
  return name === undefined || realm === undefined ? undefined : { name, host, realm }
}

/** Adds the realm to a principal that has none. */
export const inRealm = (principal: string, realm: string | undefined): string =>
  principal.includes("@") || realm === undefined ? principal : `${principal}@${realm}`

/** A rule of `auth_to_local`. Returns the short name; undefined if the rule does not apply. */
type Rule = (principal: Principal) => string | undefined

/** Matches one rule: `DEFAULT`, or `RULE:[COUNT:FORMAT]` with an optional `(FILTER)` and an optional `s/FROM/TO/g`. */
const ruleSyntax =
  /DEFAULT|RULE:\[(?<count>\d+):(?<format>[^\]]*)\](?:\((?<filter>[^)]*)\))?(?:s\/(?<from>[^/]*)\/(?<to>[^/]*)\/(?<all>g)?)?/y

/** Converts a regular expression of Java. @throws SyntaxError also for constructs that would have another meaning here */
const patternOf = (source: string, flags = ""): RegExp => {
  // In this mode, unknown escapes of letters are errors. So are those of most signs, which Java allows.
  const escaped = source.replaceAll(/\\([^a-z0-9])/gi, (_whole, sign: string) => `\\u{${sign.codePointAt(0)?.toString(16)}}`)
  if (escaped.includes("&&")) throw new SyntaxError("&& is not supported")
  return new RegExp(escaped, `u${flags}`)
}

/** Converts a replacement of Java, in which a backslash escapes a character, and `$0` is the match. */
const replacementOf = (text: string): string =>
  text.replaceAll(/\\(.)|\$0/g, (_whole, sign?: string) => (sign === undefined ? "$&" : sign === "$" ? "$$" : sign))

const ruleOf = ({ count, format = "", filter, from, to = "", all = "" }: Readonly<Record<string, string | undefined>>): Rule => {
  if ([...format.matchAll(/\$(\d*)/g)].some(([, number]) => number === "" || Number(number) > Number(count)))
    throw new SyntaxError(`only $0 to $${count} are possible`)
  const whole = filter === undefined ? undefined : patternOf(`^(?:${filter})$`)
  const replaced = from === undefined ? undefined : patternOf(from, all)
  return ({ name, host, realm }) => {
    const parts = host === undefined ? [realm, name] : [realm, name, host]
    if (parts.length - 1 !== Number(count)) return undefined
    const text = format.replaceAll(/\$(\d+)/g, (_whole, number: string) => parts[Number(number)] ?? "")
    if (whole?.test(text) === false) return undefined
    return replaced === undefined ? text : text.replace(replaced, replacementOf(to))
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
      rules.push(found[0] === "DEFAULT" ? ({ name, realm }) => (realm === defaultRealm ? name : undefined) : ruleOf(found.groups ?? {}))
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
  const short = rules.map((rule) => rule(principal)).find((name) => name !== undefined)
  if (short === undefined || /[/@]/.test(short)) return `${principal.name}${host}${realm}`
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

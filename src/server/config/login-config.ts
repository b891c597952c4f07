/**
 * Reads passwords and Kerberos principals for SASL from a JAAS login configuration, from which Apache's servers and clients read them, too. (Java:
 * sun.security.provider.ConfigFile, Krb5LoginModule. Apache: SaslServerCallbackHandler.)
 */
import { shown } from "../../base/printable.ts"
import type { KerberosKeys, KerberosLogin } from "../../platform/kerberos/settings.ts"
import type { ReadFile } from "../../platform/small-files.ts"
import { fatal, type Parsed, value, withWarning, wrong } from "./settings-reader.ts"

/**
 * The parts of the text. They are those of Java, except that a value without quotes may have any signs. In Java, a single
 * slash also begins a comment, and the end of a line closes a quote.
 */
const token = new RegExp(
  [
    String.raw`[\s\0- ]+|\/\*[\s\S]*?(?:\*\/|$)|(?:\/\/|(?<!=\s*)\/)[^\r\n]*`,
    String.raw`"(?<quoted>(?:[^"\\\r\n]|\\[\s\S]?)*)(?<closing>"?)`,
    String.raw`(?<word>[\w$*.-]+(?=\/[/*])|[^\s\0- "{};=]+)`,
    "(?<sign>[{};=])",
  ].join("|"),
  "g",
)

type Token = { readonly text: string; readonly kind: "text" | "sign" | "end"; readonly line: number }

const escapes: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" }

const unescaped = (text: string): string =>
  text.replaceAll(/\\([0-3][0-7]{0,2}|[4-7][0-7]?|[\s\S])/g, (_whole, code: string) =>
    /^[0-7]/.test(code) ? String.fromCharCode(Number.parseInt(code, 8)) : (escapes[code] ?? code),
  )

/** Returns the value of a Java property; undefined if it is not set. */
export type Properties = (name: string) => string | undefined

/**
 * Converts the value of `java.security.auth.login.config` to a path. As in Java, it may also be a URL, may begin with `=`, and may have
 * Java properties.
 */
export const loginFile = (given: string, properties: Properties): string =>
  pathOf(given.replace(/^=/, "").replaceAll(/\$\{([^{}]*)\}/g, (whole, name: string) => (name === "/" ? "/" : (properties(name) ?? whole))))

/** Converts a URL of a file to its path. */
const pathOf = (named: string): string => {
  if (!/^file:/i.test(named)) return named
  const path = named.slice("file:".length).replace(/^\/\/(?:localhost)?(?=\/)/i, "")
  try {
    return decodeURIComponent(path)
  } catch {
    return path
  }
}

/** A login module in a section. */
type Module = { readonly name: string; readonly line: number; readonly options: ReadonlyMap<string, string> }

/** The file has a syntax error, or uses a Java property that is not set. */
class Unreadable extends Error {
  /** The advice, if an example of a valid section would not help. */
  readonly remedy: string | undefined

  constructor(message: string, remedy?: string) {
    super(message)
    this.remedy = remedy
  }
}

/** Describes the error. A comment with `#` is read as words, and an open quote takes the rest of its line, so the error only shows later. */
const problemOf = ({ message, remedy }: Unreadable, text: string, right: string): Parsed<never> => {
  let isValue = false
  for (const { groups: { quoted, closing, word, sign } = {}, index } of text.matchAll(token)) {
    const line = (): number => text.slice(0, index).split("\n").length
    if (closing === "") return wrong(`line ${line()} has a quote that is not closed`, right)
    if (word?.startsWith("#") === true && !isValue)
      return wrong(`line ${line()} has #, which begins no comment in this file`, "write // instead")
    if ((quoted ?? word ?? sign) !== undefined) isValue = sign === "="
  }
  return wrong(message, remedy ?? right)
}

const tokensOf = (text: string): readonly Token[] => {
  const tokens: Token[] = []
  let line = 1
  for (const { 0: whole, groups: { quoted, word, sign } = {} } of text.matchAll(token)) {
    if (quoted !== undefined) tokens.push({ text: unescaped(quoted), kind: "text", line })
    else if (word !== undefined) tokens.push({ text: word, kind: "text", line })
    else if (sign !== undefined) tokens.push({ text: sign, kind: "sign", line })
    line += whole.split("\n").length - 1
  }
  return [...tokens, { text: "the end of the file", kind: "end", line }]
}

/** Replaces `${name}` with the value of the Java property. (Java: PropertyExpander.expand.) */
const expanded = (text: string, line: number, properties: Properties): string =>
  text.replaceAll(/\$\{(\{[^}]*\}|[^{}]*)\}/g, (whole, name: string) => {
    if (name.startsWith("{")) return whole
    const found = name === "/" ? "/" : properties(name)
    if (found === undefined)
      throw new Unreadable(
        `line ${line} has ${shown(whole)}, but this Java property is not set`,
        `add -D${name}=VALUE to JVMFLAGS, or write the value here`,
      )
    return found
  })

/**
 * The login modules of a section; undefined if the file has no such section.
 * @throws Unreadable if the file has a syntax error, or the section uses a Java property that is not set
 */
const modulesOf = (text: string, section: string, properties: Properties): readonly Module[] | undefined => {
  const tokens = tokensOf(text)
  let at = 0
  /** Returns the next token, which must be `sign`, or a text if `sign` is undefined. `what` describes the token for the error message. */
  const take = (what: string, sign?: string): Token => {
    const found = tokens[at]
    if (found === undefined || found.kind !== (sign === undefined ? "text" : "sign") || (sign !== undefined && found.text !== sign)) {
      // A text can be a password.
      const other = found?.kind === "text" ? "a word" : shown(found?.text ?? "the end of the file")
      throw new Unreadable(`line ${found?.line ?? 0} has ${other} instead of ${what}`)
    }
    at += 1
    return found
  }
  const isNext = (sign: string): boolean => tokens[at]?.kind === "sign" && tokens[at]?.text === sign
  while (tokens[at]?.kind !== "end") {
    const { text: name } = take("the name of a section")
    const modules: Module[] = []
    take("{", "{")
    while (!isNext("}")) {
      const { text: module, line: moduleLine } = take("a module")
      take("required, requisite, sufficient or optional")
      const options = new Map<string, string>()
      while (!isNext(";")) {
        const { text: key } = take("an option or a semicolon")
        take("=", "=")
        const { text: given, line } = take("a value")
        options.set(key, name === section ? expanded(given, line, properties) : given)
      }
      take(";", ";")
      modules.push({ name: module, line: moduleLine, options })
    }
    take("}", "}")
    take("a semicolon", ";")
    if (name === section) return modules
  }
  return undefined
}

const rightServer = (section: string): string =>
  `write ${section} { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="password"; };`

const rightKerberos = 'write useKeyTab=true keyTab="/path/of/keytab" principal="name/host@REALM"'

/** The keytab of a module that names none. (Java: KeyTab.getDefaultTabName.) */
const defaultKeytab = (properties: Properties, readFile: ReadFile): string | undefined => {
  const config = readFile(properties("java.security.krb5.conf") ?? "/etc/krb5.conf")
  const named = typeof config === "string" ? /^\s*default_keytab_name\s*=\s*"?([^\s"]+)/m.exec(config)?.[1] : undefined
  const home = properties("user.home")
  return named ?? (home === undefined ? undefined : `${home}/krb5.keytab`)
}

/** Reads the options of a section's modules for Kerberos; undefined if it has none. Java tries them in turn, so all of them count. */
const kerberosLoginOf = (
  all: readonly Module[],
  properties: Properties,
  readFile: ReadFile,
): (KerberosLogin & { line: number }) | undefined => {
  const modules = all.filter(({ name }) => name.endsWith("Krb5LoginModule"))
  const [first] = modules
  if (first === undefined) return undefined
  const using = (key: string) => modules.find(({ options }) => options.get(key)?.toLowerCase() === "true")?.options
  const [withKeytab, withCache] = [using("useKeyTab"), using("useTicketCache")]
  const principal = properties("sun.security.krb5.principal") ?? withKeytab?.get("principal") ?? withCache?.get("principal")
  const ticketCache = withCache && (withCache.get("ticketCache") ?? (true as const))
  const keytab = withKeytab && principal !== undefined ? (withKeytab.get("keyTab") ?? defaultKeytab(properties, readFile)) : undefined
  const login = { line: first.line, principal, ticketCache }
  return keytab === undefined ? login : { ...login, keytab: pathOf(keytab.replace(/^(?:ANY:(?=FILE:)|SRVTAB:)/i, "")) }
}

const noFile: ReadFile = () => ({ wrong: "there is no such file" })

/** The logins that a section accepts. `keys` is null without Kerberos. */
export type Logins = { readonly users: ReadonlyMap<string, string>; readonly keys: KerberosKeys | null }

/**
 * Reads the users, passwords and Kerberos keys from all modules of a section. Returns null if the section is missing. That needs no warning if the file is for clients or for other servers.
 */
export const readLogins = (
  text: string,
  section: string,
  properties: Properties = () => undefined,
  readFile = noFile,
): Parsed<Logins | null> => {
  try {
    const modules = modulesOf(text, section, properties)
    if (modules === undefined)
      return /\b(?:Client|Quorum\w+)\s*\{/.test(text)
        ? value(null)
        : withWarning(null, `has no section ${section}, so nobody can log in; ${rightServer(section)}`)
    const users = new Map(
      modules.flatMap(({ options }) =>
        [...options].flatMap(([key, given]) => (key.startsWith("user_") ? [[key.slice("user_".length), given] as const] : [])),
      ),
    )
    const login = kerberosLoginOf(modules, properties, readFile)
    if (login === undefined)
      return users.size > 0
        ? value({ users, keys: null })
        : withWarning({ users, keys: null }, `its section ${section} has no users, so nobody can log in; ${rightServer(section)}`)
    const { principal, keytab, line } = login
    if (principal !== undefined && keytab !== undefined) {
      const logins = { users, keys: { principal, keytab } }
      return users.size === 0 ? value(logins) : withWarning(logins, `its section ${section} accepts passwords as well as Kerberos`)
    }
    return wrong(`the module for Kerberos in line ${line} has no keytab with a principal`, rightKerberos)
  } catch (error) {
    if (error instanceof Unreadable) return problemOf(error, text, rightServer(section))
    throw error
  }
}

/** The user name and the password with which a client logs in. */
export type ClientLogin = { readonly username: string; readonly password: string }

const rightClient = (section: string): string =>
  `write ${section} { org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="…"; }; into the file`

/**
 * Reads the login of a client from a section; null if the section is missing. A wrong module for Kerberos is a fatal problem. (Apache:
 * DigestLoginModule.initialize.)
 */
export const readClientLogin = (
  text: string,
  section: string,
  properties: Properties = () => undefined,
  readFile = noFile,
): Parsed<ClientLogin | KerberosLogin | null> => {
  try {
    const modules = modulesOf(text, section, properties)
    if (modules === undefined) return value(null)
    for (const { options } of modules) {
      const [username, password] = [options.get("username"), options.get("password")]
      if (username !== undefined && password !== undefined) return value({ username, password })
    }
    const found = kerberosLoginOf(modules, properties, readFile)
    if (found === undefined) return wrong(`its section ${section} has no username and password`, rightClient(section))
    const { line, ...login } = found
    if (login.keytab !== undefined || login.ticketCache !== undefined) return value(login)
    return fatal(`the module for Kerberos in line ${line} has no keytab with a principal, and no ticket cache`, rightKerberos)
  } catch (error) {
    if (error instanceof Unreadable) return problemOf(error, text, rightClient(section))
    throw error
  }
}

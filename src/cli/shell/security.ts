/**
 * Reads the shell's options for TLS and SASL from zkCli's Java properties, in the file of `-client-configuration` or in CLIENT_JVMFLAGS.
 * (Apache: client.ZooKeeperSaslClient.)
 */
import type { ConnectionOptions } from "node:tls"
import * as Effect from "effect/Effect"
import type { LoginOptions } from "../../client/connect.ts"
import type { KerberosOptions } from "../../client/kerberos.ts"
import type { KerberosLogin } from "../../platform/kerberos/settings.ts"
import { readNamed } from "../../platform/small-files.ts"
import { clientVariables, type Environment, propertiesOf } from "../../server/config/java-properties.ts"
import { keyOfProperty, type ReadKey } from "../../server/config/keys.ts"
import { loginFile, readClientLogin } from "../../server/config/login-config.ts"
import { parseProperties } from "../../server/config/properties.ts"
import { type Problem, problemLine, protection, type Setting, settingsReader } from "../../server/config/settings-reader.ts"
import { readTlsOfClient } from "../../server/config/tls-keys.ts"
import { nodeLayer } from "../../server/system/services.ts"

/** An error whose message has one line for each wrong property. */
class TlsConfigurationError extends Error {}

const propertiesIn = (file: string): ReadonlyMap<string, Setting> => {
  const text = readNamed(file)
  if (typeof text !== "string") throw new TlsConfigurationError(`${file}: ${text.wrong}`)
  const given = new Map<string, Setting>()
  for (const { key: property, value, line } of parseProperties(text).entries) {
    const key = keyOfProperty(property)
    if (key !== null) given.set(key, { file, line, key: property, value })
  }
  return given
}

/** The properties of ZooKeeper's Java client in the environment and in a file, by configuration key. */
const clientSettings = (file: string | undefined, environment: Environment): ReadonlyMap<string, Setting> =>
  new Map([...propertiesOf(environment, clientVariables).given, ...(file === undefined ? [] : propertiesIn(file))])

/**
 * The TLS options; undefined if `zookeeper.client.secure` is not true.
 *
 * @throws an error that names the keys or certificates that cannot be read
 */
export const tlsOptionsFrom = async (file: string | undefined, environment: Environment): Promise<ConnectionOptions | undefined> => {
  const given = clientSettings(file, environment)
  const isSecure = protection(false)(given.get("client.secure")?.value.trim() ?? "")
  if (isSecure._tag === "Wrong") throw new TlsConfigurationError(`zookeeper.client.secure: ${isSecure.wrong}; ${isSecure.right}`)
  if (!isSecure.value) return undefined
  const problems: Problem[] = []
  const reading = settingsReader(file ?? "CLIENT_JVMFLAGS", given, problems, [], readNamed)
  const settings = readTlsOfClient(reading)
  const refuseCheck = (key: ReadKey, javaKey: ReadKey): void =>
    reading.refuse(
      reading.isGiven(key) ? key : javaKey,
      "this client cannot check for revoked certificates",
      `set zookeeper.${key}=false to connect without the check`,
    )
  if (settings.checksLists) refuseCheck("ssl.crl", "com.sun.net.ssl.checkRevocation")
  if (settings.asksStatus) refuseCheck("ssl.ocsp", "ocsp.enable")
  if (problems.length > 0) throw new TlsConfigurationError(problems.map(problemLine).join("\n"))
  const { readClientTls } = await import("../../server/tls/security.ts")
  const options = await Effect.runPromise(readClientTls(settings).pipe(Effect.provide(nodeLayer)))
  return settings.serverNames === undefined ? { ...options, checkServerIdentity: () => undefined } : options
}

const defaultSection = "Client"

/** Adds the properties that name the servers. (Apache: SaslServerPrincipal.) */
const kerberosOptions = (login: KerberosLogin, given: ReadonlyMap<string, Setting>): KerberosOptions => {
  const valueOf = (key: string): string | undefined => given.get(key)?.value.trim() || undefined
  const name = valueOf("server.principal") ?? `${valueOf("sasl.client.username") ?? "zookeeper"}/_HOST`
  const [realm, config] = [valueOf("server.realm"), valueOf("java.security.krb5.conf")]
  const found = config === undefined ? "" : readNamed(config)
  if (typeof found !== "string") throw new Error(`java.security.krb5.conf: ${config}: ${found.wrong}; name a file that this user can read`)
  return {
    mechanism: "GSSAPI",
    ...login,
    serverPrincipal: realm === undefined || name.includes("@") ? name : `${name}@${realm}`,
    canonicalizeHostName: (valueOf("sasl.client.canonicalize.hostname") ?? "true").toLowerCase() === "true",
    config,
  }
}

/**
 * The password or the Kerberos login in the file that `java.security.auth.login.config` names; undefined if there are none. Like zkCli, the shell
 * then continues without a login. `warn` gets the reason, unless the file may be meant for servers only.
 * @throws an error if the settings for Kerberos are wrong
 */
export const saslFrom = (file: string | undefined, environment: Environment, warn: (text: string) => void): LoginOptions | undefined => {
  const given = clientSettings(file, environment)
  const config = given.get("java.security.auth.login.config")
  if (config === undefined || config.value === "" || (given.get("sasl.client")?.value ?? "true").toLowerCase() !== "true") return undefined
  const section = given.get("sasl.clientconfig")?.value ?? defaultSection
  const { all } = propertiesOf(environment, clientVariables)
  const path = loginFile(config.value, (name) => all.get(name))
  const text = readNamed(path)
  const read =
    typeof text === "string"
      ? readClientLogin(text, section, (name) => all.get(name), readNamed)
      : ({ _tag: "Wrong", wrong: text.wrong, right: "name a file that this user can read", fatal: false } as const)
  if (read._tag === "Value" && read.value !== null) return "password" in read.value ? read.value : kerberosOptions(read.value, given)
  const problem = read._tag === "Wrong" ? `${path}: ${read.wrong}; ${read.right}` : `${path}: has no section ${section}`
  if (read._tag === "Wrong" && read.fatal === true) throw new Error(`${problem}, or set -Dzookeeper.sasl.client=false`)
  // JVMFLAGS also applies to servers.
  if (config.file !== "JVMFLAGS" || given.has("sasl.clientconfig")) warn(`${problem}; continuing without a login by SASL`)
  return undefined
}

/** Reads the login of the shell by SASL from zkCli's Java properties. (Apache: client.ZooKeeperSaslClient.) */
import type { SaslOptions } from "../../client/connect.ts"
import { readNamed } from "../../runtime/config/files.ts"
import { clientVariables, type Environment, propertiesOf } from "../../runtime/config/java-properties.ts"
import { loginFile, readClientLogin } from "../../runtime/config/login-config.ts"
import { clientSettings } from "./security.ts"

const defaultSection = "Client"

/**
 * The user name and the password in the file that `java.security.auth.login.config` names; undefined if there are none. Like zkCli, the shell
 * then continues without a login. `warn` gets the reason, unless the file may be meant for servers only.
 * @throws an error if the file demands Kerberos
 */
export const saslFrom = (file: string | undefined, environment: Environment, warn: (text: string) => void): SaslOptions | undefined => {
  const given = clientSettings(file, environment)
  const config = given.get("java.security.auth.login.config")
  if (config === undefined || config.value === "" || (given.get("sasl.client")?.value ?? "true").toLowerCase() !== "true") return undefined
  const section = given.get("sasl.clientconfig")?.value ?? defaultSection
  const { all } = propertiesOf(environment, clientVariables)
  const path = loginFile(config.value)
  const text = readNamed(path)
  const read =
    typeof text === "string"
      ? readClientLogin(text, section, (name) => all.get(name))
      : ({ _tag: "Wrong", wrong: text.wrong, right: "name a file that this user can read", fatal: false } as const)
  if (read._tag === "Value" && read.value !== null) return read.value
  const problem = read._tag === "Wrong" ? `${path}: ${read.wrong}; ${read.right}` : `${path}: has no section ${section}`
  if (read._tag === "Wrong" && read.fatal === true) throw new Error(`${problem}, or set -Dzookeeper.sasl.client=false`)
  // JVMFLAGS also applies to servers.
  if (config.file !== "JVMFLAGS" || given.has("sasl.clientconfig")) warn(`${problem}; continuing without a login by SASL`)
  return undefined
}

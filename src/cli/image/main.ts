/** The command `zoocheck image-variables`, which only docker-entrypoint.sh calls. Prints the translated variables as commands of the shell. */
import { existsSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { isWritable, nodeFiles } from "../../platform/files.ts"
import { readNamed } from "../../platform/small-files.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import { translate } from "./variables.ts"

/** Distinguishes the zoo.cfg of an earlier start of this container from a mounted one. */
const mark = "# From the variables of Confluent's or Bitnami's image:"

/** The settings without which a server would be more open than the variables demand. */
const protective = ["sessionRequireClientSASLAuth", "enforce.auth.enabled", "quorum.auth.serverRequireSasl", "sslQuorum"]

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

const escaped = (value: string): string => value.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll("\r", "\\r")

/** Writes the JAAS file, and returns its path. */
const writeLogins = (logins: readonly string[], { ZOO_CONF_DIR = "", ZOO_DATA_DIR = "" }: Environment): string => {
  const hasOwnFolder = isWritable(ZOO_CONF_DIR, nodeFiles)
  const file = join(hasOwnFolder ? ZOO_CONF_DIR : ZOO_DATA_DIR, "jaas-of-variables.conf")
  writeFileSync(file, logins.join(""), { mode: 0o600 })
  // `docker exec` does not run the entrypoint, but zkCli.sh reads this file.
  const forShell = join(ZOO_CONF_DIR, "java.env")
  if (hasOwnFolder && !existsSync(forShell) && logins.some((section) => section.startsWith("Client")))
    writeFileSync(forShell, `CLIENT_JVMFLAGS=${quoted(`-Djava.security.auth.login.config=${file} `)}$CLIENT_JVMFLAGS\n`)
  return file
}

/** Runs the command, and returns its exit code. */
export const printImageVariables = (environment: Environment): number => {
  const { variables, settings, logins, used, ...found } = translate(environment, readNamed)
  const [warnings, problems] = [[...found.warnings], [...found.problems]]
  const config = join(environment["ZOO_CONF_DIR"] ?? "", "zoo.cfg")
  const existing = readNamed(config)
  const unused = used.filter((name) => !/_SERVER_ID$|^ALLOW_ANONYMOUS_LOGIN$/.test(name)).join(", ")
  if (typeof existing === "string" && !existing.includes(mark) && unused !== "") {
    const missing = protective.filter((key) => settings.get(key) === "true" && !new RegExp(`^${key} *= *true`, "m").test(existing))
    const text = `${unused}: without effect, because ${config} exists`
    if (missing.length === 0) warnings.push(text)
    else problems.push(`${text}, and lacks ${missing.join(", ")}; remove the file or the variables`)
  }
  for (const line of [...warnings, ...problems]) console.error(line)
  if (problems.length > 0) return 2
  const all = [
    ...settings,
    ...(logins.length === 0 ? [] : [["java.security.auth.login.config", writeLogins(logins, environment)] as const]),
  ]
  for (const [name, value] of variables) console.log(`export ${name}=${quoted(value)}`)
  if (used.length > 0) console.log(`lines=${quoted([mark, ...all.map(([key, value]) => `${key}=${escaped(value)}`)].join("\n"))}`)
  return 0
}

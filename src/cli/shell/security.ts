/** Reads the TLS options of the shell from zkCli's properties, in the file of `-client-configuration` or in CLIENT_JVMFLAGS. */
import type { ConnectionOptions } from "node:tls"
import * as Effect from "effect/Effect"
import { readNamed } from "../../runtime/config/files.ts"
import { clientVariables, type Environment, propertiesOf } from "../../runtime/config/java-properties.ts"
import { keyOfProperty } from "../../runtime/config/keys.ts"
import { type Problem, problemLine, type Setting, settingsReader } from "../../runtime/config/settings-reader.ts"
import { parseProperties } from "../../runtime/config/properties.ts"
import { readTls } from "../../runtime/config/security-keys.ts"
import { defaultServiceSettings } from "../../runtime/config/service-settings.ts"

/** An error whose message has one line for each wrong property. */
export class TlsConfigurationError extends Error {}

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
export const clientSettings = (file: string | undefined, environment: Environment): ReadonlyMap<string, Setting> =>
  new Map([...propertiesOf(environment, clientVariables).given, ...(file === undefined ? [] : propertiesIn(file))])

/**
 * The TLS options; undefined if `zookeeper.client.secure` is not true.
 *
 * @throws an error that names the keys or certificates that cannot be read
 */
export const tlsOptionsFrom = async (file: string | undefined, environment: Environment): Promise<ConnectionOptions | undefined> => {
  const given = clientSettings(file, environment)
  const isTrue = (key: string, byDefault: boolean): boolean => (given.get(key)?.value.trim().toLowerCase() ?? String(byDefault)) === "true"
  if (!isTrue("client.secure", false)) return undefined
  const problems: Problem[] = []
  const reading = settingsReader(file ?? "CLIENT_JVMFLAGS", given, problems, [], readNamed)
  const settings = readTls(reading, defaultServiceSettings(1).tls)
  if (problems.length > 0) throw new TlsConfigurationError(problems.map(problemLine).join("\n"))
  const { readClientTls } = await import("../../runtime/client-port/tls/security.ts")
  const options = await Effect.runPromise(readClientTls(settings))
  return isTrue("ssl.hostnameVerification", true) ? options : { ...options, checkServerIdentity: () => undefined }
}

/** Checks the properties with which Java itself restricts TLS, in the environment and in a file of security properties. */
import type { ReadFile } from "../../platform/small-files.ts"
import { loginFile } from "./login-config.ts"
import { parseProperties } from "./properties.ts"
import type { ServiceSettings } from "./service-settings.ts"
import { type Setting, type SettingsReader, value } from "./settings-reader.ts"
import type { PeerTlsSettings } from "./tls-keys.ts"

const pathOf = (named: string): string => loginFile(named, () => undefined)

/** The properties in the file that `java.security.properties` names; empty if it cannot be read. */
export const securityPropertiesOf = (named: Setting | undefined, readFile: ReadFile): ReadonlyMap<string, Setting> => {
  const file = pathOf(named?.value ?? "")
  const text = file === "" ? "" : readFile(file)
  return new Map(typeof text === "string" ? parseProperties(text).entries.map((entry) => [entry.key, { file, ...entry }]) : [])
}

const aboutTls = /^(?:jdk\.(?:tls|certpath)|ocsp|com\.sun\.net\.ssl)\./

/** Properties that have an effect, that only tune, or whose protection always applies: the server offers no DHE, and never renegotiates. */
const harmless = /^ocsp\.enable$|timeout|\.(?:ephemeralDHKeySize|rejectClientInitiatedRenegotiation)$/i

/** Refuses the properties that would restrict a port with TLS in Java. Without such a port, they may be meant for other programs. */
export const checkJavaSecurity = (
  { get, refuse, readFile }: SettingsReader,
  properties: ReadonlyMap<string, Setting>,
  { clientPort, administration: { http, prometheus } }: ServiceSettings,
  peerTls: PeerTlsSettings | null,
): void => {
  if (!clientPort.tlsOnPlainPort && !(clientPort.secure ?? http?.secure ?? prometheus?.secure ?? peerTls)) return
  const file = pathOf(get("java.security.properties", value, ""))
  const text = file === "" ? "" : readFile(file)
  if (typeof text !== "string") refuse("java.security.properties", `${file}: ${text.wrong}`, "name a file that this user can read")
  for (const [name, given] of properties)
    if (aboutTls.test(name) && !harmless.test(name) && given.value !== "")
      refuse(
        given,
        "has no effect on TLS without Java",
        "remove it, and use keys such as ssl.enabledProtocols, ssl.ciphersuites or ssl.crl",
      )
  // Java's default trust store replaces the public authorities.
  const store = properties.get("javax.net.ssl.trustStore")
  if (store !== undefined && peerTls !== null && (peerTls.outgoing ?? peerTls.tls).trusted === null)
    refuse(store, "has no effect, so other servers could have certificates of any public authority", "set ssl.quorum.trustStore.location")
}

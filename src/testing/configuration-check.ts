/** Checks the keys of a test's configuration. A server only logs a warning about an unknown key, and tests do not show that log. */
import { knownKeys, suggestedKey, supportOf } from "../server/config/keys.ts"
import { isMembershipKey } from "../server/config/membership.ts"
import { parseProperties } from "../server/config/properties.ts"
import type { Configuration } from "./settings.ts"

/** The key that a server reads from the line `key=value`. It can be shorter, because blanks around it do not count. */
const writtenKey = (key: string): string => parseProperties(`${key}=1`).entries[0]?.key ?? ""

/**
 * Emits a warning for each key that ZooKeeper does not have.
 * @throws a TypeError if such a key is similar to a known one, and therefore probably misspelt
 */
export const checkKeys = (keys: readonly string[]): void => {
  const unknown = keys.filter((key) => supportOf(writtenKey(key)) === null && !isMembershipKey(writtenKey(key)))
  for (const key of unknown) {
    const suggested = suggestedKey(key, knownKeys)
    const text = `config: ${JSON.stringify(key)} is not a key of ZooKeeper`
    if (suggested !== null) throw new TypeError(`${text}; did you mean ${JSON.stringify(suggested)}?`)
    process.emitWarning(`${text}, and has no effect`)
  }
}

/**
 * Checks that an ensemble can have the option `isolation`. With this option, each server has other addresses for the members, and the proxies
 * must read the handshakes of the election ports.
 * @throws a TypeError with the reason
 */
export const checkIsolation = (size: number, config: Configuration): void => {
  if (size === 1) throw new TypeError("isolation needs at least 2 servers")
  for (const [given, value] of Object.entries(config)) {
    const key = writtenKey(given)
    const isOn = String(value).trim().toLowerCase() === "true"
    const conflict = (reason: string): TypeError => new TypeError(`isolation does not work with ${key}=${value}: ${reason}`)
    if (key === "sslQuorum" && isOn) throw conflict("the proxies between the servers cannot read encrypted connections")
    if ((key === "reconfigEnabled" && isOn) || key === "dynamicConfigFile" || key.startsWith("server."))
      throw conflict("each server needs its own list of members, with the addresses of its proxies")
  }
}

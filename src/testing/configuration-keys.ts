/** Checks the keys of a test's configuration. A server only logs a warning about an unknown key, and tests do not show that log. */
import { knownKeys, suggestedKey, supportOf } from "../runtime/config/keys.ts"
import { isMembershipKey } from "../runtime/config/membership.ts"
import { parseProperties } from "../runtime/config/properties.ts"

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

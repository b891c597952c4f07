/** Reports keys and Java properties that have no effect. If one of them asks for a protection, the server does not start. */
import { shown } from "../../base/printable.ts"
import { isWider } from "../../wire/address.ts"
import { isOpenByDefault, isOpening, isProperty, isProtection, knownKeys, type ReadKey, suggestedKey, supportOf } from "./keys.ts"
import { opensMore, readServerLine } from "./server-line.ts"
import { isOn, type Setting, type SettingsReader, warningLine } from "./settings-reader.ts"

type Settings = ReadonlyMap<string, Setting>

/** The maximum number of unknown keys with a message of their own. All others are only counted. */
const unknownMax = 50

/** Reports the keys of ZooKeeper that zoocheck ignores, or whose values it does not support. */
export const checkKnownKeys = (settings: Settings, { refuse }: SettingsReader, warnings: string[]): void => {
  for (const [key, given] of settings) {
    const support = supportOf(key)
    if (support?._tag === "Ignored") warnings.push(warningLine(given, `has no effect; ${support.because}`))
    const lower = given.value.toLowerCase()
    if (support?._tag !== "Restricted" || (support.unsupported ?? lower) !== lower || support.supported === lower) continue
    const { because, refused, unsupported } = support
    const what = unsupported === null ? "is not supported" : `${shown(given.value)} is not supported`
    const right = `remove it${unsupported === null ? "" : ` or write ${given.key}=${unsupported === "true" ? "false" : "true"}`}`
    if (refused === true || (refused !== false && refused.some((one) => isOn(settings.get(one)))))
      refuse(given, `${what}: ${because}`, right)
    else warnings.push(warningLine(given, `${what}; ${because}`))
  }
}

/** Ranks the values of a protection key. A higher rank admits less. */
const strictness = (key: string, given: Setting): number => (/^want$/i.test(given.value) ? 0.5 : Number(isOn(given) !== isOpening(key)))

const hostIn = (value: string): string => value.replace(/^\[(.*)\]$/, "$1")

const schemesIn = (value: string): readonly string[] => value.match(/[^\s,]+/g) ?? []

/** True if a later address or list of schemes admits callers that the first one excludes. */
const isWidened = (key: string, first: string, later: string): boolean => {
  if (key === "enforce.auth.schemes" || key === "requireClientAuthScheme")
    return schemesIn(later).some((scheme) => !schemesIn(first).includes(scheme))
  if (key.startsWith("server.")) return opensMore(readServerLine(0, later, 0), readServerLine(0, first, 0))
  return /(?:Address|Host)$/.test(key) && isWider(hostIn(later), hostIn(first))
}

/** Refuses the settings, among `all`, whose protection is lost because another setting of their key takes effect. */
export const checkOverrides = (all: readonly (readonly [string, Setting])[], settings: Settings, { refuse }: SettingsReader): void => {
  // `settings` lacks the members.
  const lastLines = new Map(all)
  for (const [key, given] of all) {
    const last = settings.get(key) ?? lastLines.get(key)
    const protects = key.startsWith("server.") || (supportOf(key)?._tag === "Read" && isProtection(key))
    if (last === undefined || given.value === "" || !protects) continue
    const loss = strictness(key, given) - strictness(key, last)
    // Images and templates append lines that replace a value, or open a port. The key stores in Java flags can be meant for clients.
    const isReplaced = isOn(given) && isOn(last) && given.value.toLowerCase() !== last.value.toLowerCase() && !key.includes("Store.")
    const isLostInFile = (loss > 0 && !isOpening(key)) || isWidened(key, given.value, last.value)
    const isLost = given.line === null ? loss > 0 || (loss === 0 && isReplaced) : isLostInFile
    if (isLost) refuse(given, `is overridden by ${last.file}${last.line === null ? "" : `:${last.line}`}`, "remove one of the two settings")
  }
}

/** True if no protection is lost by ignoring a setting: it is empty, it asks for none, or the key that was meant has the same effect. */
const isRedundant = (given: Setting, meant: string | null, settings: Settings): boolean => {
  if (given.value === "") return true
  if (meant === null) return false
  const actual = settings.get(meant)
  if (isOn(given)) return actual?.value === given.value
  return !isOpening(meant) || !(actual === undefined ? isOpenByDefault(meant) : isOn(actual))
}

/**
 * Reports unknown keys. Most cause only a warning, because ZooKeeper converts them to Java properties, which plugins may read. Returns the
 * settings in the file whose keys are probably typos, by their correct keys.
 */
export const checkUnknownKeys = (settings: Settings, { refuse }: SettingsReader, warnings: string[]): Settings => {
  const typos = new Map<string, Setting>()
  let [unknown, refused] = [0, 0]
  for (const [key, given] of settings) {
    if (supportOf(key) !== null) continue
    unknown += 1
    const protects = isProtection(key.replace(/^zookeeper\./, ""))
    if (unknown > unknownMax && (!protects || refused > 0)) continue
    const isInFile = given.line !== null
    const suggested = suggestedKey(key, isInFile ? [...knownKeys, "server.1", "group.1", "weight.1"] : knownKeys.filter(isProperty))
    if (isInFile && suggested !== null && !typos.has(suggested)) typos.set(suggested, given)
    const isLost = suggested !== null && supportOf(suggested)?._tag === "Read" ? isProtection(suggested) : protects
    if (isLost && !isRedundant(given, suggested, settings)) {
      const right = suggested === null ? "correct or remove it" : `write ${suggested} instead, or remove it`
      refuse(given, "is unknown, so the server could lack a protection that it asks for", right)
      refused += 1
      continue
    }
    const what = key === "" ? "the line has no key and no effect" : "is not a key of ZooKeeper and has no effect"
    warnings.push(warningLine(given, `${what}${suggested === null ? "" : `; did you mean ${suggested}?`}`))
  }
  if (unknown > unknownMax) warnings.push(`${unknown - unknownMax} more keys are not keys of ZooKeeper and have no effect`)
  return typos
}

/** Reports Java properties that resemble a key, but do not set it: they lack the prefix `zookeeper.`, or only the file can have the key. */
export const checkOtherProperties = (others: Settings, settings: Settings, { refuse }: SettingsReader, warnings: string[]): void => {
  for (const [name, given] of others) {
    const meant = suggestedKey(name, knownKeys)
    const hasPrefix = name.startsWith("zookeeper.")
    const right = `set ${meant ?? "it"} in the configuration file`
    // All switches that only the file can have are off by default.
    const isLost = meant !== null && isProtection(meant) && !isRedundant(given, meant, settings) && (isOn(given) || !hasPrefix)
    if (isLost) refuse(given, "has no effect as a Java property", right)
    else if (hasPrefix) warnings.push(warningLine(given, `has no effect; ${right}`))
  }
}

/**
 * Refuses the keys of a protection that nothing enables, such as a key store without a port for TLS. If one of the `switches` is set, even
 * to false, the user has not forgotten them.
 */
export const requireSwitch = (
  { family, isGiven, refuse }: SettingsReader,
  prefix: string,
  switches: readonly [ReadKey, ...ReadKey[]],
  right: string,
): void => {
  if (switches.some(isGiven)) return
  // Keys that continue with `quorum.` or `client.` are for other connections.
  const asks = ([rest, given]: readonly [string, Setting]): boolean =>
    supportOf(prefix + rest)?._tag === "Read" && isProtection(prefix + rest) && isOn(given) && !/^(?:quorum|client)\./.test(rest)
  const [, first] = family(prefix).find(asks) ?? []
  if (first !== undefined) refuse(first, `has no effect without ${switches[0]}`, right)
}

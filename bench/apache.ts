/** The release of Apache ZooKeeper with which the benchmarks compare zoocheck. */
import { existsSync, readdirSync, realpathSync } from "node:fs"
import { basename, dirname } from "node:path"
import { findApache, findLaterApache, type Installation } from "../test/apache/installation.ts"

/** An installation with its name in tables, such as "Apache 3.9.4". */
export type ComparedApache = Installation & { readonly name: string }

/** The version in the name of ZooKeeper's jar file. Debian's `zookeeper.jar` is a link to such a file. */
export const versionIn = (classPath: string): string | undefined =>
  classPath
    .split(":")
    .filter((path) => existsSync(path.replace(/\*$/, "")))
    .flatMap((path) => (path.endsWith("*") ? readdirSync(dirname(path)) : [basename(realpathSync(path))]))
    .map((file) => /^zookeeper-(\d.*)\.jar$/.exec(file)?.[1])
    .find((version) => version !== undefined)

/**
 * The jars in ZOOCHECK_APACHE_CLASSPATH, or else the release of `npm run setup:apache`, or else Debian's package. Returns the reason if there is
 * none.
 */
export const findComparedApache = (): ComparedApache | string => {
  const later = findLaterApache()
  const found = typeof later === "string" || process.env["ZOOCHECK_APACHE_CLASSPATH"] !== undefined ? findApache() : later
  return typeof found === "string" ? found : { ...found, name: `Apache ${versionIn(found.classPath) ?? "of unknown version"}` }
}

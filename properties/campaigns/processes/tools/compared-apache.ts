/** The release of Apache ZooKeeper with which the benchmarks compare zoocheck. */
import { spawnSync } from "node:child_process"
import type { Installation } from "../../../../src/testing/programs.ts"
import { findApache, findLaterApache } from "./installation.ts"

/** An installation with its name in tables, such as "Apache 3.9.4". */
export type ComparedApache = Installation & { readonly name: string }

/** The version that `zkServer.sh version` would print; undefined for releases that lack this command. */
const versionOf = ({ java, classPath }: Installation): string | undefined => {
  const { stdout } = spawnSync(java, ["-cp", classPath, "org.apache.zookeeper.version.VersionInfoMain"], { encoding: "utf8" })
  return /version (\d+(?:\.\d+)+)/.exec(stdout)?.[1]
}

/**
 * The jars in ZOOCHECK_APACHE_CLASSPATH, or else the release of `npm run setup:apache`, or else Debian's package. Returns the reason if there is
 * none.
 */
export const findComparedApache = (): ComparedApache | string => {
  const later = findLaterApache()
  const found = typeof later === "string" || process.env["ZOOCHECK_APACHE_CLASSPATH"] !== undefined ? findApache() : later
  return typeof found === "string" ? found : { ...found, name: `Apache ${versionOf(found) ?? "of unknown version"}` }
}

/** The versions that a server and the commands report. */

/** The version of zoocheck, as in package.json. */
export const release = "0.5.0"

/** The date of the release. ZooKeeper reports its build date here. */
const releaseDate = "2027-01-06 00:00 UTC"

/** The build defines this name, except for the simulation, whose runs must not depend on the commit. */
declare const builtCommit: string | undefined

/** The release, and the commit if it is known. Monitors such as Telegraf and go-zookeeper accept no `+` or blank in a version. */
export const ownVersion = typeof builtCommit === "string" ? `${release}-${builtCommit}` : release

/**
 * The version for srvr, envi, mntr and the AdminServer. It begins with the version of ZooKeeper whose protocol and formats zoocheck uses,
 * because clients and tools use this part to detect features. kazoo reads the first digits and dots, Datadog's agent everything before the
 * first `-`, and others everything before the comma.
 */
export const versionText = `3.8.0-zoocheck-${ownVersion}, built on ${releaseDate}`

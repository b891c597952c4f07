/** The versions that a server reports. */

/** The version of zoocheck, as in package.json. */
export const release = "0.1.0"

/** The date of the release. ZooKeeper reports its build date here. */
const releaseDate = "2026-11-23 00:00 UTC"

/**
 * The version for srvr, envi, mntr and the AdminServer. It begins with the version of ZooKeeper whose protocol and formats zoocheck uses,
 * because clients and tools use this part to detect features. kazoo reads the first digits and dots, Datadog's agent everything before the
 * first `-`, and others everything before the comma.
 */
export const versionText = `3.8.0-zoocheck-${release}, built on ${releaseDate}`

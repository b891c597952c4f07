/** Finds Apache ZooKeeper: version 3.8.0 of Debian's package `zookeeper`, or the jars in ZOOCHECK_APACHE_CLASSPATH. */
import { spawnSync } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { apacheFolder, apacheRelease, apacheReleases } from "../../../../src/cli/setup-apache/releases.ts"
import type { Installation } from "../../../../src/testing/programs.ts"

export { apacheReleases }

/**
 * The jars of Debian's packages. The first one refers to its dependencies in its manifest, but not to the last one, which it needs for TLS between
 * servers. The second one prints the log.
 */
const debianJars = ["zookeeper", "slf4j-simple", "netty-codec"].map((name) => `/usr/share/java/${name}.jar`)

let javaRuns: boolean | undefined
/** Runs `java` only once, because some files ask before each test. */
const hasJava = (): boolean => (javaRuns ??= spawnSync("java", ["-version"], { stdio: "ignore" }).status === 0)

/**
 * The installation, or the reason why it is missing. `ZOOCHECK_APACHE_CLASSPATH` can name the jars of another one, with all dependencies.
 */
export const findApache = (): Installation | string => {
  const named = process.env["ZOOCHECK_APACHE_CLASSPATH"]
  const jars = named === undefined ? debianJars : named.split(":")
  const absent = jars.filter((jar) => !existsSync(jar.replace(/\*$/, "") || "."))
  if (absent.length > 0) return `there is no ${absent.join(" and no ")}; Debian's package zookeeper installs Apache ZooKeeper`
  if (!hasJava()) return "there is no java; Debian's package zookeeper needs a Java runtime"
  return { java: "java", classPath: jars.join(":") }
}

/** A release that `npm run setup:apache` installs, or the reason why it is missing. */
export const findLaterApache = (release = apacheRelease): Installation | string => {
  const folder = apacheFolder(process.env, release)
  const command = release === apacheRelease ? "npm run setup:apache" : `npm run setup:apache -- ${release}`
  if (!existsSync(folder)) return `there is no ${folder}; ${command} installs Apache ZooKeeper ${release}`
  return hasJava() ? { java: "java", classPath: join(folder, "*") } : "there is no java"
}

/** True if tests must fail, not be skipped, when Apache ZooKeeper is missing. */
export const apacheIsRequired = (): boolean => process.env["ZOOCHECK_APACHE"] === "required"

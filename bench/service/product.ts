/** The command lines of zoocheck and Apache ZooKeeper for a server with a given configuration. */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { findApache, type Installation } from "../../test/apache/installation.ts"
import { findComparedApache } from "../apache.ts"

/** A program that runs a server with a `zoo.cfg`. */
export type Product = {
  readonly name: string
  readonly program: string
  readonly arguments: (config: string) => readonly string[]
  /** Reports the pauses of the event loop. A profiled server also reports the functions that ran, but is slower. */
  readonly pauses?: "observed" | "profiled"
}

/** zoocheck in this folder or in that of another version. */
export const zoocheckIn = (root: string): Product => ({
  name: "zoocheck",
  program: join(root, "bin/zoocheck"),
  arguments: (config) => ["server", "start-foreground", config],
})

export const zoocheck = zoocheckIn(fileURLToPath(new URL("../../", import.meta.url)))

/** The heap size of Apache's own script. */
const usualHeapMiB = 1000

const apacheOf = (name: string, { java, classPath }: Installation, heapMiB: number): Product => ({
  name,
  program: java,
  arguments: (config) => [
    `-Xmx${heapMiB}m`,
    "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
    "-cp",
    classPath,
    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
    config,
  ],
})

/** The Apache ZooKeeper of tests and campaigns, or the reason why it is missing. */
export const apache = (): Product | string => {
  const found = findApache()
  return typeof found === "string" ? found : apacheOf("Apache", found, usualHeapMiB)
}

/** The Apache ZooKeeper of benchmarks, with its version in its name, or the reason why it is missing. */
export const comparedApache = (heapMiB = usualHeapMiB): Product | string => {
  const found = findComparedApache()
  return typeof found === "string" ? found : apacheOf(found.name, found, heapMiB)
}

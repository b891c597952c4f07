/** The command lines of zoocheck and Apache ZooKeeper for a server with a given configuration. */
import { apacheWith, checkoutProgram, type Installation, ownProgram, type Program } from "../../../../src/testing/programs.ts"
import { findApache } from "./installation.ts"
import { findComparedApache } from "./compared-apache.ts"

/** A program that runs a server with a `zoo.cfg`. */
export type Product = Program & {
  readonly name: string
  /** Reports the pauses of the event loop. A profiled server also reports the functions that ran, but is slower. */
  readonly pauses?: "observed" | "profiled"
}

export const zoocheck: Product = { ...ownProgram, name: "zoocheck" }

/** zoocheck in the folder of another version. */
export const zoocheckIn = (root: string): Product => ({ ...zoocheck, ...checkoutProgram(root) })

/** The heap size of Apache's own script. */
const usualHeapMiB = 1000

const apacheOf = (name: string, installation: Installation, heapMiB: number): Product => ({
  name,
  ...apacheWith(installation, [`-Xmx${heapMiB}m`, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"]),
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

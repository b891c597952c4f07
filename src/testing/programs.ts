/** The programs that can run a server: this zoocheck, another checkout of it, or Apache ZooKeeper. */
import { join } from "node:path"
import { fileURLToPath } from "node:url"

/** A command that runs a server in the foreground. The path of a `zoo.cfg` follows its arguments. */
export type Program = { readonly command: string; readonly arguments: readonly string[] }

/** The script `bin/zoocheck`, which selects the fastest way to start. Its relative path is the same from sources and bundles. */
export const ownProgram: Program = {
  command: fileURLToPath(new URL("../../bin/zoocheck", import.meta.url)),
  arguments: ["server", "start-foreground"],
}

/** zoocheck in the folder of another version. */
export const checkoutProgram = (root: string): Program => ({ ...ownProgram, command: join(root, "bin/zoocheck") })

/** The Java executable and the class path of Apache's server. */
export type Installation = { readonly java: string; readonly classPath: string }

/** Apache's server with these options for Java. */
export const apacheWith = ({ java, classPath }: Installation, options: readonly string[]): Program => ({
  command: java,
  arguments: [...options, "-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain"],
})

/** Paths of a server's configuration, process id file and output, as in ZooKeeper's scripts. (Apache: zkEnv.sh, zkServer.sh.) */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { type Files, isWritable, nodeFiles } from "../../platform/files.ts"
import { type Machine, nodeMachine } from "../../platform/machine.ts"
import type { Environment } from "../../server/config/java-properties.ts"

/**
 * The path of a configuration. A name without a folder is looked up in the folder ZOOCFGDIR, if that is set, and then in the working
 * folder. The default name is ZOOCFG, or else `zoo.cfg`.
 */
export const configFileOf = (named: string | undefined, environment: Environment, exists: (file: string) => boolean): string => {
  const { ZOOCFGDIR: folder = "", ZOOCFG: defaultName = "" } = environment
  const name = named ?? (defaultName === "" ? "zoo.cfg" : defaultName)
  if (folder === "" || name.includes("/")) return name
  const file = `${folder}/${name}`
  return !exists(file) && exists(name) ? name : file
}

/** The file with the process id of a server in the background. */
export const pidFileOf = (dataDir: string, { ZOOPIDFILE: named = "" }: Environment): string =>
  named === "" ? join(dataDir, "zookeeper_server.pid") : named

/** The folder that contains `bin`. */
const installation = fileURLToPath(new URL("../../..", import.meta.url))

/**
 * The folder for logs: ZOO_LOG_DIR, or else `logs` beside `bin`, as for ZooKeeper. Without ZOO_LOG_DIR, it is `logs` in the data directory
 * if the installation is read-only or in `node_modules`, where npm removes foreign files.
 */
export const logFolderOf = (dataDir: string, { ZOO_LOG_DIR: named = "" }: Environment, files: Files, installed = installation): string => {
  if (named !== "") return named
  const besideBin = join(installed, "logs")
  const isUsable = !/[\\/]node_modules[\\/]/.test(installed) && isWritable(files.fs.existsSync(besideBin) ? besideBin : installed, files)
  return isUsable ? besideBin : join(dataDir, "logs")
}

/** The default name of a log, with the names of user and host. */
export const logNameOf = ({ USER: user = "" }: Environment, ending: "out" | "log", machine: Machine): string =>
  `zookeeper-${user}-server-${machine.hostName()}.${ending}`

/** The output file of a server in the background. */
export const outputFileOf = (dataDir: string, environment: Environment): string =>
  join(logFolderOf(dataDir, environment, nodeFiles), logNameOf(environment, "out", nodeMachine))

/**
 * Finds a process that uses a data directory. Apache's servers do not lock their folders, so they are recognized by their process id file,
 * their configuration and their open files. Their configuration and open files can only be found where `/proc` exists.
 */
import { readdirSync, readFileSync, readlinkSync, realpathSync } from "node:fs"
import { resolve } from "node:path"
import { type DataFolders, readDataFolders } from "../../server/config/data-folders.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { isServer, pidIn } from "../zk-server/running-process.ts"
import { pidFileOf } from "../zk-server/script-paths.ts"

/** The result of a system call; undefined if the call fails, as for processes that have ended or belong to another user. */
const attempt = <A>(call: () => A): A | undefined => {
  try {
    return call()
  } catch {
    return undefined
  }
}

/** The absolute path without symbolic links; the path itself if it does not exist. */
const realPath = (path: string): string => attempt(() => realpathSync(path)) ?? path

/** True if a process has a file in this folder open. */
const hasOpenFile = (pid: string, folder: string): boolean =>
  (attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? []).some((file) =>
    attempt(() => readlinkSync(`/proc/${pid}/fd/${file}`))?.startsWith(`${folder}/`),
  )

/** True if a process is a server of Apache with this `dataDir` in its configuration. */
const isServerOf = (pid: string, dataDir: string): boolean => {
  const words = attempt(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"))?.split("\0") ?? []
  const main = words.findIndex((word) => /\.(?:QuorumPeerMain|ZooKeeperServerMain)$/.test(word))
  const file = main === -1 ? undefined : words[main + 1]
  const folder = attempt(() => readlinkSync(`/proc/${pid}/cwd`))
  if (file === undefined || folder === undefined) return false
  const configured = readDataFolders(resolve(folder, file), nodeSystem)
  return !("wrong" in configured) && realPath(resolve(folder, configured.dataDir)) === dataDir
}

/** The id of a process that uses one of the folders; undefined if none was found. */
export const processUsing = ({ dataDir, dataLogDir }: DataFolders, environment: Environment): number | undefined => {
  const stored = pidIn(pidFileOf(dataDir, environment))
  if (stored !== undefined && isServer(stored)) return stored
  const [data, log] = [realPath(dataDir), realPath(dataLogDir)]
  const others = (attempt(() => readdirSync("/proc")) ?? []).filter((pid) => /^\d+$/.test(pid) && Number(pid) !== process.pid)
  const user = others.find((pid) => hasOpenFile(pid, `${data}/version-2`) || hasOpenFile(pid, `${log}/version-2`) || isServerOf(pid, data))
  return user === undefined ? undefined : Number(user)
}

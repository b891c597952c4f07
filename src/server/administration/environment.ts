/** Information about the process and its machine. (Apache: Environment, OSMXBean.) */
import { arch, homedir, release, type } from "node:os"
import type { Files } from "../../platform/files.ts"
import type { Machine } from "../../platform/machine.ts"
import { versionText } from "./version.ts"

const megabytes = (bytes: number): string => `${Math.floor(bytes / 2 ** 20)}MB`

/**
 * Properties of the process and its machine, with ZooKeeper's names. `node.version` replaces ZooKeeper's properties about Java. As in
 * ZooKeeper, the `os.memory` properties describe the heap.
 */
export const environment = (machine: Machine): ReadonlyMap<string, string> => {
  const { used_heap_size: used, total_heap_size: total, heap_size_limit: max } = machine.heap()
  return new Map([
    ["zookeeper.version", versionText],
    ["host.name", machine.hostName()],
    ["node.version", process.version],
    ["os.name", type()],
    ["os.arch", arch()],
    ["os.version", release()],
    ["user.name", machine.userName() ?? "?"],
    ["user.home", homedir()],
    ["user.dir", process.cwd()],
    ["os.memory.free", megabytes(total - used)],
    ["os.memory.max", megabytes(max)],
    ["os.memory.total", megabytes(total)],
  ])
}

/** The number of open file descriptors of the process, and the limit for this number. Undefined on other systems than Linux. */
export const fileDescriptors = ({ fs }: Files): { readonly open: number; readonly max: number } | undefined => {
  try {
    const [, max] = /^Max open files\s+(\d+)/m.exec(fs.readFileSync("/proc/self/limits", "latin1")) ?? []
    if (max === undefined) return undefined
    // Since Linux 6.2, the size of the folder is the number of descriptors. On older systems the size is 0, and the descriptors must be
    // listed. Reading the list opens one more descriptor, which does not count.
    const open = fs.statSync("/proc/self/fd").size || fs.readdirSync("/proc/self/fd").length - 1
    return { open, max: Number(max) }
  } catch {
    return undefined
  }
}

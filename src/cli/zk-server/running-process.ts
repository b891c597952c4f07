/** Checks whether a server is running, by its stored process id. */
import { readFileSync } from "node:fs"
import { setTimeout as pause } from "node:timers/promises"

/** The process id in a file; undefined if the file is missing or has none. */
export const pidIn = (file: string): number | undefined => {
  try {
    const [digits] = /^\d{1,10}/.exec(readFileSync(file, "latin1").trim()) ?? []
    return digits === undefined || Number(digits) === 0 ? undefined : Number(digits)
  } catch {
    return undefined
  }
}

/**
 * Matches the command lines of zoocheck's and of Apache ZooKeeper's servers. Both are possible, because Apache's script writes the process
 * id into the same file.
 */
const serverCommandLine = /start-foreground|QuorumPeerMain|ZooKeeperServerMain/

/**
 * True if the process with this id is a server. Systems reuse process ids, especially after a restart of a machine or container. If `/proc`
 * exists, the command line of the process must therefore be that of a server. Without `/proc`, any process with this id counts.
 */
export const isServer = (pid: number): boolean => {
  try {
    process.kill(pid, 0)
  } catch (error) {
    // EPERM: the process exists, and belongs to another user.
    if (!(error instanceof Error && "code" in error && error.code === "EPERM")) return false
  }
  try {
    return serverCommandLine.test(readFileSync(`/proc/${pid}/cmdline`, "latin1"))
  } catch {
    return true
  }
}

const pollIntervalMs = 50

/** Waits until a server has ended. Returns false if it is still running after `timeoutMs`. */
export const untilEnded = async (pid: number, timeoutMs: number): Promise<boolean> => {
  for (let waitedMs = 0; isServer(pid); waitedMs += pollIntervalMs) {
    if (waitedMs >= timeoutMs) return false
    await pause(pollIntervalMs)
  }
  return true
}

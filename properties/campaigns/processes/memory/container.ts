/** Namespaces in which processes see a memory limit, and the measurement of their memory. */
import { spawnSync } from "node:child_process"
import { readFileSync, writeFileSync } from "node:fs"
import { UsageError } from "../../../engine/options.ts"

export const mebibyte = 2 ** 20

/** Shows the limit in the files that Node.js reads, for both versions of cgroups. Nothing enforces it, so an excess can be measured. */
const showLimit = (memoryMib: number): string => `own=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
mount -t tmpfs none /sys/fs/cgroup
mkdir -p /sys/fs/cgroup/memory "$own"
for file in /sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/memory/memory.soft_limit_in_bytes "$own/memory.max" "$own/memory.high"; do
  echo ${memoryMib * mebibyte} >"$file"
done`

/** A private network with the packets of Ethernet. With the loopback's usual packets, the system's buffers take whole answers. */
export type Network = { readonly mbit?: number | undefined }

const setUp = ({ mbit }: Network): readonly string[] => [
  "PATH=$PATH:/usr/sbin:/sbin",
  "ip link set lo up mtu 1500",
  // Other algorithms choose other sizes for the buffers.
  "ip route replace table local local 127.0.0.1 dev lo congctl cubic",
  ...(mbit === undefined ? [] : [`tc qdisc add dev lo root tbf rate ${mbit}mbit burst 256kb limit 64mb`]),
]

/**
 * The arguments of `unshare` that run Node.js with this limit. That process keeps a large heap for its clients.
 *
 * @throws UsageError if the system does not allow the namespaces
 */
export const containedNode = (memoryMib: number, network?: Network): readonly string[] => {
  const namespaces = ["--map-root-user", "--mount", ...(network ? ["--net"] : [])]
  const script = [showLimit(memoryMib), ...(network ? setUp(network) : []), 'exec "$@"'].join("\n")
  const node = [...namespaces, "sh", "-ec", script, "sh", process.execPath, "--max-old-space-size=2048", "--max-semi-space-size=64"]
  const { stdout, stderr, error } = spawnSync("unshare", [...node, "-p", "String(process.constrainedMemory())"], { encoding: "utf8" })
  if (Number(stdout) === memoryMib * mebibyte) return node
  throw new UsageError(
    `this needs Linux, ${network ? "iproute2, " : ""}and the permission to run \`unshare ${namespaces.join(" ")}\`: ${error?.message ?? stderr.trim()}`,
  )
}

/** A file of a process in /proc; empty if the process has ended. */
export const processFile = (pid: number, file: string): string => {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "latin1")
  } catch {
    return ""
  }
}

const lastSamples = new Map<number, { readonly peakKib: number; readonly fileKib: number }>()

/**
 * The highest resident memory, without the files that the system can read again; 0 if the process has ended. The system's own peak includes
 * these files, whose share changes. So each call starts a new peak, and calls must be frequent.
 */
export const peakMibOf = (pid: number): number => {
  const status = processFile(pid, "status")
  const kibOf = (name: string): number => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1] ?? 0)
  if (kibOf("VmHWM") === 0) return 0
  try {
    writeFileSync(`/proc/${pid}/clear_refs`, "5")
  } catch {
    // The process has just ended, or the kernel lacks the file. The old peak is never too low.
  }
  const [last, fileKib] = [lastSamples.get(pid), kibOf("RssFile")]
  const peakKib = Math.max(last?.peakKib ?? 0, kibOf("RssAnon"), kibOf("VmHWM") - Math.max(last?.fileKib ?? 0, fileKib))
  lastSamples.set(pid, { peakKib, fileKib })
  return Math.ceil(peakKib / 1024)
}

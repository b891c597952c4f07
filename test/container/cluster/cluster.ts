/** A Kubernetes cluster of one node, in user, network, mount and process namespaces of its own. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { temporaryFolder } from "../../emulated/temporary.ts"
import { onHost } from "../../emulated/tools.ts"
import { saveApacheImage, saveServerImage } from "./images.ts"
import { programsFolder } from "./programs.ts"

/** The cluster's root is this unprivileged user of the host, so it cannot change the host's cgroups or kernel settings. */
const firstUser = 200_000

export type Cluster = {
  /** Starts a program of the host with the cluster's network, DNS and kubectl. It ends with this process at the latest. */
  readonly start: (...command: readonly string[]) => ChildProcessWithoutNullStreams
  /** Runs a shell script in the same way, and returns its output. @throws all its output if it fails */
  readonly run: (script: string, input?: string) => Promise<string>
  readonly close: () => Promise<void>
}

/** Waits for the first output of a process. @throws its error output if it ends before that */
export const untilOutput = async (child: ChildProcessWithoutNullStreams): Promise<void> => {
  const errors = text(child.stderr)
  await Promise.race([
    once(child.stdout, "data"),
    errors.then((said) => Promise.reject(new Error(`${child.spawnargs.join(" ")}: ${said}`))),
  ])
}

/** Starts an empty cluster with the images `zoocheck` and `apache`, and this number of unused volumes. */
export const startCluster = async (volumes: number): Promise<Cluster> => {
  const folder = temporaryFolder()
  mkdirSync(join(folder, "images"))
  await Promise.all([
    saveServerImage(join(folder, "images/zoocheck.tar")),
    saveApacheImage(join(folder, "images/apache.tar")),
    programsFolder().then((programs) => onHost("cp", ["-r", join(programs, "bin"), join(import.meta.dirname, "node.sh"), folder])),
  ])
  await onHost("chown", ["-R", `${firstUser}:${firstUser}`, folder])

  // `unshare` needs newuidmap and an entry in /etc/subuid for a range of users, whereas root can write the maps itself.
  const holder = spawn("unshare", ["--user", "sh", "-c", "echo; exec cat"])
  await untilOutput(holder)
  for (const map of ["uid_map", "gid_map"]) writeFileSync(`/proc/${holder.pid}/${map}`, `0 ${firstUser} 65536`)
  const namespaces = ["--net", "--mount", "--pid", "--uts", "--ipc", "--fork", "--kill-child", "--mount-proc"]
  const node = spawn("nsenter", ["--user", `--target=${holder.pid}`, "unshare", ...namespaces, "bash", "node.sh", String(volumes)], {
    cwd: folder,
    env: { PATH: "/usr/bin:/bin" },
  })
  const ended = once(node, "exit")
  await untilOutput(node).finally(() => holder.stdin.end())

  // The environment is new, so that no proxy or other kubeconfig of the user applies.
  const env = { PATH: `${folder}/bin:${process.env["PATH"]}`, KUBECONFIG: join(folder, "kubeconfig"), HOME: temporaryFolder() }
  const withDns = ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/resolv.conf; exec "$@"', join(folder, "resolv.conf")]
  const start: Cluster["start"] = (...command) =>
    spawn("setpriv", ["--pdeathsig", "KILL", "nsenter", "--net", `--target=${node.pid}`, ...withDns, ...command], { env })
  return {
    start,
    run: async (script, input = "") => {
      const child = start("sh", "-ec", script)
      // A script can end before it has read its input.
      child.stdin.on("error", () => undefined).end(input)
      const [out, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")])
      if (child.exitCode !== 0) throw new Error(`${script}\n${out}${errors}`)
      return out.trim()
    },
    close: async () => {
      node.stdin.end()
      await ended
    },
  }
}

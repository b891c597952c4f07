/** The programs of a Kubernetes node, from conda-forge and Debian. */
import type { TestOptions } from "vitest"
import { cached, debianArchive } from "../../emulated/debian.ts"
import { isInstalled, onHost } from "../../emulated/tools.ts"
import { needs } from "../../needs.ts"

const fromConda = ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3", "etcd=3.4.16", "coredns=1.8.4"]
const fromDebian = ["containerd", "runc", "containernetworking-plugins"]

const collect = `micromamba create --yes --quiet --prefix "$PWD/conda" --override-channels --channel conda-forge "$@"
mkdir debian bin
tar -xf "$0" -C debian ./usr
cp -L conda/bin/{kube*,etcd,coredns} debian/usr/bin/{containerd,containerd-shim-runc-v2,ctr} debian/usr/sbin/runc bin
cp debian/usr/lib/cni/{ptp,host-local,loopback} bin
rm -rf conda debian`

/** Returns a folder whose `bin` has the programs. */
export const programsFolder = async (): Promise<string> => {
  // The programs use the libraries of the host, so they come from the older release.
  const archive = await debianArchive({ suite: "bookworm", variant: "extract", packages: fromDebian })
  return cached("kubernetes", [fromConda, fromDebian, collect], (cwd) => onHost("bash", ["-ec", collect, archive, ...fromConda], { cwd }))
}

/** Options that skip the tests if the host cannot run a cluster. */
export const needsCluster = (): TestOptions => {
  if (process.platform !== "linux" || process.arch !== "x64") return needs("cluster", false, "there is no Linux on x86-64")
  if (process.getuid?.() !== 0) return needs("root", false)
  const missing = ["micromamba", "mmdebstrap", "nft", "ip", "openssl", "unshare", "nsenter"].filter((program) => !isInstalled(program))
  return needs("cluster", missing.length === 0, `there is no ${missing.join(", no ")}; see docs/evidence.md#tests-on-kubernetes`)
}

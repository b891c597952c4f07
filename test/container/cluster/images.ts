/** Builds the images of the cluster without a container engine or a registry. */
import { createHash } from "node:crypto"
import { createReadStream, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pipeline } from "node:stream/promises"
import { debianArchive, type Selection } from "../../emulated/debian.ts"
import { installPackage } from "../../emulated/package.ts"
import { temporaryFolder } from "../../emulated/temporary.ts"
import { onHost } from "../../emulated/tools.ts"

const root = join(import.meta.dirname, "../../..")

/** The fields of an OCI image configuration that the cluster needs. */
type Config = { Env?: readonly string[]; WorkingDir?: string; Entrypoint?: readonly string[]; Cmd?: readonly string[]; Volumes?: object }

/** The instructions of the Dockerfile's last stage. */
const instructions = Array.from(
  (readFileSync(join(root, "Dockerfile"), "utf8").replaceAll("\\\n", "").split("\nFROM ").at(-1) ?? "").matchAll(/^([A-Z]+) (.*)/gm),
  ([, word = "", rest = ""]) => ({ word, rest }),
)

const argumentsOf = (instruction: string): string => instructions.find(({ word }) => word === instruction)?.rest ?? ""
const listOf = (instruction: string): readonly string[] => JSON.parse(argumentsOf(instruction)) as readonly string[]

const server = {
  Env: argumentsOf("ENV").replace("$PATH", "/usr/local/bin:/usr/sbin:/usr/bin").split(/ +/),
  WorkingDir: argumentsOf("WORKDIR"),
  Entrypoint: listOf("ENTRYPOINT"),
  Cmd: listOf("CMD"),
  Volumes: Object.fromEntries(listOf("VOLUME").map((path) => [path, {}])),
} satisfies Config

/** Returns a folder with Debian's packages installed. */
const unpack = async (selection: Selection): Promise<string> => {
  const folder = join(temporaryFolder(), "root")
  mkdirSync(folder)
  await onHost("tar", ["-xf", await debianArchive(selection), "-C", folder, "--exclude=./dev/*", "--exclude=./usr/share/[dlm][oa][cn]*"])
  return folder
}

/** Writes an archive as `docker save` does. Its images all have the files of this folder. */
const save = async (files: string, images: Readonly<Record<string, Config>>, archive: string): Promise<void> => {
  const folder = temporaryFolder()
  const write = (name: string, value: unknown): void => writeFileSync(join(folder, name), JSON.stringify(value))
  await onHost("tar", ["-cf", join(folder, "layer.tar"), "--numeric-owner", "-C", files, "."])
  const hash = createHash("sha256")
  await pipeline(createReadStream(join(folder, "layer.tar")), hash)
  const rootfs = { type: "layers", diff_ids: [`sha256:${hash.digest("hex")}`] }
  for (const [name, config] of Object.entries(images)) write(`${name}.json`, { architecture: "amd64", os: "linux", config, rootfs })
  write(
    "manifest.json",
    Object.keys(images).map((name) => ({ Config: `${name}.json`, RepoTags: [`${name}:latest`], Layers: ["layer.tar"] })),
  )
  await onHost("sh", ["-ec", 'tar -cf "$0" --remove-files *', archive], { cwd: folder })
}

/**
 * Saves the images `zoocheck` and `pause`. Debian's base system with the host's Node.js stands for the base image, and already has the packages
 * of `apt-get install`. The host installs the package. The other steps of the Dockerfile run as they are written.
 */
export const saveServerImage = async (archive: string): Promise<void> => {
  const files = await unpack({ packages: argumentsOf("RUN").match(/\S+(?==)/g) ?? [] })
  const prefix = temporaryFolder()
  await installPackage(prefix)
  await onHost("cp", [process.execPath, join(files, "usr/local/bin/node")])
  const inImage = (script: string) => onHost("chroot", [files, "/usr/bin/env", "-i", ...server.Env, "sh", "-ec", script])
  await inImage("echo node:x:1000:1000::/home/node:/bin/bash >>/etc/passwd; echo node:x:1000: >>/etc/group")
  let folder = "/"
  for (const { word, rest } of instructions) {
    if (word === "WORKDIR") folder = rest
    if (word === "RUN") await inImage(`cd ${folder}; ${rest.replaceAll(/apt-get [^&]*&&/g, "")}`)
    if (word !== "COPY") continue
    const [source = "", target = ""] = rest.split(" ").slice(-2)
    await onHost("cp", ["-a", rest.startsWith("--from") ? source.replace("/usr/local", prefix) : join(root, source), join(files, target)])
  }
  await save(files, { zoocheck: server, pause: { Entrypoint: ["/usr/bin/tini", "--", "/usr/bin/sleep", "infinity"] } }, archive)
}

/** Saves the image `apache`, which stands for the official one: Debian's ZooKeeper, with the same variables and folders. */
export const saveApacheImage = async (archive: string): Promise<void> => {
  const files = await unpack({ suite: "bookworm", packages: ["zookeeper", "netcat-openbsd", "tini"] })
  await onHost("cp", [join(root, "docker-entrypoint.sh"), files])
  // The entry point would take Debian's folder for the volume of Confluent's image, and the volumes would stay empty.
  await onHost("rm", ["--recursive", "var/lib/zookeeper"], { cwd: files })
  await onHost("mkdir", ["--mode=777", "conf", "data", "datalog", "logs"], { cwd: files })
  const classPath = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar"
  const Cmd = ["java", "-Xmx256m", "-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", "/conf/zoo.cfg"]
  await save(files, { apache: { ...server, WorkingDir: "/", Cmd } }, archive)
}

/** Builds the command lines that run TLC with a local Java or in a container. */
import * as localPath from "node:path"
import { type CommandLine } from "../child.ts"
import { type Job, leastMemoryMiB, type Limits } from "./engine.ts"

/**
 * The files of a model with a derived configuration, in the scratch folder. TLC finds a configuration only in the folder of the root module,
 * so this module is copied, too.
 */
export const derivedFiles = (
  { model }: Job,
  scratch: string,
  path: Pick<localPath.PlatformPath, "join"> = localPath,
): readonly [config: string, module: string] => [
  path.join(scratch, "model", "derived.cfg"),
  path.join(scratch, "model", localPath.basename(model.spec)),
]

/**
 * The arguments of TLC. TLC runs with a single worker, because with several workers, TLC's diameter and the length of its counterexamples
 * are not exact. Other cores check other models meanwhile.
 */
const tlcArguments = (job: Job, specDirectory: string, scratch: string, path: Pick<localPath.PlatformPath, "join">): string[] => [
  "tlc2.TLC",
  "-tool",
  "-workers",
  "1",
  "-metadir",
  path.join(scratch, "states"),
  "-config",
  ...(job.configText === undefined
    ? [job.model.config, job.model.spec].map((file) => path.join(specDirectory, file))
    : derivedFiles(job, scratch, path)),
]

const libraryOption = (job: Job, specDirectory: string, path: Pick<localPath.PlatformPath, "join" | "delimiter">): string => {
  const folders = new Set(job.configText === undefined ? job.library : [localPath.dirname(job.model.spec), ...job.library])
  return `-DTLA-Library=${Array.from(folders, (folder) => path.join(specDirectory, folder)).join(path.delimiter)}`
}

/**
 * The command that runs TLC with a local Java. `scratch` must be an empty folder that no other run uses, because TLC unpacks its standard
 * modules into it. TLC also names its folder for states after the current second, so two runs could choose the same name.
 */
export const tlcCommand = (job: Job, java: string, jar: string, scratch: string): CommandLine => [
  java,
  "-XX:+UseParallelGC",
  `-Xmx${job.limits.maxMemoryMiB}m`,
  `-Djava.io.tmpdir=${scratch}`,
  libraryOption(job, job.specDirectory, localPath),
  "-cp",
  jar,
  ...tlcArguments(job, job.specDirectory, scratch, localPath),
]

/** The tag of the image that `spec/Dockerfile` builds. */
const dockerImage = "zoocheck-tlc:1.7.4"

/** A program that builds and runs containers. Both have the same arguments. */
export type ContainerProgram = "docker" | "podman"

/** The command that builds the image. Repeated builds are immediate, because the program caches the image. */
export const dockerBuildCommand = (imageDirectory: string, program: ContainerProgram): CommandLine => [
  program,
  "build",
  "--quiet",
  "--tag",
  dockerImage,
  imageDirectory,
]

/** Containers can run in a virtual machine with less memory than this one, so Java computes the share. It raises the limit to the initial size. */
const heapInContainer = ({ maxMemoryMiB, memoryShare }: Limits): readonly string[] =>
  memoryShare === undefined
    ? [`-Xmx${maxMemoryMiB}m`]
    : [`-XX:MaxRAMPercentage=${(100 * memoryShare).toFixed(1)}`, `-Xms${leastMemoryMiB}m`]

/** The command that runs TLC in a container without network. The specifications are mounted read-only. */
export const dockerRunCommand = (job: Job, name: string, program: ContainerProgram, scratch: string): CommandLine => [
  program,
  "run",
  "--rm",
  "--name",
  name,
  "--network",
  "none",
  // SELinux would deny the access to the mount. The option `z` would instead change the labels of the user's files.
  "--security-opt",
  "label=disable",
  "--volume",
  `${job.specDirectory}:/spec:ro`,
  ...(job.configText === undefined ? [] : ["--volume", `${localPath.join(scratch, "model")}:/tmp/model:ro`]),
  "--entrypoint",
  "java",
  dockerImage,
  "-XX:+UseParallelGC",
  ...heapInContainer(job.limits),
  libraryOption(job, "/spec", localPath.posix),
  "-cp",
  "/opt/tla2tools.jar",
  ...tlcArguments(job, "/spec", "/tmp", localPath.posix),
]

/** Formats a command line for a shell, with quotation marks where necessary. */
export const shellText = (command: CommandLine): string =>
  command.map((part) => (/^[\w./:=@%+,-]+$/.test(part) ? part : `'${part.replaceAll("'", "'\\''")}'`)).join(" ")

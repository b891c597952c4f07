/**
 * The engine `docker`: TLC in the image of `spec/Dockerfile`, as an unprivileged user, without network. Podman replaces a missing Docker.
 */
import { execFileSync } from "node:child_process"
import { randomUUID } from "node:crypto"
import { chmodSync, copyFileSync, mkdirSync, readdirSync, statSync } from "node:fs"
import { dirname, join, normalize } from "node:path"
import * as Effect from "effect/Effect"
import { withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { runChild } from "../child.ts"
import type { Engine, Job } from "./engine.ts"
import { type ContainerProgram, dockerBuildCommand, dockerRunCommand, shellText } from "./tlc-command.ts"
import { runTlc } from "./tlc.ts"
import { scratchInShell, withScratch } from "./scratch.ts"

const responds = (program: ContainerProgram): boolean => {
  try {
    execFileSync(program, ["version", "--format", "{{.Server.Version}}"], { stdio: ["ignore", "pipe", "pipe"] })
    return true
  } catch {
    return false
  }
}

/** The program that runs containers on this machine; undefined if there is none. */
export const containerProgram = (): ContainerProgram | undefined => (["docker", "podman"] as const).find(responds)

/** The files that TLC may read for a job, and all folders above them, as paths in the folder of the specification. */
const inputsOf = ({ specDirectory, library, model }: Job): { readonly folders: readonly string[]; readonly files: readonly string[] } => {
  const modules = [...library, dirname(model.spec)].flatMap((folder) =>
    readdirSync(join(specDirectory, folder)).flatMap((name) => (name.endsWith(".tla") ? [join(folder, name)] : [])),
  )
  // The container sees nothing above its mount.
  const files = [...new Set([normalize(model.config), ...modules])].filter((file) => !file.startsWith("../"))
  const above = (path: string): readonly string[] => (dirname(path) === path ? [] : [...above(dirname(path)), dirname(path)])
  return { folders: [...new Set(files.flatMap(above))], files }
}

/** True if the container's user, who owns no file, can read the specification. After a `git clone` with umask 077, it cannot. */
const isPublic = (job: Job): boolean => {
  const { folders, files } = inputsOf(job)
  const allows = (bits: number) => (path: string) => (statSync(join(job.specDirectory, path)).mode & bits) === bits
  return folders.every(allows(0o005)) && files.every(allows(0o004))
}

/** The job with a copy of its files that the container can read. The folder above the copy stays private. */
const publicCopy = (job: Job, scratch: string): Job => {
  const specDirectory = join(scratch, "spec")
  const { folders, files } = inputsOf(job)
  for (const folder of folders) mkdirSync(join(specDirectory, folder), { recursive: true })
  for (const file of files) copyFileSync(join(job.specDirectory, file), join(specDirectory, file))
  for (const path of [...folders, ...files]) chmodSync(join(specDirectory, path), 0o755)
  return { ...job, specDirectory }
}

/** Creates the engine. The image is built once, from the Dockerfile in `imageDirectory`, before the first model runs. */
export const dockerEngine = (imageDirectory: string): Engine => {
  const found = containerProgram()
  const program = found ?? "docker"
  const build = dockerBuildCommand(imageDirectory, program)
  const image = Effect.runSync(Effect.cached(runChild(build)))
  return {
    name: "docker",
    readiness:
      found === undefined
        ? { _tag: "Missing", install: "neither Docker nor Podman responds: install one of them, and start Docker" }
        : { _tag: "Ready", description: `TLC 2.19 in a container of ${found}` },
    commandLine: (job) => {
      const { scratch, prepare } = scratchInShell(job)
      const run = shellText(dockerRunCommand(job, "zoocheck-tlc", program, scratch))
      return [shellText(build), ...(job.configText === undefined ? [] : [prepare]), run].join(" && ")
    },
    run: Effect.fnUntraced(function* (job, onProgress) {
      const built = yield* image
      if (built.code !== 0) {
        const reason = built.failedToStart ?? built.stderr.trim()
        return withoutSearch("error", `cannot build the image: ${reason}`)
      }
      const name = `zoocheck-tlc-${randomUUID()}`
      // The client forwards SIGTERM to the container, so that interrupting the client ends TLC.
      return yield* withScratch(job, (scratch) => {
        const mounted = isPublic(job) ? job : publicCopy(job, scratch)
        return runTlc(job, dockerRunCommand(mounted, name, program, scratch), job.specDirectory, onProgress)
      })
    }),
  }
}

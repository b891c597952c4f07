/** The engines that run TLC. */
import { execFileSync } from "node:child_process"
import { randomUUID } from "node:crypto"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import * as localPath from "node:path"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { type CommandLine, runChild } from "../child.ts"
import type { Engine, Job } from "./engine.ts"
import { findJar, findJava } from "../../../packages/tla/tlc/installation.ts"
import { countsOf, tlcReader, tlcResult } from "../../../packages/tla/tlc/output.ts"

// Builds the command lines that run TLC with a local Java or in a container.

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
  path.join(specDirectory, job.model.config),
  path.join(specDirectory, job.model.spec),
]

/**
 * The command that runs TLC with a local Java. `scratch` must be an empty folder that no other run uses, because TLC unpacks its standard
 * modules into it. TLC also names its folder for states after the current second, so two runs could choose the same name.
 */
export const tlcCommand = (job: Job, java: string, jar: string, scratch: string): CommandLine => [
  java,
  "-XX:+UseParallelGC",
  `-Xmx${job.limits.maxMemoryMiB}m`,
  `-Djava.io.tmpdir=${scratch}`,
  `-DTLA-Library=${job.specDirectory}`,
  "-cp",
  jar,
  ...tlcArguments(job, job.specDirectory, scratch, localPath),
]

/** The tag of the image that `spec/Dockerfile` builds. */
const dockerImage = "zoocheck-tlc:1.7.4"

/** A program that builds and runs containers. Both have the same arguments. */
type ContainerProgram = "docker" | "podman"

/** The command that builds the image. Repeated builds are immediate, because the program caches the image. */
const dockerBuildCommand = (imageDirectory: string, program: ContainerProgram): CommandLine => [
  program,
  "build",
  "--quiet",
  "--tag",
  dockerImage,
  imageDirectory,
]

/** The command that runs TLC in a container without network. The specifications are mounted read-only. */
export const dockerRunCommand = (job: Job, name: string, program: ContainerProgram): CommandLine => [
  program,
  "run",
  "--rm",
  "--name",
  name,
  "--network",
  "none",
  "--volume",
  `${job.specDirectory}:/spec:ro`,
  "--entrypoint",
  "java",
  dockerImage,
  "-XX:+UseParallelGC",
  `-Xmx${job.limits.maxMemoryMiB}m`,
  "-DTLA-Library=/spec",
  "-cp",
  "/opt/tla2tools.jar",
  ...tlcArguments(job, "/spec", "/tmp", localPath.posix),
]

/** Formats a command line for a shell, with quotation marks where necessary. */
export const shellText = (command: CommandLine): string =>
  command.map((part) => (/^[\w./:=@%+,-]+$/.test(part) ? part : `'${part.replaceAll("'", "'\\''")}'`)).join(" ")

// The engine `tlc`: TLC with a local Java, one process per model.

/**
 * Reports a complete search as not finished if it found more states than the limit. TLC reports its counts only once a minute, so a short
 * search can end before `runTlc` notices that it exceeds the limit. With this correction, the limit has the same effect in every engine.
 */
const applyLimit = (result: RunResult, maxStates: number | null): RunResult =>
  result.verdict === "holds" && maxStates !== null && result.distinct > maxStates
    ? { ...result, verdict: "not finished", detail: `more than ${maxStates} distinct states (--max-states)` }
    : result

/** Runs a TLC command and parses its output. Stops TLC when it reports more states than the limit. */
const runTlc = (job: Job, command: CommandLine, cwd: string, onProgress: (progress: Progress) => void): Effect.Effect<RunResult> =>
  Effect.suspend(() => {
    const since = performance.now()
    const seconds = (): number => (performance.now() - since) / 1000
    const { maxStates } = job.limits
    let stop: (counts: Progress) => void = () => {}
    const overflow = Effect.callback<RunResult>((resume) => {
      stop = ({ distinct, generated, depth }) => {
        const reason = `more than ${maxStates} distinct states (--max-states)`
        const result = withoutSearch("not finished", reason)
        resume(Effect.succeed({ ...result, distinct, generated, diameter: depth, seconds: seconds() }))
      }
    })
    const reader = tlcReader((message) => {
      const counts = countsOf(message)
      if (counts === null) return
      onProgress(counts)
      if (counts.queue > 0 && maxStates !== null && counts.distinct > maxStates) stop(counts)
    })
    const completeRun = Effect.map(runChild(command, { cwd, onOutput: reader.push }), (exit) => {
      if (exit.failedToStart !== null) return withoutSearch("error", `${command[0]}: ${exit.failedToStart}`)
      const output = reader.end()
      return applyLimit(tlcResult({ output, code: exit.code, stderr: exit.stderr, seconds: seconds() }), maxStates)
    })
    return Effect.raceFirst(overflow, completeRun)
  })

/** Creates the engine. If TLC is not installed, `commandLine` contains `tla2tools.jar` in place of the path. */
export const tlcEngine = (environment: Readonly<Record<string, string | undefined>>): Engine => {
  const jar = findJar(environment)
  const java = findJava(environment)
  const path = "jar" in jar ? jar.jar : "tla2tools.jar"
  return {
    name: "tlc",
    readiness:
      "missing" in jar
        ? { _tag: "Missing", install: jar.missing }
        : java === null
          ? { _tag: "Missing", install: "no Java: install a Java runtime of version 11 or later, or set JAVA_HOME" }
          : { _tag: "Ready", description: jar.description },
    commandLine: (job) => {
      const scratch = join(tmpdir(), "zoocheck-tlc")
      return `mkdir -p ${shellText([scratch])} && ${shellText(tlcCommand(job, java ?? "java", path, scratch))}`
    },
    run: (job, onProgress) =>
      Effect.acquireUseRelease(
        Effect.sync(() => mkdtempSync(join(tmpdir(), "zoocheck-tlc-"))),
        (scratch) => runTlc(job, tlcCommand(job, java ?? "java", path, scratch), scratch, onProgress),
        (scratch) => Effect.sync(() => rmSync(scratch, { recursive: true, force: true })),
      ),
  }
}

// The engine `docker`: TLC in the image of `spec/Dockerfile`, as an unprivileged user, without network. Podman replaces a missing Docker.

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
    commandLine: (job) => `${shellText(build)} && ${shellText(dockerRunCommand(job, "zoocheck-tlc", program))}`,
    run: Effect.fnUntraced(function* (job, onProgress) {
      const built = yield* image
      if (built.code !== 0) {
        const reason = built.failedToStart ?? built.stderr.trim()
        return withoutSearch("error", `cannot build the image: ${reason}`)
      }
      const name = `zoocheck-tlc-${randomUUID()}`
      // The client forwards SIGTERM to the container, so that interrupting the client ends TLC.
      return yield* runTlc(job, dockerRunCommand(job, name, program), job.specDirectory, onProgress)
    }),
  }
}

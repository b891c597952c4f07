/**
 * The engine `docker`: TLC in the image of `spec/Dockerfile`, as an unprivileged user, without network. Podman replaces a missing Docker.
 */
import { execFileSync } from "node:child_process"
import { randomUUID } from "node:crypto"
import * as Effect from "effect/Effect"
import { withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { runChild } from "../child.ts"
import type { Engine } from "./engine.ts"
import { type ContainerProgram, dockerBuildCommand, dockerRunCommand, shellText } from "./tlc-command.ts"
import { runTlc } from "./tlc.ts"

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

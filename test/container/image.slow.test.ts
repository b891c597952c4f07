/** Builds the container image, and forms an ensemble of its containers. Needs Docker or Podman, or Buildah for the part without restrictions. */
import { execFileSync, spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { freePorts } from "../../properties/processes/real/ports.ts"
import { containerProgram } from "../../src/cli/engines/docker.ts"
import { connect } from "../../src/client/index.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { root } from "./entrypoint.ts"

const succeeds = (command: string, ...args: readonly string[]): boolean => spawnSync(command, args).status === 0

const engine = containerProgram()
const program = engine ?? "buildah"
// With these settings, Buildah needs no support of the kernel for containers.
if (engine === undefined) Object.assign(process.env, { STORAGE_DRIVER: "vfs", BUILDAH_ISOLATION: "chroot" })

const run = (...args: readonly string[]): string =>
  execFileSync(program, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim()

/** Repeats a check until it succeeds. Returns false after many failures. */
const repeat = (isDone: () => boolean): boolean => Array.from({ length: 300 }).some(isDone)

/** True if the base image is there, can be pulled, or can be made. */
const hasBaseImage = (): boolean => {
  const [, name = ""] = /^FROM (.*) AS build$/m.exec(readFileSync(join(root, "Dockerfile"), "utf8")) ?? []
  return (
    succeeds(program, "inspect", "--type=image", name) ||
    succeeds(program, "pull", name) ||
    succeeds(join(root, "test/container/base-image.sh"), program)
  )
}

/** Plans three servers on 127.0.0.1. `variablesOf` returns the options with the variables of one of them, and `write` writes through each. */
const plannedEnsemble = async () => {
  const ports = await freePorts(9)
  const lines = [0, 3, 6].map((at) => `server.${at / 3 + 1}=127.0.0.1:${ports[at]}:${ports[at + 1]};127.0.0.1:${ports[at + 2]}`)
  return {
    variablesOf: (id: number) =>
      [`ZOO_SERVERS=${lines.join(" ")}`, "ZOO_ADMINSERVER_ENABLED=false", `ZOO_MY_ID=${id}`].map((one) => `--env=${one}`),
    write: async (): Promise<void> => {
      for (const [count, at] of [2, 5, 8].entries()) {
        await using client = await connect(`127.0.0.1:${ports[at]}`)
        expect((await client.create("/test-", "data", { sequential: true })).path).toBe(`/test-000000000${count}`)
      }
    },
  }
}

describe.runIf(succeeds(program, "--version") && hasBaseImage())("the container image", () => {
  const image = "zoocheck-test"
  // Buildah would ask the registry for a newer base image.
  beforeAll(() => void run("build", ...(engine === undefined ? ["--pull-never"] : []), "--quiet", "--tag", image, root), 1_200_000)

  it.runIf(engine === undefined)("forms an ensemble of containers that start as root, as user 1000 and as any other user", async () => {
    const { variablesOf, write } = await plannedEnsemble()
    const containers = ["0", "1000", "12345"].map((user, at) => {
      const id = run("from", "--pull-never", image)
      const command = ["/docker-entrypoint.sh", "zkServer.sh", "start-foreground"]
      const server = startCommand(["run", `--user=${user}`, ...variablesOf(at + 1), id, ...command], program)
      onTestFinished(async () => {
        server.child.kill("SIGTERM")
        await server.ended
        run("rm", id)
      })
      return id
    })
    expect(containers.every((id) => repeat(() => succeeds(program, "run", id, "zkServer.sh", "status")))).toBe(true)
    await write()
    const owners = containers.map((id) => run("run", id, "stat", "--format=%u", "/data/version-2"))
    expect(owners).toEqual(["1000", "1000", "12345"])
    const byRelease = ["gosu", "zookeeper", "/apache-zookeeper-3.9.3-bin/bin/zkServer.sh", "health"]
    expect(run("run", containers[0] ?? "", ...byRelease)).toBe("imok")
  })

  it.runIf(engine !== undefined)(
    "forms an ensemble of containers with any user, without capabilities, and with little memory",
    async () => {
      const { variablesOf, write } = await plannedEnsemble()
      const restrictions = [["--read-only", "--user=12345"], ["--cap-drop=all"], ["--memory=512m"]]
      const containers = restrictions.map((options, at) => {
        const id = run("run", "--detach", "--network=host", ...options, ...variablesOf(at + 1), image)
        onTestFinished(() => void run("rm", "--force", "--volumes", id))
        return id
      })
      expect(containers.every((id) => repeat(() => succeeds(program, "exec", id, "zkServer.sh", "status")))).toBe(true)
      await write()

      const [anyUser = "", , limited = ""] = containers
      expect(run("exec", limited, "node", "--print", "v8.getHeapStatistics().heap_size_limit < 512 * 2 ** 20")).toBe("true")
      // A health check that was interrupted leaves its child to the first process, which must remove it when it ends.
      run("exec", anyUser, "sh", "-c", "sleep 0.1 &")
      expect(repeat(() => !run("exec", anyUser, "sh", "-c", "cat /proc/[0-9]*/stat").includes("(sleep)"))).toBe(true)

      run("stop", ...containers)
      expect(containers.map((id) => run("inspect", "--format={{.State.ExitCode}}", id))).toEqual(["0", "0", "0"])
    },
  )
})

/** Builds the container image without stand-ins, and forms an ensemble of its containers. Needs Docker or Podman, and a registry. */
import { execFileSync, spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { containerProgram } from "../../src/cli/engines/docker.ts"
import { connect } from "../../src/client/index.ts"
import { root } from "./entrypoint.ts"
import { needs } from "../needs.ts"

const succeeds = (command: string, ...args: readonly string[]): boolean => spawnSync(command, args).status === 0

const engine = containerProgram()
const program = engine ?? "docker"

const run = (...args: readonly string[]): string =>
  execFileSync(program, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim()

/** Repeats a check until it succeeds. Returns false after many failures. */
const repeat = (isDone: () => boolean): boolean => Array.from({ length: 300 }).some(isDone)

/** True if the base image is there, or can be pulled. */
const hasBaseImage = (): boolean => {
  const [, name = ""] = /^FROM (.*) AS build$/m.exec(readFileSync(join(root, "Dockerfile"), "utf8")) ?? []
  return succeeds(program, "inspect", "--type=image", name) || succeeds(program, "pull", name)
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

describe("the container image", needs("containers", engine !== undefined && hasBaseImage()), () => {
  const image = "zoocheck-test"
  beforeAll(() => void run("build", "--quiet", "--tag", image, root), 1_200_000)

  it("forms an ensemble of containers with any user, without capabilities, and with little memory", async () => {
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
  })
})

/** Builds the container image, and forms an ensemble of restricted containers. Needs Docker or Podman. */
import { execFileSync, spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { freePorts } from "../../properties/processes/real/ports.ts"
import { containerProgram } from "../../src/cli/engines/tlc.ts"
import { connect } from "../../src/client/index.ts"
import { root } from "./entrypoint.ts"

const program = containerProgram()
const run = (...args: readonly string[]): string =>
  execFileSync(program ?? "", args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim()
const succeeds = (command: string, ...args: readonly string[]): boolean => spawnSync(command, args).status === 0

/** Repeats a check until it succeeds. Returns false after many failures. */
const repeat = (isDone: () => boolean): boolean => Array.from({ length: 300 }).some(isDone)

/** True if the base image is there, can be pulled, or can be made. */
const hasBaseImage = (engine: string): boolean => {
  const [, name = ""] = /^FROM (.*) AS build$/m.exec(readFileSync(join(root, "Dockerfile"), "utf8")) ?? []
  return (
    succeeds(engine, "image", "inspect", name) ||
    succeeds(engine, "pull", name) ||
    succeeds(join(root, "test/container/base-image.sh"), engine)
  )
}

describe.runIf(program !== undefined && hasBaseImage(program))("the container image", () => {
  const image = "zoocheck-test"
  beforeAll(() => void run("build", "--quiet", "--tag", image, root), 1_200_000)

  it("forms an ensemble of containers with any user, without capabilities, and with little memory", async () => {
    const ports = await freePorts(9)
    const addresses = [0, 3, 6].map((at) => `127.0.0.1:${ports[at]}:${ports[at + 1]};127.0.0.1:${ports[at + 2]}`)
    const variables = [
      `ZOO_SERVERS=${addresses.map((address, at) => `server.${at + 1}=${address}`).join(" ")}`,
      "ZOO_ADMINSERVER_ENABLED=false",
    ]
    const restrictions = [["--read-only", "--user=12345"], ["--cap-drop=all"], ["--memory=512m"]]
    const containers = restrictions.map((options, at) => {
      const environment = [...variables, `ZOO_MY_ID=${at + 1}`].map((variable) => `--env=${variable}`)
      const id = run("run", "--detach", "--network=host", ...options, ...environment, image)
      onTestFinished(() => void run("rm", "--force", "--volumes", id))
      return id
    })
    expect(containers.every((id) => repeat(() => succeeds(program ?? "", "exec", id, "zkServer.sh", "status")))).toBe(true)

    const client = await connect([2, 5, 8].map((at) => `127.0.0.1:${ports[at]}`).join(","))
    expect((await client.create("/test", "data")).path).toBe("/test")
    await client.close()

    const [anyUser = "", , limited = ""] = containers
    expect(run("exec", limited, "node", "--print", "v8.getHeapStatistics().heap_size_limit < 512 * 2 ** 20")).toBe("true")
    // A health check that was interrupted leaves its child to the first process, which must remove it when it ends.
    run("exec", anyUser, "sh", "-c", "sleep 0.1 &")
    expect(repeat(() => !run("exec", anyUser, "sh", "-c", "cat /proc/[0-9]*/stat").includes("(sleep)"))).toBe(true)

    run("stop", ...containers)
    expect(containers.map((id) => run("inspect", "--format={{.State.ExitCode}}", id))).toEqual(["0", "0", "0"])
  })
})

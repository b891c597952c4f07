/** Runs the entrypoint of the container image without a container. Temporary folders stand for those of the image. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { delimiter, join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, onTestFinished } from "vitest"
import { startCommand, type Zoocheck } from "../cli/zk-server/process.ts"

export const root = fileURLToPath(new URL("../..", import.meta.url))
export const entrypoint = join(root, "docker-entrypoint.sh")

/** The variables that the image sets, such as ZOO_TICK_TIME=2000. */
const ofImage = Object.fromEntries(
  Array.from(readFileSync(join(root, "Dockerfile"), "utf8").matchAll(/^(?:ENV| {3}) (ZOO\w+)=(\S+)/gm), ([, name = "", value = ""]) => [
    name,
    value,
  ]),
)

/** A container without an engine. */
export type Container = {
  /** The folder that contains `conf`, `data`, `datalog` and `logs`. */
  readonly folder: string
  readonly environment: NodeJS.ProcessEnv
  /** Starts a command, which ends with the test. */
  readonly start: (...command: readonly string[]) => Zoocheck
  /** Runs a command, which must succeed without warnings, and returns its output. */
  readonly run: (...command: readonly string[]) => Promise<string>
}

/** Creates a container with these variables. */
export const containerWith = (variables: Readonly<Record<string, string>> = {}): Container => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-container-"))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  for (const name of ["conf", "data", "datalog", "logs"]) mkdirSync(join(folder, name))
  // Stands for a file system that does not let root change the owner of a folder.
  writeFileSync(join(folder, "chown"), "#!/bin/sh\nexit 1\n", { mode: 0o755 })
  const inFolder = ([name, value]: readonly [string, string]) => [name, value.startsWith("/") ? join(folder, value) : value]
  const environment = {
    HOSTNAME: "0a1b2c3d4e5f",
    PATH: [folder, join(root, "bin"), process.env["PATH"]].join(delimiter),
    ...Object.fromEntries(Object.entries({ ...ofImage, ...variables }).map(inFolder)),
  }
  const start = (...command: readonly string[]): Zoocheck => {
    const started = startCommand(command, entrypoint, environment)
    onTestFinished(async () => {
      started.child.kill("SIGKILL")
      await started.ended
    })
    return started
  }
  const run = async (...command: readonly string[]): Promise<string> => {
    const { ended, out, err } = start(...command)
    expect({ code: await ended, err: err() }).toEqual({ code: 0, err: "" })
    return out().replaceAll(folder, "")
  }
  return { folder, environment, start, run }
}

/** The client of ZooKeeper 3.9 gets the same results from zoocheck as from Apache's server. */
import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { testServers } from "./ensemble-files.ts"
import { startApache, startZoocheck } from "./server-process.ts"
import { kept, laterApacheFor, newFolder } from "./servers.ts"
import { skipWithout } from "../needs.ts"

const source = fileURLToPath(new URL("../clients/java/Requests39.java", import.meta.url))
const pollMs = 50

/** Runs a program until it ends with exit code 0, and returns its output. */
const run = async (program: string, args: readonly string[]): Promise<string> => {
  const command = startCommand(args, program)
  expect(await command.ended, command.out() + command.err()).toBe(0)
  return command.out()
}

it("watches, transactions and access control lists have the same results", { timeout: 300_000 }, async (context) => {
  const installation = laterApacheFor(context)
  if (spawnSync("javac", ["--version"]).error !== undefined) skipWithout(context, "javac")
  const root = newFolder()
  const classes = join(root, "classes")
  await run("javac", [
    "-J-XX:TieredStopAtLevel=1",
    "-J-XX:+UseSerialGC",
    "-proc:none",
    "-d",
    classes,
    "-cp",
    installation.classPath,
    source,
  ])
  const outputOf = async (name: string, start: (place: ServerFiles) => ReturnType<typeof startApache>): Promise<string> => {
    const [place = expect.fail("no server")] = (await testServers(join(root, name), [1])).values()
    kept(place, start(place))
    while ((await place.status()) === undefined) await pause(pollMs)
    const options = [
      "-XX:TieredStopAtLevel=1",
      "-XX:+UseSerialGC",
      "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
      "-cp",
      `${classes}:${installation.classPath}`,
    ]
    return run("java", [...options, "Requests39", `127.0.0.1:${place.clientPort}`])
  }
  const theirs = await outputOf("apache", (place) => startApache(installation, place))
  expect(theirs.match(/with the zxid of its change: true/g)).toHaveLength(3)
  expect(await outputOf("zoocheck", (place) => startZoocheck(place, join(root, "trace.ndjson")))).toBe(theirs)
})

/** Tests common ZooKeeper clients, unmodified, with an ensemble of zoocheck. See docs/apache.md. */
import { spawnSync } from "node:child_process"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import type { Event, Stat } from "node-zookeeper-client"
import { afterAll, beforeAll, describe, expect, it, type TestContext } from "vitest"
import { startCommand } from "../cli/zk-server/process.ts"
import { type Ensemble, writeEnsemble } from "./ensemble.ts"
import { promised, connect, portOf, checkRequests } from "./node-client.ts"
import { pythonFor } from "./python.ts"
import { skipWithout } from "../needs.ts"

let ensemble: Ensemble
beforeAll(async () => {
  ensemble = await writeEnsemble()
  await ensemble.start(1, 2, 3)
})
afterAll(() => ensemble.remove())

const fileOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

type Requirements = { readonly files: readonly string[]; readonly programs: readonly string[] }

/** Skips the test if a required file or program is missing. */
const requireAll = (context: TestContext, { files, programs }: Requirements): void => {
  const absent = [
    ...files.filter((file) => !existsSync(file)),
    ...programs.filter((program) => spawnSync(program, ["--version"], { stdio: "ignore" }).error !== undefined),
  ]
  if (absent.length > 0) skipWithout(context, "clients", `there is no ${absent.join(", no ")}`)
}

/** Runs a program until it ends with exit code 0, and returns its output. */
const run = async (program: string, ...args: readonly string[]): Promise<string> => {
  const command = startCommand(args, program)
  const code = await command.ended
  expect(code, `${command.out()}${command.err()}\n${ensemble.logs()}`).toBe(0)
  return command.out()
}

const zkCli = "/usr/share/zookeeper/bin/zkCli.sh"

/** The sorted lines of the output, because zkCli prints events from another thread. Ids, times and addresses, which differ in each run, are masked. */
const comparable = (output: string): readonly string[] =>
  output
    .replaceAll(/0x[0-9a-f]{2,}/g, "0x…")
    .replaceAll(/^([cm]time = ).*/gm, "$1…")
    .replaceAll(/127\.0\.0\.1(:\d+)+/g, "host")
    .split("\n")
    .filter((line) => !/^$|^SLF4J|^WATCHER::$|state:Closed/.test(line))
    .sort()

describe("an ensemble of zoocheck", () => {
  it("gives Apache's zkCli.sh the same answers as Apache's servers", async (context) => {
    requireAll(context, { files: [zkCli], programs: ["java"] })
    const commands = fileOf("zkcli/commands.txt")
    const output = await run("/bin/sh", "-c", 'exec "$0" -server "$1" < "$2" 2>&1', zkCli, ensemble.hosts, commands)
    expect(comparable(output)).toEqual(comparable(readFileSync(fileOf("zkcli/answers.txt"), "utf8")))
  })

  it("serves the recipes of Curator", async (context) => {
    const jars = ["curator-recipes", "slf4j-nop"].map((name) => `/usr/share/java/${name}.jar`)
    requireAll(context, { files: jars, programs: ["javac"] })
    const classes = join(ensemble.folder, "classes")
    // These options halve the time of a short run.
    const options = ["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-proc:none"]
    await run("javac", ...options, "-d", classes, "-cp", jars.join(":"), fileOf("curator/Recipes.java"))
    const output = await run(
      "java",
      "-XX:TieredStopAtLevel=1",
      "-XX:+UseSerialGC",
      "-cp",
      [classes, ...jars].join(":"),
      "Recipes",
      ensemble.hosts,
    )
    expect(output.match(/^ok /gm)).toHaveLength(7)
  })

  it("serves the C client, whose session moves to another process and is closed there", async (context) => {
    requireAll(context, { files: ["/usr/include/zookeeper/zookeeper.h"], programs: ["gcc"] })
    const program = join(ensemble.folder, "c-client")
    await run("gcc", "-Wall", "-Werror", "-o", program, fileOf("c-client.c"), "-lzookeeper_mt", "-lpthread")
    expect((await run(program, ensemble.hosts)).match(/^ok /gm)).toHaveLength(7)
  })

  it("expires the session of a killed client, and notifies the watchers of its ephemeral node", async (context) => {
    const dying = startCommand([fileOf("dying-client.py"), ensemble.hosts, "/mortal"], pythonFor(context, "kazoo"))
    await dying.untilOutput("/mortal")
    const { client } = await connect(ensemble.hosts)
    const gone = new Promise<Event>((resolve, reject) => {
      client.exists("/mortal", resolve, (error, stat: Stat | null) => {
        if (error !== null || stat === null) reject(error ?? new Error("the ephemeral node was deleted before its session expired"))
      })
    })
    dying.child.kill("SIGKILL")
    expect(await gone).toMatchObject({ name: "NODE_DELETED", path: "/mortal" })
    client.close()
  })

  it("serves node-zookeeper-client, which keeps its session when its server stops", async () => {
    const connected = await connect(ensemble.hosts)
    await checkRequests(connected)
    const { client, states } = connected
    const port = portOf(connected)
    const back = new Promise<void>((resolve) => void client.once("connected", resolve))
    await ensemble.stop(ensemble.hosts.split(",").indexOf(`127.0.0.1:${port}`) + 1)
    await back
    expect(portOf(connected)).not.toBe(port)
    expect(await promised((done) => client.getChildren("/node", done))).toEqual(["s-0000000000"])
    expect(states).toEqual(["SYNC_CONNECTED", "DISCONNECTED", "SYNC_CONNECTED"])
    client.close()
  })
})

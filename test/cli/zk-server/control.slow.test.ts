/** Starts, queries and stops servers in the background, through `bin/zkServer.sh` and through the functions behind it. */
import { execFileSync } from "node:child_process"
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { createServer, type Server } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as NodeFileSystem from "@effect/platform-node-shared/NodeFileSystem"
import * as Effect from "effect/Effect"
import type { FileSystem } from "effect/FileSystem"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { printStatus } from "../../../src/cli/zk-server/command.ts"
import { type CommandContext, commandLine, startInBackground, stopInBackground } from "../../../src/cli/zk-server/control.ts"
import { configFileOf, logFolderOf } from "../../../src/cli/zk-server/script-paths.ts"
import { isServer } from "../../../src/cli/zk-server/running-process.ts"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"
import { nodeFiles } from "../../../src/platform/files.ts"
import { startCommand } from "./process.ts"

const script = fileURLToPath(new URL("../../../bin/zkServer.sh", import.meta.url))

let folder = ""
const listening: Server[] = []
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-control-"))
})
afterEach(async () => {
  const pid = pidNow()
  if (pid !== undefined && isServer(pid)) process.kill(pid, "SIGKILL")
  for (const server of listening.splice(0)) await new Promise((resolve) => void server.close(resolve))
  rmSync(folder, { recursive: true, force: true })
})

const pidFile = (): string => join(folder, "data/zookeeper_server.pid")
const pidNow = (): number | undefined => (existsSync(pidFile()) ? Number(readFileSync(pidFile(), "utf8")) : undefined)

type Result = { readonly code: unknown; readonly out: string; readonly err: string }

const keys = fileURLToPath(new URL("../../server/client-port/fixtures", import.meta.url))
const environment = (): NodeJS.ProcessEnv => ({
  ...process.env,
  ZOO_LOG_DIR: join(folder, "logs"),
  CLIENT_JVMFLAGS: `-Dzookeeper.ssl.keyStore.location=${keys}/alice.pem`,
})

/** Runs the script. */
const run = async (args: readonly string[], path = script): Promise<Result> => {
  const command = startCommand(args, path, environment())
  const code = await command.ended
  return { code, out: command.out(), err: command.err().replaceAll(`${folder}/`, "") }
}

/** Calls the function behind a subcommand of the script in this process, which is faster. */
const call = async (
  command: (file: string, caller: CommandContext) => Effect.Effect<number, never, FileSystem>,
  file: string,
): Promise<Result> => {
  let out = ""
  let err = ""
  const caller = { out: (text: string) => void (out += text), err: (text: string) => void (err += text), environment: environment() }
  const code = await Effect.runPromise(Effect.provide(command(file, caller), NodeFileSystem.layer))
  return { code, out, err: err.replaceAll(`${folder}/`, "") }
}
const start = (file: string): Promise<Result> => call(startInBackground, file)
const stop = (file: string): Promise<Result> => call((one, caller) => Effect.promise(() => stopInBackground(one, caller)), file)
const status = (file: string): Promise<Result> => call((one, caller) => Effect.promise(() => printStatus(one, caller)), file)

/** The line with the path of the log. */
const logging = expect.stringMatching(/^Logging to: logs\/zookeeper-\S*-server-\S+\.out\n$/)

/** Writes the configuration of a standalone server. */
const configure = async (...more: readonly string[]): Promise<{ readonly file: string; readonly port: number }> => {
  const [port = 0] = await freePorts(1)
  const file = join(folder, "zookeeper.properties")
  writeFileSync(file, [`dataDir=${folder}/data`, `clientPort=${port}`, "admin.enableServer=false", ...more].join("\n"))
  return { file, port }
}

/** Occupies a port with a server that answers every request with this text. */
const occupy = (port: number, answer: string): Promise<void> => {
  const server = createServer((socket) => {
    socket.on("error", () => undefined).once("data", () => socket.end(answer))
  })
  listening.push(server)
  return new Promise((resolve) => void server.listen(port, "127.0.0.1", resolve))
}

describe("a server in the background", () => {
  it("can be started, restarted and stopped, and is not started twice", async () => {
    const { file } = await configure()
    expect(await start(file)).toEqual({ code: 0, out: "Starting zookeeper ... STARTED\n", err: logging })
    const first = pidNow() ?? 0
    expect(isServer(first)).toBe(true)
    // Operators search for the main class of ZooKeeper.
    expect(execFileSync("ps", ["-ww", "-o", "args=", "-p", String(first)], { encoding: "utf8" })).toContain("quorum.QuorumPeerMain")
    expect(await start(file)).toEqual({ code: 1, out: `Starting zookeeper ... already running as process ${first}.\n`, err: "" })
    expect(await run(["restart", file])).toEqual({
      code: 0,
      out: "Stopping zookeeper ... STOPPED\nStarting zookeeper ... STARTED\n",
      err: expect.stringMatching(/^Using config: zookeeper\.properties\nLogging to: \S+\n$/),
    })
    const second = pidNow() ?? 0
    expect([isServer(first), isServer(second)]).toEqual([false, true])
    expect(await stop(file)).toEqual({ code: 0, out: "Stopping zookeeper ... STOPPED\n", err: "" })
    expect(isServer(second)).toBe(false)
    expect(await stop(file)).toEqual({
      code: 0,
      out: `Stopping zookeeper ... no zookeeper to stop (could not find file ${pidFile()})\n`,
      err: "",
    })
    const [log = ""] = readdirSync(join(folder, "logs"))
    expect(readFileSync(join(folder, "logs", log), "utf8").match(/clients are served at/g)).toHaveLength(2)
  })

  it("is not reported as stopped if the command is interrupted", async () => {
    const { file } = await configure()
    expect((await start(file)).code).toBe(0)
    // A paused process cannot end.
    process.kill(pidNow() ?? 0, "SIGSTOP")
    const command = startCommand(["server", "stop", file], undefined, environment())
    await command.untilOutput("Stopping zookeeper")
    command.child.kill("SIGINT")
    expect(await command.ended).toBe(130)
    expect(isServer(pidNow() ?? 0)).toBe(true)
  })

  it("starts through a symbolic link, with the configuration and java.env in the folder of --config", async () => {
    mkdirSync(join(folder, "conf"))
    writeFileSync(join(folder, "conf/zoo.cfg"), `dataDir=${folder}/data\nclientPort=1`)
    writeFileSync(join(folder, "conf/java.env"), 'SERVER_JVMFLAGS="-Xmx1g -Dzookeeper.snapCount=few"\n')
    symlinkSync(script, join(folder, "zkServer"))
    const { code, out, err } = await run(["--config", join(folder, "conf"), "start"], join(folder, "zkServer"))
    expect([code, out]).toEqual([1, "Starting zookeeper ... FAILED TO START\n"])
    expect(err).toBe(
      'Using config: conf/zoo.cfg\nSERVER_JVMFLAGS: -Dzookeeper.snapCount: "few" is not a whole number; write the number of transactions as a whole number from 2 to 2147483647\n',
    )
  })

  it("reads java.env with bash, even if the file has a byte order mark and Windows line ends", async () => {
    mkdirSync(join(folder, "conf"))
    writeFileSync(join(folder, "conf/zoo.cfg"), `dataDir=${folder}/data\nclientPort=1`)
    const errorsWith = async (text: string): Promise<string> => {
      writeFileSync(join(folder, "conf/java.env"), text)
      return (await run(["--config", join(folder, "conf"), "start"])).err.split("\n").slice(1).join("\n")
    }
    const expected = /^SERVER_JVMFLAGS: -Dzookeeper\.snapCount: "few" is not a whole number/
    expect(await errorsWith('SERVER_JVMFLAGS="-Xmx1g"\nSERVER_JVMFLAGS+=" -Dzookeeper.snapCount=few"\n')).toMatch(expected)
    const lines = [
      "flags=(-Xmx1g",
      '  "-Dzookeeper.snapCount=few")',
      "",
      'if [[ -n "${flags[1]}" ]]; then SERVER_JVMFLAGS=("${flags[@]}"); fi',
      "",
    ]
    expect(await errorsWith(`\ufeff${lines.join("\r\n")}`)).toMatch(expected)
  })

  it("rotates its log at log.maxfilesize", async () => {
    const { file } = await configure(
      "log.maxfilesize=1KB",
      "log.maxbackupindex=1",
      ...Array.from({ length: 20 }, (_, at) => `colour-${at}=1`),
    )
    expect((await start(file)).code).toBe(0)
    expect((await stop(file)).code).toBe(0)
    const names = readdirSync(join(folder, "logs")).toSorted()
    expect(names.map((name) => name.replace(/^.*\.out/, ""))).toEqual(["", ".1"])
    for (const name of names) expect(readFileSync(join(folder, "logs", name)).length).toBeLessThanOrEqual(1024)
  })

  it("reports that its port is in use, and ignores a stored process id that now belongs to another program", async () => {
    const { file, port } = await configure()
    mkdirSync(join(folder, "data"))
    writeFileSync(pidFile(), String(process.pid))
    await occupy(port, "")
    const { code, out, err } = await start(file)
    expect([code, out, pidNow()]).toEqual([1, "Starting zookeeper ... FAILED TO START\n", undefined])
    expect(err).toContain("EADDRINUSE")
    expect(err).toContain(String(port))
  })
})

describe("zkServer.sh status", () => {
  it("prints the last zxid and the mode of the server", async () => {
    const { file, port } = await configure()
    await occupy(port, "Zookeeper version: 3.8.0\nZxid: 0x100000003\nMode: follower\nNode count: 5\n")
    const out = `Client port found: ${port}. Client address: localhost. Client SSL: false.\nZxid: 0x100000003\nMode: follower\n`
    expect(await status(file)).toEqual({ code: 0, out, err: "" })
  })

  it("needs only the configuration file, even if other settings are wrong", async () => {
    const [port = 0] = await freePorts(1)
    const file = join(folder, "zoo.cfg")
    const set = (...lines: readonly string[]): void =>
      writeFileSync(file, [`dataDir=${folder}`, "tickTime=2s", `java.security.auth.login.config=${folder}/absent`, ...lines].join("\n"))
    // A folder cannot be read as a file.
    mkdirSync(join(folder, "myid"))
    await occupy(port, "Mode: leader\n")
    const right = { code: 0, out: `Client port found: ${port}. Client address: localhost. Client SSL: false.\nMode: leader\n`, err: "" }
    set(`clientPort=${port}`, "server.1=a:1:2", "server.2=b:1:2")
    expect(await status(file)).toEqual(right)
    set(`server.1=a:1:2;${port}`, `server.2=b:1:2;${port}`)
    expect(await status(file)).toEqual(right)
    set("server.1=192.0.2.1:1:2;1", `server.2=127.0.0.1:1:2;${port}`)
    expect(await status(file)).toEqual(right)
    set("server.1=127.0.0.1:1:2;1", `server.2=127.0.0.1:1:2;${port}`)
    expect(await status(file)).toMatchObject({ code: 1, err: expect.stringContaining("myid: is a folder, so it is unknown which server") })
    rmdirSync(join(folder, "myid"))
    writeFileSync(join(folder, "myid"), "2")
    expect(await status(file)).toEqual(right)
    set("clientPort=two")
    expect(await status(file)).toMatchObject({
      code: 1,
      err: expect.stringContaining('zoo.cfg:4: clientPort: "two" is not a whole number'),
    })
  })

  it("connects with TLS if the server has only a secure port", async () => {
    const [port = 0] = await freePorts(1)
    const file = join(folder, "zoo.cfg")
    const lines = [`dataDir=${folder}/data`, `secureClientPort=${port}`, "admin.enableServer=false"]
    writeFileSync(file, [...lines, `ssl.keyStore.location=${keys}/server.pem`, `ssl.trustStore.location=${keys}/authority.pem`].join("\n"))
    expect((await start(file)).err).toEqual(logging)
    expect(await status(file)).toEqual({
      code: 0,
      out: `Client port found: ${port}. Client address: localhost. Client SSL: true.\nZxid: 0x0\nMode: standalone\n`,
      err: "",
    })
    expect((await stop(file)).code).toBe(0)
  })

  it("fails if the server does not serve clients or does not run", async () => {
    const { file, port } = await configure()
    const found = `Client port found: ${port}. Client address: localhost. Client SSL: false.\n`
    expect(await status(file)).toEqual({ code: 1, out: `${found}Error contacting service. It is probably not running.\n`, err: "" })
    const answer = "This ZooKeeper instance is not currently serving requests\n"
    await occupy(port, answer)
    expect(await status(file)).toEqual({ code: 1, out: found, err: answer })
  })
})

describe("zkServer.sh", () => {
  it("prints its usage for an unknown subcommand", async () => {
    const { code, err } = await run(["begin"])
    expect([code, err]).toEqual([2, expect.stringMatching(/^Usage: .*zkServer\.sh \[--config <conf-dir>\] \{start\|/)])
  })
})

describe("logFolderOf", () => {
  it("returns ZOO_LOG_DIR, or else logs beside bin, or else logs in the data directory", () => {
    expect(logFolderOf("/data", { ZOO_LOG_DIR: "/logs" }, nodeFiles)).toBe("/logs")
    expect(logFolderOf("/data", {}, nodeFiles)).toBe(fileURLToPath(new URL("../../../logs", import.meta.url)))
    expect(logFolderOf("/data", {}, nodeFiles, "/project/node_modules/zoocheck/")).toBe("/data/logs")
    expect(logFolderOf("/data", {}, nodeFiles, "/absent/zoocheck/")).toBe("/data/logs")
  })
})

describe("configFileOf", () => {
  const existing =
    (...files: readonly string[]) =>
    (file: string) =>
      files.includes(file)

  it("looks up names without a folder in ZOOCFGDIR", () => {
    expect(configFileOf(undefined, {}, existing())).toBe("zoo.cfg")
    expect(configFileOf(undefined, { ZOOCFGDIR: "/c" }, existing("/c/zoo.cfg"))).toBe("/c/zoo.cfg")
    expect(configFileOf(undefined, { ZOOCFGDIR: "/c", ZOOCFG: "z" }, existing())).toBe("/c/z")
    expect(configFileOf("my.cfg", { ZOOCFGDIR: "/c" }, existing("my.cfg", "/c/my.cfg"))).toBe("/c/my.cfg")
  })

  it("uses a path as it is, and falls back to the working folder", () => {
    expect(configFileOf("./my.cfg", { ZOOCFGDIR: "/c" }, existing("/c/./my.cfg"))).toBe("./my.cfg")
    expect(configFileOf("my.cfg", { ZOOCFGDIR: "/c" }, existing("my.cfg"))).toBe("my.cfg")
  })
})

it("the command line of a start is quoted for a shell", () => {
  const names = ["a$HOME", "a`id`", 'a"b', "a\\b"]
  const printed = names.map((name) =>
    execFileSync("sh", ["-c", `printf '%s\n' ${commandLine(`/${name}`, {}).split(" >> ")[0]}`], { encoding: "utf8" }),
  )
  expect(printed.map((text) => text.trimEnd().split("\n").at(-1))).toEqual(names.map((name) => `/${name}`))
})

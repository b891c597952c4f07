/** Runs the same commands with Apache's zkCli and with `bin/zkCli.sh`. Output and exit codes are equal. */
import { spawn } from "node:child_process"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it, type TestContext } from "vitest"
import { clientAt, connect } from "../../src/client/connect.ts"
import { nodeTransport } from "../../src/client/transport.ts"
import { shellOf } from "../../src/cli/shell/shell.ts"
import { standalone } from "../../src/testing/index.ts"
import { apacheFor } from "./servers.ts"

const script = fileURLToPath(new URL("../../bin/zkCli.sh", import.meta.url))
const commands = readFileSync(fileURLToPath(new URL("../clients/zkcli/commands.txt", import.meta.url)), "utf8")

const flags = ["-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"]

type Outcome = { readonly code: number | null; readonly out: readonly string[]; readonly err: readonly string[] }

/** Removes what differs in each run, and the lines about Apache's own terminal. */
const comparable = (output: string): readonly string[] =>
  output
    .replaceAll(/0x[0-9a-f]{2,}/g, "0x…")
    .replaceAll(/^([cm]time = ).*/gm, "$1…")
    .replaceAll(/ zxid: -?\d+$/gm, "")
    .replaceAll(/127\.0\.0\.1:\d+/g, "host")
    .split("\n")
    .filter((line) => !/^$|^SLF4J|^Welcome|^JLine|^\[main\]|state:Closed|^WATCHER::$/.test(line))

const run = async (program: string, args: readonly string[], input: string): Promise<Outcome> => {
  const child = spawn(program, args, { env: { ...process.env, TZ: "UTC", LC_ALL: "C.UTF-8" } })
  let [out, err] = ["", ""]
  child.stdout.setEncoding("utf8").on("data", (piece: string) => void (out += piece))
  child.stderr.setEncoding("utf8").on("data", (piece: string) => void (err += piece))
  child.stdin.on("error", () => undefined).end(input)
  const code = await new Promise<number | null>((resolve) => void child.once("close", resolve))
  return { code, out: comparable(out), err: comparable(err) }
}

/** The arguments and the input of a run. */
type Call = { readonly args?: readonly string[]; readonly input?: string }

/** Makes the same calls with both programs, each with a new server. */
const runBoth = async (
  context: TestContext,
  ...calls: readonly Call[]
): Promise<{ readonly apache: readonly Outcome[]; readonly own: readonly Outcome[] }> => {
  const { java, classPath } = apacheFor(context)
  const runAll = async (program: string, first: readonly string[]): Promise<readonly Outcome[]> => {
    await using server = await standalone()
    const outcomes: Outcome[] = []
    for (const { args = [], input = "" } of calls)
      outcomes.push(await run(program, [...first, "-server", server.connectString, ...args], input))
    return outcomes
  }
  const [apache, own] = await Promise.all([
    // Apache's shell prints events in another thread. Without this option, a result can come before the connection.
    runAll(java, [...flags, "-cp", classPath, "org.apache.zookeeper.ZooKeeperMain", "-waitforconnection"]),
    runAll(script, []),
  ])
  return { apache, own }
}

const errors = `create -e /e x
create /e/x
create /r 1 world:anyone:r
set /r 2
setAcl /r world:anyone:rw
ls -R /
get /none

quit
`

describe("zkCli.sh", () => {
  it("prints the connection before the result of a single command, and has its exit code", async (context) => {
    const { apache, own } = await runBoth(context, { args: ["ls", "/"] }, { args: ["get", "/none"] })
    expect(own).toEqual(apache)
    expect(own).toMatchObject([
      { code: 0, out: ["Connecting to host", "WatchedEvent state:SyncConnected type:None path:null", "[zookeeper]"] },
      { code: 1, err: ["Node does not exist: /none"] },
    ])
  })

  it("has the output of every command, and the exit code of the last one", async (context) => {
    const { apache, own } = await runBoth(context, { input: commands.replace("reconfig -remove 3\n", "") }, { input: errors })
    // Both print events while other commands run.
    const sorted = (outcomes: readonly Outcome[]): readonly Outcome[] =>
      outcomes.map(({ out, ...rest }) => ({ ...rest, out: out.toSorted() }))
    expect(sorted(own)).toEqual(sorted(apache))
    expect(own.map(({ code }) => code)).toEqual([0, 1])
  })

  const lines = readFileSync(fileURLToPath(new URL("shell/lines.txt", import.meta.url)), "utf8")
    .trim()
    .split("\n")
  const config = { enforceQuota: true, extendedTypesEnabled: true }

  /** The exit code and the standard output of each line. */
  const printedBy = async (connectString: string): Promise<readonly string[]> => {
    const out: string[] = []
    const shell = shellOf(connectString, {
      out: (line) => void out.push(line),
      err: () => undefined,
      connect: (to) => clientAt(nodeTransport(undefined), to),
    })
    const flush = async (): Promise<void> => {
      if (shell.client().state !== "closed") await shell.client().sync("/")
    }
    await flush()
    const printed: string[] = []
    for (const line of lines) {
      out.length = 0
      const code = await shell.run(line)
      await flush()
      printed.push(`## ${line}\n# ${code}\n${out.join("\n")}`)
    }
    return printed
  }

  it.for(["", "/app"])("has the results of Apache's shell for each line, with the chroot %j", async (chroot, context) => {
    const { java, classPath } = apacheFor(context)
    const program = fileURLToPath(new URL("shell/ShellLines.java", import.meta.url))
    await using apacheServer = await standalone({ config })
    await using ownServer = await standalone({ config })
    for (const { connectString } of [apacheServer, ownServer]) {
      await using client = await connect(connectString)
      await client.create("/app")
    }
    const args = [...flags, "-cp", classPath, program, `${apacheServer.connectString}${chroot}`]
    const apache = await run(java, args, lines.join("\n"))
    const own = await printedBy(`${ownServer.connectString}${chroot}`)
    expect(comparable(own.join("\n"))).toEqual(apache.out)
    expect(own).toHaveLength(lines.length)
  })
})

/** The command `zoocheck server start-foreground` as a process. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { connect, createServer } from "node:net"
import { tmpdir } from "node:os"
import { join, relative } from "node:path"
import { afterEach, beforeEach, describe, expect, it } from "vitest"

import { type Client, connect as connectClient, ConnectionLoss } from "../../../src/client/index.ts"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"
import { executable, startCommand, type Zoocheck } from "./process.ts"

let folder = ""
const started: Zoocheck[] = []
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-cli-"))
})
afterEach(async () => {
  for (const { child } of started) child.kill("SIGKILL")
  await Promise.all(started.splice(0).map(({ ended }) => ended))
  rmSync(folder, { recursive: true, force: true })
})

const start = (args: readonly string[], path?: string, environment?: NodeJS.ProcessEnv): Zoocheck => {
  const command = startCommand(args, path, environment)
  started.push(command)
  return command
}

/** Writes the configuration of an ensemble with one server. Returns its path and its election port. */
const configure = async (...more: readonly string[]): Promise<{ readonly file: string; readonly electionPort: number }> => {
  const [quorumPort = 0, electionPort = 0] = await freePorts(2)
  const file = join(folder, "zoo.cfg")
  mkdirSync(join(folder, "data"))
  writeFileSync(join(folder, "data/myid"), "1\n")
  const lines = ["initLimit=10", "syncLimit=5", "standaloneEnabled=false", "electionPortBindRetry=1", `dataDir=${folder}/data`]
  writeFileSync(file, [...lines, `server.1=127.0.0.1:${quorumPort}:${electionPort}`, ...more].join("\n"))
  return { file, electionPort }
}

const server = (...args: readonly string[]): readonly string[] => ["server", "start-foreground", ...args]

describe("a server in the foreground", () => {
  for (const signal of ["SIGTERM", "SIGINT"] as const)
    it(`stops at ${signal} with exit code 0`, async () => {
      const { file } = await configure("forceSync=no")
      const trace = join(folder, "trace.ndjson")
      const command = start(server(file, "--trace", trace))
      await command.untilOutput("LEADING leader=1")
      command.child.kill(signal)
      expect(await command.ended).toBe(0)
      expect(command.err()).toBe("")
      const [banner, warning, ...lines] = command.out().trimEnd().split("\n")
      expect(banner).toMatch(/ - zoocheck \d+\.\d+\.\d+\S* on Node\.js v/)
      expect(warning).toContain(`- ${file}:7: forceSync: has no effect; writes are flushed in batches`)
      expect(lines.at(-1)).toContain("stopped")
      const actions = readFileSync(trace, "utf8")
        .trimEnd()
        .split("\n")
        .map((line) => (JSON.parse(line) as { readonly action?: string }).action)
      expect(actions.slice(0, 3)).toEqual([undefined, "LoseDisk", "Start"])
      expect(actions).toContain("Appoint")
    })

  it("continues after SIGQUIT and SIGHUP, and logs them", async () => {
    const { file } = await configure()
    const command = start(server(file))
    await command.untilOutput("LEADING leader=1")
    command.child.kill("SIGQUIT")
    await command.untilOutput("memory in MiB")
    command.child.kill("SIGHUP")
    await command.untilOutput("the server continues")
    command.child.kill("SIGTERM")
    expect(await command.ended).toBe(0)
  })

  it("continues when the reader of its log exits", async () => {
    const { file, electionPort } = await configure()
    const command = start(server(file))
    command.child.stdout?.destroy()
    const connected = (): Promise<boolean> =>
      new Promise((resolve) => {
        const socket = connect(electionPort, "127.0.0.1")
        socket
          .once("error", () => resolve(false))
          .once("connect", () => {
            socket.destroy()
            resolve(true)
          })
      })
    while (!(await connected()) && command.child.exitCode === null) await new Promise((resolve) => void setImmediate(resolve))
    command.child.kill("SIGTERM")
    expect([await command.ended, command.err()]).toEqual([0, ""])
  })

  it("frees its port when it is killed", async () => {
    const { file, electionPort } = await configure()
    const command = start(server(file))
    await command.untilOutput("LEADING leader=1")
    command.child.kill("SIGKILL")
    expect(await command.ended).toBe("SIGKILL")
    const listening = await new Promise<boolean>((resolve) => {
      const probe = createServer().once("error", () => resolve(false))
      probe.listen(electionPort, "127.0.0.1", () => probe.close(() => resolve(true)))
    })
    expect(listening).toBe(true)
  })

  it("reports all errors of its configuration, and ends with exit code 2", async () => {
    const { file } = await configure("maxClientCnxns=many", "reconfigEnabled=1")
    const command = start(server(file))
    expect(await command.ended).toBe(2)
    expect(command.out()).toBe("")
    expect(command.err()).toBe(
      `${file}:7: maxClientCnxns: "many" is not a whole number; write the number of connections, or 0 for no limit, as a whole number from -2147483648 to 2147483647\n` +
        `${file}:8: reconfigEnabled: "1" is neither true nor false; write true or false\n`,
    )
  })

  it("reports a port that is in use, and ends with exit code 14", async () => {
    const { file, electionPort } = await configure()
    const other = createServer()
    await new Promise<void>((resolve) => void other.listen(electionPort, "127.0.0.1", resolve))
    const command = start(server(file))
    expect(await command.ended).toBe(14)
    await new Promise((resolve) => void other.close(resolve))
    expect(command.err().split("\n")).toHaveLength(2)
    expect(command.err()).toContain(`${file}:6: server.1: `)
    expect(command.err()).toContain(`127.0.0.1:${electionPort}`)
  })

  it("waits for a port that is in use if electionPortBindRetry is 0", async () => {
    const { file, electionPort } = await configure()
    writeFileSync(file, readFileSync(file, "utf8").replace("electionPortBindRetry=1", "electionPortBindRetry=0"))
    const other = createServer()
    await new Promise<void>((resolve) => void other.listen(electionPort, "127.0.0.1", resolve))
    const command = start(server(file))
    await command.untilOutput("another process listens there (EADDRINUSE)")
    await new Promise((resolve) => void other.close(resolve))
    await command.untilOutput("LEADING leader=1")
    expect(command.out().match(/WARN .*: server\.1: cannot listen .*; retrying until it succeeds\n/g)).toHaveLength(1)
    command.child.kill("SIGTERM")
    expect(await command.ended).toBe(0)
  })

  it("continues without its trace when the disk is full, and leaves no partial line", async () => {
    const { file } = await configure()
    const trace = join(folder, "trace.ndjson")
    // A limit of the file size, in blocks of 512 bytes, truncates a line as a full disk does.
    const limited = ["-c", 'ulimit -S -f 1 && exec "$0" "$@"', executable, ...server(file, "--trace", trace)]
    const command = start(limited, "/bin/sh")
    await command.untilOutput("LEADING leader=1")
    command.child.kill("SIGTERM")
    expect(await command.ended).toBe(0)
    expect(command.out().split(`- ${trace}: the trace ends here: EFBIG`)).toHaveLength(2)
    const text = readFileSync(trace, "utf8")
    expect(text.endsWith("}\n")).toBe(true)
    expect(text.length).toBeLessThanOrEqual(512)
  })

  it("reports a trace that cannot be written, and ends with exit code 2", async () => {
    const { file } = await configure()
    const command = start(server(file, "--trace", join(folder, "absent", "trace.ndjson")))
    expect(await command.ended).toBe(2)
    expect(command.err()).toContain(`${join(folder, "absent", "trace.ndjson")}: the trace cannot be written: `)
  })
})

describe("the data directory of a server", () => {
  const clients: Client[] = []
  afterEach(async () => {
    await Promise.all(clients.splice(0).map((client) => client.close({ timeoutMs: 0 })))
  })
  /** Connects a client, which is closed after the test. */
  const clientOf = async (port: number): Promise<Client> => {
    const client = await connectClient(`127.0.0.1:${port}`)
    clients.push(client)
    return client
  }
  /** Like `configure`, with a port for clients. */
  const configureForClients = async (...more: readonly string[]): Promise<{ readonly file: string; readonly port: number }> => {
    const [port = 0] = await freePorts(1)
    const { file } = await configure(`clientPort=${port}`, "clientPortAddress=127.0.0.1", "admin.enableServer=false", ...more)
    return { file, port }
  }

  it("prevents a start with exit code 3 if it is unusable, but not if only an epoch file is damaged", async () => {
    const { file } = await configure()
    writeFileSync(join(folder, "data/version-2"), "")
    const command = start(server(file))
    expect(await command.ended).toBe(3)
    expect(command.err()).toMatch(
      /^\S+\/data: the files of the server cannot be opened: EEXIST: .*version-2'; move this file away, because the server needs a folder there\n$/,
    )
    rmSync(join(folder, "data/version-2"))
    mkdirSync(join(folder, "data/version-2"))
    writeFileSync(join(folder, "data/version-2/currentEpoch"), "one")
    const repaired = start(server(file))
    await repaired.untilOutput('currentEpoch: "one" is not a number: continuing with')
  })

  it("contains all acknowledged writes after a full disk has ended the server with exit code 3", async () => {
    const { file, port } = await configureForClients("preAllocSize=4")
    // A limit of the file size, in blocks of 512 bytes, truncates a write as a full disk does.
    const command = start(["-c", 'ulimit -S -f 30 && exec "$0" "$@"', executable, ...server(file)], "/bin/sh")
    const client = await clientOf(port)
    const text = "x".repeat(200)
    const acknowledged: string[] = []
    const write = async (): Promise<void> => {
      for (;;) acknowledged.push((await client.create(`/n${acknowledged.length}`, text)).path)
    }
    await expect(write()).rejects.toThrow(ConnectionLoss)
    expect(await command.ended).toBe(3)
    expect(command.err()).toMatch(/^disk operation failed: EFBIG: file too large, write '\/.*\/log\.\w+'; raise the limit .*\n$/)
    expect(acknowledged.length).toBeGreaterThan(10)
    start(server(file))
    const reader = await clientOf(port)
    for (const path of acknowledged) expect((await reader.getData(path)).data.toString()).toBe(text)
    await reader.create("/more")
  })

  it("gets snapshots, from which the server recovers without the older logs", async () => {
    const { file, port } = await configureForClients("snapCount=20", "preAllocSize=0")
    const command = start(server(file))
    const client = await clientOf(port)
    for (let n = 0; n < 40; n += 1) await client.create(`/n${n}`, `text ${n}`)
    await command.untilOutput("wrote snapshot")
    command.child.kill("SIGKILL")
    await command.ended
    for (const name of ["snapshot.0", "log.100000001"]) rmSync(join(folder, "data/version-2", name))
    start(server(file))
    const reader = await clientOf(port)
    for (const n of [0, 39]) expect((await reader.getData(`/n${n}`)).data.toString()).toBe(`text ${n}`)
  })
})

describe("bin/zoocheck", () => {
  it("reports an unknown subcommand, and ends with exit code 2", async () => {
    const command = start(["srver"])
    expect(await command.ended).toBe(2)
    expect(command.err()).toContain('Unknown subcommand "srver"')
  })

  it("can be called through chains of symbolic links, including relative ones", async () => {
    symlinkSync(executable, join(folder, "direct"))
    mkdirSync(join(folder, "bin"))
    symlinkSync(relative(join(folder, "bin"), join(folder, "direct")), join(folder, "bin/zoocheck"))
    const command = start(["--version"], join(folder, "bin/zoocheck"))
    expect(await command.ended).toBe(0)
    expect(command.out()).toMatch(/^zoocheck v\d+\.\d+\.\d+(?:-[\da-f]{8}(?:-modified)?)?\n$/)
  })

  it("reports a Node.js that is too old for the sources", async () => {
    // A checkout without node_modules, and an old Node.js on the PATH.
    mkdirSync(join(folder, "checkout/bin"), { recursive: true })
    writeFileSync(join(folder, "checkout/bin/zoocheck"), readFileSync(executable), { mode: 0o755 })
    mkdirSync(join(folder, "checkout/src/cli/zoocheck"), { recursive: true })
    writeFileSync(join(folder, "checkout/src/cli/zoocheck/main.ts"), "")
    mkdirSync(join(folder, "path"))
    writeFileSync(join(folder, "path/node"), "#!/bin/sh\necho 20\n", { mode: 0o755 })
    const environment = { ...process.env, PATH: `${join(folder, "path")}:/usr/bin:/bin` }
    const command = start(["--version"], join(folder, "checkout/bin/zoocheck"), environment)
    expect(await command.ended).toBe(2)
    expect(command.err()).toMatch(/^zoocheck needs Node\.js 23\.6 or later, but found 20; install it, or run npm ci in .*checkout\n$/)
  })
})

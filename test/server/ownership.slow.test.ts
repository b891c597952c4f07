/** The lock of the data directory, with servers as processes. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { hostname, tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it, type TestContext } from "vitest"
import { type Client, connect } from "../../src/client/index.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { startCommand, type Zoocheck } from "../cli/zk-server/process.ts"

type Folders = { readonly dataDir: string; readonly dataLogDir?: string }

/** The servers, clients and files of one test. */
type Place = {
  readonly folder: string
  /** Writes the configuration of a standalone server with its own port. */
  readonly configure: (name: string, folders: Folders) => Promise<{ readonly file: string; readonly port: number }>
  readonly start: (file: string) => Zoocheck
  /** Kills this process at the end of the test. */
  readonly keep: (command: Zoocheck) => Zoocheck
  readonly clientOf: (port: number) => Promise<Client>
}

/** Each test has its own place, because the tests run at the same time: most of them wait until a server gives up after 5 seconds. */
const placeFor = ({ onTestFinished }: TestContext): Place => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-ownership-"))
  const started: Zoocheck[] = []
  const clients: Client[] = []
  onTestFinished(async () => {
    await Promise.all(clients.map((client) => client.close({ timeoutMs: 0 })))
    for (const { child } of started) child.kill("SIGKILL")
    await Promise.all(started.map(({ ended }) => ended))
    rmSync(folder, { recursive: true, force: true })
  })
  const keep = (command: Zoocheck): Zoocheck => {
    started.push(command)
    return command
  }
  return {
    folder,
    configure: async (name, { dataDir, dataLogDir = dataDir }) => {
      const [port = 0] = await freePorts(1)
      const file = join(folder, name)
      const lines = [`dataDir=${dataDir}`, `dataLogDir=${dataLogDir}`, `clientPort=${port}`, "clientPortAddress=127.0.0.1"]
      writeFileSync(file, [...lines, "admin.enableServer=false", ""].join("\n"))
      return { file, port }
    },
    start: (file) => keep(startCommand(["server", "start-foreground", file])),
    keep,
    clientOf: async (port) => {
      const client = await connect(`127.0.0.1:${port}`)
      clients.push(client)
      return client
    },
  }
}

const serving = "clients are served at"

describe.concurrent("a second server with the same data directory", () => {
  it("waits for 5 seconds, names the owner, and ends with exit code 3, even if its path is a symbolic link", async (context) => {
    const { folder, configure, start, clientOf } = placeFor(context)
    const data = join(folder, "data")
    mkdirSync(data)
    symlinkSync(data, join(folder, "link"))
    const one = await configure("one.cfg", { dataDir: data })
    const first = start(one.file)
    await first.untilOutput(serving)
    const second = start((await configure("two.cfg", { dataDir: join(folder, "link") })).file)
    expect(await second.ended).toBe(3)
    const user = `${folder}/link/version-2: process ${first.child.pid} on host ${hostname()} uses this folder`
    expect(second.out()).toContain(`] - ${user}; waiting 5 seconds for it to end\n`)
    expect(second.out()).not.toContain(serving)
    expect(second.err()).toBe(`${user}; stop that server, or give this one a dataDir and a dataLogDir of its own\n`)
    await (await clientOf(one.port)).create("/still")
  })

  it("serves with all acknowledged writes if the first one ends while it waits", async (context) => {
    const { folder, configure, start, clientOf } = placeFor(context)
    const data = join(folder, "data")
    const [one, two] = [await configure("one.cfg", { dataDir: data }), await configure("two.cfg", { dataDir: data })]
    const first = start(one.file)
    await first.untilOutput(serving)
    await (await clientOf(one.port)).create("/kept", "text")
    const second = start(two.file)
    await second.untilOutput("waiting 5 seconds")
    first.child.kill("SIGKILL")
    await second.untilOutput(serving)
    expect((await (await clientOf(two.port)).getData("/kept")).data.toString()).toBe("text")
  })

  it("can be stopped while it waits", async (context) => {
    const { folder, configure, start } = placeFor(context)
    const data = join(folder, "data")
    await start((await configure("one.cfg", { dataDir: data })).file).untilOutput(serving)
    const second = start((await configure("two.cfg", { dataDir: data })).file)
    await second.untilOutput("waiting 5 seconds")
    second.child.kill("SIGTERM")
    expect([await second.ended, second.err()]).toEqual([0, ""])
  })

  it("is also rejected if only the dataLogDir is the same", async (context) => {
    const { folder, configure, start } = placeFor(context)
    const dataLogDir = join(folder, "logs")
    await start((await configure("one.cfg", { dataDir: join(folder, "one"), dataLogDir })).file).untilOutput(serving)
    const second = start((await configure("two.cfg", { dataDir: join(folder, "two"), dataLogDir })).file)
    expect(await second.ended).toBe(3)
    expect(second.err()).toContain(`${dataLogDir}/version-2: process `)
  })

  it("does not remove the stored process id of the first one when both run in the background", async (context) => {
    const { folder, configure, start, keep } = placeFor(context)
    const script = fileURLToPath(new URL("../../bin/zkServer.sh", import.meta.url))
    const data = join(folder, "data")
    await start((await configure("one.cfg", { dataDir: data })).file).untilOutput(serving)
    // Simulates another container on the same volume, in which this id does not belong to a server.
    writeFileSync(join(data, "zookeeper_server.pid"), String(process.pid))
    const { file } = await configure("two.cfg", { dataDir: data })
    const second = startCommand(["start", file], script, { ...process.env, ZOO_LOG_DIR: join(folder, "logs") })
    keep(second)
    expect(await second.ended).toBe(1)
    expect(second.out()).toContain("FAILED TO START")
    expect(second.err()).toContain("uses this folder; stop that server")
    expect(readFileSync(join(data, "zookeeper_server.pid"), "utf8")).toBe(String(process.pid))
  })
})

describe.concurrent("the owner of a data directory", () => {
  it("creates a removed lock file again, and removes its process id file at the end", async (context) => {
    const { folder, configure, start } = placeFor(context)
    const data = join(folder, "data")
    const first = start((await configure("one.cfg", { dataDir: data })).file)
    await first.untilOutput(serving)
    rmSync(join(data, "version-2/zoocheck.lock"))
    await first.untilOutput("zoocheck.lock was removed and has been created again")
    expect(await start((await configure("two.cfg", { dataDir: data })).file).ended).toBe(3)
    first.child.kill("SIGTERM")
    expect(await first.ended).toBe(0)
    expect(existsSync(join(data, "version-2/zoocheck.pid"))).toBe(false)
  })

  it("ends with exit code 3 when its folder is replaced", async (context) => {
    const { folder, configure, start } = placeFor(context)
    const data = join(folder, "data")
    const first = start((await configure("one.cfg", { dataDir: data })).file)
    await first.untilOutput(serving)
    // The server can create files until it ends, so a recursive removal could fail.
    renameSync(join(data, "version-2"), join(folder, "moved"))
    expect(await first.ended).toBe(3)
    expect(first.err()).toBe(`${data}/version-2: the folder was removed or replaced while it was in use\n`)
  })

  it("warns if the directory cannot be locked", async (context) => {
    const { folder, configure, start } = placeFor(context)
    // The lock is taken by SQLite, which does not support paths of this length.
    const data = join(folder, "d".repeat(200), "e".repeat(200), "f".repeat(200))
    const first = start((await configure("one.cfg", { dataDir: data })).file)
    await first.untilOutput(serving)
    expect(first.out()).toContain("cannot be locked: unable to open database file; a second server would not be noticed")
  })
})

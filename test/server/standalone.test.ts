/** Standalone servers in this process, with real files and ports. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs"
import { get } from "node:http"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { afterEach, describe, expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { connect } from "../../src/client/index.ts"
import { runAdmin } from "../../src/cli/zk-server/admin.ts"
import { treeIn } from "../../src/server/administration/backups.ts"
import { type ConfigurationRefused, loadServerConfig } from "../../src/server/config/load.ts"
import { openDatabase } from "../../src/server/disk/database.ts"
import { foldersOf } from "../../src/server/disk/folders.ts"
import { openStandalone, type StandaloneServer } from "../../src/server/standalone.ts"
import { emptySnapshot } from "../../src/protocol/zookeeper/zab/learner.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { passwordOf } from "../../src/service/registry/password.ts"
import { filesIn } from "../store/storage/recorded-directories.ts"
import { folder } from "./running.ts"

const closers: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const close of closers.splice(0)) await close()
})

type Configured = { readonly file: string; readonly dataDir: string; readonly clients: string; readonly admin: string }

/** Writes the configuration of a server with its own folder and ports. */
const configure = async (lines: readonly string[], encoding: BufferEncoding = "utf8"): Promise<Configured> => {
  const root = folder()
  const [clientPort = 0, adminPort = 0] = await freePorts(2)
  const file = join(root, "zoo.cfg")
  const dataDir = join(root, "data")
  const all = [
    `dataDir=${dataDir}`,
    `clientPort=${clientPort}`,
    ...(lines.includes("clientPortAddress=0.0.0.0") ? [] : ["clientPortAddress=127.0.0.1"]),
    `admin.serverPort=${adminPort}`,
    "admin.serverAddress=127.0.0.1",
    ...lines,
  ]
  // The byte-order mark identifies the encoding.
  writeFileSync(file, Buffer.from(`\ufeff${all.join("\n")}\n`, encoding))
  mkdirSync(dataDir)
  return { file, dataDir, clients: `127.0.0.1:${clientPort}`, admin: `http://127.0.0.1:${adminPort}` }
}

type Running = StandaloneServer & { readonly stop: () => Promise<void> }

const start = async ({ file }: Configured): Promise<Running> => {
  const config = await Effect.runPromise(loadServerConfig(file).pipe(Effect.provide(nodeLayer)))
  if (config.own !== null) return expect.fail("the server is not standalone")
  const scope = Scope.makeUnsafe()
  const stop = (): Promise<void> => Effect.runPromise(Scope.close(scope, Exit.void))
  closers.push(stop)
  return {
    ...(await Effect.runPromise(Scope.provide(openStandalone({ config, log: () => undefined }).pipe(Effect.provide(nodeLayer)), scope))),
    stop,
  }
}

describe("a standalone server", () => {
  it("serves a snapshot with parts of transactions only on request", async () => {
    const withSnapshot = async (lines: readonly string[]): Promise<Configured> => {
      const configured = await configure(lines)
      const name = "snapshot.2728.gz"
      mkdirSync(join(configured.dataDir, "version-2"))
      writeFileSync(join(configured.dataDir, "version-2", name), filesIn("fuzzy-data").get(name)!)
      return configured
    }
    await expect(start(await withSnapshot([]))).rejects.toThrow(/only some of the changes up to 0x2bb2.*snapshot.trust.empty=true/)
    const trusting = await withSnapshot(["snapshot.trust.empty=true"])
    await start(trusting)
    await using client = await connect(trusting.clients)
    expect((await client.getChildren("/")).children.length).toBeGreaterThan(1)
  })

  it.each([
    [{ host: "page.example" }, 403],
    [{ host: "page.example", "x-forwarded-for": "192.0.2.1" }, 403],
    [{ host: "localhost" }, 200],
    [{ host: "localhost", "x-forwarded-for": "192.0.2.1" }, 200],
  ])("gives no web page a backup of an open tree, because it is no client: %j gets %i", async (headers, status) => {
    const configured = await configure(["clientPortAddress=0.0.0.0"])
    await start(configured)
    const answered = new Promise((resolve) =>
      get(`${configured.admin}/commands/snapshot`, { headers: { ...headers, authorization: "digest any:body" } }, (answer) =>
        answer.resume().on("end", () => resolve(answer.statusCode)),
      ),
    )
    expect(await answered).toBe(status)
  })

  it("finds and counts a damaged log while it runs, and restarts with all its data", async () => {
    const configured = await configure(["scrub.intervalMs=5", "preAllocSize=8"])
    const { stop } = await start(configured)
    await using client = await connect(configured.clients)
    await client.create("/kept")
    const log = join(configured.dataDir, "version-2", "log.1")
    writeFileSync(log, readFileSync(log).subarray(0, 40).fill(0xff, 30), { flag: "r+" })
    await expect.poll(() => existsSync(log), { timeout: 60_000 }).toBe(false)
    const metrics = await (await fetch(`${configured.admin}/commands/monitor`)).json()
    expect(metrics).toMatchObject({ scrub_damaged_files_count: 1, scrub_pass_count: expect.any(Number) })
    await stop()
    await start(configured)
    expect((await client.getChildren("/")).children).toContain("kept")
  })

  it("hides its files and a backup from other users, but not from its group", async () => {
    const configured = await configure(["preAllocSize=8"])
    await start(configured)
    await using client = await connect(configured.clients)
    await client.create("/kept")
    const file = join(configured.dataDir, "backup")
    const backup = { url: configured.admin, command: "snapshot", file, auth: "ip", ca: undefined, cert: undefined }
    expect(await runAdmin(backup, { out: () => undefined, err: (text) => expect.fail(text) })).toBe(0)
    const modeOf = (name: string): number => statSync(join(configured.dataDir, name)).mode & 0o777
    // A file with the default mode shows the umask.
    const expected = modeOf("../zoo.cfg") & 0o770
    const names = ["version-2/snapshot.0", "version-2/log.1", "version-2/zoocheck.lock", "backup"]
    expect(names.map(modeOf)).toEqual(names.map(() => expected))
  })

  it("withholds the session key from a backup, without making its sessions public", async () => {
    const source = await configure(["preAllocSize=8"])
    await start(source)
    await using client = await connect(source.clients)
    await client.create("/kept")
    const answer = await fetch(`${source.admin}/commands/snapshot`, { headers: { Authorization: "ip" } })
    const tree = await treeIn([new Uint8Array(await answer.arrayBuffer())], nodeSystem)
    expect([tree.sessions.size, tree.sessionKey]).toEqual([1, { key: "withheld", exempt: new Set() }])
  })

  it("keeps secret session passwords over a restart, and reveals their key in no backup", async () => {
    const configured = await configure([])
    const { stop, database } = await start(configured)
    await using client = await connect(configured.clients)
    const { id, password } = client.session
    expect(Buffer.compare(password, passwordOf(id))).not.toBe(0)
    const backup = await fetch(`${configured.admin}/commands/snapshot`, { headers: { Authorization: "ip" } })
    const text = await backup.text()
    expect([text.includes("/zookeeper/quota"), text.includes(database.state().tree.sessionKey?.key ?? "")]).toEqual([true, false])
    await stop()
    await start(configured)
    await client.create("/later")
    expect(client.session).toMatchObject({ id, password })
  })

  it("masks the passwords of a configuration in UTF-16 at the AdminServer", async () => {
    const configured = await configure(["secureClientPort=0", "ssl.trustStore.password=geheim"], "utf16le")
    await start(configured)
    const shown = await (await fetch(`${configured.admin}/commands/initial_configuration`)).text()
    expect(shown).toContain("ssl.trustStore.password=***")
    expect(shown.replaceAll("\\u0000", "")).not.toContain("geheim")
  })

  it("starts without a database only once after the file initialize was created", async () => {
    const configured = await configure(["db.autocreate=false", "admin.enableServer=false"])
    const { dataDir } = configured
    const initialize = join(dataDir, "initialize")
    writeFileSync(initialize, "")
    const { stop } = await start(configured)
    expect([existsSync(initialize), readdirSync(join(dataDir, "version-2")).includes("snapshot.0")]).toEqual([false, true])
    await stop()
    rmSync(join(dataDir, "version-2"), { recursive: true })
    const { lines } = await Effect.runPromise(
      Effect.flip(loadServerConfig(configured.file).pipe(Effect.provide(nodeLayer))) as Effect.Effect<ConfigurationRefused>,
    )
    expect(lines).toEqual([expect.stringContaining("db.autocreate: is false, and there is no database")])
  })

  it("continues in the next epoch when the counter of its zxids is exhausted", async () => {
    const configured = await configure(["admin.enableServer=false"])
    await new Promise<void>((resolve, reject) => {
      const opened = openDatabase({
        system: nodeSystem,
        folders: foldersOf(configured.dataDir, configured.dataDir),
        windowSize: 1,
        failed: reject,
        done: () => void opened.then((database) => setImmediate(() => void database.close().then(resolve))),
      })
      void opened.then(({ submit }) =>
        submit({ _tag: "InstallSnapshot", zxid: { epoch: 0, counter: 0xffff_fffd }, content: emptySnapshot }),
      )
    })
    const { stop } = await start(configured)
    const client = await connect(configured.clients)
    const zxids = []
    for (const path of ["/a", "/b", "/c"]) zxids.push((await client.create(path)).stat.czxid)
    expect(zxids).toEqual([0xffff_ffffn, 0x1_0000_0001n, 0x1_0000_0002n])
    await stop()
    await start(configured)
    expect((await client.getChildren("/")).children.toSorted()).toEqual(["a", "b", "c", "zookeeper"])
    await client.close()
  })
})

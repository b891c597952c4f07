/** Test ensembles: their servers can fail and recover, and their processes and files are removed at the end. */
import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { afterAll, afterEach, describe, expect, it, vi } from "vitest"
import { ask } from "../../src/audit/live/clients/status.ts"
import { connect, ConnectionLoss, counter, ensurePath, lead, lock, queue, retry, SessionExpired } from "../../src/client/index.ts"
import { type Configuration, ensemble, expireSession, standalone } from "../../src/testing/index.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"

// A separate folder for temporary files, because test files that run at the same time also start servers.
process.env["TMPDIR"] = mkdtempSync(join(tmpdir(), "zoocheck-ensembles-"))
afterAll(() => rmSync(tmpdir(), { recursive: true, force: true }))

const folders = (): readonly string[] => readdirSync(tmpdir()).filter((name) => name.startsWith("zoocheck-testing-"))

afterEach(() => void vi.useRealTimers())

describe("standalone", () => {
  it("resolves `kill` after the clients of this process have lost their connection, also if the process is busy", async () => {
    await using server = await ensemble(1)
    await using client = await connect(server.connectString, { sessionTimeoutMs: 60_000 })
    const killed = server.kill(1)
    await new Promise(setImmediate)
    // The end of the server and that of the connection now arrive in the same turn of the event loop.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
    await killed
    expect(client.state).toBe("connecting")
    await server.start(1)
  })

  it("starts a server that keeps its data after a kill, and whose files are removed at the end", async () => {
    const before = folders()
    let connectString = ""
    {
      await using server = await standalone({ config: { maxSessionTimeout: 7000 } })
      connectString = server.connectString
      await using client = await connect(connectString, { sessionTimeoutMs: 60_000 })
      expect(client.session.timeoutMs).toBe(7000)
      await client.create("/kept", "x", { ephemeral: true })
      await server.restart("leader")
      expect((await client.getData("/kept")).data.toString()).toBe("x")
    }
    expect(folders()).toEqual(before)
    await expect(connect(connectString, { connectTimeoutMs: 100 })).rejects.toMatchObject({ _tag: "ConnectionLoss" })
  })

  it("rejects with the reason if the server cannot run", async () => {
    const before = folders()
    await expect(standalone({ config: { tickTime: "soon" } })).rejects.toThrow(/server 1 does not run: .*tickTime/)
    expect(folders()).toEqual(before)
  })

  it("rejects if the server does not start within the time limit", async () => {
    await expect(standalone({ startWithinMs: 1 })).rejects.toThrow(/timeout after 1 ms, waiting for server 1 to serve clients/)
  })

  it("finds the leader even if no server runs yet, or if the test restarts a server meanwhile", async () => {
    await using server = await standalone()
    await server.kill(1)
    expect(await Promise.all([server.leader(), server.start(1)])).toEqual([1, undefined])
    await server.kill(1)
    const interrupted = server.start(1).catch(() => "interrupted")
    const leader = server.leader()
    await server.kill(1)
    await server.start(1)
    expect([await leader, await interrupted]).toEqual([1, "interrupted"])
  })

  it("starts a server that works in a test with fake timers", async () => {
    vi.useFakeTimers()
    vi.setSystemTime(0)
    await using server = await standalone()
    await using client = await connect(server.connectString)
    expect((await client.create("/now")).stat.ctime.getFullYear()).toBeGreaterThan(2000)
    // Jest also replaces process.nextTick.
    const nextTick = vi.spyOn(process, "nextTick").mockImplementation(() => undefined)
    const during = client.exists("/now")
    nextTick.mockRestore()
    expect(await during).not.toBeNull()
    await (await lock(client, "/lock")).release()
  })

  it("uses the configured port, address and data directory", async () => {
    const [clientPort = 0] = await freePorts(1)
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-data-"))
    try {
      const config = { clientPort, clientPortAddress: "0.0.0.0", "4lw.commands.whitelist": "ruok", dataDir: folder }
      {
        await using server = await standalone({ config })
        expect(server.connectString).toBe(`127.0.0.1:${clientPort}`)
        await using client = await connect(server.connectString)
        await client.create("/kept")
      }
      await using server = await standalone({ config: { ...config, clientPort: 0 } })
      await using client = await connect(server.connectString)
      expect(await client.exists("/kept")).not.toBeNull()
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  })
})

describe("expireSession", () => {
  it("ends the session of a client at all servers, and resolves when the client knows it", async () => {
    await using servers = await ensemble(3)
    await using other = await connect(servers.connectString)
    for (const renewSession of [false, true]) {
      await using client = await connect(servers.connectString, { renewSession })
      const { id } = client.session
      const lease = await lock(client, "/lock")
      await expireSession(client)
      expect(lease.lost.aborted).toBe(true)
      await (await lock(other, "/lock")).release()
      if (renewSession) await client.sync()
      expect([client.state, client.session.id !== id]).toEqual(renewSession ? ["connected", true] : ["expired", false])
    }
  })

  it("resolves only after the nodes of the session are gone, also if the commit takes long", async () => {
    await using servers = await ensemble(3, { config: { tickTime: 2000, syncLimit: 60 } })
    const leader = await servers.leader()
    const at = servers.servers.find(({ id }) => id === leader)?.connectString ?? ""
    const followers = servers.servers.filter(({ id }) => id !== leader)
    await using other = await connect(at)
    await using client = await connect(at)
    await client.create("/own", "", { ephemeral: true })
    for (const { id } of followers) await servers.pause(id)
    const left = expireSession(client).then(() => other.exists("/own"))
    await Promise.race([left, pause(4000)])
    for (const { id } of followers) servers.resume(id)
    expect(await left).toBeNull()
  })

  it("rejects for a client without a session", async () => {
    await using server = await standalone()
    const client = await connect(server.connectString)
    // A client with `renewSession` has this id until it has its next session.
    const renewing = { onState: client.onState, session: { ...client.session, id: 0n } }
    await expect(expireSession(renewing)).rejects.toBeInstanceOf(SessionExpired)
    await client.close()
    await expect(expireSession(client)).rejects.toBeInstanceOf(SessionExpired)
  })
})

describe("the end of the test process", () => {
  const program = `
    import { standalone } from ${JSON.stringify(new URL("../../src/testing/index.ts", import.meta.url).href)}
    const server = await standalone()
    await server.pause(1)
    console.log("started")
    process.stdin.once("data", () => process.exit())
  `
  it.each(["exit", "SIGINT", "SIGKILL"] as const)("ends the servers and removes their folders: %s", async (ending) => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-interrupted-"))
    try {
      const test = spawn(process.execPath, ["--input-type=module", "-e", program, ending], {
        env: { ...process.env, TMPDIR: folder },
        stdio: ["pipe", "pipe", "inherit"],
      })
      await once(test.stdout, "data")
      const pids = readdirSync(folder).map((name) => Number(readFileSync(join(folder, name, "server-1", "pid"), "utf8")))
      expect(pids).toHaveLength(1)
      const ended = once(test, "exit")
      if (ending === "exit") test.stdin.write("exit")
      else test.kill(ending)
      await ended
      // Waits until no process and no folder is left.
      const isRunning = (pid: number): boolean => {
        try {
          return process.kill(pid, 0)
        } catch {
          return false
        }
      }
      while (pids.some(isRunning) || readdirSync(folder).length > 0) await pause(20)
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  })
})

describe("servers of a test", () => {
  // Both runtimes lack some functions of Node.js. The processes of the servers get the options in NODE_OPTIONS, too.
  const withoutFunctions = {
    "Yarn's Plug'n'Play": `
      const { open } = fs
      const refuse = () => { throw new Error("Method not implemented.") }
      fs.open = async (...args) => Object.assign(await open(...args), { sync: refuse, datasync: refuse })`,
    Bun: `
      const { spawn } = child
      child.spawn = (...args) => {
        const started = spawn(...args)
        for (const stream of [started.stdin, started.channel]) if (stream) stream.unref = undefined
        return started
      }`,
  }
  const program = `
    import { standalone } from ${JSON.stringify(new URL("../../src/testing/index.ts", import.meta.url).href)}
    const server = await standalone()
    await server.stop()
    console.log("stopped")
    process.exit()
  `
  it.each(Object.entries(withoutFunctions))("start with %s", (_, text) => {
    const hook = `
      import child from "node:child_process"
      import fs from "node:fs/promises"
      import { syncBuiltinESMExports } from "node:module"
      ${text}
      syncBuiltinESMExports()
    `
    const env = { ...process.env, NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(hook)}` }
    const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", program], { env, encoding: "utf8" })
    expect({ stdout, stderr }).toEqual({ stdout: "stopped\n", stderr: "" })
  })
})

describe("ensemble", () => {
  it("keeps locks, queues and counters correct while its leader is restarted", async () => {
    await using servers = await ensemble(3)
    const clients = await Promise.all(Array.from({ length: 3 }, () => connect(servers.connectString, { sessionTimeoutMs: 20_000 })))
    let holders = 0
    const tokens: bigint[] = []
    const taken: string[] = []
    const each = 8
    const work = clients.map(async (client, worker) => {
      const [count, tasks] = [counter(client, "/count"), queue(client, "/tasks")]
      for (let turn = 0; turn < each; turn += 1) {
        await count.add(1)
        await tasks.put(`${worker}.${turn}`)
        taken.push((await tasks.take()).toString())
        const hold = turn % 2 === 0 ? await lock(client, "/lock") : await lead(client, "/lock", { name: String(worker) })
        holders += 1
        expect(holders).toBe(1)
        tokens.push(hold.token)
        await client.sync()
        holders -= 1
        await hold.release()
      }
    })
    const first = await servers.kill("leader")
    // Otherwise, the same server could be elected again.
    await servers.leader()
    await servers.start(first)
    const killed = [first, await servers.restart("leader")]
    await Promise.all(work)
    // A restarted server follows the new leader, so two different servers were killed.
    expect(new Set(killed).size).toBe(2)
    const [client] = clients
    await client?.sync()
    expect(await (client === undefined ? 0n : counter(client, "/count").value())).toBe(BigInt(3 * each))
    expect(new Set(taken).size).toBe(3 * each)
    expect(tokens).toEqual(tokens.toSorted((a, b) => Number(a - b)))
    await Promise.all(clients.map((one) => one.close()))
  })

  it("elects another leader while the old one is paused", async () => {
    await using servers = await ensemble(3, { config: { syncLimit: 4 } })
    await using client = await connect(servers.connectString, { sessionTimeoutMs: 4000 })
    const paused = await servers.pause("leader")
    // Requests to the paused server get no answer. They may have been applied.
    const create = (): Promise<unknown> => client.create("/a").catch((error: unknown) => expect(error).toBeInstanceOf(ConnectionLoss))
    while ((await client.exists("/a")) === null) await create()
    expect(await servers.leader()).not.toBe(paused)
    servers.resume(paused)
  })
})

describe("isolate", () => {
  it("separates the leader from the other servers, but not from its clients, until `rejoin`, also with fake timers", async () => {
    vi.useFakeTimers()
    await using servers = await ensemble(3, { isolation: true, config: { syncLimit: 4 } })
    const isolated = await servers.isolate("leader")
    const addressOf = (id: number): string => servers.servers[id - 1]?.connectString ?? ""
    const leader = await servers.leader()
    expect(leader).not.toBe(isolated)
    await using other = await connect(addressOf(leader))
    await retry(other, () => ensurePath(other, "/without"))
    expect(await ask(Number(addressOf(isolated).split(":")[1]), "ruok", 60_000)).toBe("imok")
    await expect(connect(addressOf(isolated), { connectTimeoutMs: 200 })).rejects.toBeInstanceOf(ConnectionLoss)

    servers.rejoin(isolated)
    await using client = await connect(addressOf(isolated))
    await retry(client, () => client.sync())
    expect(await client.exists("/without")).not.toBeNull()
  })

  it("names the option that it needs", async () => {
    await using server = await standalone()
    await expect(server.isolate(1)).rejects.toThrow("ensemble(n, { isolation: true })")
  })

  it("refuses ensembles in which the proxies cannot separate the servers", async () => {
    await expect(standalone({ isolation: true })).rejects.toThrow("isolation needs at least 2 servers")
    for (const config of [{ reconfigEnabled: true }, { sslQuorum: "true" }, { "server.4": "127.0.0.1:2888:3888" }] as Configuration[])
      await expect(ensemble(3, { isolation: true, config })).rejects.toThrow(`isolation does not work with ${Object.keys(config)[0]}=`)
  })
})

/** The command `zoocheck ensemble`, and the files that it writes. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { reuseError, writeLayout } from "../../../src/cli/ensemble/layout.ts"
import { parseZooCfg } from "../../../src/server/config/zoo-cfg.ts"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"
import { executable, startCommand, type Zoocheck } from "../zk-server/process.ts"

let folder = ""
const started: Zoocheck[] = []
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-ensemble-test-"))
})
afterEach(async () => {
  for (const { child } of started) child.kill("SIGTERM")
  await Promise.all(started.splice(0).map(({ ended }) => ended))
  rmSync(folder, { recursive: true, force: true })
})

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(false))
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)))
  })

describe("writeLayout", () => {
  it("writes valid configurations with free ports", async () => {
    const [taken = 0] = await freePorts(1)
    const other = createServer()
    await new Promise<void>((resolve) => void other.listen(taken, "127.0.0.1", resolve))
    const layouts = await writeLayout(join(folder, "caf\u00e9"), 3, taken)
    await new Promise((resolve) => void other.close(resolve))
    expect(layouts[0]?.clientPort).toBeGreaterThan(taken)
    for (const { id, config: configFile, clientPort } of layouts) {
      const { config, problems, warnings } = parseZooCfg(configFile, readFileSync(configFile, "latin1"))
      expect([problems, warnings]).toEqual([[], []])
      expect(config?.dataDir).toBe(join(folder, "caf\u00e9", `server-${id}`, "data"))
      expect(config?.service.clientPort.plain).toEqual({ host: "127.0.0.1", port: clientPort })
      expect(config?.servers.map((server) => server.id)).toEqual([1, 2, 3])
    }
  })

  it("is allowed only in a new folder or in that of an ensemble of the same size", async () => {
    expect(reuseError(join(folder, "absent"), 3)).toBe(null)
    expect(reuseError(folder, 3)).toBe(null)
    await writeLayout(folder, 3, 20_000)
    expect(reuseError(folder, 3)).toBe(null)
    expect(reuseError(folder, 5)).toContain("holds an ensemble of 3 servers; run zoocheck ensemble 3, or choose a new folder")
    await writeLayout(join(folder, "single"), 1, 20_000)
    expect(reuseError(join(folder, "single"), 3)).toContain("holds an ensemble of 1 server; run zoocheck ensemble 1, ")
    mkdirSync(join(folder, "other"))
    writeFileSync(join(folder, "other/notes"), "")
    expect(reuseError(join(folder, "other"), 3)).toContain("contains files that do not belong to an ensemble")
    expect(reuseError(join(folder, "other/notes"), 3)).toContain("is not a folder; choose a folder")
  })
})

describe("zoocheck ensemble", () => {
  type Event = {
    readonly event: string
    readonly server?: number
    readonly folder?: string
    readonly connect?: string
    readonly servers?: readonly { readonly server: number; readonly state: string }[]
  }
  const eventsOf = (command: Zoocheck): readonly Event[] =>
    command
      .out()
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Event)

  it("elects a new leader after --kill-leader-every has killed one, and removes processes and files at the end", async () => {
    const [port = 0] = await freePorts(1)
    const command = startCommand(["ensemble", "--json", "--port", String(port), "--kill-leader-every", "0.5"])
    started.push(command)
    await command.untilOutput('"failOvers":1')
    const [begins, leads, ...more] = eventsOf(command)
    expect([begins?.event, leads?.event]).toEqual(["begins", "leads"])
    expect(more.map(({ event }) => event)).toEqual(expect.arrayContaining(["killed", "leads"]))
    const killed = more.find(({ event }) => event === "killed")
    expect(killed?.server).toBe(leads?.server)
    expect(killed?.servers?.find(({ server }) => server === killed.server)?.state).toBe("down")
    command.child.kill("SIGINT")
    expect([await command.ended, command.err()]).toEqual([0, ""])
    expect(existsSync(begins?.folder ?? "")).toBe(false)
    for (const address of begins?.connect?.split(",") ?? []) expect(await isFree(Number(address.split(":")[1]))).toBe(true)
  })

  it("restarts a server that was stopped", async () => {
    const [port = 0] = await freePorts(1)
    const command = startCommand(["ensemble", "1", "--json", "--port", String(port)])
    started.push(command)
    await command.untilOutput('"leads"')
    const owner = join(eventsOf(command)[0]?.folder ?? "", "server-1/data/version-2/zoocheck.pid")
    process.kill(Number.parseInt(readFileSync(owner, "utf8"), 10), "SIGTERM")
    await command.untilOutput('"started"')
    expect(eventsOf(command).map(({ event }) => event)).toEqual(expect.arrayContaining(["ended", "started"]))
    command.child.kill("SIGINT")
    expect([await command.ended, command.err()]).toEqual([0, ""])
  })

  it("prints the reason why a server cannot run, also on a terminal", async () => {
    const [port = 0] = await freePorts(1)
    const data = join(folder, "foreign")
    await writeLayout(data, 1, port)
    mkdirSync(join(data, "server-1/data/version-2"), { recursive: true })
    writeFileSync(join(data, "server-1/data/version-2/acceptedEpoch"), "3")
    // `script` runs the command on a terminal, on which the state of the servers is redrawn.
    const command = startCommand(["-qec", `"${executable}" ensemble 1 --port ${port} --data "${data}"`, "/dev/null"], "script")
    started.push(command)
    await command.ended
    const shown = command.out().split("\u001b[J").at(-1)
    expect(shown).toContain("there is no snapshot, though acceptedEpoch is 3")
  })

  it("ends when the reader of its output exits, even while it prints nothing, and when its terminal closes", async () => {
    const [args = [], others = []] = (await freePorts(2)).map((port) => ["ensemble", "1", "--json", "--port", String(port)])
    const read = startCommand(["-c", '"$0" "$@" | head -n 2', executable, ...args], "/bin/sh")
    const closed = startCommand(others)
    started.push(read, closed)
    await closed.untilOutput('"leads"')
    closed.child.kill("SIGHUP")
    for (const command of [read, closed]) {
      expect([await command.ended, command.err()]).toEqual([0, ""])
      expect(eventsOf(command).map(({ event }) => event)).toEqual(["begins", "leads"])
      expect(existsSync(eventsOf(command)[0]?.folder ?? "")).toBe(false)
    }
  })

  it("reports a data folder that cannot be created", async () => {
    const command = startCommand(["ensemble", "--data", "/proc/zoocheck"])
    started.push(command)
    expect(await command.ended).toBe(2)
    expect(command.err()).toMatch(/^\/proc\/zoocheck: cannot be used: .*ENOENT.*; choose another folder\n$/)
  })

  it("stops its servers even if the command is killed, locks the folder of --data, and keeps its data", async () => {
    const [port = 0] = await freePorts(1)
    const data = join(folder, "kept")
    const command = startCommand(["ensemble", "1", "--json", "--port", String(port), "--data", data])
    started.push(command)
    await command.untilOutput('"leads"')
    const second = startCommand(["ensemble", "1", "--port", String(port), "--data", data])
    started.push(second)
    expect([await second.ended, second.err()]).toEqual([
      2,
      `${data}: used by a running ensemble, process ${command.child.pid}; stop it, or choose another folder\n`,
    ])
    command.child.kill("SIGKILL")
    await command.ended
    const address = eventsOf(command)[0]?.connect?.split(":")[1]
    while (!(await isFree(Number(address)))) await new Promise((resolve) => void setImmediate(resolve))
    expect(existsSync(join(data, "server-1/data/version-2/currentEpoch"))).toBe(true)

    // A killed command no longer holds the lock.
    const next = startCommand(["ensemble", "1", "--json", "--port", String(port), "--data", data])
    started.push(next)
    await next.untilOutput('"leads"')
    next.child.kill("SIGTERM")
    await next.ended
    expect(existsSync(join(data, "ensemble.pid"))).toBe(false)
  })
})

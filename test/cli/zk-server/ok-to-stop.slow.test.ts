/** `zkServer.sh ok-to-stop` with three processes, and with servers that only answer `srvr`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it, onTestFinished } from "vitest"
import { printOkToStop } from "../../../src/cli/zk-server/ok-to-stop.ts"
import { connect } from "../../../src/client/index.ts"
import { findClientAddress } from "../../../src/server/config/client-address.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { ensemble } from "../../../src/testing/index.ts"
import { startCommand } from "./process.ts"

const script = fileURLToPath(new URL("../../../bin/zkServer.sh", import.meta.url))

const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-ok-to-stop-"))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

it("paces restarts under load, also with an emptied disk, and sees through a frozen follower", { timeout: 300_000 }, async () => {
  const root = newFolder()
  const servers = await ensemble(3, { config: { dataDir: root, "4lw.commands.whitelist": "srvr" }, startWithinMs: 120_000 })
  onTestFinished(servers.stop)
  const okToStop = async (id: number, ...flags: readonly string[]) => {
    const file = join(root, `${id}.cfg`)
    writeFileSync(file, `dataDir=${root}/server-${id}\nclientPort=${servers.servers[id - 1]?.connectString.split(":")[1]}\n`)
    const { ended, out } = startCommand(["ok-to-stop", ...flags, file], script)
    return { code: await ended, out: out() }
  }
  const yes = { code: 0, out: "yes: the other voters that are intact and up to date are a quorum\n" }
  const client = await connect(servers.connectString, { sessionTimeoutMs: 120_000, connectTimeoutMs: 120_000 })
  onTestFinished(() => client.close())
  const written: string[] = []
  const write = (): Promise<unknown> =>
    client.create("/n-", "", { sequential: true }).then(
      ({ path }) => written.push(path.slice(1)),
      () => write(),
    )
  const load = { isOn: true }
  const loading = (async () => {
    while (load.isOn) await Promise.all([write(), new Promise((resolve) => setTimeout(resolve, 5))])
  })()

  let started = Promise.resolve()
  for (const id of [1, 2, 3]) {
    expect(await okToStop(id, "--wait", "120")).toEqual(yes)
    await Promise.all([servers.kill(id), started])
    if (id === 1) rmSync(join(root, "server-1", "version-2"), { recursive: true })
    // Without a quorum of the other two, this write would never end.
    await write()
    started = servers.start(id)
  }
  await started
  load.isOn = false
  await loading
  await client.sync("/")
  expect((await client.getChildren("/")).children).toEqual(expect.arrayContaining(written))

  const leader = await servers.leader()
  const [frozen = 0, other = 0] = [1, 2, 3].filter((id) => id !== leader)
  await servers.pause(frozen)
  expect(await okToStop(other)).toEqual({ code: 1, out: expect.stringMatching(/^not yet: wait for /) })
  servers.resume(frozen)
  expect(await okToStop(other, "--wait", "120")).toEqual(yes)
})

describe("with servers that do not know the question", () => {
  const srvr = (mode: string, zxid: string, more = ""): string =>
    `Zookeeper version: 3.8.0-zoocheck-0.1.0\nZxid: ${zxid}\nMode: ${mode}\n${more}`
  const leader = srvr("leader", "0x200000009")

  /** Asks server 1. `answers` are those of the three servers to `srvr`. */
  const run = async (answers: readonly string[], { hasPorts = true, okts = "" } = {}) => {
    const folder = newFolder()
    const lines = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:288${id}:388${id}${hasPorts ? `;218${id}` : ""}`)
    writeFileSync(join(folder, "myid"), "1\n")
    writeFileSync(join(folder, "zoo.cfg"), [`dataDir=${folder}`, "clientPort=2181", "initLimit=5", "syncLimit=2", ...lines].join("\n"))
    const found = await findClientAddress(join(folder, "zoo.cfg"), {}, nodeSystem)
    if (!("address" in found)) throw new Error(found.join("\n"))
    let text = ""
    const print = (line: string): void => void (text += line)
    const code = await printOkToStop(found, 0, (word, { port }) => Promise.resolve(word === "srvr" ? (answers[port - 2181] ?? "") : okts), {
      out: print,
      err: print,
    })
    return `${code} ${text}`
  }
  const own = srvr("follower", "0x200000001")

  it.each([
    [[own, srvr("follower", "0x200000009"), leader], /^0 yes: /],
    [[own, srvr("follower", "0x100000004"), srvr("leader", "0x200000000")], /^0 yes: /],
    [[own, srvr("follower", "0x200000008"), leader], /^1 not yet: wait for server 2 at 127.0.0.1:2182, which has not reached 0x200000009/],
    [[own, srvr("follower", "0x200000009", "Disk hangs: write\n"), leader], /^1 not yet: .*server 2 .* waits for its disk/],
    [[own, "This ZooKeeper instance is not currently serving requests\n", leader], /^1 not yet: .*server 2 .* neither leads nor follows/],
    [[own, srvr("follower", "0x200000009", "Wrong digest: since\n"), leader], /^1 not yet: .*server 2 .* has a wrong digest/],
    [[own, "", leader], /^1 not yet: .*server 2 .* does not answer/],
    [[own, leader, leader], /^1 not yet: wait until exactly one/],
    [["", own, leader], /^1 not yet: no server answers at port 2181/],
    [[srvr("standalone", "0x1")], /^1 no: /],
  ])("compares their zxids: %j", async (answers, expected) => {
    expect(await run(answers)).toMatch(expected)
  })

  it("does so for a leader of that kind, too, unless the ports are unknown", async () => {
    const [answers, okts] = [[own, srvr("follower", "0x200000009"), leader], "unknown: the leader is Apache's\n"]
    expect(await run(answers, { okts })).toMatch(/^0 yes: /)
    expect(await run(answers, { okts, hasPorts: false })).toMatch(/^2 unknown: the leader is Apache's, and the server.N lines do not name/)
  })
})

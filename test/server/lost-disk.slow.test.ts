/** Three processes, of which one or two lose their files, as an operator sees them. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished, vi } from "vitest"
import { auditData } from "../../src/audit/index.ts"
import { connect } from "../../src/client/index.ts"
import { commitRecordText } from "../../src/store/storage/commit-record.ts"
import { ensemble } from "../../src/testing/index.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { filesIn } from "../store/storage/recorded-directories.ts"

const script = fileURLToPath(new URL("../../bin/zkServer.sh", import.meta.url))
const patiently = { timeout: 120_000, interval: 100 }

/** A leader and two followers, all with the node /old. */
const started = async (config = {}) => {
  const root = mkdtempSync(join(tmpdir(), "zoocheck-lost-disk-"))
  onTestFinished(() => rmSync(root, { recursive: true, force: true }))
  const servers = await ensemble(3, { config: { ...config, dataDir: root }, startWithinMs: 120_000 })
  onTestFinished(servers.stop)
  const addressOf = (id: number): string => servers.servers[id - 1]?.connectString ?? ""
  const through = async <A>(id: number, action: (client: Awaited<ReturnType<typeof connect>>) => Promise<A>): Promise<A> => {
    const client = await connect(addressOf(id), { connectTimeoutMs: 120_000 })
    await client.sync("/")
    return action(client).finally(client.close)
  }
  const nodesOn = async (id: number) =>
    (await through(id, (client) => client.getChildren("/"))).children.filter((name) => name !== "zookeeper").toSorted()
  const folderOf = (id: number): string => join(root, `server-${id}`, "version-2")
  /** Runs a subcommand of zkServer.sh. */
  const command = async (name: string, id: number) => {
    const file = join(root, `${id}.cfg`)
    writeFileSync(file, `dataDir=${root}/server-${id}\nclientPort=${addressOf(id).split(":")[1]}\n`)
    const { ended, out, err } = startCommand([name, file], script)
    return { code: await ended, text: out() + err() }
  }
  const leader = await servers.leader()
  const [victim = 0, other = 0] = [1, 2, 3].filter((id) => id !== leader)
  await through(leader, (client) => client.create("/old"))
  for (const id of [victim, other]) await nodesOn(id)
  return { servers, leader, victim, other, through, nodesOn, folderOf, command, root }
}

/** Only the leader has /new, and is down. One follower is empty, and the other one is behind. Both run. */
const withoutQuorum = async () => {
  const all = await started()
  const { servers, leader, victim, other, through, folderOf, command } = all
  await servers.kill(other)
  await through(leader, (client) => client.create("/new"))
  for (const id of [victim, leader]) await servers.kill(id)
  rmSync(folderOf(victim), { recursive: true })
  const serving = Promise.all([servers.start(victim), servers.start(other)])
  const waiting = new RegExp(`server ${victim} is under repair, and server ${leader} is missing; without it, the writes after 0x`)
  for (const id of [victim, other]) await expect.poll(async () => (await command("status", id)).text, patiently).toMatch(waiting)
  return { ...all, serving }
}

it("an empty server and one that is behind wait for the third, and lose no write", async () => {
  const { servers, leader, victim, other, nodesOn, serving, command } = await withoutQuorum()
  await Promise.all([servers.start(leader), serving])
  expect(await command("continue", victim)).toEqual({ code: 1, text: expect.stringContaining("nothing was changed") })
  await servers.kill(leader)
  expect([await nodesOn(victim), await nodesOn(other)]).toEqual([1, 2].map(() => ["new", "old"]))
})

it("they continue without it on request, and it saves its tree when it returns", async () => {
  const { servers, leader, victim, other, through, nodesOn, serving, command, folderOf } = await withoutQuorum()
  expect(await command("continue", other)).toEqual({ code: 1, text: expect.stringContaining("this server votes already") })
  expect(await command("continue", victim)).toEqual({ code: 0, text: expect.stringContaining("The server votes now") })
  await serving
  await through(victim, (client) => client.create("/later"))
  await servers.start(leader)
  expect(await nodesOn(leader)).toEqual(["later", "old"])
  const saved = readdirSync(folderOf(leader)).filter((name) => name.startsWith("discarded-snapshot."))
  expect(saved.map((name) => readFileSync(join(folderOf(leader), name)).includes("/new"))).toEqual([true])
})

it.each([[["old"]], [["later", "old"]]])(
  "a killed leader keeps its commits when it returns to a rolled-back quorum with %j",
  async (nodes) => {
    const { servers, leader, victim, other, through, nodesOn, folderOf, root } = await started()
    await servers.kill(other)
    cpSync(folderOf(victim), join(root, "volume"), { recursive: true })
    const { stat } = await through(leader, (client) => client.create("/new"))
    const recorded = (): bigint => BigInt(readFileSync(join(folderOf(leader), "last-commit"), "utf8").split(" ")[0]!)
    await expect.poll(recorded, patiently).toBeGreaterThanOrEqual(stat.czxid)
    for (const id of [leader, victim]) await servers.kill(id)
    rmSync(folderOf(victim), { recursive: true })
    cpSync(join(root, "volume"), folderOf(victim), { recursive: true })
    await Promise.all([servers.start(victim), servers.start(other)])
    if (nodes.includes("later")) await through(victim, (client) => client.create("/later"))
    await servers.start(leader)
    expect(await nodesOn(leader)).toEqual(nodes)
    const saved = readdirSync(folderOf(leader)).filter((name) => name.startsWith("discarded-snapshot."))
    expect(saved.map((name) => readFileSync(join(folderOf(leader), name)).includes("/new"))).toEqual([true])
  },
)

it("the audit notices by the last commits that all servers have lost their logs and the records of them", async () => {
  const { servers, leader, through, folderOf } = await started()
  const { stat } = await through(leader, (client) => client.create("/new"))
  const folders = [1, 2, 3].map(folderOf)
  const recorded = (folder: string): bigint => BigInt(readFileSync(join(folder, "last-commit"), "utf8").split(" ")[3]!)
  for (const folder of folders) await expect.poll(() => recorded(folder), patiently).toBeGreaterThanOrEqual(stat.czxid)
  await Promise.all([1, 2, 3].map((id) => servers.kill(id)))
  expect((await auditData(folders)).verdict).toBe("consistent")
  for (const folder of folders) for (const name of readdirSync(folder)) if (/^(?:log\.|newest-log-)/.test(name)) rmSync(join(folder, name))
  expect((await auditData(folders)).findings[0]).toMatchObject({ rule: "commit-lost", severity: "error" })
})

it("a follower whose log has lost its end does not elect a leader without it, even after a restart", async () => {
  const { servers, leader, victim, other, through, nodesOn, folderOf, command } = await started()
  await servers.kill(other)
  const inFolder = (name: string): string => join(folderOf(victim), name)
  const logs = readdirSync(folderOf(victim)).filter((name) => name.startsWith("log."))
  const earlier = logs.map((name) => [name, readFileSync(inFolder(name))] as const)
  const { stat } = await through(leader, (client) => client.create("/new"))
  const logged = (): bigint => BigInt(readFileSync(inFolder("last-commit"), "utf8").split(" ")[3]!)
  await expect.poll(logged, patiently).toBeGreaterThanOrEqual(stat.czxid)
  await Promise.all([victim, leader].map((id) => servers.kill(id)))
  for (const [name, bytes] of earlier) writeFileSync(inFolder(name), bytes)

  const waits = () => expect.poll(async () => (await command("status", victim)).text, patiently).toContain("too few intact servers")
  const starts = Promise.allSettled([servers.start(victim), servers.start(other)])
  await waits()
  await servers.kill(victim)
  const serving = servers.start(victim)
  await waits()
  await Promise.all([servers.start(leader), serving, starts])
  for (const id of [1, 2, 3]) expect(await nodesOn(id)).toEqual(["new", "old"])
})

it("a member that cannot be repaired refuses a log that has lost its end", async () => {
  const { servers, victim, folderOf } = await started({ autoRepair: false })
  await servers.kill(victim)
  const zxid = { epoch: 1, counter: 1000 }
  writeFileSync(
    join(folderOf(victim), "last-commit"),
    commitRecordText({ commit: { zxid, epoch: 1, leader: 1 }, logged: zxid, isCopy: false }),
  )
  await expect(servers.start(victim)).rejects.toThrow("although it has had the commit 0x1000003e8")
})

it("a member does not serve a snapshot with parts of transactions, although it has epoch files", async () => {
  const { servers, victim, folderOf } = await started({ autoRepair: false })
  await servers.kill(victim)
  const folder = folderOf(victim)
  for (const name of readdirSync(folder)) if (!name.endsWith("Epoch")) rmSync(join(folder, name))
  writeFileSync(join(folder, "snapshot.2728.gz"), filesIn("fuzzy-data").get("snapshot.2728.gz")!)
  await expect(servers.start(victim)).rejects.toThrow("only some of the changes up to 0x2bb2")
})

it("a stop waits for the record of the last commit", async () => {
  const { leader, through, folderOf } = await started()
  const { stat } = await through(leader, (client) => client.create("/new"))
  const pid = Number.parseInt(readFileSync(join(folderOf(leader), "zoocheck.pid"), "utf8"), 10)
  expect(pid).not.toBe(process.pid)
  process.kill(pid, "SIGTERM")
  await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow("ESRCH"), patiently)
  expect(BigInt(readFileSync(join(folderOf(leader), "last-commit"), "utf8").split(" ")[0]!)).toBeGreaterThanOrEqual(stat.czxid)
})

it("a follower with a flipped byte repairs itself, keeps the damaged log, and counts again", async () => {
  const { servers, leader, victim, nodesOn, folderOf } = await started()
  await servers.kill(victim)
  const log =
    readdirSync(folderOf(victim)).find((name) => name.startsWith("log.") && readFileSync(join(folderOf(victim), name)).includes("/old")) ??
    ""
  const bytes = readFileSync(join(folderOf(victim), log))
  bytes[bytes.indexOf("/old")] = 0x21
  writeFileSync(join(folderOf(victim), log), bytes)
  await servers.start(victim)
  expect(readFileSync(join(folderOf(victim), `damaged-1-${log}`)).equals(bytes)).toBe(true)
  await servers.kill(leader)
  expect(await nodesOn(victim)).toEqual(["old"])
})

it("two empty servers take the data of the third if it runs", async () => {
  const { servers, leader, victim, other, nodesOn, folderOf } = await started()
  for (const id of [victim, other]) await servers.kill(id)
  for (const id of [victim, other]) rmSync(folderOf(id), { recursive: true })
  await Promise.all([servers.start(victim), servers.start(other)])
  expect([await nodesOn(victim), await nodesOn(leader)]).toEqual([["old"], ["old"]])
})

it("a backup without epoch files starts on all servers, and their zxids follow those before the restore", async () => {
  const { servers, leader, victim, other, nodesOn, folderOf, root } = await started()
  for (const id of [1, 2, 3]) await servers.kill(id)
  cpSync(folderOf(leader), join(root, "backup"), { recursive: true, filter: (path) => /version-2$|\/(?:log|snapshot)\.\w+$/.test(path) })
  for (const id of [1, 2, 3]) {
    rmSync(folderOf(id), { recursive: true })
    cpSync(join(root, "backup"), folderOf(id), { recursive: true })
  }
  await Promise.all([victim, other, leader].map((id) => servers.start(id)))
  expect(await nodesOn(leader)).toEqual(["old"])
  expect(Number(readFileSync(join(folderOf(leader), "currentEpoch"), "utf8"))).toBeGreaterThan(300_000)
})

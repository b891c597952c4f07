/** Backups with the AdminServer, as an operator makes them every hour, while clients write. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterEach, expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { runAdmin } from "../../src/cli/zk-server/admin.ts"
import { connect } from "../../src/client/connect.ts"
import { treeIn } from "../../src/server/administration/backups.ts"
import { ensemble, standalone } from "../../src/testing/index.ts"
import { countsOf, findText } from "../../src/store/tree/reading.ts"
import { dataView } from "../../src/store/tree/tree.ts"

const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

const folderOf = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-backup-"))
  folders.push(folder)
  return folder
}

const config = async (count: number, rateLimiterIntervalMs = 0) => {
  const [port = 0] = await freePorts(count)
  return {
    port,
    config: {
      "admin.enableServer": true,
      "admin.serverAddress": "127.0.0.1",
      "admin.serverPort": port,
      "admin.rateLimiterIntervalInMS": rateLimiterIntervalMs,
    },
  }
}

/** Runs `zoocheck admin`. */
const admin = async (port: number, command: string, file?: string, auth: string | undefined = "digest root:pw") => {
  let text = ""
  const streams = { out: (some: string) => void (text += some), err: (some: string) => void (text += some) }
  const code = await runAdmin({ url: `http://127.0.0.1:${port}`, command, file, auth, ca: undefined, cert: undefined }, streams)
  return { code, text }
}

const encoder = new TextEncoder()

it("each backup of a server under load is consistent, and restores all servers", async () => {
  const { port, config: settings } = await config(3)
  await using servers = await ensemble(3, { config: settings })
  await using client = await connect(servers.connectString)
  for (const path of ["/one", "/other"]) await client.create(path, encoder.encode("0"))
  const lock = await client.create("/lock", null, { ephemeral: true })
  expect(lock).toBeDefined()
  const folder = folderOf()
  const leader = await servers.leader()
  const follower = servers.servers.findIndex(({ id }) => id !== leader)
  await using atFollower = await connect(servers.servers[follower]?.connectString ?? "")
  const writer = new AbortController()
  let count = 0
  const writing = (async () => {
    while (!writer.signal.aborted) {
      count += 1
      const data = encoder.encode(String(count))
      await client.multi([
        { _tag: "setData", path: "/one", data },
        { _tag: "setData", path: "/other", data },
        { _tag: "create", path: `/n-${count}`, data },
      ])
    }
  })()
  const backups: string[] = []
  for (let index = 0; index < 10; index += 1) {
    // Between two backups, the follower applies at least one transaction.
    const seen = count
    await expect.poll(() => count, { interval: 1, timeout: 60_000 }).toBeGreaterThan(seen + 1)
    await atFollower.sync("/")
    const file = join(folder, `backup-${index}`)
    expect(await admin(port + follower, "snapshot", file)).toEqual({ code: 0, text: expect.stringContaining("saved") })
    backups.push(file)
  }
  writer.abort()
  await writing
  const trees = await Promise.all(backups.map((file) => treeIn([readFileSync(file)], nodeSystem)))
  const counts = trees.map((tree) => {
    const [one, other] = ["/one", "/other"].map((path) => Number(Buffer.from(dataView(tree, findText(tree, path)) ?? []).toString()))
    expect(other).toBe(one)
    // The root counts twice. The others are zookeeper with two children, the two counters, and the lock.
    expect(countsOf(tree).znodes).toBe(2 + 3 + 3 + (one ?? 0))
    return one ?? 0
  })
  expect(counts.at(-1)).toBeGreaterThan(counts[0] ?? 0)

  const [first = ""] = backups
  // As ZooKeeper's guide says, the operator restores each server. The first one changes all, here through the leader.
  for (const index of [follower, leader - 1, 3 - follower - (leader - 1)])
    expect(await admin(port + index, "restore", first)).toEqual({ code: 0, text: expect.stringContaining("last_zxid") })
  for (const { connectString } of servers.servers) {
    await using reader = await connect(connectString)
    await reader.sync("/")
    expect(Buffer.from((await reader.getData("/one")).data ?? []).toString()).toBe(String(counts[0]))
    expect((await reader.getChildren("/")).children).toHaveLength((counts[0] ?? 0) + 4)
  }
}, 300_000)

it("a backup needs permissions for the root node, and a complete file", async () => {
  const { port, config: settings } = await config(1, 3_600_000)
  await using server = await standalone({ config: settings })
  await using client = await connect(server.connectString)
  await client.addAuth("digest", "root:pw")
  const file = join(folderOf(), "backup")
  expect(await admin(port, "snapshot", file)).toMatchObject({ code: 0 })
  await client.setACL("/", [{ perms: 31, scheme: "auth", id: "" }])
  expect(await admin(port, "snapshot", file, "digest eve:pw")).toEqual({ code: 1, text: expect.stringContaining("Not authorized") })
  expect(await admin(port, "restore", file, "")).toEqual({ code: 1, text: expect.stringContaining("Not authenticated") })
  const broken = `${file}-broken`
  writeFileSync(broken, readFileSync(file).subarray(0, 300))
  expect(await admin(port, "restore", broken)).toEqual({ code: 1, text: expect.stringContaining("not a complete snapshot") })
  // The refused attempts do not count.
  expect(await admin(port, "restore", file)).toMatchObject({ code: 0 })
  expect(await admin(port, "restore", file)).toEqual({ code: 1, text: expect.stringContaining("admin.rateLimiterIntervalInMS") })
}, 300_000)

/** `zoocheck audit observe` with running ensembles of zoocheck. */
import { readdirSync, rmSync, writeFileSync } from "node:fs"
import { createServer, type Socket } from "node:net"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { findTree } from "../../../src/audit/found-tree.ts"
import { ask, statusOf } from "../../../src/audit/live/clients/status.ts"
import { NotAudited } from "../../../src/audit/not-audited.ts"
import { followLeader } from "../../../src/audit/observer/leader-search.ts"
import { membersIn } from "../../../src/audit/observer/members.ts"
import type { ObserveReport } from "../../../src/audit/observer/observe.ts"
import { format } from "../../../src/base/zxid.ts"
import { type ObserveArguments, runObserve } from "../../../src/cli/audit/observe.ts"
import { type Client, connect } from "../../../src/client/index.ts"
import { snapshotBytes } from "../../../src/store/storage/snapshot-frame.ts"
import { ensemble, standalone, type TestEnsemble } from "../../../src/testing/index.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { znodeAt } from "../../../src/store/tree/content.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { newFolder, printed, type Printed } from "../../cli/audit/copies.ts"
import { creates } from "../../cli/audit/written.ts"
import { startCommand } from "../../cli/zk-server/process.ts"

const observe = (target: string, given: Partial<ObserveArguments> = {}): Promise<Printed> =>
  printed((out, err) => runObserve({ target, seconds: 0, json: false, ...given }, out, err))

/** Writes until the signal is aborted, and returns the number of writes. */
const writeUntil = async (client: Client, signal: AbortSignal): Promise<number> => {
  let count = 0
  for (; !signal.aborted; count += 1) {
    const path = `/w${count % 20}`
    await client.create(path, String(count))
    await client.setData(path, String(count + 1))
    await client.delete(path)
  }
  return count
}

const sessionsOf = async ({ servers }: TestEnsemble): Promise<number | undefined> =>
  (await statusOf(Number(servers[0]?.connectString.split(":")[1])))?.sessions

/** Adds a node to the data of a stopped server, without a transaction. The logs stay, so that it still has its leader's history. */
const addNode = async (dataDir: string, path: string): Promise<void> => {
  const { tree, at } = await findTree(dataDir)
  const header = { clientId: 1n, cxid: 1, zxid: at, time: 1n }
  applyBytes(tree, encodeTxn({ header, txn: creates(path), digest: null, rest: new Uint8Array() }))
  const folder = join(dataDir, "version-2")
  for (const name of readdirSync(folder).filter((file) => file.startsWith("snapshot."))) rmSync(join(folder, name))
  writeFileSync(join(folder, `snapshot.${format(at).slice(2)}`), snapshotBytes(beginSnapshot(tree).chunks, undefined))
}

describe("zoocheck audit observe", () => {
  it("compares all servers during writes, and leaves nothing behind", async () => {
    await using servers = await ensemble(3)
    const client = await connect(servers.servers[0]?.connectString ?? "")
    for (let number = 0; number < 50; number += 1) await client.create(`/a${number}/b`, "text", { parents: true })
    await client.setACL("/a1", [
      { perms: 1, scheme: "world", id: "anyone" },
      { perms: 31, scheme: "digest", id: "ann:hash" },
    ])
    await client.setACL("/a2", [{ perms: 31, scheme: "digest", id: "ann:hash" }])
    const before = await sessionsOf(servers)
    const over = new AbortController()
    const writes = writeUntil(client, over.signal)
    const { status, stdout, stderr } = await observe(servers.connectString, { seconds: 10, intervalSeconds: 1, json: true })
    over.abort()
    expect(await writes).toBeGreaterThan(0)
    expect({ status, stderr }).toEqual({ status: 2, stderr: "" })
    const report = JSON.parse(stdout) as ObserveReport
    expect(report.summary).toBe("Undecided: the readable nodes are equal, but some paths could not be compared.")
    expect(report).toMatchObject({
      verdict: "undecided",
      leaders: [{ epoch: 1, digestDiffersSince: null }],
      hidden: ["/a1", "/a2"],
      unnamed: 0,
    })
    expect(report.servers.map(({ comparisons }) => comparisons > 1)).toEqual([true, true, true])

    await client.sync()
    const command = startCommand(["audit", "observe", servers.connectString])
    // The command cannot close a session whose handshake it has not finished. It connects to the last server last.
    const lastPort = Number(servers.servers.at(-1)?.connectString.split(":")[1])
    while ((await sessionsOf(servers)) !== (before ?? 0) + 3 || !/recved=(?:[2-9]|\d\d+),.*sid=/.test(await ask(lastPort, "cons")))
      await pause(10)
    command.child.kill("SIGINT")
    expect(await command.ended).toBe(130)
    await client.sync()
    expect(await sessionsOf(servers)).toBe(before)
    await client.close()
  })

  it("names a node that only one server has", async () => {
    const dataDir = newFolder()
    // Without heartbeats, the servers do not replace the wrong tree.
    await using servers = await ensemble(3, { config: { dataDir, keepConnections: false } })
    const client = await connect(servers.connectString)
    await client.create("/a")
    await client.close()
    const leader = await servers.leader()
    const different = leader === 1 ? 2 : 1
    const folder = join(dataDir, `server-${different}`)
    // A follower need not have logged a committed transaction.
    await expect.poll(async () => znodeAt((await findTree(folder)).tree, "/a"), { timeout: 60_000 }).toBeDefined()
    await servers.kill(different)
    await addNode(folder, "/extra")
    await servers.start(different)
    const { status, stdout } = await observe(servers.connectString)
    expect(status).toBe(1)
    expect(stdout).toMatch(/^\/extra +only second +0x1\w+$/m)
    expect(stdout.match(/ differs$/gm)).toHaveLength(1)
    expect(stdout).toMatch(/^1 of 3 servers differ from the leader\.$/m)
    const some = servers.servers.slice(0, 2).map(({ connectString }) => connectString)
    expect((await observe(some.join(","))).stdout).toMatch(/^not compared: 1 more server of the ensemble, which you did not name$/m)
  })

  it("ends with 2 and one line if there is no ensemble to observe", async () => {
    const errorOf = async (target: string, given: Partial<ObserveArguments> = {}): Promise<string> => {
      const { status, stdout, stderr } = await observe(target, { connectWithinMs: 500, ...given })
      expect({ status, stdout }).toEqual({ status: 2, stdout: "" })
      expect(stderr).toMatch(/^[^\n]+\n$/)
      return stderr
    }
    const silent = createServer(() => undefined)
    await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve))
    const address = silent.address()
    expect(await errorOf(`127.0.0.1:${typeof address === "object" ? address?.port : ""}`)).toContain("Name the client ports of the servers")
    silent.close()
    await using server = await standalone()
    expect(await errorOf(server.connectString)).toContain("this is a standalone server")
    expect(await errorOf(`${server.connectString}/chroot`)).toContain("remove /chroot")
    expect(await errorOf("127.0.0.1:x")).toContain("is not a server address")
    expect(await errorOf("a:1,b:1,a:1")).toContain("names a:1 twice")
    expect(await errorOf("a:1", { intervalSeconds: -5 })).toBe("--interval -5: must be a number from 0 to 86400\n")
    expect(await errorOf("a:1", { seconds: 1e12 })).toContain("--seconds 1000000000000: must be a number from 0 to")
  })
})

describe("followLeader", () => {
  /** The error if the quorum port of the only member handles connections in this way. */
  const errorWith = async (serve: (socket: Socket) => void): Promise<string> => {
    const server = createServer(serve)
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve))
    const address = server.address()
    const members = membersIn(`server.1=127.0.0.1:${typeof address === "object" ? address?.port : ""}:1:participant\nversion=0`)
    const error: unknown = await followLeader(members, 0).catch((reason: unknown) => reason)
    server.close()
    expect(error).toBeInstanceOf(NotAudited)
    return String(error)
  }

  it("explains why no server accepts the observer", async () => {
    expect(await errorWith((socket) => void socket.once("data", () => socket.destroy()))).toContain("TLS (sslQuorum) or SASL (quorum.auth)")
    expect(await errorWith((socket) => void socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"))).toContain("belongs to another program")
    const gone = membersIn("server.1=127.0.0.1:1:2:participant")
    await expect(followLeader(gone, 0)).rejects.toThrow("The quorum port of the leader must be reachable")
  })
})

/** A server whose tree differs: its reports, and the remedy of docs/operations.md, with processes. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { ask } from "../../src/audit/live/clients/status.ts"
import { takeSample } from "../../src/cli/top/sample.ts"
import { wordSource } from "../../src/cli/top/sources.ts"
import { printStatus } from "../../src/cli/zk-server/command.ts"
import { requestHandOver } from "../../src/cli/zk-server/handover.ts"
import { connect } from "../../src/client/index.ts"
import { watchDigests } from "../../src/server/administration/wrong-digest.ts"
import { oneDirectory, snapshotName } from "../../src/store/storage/directory.ts"
import { recover } from "../../src/store/storage/recovery.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { snapshotBytes } from "../../src/store/storage/snapshot-frame.ts"
import { applyBytes } from "../../src/store/tree/apply.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { ensemble, standalone } from "../../src/testing/index.ts"

const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-wrong-digest-"))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

const portOf = (server?: { readonly connectString: string }): number => Number(server?.connectString.split(":")[1])

/** Writes a snapshot that lacks a node. With the digest of this tree, no file shows the loss. */
const loseNode = (folder: string, digestOf: "this tree" | "the right tree", path = "/a"): void => {
  const replica = treeReplica()
  const found = recover(oneDirectory({ names: readdirSync(folder), read: (name) => readFileSync(join(folder, name)) }), replica)
  if (found._tag === "Refused") throw new Error(found.what)
  const right = replica.save(found.state).digest
  const header = { clientId: 0n, cxid: 0, zxid: found.last, time: 0n }
  applyBytes(found.state.tree, encodeTxn({ header, txn: { _tag: "delete", path }, digest: null, rest: new Uint8Array() }))
  const { body, digest } = replica.save(found.state)
  writeFileSync(join(folder, snapshotName(found.last)), snapshotBytes(body, digestOf === "this tree" ? digest : right))
}

const createNode = async (connectString: string, path = "/a"): Promise<void> => {
  await using client = await connect(connectString, { sessionTimeoutMs: 120_000, connectTimeoutMs: 120_000 })
  await client.create(path, "")
}

const eventually = <A>(value: () => Promise<A>) => expect.poll(value, { timeout: 120_000 })

it("replaces a tree that a quorum contradicts, also that of the leader, and otherwise only reports it", async () => {
  const root = newFolder()
  await using servers = await ensemble(3, { config: { dataDir: root }, startWithinMs: 120_000 })
  const word = (id: number, text: string): Promise<string> => ask(portOf(servers.servers[id - 1]), text)
  const folderOf = (id: number): string => join(root, `server-${id}`, "version-2")
  const fileOf = (id: number): string => {
    const file = join(root, `${id}.cfg`)
    writeFileSync(file, `dataDir=${root}/server-${id}\nclientPort=${portOf(servers.servers[id - 1])}\n`)
    return file
  }
  let printed = ""
  const context = { out: (text: string): void => void (printed += text), err: () => undefined, environment: {} }
  const lead = (to: number) =>
    eventually(async () => {
      const from = await servers.leader()
      if (from !== to) await requestHandOver(fileOf(from), to, () => word(from, "srvr"), context)
      return from
    }).toBe(to)
  const reports = () => Promise.all([1, 2, 3].map(async (id) => (await word(id, "srvr")).includes("Wrong digest: ")))

  const savedTrees = (): readonly number[] => [1, 2, 3].filter((id) => readdirSync(folderOf(id)).join().includes("discarded-snapshot"))
  const nodesAt = async (id: number): Promise<string> => {
    await using client = await connect(servers.servers[id - 1]?.connectString ?? "", { connectTimeoutMs: 120_000 })
    return (await client.getChildren("/")).children.toSorted().join()
  }

  await lead(3)
  for (const path of ["/a", "/b"]) await createNode(servers.connectString, path)
  await eventually(() => word(3, "okts")).toMatch(/^yes/)
  await servers.kill(1)
  loseNode(folderOf(1), "this tree")
  await servers.start(1)
  await eventually(() => nodesAt(1).catch(() => "")).toBe("a,b,zookeeper")
  await eventually(() => word(3, "okts")).toMatch(/^yes/)
  expect([await reports(), savedTrees()]).toEqual([[false, false, false], [1]])

  // A tree from a snapshot is a witness after a restart only once its record says that a quorum has confirmed it.
  await eventually(async () => {
    const record = readFileSync(join(folderOf(1), "last-commit"), "utf8")
    return !record.includes("copy") && (await word(1, "srvr")).includes(`Zxid: ${record.split(" ")[0]}\n`)
  }).toBe(true)

  // The former leader has the newest history and the highest ID, so it leads again.
  await lead(3)
  for (const id of [1, 2, 3]) await servers.kill(id)
  loseNode(folderOf(3), "this tree", "/a")
  await Promise.all([3, 2, 1].map((id) => servers.start(id)))
  await eventually(() => nodesAt(3).catch(() => "")).toBe("a,b,zookeeper")
  expect([await nodesAt(2), savedTrees()]).toEqual(["a,b,zookeeper", [1, 3]])

  // Three different trees have no quorum.
  await lead(3)
  await eventually(() => word(3, "okts")).toMatch(/^yes/)
  for (const id of [1, 2]) await servers.kill(id)
  loseNode(folderOf(1), "this tree", "/a")
  loseNode(folderOf(2), "this tree", "/b")
  await Promise.all([1, 2].map((id) => servers.start(id)))
  await lead(3)
  await eventually(() => word(3, "okts")).toMatch(/^not yet: wait for server \d, which has a wrong digest/)
  await eventually(reports).toEqual([true, true, false])
  expect(await word(3, "mntr")).toContain("zk_failure_tolerance\t0\n")
  printed = ""
  expect(await printStatus(fileOf(1), context)).toBe(0)
  expect(printed).toMatch(/\nWrong digest: since 0x[^:]*replace the data[^:]*\nZxid: .*\nMode: follower\n$/)
  expect(printed.match(/leader|follower|observer|standalone/g)).toEqual(["follower"])
  const { servers: lines } = await takeSample(new Map([["1", wordSource((text) => word(1, text))]]), "share")
  expect(lines[0]?.note).toMatch(/^WRONG DIGEST: .*replace the data/)
  // The next log of server 2 begins with a wrong digest. That must not look like a lost log.
  await servers.restart(2)
  await eventually(() => nodesAt(3).then(reports)).toEqual([true, true, false])
  await servers.restart(2)
  expect(readdirSync(folderOf(2)).join()).not.toContain("damaged")
  expect(savedTrees()).toEqual([1, 3])
})

it("reports a standalone server whose snapshot has another digest, also after its own writes", async () => {
  const dataDir = newFolder()
  await using server = await standalone({ config: { dataDir } })
  await createNode(server.connectString)
  await server.kill(1)
  loseNode(join(dataDir, "version-2"), "the right tree")
  await server.start(1)
  await createNode(server.connectString)
  expect(await ask(portOf(server), "srvr")).toMatch(/^Wrong digest: .*restore a backup/m)
})

it("waits for digests that may be Apache's to stay wrong, and logs the end of a difference at most once in a minute", () => {
  const levels: string[] = []
  let nowMs = 0
  const stats = { wrongDigestSince: undefined, clocks: { wallMs: () => 0, elapsedMs: () => nowMs } }
  const wrong = { since: { epoch: 1, counter: 1 }, firstMs: 0, lastMs: 9999, offset: 1 }
  const update = watchDigests(wrong, stats, (level) => void levels.push(level), true)
  expect(levels).toEqual([])
  update({ ...wrong, lastMs: 10_000 }, false)
  expect(levels).toEqual(["ERROR"])
  for (let count = 0; count < 100; count += 1) for (const state of [wrong, undefined]) update(state, true)
  expect(levels).toEqual(["ERROR", "INFO", "ERROR"])
  nowMs = 60_000
  update(undefined, true)
  expect(levels.slice(3)).toEqual(["INFO"])
})

/** `zoocheck audit rescue --until`, and the way from its snapshot into running servers. */
import { readdirSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"
import { collect } from "../../../src/audit/collect.ts"
import type { Source } from "../../../src/audit/data-folders.ts"
import { findServer } from "../../../src/audit/find-servers.ts"
import { findTree } from "../../../src/audit/found-tree.ts"
import { readHistory } from "../../../src/audit/history.ts"
import { copyHistory } from "../../../src/audit/rescue-history.ts"
import type { RescueReport } from "../../../src/audit/rescue.ts"
import type { Transaction } from "../../../src/audit/transactions.ts"
import { format, parse, zero } from "../../../src/base/zxid.ts"
import { runDiff } from "../../../src/cli/audit/diff.ts"
import { runRescue } from "../../../src/cli/audit/rescue.ts"
import { runAdmin } from "../../../src/cli/zk-server/admin.ts"
import { connect } from "../../../src/client/index.ts"
import { contentOf } from "../../../src/store/tree/content.ts"
import { standalone } from "../../../src/testing/index.ts"
import { copyOf, damage, golden, newFolder, printed } from "./copies.ts"
import { creates, deletes, directoryWith } from "./written.ts"

const rescue = async (path: string, until: string) => {
  const to = newFolder()
  const { status, stdout, stderr } = await printed((out, err) =>
    runRescue({ paths: [path], to, until, logPaths: [], json: true, html: false }, out, err),
  )
  return { status, stderr, to, report: (stdout === "" ? {} : JSON.parse(stdout)) as Partial<RescueReport> }
}

const pathsIn = async (target: string): Promise<readonly string[]> =>
  contentOf((await findTree(target)).tree).nodes.flatMap(({ path }) => (/^\/[a-c]$/.test(path) ? path : []))

/** The transaction 0xN has the time N ms. Snapshots follow 0x2 and 0x4. */
const history = (): string =>
  directoryWith(
    [creates("/a"), creates("/b"), creates("/c"), deletes("/a"), deletes("/b")].map((txn) => [1n, txn] as const),
    [2, 4],
  )

it.each([
  ["0x1", "0x1", 4, ["/a"]],
  ["0x2", "0x2", 3, ["/a", "/b"]],
  ["0x3", "0x3", 2, ["/a", "/b", "/c"]],
  ["1970-01-01T00:00:00.003Z", "0x3", 2, ["/a", "/b", "/c"]],
  ["1970-01-01T01:00:00.004+01:00", "0x4", 1, ["/b", "/c"]],
  ["2026-01-01 12:00:00,123", "0x5", 0, ["/c"]],
  ["0x5", "0x5", 0, ["/c"]],
  ["2026-01-01 12:00", "0x5", 0, ["/c"]],
])("--until %s ends with %s, in the directory and in one snapshot", async (until, last, leftOut, paths) => {
  const { status, to, report } = await rescue(history(), until)
  expect([status, report]).toMatchObject([0, { last, missing: [], until: { leftOut } }])
  for (const target of [to, report.until?.snapshot ?? ""]) expect((await pathsIn(target)).toSorted()).toEqual(paths)
  expect(readdirSync(join(to, "version-2")).filter((name) => name.startsWith("snapshot"))).toEqual([`snapshot.${last.slice(2)}`])
})

it("ends although the log has grown before each reading", async () => {
  const folderWith = (length: number): string => directoryWith(Array.from({ length }, (_, at) => [1n, creates(`/n${at}`)] as const))
  const { servers } = await collect([findServer(folderWith(1)).source])
  let length = 1
  const read: Source["read"] = (reading) => findServer(folderWith(Math.min(10, (length += 1)))).source.read(reading)
  const copy = { last: zero, add: () => undefined }
  await copyHistory(
    servers.map(({ facts, source }) => ({ facts, source: { ...source, read } })),
    copy,
    () => Promise.resolve(),
  )
  expect(format(copy.last)).toBe("0x2")
})

it.each([
  ["restore", "", /this is a folder; name a snapshot, such as .*version-2.snapshot\.[1-9]/],
  ["restore", "version-2/snapshot.0", /all nodes would be deleted/],
  ["snapshot", "", /this is a folder; name a file/],
])("admin %s refuses the path '%s' in a data directory", async (command, path, message) => {
  const [port] = await freePorts(1)
  const request = { url: `http://127.0.0.1:${port}`, command, file: join(copyOf("standalone-data"), path), auth: undefined }
  const refused = await printed((_, err) => runAdmin({ ...request, ca: undefined, cert: undefined }, { out: err, err }))
  expect(refused).toMatchObject({ status: 2, stderr: expect.stringMatching(message) })
})

it.each([
  ["0x1", "no usable snapshot is as old as 0x1"],
  ["1970-01-01T00:00:00.001Z", "no transaction after a snapshot is as old as"],
  ["3", "expected a zxid"],
  ["2026-02-30T10:00Z", "expected a zxid"],
  ["yesterday", "expected a zxid"],
])("--until %s writes nothing if it is invalid, or before the purged files", async (until, message) => {
  const folder = copyOf("standalone-data")
  for (const name of ["snapshot.0", "log.1"]) rmSync(join(folder, "version-2", name))
  const { status, stderr, to } = await rescue(folder, until)
  expect([status, stderr, readdirSync(to)]).toEqual([2, expect.stringContaining(message), []])
})

it.each(["0x10000007", "0x1000000007"])("--until %s is refused, because it is a typing error for 0x100000007", async (until) => {
  const folder = join(golden, "ensemble-data", "stage-A", "node1")
  const { status, stderr, to } = await rescue(folder, until)
  expect([status, stderr, readdirSync(to)]).toEqual([2, expect.stringContaining(`the history has no transaction ${until}`), []])
  for (const right of ["0x100000000", "0x100000007"]) expect((await rescue(folder, right)).status).toBe(0)
})

it("reports damage before the end, and ignores damage after it", async () => {
  const folder = copyOf("standalone-data")
  damage(join(folder, "version-2", "log.68"), 1000)
  expect(await rescue(folder, "0x74")).toMatchObject({ status: 0, report: { last: "0x74", missing: [] } })
  expect(await rescue(folder, "0x75")).toMatchObject({ status: 1, report: { last: "0x74", summary: expect.stringContaining("are lost") } })
})

it("begins with an earlier snapshot if one of Apache's contains later changes than its name says", async () => {
  const folder = join(golden, "fuzzy-data")
  const names = readdirSync(join(folder, "version-2")).filter((name) => /^snapshot\.(?!0$)/.test(name))
  const at = `0x${names.at(-1)?.split(".")[1]}`
  const { status, to } = await rescue(folder, at)
  const compared = await printed((out, err) => runDiff({ first: to, second: folder, at, json: false, html: false }, out, err))
  expect([status, compared.status]).toEqual([0, 0])
})

it("brings a deleted subtree back into a running server, as the manual describes it", { timeout: 120_000 }, async () => {
  const [[port = 0], dataDir] = [await freePorts(1), newFolder()]
  const config = { dataDir, "admin.enableServer": true, "admin.serverAddress": "127.0.0.1", "admin.serverPort": port }
  await using server = await standalone({ config })
  await using client = await connect(server.connectString, { sessionTimeoutMs: 120_000 })
  for (const path of ["/app", "/app/a", "/app/a/b"]) await client.create(path, path)
  for (const path of ["/app/a/b", "/app/a", "/app"]) await client.delete(path)
  await client.create("/later")
  const deletions: Transaction[] = []
  await readHistory(dataDir, { filter: { path: "/app", types: new Set(["delete"]) }, visit: (one) => deletions.push(one) })
  const first = parse(deletions[0]?.zxid ?? "") ?? zero
  const { status, report } = await rescue(dataDir, format({ ...first, counter: first.counter - 1 }))
  const request = { url: `http://127.0.0.1:${port}`, command: "restore", file: report.until?.snapshot, auth: "digest root:secret" }
  const restored = await runAdmin({ ...request, ca: undefined, cert: undefined }, { out: () => undefined, err: () => undefined })
  expect([status, report.until?.leftOut, restored]).toEqual([0, 4, 0])
  expect(Buffer.from((await client.getData("/app/a/b")).data ?? []).toString()).toBe("/app/a/b")
  expect((await client.getChildren("/")).children.toSorted()).toEqual(["app", "zookeeper"])
})

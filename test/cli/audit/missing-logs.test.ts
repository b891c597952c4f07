/** The audits of files, if a data directory has no logs and `--log` may be forgotten. */
import { readdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { auditData, auditDiff, readHistory, rescue } from "../../../src/audit/index.ts"
import { newFolder } from "./copies.ts"
import { creates, directoryWith } from "./written.ts"

const whole = (): string => directoryWith([[1n, creates("/a")]], [1])

const withFiles = (directory: string, files: Readonly<Record<string, string>>): string => {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, "version-2", name), text)
  return directory
}

/** A data directory with one snapshot, these other files, and no log. */
const only = (snapshot: string, files: Readonly<Record<string, string>> = {}): string => {
  const directory = whole()
  for (const name of readdirSync(join(directory, "version-2"))) if (name !== snapshot) rmSync(join(directory, "version-2", name))
  return withFiles(directory, files)
}

const epochs = { acceptedEpoch: "1", currentEpoch: "1" }

const missingIn = async (paths: readonly string[], logPaths: readonly string[] = []): Promise<readonly (number | null)[]> =>
  (await auditData(paths, { logPaths })).findings.flatMap(({ rule, server }) => (rule === "log-missing" ? [server] : []))

it.each([
  ["a young standalone server", "snapshot.0", {}],
  ["a young member", "snapshot.0", epochs],
  ["a member with a later snapshot", "snapshot.1", epochs],
  ["a server that has recorded a log", "snapshot.1", { ...epochs, "epochs-1-1": "", "newest-log-2": "" }],
])("%s is undecided without its logs", async (_, snapshot, files) => {
  const [one, other] = [only(snapshot, files), only(snapshot, files)]
  for (const paths of [[one], [one, other]]) {
    const { verdict, findings } = await auditData(paths)
    expect([verdict, findings[0]?.action]).toEqual(["undecided", expect.stringContaining("--log")])
  }
  await expect(auditDiff(one, other)).rejects.toThrow("--log")
  await expect(auditDiff(one, other, { at: { epoch: 1, counter: 0 } })).rejects.toThrow("--log")
  expect((await readHistory(one, { visit: () => undefined })).missing).not.toEqual([])
  expect((await rescue([one], newFolder())).missing).not.toEqual([])
})

it.each([
  ["a backup", {}],
  ["a server of zoocheck that has recorded no log", { ...epochs, "epochs-1-1": "" }],
])("%s needs no logs", async (_, files) => {
  const directory = only("snapshot.1", files)
  expect((await auditData([directory])).verdict).toBe("consistent")
  expect((await auditDiff(directory, only("snapshot.1", files))).verdict).toBe("holds")
  expect(await rescue([directory], newFolder())).toMatchObject({ missing: [], audit: { verdict: "consistent" } })
})

it("accepts a received snapshot, and a new member, beside a server whose logs are in its data directory", async () => {
  const [received, other] = [only("snapshot.1", epochs), withFiles(whole(), epochs)]
  expect((await auditData([received, other])).verdict).toBe("consistent")
  expect((await auditDiff(received, other)).verdict).toBe("holds")
  expect(await missingIn([only("snapshot.0", { acceptedEpoch: "0", currentEpoch: "0" }), other])).toEqual([])
  expect(await missingIn([only("snapshot.0", epochs), other])).toEqual([1])
})

it("is undecided if only the first server has its --log", async () => {
  const logs = whole()
  for (const name of ["snapshot.0", "snapshot.1"]) rmSync(join(logs, "version-2", name))
  const paths = [only("snapshot.1", epochs), only("snapshot.1", epochs)] as const
  expect(await missingIn(paths, [logs])).toEqual([2])
  await expect(auditDiff(...paths, { logPaths: [logs] })).rejects.toThrow(`${paths[1]}: `)
})

it("believes --log and zoo.cfg, unless the files show that there were logs", async () => {
  const [directory, config] = [only("snapshot.1", epochs), join(newFolder(), "zoo.cfg")]
  writeFileSync(config, `dataDir=${directory}\n`)
  expect((await auditData([directory], { logPaths: [directory] })).verdict).toBe("consistent")
  const other = only("snapshot.1", epochs)
  expect((await auditDiff(other, config, { logPaths: [other] })).verdict).toBe("holds")
  withFiles(directory, { "newest-log-2": "" })
  await expect(auditDiff(other, config, { logPaths: [other] })).rejects.toThrow("--log")
})

it("needs no logs for the tree at the zxid of a snapshot", async () => {
  const directory = only("snapshot.1", epochs)
  expect((await auditDiff(directory, only("snapshot.1", epochs), { at: { epoch: 0, counter: 1 } })).verdict).toBe("holds")
})

it("compares no tree with itself, and ignores no --at", async () => {
  const [directory, other] = [whole(), whole()]
  const snapshotIn = (one: string): string => join(one, "version-2", "snapshot.1")
  await expect(auditDiff(directory, join(directory, "version-2"))).rejects.toThrow("name the same data")
  await expect(auditDiff(snapshotIn(directory), snapshotIn(directory))).rejects.toThrow("name the same data")
  await expect(auditDiff("127.0.0.1:1", "localhost:1")).rejects.toThrow("are both 127.0.0.1:1")
  await expect(auditDiff(snapshotIn(directory), snapshotIn(other), { at: { epoch: 0, counter: 1 } })).rejects.toThrow("--at needs")
})

/** Files that are no backups get a message, and not an internal error. A backup that is not read to its end frees its memory. */
import { gzipSync } from "node:zlib"
import { expect, it } from "vitest"
import { nodeSystem } from "../../src/server/system/system.ts"
import { backupsOf, BackupRefused, treeIn } from "../../src/server/administration/backups.ts"
import { digestOf } from "../../src/store/tree/apply.ts"
import { newFolder, openIn, txn } from "./disk/folder.ts"

it.each([
  ["a truncated gzip file", gzipSync(Buffer.alloc(1000, 1)).subarray(0, 15)],
  ["the first bytes of a gzip file", Buffer.from([0x1f, 0x8b])],
  ["another gzip file", gzipSync("x")],
  ["an empty file", Buffer.alloc(0)],
  ["another file", Buffer.from("garbage")],
])("%s is refused", async (_, file) => {
  await expect(treeIn([file], nodeSystem)).rejects.toThrow(BackupRefused)
  await expect(treeIn([file], nodeSystem)).rejects.toThrow(/^the data is not a complete (?:gzip file|snapshot): /)
})

it.each([0, 1, 2])("a backup that ends after %i parts no longer keeps old states of nodes", async (count) => {
  const database = await openIn(newFolder())
  database.deliver(txn(1), true)
  const { file } = backupsOf(database, {} as never, 0, nodeSystem).read()
  expect(database.state().tree.frozen.size).toBe(1)
  for (let part = 0; part < count; part += 1) expect(file.next().done).toBe(false)
  file.return()
  expect([database.state().tree.frozen.size, file.next().done]).toEqual([0, true])
})

it("a backup has the tree of its zxid, although transactions are applied before its first part is read", async () => {
  const database = await openIn(newFolder())
  database.deliver(txn(1), true)
  const digest = database.digest()
  const { zxid, file } = backupsOf(database, {} as never, 0, nodeSystem).read()
  database.deliver(txn(2), true)
  const parts = Array.from(file, (part) => Uint8Array.from(part))
  expect([zxid, digestOf(await treeIn(parts, nodeSystem))]).toEqual([txn(1).zxid, digest])
})

/** The first zxid of an epoch can follow any other, so only a snapshot shows that the logs of a whole epoch are missing. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { readHistory } from "../../../src/audit/history.ts"
import { auditData, auditDiff, rescue } from "../../../src/audit/index.ts"
import { create, encoded, logOf, snapshotOf } from "../../audit/written-files.ts"
import { newFolder } from "./copies.ts"

/** The transactions have the times 1, 2 and 3 ms. */
const [first, second, third] = [1, 2, 3].map((epoch) => {
  const txn = encoded(1, create(`/${epoch}`), 1n, epoch)
  new DataView(txn.buffer, txn.byteOffset).setBigInt64(20, BigInt(epoch))
  return txn
}) as [Uint8Array, Uint8Array, Uint8Array]

const directory = (isWhole: boolean): string => {
  const folder = join(newFolder(), "version-2")
  mkdirSync(folder)
  const files = {
    "snapshot.0": snapshotOf([]),
    "snapshot.200000001": snapshotOf([first, second]),
    "log.100000001": logOf([first]),
    ...(isWhole && { "log.200000001": logOf([second]) }),
    "log.300000001": logOf([third]),
  }
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes)
  return folder
}

it("the history names the gap", async () => {
  const gapsOf = async (isWhole: boolean) => (await readHistory(directory(isWhole), { visit: () => undefined })).missing
  expect([await gapsOf(true), await gapsOf(false)]).toEqual([[], [expect.stringContaining("between 0x100000001 and 0x300000001")]])
})

it("a rescue up to a time in the gap reports missing transactions", async () => {
  const until = async (isWhole: boolean) => rescue([directory(isWhole)], newFolder(), [], undefined, new Date(2))
  expect(await until(true)).toMatchObject({ last: "0x200000001", missing: [] })
  expect((await until(false)).missing).not.toEqual([])
})

it("two servers cannot have the same logs", async () => {
  const [one, other, logs] = [directory(true), directory(true), directory(true)]
  for (const folder of [one, other, logs])
    for (const name of readdirSync(folder)) if (name.startsWith("log.") !== (folder === logs)) rmSync(join(folder, name))
  const logPaths = [logs, logs]
  await expect(auditData([one, other], { logPaths })).rejects.toThrow("the same log directory")
  await expect(auditDiff(one, other, { logPaths })).rejects.toThrow("the same log directory")
})

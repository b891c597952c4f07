/** The permissions for backups, and the time that must pass between two backups, and between two restorations. */
import { expect, it } from "vitest"
import { zero } from "../../../src/base/zxid.ts"
import { backupCommandsOf } from "../../../src/server/administration/backup-commands.ts"
import { BackupRefused } from "../../../src/server/administration/backups.ts"
import { callersOf } from "../../../src/server/administration/callers.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { standIn } from "./stand-in.ts"

const status = standIn({})

/** Returns a function that runs a command at a time, and returns the status of the answer. An empty body is no valid snapshot. */
const commandsWith = (intervalMs: number, perms = 31, isReadOnly = false) => {
  const tree = emptyTree()
  const header = { clientId: 0n, cxid: 0, zxid: { epoch: 1, counter: 1 }, time: 0n }
  const txn = { _tag: "setACL", path: "/", acl: [{ perms, scheme: "world", id: "anyone" }], version: 1 } as const
  applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }))
  let nowMs = 0
  const { run } = backupCommandsOf({
    backups: {
      read: () => expect.fail("no file is asked for"),
      write: () => (isReadOnly ? expect.fail("the tree can have transactions that are not committed") : zero),
      restore: (file) => (file[0]!.length > 0 ? Promise.resolve(zero) : Promise.reject(new BackupRefused("empty"))),
    },
    settings: { snapshot: true, restore: true, intervalMs },
    callers: callersOf({ ...status, replica: () => ({ ...status.replica(), tree }) }),
    isServing: () => true,
    isReadOnly: () => isReadOnly,
    elapsedMs: () => nowMs,
    note: () => undefined,
  })
  return async (atMs: number, name: string, body = Uint8Array.of(1)) => {
    nowMs = atMs
    const request = { method: "POST", authorization: "ip", address: "127.0.0.1", certificate: undefined, body: [body] } as const
    return (await run(name, new URLSearchParams("streaming=false"), request))?.status
  }
}

it("`snapshot` reads the interval as microseconds, like ZooKeeper", async () => {
  const at = commandsWith(300_000)
  expect([await at(0, "snapshot"), await at(299, "snapshot"), await at(300, "snapshot")]).toEqual([200, 429, 200])
})

it("`restore` reads it as milliseconds, and counts no refused attempt", async () => {
  const at = commandsWith(300_000)
  expect(await at(0, "restore", new Uint8Array(0))).toBe(500)
  expect([await at(1, "restore"), await at(300_000, "restore"), await at(300_001, "restore")]).toEqual([200, 429, 200])
})

it.each(["snapshot", "restore"])("`%s` needs each of the five permissions for the root", async (name) => {
  const statuses = await Promise.all([1, 2, 4, 8, 16].map((lacking) => commandsWith(0, 31 - lacking)(0, name)))
  expect([...statuses, await commandsWith(0)(0, name)]).toEqual([403, 403, 403, 403, 403, 200])
})

it("a read-only server writes no snapshot into its own folder", async () => {
  expect(await commandsWith(0, 31, true)(0, "snapshot")).toBe(503)
})

/** A learner compares its history with the fingerprint of its leader. */
import { expect, it } from "vitest"
import type { Txn } from "../../src/protocol/zookeeper/zab/packet.ts"
import { fingerprintInMemory, historyProblem } from "../../src/server/extensions/identity/fingerprints.ts"
import { errorCode } from "../../src/request/error-code.ts"
import { digestOf } from "../../src/store/tree/apply.ts"
import { digestVersion } from "../../src/store/tree/txn.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { createOf, newFolder, openIn } from "./disk/folder.ts"

const at = (counter: number) => ({ epoch: 1, counter })
const [first, second, third] = [createOf(at(1), "/a"), createOf(at(2), "/b"), createOf(at(3), "/c")] as const

/** The second transaction of another history: another session has created another node. */
const foreign = createOf(at(2), "/x")
;(foreign.payload as Uint8Array)[0] = 0x7f

/** The second transaction with a wrong effect on the tree. */
const defective = createOf(at(2), "/y")

const serverWith = async (txns: readonly Txn[], place: "memory" | "log" | "snapshot") => {
  const database = await openIn(newFolder())
  for (const txn of txns) {
    if (place !== "snapshot") database.submit({ _tag: "Append", txn })
    database.deliver(txn, true)
  }
  // Waits for the log.
  await database.purge(3)
  return { database, zab: { window: place === "memory" ? txns : [] } }
}

const different = "the leader has another history up to 0x100000002"

it.each([
  ["the same history", "memory", [first, second], undefined],
  ["the same history", "snapshot", [first, second], undefined],
  ["a longer history", "log", [first, second, third], undefined],
  ["a longer history", "snapshot", [first, second, third], "nothing shows that the leader has the same history"],
  ["another history", "memory", [first, foreign], different],
  ["another history", "log", [first, foreign, third], different],
  ["another history", "snapshot", [first, foreign], different],
  ["another tree after the same history", "memory", [first, defective], undefined],
  ["another tree after the same history", "log", [first, defective], undefined],
] as const)("a learner with %s in its %s", async (_, place, txns, why) => {
  const [leader, learner] = await Promise.all([serverWith([first, second], "memory"), serverWith(txns, place)])
  const tasks: unknown[] = []
  const fingerprint = fingerprintInMemory(at(2), leader.database.state(), leader.zab)
  const database = { ...learner.database, submit: (task: unknown) => void tasks.push(task) }
  expect(await historyProblem(database, learner.zab, at(2), fingerprint)).toBe(why)
  expect(tasks).toEqual(why === different ? [{ _tag: "SaveTree", why }] : [])
})

const failed = (counter: number): Txn => {
  const header = { clientId: 0n, cxid: 0, zxid: at(counter), time: 0n }
  const txn = { _tag: "error", err: errorCode.nodeExists } as const
  return { zxid: at(counter), payload: encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }) }
}

/** The first transaction of a history, with the digest that a leader adds. */
const withDigest = async (txn: Txn): Promise<Txn> => {
  const digest = Buffer.alloc(12)
  digest.writeInt32BE(digestVersion)
  digest.writeBigInt64BE(digestOf((await serverWith([txn], "snapshot")).database.state().tree), 4)
  return { ...txn, payload: Uint8Array.from([...(txn.payload as Uint8Array), ...digest]) }
}

it.each([
  ["the same history", "memory", first, undefined],
  ["the same history", "log", first, undefined],
  ["another history", "memory", createOf(at(1), "/x"), "the leader has another history up to 0x100000003"],
] as const)("a snapshot of %s ends with failed requests, which the leader has in its %s", async (_, place, own, why) => {
  const leader = await serverWith([await withDigest(first), failed(2), failed(3), createOf(at(4), "/d")], place)
  const learner = await serverWith([own, failed(2), failed(3)], "snapshot")
  const window = place === "log" ? ((await leader.database.missingTxns(at(3), true)) ?? []) : leader.zab.window
  const fingerprint = fingerprintInMemory(at(3), leader.database.state(), { window })
  expect(await historyProblem(learner.database, learner.zab, at(3), fingerprint)).toBe(why)
})

/** Functions for comparing histories. (Spec: module Histories.) */
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { follows, lastZxidOf } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { type Disk, recovered, sameTxn } from "../world/world.ts"

/** Joins two histories. Avoids a copy if one of them is empty. */
export const joined = (one: readonly Txn[], other: readonly Txn[]): readonly Txn[] =>
  other.length === 0 ? one : one.length === 0 ? other : [...one, ...other]

/** Simulated servers use the same objects as their leader, so comparing the references is usually enough. */
const same = (one: Txn, other: Txn | undefined): boolean => one === other || sameTxn(one, other)

/** True if one of two histories is a prefix of the other one. (Spec: Comparable.) */
export const comparable = (one: readonly Txn[], other: readonly Txn[]): boolean => {
  if (one === other) return true
  const length = Math.min(one.length, other.length)
  for (let at = 0; at < length; at++) if (!same(one[at]!, other[at])) return false
  return true
}

/** True if the first history is a prefix of the second one. (Spec: IsPrefix.) */
export const prefixOf = (one: readonly Txn[], other: readonly Txn[]): boolean => one.length <= other.length && comparable(one, other)

export const equal = (one: readonly Txn[], other: readonly Txn[]): boolean => one.length === other.length && comparable(one, other)

export const holdsAt = (history: readonly Txn[], at: number, txn: Txn): boolean => at < history.length && same(txn, history[at])

/** True if no transaction is missing between the first and the last one of a history. (Spec: Gapless.) */
export const gapless = (history: readonly Txn[]): boolean => {
  for (let at = 1; at < history.length; at++) if (!follows(history[at - 1]!.zxid, history[at]!.zxid)) return false
  return true
}

export const ordered = (history: readonly Txn[]): boolean => {
  for (let at = 1; at < history.length; at++) if (Zxid.compare(history[at - 1]!.zxid, history[at]!.zxid) >= 0) return false
  return true
}

/** True if a history contains a transaction. Searches from the end, where it usually is. (Spec: Contains.) */
export const contains = (history: readonly Txn[], zxid: Zxid.Zxid): boolean => {
  for (let at = history.length - 1; at >= 0; at--) if (Zxid.equal(history[at]!.zxid, zxid)) return true
  return false
}

/** True if a history ends with this zxid. The last zxid of an empty history is 0. */
export const endsWith = (history: readonly Txn[], zxid: Zxid.Zxid): boolean => Zxid.equal(lastZxidOf(history), zxid)

const histories = new WeakMap<Disk, readonly Txn[]>()
const durables = new WeakMap<Disk, readonly Txn[]>()

/** The history on a disk. Cached, because many invariants need it. (Spec: History.) */
export const historyOn = (disk: Disk): readonly Txn[] => {
  if (disk.snap.length === 0) return disk.log
  let history = histories.get(disk)
  if (history === undefined) histories.set(disk, (history = recovered(disk.snap, disk.log)))
  return history
}

/** The history that is left after a power loss. (Spec: Durable.) */
export const durableOn = (disk: Disk): readonly Txn[] => {
  if (disk.flushed === disk.log.length) return historyOn(disk)
  let durable = durables.get(disk)
  if (durable === undefined) durables.set(disk, (durable = recovered(disk.snap, disk.log.slice(0, disk.flushed))))
  return durable
}

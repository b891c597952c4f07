/** Finds the first transaction in which the logs of two servers differ. */
import * as Zxid from "../base/zxid.ts"
import { fileInput, type FileReading, Unreadable } from "../store/storage/directory.ts"
import { inLog } from "../store/storage/file-step.ts"
import { adjacent, isNextInEpoch } from "../store/storage/log-entry.ts"
import { scanEntries } from "../store/storage/log-scan.ts"
import { hashOf } from "../store/storage/txn-hash.ts"
import { emptyLayout, locate } from "../store/tree/txn-layout.ts"
import * as Jute from "../wire/jute.ts"
import type { Server } from "./data-folders.ts"
import { type Block, blockBegin, type Segment } from "./history-hashes.ts"
import type { LogFacts, LogsFacts } from "./log-facts.ts"

/**
 * True if a log cannot contain transactions after `last`, because the following log, `next`, begins at or before `last`, or with the next
 * counter of the same epoch. A log that begins with a new epoch does not show how many transactions the previous epoch had.
 */
export const endsBefore = (last: Zxid.Zxid, next: LogFacts | undefined): boolean =>
  next !== undefined && (Zxid.compare(next.label, last) <= 0 || isNextInEpoch(last, next.label))

/** True if a log has no unreadable transactions after `last`. */
const isReadableAfter = (last: Zxid.Zxid, { unreadable, end, afterDamage }: LogFacts): boolean => {
  if (unreadable !== undefined || end.why._tag !== "Damaged") return unreadable === undefined
  const run = afterDamage.at(-1)
  return run?.isAtEnd === true && Zxid.compare(run.last, last) <= 0
}

/** True if none of these logs, in the order of their names, can contain unreadable transactions after `last`. */
export const areReadableAfter = (last: Zxid.Zxid, logs: readonly LogFacts[], next: LogFacts | undefined): boolean =>
  logs.every((log, index) => endsBefore(last, logs[index + 1] ?? next) || isReadableAfter(last, log))

/** The comparison of two histories. */
export type Comparison = {
  /** The last transaction up to which both histories are equal. */
  readonly shared: Zxid.Zxid
  /**
   * The first transaction that is different, or that only one history has. Undefined if one history is the beginning of the other, or if
   * the zxid ranges of the logs do not overlap.
   */
  readonly difference: { readonly zxid: Zxid.Zxid; readonly kind: "different" | "only first" | "only second" } | undefined
  /** True if both histories have equal transactions after the difference. False if they differ only in their ends. */
  readonly rejoins: boolean
  /** The last transaction that both histories have, even if one of them lacks earlier ones. */
  readonly lastShared: Zxid.Zxid
}

/** The newest transactions of a server. */
type History = {
  /** The segment contains every transaction after this zxid. */
  readonly after: Zxid.Zxid
  readonly last: Zxid.Zxid
  /** Undefined if the newest snapshot is newer than the logs. */
  readonly segment: Segment | undefined
}

/**
 * True if a snapshot contains all transactions before a segment. If the segment begins a new epoch, the zxids do not show this: other
 * transactions of the previous epoch can be in earlier logs, or in damaged ones.
 */
const isWholeUpTo = ({ logs, segments }: LogsFacts, label: Zxid.Zxid, { first }: Segment): boolean => {
  const begin = logs.findIndex((log) => Zxid.compare(log.label, first) >= 0)
  const earlier = segments.at(-2)
  return (
    label.epoch === first.epoch ||
    ((earlier === undefined || Zxid.compare(earlier.last, label) <= 0) &&
      areReadableAfter(label, logs.slice(0, Math.max(0, begin)), logs[begin]))
  )
}

/** Returns the last segment in the logs of a server, or only the zxid of its newest snapshot if that is newer than the logs. */
export const historyOf = ({ facts: { logs, snapshots } }: Pick<Server, "facts">): History => {
  const usable = snapshots.filter(({ state }) => state === "usable")
  const label = usable[0]?.label ?? Zxid.zero
  const segment = logs.segments.at(-1)
  if (segment === undefined || Zxid.compare(segment.last, label) < 0) return { after: label, last: label, segment: undefined }
  const { epoch, counter } = segment.first
  // Nothing is missing between the segment and a snapshot directly before it. If there are several such snapshots, prefer one whose zxid
  // belongs to a transaction, because a zxid with counter 0 only marks the beginning of an epoch.
  const bases = usable.map((one) => one.label).filter((one) => adjacent(one, segment.first) && isWholeUpTo(logs, one, segment))
  const base = bases.find((one) => !Zxid.isMarker(one)) ?? bases.at(-1)
  return { after: base ?? { epoch, counter: counter - 1 }, last: segment.last, segment }
}

const smaller = (one: Zxid.Zxid, other: Zxid.Zxid): Zxid.Zxid => (Zxid.compare(one, other) <= 0 ? one : other)
const larger = (one: Zxid.Zxid, other: Zxid.Zxid): Zxid.Zxid => (Zxid.compare(one, other) >= 0 ? one : other)

/** The hashes of transactions by counter. All transactions have the same epoch. */
type Hashes = ReadonlyMap<number, number>

/** Reads the transactions of one block from the logs, and returns the hash of each. */
function* readBlock({ facts: { logs } }: Server, epoch: number, number: number): FileReading<Hashes> {
  const found = new Map<number, number>()
  const layout = emptyLayout()
  const [begin, end] = [blockBegin(number), blockBegin(number + 1)]
  for (const { name, lowest, last } of logs.logs) {
    if (lowest === undefined || last === undefined) continue
    if (Zxid.compare(lowest, { epoch, counter: end }) >= 0 || Zxid.compare(last.zxid, { epoch, counter: begin }) < 0) continue
    try {
      yield* scanEntries(fileInput(inLog(name)), (high, low, from, to, bytes) => {
        if (high === epoch && low >= begin && low < end && !found.has(low) && locate(Jute.readerOf(bytes, from, to), layout))
          found.set(low, hashOf(bytes, from, layout))
        return true
      })
    } catch (error) {
      // The server may have removed the log meanwhile.
      if (!(error instanceof Unreadable)) throw error
    }
  }
  return found
}

/** The blocks of two servers with the same zxids; undefined for a server that has none of them. */
type BlockPair = readonly [first: Block | undefined, second: Block | undefined]

/** Pairs the blocks of two segments by their zxids, in order. */
const blockPairs = (one: Segment, other: Segment): readonly BlockPair[] => {
  const pairs = new Map<string, [Block | undefined, Block | undefined]>()
  for (const block of one.blocks) pairs.set(`${block.epoch} ${block.number}`, [block, undefined])
  for (const block of other.blocks) {
    const key = `${block.epoch} ${block.number}`
    pairs.set(key, [pairs.get(key)?.[0], block])
  }
  const order = ([first, second]: BlockPair): Zxid.Zxid => {
    const { epoch = 0, number = 0 } = first ?? second ?? {}
    return { epoch, counter: number }
  }
  return [...pairs.values()].sort((a, b) => Zxid.compare(order(a), order(b)))
}

/**
 * The zxid of a snapshot that contains a transaction which the logs of this server lack; undefined if there is none. A server of Apache
 * ZooKeeper keeps its old logs when it gets a snapshot from its leader. So its logs can end before the snapshot and continue with a later epoch.
 */
const snapshotWith = ({ facts: { snapshots } }: Server, { blocks }: Segment, zxid: Zxid.Zxid): Zxid.Zxid | undefined => {
  const nextEpoch = blocks.find(({ epoch }) => epoch > zxid.epoch)?.epoch ?? 0
  return snapshots.find(({ state, label }) => state === "usable" && Zxid.compare(label, zxid) >= 0 && label.epoch < nextEpoch)?.label
}

/** The maximum number of differing blocks that are searched for equal transactions after the first difference. */
const searchedMax = 4

/**
 * Finds the last equal transaction up to `upTo`, from the end. Undefined if there is none in the last `searchedMax` blocks that both servers
 * have.
 */
const lastEqual = async (
  [first, second]: readonly [Server, Server],
  pairs: readonly BlockPair[],
  upTo: Zxid.Zxid,
): Promise<Zxid.Zxid | undefined> => {
  let searched = 0
  for (const [ours, theirs] of pairs.toReversed()) {
    if (ours === undefined || theirs === undefined) continue
    const { epoch, number, last } = ours
    if (Zxid.compare({ epoch, counter: blockBegin(number) }, upTo) > 0) continue
    if (ours.count === theirs.count && ours.hash === theirs.hash) return smaller(upTo, { epoch, counter: last })
    if (searched === searchedMax) return undefined
    searched += 1
    const right = await second.source.read(readBlock(second, epoch, number))
    const equal = [...(await first.source.read(readBlock(first, epoch, number)))]
      .filter(([counter, hash]) => right.get(counter) === hash)
      .map(([counter]) => ({ epoch, counter }))
      .filter((zxid) => Zxid.compare(zxid, upTo) <= 0)
    if (equal.length > 0) return equal.toSorted(Zxid.compare).at(-1)
  }
  return undefined
}

/**
 * Compares the histories of two servers. Reads a part of the logs again if the histories differ, or if the logs begin or end at different
 * zxids.
 */
export const compareHistories = async (first: Server, second: Server): Promise<Comparison> => {
  const [one, other] = [historyOf(first), historyOf(second)]
  const upTo = smaller(one.last, other.last)
  // If the zxid ranges of the logs do not overlap, only the zxids can be compared.
  const withoutLogs = { shared: upTo, difference: undefined, rejoins: false, lastShared: upTo }
  if (one.segment === undefined || other.segment === undefined) return withoutLogs
  let from = larger(one.after, other.after)
  if (Zxid.compare(from, upTo) >= 0) return withoutLogs

  const isWithin = (zxid: Zxid.Zxid): boolean => Zxid.compare(from, zxid) < 0 && Zxid.compare(zxid, upTo) <= 0
  let shared = from
  let difference: Comparison["difference"]
  let searched = 0
  const pairs = blockPairs(one.segment, other.segment)
  /** The result after the first equal transaction behind a difference. The histories can differ again at their ends. */
  const rejoined = async (equal: Zxid.Zxid): Promise<Comparison> => {
    const lastShared = (await lastEqual([first, second], pairs, upTo)) ?? equal
    return { shared, difference, rejoins: true, lastShared }
  }
  for (const [ours, theirs] of pairs) {
    const { epoch = 0, number = 0 } = ours ?? theirs ?? {}
    const [begin, end] = [blockBegin(number), blockBegin(number + 1) - 1].map((counter) => ({ epoch, counter })) as [Zxid.Zxid, Zxid.Zxid]
    if (Zxid.compare(end, from) <= 0 || Zxid.compare(begin, upTo) > 0) continue
    if (ours !== undefined && theirs !== undefined && ours.count === theirs.count && ours.hash === theirs.hash) {
      const last = smaller(upTo, { epoch, counter: ours.last })
      if (difference !== undefined) return rejoined(last)
      shared = last
      continue
    }
    // A block that only one server has contains no equal transactions.
    const isSearched = difference === undefined || (searched < searchedMax && ours !== undefined && theirs !== undefined)
    if (!isSearched) continue
    if (difference !== undefined) searched += 1
    const left = await first.source.read(readBlock(first, epoch, number))
    const right = await second.source.read(readBlock(second, epoch, number))
    for (const counter of [...new Set([...left.keys(), ...right.keys()])].sort((a, b) => a - b)) {
      const zxid = { epoch, counter }
      if (!isWithin(zxid)) continue
      const [a, b] = [left.get(counter), right.get(counter)]
      if (a === b) {
        if (difference !== undefined) return rejoined(zxid)
        shared = zxid
        continue
      }
      const replaced =
        a === undefined ? snapshotWith(first, one.segment, zxid) : b === undefined ? snapshotWith(second, other.segment, zxid) : undefined
      if (replaced !== undefined && difference === undefined) {
        from = replaced
        shared = smaller(upTo, replaced)
      } else difference ??= { zxid, kind: a === undefined ? "only second" : b === undefined ? "only first" : "different" }
    }
  }
  return { shared, difference, rejoins: false, lastShared: shared }
}

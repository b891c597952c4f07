/** Checks the files that a server sets aside before a leader's history replaces its own, and its warning. */
import { posix } from "node:path"
import { isDeepStrictEqual } from "node:util"
import * as Zxid from "../../../src/base/zxid.ts"
import type { SetAside } from "../../../src/server/disk/setting-aside.ts"
import { directoryOf, logsIn, oneDirectory, readFiles, snapshotName } from "../../../src/store/storage/directory.ts"
import { scanLog } from "../../../src/store/storage/log-scan.ts"
import { defaultRecovery, recovery } from "../../../src/store/storage/recovery.ts"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import { snapshotParts } from "../../../src/store/storage/snapshot-frame.ts"
import { contentOf, type Znode } from "../../../src/store/tree/content.ts"
import { digestOfBytes, filesIn, type Image } from "./images.ts"
import { countUpto, fingerprintAfter, fingerprintOf, type History, stateAfter, type Violation } from "./judging.ts"

type KeptFile = { readonly name: string; readonly bytes: Uint8Array }

/** True if a server that gets these files as a backup has the tree of this history. */
export const restores = (files: readonly KeptFile[], history: History): boolean => {
  const directories = oneDirectory(directoryOf(new Map(files.map(({ name, bytes }) => [name, bytes]))))
  const found = readFiles(directories, recovery(directories, treeReplica(), defaultRecovery))
  return found._tag === "Recovered" && fingerprintOf(found.state) === fingerprintAfter(history)
}

/** The snapshot of a history up to a zxid. Other properties demand that the server's own files still contain this tree. */
const snapshotAt = (history: History, zxid: Zxid.Zxid): KeptFile => ({
  name: snapshotName(zxid),
  bytes: Uint8Array.from(
    Buffer.concat(Array.from(snapshotParts(treeReplica().save(stateAfter(history.slice(0, countUpto(history, zxid)))).body, undefined))),
  ),
})

const hasTxnUpTo = ({ name, bytes }: KeptFile, zxid: Zxid.Zxid): boolean =>
  logsIn([name]).length > 0 && scanLog(bytes, (epoch, counter) => Zxid.compare({ epoch, counter }, zxid) > 0).why._tag === "Stopped"

/** Restores the files in a report as docs/disks.md describes it. Also returns their digests. `cut` is the zxid of a truncation. */
export const judgeKept = (image: Image, { why, tree, patterns }: SetAside, history: History, cut: Zxid.Zxid | undefined) => {
  const all = filesIn(image)
  const files = patterns.flatMap((pattern) => {
    const prefix = posix.basename(pattern).slice(0, -1)
    return all
      .filter(({ folder, name }) => posix.dirname(pattern).endsWith(folder) && name.startsWith(prefix))
      .map(({ name, bytes }) => ({ name: name.slice(prefix.length), bytes }))
  })
  const saved = all.filter(({ name }) => tree?.endsWith(`/${name}`)).map(({ name, bytes }) => ({ name: name.split("-")[1] ?? "", bytes }))
  const isRoutine = why === undefined && cut !== undefined
  const backup = isRoutine ? [...files, snapshotAt(history, cut)] : files
  const wrong = restores(backup, history) ? (tree === undefined || restores(saved, history) ? undefined : tree) : patterns.join(" and ")
  const needless = isRoutine ? files.find((file) => hasTxnUpTo(file, cut)) : undefined
  const violation: Violation | undefined =
    wrong === undefined
      ? needless && { property: "KeepsOnlyTail", what: `the kept ${needless.name} has transactions that the truncation does not remove` }
      : { property: "KeepsReplacedHistory", what: `the tree cannot be restored from ${wrong}` }
  return { digests: [...files, ...saved].map(({ bytes }) => digestOfBytes(bytes)), violation }
}

/** A completed replacement of `history` by `next`, with the last transaction that the server has seen committed, and the leader's epoch. */
type Replacement = {
  readonly history: History
  readonly next: History
  readonly committed: Zxid.Zxid
  readonly epoch: number
  /** True if the server has other reasons for a warning. */
  readonly mayWarn: boolean
  /** True if the disk can be too full for the files of an ordinary synchronization. */
  readonly isFaulty: boolean
}

const nodesAfter = (history: History): readonly Znode[] =>
  contentOf(stateAfter(history).tree).nodes.filter(({ stat }) => !Zxid.equal(stat.czxid, Zxid.zero))

/** Compares the report of a server with the transactions that it has really lost. */
export const judgeWarning = (
  report: SetAside | undefined,
  { history, next, committed, epoch, mayWarn, isFaulty }: Replacement,
): Violation | undefined => {
  const fork = history.findIndex(({ zxid }, at) => !Zxid.equal(zxid, next[at]?.zxid ?? Zxid.none))
  const removed = fork < 0 ? [] : history.slice(fork).map(({ zxid }) => zxid)
  const isRemoved = (zxid: Zxid.Zxid): boolean => removed.some((one) => Zxid.equal(one, zxid))
  const isOfEndedEpoch = (zxid: Zxid.Zxid): boolean => zxid.epoch < (removed.at(-1)?.epoch ?? 0)
  const wasSeen = (zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, committed) <= 0 && zxid.epoch !== epoch
  const nodes = nodesAfter(history)
  const later = nodesAfter(next)
  // After the fork, a script can give both histories the same transaction.
  const remains = ({ path, stat }: Znode): boolean => later.some((one) => one.path === path && isDeepStrictEqual(one.stat, stat))
  const lost = nodes.filter((node) => node.stat.ephemeralOwner === 0n && isRemoved(node.stat.mzxid) && !remains(node))
  if (report === undefined && lost[0] !== undefined && !isFaulty)
    return { property: "KeepsReplacedHistory", what: `the server has set no files aside, and has lost a change of ${lost[0].path}` }

  // Later transactions of the leader can hide a loss in a stat, unless the histories have nothing in common.
  const isVisible = next.length === fork || fork === 0
  const certain = lost.find(({ stat: { mzxid } }) => wasSeen(mzxid) || fork === 0)
  if (report?.why === undefined)
    return isVisible && certain !== undefined
      ? { property: "WarnsOfLoss", what: `the server has lost a committed change of ${certain.path} without a warning` }
      : undefined

  const last = history.at(-1)?.zxid ?? Zxid.zero
  const isTail = !removed.some((zxid) => wasSeen(zxid) || isOfEndedEpoch(zxid))
  const isContinued = next.slice(history.length - removed.length).every(({ zxid }) => Zxid.compare(zxid, last) > 0)
  const isRelated = nodes.some(({ stat }) => later.some((one) => Zxid.equal(one.stat.czxid, stat.czxid)))
  return isTail && isContinued && isRelated && !mayWarn ? { property: "WarnsOfLoss", what: `a needless warning: ${report.why}` } : undefined
}

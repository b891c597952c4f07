/** Finds the transactions that caused the differences between two trees. */
import * as Zxid from "../base/zxid.ts"
import { logsIn } from "../store/storage/directory.ts"
import { adjacent } from "../store/storage/log-entry.ts"
import { znodeAt } from "../store/tree/content.ts"
import type { NodeDifference } from "../store/tree/difference.ts"
import type { Tree } from "../store/tree/tree.ts"
import type { Source } from "./data-folders.ts"
import { readTransactions, type Transaction } from "./transactions.ts"

/** The transaction that caused a difference. `session`, `timeMs` and `type` are null if the transaction is not in the logs. */
export type Cause = {
  readonly zxid: string
  readonly session: string | null
  readonly timeMs: number | null
  readonly type: string | null
}

/** A tree, its last transaction, and the files with the transactions that created it. */
export type ComparedTree = { readonly tree: Tree; readonly at: Zxid.Zxid; readonly source: Source | undefined }

/**
 * The cause of a difference according to the stats of the node. The stats name most causes by their zxid, but not a deletion or a setACL.
 * `Search` describes such a transaction: the last one of this type that changed the node after the zxid `after`, up to the last transaction
 * of the tree `in`.
 */
type Clue =
  | { readonly _tag: "Known"; readonly zxid: Zxid.Zxid }
  | { readonly _tag: "Search"; readonly type: "deletion" | "setACL"; readonly after: Zxid.Zxid; readonly in: ComparedTree }

const known = (one: Zxid.Zxid, other: Zxid.Zxid): Clue => ({ _tag: "Known", zxid: Zxid.compare(one, other) >= 0 ? one : other })

/** Finds the clue in the stats of the node. Returns undefined if there is none. */
const clueOf = ({ path, kind, fields }: NodeDifference, first: ComparedTree, second: ComparedTree): Clue | undefined => {
  const statIn = ({ tree }: ComparedTree) => znodeAt(tree, path)?.stat
  const [one, other] = [statIn(first), statIn(second)]
  if (kind !== "changed") {
    const created = (one ?? other)?.czxid
    const without = kind === "removed" ? second : first
    if (created === undefined) return undefined
    // If the tree without the node has later transactions than the creation, one of them has probably deleted the node.
    const isDeleted = Zxid.compare(without.at, created) > 0
    return isDeleted ? { _tag: "Search", type: "deletion", after: created, in: without } : { _tag: "Known", zxid: created }
  }
  if (one === undefined || other === undefined) return undefined
  if (!Zxid.equal(one.czxid, other.czxid)) return known(one.czxid, other.czxid)
  if (!Zxid.equal(one.mzxid, other.mzxid)) return known(one.mzxid, other.mzxid)
  if (!Zxid.equal(one.pzxid, other.pzxid)) return known(one.pzxid, other.pzxid)
  if (fields.includes("acl") || fields.includes("aversion"))
    return { _tag: "Search", type: "setACL", after: one.czxid, in: one.aversion >= other.aversion ? first : second }
  return fields.includes("data") || fields.includes("version") ? known(one.mzxid, other.mzxid) : undefined
}

/** The transactions in the logs of a tree that match clues. */
type Logged = {
  readonly byZxid: ReadonlyMap<string, Cause>
  readonly byPath: ReadonlyMap<string, Cause>
  /** True if the logs contain every transaction after this zxid, up to the last transaction of the tree. */
  readonly isCompleteAfter: (zxid: Zxid.Zxid) => boolean
}

const causeOf = ({ zxid, session, timeMs, type }: Transaction): Cause => ({ zxid, session, timeMs, type })

const typeOfChange: Readonly<Record<string, "deletion" | "setACL">> = { delete: "deletion", deleteContainer: "deletion", setACL: "setACL" }

const readLogged = async ({ source, at }: ComparedTree, clues: ReadonlyMap<string, Clue>): Promise<Logged> => {
  const byZxid = new Map<string, Cause>()
  const byPath = new Map<string, Cause>()
  if (source === undefined) return { byZxid, byPath, isCompleteAfter: () => false }
  const zxids = new Set([...clues.values()].flatMap((clue) => (clue._tag === "Known" ? [Zxid.format(clue.zxid)] : [])))
  // The newest consecutive transactions in the logs, up to the last transaction of the tree.
  let run: { readonly first: Zxid.Zxid; last: Zxid.Zxid } | undefined
  const visit = (transaction: Transaction): void => {
    const zxid = Zxid.parse(transaction.zxid) ?? Zxid.zero
    if (Zxid.compare(zxid, at) <= 0) {
      if (run === undefined || !adjacent(run.last, zxid)) run = { first: zxid, last: zxid }
      run.last = zxid
    }
    if (zxids.has(transaction.zxid)) byZxid.set(transaction.zxid, causeOf(transaction))
    for (const { type, path } of transaction.hasFailed ? [] : transaction.changes) {
      const clue = clues.get(path ?? "")
      if (path === null || clue?._tag !== "Search" || clue.type !== typeOfChange[type]) continue
      if (Zxid.compare(zxid, clue.after) > 0 && Zxid.compare(zxid, clue.in.at) <= 0) byPath.set(path, causeOf(transaction))
    }
  }
  await source.read(readTransactions(logsIn(source.list().log.names), {}, visit))
  return {
    byZxid,
    byPath,
    isCompleteAfter: (zxid) => {
      if (Zxid.compare(zxid, at) >= 0) return true
      if (run === undefined || !(Zxid.compare(run.first, zxid) <= 0 || adjacent(zxid, run.first))) return false
      return Zxid.equal(run.last, at) || Zxid.isMarker(at)
    },
  }
}

/**
 * Finds the transaction that caused each difference. The keys of the result are the paths of the nodes. The cause is null if neither the
 * stats of the node nor the logs reveal it.
 */
export const causesOf = async (
  differences: readonly NodeDifference[],
  first: ComparedTree,
  second: ComparedTree,
): Promise<ReadonlyMap<string, Cause | null>> => {
  if (differences.length === 0) return new Map()
  const clues = new Map<string, Clue>()
  for (const difference of differences) {
    const clue = clueOf(difference, first, second)
    if (clue !== undefined) clues.set(difference.path, clue)
  }
  const logged = new Map<ComparedTree, Logged>()
  for (const one of [first, second]) logged.set(one, await readLogged(one, clues))
  const all = [...logged.values()]

  const byZxid = (zxid: Zxid.Zxid): Cause => {
    const text = Zxid.format(zxid)
    const found = all.map((one) => one.byZxid.get(text)).find((one) => one !== undefined)
    return found ?? { zxid: text, session: null, timeMs: null, type: null }
  }
  const causeAt = (path: string): Cause | null => {
    const clue = clues.get(path)
    if (clue === undefined) return null
    if (clue._tag === "Known") return byZxid(clue.zxid)
    const own = logged.get(clue.in)
    const found = own?.byPath.get(path) ?? all.map((one) => one.byPath.get(path)).find((one) => one !== undefined)
    if (found !== undefined) return found
    // If the logs of this tree are complete and contain no deletion, the tree never had the node. Then the creation in the other tree is
    // the cause.
    return clue.type === "deletion" && own?.isCompleteAfter(clue.after) === true ? byZxid(clue.after) : null
  }
  return new Map(differences.map(({ path }) => [path, causeAt(path)]))
}

/** The earliest of these causes. Undefined if one of them is unknown, because that one can be earlier. */
export const earliestOf = (causes: Iterable<Cause | null>): Zxid.Zxid | undefined => {
  let earliest: Zxid.Zxid | undefined
  for (const cause of causes) {
    const zxid = cause === null ? undefined : Zxid.parse(cause.zxid)
    if (zxid === undefined) return undefined
    if (earliest === undefined || Zxid.compare(zxid, earliest) < 0) earliest = zxid
  }
  return earliest
}

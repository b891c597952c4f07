/**
 * The replicated state machine as storage uses it, which applies transactions and writes snapshots, and the tree of znodes in this role.
 */
import { assert } from "../../base/assert.ts"
import { usualSizes } from "../../base/sizes.ts"
import { compare, equal, format, zero, type Zxid } from "../../base/zxid.ts"
import {
  type Applied,
  apply,
  applyBytes,
  digestOf,
  emptyApplied,
  expectDigest,
  findOwnerless,
  lastZxid,
  missesAwaitedDigest,
} from "../tree/apply.ts"
import { readTree, type TreeOptions } from "../tree/snapshot-reading.ts"
import { beginSnapshot } from "../tree/snapshot.ts"
import { emptyTree, type Tree } from "../tree/tree.ts"
import { digestVersion } from "../tree/txn.ts"
import { encodeTxn } from "../tree/txn-codec.ts"
import * as Jute from "../../wire/jute.ts"
import { digestAfter } from "./fingerprint.ts"
import type { ReadBody, SnapshotDigest } from "./snapshot-frame.ts"
import type { LoggedTxn } from "./window.ts"

/** A state machine with states of type `S`. Recovery changes only states that it has created itself. */
export type Replica<S> = {
  /** The state before the first transaction. */
  readonly empty: () => S
  /** Called before each attempt of a recovery. The states of earlier attempts are no longer used. */
  readonly beginAttempt?: () => void
  /** Reads a state from the body of a snapshot. */
  readonly load: ReadBody<S>
  /**
   * Sets the digest that the state must have after the transaction `digest.zxid`, which may have to be replayed first. Returns true if only
   * later transactions can show whether the digest is correct. Returns false if it already matches, or if it cannot be compared.
   */
  readonly expect: (state: S, digest: SnapshotDigest) => boolean
  /** The body of a snapshot, whose parts are created on demand, and the digest of the state if digests are enabled. */
  readonly save: (state: S) => { readonly body: Iterable<Uint8Array>; readonly digest: SnapshotDigest | undefined }
  /**
   * Applies the transaction in `bytes.subarray(from, to)`. The state can already contain parts of it, because snapshots are written while
   * transactions are applied. Returns the defect if the bytes are not a transaction.
   */
  readonly apply: (state: S, bytes: Uint8Array, from: number, to: number) => string | undefined
  /** Gets the last transaction of the snapshot, if a log still has it, before any later one is applied. */
  readonly noteLast?: (state: S, bytes: Uint8Array) => void
  /** Sets the last zxid of a state to a later one. */
  readonly relabel: (state: S, label: Zxid) => void
  /** True if the digest of the state has matched the digest of its snapshot or of a transaction. */
  readonly hasMatched: (state: S) => boolean
  /** The first transaction after which the state's digest differed from the recorded one. */
  readonly differing: (state: S) => Zxid | undefined
  /**
   * Returns a function if the state needs facts that the snapshot does not store. The function receives the transactions from before the
   * snapshot, in order. It is called after all later transactions are applied.
   */
  readonly readEarlier?: (state: S) => ((bytes: Uint8Array, from: number, to: number) => void) | undefined
  /** Completes a state after the last transaction (Apache: ZooKeeperServer.loadData). Returns messages about its changes. */
  readonly finish: (state: S) => readonly string[]
}

/**
 * Wrong digests without a matching one between them: the first transaction, the times in the first and the last one, and the low
 * half of the last difference, which is never 0.
 */
export type WrongDigests = { readonly since: Zxid; readonly firstMs: number; lastMs: number; offset: number }

/** A tree during recovery, and the results of its digest checks. */
export type ReplayedTree = {
  readonly tree: Tree
  /** The reader, which is reused for all transactions of a file. */
  reader: Jute.Reader | undefined
  /** The result of the last transaction of a replay, which is reused for the next one. */
  replayed?: Applied | undefined
  /** The number of transactions after which the tree's digest differed from the recorded one, and the first of them. */
  readonly differing: { count: number; first: Zxid | undefined }
  /** The first transaction of the last wrong digests, also after a matching one. */
  differedAt?: Zxid | undefined
  /** Undefined if the last comparison of digests has matched. */
  wrongDigests?: WrongDigests | undefined
  /** The first of the transactions whose digests have all matched. The digest of a snapshot does not count: it is the tree's own one. */
  matchesSince?: Zxid | undefined
  /**
   * The last transaction of the snapshot, and the difference between its digest and the tree's, if both are known. A wrong tree matches the
   * digest of its own snapshot, so only this transaction can show the defect before the next write.
   */
  lastOfSnapshot?: LoggedTxn & { readonly offset: number | undefined }
  /** True if the digest of the tree has matched the digest of its snapshot or of a transaction. */
  hasMatched?: boolean
}

const replaying = (tree: Tree): ReplayedTree => ({ tree, reader: undefined, differing: { count: 0, first: undefined } })

const differs = (state: ReplayedTree, timeMs = 0, expectedLow = 0): void => {
  const { tree, differing } = state
  state.wrongDigests ??= { since: lastZxid(tree), firstMs: timeMs, lastMs: timeMs, offset: 1 }
  state.differedAt = state.wrongDigests.since
  state.wrongDigests.lastMs = timeMs
  state.wrongDigests.offset = (tree.digestLow - expectedLow) >>> 0 || 1
  state.matchesSince = undefined
  differing.count += 1
  differing.first ??= lastZxid(tree)
}

/** Describes an unreadable record and its field. */
const problem = ({ field, what }: Jute.Malformed): string => `the field ${field} of a transaction cannot be read: ${what}`

/**
 * Applies the transaction in `bytes.subarray(from, to)`, and counts a digest that differs. Fills `applied` with the result. Returns the
 * defect if the bytes are not a transaction.
 */
export const applyChecked = (
  state: ReplayedTree,
  applied: Applied,
  bytes: Uint8Array,
  from: number,
  to: number,
  lengthMax = Jute.lengthMaxDefault,
): string | undefined => {
  if (state.reader?.bytes === bytes) Jute.rewind(state.reader, from, to)
  else state.reader = Jute.readerOf(bytes, from, to, lengthMax)
  const result = apply(state.tree, state.reader, applied)
  if (result._tag === "Malformed") return problem(result)
  if (result.digest === "differs") differs(state, result.txn.timeHigh * 2 ** 32 + (result.txn.timeLow >>> 0), result.txn.digestLow)
  else if (result.digest === "matches") {
    state.hasMatched = true
    state.wrongDigests = undefined
    state.matchesSince ??= lastZxid(state.tree)
  }
  return undefined
}

/** The latest comparisons with the digests of transactions, all with the same result; undefined if there was none. */
export const comparisonsOf = ({ tree, wrongDigests, matchesSince, lastOfSnapshot, differedAt }: ReplayedTree) => {
  const since = wrongDigests?.since ?? matchesSince
  if (since !== undefined) return { since, until: lastZxid(tree), offset: wrongDigests?.offset ?? 0, differedAt }
  const { zxid = zero, offset } = lastOfSnapshot ?? {}
  return offset === undefined ? undefined : { since: zxid, until: zxid, offset }
}

/** Applies the transactions that a leader has sent after a fuzzy snapshot to its tree. Their digest mismatches are no errors. */
export const completed = (received: ReplayedTree, later: readonly { readonly payload: unknown }[]): ReplayedTree => {
  const applied = emptyApplied({ listsChanges: false })
  for (const { payload } of later) {
    const bytes = payload as Uint8Array
    assert(applyChecked(received, applied, bytes, 0, bytes.length) === undefined, "received transactions have a valid format")
  }
  return replaying(received.tree)
}

/** Deletes the ephemeral nodes of a session that is not in the session table (Apache: ZooKeeperServer.killSession). */
const killSession = (tree: Tree, session: bigint): void => {
  const header = { clientId: session, cxid: 0, zxid: lastZxid(tree), time: 0n }
  applyBytes(tree, encodeTxn({ header, txn: { _tag: "closeSession", paths: null }, digest: null, rest: new Uint8Array() }))
}

/** The state machine of a server. */
export const treeReplica = ({
  lengthMax = Jute.lengthMaxDefault,
  inspect,
  sizes = usualSizes,
}: TreeOptions = {}): Replica<ReplayedTree> => ({
  empty: () => replaying(emptyTree(sizes.tree)),
  *load(input, at, label) {
    const read = yield* readTree(input, at, label, { lengthMax, inspect, sizes })
    if (read._tag === "Malformed")
      return { _tag: "Defect", offset: read.offset, what: `the field ${read.field} cannot be read: ${read.what}` }
    return { _tag: "Body", state: replaying(read.tree), end: read.end }
  },
  expect: (state, { zxid, version, value }) => {
    const { tree } = state
    expectDigest(tree, zxid, version, value)
    state.hasMatched = version === digestVersion && compare(zxid, zero) > 0 && equal(zxid, lastZxid(tree)) && tree.awaited === null
    return tree.awaited !== null
  },
  save: ({ tree }) => ({
    body: beginSnapshot(tree, sizes.storage.snapshotPartBytes).chunks,
    digest: { zxid: lastZxid(tree), version: digestVersion, value: digestOf(tree) },
  }),
  apply: (state, bytes, from, to) =>
    applyChecked(state, (state.replayed ??= emptyApplied({ listsChanges: false })), bytes, from, to, lengthMax),
  noteLast: (state, bytes) => {
    const { tree, hasMatched } = state
    const zxid = lastZxid(tree)
    // Unless it has matched, the snapshot can contain parts of later transactions.
    const digest = hasMatched === true ? digestAfter([{ zxid, bytes }]) : undefined
    const offset = digest === undefined ? undefined : (tree.digestLow - digest) >>> 0
    state.lastOfSnapshot ??= { zxid, bytes: Uint8Array.from(bytes), offset }
  },
  relabel: ({ tree }, { epoch, counter }) => {
    tree.zxidHigh = epoch
    tree.zxidLow = counter | 0
  },
  hasMatched: ({ hasMatched }) => hasMatched === true,
  differing: ({ tree, differing }) => differing.first ?? tree.awaited?.zxid,
  readEarlier: ({ tree }) =>
    tree.hasSmallSessions ? (bytes, from, to) => findOwnerless(tree, Jute.readerOf(bytes, from, to, lengthMax)) : undefined,
  finish: (state) => {
    const { tree, differing } = state
    // The result keeps a part of the last log in memory.
    state.replayed = undefined
    if (missesAwaitedDigest(tree)) differs(state)
    const orphans = [...tree.ephemerals.keys()].filter((session) => !tree.sessions.has(session))
    for (const session of orphans) killSession(tree, session)
    const { count, first } = differing
    return [
      ...orphans.map(
        (session) =>
          `session 0x${BigInt.asUintN(64, session).toString(16)} is not in the session table, so its ephemeral nodes are deleted`,
      ),
      ...(first === undefined
        ? []
        : [`the digest of the tree differs from the digest in ${count} transactions; the first is ${format(first)}`]),
    ]
  },
})

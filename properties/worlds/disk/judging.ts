/** Checks the recovery of one server from its files, with the history of the server and the states that its disk may contain. */
import { hash } from "node:crypto"
import * as Zxid from "../../../src/base/zxid.ts"
import type { Loss } from "../../../src/protocol/extensions/repair/state.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { type ReplayedTree, treeReplica } from "../../../src/store/storage/replica.ts"
import { contentOf } from "../../../src/store/tree/content.ts"
import { once } from "../../engine/plain.ts"
import { isAssumption, isExplainedByCrash } from "../../engine/recovery-notes.ts"

/** All transactions of a server in order, beginning with the first one. */
export type History = readonly (Txn & { readonly payload: Uint8Array })[]

const replica = treeReplica()

export const applyTo = (state: ReplayedTree, bytes: Uint8Array): void => void replica.apply(state, bytes, 0, bytes.length)

/** Calculates the tree after all transactions of a history. */
export const stateAfter = (history: History): ReplayedTree => {
  const state = replica.empty()
  for (const { payload } of history) applyTo(state, payload)
  return state
}

type Content = ReturnType<typeof contentOf>

/** A text that is equal for trees with the same nodes, stats and sessions. */
export const fingerprintOf = ({ tree }: ReplayedTree): string => fingerprintOfContent(contentOf(tree))

export const fingerprintOfContent = ({ sessions, nodes, digest }: Content): string => {
  const plain = (_: string, value: unknown): unknown =>
    typeof value === "bigint" ? String(value) : value instanceof Uint8Array ? value.join() : value
  return hash("sha1", JSON.stringify([sessions, nodes, digest], plain), "base64")
}

const prefixKeys = once((history: History): readonly string[] => {
  let key = ""
  return ["", ...history.map(({ zxid }) => (key += ` ${Zxid.format(zxid)}`))]
})

/** Identifies the first `count` transactions. Transactions with the same zxid and the same predecessors are equal. */
export const historyKey = (history: History, count = history.length): string => prefixKeys(history)[count] ?? ""

/** The fingerprints of trees by their history, because many recoveries are compared with the same history. */
const fingerprints = new Map<string, string>()
/** Limits the memory of a long campaign. One sequence has fewer histories. */
const fingerprintsMax = 10_000

/** The fingerprint of the tree after the first `count` transactions. */
export const fingerprintAfter = (history: History, count = history.length): string => {
  const key = historyKey(history, count)
  const fingerprint = fingerprints.get(key) ?? fingerprintOf(stateAfter(history.slice(0, count)))
  if (fingerprints.size === fingerprintsMax) fingerprints.clear()
  fingerprints.set(key, fingerprint)
  return fingerprint
}

/** The number of transactions of a history up to a zxid. */
export const countUpto = (history: History, zxid: Zxid.Zxid): number => {
  const later = history.findIndex((one) => Zxid.compare(one.zxid, zxid) > 0)
  return later < 0 ? history.length : later
}

/** A possible history. A recovery must return a prefix with at least `least` transactions. */
export type Alternative = { readonly history: History; readonly least: number }

/** The last epoch that was reported as written, and the one whose write has begun. They are equal if no write is in progress. */
export type Span = { readonly told: number; readonly begun: number }

export type Expectation = {
  /** The possible histories. There are two while a received snapshot replaces the old history. */
  readonly alternatives: readonly Alternative[]
  readonly accepted: Span
  readonly current: Span
  /** The state of a repair. With `either`, the server is new, its files are being harmed, or its loss is being cleared. */
  readonly loss: "none" | "either" | "uncleared"
  /** The digests of damaged files and saved trees. The disk must contain them under some name. */
  readonly kept: readonly string[]
}

/** The expectation for a disk without files. */
export const nothing: Expectation = {
  alternatives: [{ history: [], least: 0 }],
  accepted: { told: 0, begun: 0 },
  current: { told: 0, begun: 0 },
  loss: "either",
  kept: [],
}

export const expectationKey = ({ alternatives, accepted, current, loss, kept }: Expectation): string => {
  const histories = alternatives.map(({ history, least }) => `${least}${historyKey(history)}`)
  return [...histories, accepted.told, accepted.begun, current.told, current.begun, loss, ...kept].join()
}

/** The checked properties, with their numbers in spec/properties.md if they have one. */
export const properties = {
  /** I14 */
  Restartable: "a server starts on everything that a crash leaves",
  /** I12 */
  RecoveryIsPrefix: "the recovered state is the result of a prefix of the history",
  /** I8, I11 */
  KeepsWhatWasFlushed: "the server recovers all transactions that it had flushed, or had recovered earlier and reported to others",
  /** I2 */
  EpochsNeverRegress: "no written epoch is lost, and acceptedEpoch is not below currentEpoch",
  /** I13 */
  Continues: "a server continues after every start, and its log has no gap",
  /** I12 */
  RecoveryIsPrefixInMemory: "the tree in memory is the one that a start would recover, and snapshots contain only committed transactions",
  CrashIsNoLoss: "an intact server reports no loss after a crash",
  RemembersLoss: "a server reports its loss at every start, until the loss is cleared",
  KeepsDamagedFiles: "damaged files, saved trees and files that were set aside are not deleted or changed",
  KeepsReplacedHistory:
    "before a leader's history removes nodes, the server sets files aside that contain its whole tree, or the tail that a truncation without a warning removes",
  KeepsOnlyTail: "a truncation without a warning keeps no logged transaction that it does not remove",
  FewFilesSuffice: "the newest snapshot and the three newest logs of an idle server contain its whole tree",
  PurgeKeepsSnapshots: "a purge keeps the configured number of snapshots",
  WarnsOfLoss: "a server warns if it loses a committed node, and not if it loses only an uncommitted tail",
} as const

export type Property = keyof typeof properties

export type Violation = { readonly property: Property; readonly what: string }

/** The result of a start: what the database reports, or the reason why it refuses the files. */
export type Recovery =
  | {
      readonly _tag: "Recovered"
      readonly last: Zxid.Zxid
      /** The zxid of the newest snapshot after the start, if the disk was inspected, and `window` has room for all later transactions. */
      readonly base?: Zxid.Zxid | undefined
      readonly accepted: number
      readonly current: number
      readonly loss: Loss | undefined
      readonly window: readonly Zxid.Zxid[]
      readonly notes: readonly string[]
      readonly content: Content
      readonly fingerprint: string
    }
  | { readonly _tag: "Refused"; readonly what: string }
  /** The start never ended, or an error in the program ended it. */
  | { readonly _tag: "Failed"; readonly what: string }

/** The result of a check. `alternative` is the possible history that matches the state, and `count` the number of its transactions. */
export type Verdict =
  | { readonly _tag: "Holds"; readonly alternative: Alternative; readonly count: number }
  | { readonly _tag: "Violated"; readonly violation: Violation }
  /**
   * The server reports a loss, so it may lack transactions and epochs. `prefix` is its history; undefined if the server reports that its tree has
   * only parts of some transactions.
   */
  | { readonly _tag: "Lost"; readonly prefix: History | undefined }
  /** The server refuses the files, or starts with an assumption that they do not prove. */
  | { readonly _tag: "Refuses"; readonly what: string }

const violated = (property: Property, what: string): Verdict => ({ _tag: "Violated", violation: { property, what } })

/** Compares a recovery with the expected histories. Callers decide if a refusal is a violation. */
export const judge = (recovery: Recovery, expected: Expectation): Verdict => {
  if (recovery._tag === "Refused") return { _tag: "Refuses", what: recovery.what }
  if (recovery._tag === "Failed") return violated("Restartable", recovery.what)
  const { last, accepted, current, loss, window, notes, fingerprint } = recovery
  if (loss === undefined && expected.loss === "uncleared") return violated("RemembersLoss", "the server starts as an intact one")
  const assumed = notes.find(isAssumption)
  if (assumed !== undefined) return loss === undefined ? { _tag: "Refuses", what: assumed } : { _tag: "Lost", prefix: undefined }
  const told = Zxid.format(last)
  const matching = expected.alternatives.flatMap((alternative) => {
    const { history } = alternative
    const count = countUpto(history, last)
    const end = history[count - 1]?.zxid ?? Zxid.zero
    const ends = Zxid.equal(end, last) || Zxid.isMarker(last)
    return ends && fingerprintAfter(history, count) === fingerprint ? [{ alternative, count }] : []
  })
  const [match] = matching
  if (match === undefined) return violated("RecoveryIsPrefix", `the state at ${told} is not the result of a prefix of the history`)
  if (loss !== undefined) return { _tag: "Lost", prefix: match.alternative.history.slice(0, match.count) }
  const kept = matching.find(({ alternative, count }) => count >= alternative.least)
  if (kept === undefined) {
    const { alternative, count } = match
    const lost = alternative.history[count]?.zxid ?? Zxid.zero
    return violated("KeepsWhatWasFlushed", `${Zxid.format(lost)} was flushed, but recovery ends with ${told}`)
  }
  const tail = kept.alternative.history.slice(0, kept.count).slice(-Math.max(1, window.length))
  if (window.some((zxid, index) => !Zxid.equal(zxid, tail[index]?.zxid ?? Zxid.none)))
    return violated("RecoveryIsPrefix", `the recovered recent commits are not the last transactions of the history up to ${told}`)
  for (const [name, value, { told: least, begun }] of [
    ["acceptedEpoch", accepted, expected.accepted],
    ["currentEpoch", current, expected.current],
  ] as const)
    if (value < least || value > begun)
      return violated(
        "EpochsNeverRegress",
        `${name} is ${value}, but ${least === begun ? `${least} was written` : `${least} was written, and ${begun} was being written`}`,
      )
  if (accepted < current) return violated("EpochsNeverRegress", `acceptedEpoch ${accepted} is below currentEpoch ${current}`)
  return { _tag: "Holds", ...kept }
}

/** Checks a recovery after a crash without damage. The server must start, and may only report what a crash explains. */
export const judgeCrash = (recovery: Recovery, expected: Expectation): Exclude<Verdict, { readonly _tag: "Refuses" }> => {
  const verdict = judge(recovery, expected)
  if (verdict._tag === "Refuses") return { _tag: "Violated", violation: { property: "Restartable", what: verdict.what } }
  if (verdict._tag === "Lost") {
    const what = `the server reports a loss: ${recovery._tag === "Recovered" ? recovery.notes.join("; ") : ""}`
    return expected.loss === "none" ? { _tag: "Violated", violation: { property: "CrashIsNoLoss", what } } : verdict
  }
  const unexplained = recovery._tag === "Recovered" ? recovery.notes.find((note) => !isExplainedByCrash(note)) : undefined
  if (verdict._tag === "Violated" || unexplained === undefined) return verdict
  return { _tag: "Violated", violation: { property: "Restartable", what: `no crash explains this: ${unexplained}` } }
}

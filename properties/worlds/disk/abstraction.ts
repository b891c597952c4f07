/** Describes the recoveries of the real storage code as states of module RecoveryProperties. */
import { posix } from "node:path"
import type { PlainData } from "../../../packages/tla/src/index.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import type { SubTxn, Txn, TxnRecord } from "../../../src/store/tree/txn.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { once } from "../../engine/plain.ts"
import { zxidNumber } from "../elections/abstraction/state.ts"
import { isAssumption } from "../../engine/recovery-notes.ts"
import type { Candidate } from "./formulas.ts"
import { countUpto, type Expectation, expectationKey, type History, historyKey, type Recovery } from "./judging.ts"
import { retained } from "./server.ts"

/** A start of the real code, and the guarantees that the server has given before. */
export type Observation = {
  readonly recovery: Recovery
  readonly expected: Expectation
  /** True if files were damaged or removed before the start. */
  readonly isDamaged?: boolean
  /** The result of a start from the same files, but with an older snapshot as the only one. */
  readonly older?: { readonly label: Zxid.Zxid; readonly recovery: Recovery }
  /** A learner's last transaction, and those that it gets from these logs. By default, the recovered recent commits count. */
  readonly diff?: readonly Zxid.Zxid[]
}

const setOf = (elements: readonly PlainData[]): PlainData => ({ "#set": elements })

const functionOf = (pairs: Iterable<readonly [PlainData, PlainData]>): PlainData => ({ "#fn": [...pairs] })

/** The operations of a transaction. The specification has no access control lists, and errors change nothing. */
const operationsOf = (txn: Txn | SubTxn, session: number): readonly { readonly path: string; readonly [field: string]: PlainData }[] => {
  const usual = { type: txn._tag, path: "/", owner: 0, number: 0, paths: setOf([]) }
  switch (txn._tag) {
    case "create":
      return [{ ...usual, path: txn.path, owner: txn.ephemeral ? session : 0, number: txn.parentCVersion }]
    case "delete":
      return [{ ...usual, path: txn.path }]
    case "setData":
      return [{ ...usual, path: txn.path, number: txn.version }]
    case "createSession":
      return [{ ...usual, owner: session }]
    case "closeSession":
      return [{ ...usual, owner: session, paths: setOf(txn.paths ?? []) }]
    case "multi":
      return txn.txns.flatMap((part) => operationsOf(part, session))
    case "setACL":
    case "error":
      return []
    default:
      throw new RangeError(`the specification has no transaction ${txn._tag}`)
  }
}

const constantsOf = once((history: History): Candidate["constants"] => {
  const operations = history.map(({ zxid, payload }) => {
    const { header, txn } = decodeTxn(payload) as TxnRecord
    return [zxidNumber(zxid), operationsOf(txn, Number(header.clientId))] as const
  })
  const paths = new Set(operations.flatMap(([, all]) => all.map(({ path }) => path)))
  return {
    Operations: functionOf(operations),
    Terms: [{ history: operations.map(([zxid]) => zxid) }],
    Parents: functionOf([...paths].map((path) => [path, posix.dirname(path)])),
    Retain: retained,
  }
})

/** True if the server may lack files. The expectation of a new server also allows a loss, but it has nothing to lose. */
const hasLostFiles = ({ isDamaged = false, expected: { loss, accepted } }: Observation): boolean =>
  isDamaged || loss === "uncleared" || (loss === "either" && accepted.told > 0)

/** The reason why the server does not rely on its files; empty if it does. The specification refuses files for which the code asks for a repair. */
const refusalOf = (recovery: Recovery, isLost: boolean): string => {
  if (recovery._tag !== "Recovered") return recovery.what
  const { loss, notes } = recovery
  const isDoubted = loss === "certain" || (isLost && loss !== undefined) || notes.some(isAssumption)
  return isDoubted ? notes.join("; ") || "the server reports a loss" : ""
}

/** The specification has no zxid with the counter 0. Such a zxid stands for the last transaction before it. */
const numberIn = (history: History, zxid: Zxid.Zxid): number =>
  zxidNumber(Zxid.isMarker(zxid) ? (history[countUpto(history, zxid) - 1]?.zxid ?? Zxid.zero) : zxid)

/** The result of the specification's Restore. */
const foundIn = (recovery: Recovery, history: History, isLost: boolean): PlainData => {
  const why = refusalOf(recovery, isLost)
  if (recovery._tag !== "Recovered" || why !== "") return { why }
  const { content, last, window } = recovery
  // After damage, a start can skip the newest snapshot. Then, as with a full window, the recent commits may begin anywhere.
  const base = (isLost ? undefined : recovery.base) ?? history[countUpto(history, last) - window.length - 1]?.zxid ?? Zxid.zero
  const nodes = content.nodes
    .filter(({ path }) => !path.startsWith("/zookeeper"))
    .map(({ path, stat: { czxid, mzxid, pzxid, version, cversion, ephemeralOwner } }) => {
      const zxids = { czxid: zxidNumber(czxid), mzxid: zxidNumber(mzxid), pzxid: zxidNumber(pzxid) }
      return [path, { ...zxids, version, cversion, owner: Number(ephemeralOwner) }] as const
    })
  const db = { nodes: functionOf(nodes), sessions: setOf(content.sessions.map(([id]) => Number(id))), zxid: numberIn(history, last) }
  return { why, db, base: numberIn(history, base), tail: window.map(zxidNumber) }
}

const stateOf = (observation: Observation, history: History, acknowledged: number): Candidate["state"] => {
  const { recovery, expected, older, diff } = observation
  const isLost = hasLostFiles(observation)
  const snapshot = (label: Zxid.Zxid, start: Recovery): PlainData => ({
    label: zxidNumber(label),
    there: "both",
    found: foundIn(start, history, isLost),
  })
  const started = recovery._tag === "Recovered" && refusalOf(recovery, isLost) === "" ? recovery : undefined
  // A server that does not rely on its files reports no epochs, so it cannot break a promise.
  const told = started === undefined ? { epoch: 0, current: 0 } : { epoch: expected.accepted.told, current: expected.current.told }
  return {
    disk: {
      snaps: [...(older === undefined ? [] : [snapshot(older.label, older.recovery)]), snapshot(started?.last ?? Zxid.zero, recovery)],
      accepted: { shown: started?.accepted ?? 0 },
      current: { shown: started?.current ?? 0 },
      window: (diff ?? started?.window ?? []).map(zxidNumber),
    },
    promised: { ...told, term: 1, count: acknowledged },
    faults: { lost: Number(isLost) },
  }
}

const resultKey = (recovery: Recovery, isLost: boolean): unknown =>
  recovery._tag === "Recovered" && refusalOf(recovery, isLost) === ""
    ? [recovery.fingerprint, recovery.last, recovery.base, recovery.window, recovery.accepted, recovery.current]
    : "refused"

/** A text that is equal for observations that the formulas cannot tell apart. */
export const observationKey = (observation: Observation): string => {
  const { recovery, expected, older, diff } = observation
  const isLost = hasLostFiles(observation)
  const results = [resultKey(recovery, isLost), older && [older.label, resultKey(older.recovery, isLost)], diff]
  return JSON.stringify([results, isLost, expectationKey({ ...expected, kept: [] })])
}

/** For each observation, a candidate for each possible history that has the last recovered transaction. */
export const candidatesOf = (observations: readonly Observation[]): readonly (readonly Candidate[])[] => {
  // New constants take much longer than a new state, so a history uses those of its longest continuation.
  const histories = new Set(observations.flatMap(({ expected }) => expected.alternatives.map(({ history }) => history)))
  const longestFirst = [...histories].toSorted((one, other) => other.length - one.length)
  const continued = (history: History): History => longestFirst.find((one) => historyKey(one, history.length) === historyKey(history))!
  return observations.map((observation) => {
    const { recovery, expected } = observation
    const last = recovery._tag === "Recovered" && refusalOf(recovery, hasLostFiles(observation)) === "" ? recovery.last : Zxid.zero
    return expected.alternatives
      .filter(({ history }) => Zxid.isMarker(last) || history.some(({ zxid }) => Zxid.equal(zxid, last)))
      .map(({ history, least }) => ({ constants: constantsOf(continued(history)), state: stateOf(observation, history, least) }))
  })
}

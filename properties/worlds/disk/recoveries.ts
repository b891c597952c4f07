/** Crashes a server at every point of a sequence of operations, and describes its recoveries in the terms of module RecoveryProperties. */
import { posix } from "node:path"
import type { PlainData } from "../../../packages/tla/src/index.ts"
import type { SubTxn, Txn, TxnRecord } from "../../../src/store/tree/txn.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { EnterWorld } from "../server/system/install.ts"
import { zxidNumber } from "../elections/abstraction/state.ts"
import { type Attempt, attempt, type Tried } from "./crashes.ts"
import type { Alternative, Recovery } from "./judging.ts"

/** One recovery. `found` is a result of the specification's Restore, and `promises` has the possible values of its variable `promised`. */
export type Recovered = {
  readonly isInHistory: boolean
  readonly found: PlainData
  readonly promises: readonly PlainData[]
  readonly causes: readonly string[]
}

/** The different recoveries, and the constants that describe the transactions of the run. */
export type Recoveries = Tried & {
  readonly recoveries: readonly Recovered[]
  readonly constants: Readonly<Record<"Operations" | "Terms" | "Parents", PlainData>>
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

const foundIn = (recovery: Recovery): PlainData => {
  if (recovery._tag !== "Recovered") return { why: recovery.what }
  // The specification refuses such files.
  if (recovery.loss === "certain") return { why: recovery.notes.join("; ") }
  const { content, last, base, window } = recovery
  const nodes = content.nodes
    .filter(({ path }) => !path.startsWith("/zookeeper"))
    .map(({ path, stat: { czxid, mzxid, pzxid, version, cversion, ephemeralOwner } }) => {
      const zxids = { czxid: zxidNumber(czxid), mzxid: zxidNumber(mzxid), pzxid: zxidNumber(pzxid) }
      return [path, { ...zxids, version, cversion, owner: Number(ephemeralOwner) }] as const
    })
  const db = { nodes: functionOf(nodes), sessions: setOf(content.sessions.map(([id]) => Number(id))), zxid: zxidNumber(last) }
  return { why: "", db, base: base === undefined ? 0 : zxidNumber(base), tail: window.map(zxidNumber) }
}

/** In the sequence, a zxid must always follow the same transactions, as in a run of an ensemble. */
export const recoveriesIn = async (enterWorld: EnterWorld, given: Omit<Attempt, "crashes">): Promise<Recoveries> => {
  const operations = new Map<number, ReturnType<typeof operationsOf>>()
  const terms = new Map<string, { readonly term: number; readonly history: readonly number[] }>()
  const promiseOf = ({ history, least }: Alternative): PlainData => {
    const zxids = history.map(({ zxid }) => zxidNumber(zxid))
    let known = terms.get(zxids.join())
    if (known === undefined) {
      terms.set(zxids.join(), (known = { term: terms.size + 1, history: zxids }))
      for (const { zxid, payload } of history) {
        const { header, txn } = decodeTxn(payload) as TxnRecord
        operations.set(zxidNumber(zxid), operationsOf(txn, Number(header.clientId)))
      }
    }
    return { term: known.term, count: least }
  }
  const recoveries = new Map<string, Recovered>()
  const tried = await attempt(enterWorld, { ...given, crashes: 1 }, (recovery, { alternatives }, causes) => {
    const promises = alternatives.map(promiseOf)
    const state =
      recovery._tag === "Recovered" ? [recovery.fingerprint, recovery.loss, recovery.last, recovery.base, recovery.window] : recovery.what
    const key = JSON.stringify([state, promises])
    const zxid = recovery._tag === "Recovered" ? zxidNumber(recovery.last) : 0
    const isInHistory = zxid === 0 || alternatives.some(({ history }) => history.some((txn) => zxidNumber(txn.zxid) === zxid))
    if (!recoveries.has(key)) recoveries.set(key, { isInHistory, found: foundIn(recovery), promises, causes })
  })
  const paths = new Set([...operations.values()].flat().map(({ path }) => path))
  const constants = {
    Operations: functionOf(operations),
    Terms: [...terms.values()].map(({ history }) => ({ history })),
    Parents: functionOf([...paths].map((path) => [path, posix.dirname(path)])),
  }
  return { ...tried, recoveries: [...recoveries.values()], constants }
}

/** The bounds of the exploration of Zab. Those with the names of models have their constants, which tests check. */
import { ensembleOf } from "../../../../src/base/ensemble.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { membersOf } from "../../../engine/ensembles.ts"
import { counterLimit } from "../../elections/abstraction/state.ts"
import { type Faults, first, noFaults, type Rules, type Setting, stageOf, started, type World } from "../world/world.ts"

/** A bound: the constants of a run, as in the specification. `Setting` explains the fields that both types have. */
export type Bound = Omit<Setting, "ensemble" | "initialHistory" | "initialEpoch" | "rules"> & {
  readonly servers: number
  /** The id of the first observer. All servers with higher ids are observers, too. */
  readonly firstObserver?: number
  /** The zxids at the start, as `counterLimit * epoch + counter`. Server 1 has proposed these transactions. */
  readonly history: readonly number[]
  readonly logs?: Readonly<Record<number, readonly number[]>>
  /** The weights of voters that differ from 1, by id. */
  readonly weights?: Readonly<Record<number, number>>
}

const oneTxn: Faults = { ...noFaults, txns: 1 }

/** Three voters with one transaction of epoch 1. The leader of epoch 2 can propose one more transaction, and there are no faults. */
const plain: Bound = {
  servers: 3,
  history: [counterLimit + 1],
  windowSize: 5,
  maxEpoch: 2,
  budget: oneTxn,
  splitFlush: false,
  commitThread: false,
}

const [first1, second1] = [counterLimit + 1, counterLimit + 2]

/** Two committed transactions, of which server 3 has only the first. */
const lagging: Bound = { ...plain, history: [first1, second1], logs: { 3: [first1] } }

/** Server 3 has a transaction that no other server has. */
const ahead: Bound = { ...plain, logs: { 3: [first1, second1] } }

const threads = { splitFlush: true, commitThread: true } as const

/** All bounds. Those with the prefix `sync` have the names and the constants of models. */
const bounds = {
  sync: plain,
  "sync-ahead": { ...ahead, commitThread: true },
  "sync-crash": { ...plain, budget: { ...oneTxn, crash: 1 } },
  "sync-any-leader": { ...lagging, maxEpoch: 3, budget: noFaults, anyLeader: true },
  "sync-cut": { ...plain, budget: { ...noFaults, cut: 1 } },
  "sync-four": { ...lagging, servers: 4, budget: noFaults },
  "sync-four-commit": { ...plain, servers: 4, onlyLeader: 1 },
  "sync-five": { ...plain, servers: 5, onlyLeader: 1, budget: noFaults },
  "sync-five-commit": { ...lagging, servers: 5, onlyLeader: 1, absent: [4, 5], budget: { ...noFaults, txns: 2 } },
  "sync-heavy": { ...plain, weights: { 1: 3 } },
  "sync-lagging": lagging,
  "sync-leave": { ...plain, budget: { ...noFaults, leave: 1 } },
  "sync-observer": { ...plain, firstObserver: 3 },
  "sync-power": { ...lagging, ...threads, budget: { ...noFaults, power: 1 } },
  "sync-snap": { ...lagging, ...threads, windowSize: 1 },
  "sync-three-epochs": { ...plain, maxEpoch: 3, budget: { ...noFaults, leave: 1 } },
  writes: { ...plain, budget: { ...oneTxn, txns: 2 } },
  "write-crash-three-epochs": { ...plain, maxEpoch: 3, budget: { ...oneTxn, crash: 1 } },
  "write-crash-two-txns": { ...plain, maxEpoch: 3, budget: { ...oneTxn, crash: 1, txns: 2 } },
  "write-power": { ...plain, ...threads, budget: { ...oneTxn, power: 1 } },
  "write-cut": { ...plain, budget: { ...oneTxn, cut: 1 } },
  "write-leave": { ...plain, budget: { ...oneTxn, leave: 1 } },
  "write-leave-three-epochs": { ...plain, maxEpoch: 3, budget: { ...oneTxn, leave: 1 } },
  "leave-twice": { ...plain, budget: { ...noFaults, leave: 2 } },
  "observer-crash": { ...plain, firstObserver: 3, budget: { ...oneTxn, crash: 1 } },
  "observer-writes": { ...plain, servers: 4, firstObserver: 4 },
  counter: { ...plain, lastCounter: 1, budget: { ...oneTxn, txns: 2 } },
  "lagging-leave": { ...lagging, budget: { ...noFaults, leave: 1 } },
  "lagging-crash": { ...lagging, maxEpoch: 3, budget: { ...noFaults, crash: 1 } },
  snap: { ...lagging, windowSize: 0 },
  "snap-leave": { ...lagging, windowSize: 0, budget: { ...noFaults, leave: 1 } },
  "snap-crash": { ...lagging, windowSize: 1, logs: { 3: [] }, budget: { ...oneTxn, crash: 1 } },
  "snap-power": { ...lagging, windowSize: 0, budget: { ...oneTxn, power: 1 } },
  "snap-threads": { ...plain, windowSize: 0, commitThread: true },
  "snap-threads-writes": { ...plain, windowSize: 0, commitThread: true, budget: { ...oneTxn, txns: 2 } },
  ahead,
  "ahead-any-leader": { ...ahead, maxEpoch: 3, budget: noFaults, anyLeader: true },
} as const satisfies Readonly<Record<string, Bound>>

export type BoundName = keyof typeof bounds

export const boundNames = Object.keys(bounds) as readonly BoundName[]

export const boundNamed = (name: BoundName): Bound => bounds[name]

/** True if the specification has a model with this name and these constants. */
export const isModel = (name: BoundName): boolean => name === "sync" || name.startsWith("sync-")

export const isBoundName = (name: string): name is BoundName => Object.hasOwn(bounds, name)

const txnOf = (number: number): Txn => ({
  zxid: { epoch: Math.floor(number / counterLimit), counter: number % counterLimit },
  payload: 1,
})

export const firstWorld = (bound: Bound, rules: Rules): World => {
  const { servers: count, firstObserver = count + 1, weights, history, logs, lastCounter = counterLimit - 1 } = bound
  const members = membersOf({ voters: firstObserver - 1, observers: count + 1 - firstObserver, weighting: "even" })
  const ensemble = ensembleOf(members.map((member) => ({ ...member, weight: weights?.[member.id] ?? member.weight })))
  const stage = stageOf({ ...bound, ensemble, initialHistory: history.map(txnOf), initialEpoch: 1, lastCounter, rules })
  const world = first(stage)
  const servers = world.servers.map(({ disk }, position) => {
    const log = (logs?.[position + 1] ?? history).map(txnOf)
    return started(stage, position, { ...disk, log, flushed: log.length })
  })
  return { ...world, servers }
}

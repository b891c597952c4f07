/**
 * A simulated ensemble between two elections as one value: servers with their disks and trees, the connections between leaders and learners, and the number of
 * faults so far. (Spec: the variables of module SyncState.) Servers are identified by their position in the ensemble. The payload of a transaction is the id of
 * the server that proposed it.
 */
import { type Ensemble, isQuorum, isQuorumOf } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Declared } from "../../../../src/protocol/subject.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { type Rules as ZabRules, rules as zabRules } from "../../../../src/protocol/zookeeper/zab/rules.ts"
import {
  above,
  initial,
  lastOf,
  lastZxidOf,
  type Recovered,
  type Settings,
  type State,
} from "../../../../src/protocol/zookeeper/zab/state.ts"
import { createZab } from "../../../../src/protocol/zookeeper/zab/zab.ts"
import { checkSize, isCut, pairBit, type Position } from "../../../engine/pairs.ts"
import { type Machine, type Task, withCommitThread } from "./machine.ts"

export { isCut, pairBit, type Position }

/** The number of faults, or their limits. `leave` counts roles that end without a reason. (Spec: faults, Budget, MaxTxns.) */
export type Faults = {
  readonly crash: number
  readonly power: number
  readonly cut: number
  readonly leave: number
  readonly txns: number
}

/** The rules for disks and restarts, which are outside of src/protocol/zookeeper/zab: those of the protocol or of a mutant. */
export type DiskRules = {
  /** True if a server starts although its last transaction has a later epoch than currentEpoch. */
  readonly startsAheadOfEpoch: boolean
  /** True if an installed snapshot survives a power loss. */
  readonly snapshotsAreSynced: boolean
  /** The part of the log that is kept when a snapshot is installed. */
  readonly logBesideSnapshot: (log: readonly Txn[], label: Zxid.Zxid) => readonly Txn[]
  /** The entries of the log that count as recent commits: in the protocol only those after the snapshot, in a mutant all. */
  readonly windowOf: (label: Zxid.Zxid, log: readonly Txn[]) => readonly Txn[]
  /** True if a role ends only after the log thread has finished. */
  readonly drains: boolean
}

/** Another implementation. If it does not play all roles, it plays the learners. */
type Implementation = { readonly file: string; readonly declared: Required<Declared>; readonly playsAllRoles: boolean }

/** The rules of all servers and disks. */
export type Rules = {
  readonly zab: ZabRules
  readonly disk: DiskRules
  /** Wraps the state machine. Only mutants use this to change its steps. */
  readonly around: (machine: Machine) => Machine
  /** The tested implementation; missing for the servers of src/ and their mutants. */
  readonly subject?: Implementation
}

export const protocol: Rules = {
  zab: zabRules,
  disk: {
    startsAheadOfEpoch: true,
    snapshotsAreSynced: true,
    logBesideSnapshot: () => [],
    windowOf: (label, log) => above(log, label),
    drains: true,
  },
  around: (machine) => machine,
}

export type Setting = {
  readonly ensemble: Ensemble
  readonly initialHistory: readonly Txn[]
  readonly initialEpoch: number
  readonly windowSize: number
  readonly maxEpoch: number
  readonly budget: Faults
  /** True if writing and flushing the log are separate steps. */
  readonly splitFlush: boolean
  /** True if a thread of its own applies committed transactions, as on Apache's servers. */
  readonly commitThread: boolean
  /** True if every voter with a weight above 0 can become leader, whatever its history. (Spec: MayLead.) */
  readonly anyLeader?: boolean
  /** The id of the only server that becomes leader, and the ids of servers that never follow. (Spec: MayLead, MayConnect.) */
  readonly onlyLeader?: number
  readonly absent?: readonly number[]
  /** The highest counter of a zxid; undefined for the limit of real servers. */
  readonly lastCounter?: number | undefined
  /** Only if transactions can change the members: those after a history. `ensemble` then has all servers of the run. */
  readonly membersAfter?: (history: readonly Txn[]) => Ensemble
  /** Only if an operator changes the members by restarts: the list in the new files, whose quorums count too. */
  readonly relisted?: Ensemble
  readonly rules: Rules
}

export type Stage = Setting & { readonly zab: Machine; readonly settings: readonly Settings[]; readonly count: number }

/** A disk: the epoch files, the newest installed snapshot, the entries of the log, and the number of flushed ones. */
export type Disk = {
  readonly accepted: number
  readonly current: number
  readonly snap: readonly Txn[]
  readonly log: readonly Txn[]
  readonly flushed: number
}

export type Server = {
  readonly disk: Disk
  /** The state of the process; undefined if the server refuses to start with its files. */
  readonly peer: State | undefined
  readonly tree: readonly Txn[]
  readonly todo: readonly Task[]
  /** Only for server state machines: the tree together with the early commits, if there are any. (Spec: KnownEarly in module EarlyCommit.) */
  readonly shown?: readonly Txn[]
  /** Only for server state machines: a leader's last notice to each follower, by id. (Spec: announced in module EarlyCommit.) */
  readonly announced?: Readonly<Record<number, Txn["zxid"]>> | undefined
  /** Only for server state machines: true from a loss of files until the return. (Spec: lost in module RepairCore.) */
  readonly isLost?: boolean | undefined
  /** Only for server state machines: the highest epoch that the server had promised before a loss of files. */
  readonly forgotten?: number | undefined
  /** Only for server state machines. A server can be under repair although it has lost nothing. (Spec: IsUnderRepair in module SyncProperties.) */
  readonly isUnderRepair?: boolean | undefined
  /** Only for server state machines: true from the end of a role until the server leaves it. (Spec: IsLeaving in module SyncProperties.) */
  readonly isLeaving?: true
}

/** An established epoch, with its leader and its initial history. Only properties read it. */
export type Established = { readonly epoch: number; readonly leader: number; readonly history: readonly Txn[] }

export type World = {
  readonly stage: Stage
  readonly servers: readonly Server[]
  /** The unread packets from server `s` to server `d` are at index `s * count + d`. */
  readonly channels: readonly (readonly Packet[])[]
  /** The disconnected pairs of servers, as bits: see `pairBit`. */
  readonly cut: number
  readonly faults: Faults
  readonly initial: readonly Established[]
  /** The longest committed history. Only properties read it. */
  readonly committed: readonly Txn[]
}

/** Practically unlimited faults, for simulations. */
export const unbounded = { crash: 1e9, power: 1e9, cut: 1e9, leave: 1e9, txns: 1e9 }

export const noFaults: Faults = { crash: 0, power: 0, cut: 0, leave: 0, txns: 0 }

export const stageOf = (setting: Setting): Stage => {
  const { ensemble, windowSize, maxEpoch, commitThread, rules } = setting
  checkSize(ensemble.members)
  // The state machine of src/ gets only its own inputs: the wrappers handle the others.
  const zab = rules.around(createZab(rules.zab) as Machine)
  return {
    ...setting,
    // Another implementation handles the input `Apply` itself, if it supports a separate thread.
    zab: commitThread && rules.subject?.playsAllRoles !== true ? withCommitThread(zab) : zab,
    settings: ensemble.members.map(({ id }): Settings => ({
      ensemble,
      self: id,
      configuration: "",
      windowSize,
      lastCounter: setting.lastCounter ?? 0xffff_ffff,
      lastEpoch: maxEpoch,
    })),
    count: ensemble.members.length,
  }
}

/** The history that a server recovers from a snapshot and a log. (Spec: Recovered.) */
export const recovered = (snap: readonly Txn[], log: readonly Txn[]): readonly Txn[] =>
  snap.length === 0 ? log : [...snap, ...above(log, lastZxidOf(snap))]

/** The history on a disk. (Spec: History.) */
export const historyOf = ({ snap, log }: Disk): readonly Txn[] => recovered(snap, log)

/** The part of the history that certainly survives a power loss: the snapshot and the flushed entries of the log. (Spec: Durable.) */
export const durableOf = ({ snap, log, flushed }: Disk): readonly Txn[] => recovered(snap, log.slice(0, flushed))

/** The recent commits that a server recovers. (Spec: RecoveredWindow.) */
export const windowOf = ({ rules, windowSize }: Stage, { snap, log }: Disk): readonly Txn[] =>
  lastOf(rules.disk.windowOf(lastZxidOf(snap), log), windowSize)

export const recoveredFrom = (stage: Stage, disk: Disk): Recovered => ({
  acceptedEpoch: disk.accepted,
  currentEpoch: disk.current,
  lastZxid: lastZxidOf(historyOf(disk)),
  base: lastZxidOf(disk.snap),
  window: windowOf(stage, disk),
})

/** A server after its start. (Spec: Restart.) */
export const started = (stage: Stage, position: Position, disk: Disk): Server => {
  const tree = historyOf(disk)
  const settings = stage.settings[position]
  const refuses = !stage.rules.disk.startsAheadOfEpoch && lastZxidOf(tree).epoch > disk.current
  const peer = settings === undefined || refuses ? undefined : initial(settings, recoveredFrom(stage, disk))
  return { disk, peer, tree, todo: [] }
}

/** The initial state: all servers are LOOKING. (Spec: Init.) */
export const first = (stage: Stage): World => {
  const { initialEpoch: epoch, initialHistory: log } = stage
  const disk: Disk = { accepted: epoch, current: epoch, snap: [], log, flushed: log.length }
  return {
    stage,
    servers: stage.settings.map((_, position) => started(stage, position, disk)),
    channels: Array.from({ length: stage.count * stage.count }, () => []),
    cut: 0,
    faults: noFaults,
    initial: [],
    committed: log,
  }
}

/** True if these servers are a quorum of the members after a history. */
export const isQuorumAfter = ({ ensemble, membersAfter }: Stage, history: readonly Txn[], has: (at: Position) => boolean): boolean =>
  membersAfter === undefined ? isQuorum(ensemble, has) : isQuorumOf(membersAfter(history), (id) => has(ensemble.positions.get(id)!))

/** All ids are below this number. The payload of a change of members adds a multiple of it to the id of its proposer. */
export const idLimit = 8

export const proposerOf = ({ payload }: Txn): number => (payload as number) % idLimit

/** The payload of the transactions of other ensembles. */
export const foreignPayload = 0

/** True if a server has another ensemble's history instead of its own, and serves nobody with it. */
export const hasForeignFiles = ({ isLost, peer, tree }: Server): boolean =>
  isLost === true && peer?.phase !== "BROADCAST" && tree[0]?.payload === foreignPayload

export const idOf = ({ stage }: World, position: Position): number => stage.ensemble.members[position]?.id ?? 0

/** The position of the leader that a server follows; undefined if it follows none. */
export const leaderOf = (world: World, learner: Position): Position | undefined => {
  const peer = world.servers[learner]?.peer
  return peer?.role === "FOLLOWING" ? world.stage.ensemble.positions.get(peer.leader) : undefined
}

/** True if the leader counts this learner as connected, even if the connection has ended. (Spec: Serves.) */
export const serves = (world: World, leader: Position, learner: Position): boolean => {
  const peer = world.servers[leader]?.peer
  return peer?.role === "LEADING" && peer.learners[learner] !== undefined
}

/** True if the connection is open on both sides. (Spec: Open.) */
export const isOpen = (world: World, leader: Position, learner: Position): boolean =>
  serves(world, leader, learner) && leaderOf(world, learner) === leader && !isCut(world, leader, learner)

export const channelOf = (world: World, from: Position, to: Position): readonly Packet[] =>
  world.channels[from * world.stage.count + to] ?? []

export const isPrefix = (one: readonly Txn[], other: readonly Txn[]): boolean =>
  one.length <= other.length && one.every((txn, at) => sameTxn(txn, other[at]))

export const sameTxn = (one: Txn, other: Txn | undefined): boolean =>
  other !== undefined && Zxid.equal(one.zxid, other.zxid) && one.payload === other.payload

/**
 * A simulated ensemble of server state machines. Each one consists of its disk, its tree, and the state machine of src/protocol/server, which real
 * servers also run. A state consists of parts at fixed places, so that the search can store and compare them separately. Servers are
 * identified by their position in the ensemble.
 */
import { usualSizes } from "../../../src/base/sizes.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { createServer as createAdapted } from "../../../src/protocol/adapter.ts"
import type { RoleSettings } from "../../../src/protocol/extensions/border.ts"
import type { StoredIdentity } from "../../../src/protocol/extensions/identity/state.ts"
import type { Origin } from "../../../src/protocol/extensions/messages.ts"
import type { Timer } from "../../../src/protocol/server/executor.ts"
import { type Rules as ServerRules, rules as serverRules } from "../../../src/protocol/server/rules.ts"
import { createServer, createZab, initial } from "../../../src/protocol/server/server.ts"
import type { RepairTask, Server as StateMachine, Settings as ServerSettings, State } from "../../../src/protocol/server/state.ts"
import { times } from "../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { createPeer } from "../../../src/protocol/zookeeper/peer/peer.ts"
import { pauses } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { ServingMode } from "../../../src/protocol/zookeeper/peer/state.ts"
import type { VersionedConfiguration } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import type { Zab as ZabMachine } from "../../../src/protocol/zookeeper/zab/zab.ts"
import type { Place } from "../../engine/explorer/cached.ts"
import type { Machine, Task } from "../zab/world/machine.ts"
import * as Zab from "../zab/world/world.ts"
import { handOverSettings } from "./handover.ts"
import { type Files, type PendingLoss, withoutEpochs } from "./loss.ts"

export type Position = Zab.Position

/** One server. While it is down, it has only its disk. */
export type Server = Pick<Zab.Server, "disk" | "tree" | "isLost" | "forgotten"> & {
  /** The unfinished tasks of the log thread. */
  readonly todo: readonly (Task | Extract<RepairTask, { _tag: "ClearLoss" | "StoreIdentity" }>)[]
  /** The state of the process; undefined while the server is down. */
  readonly peer: State | undefined
  /** A learner's packets that wait until its leader accepts the connection; undefined if the server is not connecting to a leader. */
  readonly unsent: readonly Packet[] | undefined
  /** The timers that are set, as bits. Only these can end. */
  readonly timers: number
  /** The number of inputs that a learner has received of those that Apache's leader would send for the oldest packets; see apache-leader.ts. */
  readonly arrived: number
  /** The mode in which the server serves clients, by its outputs; undefined if it serves nobody. */
  readonly serving: ServingMode | undefined
  /** Missing if the files are those of an intact server. */
  readonly loss?: PendingLoss | undefined
  /** The records of the ensemble on the disk. */
  readonly identity?: StoredIdentity | undefined
  /** Only with membership changes: the configuration in the server's files. */
  readonly inFiles?: VersionedConfiguration | undefined
  /** True while a learner's request for a transaction is on its way to the leader. */
  readonly isRequesting?: boolean
  /** The assertion of the state machine that has failed. */
  readonly failed?: string
}

/** True if the tree of a follower has early commits for which no COMMIT has arrived yet. */
export const isAheadOfZab = ({ peer }: Server): boolean =>
  peer?.earlyCommit !== undefined && Zxid.compare(peer.earlyCommit.shown, peer.zab.processed) > 0

/** The bits of the timers that can end here. The others are about a shutdown, members, and servers that cannot be reached. */
export const timerBits: Readonly<Partial<Record<Timer, number>> & Record<"election" | "role" | "readOnly" | "repair", number>> = {
  election: 1,
  role: 2,
  readOnly: 4,
  repair: 16,
}

/** The timers of the event `TimerEnds`, by its field `other`. 0 is the timer of the election or of the role. */
export const otherTimers = [undefined, "readOnly", "repair"] as const

/** The further bit of an election's timer of 0 ms. */
export const atOnceBit = 8

/** A server that is down. */
export const down = (files: Files): Server => ({
  ...files,
  peer: undefined,
  tree: [],
  todo: [],
  unsent: undefined,
  timers: 0,
  arrived: 0,
  serving: undefined,
})

/** The disconnected pairs of servers, as bits, and the number of faults. */
export type Rest = Pick<Zab.World, "cut" | "faults">

/** Values that only properties need. */
export type Ghosts = Pick<Zab.World, "initial" | "committed">

/** The rules of all servers and disks. */
export type Rules = {
  readonly server: ServerRules
  readonly disk: Zab.DiskRules
  /** True if a starting server flushes the log that it has read. */
  readonly flushesAtStart: boolean
  /** Wraps the state machine. Only mutants use this to change its behaviour. */
  readonly around: (machine: StateMachine) => StateMachine
  /** The same for the part of Zab. Its additional inputs and outputs pass through the state machine of the server. */
  readonly aroundZab: (machine: Machine) => Machine
  /** Another implementation, which replaces the state machine. */
  readonly subject?: StateMachine
}

/** The rules of the protocol, without mutants. */
export const protocol: Rules = {
  server: serverRules,
  disk: Zab.protocol.disk,
  flushesAtStart: true,
  around: (machine) => machine,
  aroundZab: (machine) => machine,
}

/** The events that only some runs have. Each one is possible in every process, and multiplies the number of states. */
export type Conditions = {
  /** True if servers notice that the election port of another one is gone, and a timer of 0 ms can end before a notification arrives. */
  readonly endsEarly: boolean
  /** True if other events can happen during the pause of a learner that loses its leader again and again. Otherwise, it takes no time. */
  readonly pauses: boolean
  /** True if a disk can take longer than a half tick after the end of a role, so that its server withdraws. */
  readonly hangs: boolean
  /** True if servers without a leader serve read-only clients. */
  readonly readOnly: boolean
  /** True if leaders synchronize learners as Apache's do, and some disks cannot truncate their logs. */
  readonly apacheLeaders: boolean
}

/** The constants of a run, without the rules. */
export type Setting = Omit<Zab.Setting, "rules" | "anyLeader" | "commitThread"> &
  Conditions & {
    /** The highest election round in which events happen. A run ends when a server begins the next one by its own decision. */
    readonly maxRound: number
    /** The counter of the transaction with which each leader hands over to a successor; see handover.ts. */
    readonly handOverAt: number | undefined
    /** True for subjects, and for stored runs of earlier versions. Their leaders are told to resign, with the input `QuorumLost`. */
    readonly hasShortCuts: boolean
    /** True if leaders are also told that a reconfiguration has removed them. Such a leader stays a voter. Needs `hasShortCuts`. */
    readonly removesLeaders: boolean
    /** The servers that can lose their files: any, or only as many that the intact ones stay a quorum. Undefined for none. */
    readonly losses: "minority" | "any" | undefined
    /** True if the servers know the ids of ensembles, and fill quorums. Otherwise they are like Apache's servers and earlier versions. */
    readonly identities: boolean
    /** Eight bits. A leader is asked for a notice after a flush if the bit of its last counter, modulo 8, is set. */
    readonly notices: number
    /** True if the servers are ZooKeeper's peer, without any extension. */
    readonly isPlain: boolean
    /** The highest counter of a zxid; undefined for the limit of real servers. */
    readonly lastCounter: number | undefined
    /** The accepted epochs at the start, by position. */
    readonly promised: readonly number[]
    /** The logs at the start, by position. */
    readonly logs: readonly Zab.Disk["log"][]
  }

/** A notification on its way. */
export type Sent = Notification & { readonly origin?: Origin }

/** The places of the parts in a state. `width` is the number of places. */
export type Layout = {
  readonly width: number
  readonly server: (position: Position) => Place<Server>
  /** Packets from one server to another on the quorum port, the oldest first. */
  readonly channel: (from: Position, to: Position) => Place<readonly Packet[]>
  /** The newest notification from one server to another that has not arrived. A newer one replaces it, as in the send queue. */
  readonly wire: (from: Position, to: Position) => Place<Sent | undefined>
  readonly rest: Place<Rest>
  readonly ghosts: Place<Ghosts>
}

/** The constants, and values that are derived from them. */
export type Stage = Setting & {
  readonly count: number
  readonly machine: StateMachine
  readonly settings: readonly ServerSettings[]
  readonly layout: Layout
  readonly flushesAtStart: boolean
  /** The constants of the simulation of Zab, whose disks and properties also apply here. */
  readonly zab: Zab.Stage
}

const layoutOf = (count: number): Layout => {
  const pair = (from: Position, to: Position): number => from * (count - 1) + (to < from ? to : to - 1)
  const pairs = count * (count - 1)
  const rest = count + 2 * pairs
  return {
    width: rest + 2,
    server: (position) => position,
    channel: (from, to) => count + pair(from, to),
    wire: (from, to) => count + pairs + pair(from, to),
    rest,
    ghosts: rest + 1,
  }
}

/** The limits of a process with `tickTime=2000`, `initLimit=10`, `syncLimit=5` and `zookeeper.observer.election.DelayMs=0`. */
export const roleSettings = {
  ...pauses,
  initLimitMs: 20_000,
  tickMs: 2000,
  syncLimitMs: 10_000,
  shutdownMs: 10_000,
  unloggedBytesMax: usualSizes.protocol.unloggedBytesMax,
  observerDelayMs: 0,
  readOnlyAfterMs: null,
  asksStandalone: true,
} as const satisfies RoleSettings

/** ZooKeeper's peer. Its state also has the first values of the extensions, because the world reads them. */
export const plainPeer = (rules: ServerRules, zab?: ZabMachine): StateMachine => {
  const { start, step } = createPeer(rules, zab) as unknown as StateMachine
  return {
    start: (settings, recovered) => {
      const result = start(settings, recovered)
      return { ...result, state: { ...initial(settings, recovered), ...result.state } }
    },
    step,
  }
}

/** Derives the stage from the constants. */
export const stageOf = (setting: Setting, rules: Rules): Stage => {
  const { ensemble } = setting
  const create: typeof createServer = setting.isPlain
    ? (own) => plainPeer(own)
    : setting.hasShortCuts
      ? (createAdapted as unknown as typeof createServer)
      : createServer
  const server = rules.around(create(rules.server, rules.aroundZab(createZab(rules.server.zab) as Machine) as ZabMachine))
  const zab = Zab.stageOf({
    ...setting,
    // The property Integrity accepts only transactions that were proposed, or that existed at the start.
    initialHistory: setting.logs.reduce((longest, log) => (log.length > longest.length ? log : longest), setting.initialHistory),
    commitThread: false,
    anyLeader: true,
    rules: { ...Zab.protocol, zab: rules.server.zab, disk: rules.disk },
  })
  return {
    ...setting,
    count: zab.count,
    machine: rules.subject ?? server,
    settings: zab.settings.map((own) => ({
      election: { ensemble, self: own.self, configuration: "", ...times },
      zab: { ...own, lastCounter: setting.lastCounter ?? own.lastCounter },
      role: setting.readOnly ? { ...roleSettings, readOnlyAfterMs: roleSettings.tickMs } : roleSettings,
      ...(setting.handOverAt === undefined ? {} : handOverSettings(ensemble, own.self, setting.handOverAt)),
    })),
    layout: layoutOf(zab.count),
    flushesAtStart: rules.flushesAtStart,
    zab,
  }
}

/** A connection without packets. All of them are the same object, so that comparisons are fast. */
export const silent: readonly Packet[] = []

/** A state: its parts by place. */
export type World = { readonly stage: Stage; readonly parts: readonly unknown[] }

/** The part at a place. */
export const partOf = <P>({ parts }: World, place: Place<P>): P => parts[place] as P

/** The initial state: all servers are down. */
export const first = (stage: Stage): World => {
  const { layout, count, initialEpoch: epoch, initialHistory } = stage
  const parts: unknown[] = Array.from({ length: layout.width }, () => undefined)
  const put = <P>(place: Place<P>, part: P): void => void (parts[place] = part)
  for (let at = 0; at < count; at++) {
    const log = stage.logs[at] ?? initialHistory
    const disk = { accepted: stage.promised[at] ?? epoch, current: epoch, snap: [], log, flushed: log.length }
    put(layout.server(at), down(epoch === 0 ? { disk, loss: withoutEpochs } : { disk }))
    for (let to = 0; to < count; to++) if (to !== at) put(layout.channel(at, to), silent)
  }
  put(layout.rest, { cut: 0, faults: Zab.noFaults })
  put(layout.ghosts, { initial: [], committed: initialHistory })
  return { stage, parts }
}

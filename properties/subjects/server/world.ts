/**
 * A simulated ensemble of complete servers. Each one consists of its disk, its tree, and the state machine of src/server, which real
 * servers also run. A state consists of parts at fixed places, so that the search can store and compare them separately. Servers are
 * identified by their position in the ensemble.
 */
import type { Settings as ServerSettings, Server as StateMachine, State } from "../../../src/server/state.ts"
import type { Timer } from "../../../src/server/executor.ts"
import { createServer } from "../../../src/server/server.ts"
import { type Rules as ServerRules, rules as serverRules } from "../../../src/server/rules.ts"
import { times } from "../../../src/election/election.ts"
import type { Notification } from "../../../src/election/notification.ts"
import type { Packet } from "../../../src/zab/packet.ts"
import { createZab, type Zab as ZabMachine } from "../../../src/zab/zab.ts"
import type { Place } from "../../explorer/cached.ts"
import type { Machine, Task } from "../zab/world/machine.ts"
import * as Zab from "../zab/world/world.ts"

export type Position = Zab.Position

/** One server. While it is down, it has only its disk. */
export type Server = Pick<Zab.Server, "disk" | "tree"> & {
  /** The unfinished tasks of the log thread. */
  readonly todo: readonly Task[]
  /** The state of the process; undefined while the server is down. */
  readonly peer: State | undefined
  /** A learner's packets that wait until its leader accepts the connection; undefined if the server is not connecting to a leader. */
  readonly unsent: readonly Packet[] | undefined
  /** The timers that are set, as bits. Only these can end. */
  readonly timers: number
  /** The number of inputs that a learner has received of those that Apache's leader would send for the oldest packets; see apache-leader.ts. */
  readonly arrived: number
  /** The assertion of the state machine that has failed. */
  readonly failed?: string
}

/** The bits of the timers that can end here. The others are about clients and about servers that cannot be reached. */
export const timerBits: Readonly<Partial<Record<Timer, number>>> & { election: number; role: number } = { election: 1, role: 2 }

/** A server that is down. */
export const down = (disk: Server["disk"]): Server => ({
  disk,
  peer: undefined,
  tree: [],
  todo: [],
  unsent: undefined,
  timers: 0,
  arrived: 0,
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

/** The rules of the protocol, without seeded faults. */
export const protocol: Rules = {
  server: serverRules,
  disk: Zab.protocol.disk,
  flushesAtStart: true,
  around: (machine) => machine,
  aroundZab: (machine) => machine,
}

/** The constants of a run, without the rules. */
export type Setting = Omit<Zab.Setting, "rules" | "anyLeader" | "commitThread"> & {
  /** The highest election round that a server begins. */
  readonly maxRound: number
  /** True if servers remember notifications, to shorten elections; see src/server/voting.ts. */
  readonly remembers: boolean
  /** True if leaders synchronize learners as Apache's do, and some disks cannot truncate their logs. */
  readonly apacheLeaders: boolean
  /** True if reconfigurations remove leaders. The removed leader stays a voter, because the other servers may still need it. */
  readonly removesLeaders: boolean
  /** True if learners pause when they lose a leader again and again. */
  readonly pauses: boolean
  /** The highest counter of a zxid; undefined for the limit of real servers. */
  readonly lastCounter: number | undefined
  /** The logs at the start, by position. */
  readonly logs: readonly Zab.Disk["log"][]
}

/** The places of the parts in a state. `width` is the number of places. */
export type Layout = {
  readonly width: number
  readonly server: (position: Position) => Place<Server>
  /** Packets from one server to another on the quorum port, the oldest first. */
  readonly channel: (from: Position, to: Position) => Place<readonly Packet[]>
  /** The newest notification from one server to another that has not arrived. A newer one replaces it, as in the send queue. */
  readonly wire: (from: Position, to: Position) => Place<Notification | undefined>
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

/** Derives the stage from the constants. */
export const stageOf = (setting: Setting, rules: Rules): Stage => {
  const { ensemble } = setting
  const server = rules.around(createServer(rules.server, rules.aroundZab(createZab(rules.server.zab) as Machine) as ZabMachine))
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
      // All positive times are equal, because a timer can end at any time.
      role: {
        initLimitMs: 1,
        firstPauseMs: Number(setting.pauses),
        longestPauseMs: 1,
        settledMs: 1,
        observerDelayMs: 0,
        readOnlyAfterMs: null,
        asksStandalone: false,
        remembersVotes: setting.remembers,
        lastRound: setting.maxRound,
      },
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
    put(layout.server(at), down({ accepted: epoch, current: epoch, snap: [], log, flushed: log.length }))
    for (let to = 0; to < count; to++) if (to !== at) put(layout.channel(at, to), silent)
  }
  put(layout.rest, { cut: 0, faults: Zab.noFaults })
  put(layout.ghosts, { initial: [], committed: initialHistory })
  return { stage, parts }
}

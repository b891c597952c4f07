/**
 * The world of properties/worlds/machine with a clock. Its servers have the settings of a process: heartbeats, timers that end at their time,
 * and the id of their ensemble. The further parts of a state are the present faults, and the timers and ports of each process.
 */
import type { RoleSettings } from "../../../src/protocol/extensions/border.ts"
import type { Heartbeat } from "../../../src/protocol/extensions/messages.ts"
import type { Step as MachineStep } from "../../../src/protocol/server/state.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import type { VersionedConfiguration } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import type { Unfinished } from "../../../src/protocol/zookeeper/reconfiguration/plan.ts"
import type { Step } from "../../engine/walk/walk.ts"
import type { ExemptionName } from "../../engine/exemptions.ts"
import type { Place } from "../../engine/explorer/cached.ts"
import type { Bound } from "../machine/bounds.ts"
import { positionsOf } from "../machine/events.ts"
import { beginningIn } from "../machine/exploration.ts"
import * as Machine from "../machine/world.ts"
import { Configurations } from "../machine/configurations.ts"
import type { Event } from "./events.ts"

export type Position = Machine.Position

export { positionsOf }

/** The constants of a run. */
export type Constants = Bound & {
  /** `tickTime`. `initLimit` is 10 ticks, and `syncLimit` 5. */
  readonly tickMs: number
  /** The ids of the servers that behave as Apache's. They have no heartbeats, and know no ids of ensembles. */
  readonly apache: readonly number[]
  /** The longest step that each process announces in its heartbeats. */
  readonly busyMs: number
  readonly observerDelayMs: number
  /** Only with `reconfigEnabled`: the number of voters that are no members at the start. */
  readonly spares?: number
  /** True if the servers lack `reconfigEnabled` despite `spares`, because their files list different members. */
  readonly byRestarts?: boolean
}

/** The highest counter of a zxid in the models of module SyncProperties. */
export const specifiedCounterMax = 15

export type Stage = Machine.Stage & {
  readonly constants: Constants
  readonly role: Required<RoleSettings>
  readonly configurations: Configurations
}

/** The time, and the faults that last. Sets of servers are bits. */
export type Surroundings = {
  readonly nowMs: number
  /** For each server, the servers whose packets do not reach it. TCP delivers them after the fault. */
  readonly unheard: readonly number[]
  /** For each server, the servers that reach it only on the quorum port. */
  readonly muted: readonly number[]
  readonly paused: number
  /** The servers whose disks finish no task. */
  readonly hung: number
  /** The servers that cannot log in to a successor. */
  readonly untrusted: number
  /** The known limit by which committed writes may be lost, until the next history begins. */
  readonly givenUp?: ExemptionName | undefined
}

/** The timers of the state machine, and those of the process around it. */
export const alarms = [
  "election",
  "role",
  "calls",
  "members",
  "readOnly",
  "repair",
  "beat",
  "halfTick",
  "trial",
  "standalone",
  "nextStep",
  "handOver",
] as const

export type Alarm = (typeof alarms)[number]

/** One end of a connection between election ports. `reset`: the other end is closed, and this one has not noticed it yet. */
export type Link = {
  readonly state: "closed" | "dialing" | "open" | "reset"
  /** The beginning of the present attempt to connect. */
  readonly dialedMs: number
  /** The last notification, which the port repeats on a new connection. */
  readonly last: Notification | undefined
  readonly readsHeartbeats: boolean
  /** The time of the first message since the last one of the other server. */
  readonly unansweredMs: number | undefined
}

/** The parts of a process around its state machine. */
export type Process = {
  /** The times at which the `alarms` end; infinite for those that are not set. */
  readonly deadlines: readonly number[]
  readonly links: readonly Link[]
  /** For each server, the time of its last packet on the quorum port, or the beginning of the connection. */
  readonly heardMs: readonly number[]
  readonly roleSinceMs: number
  /** True if this learner has no connection any more, but still has its role. */
  readonly hasClosed: boolean
  /** The successor to which the process tries to connect. */
  readonly trial: Position | undefined
  readonly end: "requested" | "ready" | "anew" | undefined
  /** The last value of the output `CutOff`. */
  readonly isCutOff: boolean
  readonly awaitsOperator: boolean
  readonly unfinished: Unfinished | undefined
  /** The configuration in the files of the server. It outlasts the process. */
  readonly inFiles: VersionedConfiguration
  /** True while the server runs alone, in standalone mode. For the ensemble, it is down. */
  readonly isStandalone: boolean
  /** True if the server is down, and starts by itself. */
  readonly restarts: boolean
}

/** A step of one server or of the clock, with the steps of the state machine in it. */
export type Moment = Step<World, Event> & { readonly taken: readonly MachineStep[] }

/** A state. `through` has the steps of the last event, because the event `Run` consists of many. */
export type World = { readonly stage: Stage; readonly parts: readonly unknown[]; readonly through?: readonly Moment[] }

export const surroundingsPlace = ({ layout }: Stage): Place<Surroundings> => layout.width
export const processPlace = ({ layout }: Stage, at: Position): Place<Process> => layout.width + 1 + at

/** The heartbeats from one server to another that have not arrived, the oldest first. */
export const heartbeatsPlace = ({ layout, count }: Stage, from: Position, to: Position): Place<readonly Heartbeat[]> =>
  layout.width + 1 + count + from * count + to

export const surroundingsOf = (world: World): Surroundings => Machine.partOf(world, surroundingsPlace(world.stage))
export const processAt = (world: World, at: Position): Process => Machine.partOf(world, processPlace(world.stage, at))
export const serverAt = (world: World, at: Position): Machine.Server => Machine.partOf(world, world.stage.layout.server(at))
export const ghostsOf = (world: World): Machine.Ghosts => Machine.partOf(world, world.stage.layout.ghosts)

/** True if a set of bits has this position. */
export const has = (bits: number, at: Position): boolean => (bits & (1 << at)) !== 0

export const bitsOf = (positions: readonly Position[]): number => positions.reduce((bits, at) => bits | (1 << at), 0)

export const isApache = ({ constants }: Stage, at: Position): boolean => constants.apache.includes(at + 1)

export const arrives = ({ unheard }: Surroundings, from: Position, to: Position): boolean => !has(unheard[to]!, from)

/** True if packets pass between two servers in both directions. */
export const isLinked = (surroundings: Surroundings, one: Position, other: Position): boolean =>
  arrives(surroundings, one, other) && arrives(surroundings, other, one)

export const isMuted = ({ muted }: Surroundings, one: Position, other: Position): boolean => has(muted[one]!, other)

export const closedLink: Link = { state: "closed", dialedMs: 0, last: undefined, readsHeartbeats: false, unansweredMs: undefined }

/** The parts of a server that is down. */
export const noProcess = ({ count }: Stage, inFiles: VersionedConfiguration): Process => ({
  deadlines: alarms.map(() => Number.POSITIVE_INFINITY),
  links: Array.from({ length: count }, () => closedLink),
  heardMs: Array.from({ length: count }, () => 0),
  roleSinceMs: 0,
  hasClosed: false,
  isCutOff: false,
  awaitsOperator: false,
  trial: undefined,
  end: undefined,
  unfinished: undefined,
  inFiles,
  isStandalone: false,
  restarts: false,
})

/** The default of `cnxTimeout`: the limit for a new connection of the election port, for an answer on it, and for a trial. */
export const connectMs = 5000

/** A leader whose disk hangs resigns with more unlogged transactions than this. Each transaction counts as one byte. */
export const unloggedMax = 2

const roleOf = ({ tickMs, observerDelayMs, readOnly }: Constants): Required<RoleSettings> => ({
  ...Machine.roleSettings,
  tickMs,
  initLimitMs: 10 * tickMs,
  syncLimitMs: 5 * tickMs,
  shutdownMs: 5 * tickMs,
  unloggedBytesMax: unloggedMax,
  observerDelayMs,
  readOnlyAfterMs: readOnly === true ? Math.max(2000, tickMs) : null,
})

/** The first state: all servers are down. */
export const beginning = (constants: Constants, mutant: string | undefined): World => {
  const { stage: untimed, parts } = beginningIn(constants, mutant)
  const configurations = new Configurations(untimed.ensemble, constants.spares ?? 0)
  const zab = constants.spares === undefined ? untimed.zab : { ...untimed.zab, membersAfter: configurations.membersAfter }
  const stage: Stage = { ...untimed, zab, constants, role: roleOf(constants), configurations }
  const positions = positionsOf(stage)
  const nobody = positions.map(() => 0)
  const surroundings: Surroundings = { nowMs: 0, unheard: nobody, muted: nobody, paused: 0, hung: 0, untrusted: 0 }
  const processes = positions.map((at) => noProcess(stage, configurations.inFirstFiles(at + 1)))
  return { stage, parts: [...parts, surroundings, ...processes, ...positions.flatMap(() => positions.map(() => []))] }
}

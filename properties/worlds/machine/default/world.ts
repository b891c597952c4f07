/**
 * The world of server state machines, with the settings that processes have by default: the election by heartbeats, ids of ensembles, repair, early
 * commits, confirmations, and the checks before the first role. It has no clock. In place of the other timing extensions,
 * events give their commands at any moment.
 */
import { ensembleOf, type Member, type ServerId, weightsOf } from "../../../../src/base/ensemble.ts"
import type { Commands } from "../../../../src/protocol/extensions/border.ts"
import { noId } from "../../../../src/protocol/extensions/messages.ts"
import { createZab, machineOf } from "../../../../src/protocol/server/server.ts"
import type { Server as StateMachine } from "../../../../src/protocol/server/state.ts"
import { createZab as createPlainZab, type Zab } from "../../../../src/protocol/zookeeper/zab/zab.ts"
import type { PlainData } from "../../../../packages/tla/src/index.ts"
import { applyAfterAck } from "../../zab/mutants/zab-steps.ts"
import type { Machine as ZabMachine } from "../../zab/world/machine.ts"
import { type Bound, settingOf } from "../bounds.ts"
import { Configurations } from "../configurations.ts"
import type { Event } from "../events.ts"
import { afterLoss, type Files, losses, lossOf } from "../loss.ts"
import { replacements, standalone } from "../replacements.ts"
import * as Machine from "../world.ts"
import type { Link } from "./port.ts"

/** The limits of the further events, or their numbers so far. */
export type Allowance = { readonly [Tag in "Replace" | "Command" | "Confirm" | "Reconfigure" | "Beat"]?: number }

/** The files that a server can have after the event `Replace`. */
export const fileFaults: readonly { readonly text: string; readonly of: (server: Machine.Server) => Files }[] = [
  ...losses.map(({ text }, kind) => ({ text, of: (server: Machine.Server) => afterLoss(server, kind) })),
  ...replacements
    .slice(0, standalone)
    .map(({ text, of }) => ({ text, of: (server: Machine.Server) => ({ ...of(server), ...lossOf(server) }) })),
]

/** The positions in `fileFaults`. */
export const files = { gone: 0, older: 1, noEpochs: 2, damaged: 3, noLogs: 4, foreign: 5, copy: 6, sameZxids: 7, backup: 8 } as const

export type Command = { readonly name: keyof Commands; readonly text: string; readonly give: (step: Commands) => void }

/** The commands that can change who leads. The others only send votes again, set timers, or stop writes. */
const commandsFor = (ids: readonly ServerId[]): readonly Command[] => [
  { name: "endRole", text: "ends its role", give: (step) => step.endRole("Explored", "a timing extension has decided so") },
  { name: "newRound", text: "begins a round", give: (step) => step.newRound() },
  ...ids.flatMap((id): readonly Command[] => [
    { name: "nominate", text: `nominates ${id}`, give: (step) => step.nominate(id, false) },
    { name: "appoint", text: `appoints ${id}`, give: (step) => step.appoint(id) },
    // The election takes a wrong nominee back at the end of the step, so only the same step can appoint it.
    {
      name: "appoint",
      text: `nominates and appoints ${id}`,
      give: (step) => {
        step.nominate(id, true)
        step.appoint(id)
      },
    },
    { name: "nameSuccessor", text: `names ${id} as successor`, give: (step) => step.nameSuccessor(id) },
  ]),
]

export type Constants = Bound & {
  readonly allowance?: Allowance
  /** False for servers without heartbeats, which use ZooKeeper's election. */
  readonly keepConnections?: boolean
  /** The directions in which the messages of the election port, and the end of its connection, can be late. */
  readonly slowLinks?: readonly (readonly [from: ServerId, to: ServerId])[]
  /** The files of the event `Replace`. */
  readonly files?: readonly (keyof typeof files)[]
  /** True if files are replaced only while all servers are down. */
  readonly replacesAtStart?: boolean
  /** The only servers that faults and commands hit; undefined for all. */
  readonly victims?: readonly ServerId[]
  /** The servers whose disks finish each task before any other event. */
  readonly fastDisks?: readonly ServerId[]
  /** The servers that read each packet and finish each disk task in a fixed order, before any other event but a fault. After `maxFaults`, all do. */
  readonly prompt?: readonly ServerId[] | undefined
  /** The most faults of all kinds together, including those of the opening. Writes do not count, but end with the last fault. */
  readonly maxFaults?: number
  /** True if a leader sends from its log files what it lacks in memory. Otherwise it sends a snapshot. */
  readonly readsLogs?: boolean
  /** The servers whose whole history is in a snapshot at the start. */
  readonly snapshots?: readonly ServerId[]
  /** The voters in the records at the start, as before a membership change by restarts; undefined for those of the configuration. */
  readonly recordedVoters?: readonly ServerId[]
  /**
   * A change of the voters from `recordedVoters` to all servers by restarts: the servers that have the new lines at their first start.
   * A former voter has the other lines at each further start.
   */
  readonly relisted?: readonly ServerId[]
  /** The servers that have the id of the ensemble at the start; undefined for all. Without any, they have no records, as after an upgrade. */
  readonly withId?: readonly ServerId[]
  /** The server that begins in standalone mode, with two transactions. */
  readonly standalone?: ServerId
  /** The server that behaves as Apache's before 3.9.3: it has no extension, and applies a DIFF late. */
  readonly late?: ServerId
  /** Only with `reconfigEnabled`: the number of voters that are no members at the start, and the voters after each possible change. */
  readonly changes?: { readonly spares: number; readonly voters: readonly (readonly ServerId[])[] }
  /** Faults and writes before the exploration. The servers come to rest after them, and at each `Rest`. They count for the budget and the allowance. */
  readonly opening?: readonly (Event | { readonly _tag: "Rest"; readonly paused: readonly ServerId[] })[]
  /** The servers that do not notice the opening until the exploration begins. */
  readonly paused?: readonly ServerId[]
  /** True if the packets on the quorum port have reached their receivers when a link is cut, so that these can still read them. */
  readonly keepsUnread?: boolean
  /** True if no cut heals. */
  readonly staysCut?: boolean
}

/** Returns the false part of a formula; undefined if it holds. */
export type Judge = (property: string, server: ServerId, values: Readonly<Record<string, PlainData>>) => string | undefined

export type Stage = Machine.Stage & {
  readonly constants: Constants
  readonly configurations: Configurations
  readonly targets: readonly (readonly Member[])[]
  readonly commands: readonly Command[]
  readonly judge: Judge
}

export const isDefault = (stage: Machine.Stage): stage is Stage => "commands" in stage

export const hasHeartbeats = (stage: Machine.Stage): stage is Stage & { readonly constants: { readonly keepConnections?: true } } =>
  isDefault(stage) && stage.constants.keepConnections !== false

/** A server with the facts that only its host knows. They end with its process. */
export type Server = Machine.Server & {
  /** True while it runs alone, in standalone mode. For the ensemble, it is down. */
  readonly isStandalone?: boolean
  /** True if the standalone server has answered it. */
  readonly hasFound?: boolean
  readonly startsAnew?: boolean
  /** Only with heartbeats: its connections on the election port, by position. */
  readonly links?: Readonly<Record<Machine.Position, Link>>
  /** The last established epoch when its service has asked for a confirmation. */
  readonly confirms?: number | undefined
  /** The files of the others, as their last messages have described them while its own tree was empty. (Spec: reports in StartingAnew.) */
  readonly reports?: Readonly<Record<ServerId, Readonly<Record<string, PlainData>>>> | undefined
  /** The property that one of its steps has violated, and the reason. */
  readonly objection?: { readonly property: string; readonly text: string }
}

export type Rest = Machine.Rest & { readonly spent?: Allowance }

/** The input that stands for a timing extension. */
export type Commanded = { readonly _tag: "Command"; readonly give: Command["give"] }

const machineFor = (constants: Constants, rules: Machine.Rules, usual: StateMachine): StateMachine => {
  const commanded = machineOf(rules.server, createZab(rules.server.zab), (step, { give }: Commanded) => give(step))
  const late = Machine.plainPeer(Machine.protocol.server, applyAfterAck(createPlainZab(Machine.protocol.server.zab) as ZabMachine) as Zab)
  const machineAt = (id: ServerId): StateMachine => (id === constants.late ? late : usual)
  return {
    start: (settings, recovered) => machineAt(settings.zab.self).start(settings, recovered),
    step: (state, input) =>
      (input._tag as string) === "Command" ? commanded.step(state, input as never) : machineAt(state.zab.settings.self).step(state, input),
  }
}

const ensembleId = 0x100

const subsetsOf = (members: readonly Member[]): readonly (readonly Member[])[] =>
  members.reduce<readonly (readonly Member[])[]>((sets, member) => sets.flatMap((set) => [set, [...set, member]]), [[]])

/** The initial state: all servers are down. */
export const first = (constants: Constants, rules: Machine.Rules, judge: Judge): Machine.World => {
  const usual = Machine.stageOf(settingOf(constants), rules)
  const { ensemble, layout } = usual
  const { changes, withId, isNew, relisted } = constants
  const configurations = new Configurations(ensemble, changes?.spares ?? 0)
  const voters = constants.recordedVoters ?? configurations.first.members.map(({ id }) => id)
  const ids = ensemble.members.map(({ id }) => id)
  const targets = (changes?.voters ?? []).map((after) => ensemble.members.filter(({ id }) => after.includes(id)))
  // The numbers of configurations must not depend on the order of the search.
  for (const members of [...targets, ...(changes === undefined ? [] : subsetsOf(ensemble.members))])
    if (members.some(({ role }) => role === "participant")) configurations.payloadOf(0, ensembleOf(members), false)
  const alone = replacements[standalone]!.of(Machine.down({ disk: Machine.partOf(Machine.first(usual), layout.server(0)).disk }))
  const stage: Stage = {
    ...usual,
    layout: { ...layout, width: layout.width + (constants.keepConnections === false ? 0 : usual.count ** 2) },
    zab: {
      ...usual.zab,
      // The transactions from the log files extend the leader's window.
      ...(constants.readsLogs === true && { windowSize: 99 }),
      ...(changes && { membersAfter: configurations.membersAfter }),
      ...(relisted && { membersAfter: () => configurations.inFilesWith(voters).ensemble, relisted: ensemble }),
      ...(constants.standalone !== undefined && { initialHistory: alone.disk.log }),
    },
    machine: machineFor(constants, rules, usual.machine),
    constants,
    configurations,
    targets,
    commands: commandsFor(ids),
    judge,
  }
  const parts = [...Machine.first(stage).parts]
  const weights = weightsOf(configurations.inFilesWith(voters).ensemble)
  for (const [at, id] of ids.entries()) {
    const hasRecords = isNew !== true && id !== constants.late && withId?.length !== 0 && (relisted !== undefined || voters.includes(id))
    const usualServer = parts[layout.server(at)] as Server
    const { disk } = usualServer
    const server: Server = {
      ...(id === constants.standalone ? { ...Machine.down(alone), isStandalone: true } : usualServer),
      ...(constants.snapshots?.includes(id) === true && { disk: { ...disk, snap: disk.log, log: [], flushed: 0 } }),
      ...(hasRecords && {
        identity: { id: (withId?.includes(id) ?? true) ? ensembleId : noId, voters, ...(weights !== undefined && { weights }) },
      }),
      inFiles: relisted?.includes(id) === false ? configurations.inFilesWith(voters) : configurations.inFirstFiles(id),
    }
    parts[layout.server(at)] = server
  }
  return { stage, parts }
}

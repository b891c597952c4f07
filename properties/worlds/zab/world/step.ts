/** The events of a simulated ensemble between two elections, and their effects. (Spec: Next of module Synchronization.) */
import { isQuorum as quorum } from "../../../../src/base/ensemble.ts"
import type { Zxid } from "../../../../src/base/zxid.ts"
import { executeZab, type ZabHost } from "../../../../src/protocol/server/executor.ts"
import type { DiskTask } from "../../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { nextZxid } from "../../../../src/protocol/zookeeper/zab/leader.ts"
import type { Output as ZabOutput, State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { finished } from "./disk.ts"
import type { Action as PeerAction, Input, Output } from "./machine.ts"
import {
  channelOf,
  type Disk,
  type Established,
  idOf,
  isOpen,
  isPrefix,
  leaderOf,
  pairBit,
  type Position,
  type Server,
  started,
  type World,
} from "./world.ts"

export type Event =
  | {
      readonly _tag: "Lead" | "Disk" | "Flush" | "Apply" | "Propose" | "LeaveLeader" | "LeaveOffice" | "Crash"
      readonly server: Position
    }
  | { readonly _tag: "Follow"; readonly server: Position; readonly leader: Position }
  /** A server reads the oldest packet from another one. */
  | { readonly _tag: "Deliver"; readonly from: Position; readonly to: Position }
  | { readonly _tag: "LoseLearner"; readonly leader: Position; readonly learner: Position }
  /** `survive` is the number of unflushed entries of the log that remain after the power loss. */
  | { readonly _tag: "PowerLoss"; readonly server: Position; readonly survive: number }
  | { readonly _tag: "Cut" | "Heal"; readonly a: Position; readonly b: Position }

/** The action of the specification that an event corresponds to. `Ignore`: the event changed nothing. */
export type Action = Exclude<PeerAction, "Connect"> | "Crash" | "PowerLoss" | "Cut" | "Heal"

/** The result of an event, with the outputs of the server's step. */
export type Happened = { readonly world: World; readonly action: Action; readonly outputs: readonly Output[] }

const nothing: readonly Output[] = []

const asleep = (world: World): Happened => ({ world, action: "Ignore", outputs: nothing })

const withServer = (world: World, position: Position, server: Server): World => {
  const servers = world.servers.slice()
  servers[position] = server
  return { ...world, servers }
}

const withChannels = (world: World, change: (channels: (readonly Packet[])[]) => void): World => {
  const channels = world.channels.slice()
  change(channels)
  return { ...world, channels }
}

const place = (world: World, from: Position, to: Position): number => from * world.stage.count + to

/** The effects of one step of a server on its tree, its log thread and the connections. (Spec: After.) */
class Effects implements ZabHost {
  readonly #before: World
  readonly #at: Position
  tree: Server["tree"]
  todo: Server["todo"]
  channels: World["channels"]

  constructor(before: World, at: Position, { tree, todo }: Server) {
    this.#before = before
    this.#at = at
    this.tree = tree
    this.todo = todo
    this.channels = before.channels
  }

  /** Queues a packet on an open connection. Other packets are lost. */
  send(id: number, packet: Packet): void {
    const [before, from] = [this.#before, this.#at]
    const to = before.stage.ensemble.positions.get(id)
    if (to === undefined || !(isOpen(before, from, to) || isOpen(before, to, from))) return
    this.#replace(from, to, [...(this.channels[place(before, from, to)] ?? []), packet])
  }

  sendSnapshot(to: number, zxid: Zxid): void {
    this.send(to, { _tag: "SNAP", zxid, content: this.#before.servers[this.#at]?.tree ?? [] })
  }

  /** A leader discards the learner's unread packets. A learner does that when it leaves its leader. */
  close(id: number): void {
    const from = this.#before.stage.ensemble.positions.get(id)
    if (from !== undefined && this.#before.servers[this.#at]?.peer?.role === "LEADING") this.#replace(from, this.#at, [])
  }

  submit(task: DiskTask): void {
    this.todo = [...this.todo, task]
  }

  deliver(txn: Txn): void {
    this.tree = [...this.tree, txn]
  }

  #replace(from: Position, to: Position, packets: readonly Packet[]): void {
    if (this.channels === this.#before.channels) this.channels = this.channels.slice()
    ;(this.channels as (readonly Packet[])[])[place(this.#before, from, to)] = packets
  }
}

/** True if a step has established an epoch, or committed a transaction. */
export const changesGhosts = (was: State | undefined, is: State | undefined): boolean =>
  is?.role === "LEADING" &&
  is.phase === "BROADCAST" &&
  was !== undefined &&
  (was.phase !== "BROADCAST" || was.pending.length > is.pending.length)

/** The values that only properties need, after a step of the server `id`. (Spec: initial, committed.) */
export const ghostsAfter = (
  ghosts: Pick<World, "initial" | "committed">,
  id: number,
  was: State | undefined,
  { peer: is, tree }: Pick<Server, "peer" | "tree">,
): Pick<World, "initial" | "committed"> => {
  if (is === undefined || !changesGhosts(was, is)) return ghosts
  const establishes = was?.phase !== "BROADCAST"
  const known = establishes ? tree : [...tree, ...is.commitQueue]
  const established: Established = { epoch: is.epoch, leader: id, history: tree }
  return {
    initial: establishes ? [...ghosts.initial, established] : ghosts.initial,
    committed: isPrefix(ghosts.committed, known) ? known : ghosts.committed,
  }
}

const witnessed = (before: World, after: World, position: Position): World => {
  const server = after.servers[position]
  if (server === undefined) return after
  const ghosts = ghostsAfter(after, idOf(after, position), before.servers[position]?.peer, server)
  return ghosts === after ? after : { ...after, ...ghosts }
}

/** Passes an input to a server. The event has already changed the disk and the tasks in `server`. */
const stepped = (world: World, position: Position, server: Server, input: Input): Happened => {
  const { peer } = server
  if (peer === undefined) return asleep(world)
  const { state, outputs, action } = world.stage.zab(peer, input)
  if (action === "Ignore" || action === "Connect") return asleep(world)
  const effects = new Effects(world, position, server)
  for (const output of outputs) {
    // Only other implementations and mutants have this output, and the task `Flush`.
    if (output._tag === "Load") effects.tree = output.tree
    else executeZab(effects, output as ZabOutput, false)
  }
  const { tree, todo, channels } = effects
  const next = { ...world, servers: world.servers.with(position, { ...server, peer: state, tree, todo }), channels }
  return { world: witnessed(world, next, position), action, outputs }
}

/** Discards the learner's unread packets to the leader, after the leader has lost the connection to this learner. */
const closedBy = (world: World, leader: Position, learner: number): World => {
  const from = world.stage.ensemble.positions.get(learner)
  return from === undefined ? world : withChannels(world, (channels) => void (channels[place(world, from, leader)] = []))
}

const follow = (world: World, position: Position, leader: Position): Happened => {
  const server = world.servers[position]
  const office = world.servers[leader]
  if (server?.peer === undefined || office?.peer === undefined) return asleep(world)
  const { state, outputs } = world.stage.zab(server.peer, { _tag: "Follow", leader: idOf(world, leader) })
  const accepts = world.stage.zab(office.peer, { _tag: "LearnerConnected", learner: idOf(world, position) })
  if (accepts.action !== "Connect") return asleep(world)
  const info = outputs.flatMap((output) => (output._tag === "Send" ? [output.packet] : []))
  const connected = withServer(withServer(world, position, { ...server, peer: state }), leader, { ...office, peer: accepts.state })
  const next = withChannels(connected, (channels) => {
    channels[place(world, position, leader)] = info
    channels[place(world, leader, position)] = []
  })
  return { world: next, action: "Follow", outputs }
}

const deliver = (world: World, from: Position, to: Position): Happened => {
  const [packet, ...rest] = channelOf(world, from, to)
  const server = world.servers[to]
  if (packet === undefined || server === undefined) return asleep(world)
  const taken = withChannels(world, (channels) => void (channels[place(world, from, to)] = rest))
  const happened = stepped(taken, to, server, { _tag: "Received", from: idOf(world, from), packet })
  return happened.action === "Ignore" ? { ...asleep(world), outputs: happened.outputs } : happened
}

const appended = (world: World, position: Position, server: Server, txn: Txn): Happened => {
  const { splitFlush } = world.stage
  const log = [...server.disk.log, txn]
  const disk: Disk = { ...server.disk, log, flushed: splitFlush ? server.disk.flushed : log.length }
  const written: Server = { ...server, disk, todo: server.todo.slice(1) }
  if (splitFlush) return { world: withServer(world, position, written), action: "AppendTxn", outputs: nothing }
  return logged(world, position, written, [txn])
}

/** Reports flushed transactions to the server. A server without a role does not acknowledge them. */
const logged = (world: World, position: Position, server: Server, txns: readonly Txn[]): Happened =>
  stepped(world, position, server, { _tag: "Logged", zxids: txns.map(({ zxid }) => zxid) })

const disk = (world: World, position: Position): Happened => {
  const server = world.servers[position]
  const task = server?.todo[0]
  if (server === undefined || task === undefined) return asleep(world)
  if (task._tag !== "Append" && server.disk.flushed < server.disk.log.length) return asleep(world)
  if (task._tag === "Append") return appended(world, position, server, task.txn)
  const todo = server.todo.slice(1)
  if (task._tag === "Flush") return stepped(world, position, { ...server, todo }, { _tag: "Flushed" })
  const { result, ...after } = finished(world.stage, server, task)
  return stepped(world, position, { ...server, ...after, todo }, result)
}

const flush = (world: World, position: Position): Happened => {
  const server = world.servers[position]
  if (server === undefined || server.disk.flushed === server.disk.log.length) return asleep(world)
  const { disk: was } = server
  const happened = logged(world, position, { ...server, disk: { ...was, flushed: was.log.length } }, was.log.slice(was.flushed))
  return happened.action === "Ignore" ? happened : { ...happened, action: "Flush" }
}

/** Discards all unread packets to this server. */
const deafened = (world: World, position: Position): World =>
  withChannels(world, (channels) => {
    for (let from = 0; from < world.stage.count; from++) channels[place(world, from, position)] = []
  })

const own = (world: World, position: Position, input: Input): Happened => {
  const server = world.servers[position]
  return server === undefined ? asleep(world) : stepped(world, position, server, input)
}

const leave = (world: World, position: Position, _tag: "LeaveLeader" | "LeaveOffice"): Happened => {
  const happened = own(world, position, { _tag })
  if (happened.action === "Ignore") return happened
  const faults = isSpurious(world, position) ? { ...world.faults, leave: world.faults.leave + 1 } : world.faults
  return { ...happened, world: { ...deafened(happened.world, position), faults } }
}

const loseLearner = (world: World, leader: Position, learner: Position): Happened => {
  const happened = own(world, leader, { _tag: "LearnerLost", learner: idOf(world, learner) })
  return happened.action === "Ignore" ? happened : { ...happened, world: closedBy(happened.world, leader, idOf(world, learner)) }
}

const restart = (world: World, position: Position, kept: Disk, action: "Crash" | "PowerLoss"): Happened => {
  const { faults } = world
  const up = withServer(deafened(world, position), position, started(world.stage, position, kept))
  const counted = action === "Crash" ? { ...faults, crash: faults.crash + 1 } : { ...faults, power: faults.power + 1 }
  return { world: { ...up, faults: counted }, action, outputs: nothing }
}

const crash = (world: World, position: Position): Happened => {
  const server = world.servers[position]
  if (server?.peer === undefined) return asleep(world)
  return restart(world, position, { ...server.disk, flushed: server.disk.log.length }, "Crash")
}

const powerLoss = (world: World, position: Position, survive: number): Happened => {
  const server = world.servers[position]
  if (server?.peer === undefined) return asleep(world)
  const { disk: was } = server
  const log = was.log.slice(0, was.flushed + survive)
  const snap = world.stage.rules.disk.snapshotsAreSynced ? was.snap : []
  return restart(world, position, { ...was, snap, log, flushed: log.length }, "PowerLoss")
}

/** True if the server has a role, and no reason to end it except a timeout that is too short. Such an end counts as a fault (`leave`). */
export const isSpurious = (world: World, position: Position): boolean => {
  const peer = world.servers[position]?.peer
  if (peer?.role === "FOLLOWING") {
    const leader = leaderOf(world, position) ?? -1
    const [packet] = channelOf(world, leader, position)
    const barred = peer.phase === "DISCOVERY" && peer.epoch !== 0 && peer.barred === peer.epoch
    return isOpen(world, leader, position) && !barred && !(packet?._tag === "LEADERINFO" && packet.epoch < peer.acceptedEpoch)
  }
  return (
    peer?.role === "LEADING" &&
    hasQuorum(world, peer) &&
    (peer.phase !== "BROADCAST" || nextZxid(world.stage.rules.zab, peer) !== undefined)
  )
}

const hasQuorum = ({ stage: { ensemble } }: World, peer: State): boolean => {
  const stays = ensemble.members.map(({ id }, position) => {
    const at = peer.learners[position]?.progress
    return id === peer.settings.self || (at !== undefined && !(peer.phase === "DISCOVERY" && at === "REJOINED"))
  })
  return quorum(ensemble, (position) => stays[position] ?? false)
}

/** Lets a leader propose a transaction, whose content is the id of the leader. */
const propose = (world: World, server: Position): Happened => {
  const happened = own(world, server, { _tag: "Propose", payload: idOf(world, server) })
  if (happened.action === "Ignore") return happened
  return { ...happened, world: { ...happened.world, faults: { ...world.faults, txns: world.faults.txns + 1 } } }
}

const cut = (world: World, a: Position, b: Position): Happened => {
  const broken = withChannels(world, (channels) => {
    channels[place(world, a, b)] = []
    channels[place(world, b, a)] = []
  })
  const faults = { ...world.faults, cut: world.faults.cut + 1 }
  return { world: { ...broken, cut: world.cut | pairBit(a, b), faults }, action: "Cut", outputs: nothing }
}

/**
 * Applies an event. Some impossible events change nothing, and have the action `Ignore`; for example, a proposal of a server that does not
 * lead. Other impossible events are not recognized here: callers must exclude them with the guards in `enabled.ts`.
 */
export const applyEvent = (world: World, event: Event): Happened => {
  switch (event._tag) {
    case "Lead":
    case "Apply":
      return own(world, event.server, { _tag: event._tag })
    case "Follow":
      return follow(world, event.server, event.leader)
    case "Deliver":
      return deliver(world, event.from, event.to)
    case "Disk":
      return disk(world, event.server)
    case "Flush":
      return flush(world, event.server)
    case "Propose":
      return propose(world, event.server)
    case "LeaveLeader":
    case "LeaveOffice":
      return leave(world, event.server, event._tag)
    case "LoseLearner":
      return loseLearner(world, event.leader, event.learner)
    case "Crash":
      return crash(world, event.server)
    case "PowerLoss":
      return powerLoss(world, event.server, event.survive)
    case "Cut":
      return cut(world, event.a, event.b)
    case "Heal":
      return { world: { ...world, cut: world.cut & ~pairBit(event.a, event.b) }, action: "Heal", outputs: nothing }
  }
}

/** The effects of events on complete servers. The executor of src/protocol/server carries out their outputs. */
import { InvariantViolation } from "../../../src/base/assert.ts"
import { isQuorum, isVoter, withRoles } from "../../../src/base/ensemble.ts"
import type * as Zxid from "../../../src/base/zxid.ts"
import type { Input as SubjectInput } from "../../../src/protocol/adapter.ts"
import { originOf } from "../../../src/protocol/extensions/identity/origins.ts"
import type { FoundIdentity } from "../../../src/protocol/extensions/identity/state.ts"
import { extensionOf, noId } from "../../../src/protocol/extensions/messages.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import { execute, type Host, type Timer, timerEnd } from "../../../src/protocol/server/executor.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import type { Input, Output, RepairTask, Settings, State, StepResult } from "../../../src/protocol/server/state.ts"
import type { ServerOutput } from "../../../src/protocol/subject.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { awaitsDisk } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { ServingMode } from "../../../src/protocol/zookeeper/peer/state.ts"
import type { DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import { successorAmong } from "../../../src/protocol/zookeeper/zab/leader.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { lastKnown, lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import { whole } from "../../engine/explorer/cached.ts"
import type { Draft } from "../../engine/explorer/drafts.ts"
import { finished } from "../zab/world/disk.ts"
import type { Output as ZabOutput } from "../zab/world/machine.ts"
import { changesGhosts, ghostsAfter } from "../zab/world/step.ts"
import { type Faults, historyOf, isPrefix, pairBit, recoveredFrom } from "../zab/world/world.ts"
import { apachePackets, withCompleteTree } from "./apache-leader.ts"
import { type Event, isCut, isLooking, isOpen, isUp } from "./events.ts"
import { asReceived, asSpecified } from "./hand-over.ts"
import { afterLoss, type Files, filesOf, withoutEpochs } from "./loss.ts"
import {
  atOnceBit,
  down,
  type Ghosts,
  isAheadOfZab,
  otherTimers,
  type Position,
  roleSettings,
  type Sent,
  type Server,
  silent,
  type Stage,
  timerBits,
} from "./world.ts"

const connectionLost = (other: number): Input => ({ _tag: "ConnectionLost", other, why: "closed", isReplaced: false })

/** Adds the origin, as the election port does. No tree of this world counts as empty, so no server starts anew. */
const withOrigin = (notification: Notification, sender: State | undefined): Sent =>
  sender?.identity === undefined ? notification : { ...notification, origin: originOf(viewOf(sender), false) }

/** One event of a server: the inputs that it causes, and all their outputs. There are no clients. */
export class Turn implements Host {
  readonly stage: Stage
  readonly draft: Draft
  readonly at: Position
  protected readonly inputs: Input[] = []
  #ghosts: Ghosts | undefined
  /** The state before the present step. */
  protected before: State | undefined
  server: Server
  /** The first action of the state machine that is not `Ignore`. */
  action: string | undefined
  /** True if the connection of a dropped follower ends only with the role. */
  keepsFollowers = false

  constructor(stage: Stage, draft: Draft, at: Position) {
    this.stage = stage
    this.draft = draft
    this.at = at
    this.server = draft.read(stage.layout.server(at), whole)
  }

  protected get id(): number {
    return this.stage.ensemble.members[this.at]?.id ?? 0
  }

  protected positionOf(id: number): Position {
    return this.stage.ensemble.positions.get(id) ?? -1
  }

  /** Starts the server from its disk. */
  start(): void {
    const { zab, machine, flushesAtStart } = this.stage
    const { disk: was, loss } = this.server
    const disk = flushesAtStart ? { ...was, flushed: was.log.length } : was
    this.server = { ...this.server, disk, tree: historyOf(disk) }
    const own = this.settings()
    const refuses = !zab.rules.disk.startsAheadOfEpoch && lastZxidOf(historyOf(disk)).epoch > disk.current
    const recovered = {
      ...recoveredFrom(zab, disk),
      ...(loss && { loss: loss.verdict }),
      ...(this.knowsIds() && { identity: this.#identity() }),
    }
    if (own !== undefined && !refuses) this.done(undefined, undefined, machine.start(own, recovered))
    this.#run()
  }

  protected settings(): Settings | undefined {
    return this.stage.settings[this.at]
  }

  protected knowsIds(): boolean {
    return this.stage.identities
  }

  /** True if this leader synchronizes its learners as Apache's do. */
  isApache(_leader: Position): boolean {
    return this.stage.apacheLeaders
  }

  /** True for an error of the state machine that the run reports as a violation. Others, such as those of a subject, end the campaign. */
  protected isDefect(error: Error): boolean {
    return error instanceof InvariantViolation
  }

  /** The identity at a start. The new id differs from that of each other server, and from those that this one has stored. */
  #identity(): FoundIdentity {
    const { identity = { id: noId, voters: [] }, loss, disk } = this.server
    return { ...identity, newId: this.id + 8 * disk.accepted, mayBeRestored: loss?.verdict === "possible" }
  }

  /** Passes an input to the server, and then the further inputs that the server's outputs cause. */
  feed(input: Input): void {
    this.inputs.push(input)
    this.#run()
    if (!this.stage.pauses) this.#endPause()
  }

  /** Passes an input that only the servers of `hasShortCuts` accept. */
  tell(input: SubjectInput): void {
    this.feed(input as Input)
  }

  /** Ends the pause of a learner that has lost its leader. */
  #endPause(): void {
    const { peer, timers } = this.server
    if (peer?.rolePhase._tag === "Pausing" && (timers & timerBits.role) !== 0) this.endTimer("role")
  }

  #run(): void {
    for (let input = this.inputs.shift(); input !== undefined; input = this.inputs.shift()) {
      const { peer } = this.server
      try {
        if (peer !== undefined) this.done(peer, input, this.stage.machine.step(peer, input))
      } catch (error) {
        if (!(error instanceof Error) || !this.isDefect(error)) throw error
        this.server = { ...this.server, failed: error.message }
        this.action ??= `the assertion "${error.message}" fails`
      }
    }
  }

  /** Writes the server, and the values that only properties need, to the draft of the next state. */
  end(): void {
    const { layout } = this.stage
    this.draft.write(layout.server(this.at), this.server)
    if (this.#ghosts !== undefined) this.draft.write(layout.ghosts, this.#ghosts)
  }

  protected done(before: State | undefined, input: Input | undefined, { state, outputs, action }: StepResult): void {
    if (action !== "Ignore") this.action ??= action
    this.server = { ...this.server, peer: state }
    this.before = before
    for (const output of outputs) if (!this.#isForeign(output)) execute(this, output)
    // A role can end in the step that establishes its epoch. Only the output then shows this epoch.
    const isOver = before?.zab.role === "LEADING" && state.zab.phase !== "BROADCAST" && outputs.some(({ _tag }) => _tag === "Established")
    this.#witness(before, isOver ? { ...before.zab, phase: "BROADCAST" } : state.zab)
    if (state.earlyCommit !== before?.earlyCommit && isAheadOfZab(this.server)) this.#witnessEarlyCommit()
    if (input?._tag === "Logged" && this.#wantsNotice(state.zab)) this.inputs.push({ _tag: "NoticeRequested" })
  }

  #wantsNotice({ role, lastLogged }: State["zab"]): boolean {
    return role === "LEADING" && (this.stage.notices & (1 << (lastLogged.counter % 8))) !== 0 && !this.isApache(this.at)
  }

  /** (Spec: CommitEarly in module EarlyCommit.) */
  #witnessEarlyCommit(): void {
    const ghosts = this.#ghosts ?? this.draft.read(this.stage.layout.ghosts, whole)
    if (isPrefix(ghosts.committed, this.server.tree)) this.#ghosts = { ...ghosts, committed: this.server.tree }
  }

  #witness(before: State | undefined, zab: State["zab"]): void {
    // Most steps do not need these values, so they are read from the draft only when a step changes them.
    if (!changesGhosts(before?.zab, zab)) return
    const ghosts = this.#ghosts ?? this.draft.read(this.stage.layout.ghosts, whole)
    this.#ghosts = ghostsAfter(ghosts, this.id, before?.zab, { peer: zab, tree: this.server.tree })
  }

  /** Carries out an output that only other implementations and mutants have. Returns false for all others. */
  #isForeign(output: ServerOutput): boolean {
    if (output._tag === "Continue") {
      this.inputs.unshift(output.input as Input)
      return true
    }
    const asked = output._tag === "Zab" ? (output.output as ZabOutput) : undefined
    if (asked?._tag === "Load") this.server = { ...this.server, tree: asked.tree }
    return asked?._tag === "Load"
  }

  notify(to: number, notification: Notification): void {
    this.draft.write(this.stage.layout.wire(this.at, this.positionOf(to)), withOrigin(notification, this.server.peer))
  }

  connect(): void {
    this.server = { ...this.server, unsent: [] }
  }

  disconnect(): void {
    const { layout, count } = this.stage
    const before = this.before
    // The last disk task of a leader can commit transactions and end the role in the same step. The new state no longer contains these
    // transactions, so they are recorded here.
    if (before !== undefined) this.#witness(before, { ...before.zab, pending: [] })
    this.server = { ...this.server, unsent: undefined, arrived: 0, ...(this.server.isRequesting && { isRequesting: false }) }
    for (let other = 0; other < count; other++) if (other !== this.at) this.draft.write(layout.channel(other, this.at), silent)
  }

  /** Sends a packet if the connection is open. A learner that is not connected yet keeps the packet until its leader accepts the connection. */
  send(id: number, packet: Packet): void {
    // Other PINGs only show that the connection is alive.
    const kind = packet._tag === "PING" ? extensionOf(packet.zxid)?._tag : undefined
    if (packet._tag !== "PING" || kind === "EnsembleId" || kind === "Notice") this.transmit(id, packet)
  }

  protected transmit(id: number, packet: Packet): void {
    const { unsent } = this.server
    const to = this.positionOf(id)
    const [leader, learner] = this.before?.zab.role === "LEADING" ? [this.at, to] : [to, this.at]
    if (unsent !== undefined) this.server = { ...this.server, unsent: [...unsent, packet] }
    else if (isOpen(this.draft, this.stage, leader, learner))
      this.draft.append(this.stage.layout.channel(this.at, to), [asSpecified(packet)])
  }

  sendSnapshot(to: number, zxid: Zxid.Zxid): void {
    this.send(to, { _tag: "SNAP", zxid, content: this.server.tree })
  }

  /** Closes a connection. The server notices that at once. */
  close(id: number): void {
    const { layout } = this.stage
    const { peer } = this.server
    if (peer?.zab.role === "LEADING") {
      this.draft.write(layout.channel(this.positionOf(id), this.at), silent)
      this.inputs.push(connectionLost(id))
    } else {
      // A learner's connection lasts as long as its role here. So the pause of a learner that already wants to leave ends now.
      this.inputs.push(peer?.rolePhase._tag === "Pausing" ? timerEnd("role") : connectionLost(id))
    }
  }

  dropFollower(id: number): void {
    if (!this.keepsFollowers) this.close(id)
  }

  serve(serving: ServingMode): void {
    this.server = { ...this.server, serving }
  }

  stopServing(): void {
    this.server = { ...this.server, serving: undefined }
  }

  askStandalone(): void {
    this.inputs.unshift({ _tag: "StandaloneFound", zxids: {} })
  }

  submit(task: DiskTask): void {
    this.server = { ...this.server, todo: [...this.server.todo, withCompleteTree(task)] }
  }

  /** A saved tree is in a file that no server reads. */
  repair(task: RepairTask): void {
    if (task._tag !== "SaveTree") this.server = { ...this.server, todo: [...this.server.todo, task] }
  }

  requestTransaction(): void {
    const zab = this.server.peer?.zab
    if (zab?.role === "LEADING") this.inputs.push({ _tag: "Propose", payload: zab.settings.self })
    else this.server = { ...this.server, isRequesting: true }
  }

  deliver(txn: Txn): void {
    this.server = { ...this.server, tree: [...this.server.tree, txn] }
  }

  /** The learner gets a snapshot, because the log has no older transactions here. */
  readLog({ learner, packet }: Extract<Output, { _tag: "ReadLog" }>): void {
    this.inputs.unshift({ _tag: "LogRead", learner, packet, txns: undefined })
  }

  /** There is no clock, so a timer that is set can end at any time. */
  setTimer(timer: Timer, afterMs: number): void {
    const isAtOnce = timer === "election" && afterMs === 0 && this.stage.endsEarly
    this.#setTimers(this.#timersWithout(timer) | (timerBits[timer] ?? 0) | (isAtOnce ? atOnceBit : 0))
  }

  stopTimer(timer: Timer): void {
    this.#setTimers(this.#timersWithout(timer))
  }

  #timersWithout(timer: Timer): number {
    return this.server.timers & ~(timerBits[timer] ?? 0) & ~(timer === "election" ? atOnceBit : 0)
  }

  endTimer(timer: Timer): void {
    this.stopTimer(timer)
    this.feed(timerEnd(timer))
  }

  #setTimers(timers: number): void {
    if (timers !== this.server.timers) this.server = { ...this.server, timers }
  }
}

const counted = (draft: Draft, { layout }: Stage, fault: keyof Faults): void => {
  const rest = draft.read(layout.rest, whole)
  draft.write(layout.rest, { ...rest, faults: { ...rest.faults, [fault]: rest.faults[fault] + 1 } })
}

/**
 * Ends a process. Everything on its way to the server is lost. The server's own notifications are lost if they still wait for a connection.
 */
const stop = (draft: Draft, stage: Stage, at: Position, files: Files): void => {
  const { layout, count } = stage
  for (let other = 0; other < count; other++) {
    if (other === at) continue
    if (!draft.read(layout.server(other), isUp) || isCut(draft, stage, at, other)) draft.write(layout.wire(at, other), undefined)
    draft.write(layout.wire(other, at), undefined)
    draft.write(layout.channel(other, at), silent)
  }
  draft.write(layout.server(at), down(filesOf(files)))
}

/** Ends a process, and changes its files. The other servers repeat their last notifications for the next process, however old these are. */
const loseDisk = (draft: Draft, stage: Stage, at: Position, kind: number): void => {
  const { layout, ensemble } = stage
  const server = draft.read(layout.server(at), whole)
  stop(draft, stage, at, afterLoss(server, kind))
  for (const [other, { id }] of ensemble.members.entries()) {
    const [sender, last] = [draft.read(layout.server(other), whole).peer, server.peer?.peers[id]?.last]
    if (other !== at && sender !== undefined) draft.write(layout.wire(other, at), last && withOrigin(last, sender))
  }
}

const zxidsOf = (txns: readonly Txn[]): readonly Zxid.Zxid[] => txns.map(({ zxid }) => zxid)

/**
 * A server whose disk begins a task before its loss is cleared. The first change of its data removes the epoch files. A new server under repair
 * counts as lost from now on, because a crash takes back its promise.
 */
const duringLoss = (server: Server, { _tag }: Server["todo"][number]): Server => ({
  ...server,
  ...(isUnderRepair(server.peer?.repair) && { isLost: true }),
  ...(_tag !== "WriteAcceptedEpoch" && _tag !== "WriteCurrentEpoch" && { loss: withoutEpochs }),
})

/** Executes the next task of the log thread. */
const disk = (turn: Turn, stage: Stage): void => {
  const [task, ...todo] = turn.server.todo
  if (task === undefined) return
  if (task._tag === "StoreIdentity") {
    turn.server = { ...turn.server, todo, identity: { id: task.id, voters: task.voters } }
    return turn.feed({ _tag: "IdentityStored", id: task.id })
  }
  if (task._tag === "ClearLoss") {
    turn.server = { ...turn.server, todo, loss: undefined, isLost: undefined }
    return turn.feed({ _tag: "LossCleared" })
  }
  const server = turn.server.loss === undefined ? turn.server : duringLoss(turn.server, task)
  if (task._tag === "Flush") {
    turn.server = { ...server, todo }
    return turn.feed({ _tag: "Flushed" } as never)
  }
  if (task._tag !== "Append") {
    const { result, ...after } = finished(stage.zab, server, task)
    turn.server = { ...server, ...after, todo }
    return turn.feed(result)
  }
  const log = [...server.disk.log, task.txn]
  turn.server = { ...server, disk: { ...server.disk, log, flushed: stage.splitFlush ? server.disk.flushed : log.length }, todo }
  if (!stage.splitFlush) turn.feed({ _tag: "Logged", zxids: [task.txn.zxid] })
}

const flush = (turn: Turn): void => {
  const { disk: was } = turn.server
  turn.server = { ...turn.server, disk: { ...was, flushed: was.log.length } }
  turn.feed({ _tag: "Logged", zxids: zxidsOf(was.log.slice(was.flushed)) })
}

/** The half ticks after which a leader finds that its disk has made no progress for syncLimit. */
const stallTicks = (2 * roleSettings.syncLimitMs) / roleSettings.tickMs + 2

/**
 * Lets the timeouts of a leader end too early. Before its epoch is established, that is initLimit. Afterwards, it is syncLimit: for a disk with
 * many unfinished bytes, or else for the connections to its learners. A leader with an idle disk that is a quorum by itself stays.
 */
const timeOut = (turn: Turn, { hasShortCuts, ensemble }: Stage): void => {
  const { peer } = turn.server
  if (hasShortCuts) return turn.tell({ _tag: "QuorumLost" })
  if (peer?.zab.phase !== "BROADCAST") return turn.endTimer("role")
  const { self } = peer.zab.settings
  if (peer.unfinishedTasks === 0 && isQuorum(ensemble, (at) => ensemble.members[at]?.id === self)) return
  const inputs: readonly Input[] =
    peer.unfinishedTasks > 0
      ? Array.from({ length: stallTicks }, () => ({ _tag: "HalfTick", unloggedBytes: Number.MAX_SAFE_INTEGER }))
      : ensemble.members.flatMap(({ id }, at) => (peer.zab.learners[at] === undefined ? [] : [connectionLost(id)]))
  // No follower can answer within this event, so each may seem stalled. The loss of a follower is an event of its own.
  turn.keepsFollowers = true
  for (const input of inputs) {
    if (turn.server.peer?.zab.phase !== "BROADCAST" || awaitsDisk(turn.server.peer)) return
    turn.action = undefined
    turn.feed(input)
  }
}

/** Tells a leader its successor and that it is removed, or lets a learner leave such a leader. */
const handOver = (turn: Turn, { ensemble, layout }: Stage, draft: Draft): void => {
  const zab = turn.server.peer?.zab
  if (zab === undefined) return
  const { self } = zab.settings
  if (zab.role === "LEADING") {
    const after = withRoles(ensemble, new Map([[self, "observer"]]))
    const leader = successorAmong(after, zab)
    if (leader !== undefined) turn.tell({ _tag: "SuccessorNamed", leader })
    return turn.tell({ _tag: "Committed", configuration: { ensemble: after, version: 1n } })
  }
  const leader = draft.read(layout.server(ensemble.positions.get(zab.leader) ?? -1), successorOf)
  if (leader !== undefined) turn.tell({ _tag: "SuccessorNamed", leader })
  turn.feed(connectionLost(zab.leader))
}

const successorOf = ({ peer }: Server): number | undefined => peer?.end.successor

/** Passes the next packet of the server `from` to a server. */
const deliver = (turn: Turn, stage: Stage, draft: Draft, at: Position, from: Position): void => {
  const channel = stage.layout.channel(from, at)
  const id = stage.ensemble.members[from]?.id ?? 0
  const { peer, arrived } = turn.server
  const replaced =
    turn.isApache(from) && peer?.zab.role === "FOLLOWING" ? apachePackets(draft.read(channel, whole), id, peer.zab) : undefined
  if (replaced === undefined) {
    const packet = draft.read(channel, firstOf)
    draft.removeFirst(channel)
    return packet === undefined ? undefined : turn.feed({ _tag: "Received", from: id, packet: asReceived(packet) })
  }
  const isLast = arrived + 1 === replaced.inputs.length
  turn.server = { ...turn.server, arrived: isLast ? 0 : arrived + 1 }
  if (isLast) draft.write(channel, restOf(draft.read(channel, whole), replaced.count))
  turn.feed(replaced.inputs[arrived] as Input)
}

const restOf = (queue: readonly Packet[], count: number): readonly Packet[] => (count === queue.length ? silent : queue.slice(count))

/** Applies an event that is possible, and returns the name of its action. */
export const applyEvent = (stage: Stage, event: Event, draft: Draft): string => {
  const { _tag, server: at, other } = event
  const { layout } = stage
  switch (_tag) {
    case "Cut":
    case "Heal": {
      const rest = draft.read(layout.rest, whole)
      const { faults } = rest
      draft.write(layout.rest, { cut: rest.cut ^ pairBit(at, other), faults: _tag === "Cut" ? { ...faults, cut: faults.cut + 1 } : faults })
      if (_tag === "Cut")
        for (const [from, to] of [
          [at, other],
          [other, at],
        ] as const) {
          draft.write(layout.channel(from, to), silent)
          draft.write(layout.wire(from, to), undefined)
        }
      return _tag
    }
    case "Crash":
    case "PowerLoss": {
      const server = draft.read(layout.server(at), whole)
      const { disk: was } = server
      const log = _tag === "Crash" ? was.log : was.log.slice(0, was.flushed + other)
      const snap = _tag === "Crash" || stage.zab.rules.disk.snapshotsAreSynced ? was.snap : []
      stop(draft, stage, at, { ...server, disk: { ...was, snap, log } })
      counted(draft, stage, _tag === "Crash" ? "crash" : "power")
      return _tag
    }
    case "LoseDisk":
      loseDisk(draft, stage, at, other)
      return _tag
    default:
  }
  const turn = new Turn(stage, draft, at)
  takeTurn(turn, event)
  turn.end()
  return turn.action ?? _tag
}

/** Passes an event to its running or starting server. */
export const takeTurn = (turn: Turn, { _tag, other }: Event): void => {
  const { stage, draft, at } = turn
  const { layout, ensemble } = stage
  const id = ensemble.members[other]?.id ?? 0
  switch (_tag) {
    case "Start":
      turn.start()
      break
    case "Notify": {
      const sent = draft.read(layout.wire(other, at), whole)
      draft.write(layout.wire(other, at), undefined)
      if (turn.server.peer?.peers[id]?.connection !== "open") turn.feed({ _tag: "PeerConnected", peer: id })
      // A process decodes a new object each time. The server takes the same object for a vote that has waited.
      if (sent === undefined) break
      const { origin, ...notification } = sent
      turn.feed({ _tag: "Notified", notification: { _tag: "Received", from: id, notification }, ...(origin && { origin }) })
      break
    }
    case "TimerEnds":
      turn.endTimer(otherTimers[other] ?? (draft.read(layout.server(at), isLooking) ? "election" : "role"))
      break
    case "LosePeer":
      turn.feed({ _tag: "PeerDisconnected", peer: id })
      turn.feed({ _tag: "PeerUnreachable", peer: id })
      break
    case "HalfTick": {
      const ticks = Math.ceil((2 * (turn.server.peer?.abstainsMs ?? 0)) / roleSettings.tickMs)
      for (let left = Math.max(ticks, 1); left > 0; left--) turn.feed({ _tag })
      break
    }
    case "Deliver":
      deliver(turn, stage, draft, at, other)
      break
    case "Connect": {
      const learner = draft.read(layout.server(other), whole)
      const its = learner.peer?.zab.settings.ensemble ?? ensemble
      turn.feed({ _tag: "LearnerConnected", learner: id, role: isVoter(its, id) ? "participant" : "observer" })
      draft.write(layout.server(other), { ...learner, unsent: undefined })
      draft.write(layout.channel(other, at), learner.unsent ?? silent)
      draft.write(layout.channel(at, other), silent)
      break
    }
    case "LoseLearner":
      draft.write(layout.channel(other, at), silent)
      turn.feed(connectionLost(id))
      break
    case "LeaderLost":
    case "QuorumLost":
      if (other === 2) {
        if (_tag === "QuorumLost") counted(draft, stage, "leave")
        handOver(turn, stage, draft)
        break
      }
      if (_tag === "LeaderLost") turn.feed(connectionLost(turn.server.peer?.zab.leader ?? 0))
      // The timer of a new leader ends if there is no quorum.
      else if (other === 0) turn.endTimer("role")
      else timeOut(turn, stage)
      if (other === 1) counted(draft, stage, "leave")
      break
    case "Disk":
      disk(turn, stage)
      break
    case "Flush":
      flush(turn)
      break
    case "Propose":
      turn.feed({ _tag: "Propose", payload: ensemble.members[at]?.id ?? 0 })
      counted(draft, stage, "txns")
      break
    case "Ping": {
      const leader = draft.read(layout.server(other), whole).peer
      if (leader !== undefined) turn.feed({ _tag: "Received", from: id, packet: { _tag: "PING", zxid: lastKnown(leader.zab) } })
      break
    }
    case "Request":
      draft.write(layout.server(other), { ...draft.read(layout.server(other), whole), isRequesting: false })
      turn.feed({ _tag: "Propose", payload: ensemble.members[at]?.id ?? 0 })
      break
    default:
  }
}

const firstOf = (queue: readonly Packet[]): Packet | undefined => queue[0]

/** One event of a server with a clock: the host of ../machine/turn.ts, with timers and with the connections of the election port. */
import { ensembleOf, type Member } from "../../../src/base/ensemble.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { beatMs } from "../../../src/protocol/extensions/heartbeats/times.ts"
import { originOf } from "../../../src/protocol/extensions/identity/origins.ts"
import { type Heartbeat, heartbeatVersion } from "../../../src/protocol/extensions/messages.ts"
import { type Timer, timerEnd } from "../../../src/protocol/server/executor.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import { proposalOf } from "../../../src/protocol/server/server.ts"
import type { Input, Output, Settings, State, Step, StepResult } from "../../../src/protocol/server/state.ts"
import { standing } from "../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import type { ServingMode } from "../../../src/protocol/zookeeper/peer/state.ts"
import * as Membership from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { nextMembers, turnOf } from "../../../src/protocol/zookeeper/reconfiguration/plan.ts"
import { type Packet, protocolVersion, type Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import type { Place } from "../../engine/explorer/cached.ts"
import type { RunDraft } from "../machine/running.ts"
import { Turn } from "../machine/turn.ts"
import type { Sent, Server } from "../machine/world.ts"
import { randomDelay } from "../../engine/random-delay.ts"
import { historyOf } from "../zab/world/world.ts"
import { changesMembers, versionOf } from "../machine/configurations.ts"
import {
  type Alarm,
  alarms,
  connectMs,
  has,
  heartbeatsPlace,
  isApache,
  isLinked,
  type Link,
  type Position,
  positionsOf,
  type Process,
  processPlace,
  type Stage,
  type Surroundings,
  surroundingsPlace,
} from "./world.ts"

/** The fewest participants that a reconfiguration may leave. */
export const participantsMin = 2

export class TimedTurn extends Turn {
  declare readonly stage: Stage
  declare readonly draft: RunDraft
  /** The steps of the state machine. All turns of an event share this list. */
  readonly #taken: Step[]

  constructor(stage: Stage, draft: RunDraft, at: Position, taken: Step[]) {
    super(stage, draft, at)
    this.#taken = taken
  }

  #part<P>(place: Place<P>): P {
    return this.draft.parts[place] as P
  }

  get #surroundings(): Surroundings {
    return this.#part(surroundingsPlace(this.stage))
  }

  get #nowMs(): number {
    return this.#surroundings.nowMs
  }

  get process(): Process {
    return this.#part(processPlace(this.stage, this.at))
  }

  change(changed: Partial<Process>): void {
    this.draft.write(processPlace(this.stage, this.at), { ...this.process, ...changed })
  }

  // The start

  override start(): void {
    this.change({ isStandalone: false, restarts: false })
    this.#setAlarm("halfTick", this.stage.role.tickMs / 2)
    super.start()
    if (!isApache(this.stage, this.at)) this.ring("beat")
  }

  protected override settings(): Settings {
    const { settings, configurations, constants, role } = this.stage
    return configurations.settingsOf(
      { ...settings[this.at]!, role },
      this.process.inFiles,
      this.server.tree,
      constants.spares !== undefined && constants.byRestarts !== true,
    )
  }

  /** A process compares its leader's fingerprint before it continues its history. That matters after a majority has lost its files. */
  override receive(from: number, packet: Packet): void {
    const leader = this.positionOf(from)
    if ((packet._tag !== "DIFF" && packet._tag !== "TRUNC") || !this.knowsIds() || this.isApache(leader)) return super.receive(from, packet)
    const zxid = packet._tag === "TRUNC" ? packet.zxid : this.server.peer!.zab.processed
    const payloadIn = ({ disk }: Server): unknown => historyOf(disk).find((txn) => Zxid.equal(txn.zxid, zxid))?.payload
    const [own, leaders] = [this.server, this.#part<Server>(this.stage.layout.server(leader))].map(payloadIn)
    if (own === undefined || leaders === undefined || own === leaders) return super.receive(from, packet)
    this.feed({ _tag: "TruncationImpossible", from, zxid, why: "the leader has another history" })
  }

  protected override knowsIds(): boolean {
    return !isApache(this.stage, this.at)
  }

  override isApache(leader: Position): boolean {
    return isApache(this.stage, leader)
  }

  protected override isDefect(): boolean {
    return true
  }

  protected override done(before: State | undefined, input: Input | undefined, result: StepResult): void {
    this.#taken.push({ state: result.state, outputs: result.outputs, action: result.action, moves: result.moves, before, input })
    if (input?._tag === "Truncated" || input?._tag === "SnapshotInstalled")
      this.inputs.push({ _tag: "LogReplaced", configuration: this.stage.configurations.lastIn(this.server.tree) })
    super.done(before, input, result)
  }

  // The clock

  #setAlarm(alarm: Alarm, afterMs: number | undefined): void {
    const { deadlines } = this.process
    const [at, atMs] = [alarms.indexOf(alarm), this.#nowMs + (afterMs ?? Number.POSITIVE_INFINITY)]
    if (deadlines[at] !== atMs) this.change({ deadlines: deadlines.with(at, atMs) })
  }

  override setTimer(timer: Timer, afterMs: number, randomMs = 0): void {
    this.#setAlarm(timer, afterMs + randomDelay(this.#nowMs, this.at, this.stage.count, randomMs))
  }

  override stopTimer(timer: Timer): void {
    this.#setAlarm(timer, undefined)
  }

  /** Ends a timer. */
  ring(alarm: Alarm): void {
    const { role, constants } = this.stage
    this.#setAlarm(alarm, alarm === "beat" ? beatMs : alarm === "halfTick" ? role.tickMs / 2 : undefined)
    switch (alarm) {
      case "beat":
        return this.feed({ _tag: "Beat", busyMs: constants.busyMs })
      case "halfTick":
        return this.feed({ _tag: "HalfTick", unloggedBytes: this.server.todo.filter(({ _tag }) => _tag === "Append").length })
      case "trial":
        return this.#endTrial()
      case "standalone":
        return this.feed({ _tag: "StandaloneFound", zxids: this.#standaloneZxids() })
      case "nextStep": {
        const request = this.process.unfinished?.request as Parameters<TimedTurn["reconfigure"]>[0] | undefined
        return request && this.reconfigure(request)
      }
      default:
        return this.feed(timerEnd(alarm))
    }
  }

  // The election port

  #setLink(other: Position, changed: Partial<Link>): void {
    const { links } = this.process
    this.change({ links: links.with(other, { ...links[other]!, ...changed }) })
  }

  /** True if the other end has not closed the connection. */
  #isAlive(other: Position): boolean {
    return this.process.links[other]!.state === "open"
  }

  /** Counts a message that needs an answer. Closes the connection if an earlier one has got none. */
  #expectAnswer(other: Position): void {
    const { state, unansweredMs } = this.process.links[other]!
    if (state !== "open" && state !== "reset") return
    if (unansweredMs === undefined) this.#setLink(other, { unansweredMs: this.#nowMs })
    else if (this.#nowMs - unansweredMs > connectMs) this.inputs.push(this.hangUp(other))
  }

  /** Closes a connection, and returns the input that reports this. */
  hangUp(other: Position): Input {
    const place = processPlace(this.stage, other)
    const its = this.#part(place)
    if (this.#isAlive(other))
      this.draft.write(place, { ...its, links: its.links.with(this.at, { ...its.links[this.at]!, state: "reset" }) })
    this.#setLink(other, { state: "closed", unansweredMs: undefined })
    return { _tag: "PeerDisconnected", peer: other + 1 }
  }

  #write(other: Position, notification: Notification | undefined): void {
    const { peer, tree } = this.server
    const sent: Sent | undefined =
      notification && peer?.identity
        ? { ...notification, version: heartbeatVersion, origin: originOf(viewOf(peer), tree.length === 0) }
        : notification
    this.draft.write(this.stage.layout.wire(this.at, other), sent)
  }

  override notify(to: number, notification: Notification): void {
    const other = this.positionOf(to)
    this.#expectAnswer(other)
    this.#setLink(other, { last: notification })
    if (this.#isAlive(other)) this.#write(other, notification)
    else this.call(to)
  }

  /** The sender keeps one heartbeat while the receiver reads nothing, and a newer one replaces it. */
  sendHeartbeat(to: number, heartbeat: Heartbeat): void {
    const other = this.positionOf(to)
    this.#expectAnswer(other)
    if (!this.#isAlive(other) || !this.process.links[other]!.readsHeartbeats) return
    const place = heartbeatsPlace(this.stage, this.at, other)
    this.draft.write(place, [...this.#part(place).slice(0, 2), { ...heartbeat, isEmpty: this.server.tree.length === 0 }])
  }

  call(to: number): void {
    const other = this.positionOf(to)
    if (this.process.links[other]!.state === "closed") this.#setLink(other, { state: "dialing", dialedMs: this.#nowMs })
  }

  dialFailed(other: Position): void {
    this.#setLink(other, { state: "closed" })
    this.feed({ _tag: "PeerUnreachable", peer: other + 1 })
  }

  /** Uses a new connection, and repeats the last notification on it. */
  linked(other: Position): void {
    this.#setLink(other, { state: "open", readsHeartbeats: false, unansweredMs: undefined })
    this.#write(other, this.process.links[other]!.last)
    this.draft.write(heartbeatsPlace(this.stage, this.at, other), [])
    this.feed({ _tag: "PeerConnected", peer: other + 1 })
  }

  readNotification(other: Position): void {
    const place = this.stage.layout.wire(other, this.at)
    const { origin, ...notification } = this.#part(place)!
    const readsHeartbeats = notification.version === heartbeatVersion
    this.draft.write(place, undefined)
    this.#setLink(other, { unansweredMs: undefined, readsHeartbeats })
    const isEmpty = this.server.tree.length === 0
    this.feed({ _tag: "Notified", notification: { _tag: "Received", from: other + 1, notification }, origin, isEmpty })
  }

  readHeartbeat(other: Position): void {
    const place = heartbeatsPlace(this.stage, other, this.at)
    const [heartbeat, ...rest] = this.#part(place)
    this.draft.write(place, rest)
    if (this.process.links[other]!.unansweredMs !== undefined) this.#setLink(other, { unansweredMs: undefined })
    this.feed({ _tag: "HeartbeatReceived", from: other + 1, heartbeat: heartbeat!, isEmpty: this.server.tree.length === 0 })
  }

  /** Begins all waits for answers again. */
  forgetSilence(): void {
    this.change({ links: this.process.links.map((link) => ({ ...link, unansweredMs: undefined })) })
  }

  // The quorum port

  heard(other: Position): void {
    this.change({ heardMs: this.process.heardMs.with(other, this.#nowMs) })
  }

  acceptLearners(): void {
    this.change({ roleSinceMs: this.#nowMs })
  }

  override connect(leader = 0): void {
    super.connect()
    this.heard(this.positionOf(leader))
    this.change({ roleSinceMs: this.#nowMs, hasClosed: false })
  }

  override disconnect(wasEstablished = false): void {
    super.disconnect()
    this.#setAlarm("trial", undefined)
    if (wasEstablished) this.forgetSilence()
  }

  override send(id: number, packet: Packet): void {
    if (this.process.hasClosed && this.before?.zab.role === "FOLLOWING" && this.server.unsent === undefined) return
    // Apache's learners log the transactions that follow the snapshot of a new leader again. The simulated disk has them already.
    const isRepeated = packet._tag === "PROPOSAL" ? packet.isRepeated : packet._tag === "COMMIT" && this.#isEstablishing()
    const isOld = "acceptedEpoch" in packet && isApache(this.stage, this.at) && !isApache(this.stage, this.positionOf(id))
    if (isRepeated !== true) this.transmit(id, isOld ? { ...packet, protocolVersion } : packet)
  }

  #isEstablishing(): boolean {
    return this.before?.zab.phase === "SYNCHRONIZATION" && this.server.peer?.zab.phase === "BROADCAST"
  }

  override close(id: number): void {
    if (this.server.peer?.zab.role === "LEADING") return super.close(id)
    this.change({ hasClosed: true })
    this.inputs.push({ _tag: "ConnectionLost", other: id, why: "closed", isReplaced: false })
  }

  /** A log that begins after the learner's last transaction is of no use. Servers with even ids find that a snapshot is cheaper. */
  override readLog({ learner, packet }: Extract<Output, { _tag: "ReadLog" }>): void {
    const { log } = this.server.disk
    const from = log.findLastIndex(({ zxid }) => Zxid.compare(zxid, packet.lastZxid) <= 0)
    this.inputs.unshift({ _tag: "LogRead", learner, packet, txns: from < 0 || this.id % 2 === 0 ? undefined : log.slice(from) })
  }

  #mayLogIn(successor: Position): boolean {
    return isLinked(this.#surroundings, this.at, successor) && !has(this.#surroundings.paused, successor)
  }

  trySuccessor(id: number): void {
    const successor = this.positionOf(id)
    this.change({ trial: successor })
    this.#setAlarm("trial", this.#mayLogIn(successor) ? 0 : connectMs)
  }

  #endTrial(): void {
    const successor = this.process.trial!
    const isUp = this.#part<Server>(this.stage.layout.server(successor)).peer !== undefined
    const succeeds = isUp && this.#mayLogIn(successor) && !has(this.#surroundings.untrusted, this.at)
    this.feed({ _tag: "SuccessorTried", successor: successor + 1, why: succeeds ? undefined : "no login" })
  }

  // The first election

  override askStandalone(): void {
    this.#setAlarm("standalone", 0)
  }

  #standaloneZxids(): Readonly<Record<number, Zxid.Zxid>> {
    const found = positionsOf(this.stage).filter((at) => this.#part(processPlace(this.stage, at)).isStandalone)
    return Object.fromEntries(found.map((at) => [at + 1, lastZxidOf(historyOf(this.#part(this.stage.layout.server(at)).disk))]))
  }

  // The service for clients, and the operator

  override serve(mode: ServingMode): void {
    super.serve(mode)
    this.change({ isCutOff: false, awaitsOperator: false })
  }

  cutOff(isCutOff: boolean): void {
    this.change({ isCutOff })
  }

  awaitIntact(): void {
    this.change({ awaitsOperator: true })
  }

  readyToStop(): void {
    this.change({ end: "ready" })
  }

  startAnew(): void {
    this.change({ end: "anew" })
  }

  /** Proposes a transaction as the service does. */
  write(): void {
    const input = this.server.peer && proposalOf(this.server.peer, () => this.id)
    if (input !== undefined) this.feed(input)
  }

  // The members

  /** A removed server keeps its files. */
  #keep(configuration: Membership.VersionedConfiguration | undefined): void {
    if (configuration?.ensemble.positions.has(this.id) === true) this.change({ inFiles: configuration })
  }

  established(members: Membership.Members | undefined): void {
    this.#keep(members && Membership.committedConfiguration(members))
    // The vote that has founded the ensemble would hide its history from a server that has lost its files.
    const instead = isApache(this.stage, this.at) ? undefined : standing(this.server.peer!.election)
    this.change({ links: this.process.links.map((link) => (link.last?.peerEpoch === 0 ? { ...link, last: instead } : link)) })
  }

  override deliver(txn: Txn, isCommitted = false): void {
    super.deliver(txn)
    if (!isCommitted || !changesMembers(txn)) return
    this.#keep(this.stage.configurations.inTxn(txn))
    if (this.process.unfinished?.version === versionOf(txn.zxid)) this.#setAlarm("nextStep", 0)
  }

  /** Proposes the next configuration on the way to these members, unless the leader must refuse. */
  reconfigure(request: { readonly members: readonly Member[]; readonly moves: boolean }): void {
    const { peer } = this.server
    if (peer?.members === undefined) return
    const { last } = peer.members
    if (turnOf(request, peer.zab, last.version, this.process.unfinished, changesMembers) === "blocked") return
    const after = ensembleOf(request.members)
    const next = nextMembers(peer.zab, { before: last.ensemble, after, participantsMin })
    this.change({ unfinished: undefined })
    if (typeof next === "string") return
    const input = proposalOf(peer, (zxid) => {
      if (next !== after) this.change({ unfinished: { request, version: versionOf(zxid) } })
      return this.stage.configurations.payloadOf(this.id, next, request.moves && next === after)
    })
    if (input !== undefined) this.feed(input)
  }
}

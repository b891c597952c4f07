/** The host of a simulated server during one event. The executor of src/protocol/server passes the outputs to it. */
import { InvariantViolation } from "../../../src/base/assert.ts"
import type * as Zxid from "../../../src/base/zxid.ts"
import type { Input as SubjectInput } from "../../../src/protocol/adapter.ts"
import { originOf } from "../../../src/protocol/extensions/identity/origins.ts"
import type { FoundIdentity } from "../../../src/protocol/extensions/identity/state.ts"
import { extensionOf, noId } from "../../../src/protocol/extensions/messages.ts"
import { execute, type Host, type Timer, timerEnd } from "../../../src/protocol/server/executor.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import type { Input, Output, RepairTask, Settings, State, StepResult } from "../../../src/protocol/server/state.ts"
import type { ServerOutput } from "../../../src/protocol/subject.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import type { ServingMode } from "../../../src/protocol/zookeeper/peer/state.ts"
import type { DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import { whole } from "../../engine/explorer/cached.ts"
import type { Draft } from "../../engine/explorer/drafts.ts"
import type { Output as ZabOutput } from "../zab/world/machine.ts"
import { changesGhosts, ghostsAfter } from "../zab/world/step.ts"
import { historyOf, isPrefix, recoveredFrom } from "../zab/world/world.ts"
import { withCompleteTree } from "./apache-leader.ts"
import { isOpen } from "./events.ts"
import { asSpecified } from "./handover.ts"
import { atOnceBit, type Ghosts, isAheadOfZab, type Position, type Sent, type Server, silent, type Stage, timerBits } from "./world.ts"

export const connectionLost = (other: number): Input => ({ _tag: "ConnectionLost", other, why: "closed", isReplaced: false })

/** Adds the origin, as the election port does. If no tree counts as empty, no server starts anew. */
export const withOrigin = (notification: Notification, { peer }: Server, isEmpty = false): Sent =>
  peer?.identity === undefined ? notification : { ...notification, origin: originOf(viewOf(peer), isEmpty) }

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
      ...(this.isInitialized() && { isInitialized: true }),
    }
    if (own !== undefined && !refuses) this.done(undefined, undefined, machine.start(own, recovered))
    this.#run()
  }

  protected isInitialized(): boolean {
    return false
  }

  protected settings(): Settings | undefined {
    return this.stage.settings[this.at]
  }

  protected knowsIds(): boolean {
    return this.stage.identities
  }

  receive(from: number, packet: Packet): void {
    this.feed({ _tag: "Received", from, packet })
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

  hear(input: Extract<Input, { _tag: "Notified" }>): void {
    this.feed(input)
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
    this.draft.write(this.stage.layout.wire(this.at, this.positionOf(to)), withOrigin(notification, this.server))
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

/**
 * Runs the state machine of a server: passes inputs to it, and carries out its outputs. Server
 * processes, simulations, explorations and the observer of the audit all use this code, each with
 * its own network, disk, clock and service.
 */
import { assert } from "../../base/assert.ts"
import type { ServerId } from "../../base/ensemble.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { Heartbeat } from "../extensions/messages.ts"
import type { Notification } from "../zookeeper/election/notification.ts"
import type { ServingMode } from "../zookeeper/peer/state.ts"
import type { Members } from "../zookeeper/reconfiguration/membership.ts"
import type { DiskTask } from "../zookeeper/zab/disk-task.ts"
import { sendsOf } from "../zookeeper/zab/leader.ts"
import type { Packet, Txn } from "../zookeeper/zab/packet.ts"
import type { Output as ZabOutput } from "../zookeeper/zab/state.ts"
import type {
  Input,
  Output,
  Recovered,
  RepairTask,
  Server,
  Settings,
  State,
  Step,
  StepResult,
  TimerName,
} from "./state.ts"

type OutputOf<Tag extends Output["_tag"]> = Extract<Output, { readonly _tag: Tag }>

/** The timers of a server, including that of the election. */
export type Timer = TimerName | "election"

/** The input for the end of a timer. */
export const timerEnd = (timer: Timer): Input =>
  timer === "election" ? { _tag: "TimerEnded" } : { _tag: "TimePassed", timer }

/**
 * The connections, the disk and the tree that Zab needs. The comments of the outputs in state.ts
 * describe the duties.
 */
export type ZabHost = {
  send(to: ServerId, packet: Packet): void
  sendSnapshot(to: ServerId, zxid: Zxid): void
  /** Sends PROPOSAL and COMMIT for each transaction. Without this function, `send` gets these packets. */
  sendHistory?(to: ServerId, txns: readonly Txn[]): void
  /** Closes a connection of the quorum port. `ConnectionLost` follows. */
  close(peer: ServerId, why: string): void
  submit(task: DiskTask): void
  /**
   * `isCommitted` is false if it is not known yet: a server also applies transactions during its
   * synchronization and at the end of a role.
   */
  deliver(txn: Txn, isCommitted: boolean): void
}

/**
 * The surroundings of a server. A host leaves out the optional functions for the parts that it does
 * not have.
 */
export type Host = ZabHost & {
  // The network
  notify?(to: ServerId, notification: Notification): void
  sendHeartbeat?(to: ServerId, heartbeat: Heartbeat): void
  call?(peer: ServerId): void
  acceptLearners?(): void
  connect(leader: ServerId): void
  disconnect(wasEstablished: boolean): void
  dropFollower?(follower: ServerId, why: string): void
  trySuccessor?(successor: ServerId): void
  membersChanged?(): void
  askStandalone?(question: OutputOf<"AskStandalone">): void
  awaitStandalone?(member: OutputOf<"AwaitStandalone">): void
  requestTransaction?(): void
  awaitIntact?(): void
  // The disk
  repair?(task: RepairTask): void
  startAnew?(why: string): void
  readLog?(request: OutputOf<"ReadLog">): void
  // The clock. The end of a timer is the input `timerEnd(timer)`.
  setTimer?(timer: Timer, afterMs: number, randomMs: number): void
  stopTimer?(timer: Timer): void
  // The service for clients
  serve?(mode: ServingMode, epoch: number): void
  established?(members: Members | undefined): void
  stopServing?(): void
  stopReading?(): void
  cutOff?(isCutOff: boolean): void
  leadConfirmed?(): void
  handOverRefused?(why: string): void
  readyToStop?(): void
}

/** Carries out an output of Zab. */
export const executeZab = (host: ZabHost, output: ZabOutput, isCommitted: boolean): void => {
  switch (output._tag) {
    case "Send":
      host.send(output.to, output.packet)
      if (output.history === undefined) return undefined
      if (host.sendHistory !== undefined) return host.sendHistory(output.to, output.history)
      return sendsOf(output.to, output.history).forEach((one) => executeZab(host, one, isCommitted))
    case "SendSnapshot":
      return host.sendSnapshot(output.to, output.zxid)
    case "Do":
      return host.submit(output.task)
    case "Deliver":
      return host.deliver(output.txn, isCommitted)
    case "Close":
      return host.close(output.learner, output.why ?? "the learner's history is ahead of this leader's")
    case "Violation":
      return host.close(output.from, output.violation)
    // Only metrics and traces need this output.
    case "Proposed":
      return undefined
  }
}

/** Carries out an output of a server. */
export const execute = (host: Host, output: Output): void => {
  switch (output._tag) {
    case "Zab":
      return executeZab(host, output.output, output.isCommitted === true)
    case "Election": {
      const { output: asked } = output
      if (asked._tag === "Send") return host.notify?.(asked.to, asked.notification)
      return asked._tag === "SetTimer" ? host.setTimer?.("election", asked.afterMs, 0) : host.stopTimer?.("election")
    }
    case "Heartbeat":
      return host.sendHeartbeat?.(output.to, output.heartbeat)
    case "Call":
      return host.call?.(output.peer)
    case "AcceptLearners":
      return host.acceptLearners?.()
    case "Connect":
      return host.connect(output.leader)
    case "Disconnect":
      host.stopTimer?.("role")
      return host.disconnect(output.wasEstablished)
    case "DropFollower":
      return host.dropFollower?.(output.follower, output.why)
    case "TrySuccessor":
      return host.trySuccessor?.(output.successor)
    case "MembersChanged":
      return host.membersChanged?.()
    case "AskStandalone":
      return host.askStandalone?.(output)
    case "AwaitStandalone":
      return host.awaitStandalone?.(output)
    case "RequestTransaction":
      return host.requestTransaction?.()
    case "AwaitIntact":
      return host.awaitIntact?.()
    case "Repair":
      return host.repair?.(output.task)
    case "StartAnew":
      return host.startAnew?.(output.why)
    case "ReadLog":
      return host.readLog?.(output)
    case "SetTimer":
      return host.setTimer?.(output.timer, output.afterMs, output.randomMs)
    case "Serve":
      return host.serve?.(output.mode, output.epoch)
    case "Established":
      return host.established?.(output.members)
    case "StopServing":
      return host.stopServing?.()
    case "StopReading":
      return host.stopReading?.()
    case "CutOff":
      return host.cutOff?.(output.isCutOff)
    case "HandOverRefused":
      return host.handOverRefused?.(output.why)
    case "LeadConfirmed":
      return host.leadConfirmed?.()
    case "ReadyToStop":
      return host.readyToStop?.()
    // Only the log needs this output.
    case "RoleEnds":
      return undefined
  }
}

/** Creates an input when its turn comes. */
export type Prepare = (state: State) => Input | undefined

export type DriverOptions = {
  readonly server: Server
  readonly settings: Settings
  readonly recovered: Recovered
  /**
   * Called once, at the start. The parts of a host pass inputs to the driver, so they are created
   * after it.
   */
  readonly host: () => Host
  /**
   * Called for each step before its outputs are executed, so that a trace contains every step with
   * a visible effect.
   */
  readonly onStep?: (step: Step) => void
  /**
   * Called if the state machine or a callback throws, which is a bug. The driver takes no further
   * steps, and the server must end.
   */
  readonly onDefect: (defect: unknown) => void
}

export type Driver = {
  /** Takes the first step, and then processes all inputs that arrived before this call. */
  readonly start: () => void
  /**
   * Processes an input after all earlier ones. A function is called with the state before this
   * step, and returns undefined for no step.
   */
  readonly feed: (input: Input | Prepare) => void
  readonly stop: () => void
  /**
   * The current state; while outputs are carried out, the state after their whole step. Throws
   * before `start`.
   */
  readonly state: () => State
}

/**
 * Creates a driver that has not started. Each input is one step, and all its outputs are carried
 * out before the next one. Callbacks of sockets, timers and the disk call `feed` directly, so that
 * an input need not wait for another turn of the event loop.
 */
export const driverOf = ({ server, settings, recovered, host: hostOf, onStep, onDefect }: DriverOptions): Driver => {
  let state: State | undefined
  let host: Host | undefined
  let stopped = false
  let stepping = false
  const inputs: (Input | Prepare)[] = []

  const stop = (): void => {
    stopped = true
    inputs.length = 0
  }

  const done = (before: State | undefined, input: Input | undefined, result: StepResult): void => {
    state = result.state
    onStep?.({ state, outputs: result.outputs, action: result.action, moves: result.moves, before, input })
    host ??= hostOf()
    for (const output of result.outputs) execute(host, output)
  }
  const take = (next: Input | Prepare): void => {
    assert(state !== undefined, "inputs are queued until the server has started")
    const input = typeof next === "function" ? next(state) : next
    if (input !== undefined) done(state, input, server.step(state, input))
  }

  /** Takes the step for `first`, or else that of the start. Then processes all queued inputs. */
  const run = (first?: Input | Prepare): void => {
    stepping = true
    try {
      if (first === undefined) done(undefined, undefined, server.start(settings, recovered))
      else take(first)
      for (let input = inputs.shift(); input !== undefined; input = inputs.shift()) take(input)
    } catch (defect) {
      stop()
      onDefect(defect)
    } finally {
      stepping = false
    }
  }

  return {
    start: () => {
      assert(state === undefined && !stopped, "a server starts once")
      run()
    },
    feed: (input) => {
      if (stopped) return
      if (stepping || state === undefined) inputs.push(input)
      else run(input)
    },
    stop,
    state: () => {
      assert(state !== undefined, "a server has a state once it has started")
      return state
    },
  }
}

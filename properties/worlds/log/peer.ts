/**
 * zoocheck's peer as a subject with the part `log`. This adapter is its host: it keeps the disk tasks in one journal, and carries the connections
 * of the quorum port over ordered links.
 */
import { majority, type ServerId } from "../../../src/base/ensemble.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { beatMs } from "../../../src/protocol/extensions/heartbeats/times.ts"
import { type Heartbeat, heartbeatVersion } from "../../../src/protocol/extensions/messages.ts"
import type { LogInput, FullLogOutput, LogRequest } from "../../../src/protocol/log-part.ts"
import { execute, type Host, type Prepare, type Timer, timerEnd } from "../../../src/protocol/server/executor.ts"
import { rules } from "../../../src/protocol/server/rules.ts"
import { createServer, proposalOf } from "../../../src/protocol/server/server.ts"
import type { Input, Output, State as PeerState } from "../../../src/protocol/server/state.ts"
import type { FullLogPart } from "../../../src/protocol/subject.ts"
import { times } from "../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { leads, pauses } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { effectiveConfiguration, membersAtStart } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { nextMembers, turnOf } from "../../../src/protocol/zookeeper/reconfiguration/plan.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { above, lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import {
  changesVoters,
  configurationWith,
  encode,
  idsOf,
  lastConfigurationIn,
  perform,
  reader,
  type Stored,
  storedIn,
  type Task,
  valuesIn,
} from "./peer-journal.ts"
import { randomDelay } from "../../engine/random-delay.ts"

const server = createServer(rules)

const halfTickMs = 500
/** Both initLimit and syncLimit. */
const limitMs = 4000

/** Without a packet, the message closes the connection. */
type Message =
  | { readonly notification: Notification }
  | { readonly connection: string; readonly packet?: Packet }
  | { readonly heartbeat: Heartbeat }
  | { readonly needsTransaction: true }

/** `unread` is the first packet of a learner that has connected before this server leads. */
type Connection = { readonly name: string; readonly heardMs: number; readonly unread?: Packet }

type State = {
  peer: PeerState
  stored: Stored
  tasks: readonly Task[]
  tree: readonly Txn[]
  connections: Map<ServerId, Connection>
  opened: number
  /** The reads that wait until this leader has confirmed that it still leads. */
  reads: readonly number[]
}

/** One call of the part, with the inputs that the peer has yet to take. */
type Call = { readonly state: State; readonly nowMs: number; readonly inputs: (Input | Prepare)[]; readonly outputs: FullLogOutput[] }

const post = ({ outputs }: Call, to: ServerId, message: Message, text: string): void =>
  void outputs.push({ _tag: "Send", to, message: encode(message), text })

/** Sends a packet, or without one the end of the connection. */
const send = (call: Call, to: ServerId, packet?: Packet): void => {
  const connection = call.state.connections.get(to)?.name
  if (connection !== undefined) post(call, to, { connection, ...(packet && { packet }) }, packet?._tag ?? "Close")
}

const lose = ({ state, inputs }: Call, other: ServerId, why: string): void => {
  if (state.connections.delete(other)) inputs.push({ _tag: "ConnectionLost", other, why, isReplaced: false })
}

const close = (call: Call, other: ServerId, why: string): void => {
  send(call, other)
  lose(call, other, why)
}

const closeAll = (call: Call): void => {
  for (const other of call.state.connections.keys()) send(call, other)
  call.state.connections.clear()
}

const acceptLearners = ({ state, inputs, nowMs }: Call): void => {
  for (const [learner, { name, unread }] of state.connections) {
    if (unread === undefined) continue
    state.connections.set(learner, { name, heardMs: nowMs })
    inputs.push({ _tag: "LearnerConnected", learner, role: "participant" }, { _tag: "Received", from: learner, packet: unread })
  }
}

const submit = ({ state, outputs }: Call, task: Task): void => {
  state.tasks = [...state.tasks, task]
  outputs.push({ _tag: "Append", file: "journal", data: `${encode(task)}\n` }, { _tag: "Flush" })
}

const propose = ({ inputs }: Call, payload: unknown): void => void inputs.push((peer) => proposalOf(peer, () => payload))

const reconfigure = (call: Call, voters: readonly ServerId[]): void => {
  const { zab, members } = call.state.peer
  const { ensemble: before, version } = members!.last
  if (zab.role !== "LEADING" || turnOf(voters, zab, version, undefined, changesVoters) === "blocked") return
  const next = nextMembers(zab, { before, after: majority(voters), participantsMin: 2 })
  if (typeof next !== "string") propose(call, idsOf(next))
}

const hostOf = (call: Call): Host => {
  const { state, inputs, outputs, nowMs } = call
  return {
    notify: (to, notification) =>
      post(
        call,
        to,
        { notification: { ...notification, version: heartbeatVersion } },
        `${notification.state} round ${notification.electionEpoch} for ${notification.leader}`,
      ),
    sendHeartbeat: (to, heartbeat) => post(call, to, { heartbeat }, "Heartbeat"),
    send: (to, packet) => send(call, to, packet),
    sendSnapshot: (to, zxid) => send(call, to, { _tag: "SNAP", zxid, content: state.tree }),
    close: (other, why) => close(call, other, why),
    dropFollower: (other, why) => close(call, other, why),
    acceptLearners: () => acceptLearners(call),
    connect: (leader) => {
      closeAll(call)
      state.connections.set(leader, { name: `${state.peer.zab.settings.self}.${++state.opened}`, heardMs: nowMs })
    },
    disconnect: () => closeAll(call),
    submit: (task) => submit(call, task),
    repair: (task) => (task._tag === "ClearLoss" ? submit(call, task) : undefined),
    requestTransaction: () => {
      if (state.peer.zab.role === "LEADING") propose(call, null)
      else for (const leader of state.connections.keys()) post(call, leader, { needsTransaction: true }, "REQUEST")
    },
    trySuccessor: (successor) => void inputs.push({ _tag: "SuccessorTried", successor, why: undefined }),
    leadConfirmed: () => {
      for (const id of state.reads) outputs.push({ _tag: "Reply", id, values: valuesIn(state.tree) })
      state.reads = []
    },
    readLog: ({ learner, packet }) => void inputs.push({ _tag: "LogRead", learner, packet, txns: undefined }),
    setTimer: (timer, leastMs, randomMs) => {
      const { self, ensemble } = state.peer.zab.settings
      outputs.push({ _tag: "SetTimer", timer, afterMs: leastMs + randomDelay(nowMs, self, ensemble.members.length, randomMs) })
    },
    stopTimer: (timer) => void outputs.push({ _tag: "StopTimer", timer }),
    deliver: (txn, isCommitted) => {
      state.tree = [...state.tree, txn]
      const { payload: value } = txn
      if (isCommitted && typeof value === "number")
        outputs.push({ _tag: "Deliver", value }, { _tag: "Reply", id: value, values: valuesIn(state.tree) })
    },
    // Until now, the tree could contain transactions that are not committed.
    established: () => {
      if (state.peer.zab.role === "LEADING") outputs.push({ _tag: "Lead", epoch: state.peer.zab.epoch })
      outputs.push({ _tag: "Restore", values: valuesIn(state.tree) })
    },
  }
}

const receive = (call: Call, from: ServerId, message: Message): void => {
  const { state, inputs, nowMs } = call
  if ("notification" in message) return void inputs.push({ _tag: "Notified", notification: { _tag: "Received", from, ...message } })
  if ("heartbeat" in message) return void inputs.push({ _tag: "HeartbeatReceived", from, ...message })
  if ("needsTransaction" in message) return propose(call, null)
  const { connection: name, packet } = message
  if (packet?._tag === "FOLLOWERINFO") {
    if (state.peer.zab.role === "FOLLOWING") return post(call, from, { connection: name }, "Close")
    state.connections.set(from, { name, heardMs: nowMs, unread: packet })
    return state.peer.zab.role === "LEADING" ? acceptLearners(call) : undefined
  }
  if (state.connections.get(from)?.name !== name) return
  if (packet === undefined) return lose(call, from, "closed")
  state.connections.set(from, { name, heardMs: nowMs })
  inputs.push({ _tag: "Received", from, packet })
}

const nextBeat: FullLogOutput = { _tag: "SetTimer", timer: "beat", afterMs: beatMs }
const nextHalfTick: FullLogOutput = { _tag: "SetTimer", timer: "halfTick", afterMs: halfTickMs }

const translate = (call: Call, input: LogInput | LogRequest): void => {
  const { state, inputs, outputs, nowMs } = call
  switch (input._tag) {
    case "Propose":
      return propose(call, input.value)
    case "Read":
      if (!leads(state.peer)) return undefined
      state.reads = [...state.reads, input.id]
      return void inputs.push({ _tag: "ConfirmationRequested" })
    case "Command":
      return "voters" in input ? reconfigure(call, input.voters) : void inputs.push({ _tag: "HandOverRequested", to: input.leader })
    case "Received":
      return receive(call, input.from, JSON.parse(input.message) as Message)
    case "Disconnected":
      inputs.push({ _tag: "PeerDisconnected", peer: input.from }, { _tag: "PeerConnected", peer: input.from })
      return lose(call, input.from, "broken")
    case "Flushed": {
      if (input.isDiskFailing === true) return void outputs.push({ _tag: "Fail", why: "disk operation failed" })
      const [stored, result] = perform(state.stored, state.tasks[0]!)
      state.stored = stored
      state.tasks = state.tasks.slice(1)
      inputs.push(result)
      if (result._tag !== "Truncated" && result._tag !== "SnapshotInstalled") return undefined
      state.tree = stored.history
      return void inputs.push({ _tag: "LogReplaced", configuration: lastConfigurationIn(state.tree) })
    }
    case "TimerEnded":
      if (input.timer === "beat") {
        outputs.push(nextBeat)
        return void inputs.push({ _tag: "Beat", busyMs: 0 })
      }
      if (input.timer !== "halfTick") return void inputs.push(timerEnd(input.timer as Timer))
      for (const [other, { heardMs }] of state.connections) if (nowMs - heardMs > limitMs) close(call, other, "silent")
      outputs.push(nextHalfTick)
      return void inputs.push({ _tag: "HalfTick" })
    // A server's own snapshots belong to the store, and not to the peer.
    case "Compact":
      return undefined
  }
}

const finish = (call: Call, first: readonly Output[]) => {
  const { state, inputs, outputs } = call
  const host = hostOf(call)
  for (const output of first) execute(host, output)
  for (const next of inputs) {
    const input = typeof next === "function" ? next(state.peer) : next
    if (input === undefined) continue
    const result = server.step(state.peer, input)
    state.peer = result.state
    for (const output of result.outputs) execute(host, output)
  }
  outputs.push({ _tag: "Voters", voters: idsOf(state.peer.members!.last.ensemble) })
  return { state, outputs }
}

/** The peer has its extensions, because a server that has promised a later epoch cannot join its leader without `quick-election`. */
export const log: FullLogPart<State> = {
  needsOrderedLinks: true,
  deliversOnce: true,
  supportsReads: true,
  supportsTransfers: true,
  supportsMembershipChanges: true,
  toleratesFailedSync: true,
  toleratesLostDisk: true,
  start: ({ ensemble: all, self, variant }, { files, hasLostDisk = false }) => {
    const stored = storedIn(files["journal"] ?? "", hasLostDisk || "loss" in files)
    const members = membersAtStart({ id: self, role: "participant" }, configurationWith(all, 0n), lastConfigurationIn(stored.history))
    const { ensemble, text: configuration } = effectiveConfiguration(members)
    const member = { ensemble, self, configuration }
    const settings = {
      members,
      reader,
      election: { ...member, ...times, maxNotificationIntervalMs: limitMs },
      // A short window lets leaders send snapshots.
      zab: { ...member, windowSize: variant % 2 === 0 ? 2 : 500, lastCounter: 2 ** 32 - 1, lastEpoch: Zxid.epochMax },
      role: { ...pauses, initLimitMs: limitMs, observerDelayMs: 0, readOnlyAfterMs: null, tickMs: 2 * halfTickMs, asksStandalone: false },
    }
    const { history, base } = stored
    const first = server.start(settings, { ...stored, lastZxid: lastZxidOf(history), window: above(history, base) })
    const state: State = { peer: first.state, stored, tasks: [], tree: history, connections: new Map(), opened: 0, reads: [] }
    const marker: readonly FullLogOutput[] = hasLostDisk ? [{ _tag: "Write", file: "loss", data: "" }, { _tag: "Sync" }] : []
    // A server remembers one that its configuration lacks only while they are connected.
    const connections = idsOf(all).flatMap((peer): Input[] => (peer === self ? [] : [{ _tag: "PeerConnected", peer }]))
    const inputs: Input[] = [{ _tag: "Beat", busyMs: 0 }, ...connections]
    return finish({ state, nowMs: 0, inputs, outputs: [...marker, nextBeat, nextHalfTick] }, first.outputs)
  },
  step: (state, input) => {
    const call: Call = { state: { ...state, connections: new Map(state.connections) }, nowMs: input.nowMs, inputs: [], outputs: [] }
    translate(call, input)
    return finish(call, [])
  },
}

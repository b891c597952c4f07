/**
 * zoocheck's peer as a subject with the part `log`. This adapter is its host: it keeps the disk tasks in one journal, and carries the connections
 * of the quorum port over ordered links.
 */
import type { ServerId } from "../../../src/base/ensemble.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import type { LogInput, LogOutput } from "../../../src/protocol/log-part.ts"
import { execute, type Host, type Timer, timerEnd } from "../../../src/protocol/server/executor.ts"
import { rules } from "../../../src/protocol/server/rules.ts"
import { createServer, proposalOf } from "../../../src/protocol/server/server.ts"
import type { Input, Output, State as PeerState } from "../../../src/protocol/server/state.ts"
import type { LogPart } from "../../../src/protocol/subject.ts"
import { times } from "../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { pauses } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { DiskResult, DiskTask } from "../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { above, lastZxidOf, upTo } from "../../../src/protocol/zookeeper/zab/state.ts"

const server = createServer(rules)

const halfTickMs = 500
/** Both initLimit and syncLimit. */
const limitMs = 4000

/** The result of the finished disk tasks. `history` includes the snapshot, which ends at `base`. */
type Stored = { readonly acceptedEpoch: number; readonly currentEpoch: number; readonly base: Zxid.Zxid; readonly history: readonly Txn[] }

/** Without a packet, the message closes the connection. */
type Message = { readonly notification: Notification } | { readonly connection: string; readonly packet?: Packet }

/** `unread` is the first packet of a learner that has connected before this server leads. */
type Connection = { readonly name: string; readonly heardMs: number; readonly unread?: Packet }

type State = {
  peer: PeerState
  stored: Stored
  tasks: readonly DiskTask[]
  tree: readonly Txn[]
  connections: Map<ServerId, Connection>
  opened: number
}

/** One call of the part, with the inputs that the peer has yet to take. */
type Call = { readonly state: State; readonly nowMs: number; readonly inputs: Input[]; readonly outputs: LogOutput[] }

const perform = (stored: Stored, task: DiskTask): readonly [Stored, DiskResult] => {
  switch (task._tag) {
    case "WriteAcceptedEpoch":
      return [
        { ...stored, acceptedEpoch: task.epoch },
        { _tag: "AcceptedEpochWritten", epoch: task.epoch },
      ]
    case "WriteCurrentEpoch":
      return [
        { ...stored, currentEpoch: task.epoch },
        { _tag: "CurrentEpochWritten", epoch: task.epoch },
      ]
    case "Append":
      return [
        { ...stored, history: [...stored.history, task.txn] },
        { _tag: "Logged", zxids: [task.txn.zxid] },
      ]
    case "Truncate": {
      const history = upTo(stored.history, task.zxid)
      return [
        { ...stored, history },
        { _tag: "Truncated", lastZxid: lastZxidOf(history), window: above(history, stored.base) },
      ]
    }
    case "InstallSnapshot": {
      const history = [...(task.content as readonly Txn[]), ...(task.later ?? [])]
      return [
        { ...stored, history, base: task.zxid },
        { _tag: "SnapshotInstalled", zxid: task.zxid },
      ]
    }
  }
}

const post = ({ outputs }: Call, to: ServerId, message: Message, text: string): void =>
  void outputs.push({ _tag: "Send", to, message: JSON.stringify(message), text })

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
    inputs.push({ _tag: "LearnerConnected", learner }, { _tag: "Received", from: learner, packet: unread })
  }
}

const hostOf = (call: Call): Host => {
  const { state, inputs, outputs, nowMs } = call
  return {
    notify: (to, notification) =>
      post(call, to, { notification }, `${notification.state} round ${notification.electionEpoch} for ${notification.leader}`),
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
    submit: (task) => {
      state.tasks = [...state.tasks, task]
      outputs.push({ _tag: "Append", file: "journal", data: `${JSON.stringify(task)}\n` }, { _tag: "Flush" })
    },
    readLog: ({ learner, packet }) => void inputs.push({ _tag: "LogRead", learner, packet, txns: undefined }),
    setTimer: (timer, afterMs) => void outputs.push({ _tag: "SetTimer", timer, afterMs }),
    stopTimer: (timer) => void outputs.push({ _tag: "StopTimer", timer }),
    deliver: (txn, isCommitted) => {
      state.tree = [...state.tree, txn]
      if (isCommitted) outputs.push({ _tag: "Deliver", value: txn.payload as number })
    },
    // Until now, the tree could contain transactions that are not committed.
    established: () => {
      if (state.peer.zab.role === "LEADING") outputs.push({ _tag: "Lead", epoch: state.peer.zab.epoch })
      outputs.push({ _tag: "Restore", values: state.tree.map(({ payload }) => payload as number) })
    },
  }
}

const receive = (call: Call, from: ServerId, message: Message): void => {
  const { state, inputs, nowMs } = call
  if ("notification" in message) return void inputs.push({ _tag: "Notified", notification: { _tag: "Received", from, ...message } })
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

const nextHalfTick: LogOutput = { _tag: "SetTimer", timer: "halfTick", afterMs: halfTickMs }

const translate = (call: Call, input: LogInput): void => {
  const { state, inputs, outputs, nowMs } = call
  switch (input._tag) {
    case "Propose":
      return void inputs.push(...[proposalOf(state.peer, () => input.value)].filter((one) => one !== undefined))
    case "Received":
      return receive(call, input.from, JSON.parse(input.message) as Message)
    case "Disconnected":
      return lose(call, input.from, "broken")
    case "Flushed": {
      const [stored, result] = perform(state.stored, state.tasks[0]!)
      state.stored = stored
      state.tasks = state.tasks.slice(1)
      if (result._tag === "Truncated" || result._tag === "SnapshotInstalled") state.tree = stored.history
      return void inputs.push(result)
    }
    case "TimerEnded":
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
  for (const input of inputs) {
    const result = server.step(state.peer, input)
    state.peer = result.state
    for (const output of result.outputs) execute(host, output)
  }
  return { state, outputs }
}

/** The peer has its extensions, because a server that has promised a later epoch cannot join its leader without `quick-election`. */
export const log: LogPart<State> = {
  needsOrderedLinks: true,
  start: ({ ensemble, self, variant }, { files }) => {
    let stored: Stored = { acceptedEpoch: 0, currentEpoch: 0, base: Zxid.zero, history: [] }
    for (const line of (files["journal"] ?? "").split("\n").slice(0, -1)) [stored] = perform(stored, JSON.parse(line) as DiskTask)
    const member = { ensemble, self, configuration: "" }
    const settings = {
      election: { ...member, ...times, maxNotificationIntervalMs: limitMs },
      // A short window lets leaders send snapshots.
      zab: { ...member, windowSize: variant % 2 === 0 ? 2 : 500, lastCounter: 2 ** 32 - 1, lastEpoch: Zxid.epochMax },
      role: { ...pauses, initLimitMs: limitMs, observerDelayMs: 0, readOnlyAfterMs: null, tickMs: 2 * halfTickMs, asksStandalone: false },
    }
    const { history, base } = stored
    const first = server.start(settings, { ...stored, lastZxid: lastZxidOf(history), window: above(history, base) })
    const state: State = { peer: first.state, stored, tasks: [], tree: history, connections: new Map(), opened: 0 }
    return finish({ state, nowMs: 0, inputs: [], outputs: [nextHalfTick] }, first.outputs)
  },
  step: (state, input) => {
    const call: Call = { state: { ...state, connections: new Map(state.connections) }, nowMs: input.nowMs, inputs: [], outputs: [] }
    translate(call, input)
    return finish(call, [])
  },
}

/** The effects of events on server state machines. */
import { isQuorum, isVoter, withRoles } from "../../../src/base/ensemble.ts"
import type * as Zxid from "../../../src/base/zxid.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { awaitsDisk } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { successorAmong } from "../../../src/protocol/zookeeper/zab/leader.ts"
import type { Packet, Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { lastKnown } from "../../../src/protocol/zookeeper/zab/state.ts"
import { whole } from "../../engine/explorer/cached.ts"
import type { Draft } from "../../engine/explorer/drafts.ts"
import { finished } from "../zab/world/disk.ts"
import { type Faults, pairBit } from "../zab/world/world.ts"
import { apachePackets } from "./apache-leader.ts"
import { type Event, isCut, isLooking, isUp } from "./events.ts"
import { asReceived } from "./handover.ts"
import { afterLoss, type Files, filesOf, withoutEpochs } from "./loss.ts"
import { connectionLost, Turn, withOrigin } from "./turn.ts"
import { down, otherTimers, type Position, roleSettings, type Server, silent, type Stage } from "./world.ts"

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
export const replaceFiles = (draft: Draft, stage: Stage, at: Position, filesAfter: (server: Server) => Files, sent = withOrigin): void => {
  const { layout, ensemble } = stage
  const server = draft.read(layout.server(at), whole)
  stop(draft, stage, at, filesAfter(server))
  for (const [other, { id }] of ensemble.members.entries()) {
    if (other === at) continue
    const [sender, last] = [draft.read(layout.server(other), whole), server.peer?.peers[id]?.last]
    if (sender.peer !== undefined) draft.write(layout.wire(other, at), last && sent(last, sender))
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
    const { _tag, ...identity } = task
    turn.server = { ...turn.server, todo, identity }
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
    return packet === undefined ? undefined : turn.receive(id, asReceived(packet))
  }
  const isLast = arrived + 1 === replaced.inputs.length
  turn.server = { ...turn.server, arrived: isLast ? 0 : arrived + 1 }
  if (isLast) draft.write(channel, restOf(draft.read(channel, whole), replaced.count))
  turn.feed(replaced.inputs[arrived] as Input)
}

const restOf = (queue: readonly Packet[], count: number): readonly Packet[] => (count === queue.length ? silent : queue.slice(count))

/** Applies a fault that needs no step of a server. Returns false for all other events. With `keepsUnread`, a cut drops no packet. */
export const applyFault = (stage: Stage, event: Event, draft: Draft, keepsUnread = false): boolean => {
  const { _tag, server: at, other } = event
  const { layout } = stage
  switch (_tag) {
    case "Cut":
    case "Heal": {
      const rest = draft.read(layout.rest, whole)
      const { faults } = rest
      const cut = rest.cut ^ pairBit(at, other)
      draft.write(layout.rest, { ...rest, cut, faults: _tag === "Cut" ? { ...faults, cut: faults.cut + 1 } : faults })
      if (_tag === "Cut")
        for (const [from, to] of [
          [at, other],
          [other, at],
        ] as const) {
          if (!keepsUnread) draft.write(layout.channel(from, to), silent)
          draft.write(layout.wire(from, to), undefined)
        }
      return true
    }
    case "Crash":
    case "PowerLoss": {
      const server = draft.read(layout.server(at), whole)
      const { disk: was } = server
      const log = _tag === "Crash" ? was.log : was.log.slice(0, was.flushed + other)
      const snap = _tag === "Crash" || stage.zab.rules.disk.snapshotsAreSynced ? was.snap : []
      stop(draft, stage, at, { ...server, disk: { ...was, snap, log } })
      counted(draft, stage, _tag === "Crash" ? "crash" : "power")
      return true
    }
    case "LoseDisk":
      replaceFiles(draft, stage, at, (server) => afterLoss(server, other))
      return true
    default:
      return false
  }
}

/** Applies an event that is possible, and returns the name of its action. */
export const applyEvent = (stage: Stage, event: Event, draft: Draft): string => {
  if (applyFault(stage, event, draft)) return event._tag
  const turn = new Turn(stage, draft, event.server)
  takeTurn(turn, event)
  turn.end()
  return turn.action ?? event._tag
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
      turn.hear({ _tag: "Notified", notification: { _tag: "Received", from: id, notification }, ...(origin && { origin }) })
      break
    }
    case "TimerEnds":
      turn.endTimer(otherTimers[other] ?? (draft.read(layout.server(at), isLooking) ? "election" : "role"))
      break
    case "LosePeer":
      turn.feed({ _tag: "PeerDisconnected", peer: id })
      turn.feed({ _tag: "PeerUnreachable", peer: id })
      break
    case "HalfTick":
      turn.feed({ _tag })
      break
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
      // A step without an action has the name of its event, so a dropped write would count as a proposal.
      turn.action ??= "Ignore"
      counted(draft, stage, "txns")
      break
    case "Ping": {
      const leader = draft.read(layout.server(other), whole).peer
      if (leader !== undefined) turn.feed({ _tag: "Received", from: id, packet: { _tag: "PING", zxid: lastKnown(leader.zab) } })
      break
    }
    case "Request":
      turn.feed({ _tag: "Propose", payload: ensemble.members[at]?.id ?? 0 })
      draft.write(layout.server(other), { ...draft.read(layout.server(other), whole), isRequesting: false })
      break
    default:
  }
}

const firstOf = (queue: readonly Packet[]): Packet | undefined => queue[0]

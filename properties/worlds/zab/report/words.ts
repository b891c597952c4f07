/** Short texts for servers, packets and disk tasks, used in lists and diagrams. */
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { lastZxidOf, type State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { extensionText } from "../../../engine/report/brief-text.ts"
import { zxidText } from "../../../engine/report/zxid-text.ts"
import type { Task } from "../world/machine.ts"
import type { Event } from "../world/step.ts"
import { channelOf, historyOf, idOf, type Position, type World } from "../world/world.ts"

export const txnsText = (txns: readonly Txn[]): string => txns.map(({ zxid }) => zxidText(zxid)).join(" ")

/** A history as text: only its last zxid, because the length matters less. */
export const historyText = (history: readonly Txn[]): string => (history.length === 0 ? "nothing" : zxidText(lastZxidOf(history)))

/** A packet or a disk task, with its epoch or zxid. */
export const contentText = (content: Packet | Task): string => {
  const { _tag } = content
  if (_tag === "ACKEPOCH") return `${_tag} ${content.epoch === -1 ? "again" : `epoch ${content.epoch}`}, zxid ${zxidText(content.lastZxid)}`
  if ("acceptedEpoch" in content) return `${_tag} accepted ${content.acceptedEpoch}`
  if ("txn" in content) return `${_tag} ${zxidText(content.txn.zxid)}`
  if (_tag === "PING") return extensionText(content.zxid) ?? `${_tag} ${zxidText(content.zxid)}`
  if ("zxid" in content) return `${_tag} ${zxidText(content.zxid)}`
  return "epoch" in content ? `${_tag} ${content.epoch}` : _tag
}

/** The servers that take part in an event. The first one takes the step, except for `Cut` and `Heal`. */
export const placesOf = (event: Event): readonly Position[] => {
  if ("to" in event) return [event.to, event.from]
  if ("a" in event) return [event.a, event.b]
  if ("learner" in event) return [event.leader, event.learner]
  return "leader" in event ? [event.server, event.leader] : [event.server]
}

export const eventText = (world: World, event: Event): string => {
  const [one, other] = placesOf(event).map((position) => idOf(world, position))
  switch (event._tag) {
    case "Deliver": {
      const [packet] = channelOf(world, event.from, event.to)
      return `${other} → ${one}: ${packet === undefined ? "nothing" : contentText(packet)}`
    }
    case "Disk": {
      const task = world.servers[event.server]?.todo[0]
      return `${one}: ${task === undefined ? "nothing" : contentText(task)}`
    }
    case "Follow":
      return `${one} → ${other}`
    case "LoseLearner":
      return `${one} loses ${other}`
    case "PowerLoss": {
      const { log, flushed } = world.servers[event.server]?.disk ?? { log: [], flushed: 0 }
      return `${one}: ${event.survive} of ${log.length - flushed} unflushed transactions survive`
    }
    case "Cut":
    case "Heal":
      return `${one} – ${other}`
    default:
      return String(one)
  }
}

const phaseText = { NONE: "", DISCOVERY: "discovery", SYNCHRONIZATION: "sync", BROADCAST: "broadcast" } as const

/** The state of a server: role, epochs, and the last zxid of its log and of its tree. */
export const standingText = (world: World, position: Position): string => {
  const server = world.servers[position]
  if (server === undefined) return ""
  const { disk, peer, tree } = server
  const log = historyText(historyOf(disk))
  const unflushed = disk.log.length - disk.flushed
  const holds = `a${disk.accepted} c${disk.current} ${log}${unflushed === 0 ? "" : `(${unflushed} unflushed)`}`
  if (peer === undefined) return `refuses to start ${holds}`
  const end = historyText(tree)
  const applied = end === log ? "" : ` tree ${end}`
  if (peer.role === "LOOKING") return `looks ${holds}${applied}`
  const role = peer.role === "LEADING" ? "leads" : `follows ${peer.leader}`
  return `${role} e${peer.epoch} ${phaseText[peer.phase]} ${holds}${applied}`
}

/** The last transaction in a tree. */
export const treeText = (tree: readonly Txn[]): string => `tree ${historyText(tree)}`

/** The role of a server, for a page. */
export const roleText = ({ role, leader, phase, epoch }: Pick<State, "role" | "leader" | "phase" | "epoch">): string => {
  if (role === "LOOKING") return "looks"
  const name = role === "LEADING" ? "leads" : `follows ${leader}`
  return phase === "BROADCAST" ? `${name} in epoch ${epoch}` : `${name}, ${phaseText[phase]}`
}

/** Shows runs of Zab on a page. Each server has separate lanes for its memory, its queue of disk tasks, and its disk. */
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { type Change, type Lane, standing } from "../../../../packages/viewer/run.ts"
import { runOf } from "../../../engine/report/picture.ts"
import { zxidText } from "../../../engine/report/zxid-text.ts"
import { historyOf, idOf, type Server, type World } from "../world/world.ts"
import type { Step } from "./lines.ts"
import { contentText, eventText, historyText, placesOf, roleText, treeText, txnsText } from "./words.ts"
import { arrayOf } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"

const parts = ["memory", "queue", "disk"] as const

/** The lane of a part of a server. */
export const laneOf = (position: number, part: (typeof parts)[number] = "memory"): number => position * parts.length + parts.indexOf(part)

export const lanesOf = (ids: readonly (string | number)[]): readonly Lane[] =>
  ids.flatMap((id) => parts.map((name) => ({ name, group: `server ${id}` })))

const listed = (txns: readonly Txn[]): string => txnsText(txns).replaceAll(" ", ", ") || "none"

/** The values of Zab in the memory of a server. */
export const memoryValues = (position: number, peer: State | undefined, tree: readonly Txn[]): readonly Change[] => {
  const memory = laneOf(position)
  return [
    [memory, "phase", peer?.phase ?? ""],
    [memory, "epoch", String(peer?.epoch ?? "")],
    [memory, "leader", String(peer?.leader ?? "")],
    [memory, "not committed", peer === undefined ? "" : listed(arrayOf(peer.pending))],
    [memory, "tree", listed(tree)],
    [memory, "believed end of the log", peer === undefined ? "" : peer.lastLogged.epoch <= 0 ? "none" : zxidText(peer.lastLogged)],
  ]
}

/** The values of a server's queue of disk tasks, and of its disk. */
export const diskValues = (position: number, { disk, todo }: Pick<Server, "disk" | "todo">): readonly Change[] => {
  const [queue, files] = [laneOf(position, "queue"), laneOf(position, "disk")]
  const unflushed = disk.log.length - disk.flushed
  return [
    [queue, standing, todo.length === 0 ? "" : `${todo.length} waiting`],
    [queue, "tasks", todo.length === 0 ? "none" : todo.map(contentText).join(", ")],
    [files, standing, `${historyText(historyOf(disk))}, epoch ${disk.current}${unflushed === 0 ? "" : `, ${unflushed} unflushed`}`],
    [files, "accepted epoch", String(disk.accepted)],
    [files, "current epoch", String(disk.current)],
    [files, "snapshot", listed(disk.snap)],
    [files, "log", listed(disk.log)],
    [files, "flushed entries", `${disk.flushed} of ${disk.log.length}`],
  ]
}

const faults = new Set(["Crash", "PowerLoss", "Cut", "LoseLearner", "LeaveLeader", "LeaveOffice"])

/** The lanes of an event. The first one takes the step. */
const lanesIn = ({ event }: Step): readonly number[] => {
  if (event._tag === "Disk" || event._tag === "Flush") return [laneOf(event.server, "disk")]
  return event._tag === "Deliver" ? [laneOf(event.to)] : placesOf(event).map((place) => laneOf(place))
}

/** The words beside the lanes of servers. */
export const signs = [
  ["2.1", "the first transaction of epoch 2"],
  ["tree 2.1", "the server has applied the transactions up to 2.1. Clients can read them while it follows or leads"],
] as const

export const zabRun = runOf<World, Step>({
  signs,
  lanesOf: (world) => lanesOf(world.servers.map((_, position) => idOf(world, position))),
  countOf: ({ stage }) => stage.count,
  valuesOf: (world) =>
    world.servers.flatMap(({ disk, peer, tree, todo }, position): readonly Change[] => [
      [laneOf(position), standing, peer === undefined ? "refuses to start" : `${roleText(peer)}, ${treeText(tree)}`],
      [laneOf(position), "role", peer === undefined ? "refuses to start" : peer.role],
      ...memoryValues(position, peer, tree),
      ...diskValues(position, { disk, todo }),
    ]),
  linksOf: ({ channels }) => channels,
  messageText: (message) => ({ text: contentText(message as Packet) }),
  laneOf,
  stepOf: (step) => {
    const { before, event } = step
    return {
      lanes: lanesIn(step),
      detail: eventText(before, event),
      isFault: faults.has(event._tag),
      ...(event._tag === "Deliver" ? { delivers: event.from * before.stage.count + event.to } : {}),
    }
  },
})

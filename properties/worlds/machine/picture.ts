/** Shows runs of server state machines on a page. Each server has separate lanes for its memory, its queue of disk tasks, and its disk. */
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { type Change, standing } from "../../../packages/viewer/run.ts"
import { awaitsDisk } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { runOf } from "../../engine/report/picture.ts"
import { pageLabel, pageStanding, pageText } from "../elections/report/words.ts"
import { diskValues, laneOf, lanesOf, memoryValues, signs } from "../zab/report/picture.ts"
import { contentText, roleText, treeText } from "../zab/report/words.ts"
import type { Event } from "./events.ts"
import { partOf, type Position, type Server, type World } from "./world.ts"
import { tasksOfZab } from "./zab-state.ts"

const serverAt = (world: World, position: Position): Server => partOf(world, world.stage.layout.server(position))

const standingOf = ({ peer, tree }: Server): string => {
  if (peer === undefined) return "down"
  const { election, zab } = peer
  if (election.state === "LOOKING") return pageStanding(election)
  return `${roleText(zab)}${awaitsDisk(peer) ? ", leaves" : `, ${treeText(tree)}`}`
}

/** The lists of messages on the quorum ports, followed by those on the election ports. */
const linksOf = (world: World): readonly (readonly object[])[] => {
  const { count, layout } = world.stage
  const positions = Array.from({ length: count }, (_, position) => position)
  const links = (read: (from: Position, to: Position) => readonly object[]): readonly (readonly object[])[] =>
    positions.flatMap((from) => positions.map((to) => (from === to ? [] : read(from, to))))
  const notifications = (from: Position, to: Position): readonly object[] => {
    const wire = partOf(world, layout.wire(from, to))
    return wire === undefined ? [] : [wire]
  }
  return [...links((from, to) => partOf(world, layout.channel(from, to))), ...links(notifications)]
}

const faults = new Set(["Crash", "PowerLoss", "LoseDisk", "Replace", "Cut", "LoseLearner", "LeaderLost", "QuorumLost"])

type Step = { readonly before: World; readonly event: Event; readonly action: string; readonly after: World }

/** Returns a function that converts a run. `eventText` describes an event. */
export const serverRun = (eventText: (world: World, event: Event) => string) =>
  runOf<World, Step>({
    signs,
    lanesOf: ({ stage }) => lanesOf(stage.ensemble.members.map(({ id }) => id)),
    countOf: ({ stage }) => stage.count,
    valuesOf: (world) =>
      world.stage.ensemble.members.flatMap((_, position): readonly Change[] => {
        const server = serverAt(world, position)
        const election = server.peer?.election
        return [
          [laneOf(position), standing, standingOf(server)],
          [laneOf(position), "state", election?.state ?? "down"],
          [laneOf(position), "election round", String(election?.clock ?? "")],
          [laneOf(position), "vote", election === undefined ? "" : String(election.vote.leader)],
          ...memoryValues(position, server.peer?.zab, server.tree),
          ...diskValues(position, { ...server, todo: tasksOfZab(server.todo) }),
        ]
      }),
    linksOf,
    messageText: (message) =>
      "electionEpoch" in message
        ? { text: pageText(message as Notification), label: pageLabel(message as Notification) }
        : { text: contentText(message as Packet) },
    laneOf,
    stepOf: ({ before, event }) => {
      const { _tag, server, other } = event
      const { count } = before.stage
      const link = other * count + server
      return {
        lanes: [laneOf(server, _tag === "Disk" ? "disk" : "memory"), ...(_tag === "Cut" || _tag === "Heal" ? [laneOf(other)] : [])],
        // The page describes received messages itself.
        ...(_tag === "Deliver" ? {} : { detail: eventText(before, event) }),
        isFault: faults.has(_tag),
        ...(_tag === "Deliver" ? { delivers: link } : _tag === "Notify" ? { delivers: count * count + link } : {}),
      }
    },
  })

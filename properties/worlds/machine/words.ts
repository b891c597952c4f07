/** Events, servers and runs of the world of server state machines, as text. */
import { nobody } from "../../../src/base/ensemble.ts"
import type { Heartbeat } from "../../../src/protocol/extensions/messages.ts"
import type { Run } from "../../engine/explorer/command.ts"
import { plainPacket } from "../zab/world/abstraction.ts"
import { txnsText as historyText } from "../zab/report/words.ts"
import { heartbeatPlace } from "./default/port.ts"
import { fileFaults, isDefault } from "./default/world.ts"
import type { Event } from "./events.ts"
import { losses } from "./loss.ts"
import { serverRun } from "./picture.ts"
import type { Step } from "./running.ts"
import { otherTimers, partOf, type Position, type Server, type World } from "./world.ts"

export const heartbeatText = (from: string | number, to: string | number, status: Heartbeat | undefined): string => {
  if (status === undefined) return `${from} → ${to}`
  return `${from} → ${to}: ${status.state}, ${status.availability}, chooses ${status.choice === nobody ? "nobody" : status.choice}`
}

/** Describes an event in the state before it. */
export const eventText = (world: World, { _tag, server, other }: Event): string => {
  const { ensemble, layout } = world.stage
  const id = (position: Position): string => String(ensemble.members[position]?.id)
  switch (_tag) {
    case "Deliver": {
      const [packet] = partOf(world, layout.channel(other, server))
      return `${id(other)} → ${id(server)}: ${packet === undefined ? "nothing" : packet._tag === "PING" ? packet._tag : JSON.stringify(plainPacket(packet))}`
    }
    case "Notify": {
      const note = partOf(world, layout.wire(other, server))
      const vote = note === undefined ? "" : `: ${note.state} for ${note.leader} in round ${note.electionEpoch}`
      return `${id(other)} → ${id(server)}${vote}`
    }
    case "Heartbeat":
      return heartbeatText(id(other), id(server), partOf(world, heartbeatPlace(world.stage, other, server)))
    case "Dial":
      return `${id(server)} is connected to ${id(other)}`
    case "Connect":
    case "Ping":
    case "Request":
      return `${id(other)} → ${id(server)}`
    case "LoseLearner":
      return `${id(server)} loses ${id(other)}`
    case "LosePeer":
      return `${id(server)} cannot reach ${id(other)}`
    case "TimerEnds":
      return other === 0 ? id(server) : `${id(server)}, for the ${other === 1 ? "read-only mode" : otherTimers[other]}`
    case "LoseDisk":
      return `${id(server)}: ${losses[other]?.text}`
    case "Replace":
      return `${id(server)}: ${fileFaults[other]?.text}`
    case "Command":
      return isDefault(world.stage) ? `a timing extension of ${id(server)} ${world.stage.commands[other]?.text}` : id(server)
    case "Reconfigure":
      return isDefault(world.stage)
        ? `${id(server)}: changes the voters toward ${world.stage.constants.changes?.voters[other]?.join(", ")}`
        : id(server)
    case "Cut":
    case "Heal":
      return `${id(server)} – ${id(other)}`
    case "PowerLoss":
      return `${id(server)}: ${other} unflushed transactions survive`
    case "LeaderLost":
    case "QuorumLost":
      return other === 1 ? `${id(server)}, after a too short timeout` : id(server)
    default:
      return id(server)
  }
}

/** The role, the disk and the tree of a server in one line. */
export const serverText = ({ peer, disk, tree, serving, isLost, failed }: Server): string => {
  const { election, zab } = peer ?? {}
  const role =
    election === undefined || zab === undefined
      ? "down"
      : election.state === "LOOKING"
        ? `looks in round ${election.clock}`
        : `${election.state} ${zab.phase} ${zab.epoch}${peer?.rolePhase._tag === "AwaitingDisk" ? ", leaving" : ""}`
  const snap = disk.snap.length === 0 ? "" : `snapshot ${historyText(disk.snap)}, `
  return `${role}${isLost === true ? ", has lost files" : ""}${serving === undefined ? "" : `, serves as ${serving}`}; accepted ${disk.accepted}, current ${disk.current}; ${snap}log ${historyText(disk.log) || "empty"}; tree ${historyText(tree) || "empty"}${failed === undefined ? "" : `; has failed: ${failed}`}`
}

const stateLines = (world: World): readonly string[] =>
  world.stage.ensemble.members.map(({ id }, at) => `${id}  ${serverText(partOf(world, world.stage.layout.server(at)))}`)

/** Shows the steps of a run. */
export const runOf = (steps: readonly Step[]): Run => {
  const [first] = steps
  const last = steps.at(-1)
  const wide = String(steps.length).length
  const actions = Math.max(0, ...steps.map(({ action }) => action.length))
  return {
    lines: [
      ...(first === undefined ? [] : [...stateLines(first.before), ""]),
      ...steps.map(
        ({ before, event, action }, index) => `${String(index + 1).padStart(wide)}  ${action.padEnd(actions)}  ${eventText(before, event)}`,
      ),
      ...(last === undefined ? [] : ["", ...stateLines(last.world)]),
    ],
    trace: steps.map(({ event, action }) => ({ event, action })),
    picture: () => {
      const shown = steps.map(({ world: after, ...step }) => ({ ...step, after }))
      return first === undefined ? { lanes: [], initial: [], steps: [], messages: [] } : serverRun(eventText)(first.before, shown, true)
    },
  }
}

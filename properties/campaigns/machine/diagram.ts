/** Draws runs of complete servers as text; see docs/checking.md. */
import type { Step } from "../../engine/walk/walk.ts"
import { diagramOf } from "../../../packages/viewer/diagram.ts"
import { messageLabel } from "../../worlds/elections/report/words.ts"
import { contentText, shortStanding } from "../../worlds/zab/report/words.ts"
import type { Event } from "../../worlds/machine/events.ts"
import { partOf, type Position, type World } from "../../worlds/machine/world.ts"
import { asZabWorld } from "../../worlds/machine/zab-checks.ts"

const peerAt = (world: World, position: Position) => partOf(world, world.stage.layout.server(position)).peer

export const diagram = diagramOf<World, Step<World, Event>>({
  idsOf: ({ stage }) => stage.ensemble.members.map(({ id }) => String(id)),
  standingOf: (world, position) => (peerAt(world, position) === undefined ? "down" : shortStanding(asZabWorld(world), position)),
  lifelineOf: (world, position) => (peerAt(world, position) === undefined ? "┆" : "│"),
  draw: (canvas, columns, { event: { _tag, server, other }, before }) => {
    const { layout } = before.stage
    const [at, from] = [columns[server] ?? 0, columns[other] ?? 0]
    if (_tag === "Cut" || _tag === "Heal") return canvas.fill(at, from, _tag === "Cut" ? "╳" : "═")
    if (_tag === "Deliver") {
      const [packet] = partOf(before, layout.channel(other, server))
      canvas.arrow(from, at, "─", packet === undefined ? "" : contentText(packet))
    } else if (_tag === "Notify") {
      const note = partOf(before, layout.wire(other, server))
      canvas.arrow(from, at, "─", note === undefined ? "" : messageLabel(note))
    } else if (_tag === "Connect") canvas.arrow(from, at, "╌", "")
    canvas.put(at, _tag === "Crash" ? "✝" : _tag === "PowerLoss" ? "⚡" : _tag === "LoseDisk" ? "∅" : "●")
  },
  actionWidth: 18,
  columnMax: 26,
  width: 130,
})

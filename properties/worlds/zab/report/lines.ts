/** Runs of Zab as text: one line for each step, or a diagram; see docs/checking.md. */
import { type Step as StepOf, stepsFrom } from "../../../engine/walk/walk.ts"
import { diagramOf } from "../../../../packages/viewer/diagram.ts"
import { linesOf } from "../../../../packages/viewer/lines.ts"
import { type Event, applyEvent } from "../world/step.ts"
import { channelOf, idOf, type World } from "../world/world.ts"
import { contentText, eventText, placesOf, shortStanding, standingText } from "./words.ts"

export type Step = StepOf<World, Event>

/** The steps of these events. Events that change nothing are left out. */
export const stepsOf = (initial: World, events: readonly Event[]): readonly Step[] => stepsFrom(applyEvent, initial, events)

const changedIn = ({ before, after }: Step): readonly string[] =>
  before.servers.flatMap((_, position) => {
    const now = standingText(after, position)
    return standingText(before, position) === now ? [] : [`${idOf(after, position)} ${now}`]
  })

export const lines = (steps: readonly Step[]): readonly string[] =>
  linesOf(steps.map((step) => ({ action: step.action, event: eventText(step.before, step.event), changed: changedIn(step) })))

export const spaceTimeDiagram = diagramOf<World, Step>({
  idsOf: (world) => world.servers.map((_, position) => String(idOf(world, position))),
  standingOf: shortStanding,
  lifelineOf: () => "│",
  draw: (canvas, columns, { event, before }) => {
    const [at = 0, other = 0] = placesOf(event).map((place) => columns[place] ?? 0)
    switch (event._tag) {
      case "Cut":
      case "Heal":
        return canvas.fill(at, other, event._tag === "Cut" ? "╳" : "═")
      case "Crash":
      case "PowerLoss":
        return canvas.put(at, event._tag === "Crash" ? "✝" : "⚡")
      case "Deliver": {
        const [packet] = channelOf(before, event.from, event.to)
        canvas.arrow(other, at, "─", packet === undefined ? "" : contentText(packet))
        return canvas.put(at, "●")
      }
      case "Follow":
        canvas.arrow(at, other, "╌", "")
        return canvas.put(other, "●")
      default:
        canvas.put(at, "●")
    }
  },
  actionWidth: 18,
  columnMax: 26,
  width: 130,
})

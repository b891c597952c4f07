/** Runs of elections as text: one line for each step. */
import { type Step as StepOf, stepsFrom } from "../../../engine/walk/walk.ts"
import { linesOf } from "../../../../packages/viewer/lines.ts"
import { applyEvent, type Event } from "../world/step.ts"
import { has } from "../world/terms.ts"
import { connected, type Position, wireOf, type World } from "../world/world.ts"
import { idAt, messageText, standingText } from "./words.ts"

export type Step = StepOf<World, Event>

/** The steps of these events. Events that change nothing are left out. */
export const stepsOf = (initial: World, events: readonly Event[]): readonly Step[] => stepsFrom(applyEvent, initial, events)

const idsOf = (world: World, bits: number): string =>
  world.stage.ensemble.members.flatMap(({ id }, position) => (has(bits, position) ? [id] : [])).join(", ")

/** The servers of an event. The first one takes the step. */
export const placesOf = (event: Event): readonly Position[] => {
  if ("a" in event) return [event.a, event.b]
  if ("to" in event) return event._tag === "Lose" ? [event.from, event.to] : [event.to, event.from]
  return ["leader" in event ? event.leader : event.server]
}

export const eventText = (before: World, event: Event): string => {
  const id = (position: Position): string => idAt(before, position)
  switch (event._tag) {
    case "Deliver":
    case "Lose": {
      const note = wireOf(before, event.from, event.to)[0]
      return `${id(event.from)} → ${id(event.to)}: ${note === undefined ? "nothing" : messageText(note)}`
    }
    case "Cut":
    case "Heal":
      return `${id(event.a)} – ${id(event.b)}`
    case "Establish":
      return `${id(event.leader)} with ${idsOf(before, event.followers) || "nobody else"}`
    default:
      return id(event.server)
  }
}

/** The number of sent messages that have replaced an undelivered one. */
export const replacedIn = ({ before, after, event }: Step): number => {
  if (!("replaces" in event) || event.replaces === 0) return 0
  const sender = event._tag === "Deliver" ? event.to : event.server
  let count = 0
  for (let to = 0; to < before.stage.count; to++) {
    const [old, now] = [wireOf(before, sender, to), wireOf(after, sender, to)]
    if (has(event.replaces, to) && connected(before, sender, to) && old !== now && old.length > 0 && old.length === now.length) count += 1
  }
  return count
}

const changedIn = ({ before, after, event }: Step): readonly string[] =>
  before.servers.flatMap((_, position) => {
    const now = standingText(after, position)
    return standingText(before, position) === now || event._tag === "Crash" ? [] : [`${idAt(after, position)} ${now}`]
  })

export const lines = (steps: readonly Step[]): readonly string[] =>
  linesOf(
    steps.map((step) => ({
      action: step.action,
      event: eventText(step.before, step.event),
      changed: changedIn(step),
      note: replacedIn(step) > 0 ? "  (a sent message replaces an undelivered one)" : "",
    })),
  )

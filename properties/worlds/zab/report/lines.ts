/** Runs of Zab as text: one line for each step. */
import { type Step as StepOf, stepsFrom } from "../../../engine/walk/walk.ts"
import { linesOf } from "../../../../packages/viewer/lines.ts"
import { type Event, applyEvent } from "../world/step.ts"
import { idOf, type World } from "../world/world.ts"
import { eventText, standingText } from "./words.ts"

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

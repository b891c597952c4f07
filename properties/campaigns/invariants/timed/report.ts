/** Shows a run with a clock: its faults between the lines that the servers would log, and the last steps of the protocol. */
import type { Member } from "../../../../src/base/ensemble.ts"
import { stepText } from "../../../../src/protocol/server/step-text.ts"
import { membersOf } from "../../../engine/ensembles.ts"
import type { Step } from "../../../engine/walk/walk.ts"
import { membersText } from "../../../engine/report/members.ts"
import type { Event as UntimedEvent } from "../../../worlds/machine/events.ts"
import { losses } from "../../../worlds/machine/loss.ts"
import { type Event, isDisturbance } from "../../../worlds/timed/events.ts"
import { replacements } from "../../../worlds/timed/replacements.ts"
import { isGoal } from "../../../worlds/timed/step.ts"
import { alarms, type Constants, type Moment, surroundingsOf, type World } from "../../../worlds/timed/world.ts"

export const aboutText = (constants: Constants): string => {
  const { apache, spares, tickMs } = constants
  return [
    membersText(membersOf({ weighting: "even", ...constants })),
    `tickTime=${tickMs}`,
    ...(apache.length === 0 ? [] : [`as Apache's: ${apache.join(", ")}`]),
    ...(spares === undefined || spares === 0 ? [] : [`the last ${spares} of the voters are no members yet`]),
  ].join("; ")
}

const memberText = ({ id, role, weight, group }: Member): string =>
  role === "observer" ? `${id} (observer)` : weight === 1 && group === 0 ? String(id) : `${id} (weight ${weight}, group ${group})`

const eventText = (event: Event): string => {
  switch (event._tag) {
    case "Run": {
      const end = event.until === undefined ? "" : `, or until ${isGoal(event.until) ? "they are " : ""}${event.until}`
      return `the servers run for ${event.ms} ms${event.isSlow === true ? " with slow disks and links" : ""}${end}`
    }
    case "Block":
      return `no packets pass: ${event.links.map(([from, to]) => `${from + 1} → ${to + 1}`).join(", ")}`
    case "Heal":
    case "Tick":
      return ""
    case "LoseDisk":
    case "Replace":
      return `server ${event.server + 1}: ${(event._tag === "Replace" ? replacements : losses)[event.other]?.text}`
    case "Reconfigure":
      return `server ${event.server + 1}: ${event.members.map(memberText).join(", ")}`
    case "HandOver":
    case "Appoint":
    case "Reset":
      return `server ${event.server + 1}${event.other < 0 ? "" : ` → ${event.other + 1}`}`
    default:
      return `server ${event.server + 1}`
  }
}

const timeOf = (world: World): string => `${(surroundingsOf(world).nowMs / 1000).toFixed(3)} s`.padStart(10)

export const momentsOf = (steps: readonly Step<World, Event>[]): readonly Moment[] => steps.flatMap(({ after }) => after.through ?? [])

/** The numbered events of the schedule, each with the log of the servers. */
export const linesOf = (steps: readonly Step<World, Event>[]): readonly string[] => {
  const reasons = new Map<number, string | undefined>()
  const logOf = ({ after, taken }: Moment): readonly string[] =>
    taken.flatMap((step) => {
      const { self } = step.state.zab.settings
      const { lines, reason } = stepText(step, reasons.get(self))
      reasons.set(self, reason)
      return lines.map((line) => `${timeOf(after)}        ${self}: ${line}`)
    })
  return steps.flatMap(({ before, event, after }, at) => [
    `${timeOf(before)}  ${String(at + 1).padStart(2)}  ${event._tag}  ${eventText(event)}`.trimEnd(),
    ...(after.through ?? []).flatMap(logOf),
  ])
}

/** The faults and the steps of the protocol, without heartbeats and PINGs, in the form that the diagrams of untimed runs have. */
export const notableIn = (steps: readonly Step<World, Event>[]): readonly Step<World, UntimedEvent>[] =>
  momentsOf(steps).flatMap(({ event, taken, ...moment }) => {
    if (!("server" in event) || !(isDisturbance(event) || taken.some(({ action }) => action !== "Ignore"))) return []
    const action = moment.action === "Alarm" ? alarms[event.other]! : moment.action
    return [{ ...moment, action, event: event as UntimedEvent }]
  })

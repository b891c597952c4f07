/** Shows a run with a clock: its faults between the lines that the servers would log, and the steps of the protocol. */
import type { Member } from "../../../../src/base/ensemble.ts"
import { newRefusalTexts } from "../../../../src/protocol/extensions/identity/texts.ts"
import { stepText } from "../../../../src/protocol/server/step-text.ts"
import { membersOf } from "../../../engine/ensembles.ts"
import type { Step } from "../../../engine/walk/walk.ts"
import { membersText } from "../../../engine/report/members.ts"
import type { Event as UntimedEvent } from "../../../worlds/machine/events.ts"
import { losses } from "../../../worlds/machine/loss.ts"
import { type Event, isDisturbance } from "../../../worlds/timed/events.ts"
import { replacements } from "../../../worlds/machine/replacements.ts"
import { isGoal } from "../../../worlds/timed/step.ts"
import { alarms, type Constants, heartbeatsPlace, type Moment, surroundingsOf, type World } from "../../../worlds/timed/world.ts"
import type { Story } from "../../../../src/cli/report/story.ts"
import { withShortZxids } from "../../../../src/cli/report/words.ts"
import { worldStory } from "../../../engine/report/story.ts"
import { serverRun } from "../../../worlds/machine/picture.ts"
import { eventText as untimedText, heartbeatText } from "../../../worlds/machine/words.ts"
import { partOf } from "../../../worlds/machine/world.ts"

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
    case "Mute":
      return `the election ports are blocked: ${event.links.map(([one, other]) => `${one + 1} ↔ ${other + 1}`).join(", ")}`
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

export const timeOf = (world: World): string => `${(surroundingsOf(world).nowMs / 1000).toFixed(3)} s`.padStart(10)

export const momentsOf = (steps: readonly Step<World, Event>[]): readonly Moment[] => steps.flatMap(({ after }) => after.through ?? [])

/** Returns a function that gets all steps of the servers in order, and returns their log lines. */
export const startLog = () => {
  const reasons = new Map<number, string | undefined>()
  return (step: Moment["taken"][number]): readonly string[] => {
    const { self } = step.state.zab.settings
    const { lines, reason } = stepText(step, reasons.get(self))
    reasons.set(self, reason)
    return lines
  }
}

/** The numbered events of the schedule, each with the log of the servers. */
export const linesOf = (steps: readonly Step<World, Event>[]): readonly string[] => {
  const log = startLog()
  const logOf = ({ after, taken }: Moment): readonly string[] =>
    taken.flatMap((step) => log(step).map((line) => `${timeOf(after)}        ${step.state.zab.settings.self}: ${line}`))
  return steps.flatMap(({ before, event, after }, at) => [
    `${timeOf(before)}  ${String(at + 1).padStart(2)}  ${event._tag}  ${eventText(event)}`.trimEnd(),
    ...(after.through ?? []).flatMap(logOf),
  ])
}

const isNotable = ({ event, taken }: Moment): boolean => isDisturbance(event) || taken.some(({ action }) => action !== "Ignore")

const untimed = ({ before, event, action, after }: Moment): Step<World, UntimedEvent> => ({
  before,
  after,
  action: event._tag === "Alarm" && action === "Alarm" ? alarms[event.other]! : action,
  event: event as UntimedEvent,
})

/** The faults and the steps of servers, without heartbeats and PINGs, in the form that the pages of untimed runs have. */
export const notableIn = (steps: readonly Step<World, Event>[]): readonly Step<World, UntimedEvent>[] =>
  momentsOf(steps)
    .filter((moment) => "server" in moment.event && isNotable(moment))
    .map(untimed)

/** The steps of a diagram. The last step of an event is among them, because even the passing of time can violate a property. */
export const shownIn = (steps: readonly Step<World, Event>[]): readonly Moment[] =>
  steps.flatMap(({ after: { through = [] } }) => through.filter((moment, at) => isNotable(moment) || at === through.length - 1))

const detailOf = (world: World, event: Event): string => {
  if (event._tag === "Tick") return "time passes"
  if (event._tag === "Heal") return "all links, processes and disks work again"
  if (event._tag === "Heartbeat") {
    const [status] = partOf(world, heartbeatsPlace(world.stage, event.other, event.server))
    return heartbeatText(event.other + 1, event.server + 1, status)
  }
  if (event._tag === "Reconfigure") return `the members become ${event.members.map(memberText).join(", ")}`
  return isDisturbance(event) && event._tag !== "PowerLoss"
    ? eventText(event).replace(/^server /, "")
    : untimedText(world, event as UntimedEvent)
}

/** Log lines that only repeat the values of their step. */
const repeating = /^[A-Z]+ING leader=[^:]*(?:: )?|^epoch \d+ is established|^the leader synchronizes.*/

/** The diagram has the time where it advances, and the reasons that the servers log. */
export const storyOf = (first: World, steps: readonly Step<World, Event>[]): Story => {
  // Hidden steps also send and receive messages, so the picture needs them all.
  const moments = momentsOf(steps)
  const indexes = new Map(shownIn(steps).map((moment, index) => [moment, index]))
  const log = startLog()
  let shownTime = timeOf(first)
  const story = worldStory(serverRun((world, event) => detailOf(world as World, event as Event))(first, moments.map(untimed), false))
  const rows = story.rows.flatMap((row, at) => {
    const { event, after, taken } = moments[at]!
    const logged = [...taken.flatMap(log), ...taken.flatMap(newRefusalTexts)].map((line) => withShortZxids(line.replace(repeating, "")))
    if (!indexes.has(moments[at]!)) return []
    const time = timeOf(after) === shownTime ? "" : `at ${(shownTime = timeOf(after)).trim()}`
    const isOutside = isDisturbance(event) && event._tag !== "Start"
    return {
      ...row,
      label: String(indexes.get(moments[at]!)! + 1),
      sentIn: indexes.get(moments[row.sentIn ?? -1]!),
      text: [time, row.text, ...logged].filter((text) => text !== "").join("; "),
      isFault: isOutside && !["Heal", "Reconfigure", "HandOver", "Continue", "Appoint"].includes(event._tag),
    }
  })
  return { ...story, rows }
}

/** Random runs of server state machines with a clock. */
import type { Finding } from "../../../engine/walk/finding.ts"
import { defineWalk, type Judge, type RunOptions, stepsFrom, walkCounters } from "../../../engine/walk/walk.ts"
import { machineWalk } from "../../machine/walk.ts"
import { loadContract } from "../../../worlds/timed/contract.ts"
import { type Event, isDisturbance } from "../../../worlds/timed/events.ts"
import { momentJudge } from "./judge.ts"
import { aboutText, linesOf, notableIn, shownIn, storyOf } from "./report.ts"
import { allScenarios } from "./scenarios.ts"
import { after } from "../../../worlds/timed/step.ts"
import { compare } from "./traces.ts"
import { violatorsOf } from "./violators.ts"
import { beginning, type Constants, type Moment, serverAt, type World } from "../../../worlds/timed/world.ts"
import { aimNames, aims } from "../../../worlds/timed/aims.ts"

export type MomentJudge = (moment: Moment) => string | undefined

/** Judges the state after an event by all the steps that have led to it. */
export const throughEvents =
  (judge: MomentJudge): Judge<World> =>
  ({ through = [] }) => {
    for (const moment of through) {
      const violated = judge(moment)
      if (violated !== undefined) return violated
    }
    return undefined
  }

/** Lets the last event of a violating run end with the step that violates the property. */
export const endingAtViolation = (finding: Finding<Event, Constants>, judge: MomentJudge): Finding<Event, Constants> => {
  const { constants, mutant, events } = finding
  const last = events.at(-1)
  const steps = stepsFrom(after, beginning(constants, mutant), events)
  const found = steps.map(({ after: { through = [] } }) => through.findIndex((moment) => judge(moment) !== undefined)).at(-1) ?? -1
  return last?._tag !== "Run" || found < 0 ? finding : { ...finding, events: [...events.slice(0, -1), { ...last, stepsMax: found + 1 }] }
}

const judgesWith = (hasProbes: boolean) => async (first: World, only: string | undefined) => {
  const contract = await loadContract()
  return () => throughEvents(momentJudge(contract, first, only, hasProbes).judge)
}

const counters = walkCounters({})

/** Most steps are of these kinds, which would separate all pairs of actions. */
const idle: ReadonlySet<string> = new Set(["Ignore", "Heartbeat", "Alarm"])

const { report } = machineWalk

/** Has no phase without faults, because the schedule itself ends all faults, and the judge knows the time. */
export const timedWalk = defineWalk<World, Event, Constants, RunOptions, ReturnType<typeof counters.empty>>({
  nameOf: () => "invariants",
  folder: "timed",
  scenarios: () => allScenarios,
  beginning: (constants, { mutant }) => beginning(constants, mutant),
  step: after,
  judges: judgesWith(true),
  placesOf: (event) => ("server" in event ? [event.server] : []),
  attemptsMax: 200,
  compare,
  observe: (features, { after: { through = [] } }) => {
    for (const { event, action, after: world } of through) {
      if (!("server" in event) || idle.has(action)) continue
      const { peer } = serverAt(world, event.server)
      features.step(event.server, action, peer?.zab.role, peer?.zab.phase)
    }
  },
  counters,
  pointsIn: ({ event, after: world }) => [
    event._tag,
    ...(world.through ?? []).flatMap(({ taken }) => taken.flatMap((step) => [step.action, ...aimNames.filter((aim) => aims[aim](step))])),
  ],
  lines: linesOf,
  report: {
    about: aboutText,
    view: report.view,
    causeOf: (property, before, last) => report.causeOf!(property, last.through?.at(-1)?.before ?? before, last),
    violators: violatorsOf,
    isCommand: (event) => isDisturbance(event) && event._tag !== "Start",
    moments: shownIn,
    story: storyOf,
    picture: (first, steps) => report.picture(first, notableIn(steps)),
    summary: () => ({ lines: [], tables: {} }),
  },
})

export const walkWithoutProbes: typeof timedWalk = { ...timedWalk, judges: judgesWith(false) }

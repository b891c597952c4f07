/** An operator can rely on the log: it agrees with the ports, the disks and the clock. test/properties/worlds/timed/transcripts has its exact lines. */
import { shortageText } from "../../../../src/protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../../src/protocol/server/facts.ts"
import type { Step } from "../../../../src/protocol/server/state.ts"
import { stepText } from "../../../../src/protocol/server/step-text.ts"
import { changesElection } from "../../../../src/protocol/trace/steps.ts"
import type { Course } from "../course.ts"
import { hasFaults, isIntact } from "../predicates.ts"
import { processAt, surroundingsOf } from "../world.ts"
import { meetingMs } from "./operations.ts"
import { allHold, type Properties, type Property } from "./property.ts"

const logs = (step: Step, part: string, course: Course): boolean =>
  stepText(step, undefined).lines.some((line) => line.includes(part)) || allHold(course, { [`the log has "${part}"`]: false })

const logTellsChanges: Property = {
  ofOutput: {
    AcceptLearners: ({ step, at }, _, course) => logs(step, `LEADING leader=${at + 1} `, course),
    Connect: ({ step, output }, _, course) => logs(step, `ING leader=${output.leader} `, course),
    CutOff: ({ step, output }, _, course) => !output.isCutOff || logs(step, "is cut off", course),
    RoleEnds: ({ output: { reason }, at }, { before }, course) =>
      allHold(course, {
        "a server blames initLimit only after this time":
          reason !== "InitLimit" || surroundingsOf(before).nowMs - processAt(before, at).roleSinceMs >= before.stage.role.initLimitMs,
      }),
  },
}

const shortageIsReal: Property = {
  ofOutput: {
    AwaitIntact: ({ step: { state } }, { after }, course) => {
      if (surroundingsOf(after).nowMs - course.calmSinceMs <= meetingMs || hasFaults(after)) return true
      const named = /servers? ([\d, ]+) \w+ under repair/.exec(shortageText(viewOf(state)) ?? "")?.[1]?.split(",") ?? []
      return allHold(course, { "the warning names no intact server as under repair": !named.some((id) => isIntact(after, Number(id) - 1)) })
    },
  },
}

/** A trace that ends early is allowed, and shows nothing. */
const traceGoesOn: Property = {
  ofStep: (step, { event, after: { stage } }, course) => {
    const { spares, losses, isNew } = stage.constants
    if (step.moves === undefined || spares !== undefined || losses !== undefined || isNew === true || course.replacement !== undefined)
      return true
    return allHold(course, {
      "with fixed members and intact files, a trace goes on": event._tag === "Appoint" || !changesElection(step),
      "no server with intact files is repaired": step.state.repair === undefined,
    })
  },
}

export const ofLog: Properties = { LogTellsChanges: logTellsChanges, ShortageIsReal: shortageIsReal, TraceGoesOn: traceGoesOn }

/**
 * Records the trace of a simulated run: a header for the initial state, and an event for each step of the specification. The states come from the
 * same functions that describe states of the specification.
 */
import * as Zxid from "../../../../src/base/zxid.ts"
import { traceFormat } from "../../../../src/protocol/trace/event.ts"
import { abstraction } from "../world/abstraction.ts"
import { applyEvent, type Event, type Happened } from "../world/step.ts"
import { first, type Position, type Stage, type World } from "../world/world.ts"
import type { TraceFile } from "../../../traces/reading.ts"
import { zabExplainer } from "../../../traces/zab/spec-state.ts"
import { openZabTrace } from "../../../traces/zab/trace-file.ts"

/** The seed and the mutant of a run. */
type About = { readonly seed?: string; readonly mutant?: string }

/** The header of a run that begins with all servers LOOKING. */
const headerOfRun = (stage: Stage, about: About = {}): object => ({
  trace: traceFormat,
  protocol: "zab",
  members: stage.ensemble.members.map(({ id, role, weight, group }) => ({ id, role, weight, group })),
  history: stage.initialHistory.map(({ zxid, payload }) => ({ zxid: Zxid.format(zxid), by: payload as number })),
  epoch: stage.initialEpoch,
  window: stage.windowSize,
  splitFlush: stage.splitFlush,
  commitThread: stage.commitThread,
  ...about,
})

/** The recorded event of a step; undefined if the simulated event changed nothing, because the specification has no such step. */
const eventOfRun = (before: World, event: Event, { world, action }: Happened): object | undefined => {
  if (action === "Ignore") return undefined
  const ids = before.stage.ensemble.members.map(({ id }) => id)
  const id = (position: Position): number => ids[position] ?? 0
  const { serverIn, messagesIn } = zabExplainer(ids)
  const [was, now] = [abstraction(before), abstraction(world)]
  const sentBy = (from: Position): object =>
    Object.fromEntries(
      ids.flatMap((to) => {
        const sent = messagesIn(now, id(from), to).slice(messagesIn(was, id(from), to).length)
        return sent.length === 0 ? [] : [[to, sent]]
      }),
    )
  const stepOf = (position: Position, fields: object = {}): object => ({
    action,
    server: id(position),
    ...fields,
    after: serverIn(now, id(position)),
  })
  switch (event._tag) {
    case "Deliver": {
      const [packet] = messagesIn(was, id(event.from), id(event.to))
      const sent = action === "RefuseLearner" ? {} : { sent: sentBy(event.to) }
      return stepOf(event.to, { from: id(event.from), ...(packet === undefined ? {} : { packet }), ...sent })
    }
    case "Follow":
      return stepOf(event.server, { leader: id(event.leader) })
    case "LoseLearner":
      return stepOf(event.leader, { learner: id(event.learner) })
    case "PowerLoss":
      return stepOf(event.server, { survive: event.survive })
    case "Crash":
    case "LeaveLeader":
    case "LeaveOffice":
      return stepOf(event.server)
    case "Cut":
    case "Heal":
      return { action, a: id(event.a), b: id(event.b) }
    default:
      return stepOf(event.server, { sent: sentBy(event.server) })
  }
}

/** The trace of a run that begins with all servers LOOKING, as text. */
export const traceOfRun = (stage: Stage, events: readonly Event[], about: About = {}): string => {
  const lines = [JSON.stringify(headerOfRun(stage, about))]
  let world = first(stage)
  for (const event of events) {
    const happened = applyEvent(world, event)
    const traced = eventOfRun(world, event, happened)
    if (traced !== undefined) lines.push(JSON.stringify({ n: lines.length, ...traced }))
    world = happened.world
  }
  return `${lines.join("\n")}\n`
}

/** Opens the trace of a run. */
export const openRun = (stage: Stage, events: readonly Event[]): TraceFile =>
  openZabTrace("run.ndjson", new TextEncoder().encode(traceOfRun(stage, events)))

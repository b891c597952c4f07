/** Validates complete runs by their traces: the specification must allow each step as the action that the trace names. */
import { receiveActions, type TraceEvent } from "../../../../src/protocol/trace/event.ts"
import { traceLine } from "../../../../src/protocol/trace/writing.ts"
import type { Comparison } from "../../../engine/conformance.ts"
import { type Validation, validateTrace } from "../../../traces/embedded.ts"
import type { TraceFile } from "../../../traces/reading.ts"
import { eventOfRun, headerOfRun } from "./recording.ts"
import { openTrace } from "../../../traces/trace-file.ts"
import { controlsOf } from "./specification.ts"
import { type Event, applyEvent } from "../world/step.ts"
import { type OptionalField, optionalFields } from "../world/subject.ts"
import { dark, type Stage, type World } from "../world/world.ts"
import { explainRejection } from "../../../traces/verdict.ts"

const receipts: ReadonlySet<string> = new Set(receiveActions)

/**
 * The part of another implementation's event that other servers and the disk can observe. Values that the event omits are free. Its actions have no
 * names, so the specification must allow any steps that receive the notification.
 */
const observedOf = (event: TraceEvent): object => {
  if (!("after" in event)) return event
  const after = Object.fromEntries(Object.entries(event.after ?? {}).filter(([name]) => !optionalFields.includes(name as OptionalField)))
  return { ...event, after, ...(receipts.has(event.action) ? { action: "Receive", putBack: event.action === "Reconsider" } : {}) }
}

/** The recorded events of a run that begins with all servers down, as lines of a trace. `index` is the place in `events`. */
const recorded = (
  stage: Stage,
  events: readonly Event[],
): readonly { readonly index: number; readonly action: string; readonly line: string }[] => {
  let world = dark(stage)
  return events.flatMap((event, index) => {
    const happened = applyEvent(world, event)
    const traced = eventOfRun(world, event, happened)
    world = happened.world
    return traced === undefined
      ? []
      : [{ index, action: traced.action, line: traceLine(stage.rules.subject === undefined ? traced : observedOf(traced)) }]
  })
}

/** The trace of a run that begins with all servers down, as text. */
export const traceOf = (stage: Stage, events: readonly Event[], about: Parameters<typeof headerOfRun>[1] = {}): string => {
  const controls = controlsOf(stage)
  const header = traceLine(headerOfRun(stage, { ...about, ...(controls.length === 0 ? {} : { controls }) }))
  return [header, ...recorded(stage, events).map(({ line }) => line)].join("")
}

const opened = (trace: string): TraceFile => openTrace("run.ndjson", new TextEncoder().encode(trace))

export const validate = async (trace: string): Promise<Validation> =>
  // A shortened run can consist only of events without a step of the specification.
  trace.indexOf("\n") === trace.length - 1 ? { steps: 0, rejected: undefined } : validateTrace(opened(trace))

/** Compares a run with the specification. */
export const compare = async ({ stage }: World, events: readonly Event[]): Promise<Comparison<Event>> => {
  const text = traceOf(stage, events)
  const { steps, rejected } = await validate(text)
  if (rejected === undefined) return { steps: events.length }
  const { index, action } = recorded(stage, events)[steps]!
  return { steps: index, rejected: { events: events.slice(0, index + 1), action, explain: () => explainRejection(opened(text)) } }
}

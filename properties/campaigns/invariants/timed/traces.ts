/** Validates runs with a clock by the traces that a process writes with `--trace-zab` and `--trace`. */
import * as Effect from "effect/Effect"
import { assert } from "../../../../src/base/assert.ts"
import { rules } from "../../../../src/protocol/server/rules.ts"
import { createServer, createZab } from "../../../../src/protocol/server/server.ts"
import type { Server as StateMachine, Step } from "../../../../src/protocol/server/state.ts"
import { traceLine } from "../../../../src/protocol/trace/writing.ts"
import type { TraceFile } from "../../../../src/server/tracing/trace-file.ts"
import { tracingOf, zabTracingOf } from "../../../../src/server/tracing/tracing.ts"
import type { Rejection } from "../../../engine/conformance.ts"
import { countOmitted } from "../../../engine/exemptions.ts"
import { validateTrace } from "../../../worlds/traces/embedded.ts"
import { openTrace } from "../../../worlds/traces/trace-file.ts"
import { openServerTrace } from "../../../worlds/traces/zab/server-trace.ts"
import type { Event } from "../../../worlds/timed/events.ts"
import { after } from "../../../worlds/timed/step.ts"
import { serverAt, type World } from "../../../worlds/timed/world.ts"
import { explainRejection } from "../../../worlds/traces/verdict.ts"

/** A trace in memory. `at` has the position in the run for each of its events. */
class Recording implements TraceFile {
  readonly lines: string[] = []
  readonly at: number[] = []
  position = 0
  /** The position from which the trace takes no more events. */
  endedAt: number | undefined

  readonly end = (): void => void (this.endedAt ??= this.position)

  readonly begin: TraceFile["begin"] = (header, { first, again }) => {
    const isNew = this.lines.length === 0
    if (isNew) this.lines.push(traceLine(header))
    for (const event of isNew ? first : again) this.write(event)
    return Effect.void
  }

  readonly write: TraceFile["write"] = (event) => {
    if (this.endedAt !== undefined) return
    this.lines.push(traceLine(event))
    this.at.push(this.position)
  }
}

/** The state machine of all servers. That of `self` also records its steps. */
const recorded = (others: StateMachine, self: number, zab: Recording, election: Recording): StateMachine => {
  let own = others
  let record: ((step: Step) => void) | undefined
  return {
    start: (settings, recovered) => {
      if (settings.zab.self !== self) return others.start(settings, recovered)
      const { ensemble } = settings.zab
      const [ofZab, ofElection] = [zabTracingOf(zab, self), tracingOf(election, self, () => ensemble, election.end)]
      Effect.runSync(Effect.andThen(ofZab.begin(recovered, ensemble), ofElection.begin(recovered)))
      own = createServer(rules, ofZab.around(createZab(rules.zab)))
      record = (step) => {
        if (step.input?._tag === "Notified" && !ensemble.positions.has(step.input.notification.from)) election.end()
        ofElection.record(step)
        ofZab.record(step)
      }
      const result = own.start(settings, recovered)
      record({ ...result, before: undefined, input: undefined })
      return result
    },
    step: (before, input) => {
      if (before.zab.settings.self !== self) return others.step(before, input)
      const result = own.step(before, input)
      record?.({ ...result, before, input })
      return result
    },
  }
}

/** The beginning of a run that a trace can have. It has no event for files that an operator replaces, and its epochs end before a second `continue`. */
const traceable = (events: readonly Event[]): readonly Event[] => {
  // An operator gives the command to several servers at once.
  const [, second] = events.filter(({ _tag }, at) => _tag === "Continue" && events[at - 1]?._tag !== "Continue")
  const end = events.findIndex((event) => event === second || event._tag === "Replace")
  return end < 0 ? events : events.slice(0, end)
}

/** Repeats a run, and returns the traces of one server. A trace of elections needs fixed members. */
export const tracesOf = ({ stage, parts }: World, events: readonly Event[], server: number) => {
  const zab = new Recording()
  const election = new Recording()
  let world: World = { stage: { ...stage, machine: recorded(stage.machine, server, zab, election) }, parts }
  for (const [position, event] of events.entries()) {
    for (const one of [zab, election]) one.position = position
    if (event._tag === "Reconfigure") election.end()
    ;({ world } = after(world, event))
  }
  // The specification allows any trace that ends early.
  const last = serverAt(world, server - 1).peer?.zab
  const isComplete = last?.phase !== "BROADCAST" || zab.lines.some((line) => line.includes(`"phase":"BROADCAST","epoch":${last.epoch},`))
  assert(isComplete, "a trace of Zab reaches the last epoch of its server")
  return { zab, election }
}

/** Chooses the traced server. One that loses its files has the rarest steps. */
const tracedIn = ({ constants, count }: World["stage"], events: readonly Event[]): number => {
  const lost = events.flatMap((event) => (event._tag === "LoseDisk" ? event.server + 1 : []))
  return [...lost, ...lost, ...constants.apache][events.length % 3] ?? (events.length % count) + 1
}

/** Compares the steps of one server in a run with the specification. */
export const compare = async (
  { stage, parts }: World,
  events: readonly Event[],
  server = tracedIn(stage, events),
): Promise<{ readonly steps: number; readonly rejected?: Rejection<Event> & { readonly server: number } }> => {
  const traced = traceable(events)
  const { zab, election } = tracesOf({ stage, parts }, traced, server)
  countOmitted("TraceAfterOperator", events.length - traced.length)
  countOmitted("ElectionTraceEnded", traced.length - (election.endedAt ?? traced.length))
  let allowed = 0
  for (const [recording, open] of [
    [zab, openServerTrace],
    [election, openTrace],
  ] as const) {
    if (recording.lines.length === 0) continue
    const trace = open(`server-${server}.ndjson`, new TextEncoder().encode(recording.lines.join("")))
    const { steps, rejected } = await validateTrace(trace)
    allowed += steps
    if (rejected === undefined) continue
    const { action } = JSON.parse(rejected) as { readonly action: string }
    return {
      steps: allowed,
      rejected: { events: events.slice(0, (recording.at[steps] ?? 0) + 1), action, explain: () => explainRejection(trace), server },
    }
  }
  return { steps: allowed }
}

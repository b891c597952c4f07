/** Validates runs with a clock by the traces of one server. */
import { assert } from "../../../../src/base/assert.ts"
import type { Comparison } from "../../../engine/conformance.ts"
import type { Tested } from "../../../engine/replay.ts"
import { stepsFrom } from "../../../engine/walk/walk.ts"
import { protocol } from "../../../worlds/machine/world.ts"
import type { Event } from "../../../worlds/timed/events.ts"
import { isGivenUp } from "../../../worlds/timed/predicates.ts"
import { after } from "../../../worlds/timed/step.ts"
import { type Moment, serverAt, type World } from "../../../worlds/timed/world.ts"
import { Recorder, rejectionIn, rulesOf } from "../../../worlds/machine/recorder.ts"

/** The beginning of a run before a second `continue`, after which the epochs are too high for the specification. */
const traceable = (events: readonly Event[]): readonly Event[] => {
  // An operator gives the command to several servers at once.
  const [, second] = events.flatMap(({ _tag }, at) => (_tag === "Continue" && events[at - 1]?._tag !== "Continue" ? at : []))
  return events.slice(0, second)
}

/** The steps of the last event that the campaign counts. */
const countedIn = ({ through = [] }: World): readonly Moment[] => through.filter((moment) => !isGivenUp(moment.after))

/** Repeats a run. Returns the traces of one server, the last state, and the number of steps of each kind in each event. */
export const tracesOf = ({ stage, parts }: World, events: readonly Event[], server: number, rules = protocol) => {
  const recorder = new Recorder(stage, rules, server)
  let world: World = { stage: { ...stage, machine: recorder.machine }, parts }
  const counts = events.map((event, position) => {
    const before = world
    recorder.position = position
    if (event._tag === "Reconfigure") recorder.endElections()
    ;({ world } = after(before, event))
    if (event._tag === "Replace" && world !== before) recorder.beginAgain(event.server + 1)
    const moments = world === before ? [] : countedIn(world)
    const own = moments.filter((moment) => "server" in moment.event && moment.event.server === server - 1).length
    const ended = recorder.hasEnded(server) ? own : 0
    return { traced: own - ended, ended, others: moments.length - own }
  })
  // The specification allows any trace that ends early.
  const last = serverAt(world, server - 1).peer?.zab
  const isComplete = last?.phase !== "BROADCAST" || recorder.traces.at(-1)!.zab.text.includes(`"phase":"BROADCAST","epoch":${last.epoch},`)
  assert(isComplete, "a trace of Zab reaches the last epoch of its server")
  return { traces: recorder.traces, last: { ...world, stage }, counts }
}

/** Chooses the traced server. One whose files are lost or replaced has the rarest steps. */
const tracedIn = ({ constants, count }: World["stage"], events: readonly Event[]): number => {
  const lost = events.flatMap((event) => (event._tag === "LoseDisk" || event._tag === "Replace" ? event.server + 1 : []))
  return [...lost, ...lost, ...constants.apache][events.length % 3] ?? (events.length % count) + 1
}

/** Compares the steps of one server in a run with the specification. */
export const compare = async (
  first: World,
  events: readonly Event[],
  { mutant }: Tested,
  server = tracedIn(first.stage, events),
): Promise<Comparison<Event>> => {
  const traced = traceable(events)
  const { traces, last, counts } = tracesOf(first, traced, server, rulesOf(mutant))
  const rejected = await rejectionIn(traces, events)
  const allowed = counts.slice(0, rejected && rejected.events.length - 1)
  const sumOf = (kind: keyof (typeof counts)[number]): number => allowed.reduce((sum, one) => sum + one[kind], 0)
  const later = rejected === undefined ? stepsFrom(after, last, events.slice(traced.length)).flatMap((step) => countedIn(step.after)) : []
  return {
    steps: sumOf("traced"),
    skipped: { OtherServers: sumOf("others"), ElectionTraceEnded: sumOf("ended"), EpochLimit: later.length },
    rejected,
  }
}

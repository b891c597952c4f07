/** Validates runs without a clock by the traces of their servers. */
import type { Comparison } from "../../engine/conformance.ts"
import type { Tested } from "../../engine/replay.ts"
import type { Event } from "../../worlds/machine/events.ts"
import { after } from "../../worlds/machine/running.ts"
import type { Rules, World } from "../../worlds/machine/world.ts"
import { Recorder, rejectionIn, rulesOf } from "../../worlds/machine/recorder.ts"
import { observedTracesOf } from "./observed-traces.ts"

/** Repeats a run. Returns the traces of its servers, and the positions of the events whose server no longer traces its elections. */
export const tracesOf = ({ stage, parts }: World, events: readonly Event[], rules: Rules, only?: number) => {
  const recorder = new Recorder(stage, rules, only)
  const untraced: number[] = []
  let world: World = { stage: { ...stage, machine: recorder.machine }, parts }
  for (const [position, event] of events.entries()) {
    recorder.position = position
    ;({ world } = after(world, event))
    if (recorder.hasEnded(stage.ensemble.members[event.server]!.id)) untraced.push(position)
  }
  return { traces: recorder.traces, untraced }
}

/** Another implementation has no recorder, and its inputs and outputs show only the steps of Zab. */
const compareObserved = async (beginning: World, events: readonly Event[], only?: number): Promise<Comparison<Event>> => {
  const traces = observedTracesOf(beginning, events).filter(({ server }) => server === (only ?? server))
  const rejected = await rejectionIn(traces, events)
  const allowed = rejected === undefined ? events.length : rejected.events.length - 1
  const steps = new Set(traces.flatMap(({ zab }) => zab.at.filter((position) => position < allowed))).size
  return { steps, skipped: { OutsideZab: allowed - steps }, rejected }
}

/** Compares a run with the specification, separately for each server or only for `only`. */
export const compare = async (
  beginning: World,
  events: readonly Event[],
  { mutant, subject }: Tested,
  only?: number,
): Promise<Comparison<Event>> => {
  if (subject !== undefined) return compareObserved(beginning, events, only)
  const { traces, untraced } = tracesOf(beginning, events, rulesOf(mutant), only)
  const rejected = await rejectionIn(traces, events)
  const allowed = rejected === undefined ? events.length : rejected.events.length - 1
  const ended = untraced.filter((position) => position < allowed).length
  return { steps: allowed - ended, skipped: { ElectionTraceEnded: ended }, rejected }
}

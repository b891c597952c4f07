/** Converts the steps of a server to trace events. (Format: spec/traces/README.md.) */
import type { ServerId } from "../base/ensemble.ts"
import type { Step } from "../server/state.ts"
import type { TraceEvent } from "./event.ts"
import { peerStateOf } from "./peer-state.ts"
import { type Served, servedOf, serveEvent, stepEvent } from "./writing.ts"

/**
 * True if a server follows or leads without an election, or if a reconfiguration restarts the election. Traces have no events for these
 * steps, so the next event would not follow from the last one.
 */
export const changesElection = ({ moves = [] }: Step): boolean => moves.some(({ action }) => action === "Appoint" || action === "Configure")

/** The events of a step, and the last written state of Zab as text. `written` is that text before the step. */
export const eventsOf = (
  self: ServerId,
  { before: first, moves = [] }: Step,
  written: string,
): { readonly events: readonly TraceEvent[]; readonly served: string } => {
  const events: TraceEvent[] = []
  let served = written
  let before = first
  // The state of Zab is written before each action of the election, and when an epoch is established.
  const serve = (now: Served): void => {
    const text = JSON.stringify(now)
    if (text !== served) events.push(serveEvent(self, now))
    served = text
  }
  for (const { action, state: moved, received, outputs } of moves) {
    const after = peerStateOf(moved)
    const event = stepEvent({ server: self, action, state: after, outputs, ...(received === undefined ? {} : { received }) })
    if (action === "RaiseEpoch") serve(servedOf(after))
    else if (event !== undefined) {
      // The action can reset `synced`, the established epoch, to 0. So the trace contains the value from before it.
      if (before !== undefined && before.zab.role !== "LOOKING") serve(servedOf({ ...after, synced: peerStateOf(before).synced }))
      events.push(event)
      served = JSON.stringify(servedOf(after))
    }
    before = moved
  }
  return { events, served }
}

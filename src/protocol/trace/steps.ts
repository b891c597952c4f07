/** Converts the steps of a server to trace events. (Format: spec/traces/README.md.) */
import type { ServerId } from "../../base/ensemble.ts"
import { isUnderRepair } from "../extensions/repair/state.ts"
import type { ElectionMove, Recovered, Step } from "../server/state.ts"
import type { TraceEvent } from "./event.ts"
import { failOverEvent } from "./failover.ts"
import { peerStateOf } from "./peer-state.ts"
import { type Served, servedOf, serveEvent, stepEvent } from "./writing.ts"

/** True if a reconfiguration or the caller names the next leader. */
const namesLeader = ({ input, outputs, action }: Step): boolean =>
  (input?._tag === "Appointed" && action === "Appoint") ||
  (input?._tag === "Received" && "designatedLeader" in input.packet && input.packet.designatedLeader !== input.from) ||
  outputs.some((one) => one._tag === "Zab" && one.output._tag === "Deliver" && one.output.successor !== undefined)

/**
 * True if a reconfiguration skips or restarts the election. Traces have no events for these steps,
 * so the next event would not follow from the last one.
 */
export const changesElection = (step: Step): boolean =>
  namesLeader(step) || (step.moves ?? []).some(({ action }) => action === "Configure")

/** The event with the state that a stopped server has recovered. */
export const recoveredEvent = (server: ServerId, disk: Recovered): TraceEvent => {
  const after = servedOf({ disk, processed: disk.lastZxid, synced: 0 })
  return disk.loss === undefined ? serveEvent(server, after) : { action: "LoseDisk", server, loss: disk.loss, after }
}

/** The specification has several actions for some steps of the election. */
const actionOf = ({ action, state: { repair } }: ElectionMove, before: Step["before"]): string => {
  if (action !== "LookForLeader") return action
  if (isUnderRepair(repair)) return "BeginRepair"
  return repair !== undefined && isUnderRepair(before?.repair) ? "StopWaiting" : "NewRound"
}

/**
 * The events of a step, and the last written state of Zab as text. `written` is that text before
 * the step.
 */
export const eventsOf = (
  self: ServerId,
  { before: first, state: last, moves = [] }: Step,
  written: string,
): { readonly events: readonly TraceEvent[]; readonly served: string } => {
  const events: TraceEvent[] = []
  let served = written
  let before = first
  // The state of Zab is written before each action of the election, and when an epoch is
  // established.
  const serve = (now: Served): void => {
    const text = JSON.stringify(now)
    if (text !== served) events.push(serveEvent(self, now))
    served = text
  }
  // A server under repair returns before it leaves its role in the same step. A new one makes its
  // first promise after it has taken a role.
  const returns = first?.repair !== undefined && last.repair === undefined
  if (returns && isUnderRepair(first.repair)) events.push({ action: "Return", server: self })
  // In a role, a repair begins without a round, so it needs an event of its own.
  if (first !== undefined && !isUnderRepair(first.repair) && first.zab.role !== "LOOKING" && isUnderRepair(last.repair))
    events.push({ action: "BeginRepair", server: self })
  for (const move of moves) {
    const { action, state: moved, received, outputs } = move
    const after = peerStateOf(moved)
    const event = stepEvent({
      server: self,
      action: actionOf(move, before),
      state: after,
      outputs,
      ...(received === undefined ? {} : { received }),
    })
    const decision = failOverEvent(move)
    if (decision !== undefined) events.push(decision)
    else if (action === "RaiseEpoch") serve(servedOf(after))
    else if (event !== undefined) {
      // The action can reset `synced`, the established epoch, to 0. So the trace contains the value
      // from before it.
      if (before !== undefined && before.zab.role !== "LOOKING")
        serve(servedOf({ ...after, synced: peerStateOf(before).synced }))
      events.push(event)
      served = JSON.stringify(servedOf(after))
    }
    before = moved
  }
  if (returns && !isUnderRepair(first.repair)) events.push({ action: "Return", server: self })
  return { events, served }
}

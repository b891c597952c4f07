/**
 * Records the steps of Zab of each server in a run, as its inputs and outputs show them. So the traces of another implementation have the same
 * events as those of the protocol, even if it hides its state.
 */
import { acknowledgedBy } from "../../../src/protocol/extensions/repair/learner.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import type { Server as StateMachine, Step } from "../../../src/protocol/server/state.ts"
import { repairEvent, withEstablished, zabEvent, zabHeader, zabStart } from "../../../src/protocol/trace/zab-steps.ts"
import { isWithdrawn } from "../../../src/protocol/zookeeper/peer/roles.ts"
import {
  initial,
  type Input as ZabInput,
  type Output as ZabOutput,
  type State as ZabState,
  type StepResult,
} from "../../../src/protocol/zookeeper/zab/state.ts"
import type { Rejection } from "../../engine/conformance.ts"
import { validateTrace } from "../../worlds/traces/embedded.ts"
import type { TraceFile } from "../../worlds/traces/reading.ts"
import { openServerTrace } from "../../worlds/traces/zab/server-trace.ts"
import { observed } from "../../worlds/zab/hosting/observed.ts"
import type { Event } from "../../worlds/machine/events.ts"
import { asSpecified } from "../../worlds/machine/hand-over.ts"
import { roleInputOf, subjectInputOf, zabInputOf } from "../../worlds/machine/hosting.ts"
import { after } from "../../worlds/machine/running.ts"
import type { World } from "../../worlds/machine/world.ts"
import { explainRejection } from "../../worlds/traces/verdict.ts"

/** The trace of one server. `at` has the position in the run for each event of the trace. */
export type ServerTrace = { readonly server: number; readonly trace: TraceFile; readonly at: readonly number[] }

/** True if a server under repair keeps a LEADERINFO from Zab, because the epoch is not established. */
const refusesEpoch = ({ before, input, action }: Step): boolean =>
  isUnderRepair(before?.repair) && input?._tag === "Received" && input.packet._tag === "LEADERINFO" && action !== "HearLeaderInfo"

/** Records one server. */
class Recorder {
  readonly lines: string[]
  readonly steps: number[] = []
  #zab: ZabState
  /** Outputs of steps that the specification does not have. The next event contains their packets. */
  #others: readonly ZabOutput[] = []

  constructor(zab: ZabState) {
    this.#zab = zab
    this.lines = [JSON.stringify(zabHeader(zab.settings.self))]
  }

  write(step: number, event: object): void {
    this.steps.push(step)
    this.lines.push(JSON.stringify({ n: this.steps.length, ...event }))
  }

  start(zab: ZabState): void {
    this.#zab = zab
    this.#others = []
  }

  /** Records the steps of Zab that belong to a step of the server. Each output that begins or ends a role also begins a step. */
  take(step: number, taken: Step): void {
    const { input: given } = taken
    const change = repairEvent(taken)
    if (change !== undefined) this.write(step, change)
    // The event of a return has the acknowledgements that the server has withheld.
    const outputs = taken.outputs.filter(
      (one) => change?.action !== "Return" || one._tag !== "Zab" || acknowledgedBy(taken.before?.repair, one.output) === undefined,
    )
    const specified = given?._tag === "Received" ? { ...given, packet: asSpecified(given.packet) } : given
    let input = refusesEpoch(taken) ? undefined : zabInputOf(specified && subjectInputOf(specified, this.#zab), outputs)
    let ofZab: ZabOutput[] = []
    for (const output of outputs) {
      if (output._tag === "Zab")
        ofZab.push(output.output._tag === "Send" ? { ...output.output, packet: asSpecified(output.output.packet) } : output.output)
      if (roleInputOf(output, this.#zab) === undefined) continue
      this.#takeOne(step, taken, input, ofZab)
      input = roleInputOf(output, this.#zab)
      ofZab = []
    }
    this.#takeOne(step, taken, input, ofZab)
  }

  #takeOne(step: number, taken: Step, input: ZabInput | undefined, own: readonly ZabOutput[]): void {
    const before = this.#zab
    const outputs = [...this.#others, ...own]
    this.#others = outputs
    if (input === undefined) return
    const { state, action } = observed(before, input, own)
    this.#zab = state
    const event = zabEvent(before, input, { state, outputs, action } as StepResult)
    if (event === undefined) return
    this.#others = []
    this.write(step, withEstablished(taken, event))
  }
}

/** Repeats a run, and returns the traces of all servers that have started. */
export const tracesOf = ({ stage, parts }: World, events: readonly Event[]): readonly ServerTrace[] => {
  const recorders = new Map<number, Recorder>()
  const { machine } = stage
  let at = 0
  const recording: StateMachine = {
    start: (settings, recovered) => {
      const { self, ensemble } = settings.zab
      const zab = initial(settings.zab, recovered)
      const recorder = recorders.get(self) ?? new Recorder(zab)
      recorders.set(self, recorder)
      recorder.start(zab)
      recorder.write(at, zabStart(self, ensemble, recovered))
      const result = machine.start(settings, recovered)
      recorder.take(at, { ...result, before: undefined, input: undefined })
      return result
    },
    step: (state, input) => {
      const result = machine.step(state, input)
      // A server that withdraws closes its connections, but Zab keeps its role until the disk has finished.
      const withdraws = isWithdrawn(result.state) && !isWithdrawn(state)
      const outputs = withdraws ? result.outputs.filter(({ _tag }) => _tag !== "Disconnect") : result.outputs
      recorders.get(state.zab.settings.self)?.take(at, { ...result, outputs, before: state, input })
      return result
    },
  }
  let world: World = { stage: { ...stage, machine: recording }, parts }
  for (const event of events) {
    ;({ world } = after(world, event))
    at += 1
  }
  return [...recorders].map(([server, { lines, steps }]) => ({
    server,
    trace: openServerTrace(`server-${server}.ndjson`, new TextEncoder().encode(`${lines.join("\n")}\n`)),
    at: steps,
  }))
}

/** Compares the steps of Zab in a run with the specification, separately for each server or only for `only`. */
export const compare = async (
  beginning: World,
  events: readonly Event[],
  only?: number,
): Promise<{ readonly steps: number; readonly rejected?: Rejection<Event> & { readonly server: number } }> => {
  // Inputs and outputs do not show the packets that a learner has held back, nor that it has refused a DIFF, nor which commits are early.
  if (beginning.stage.apacheLeaders || beginning.stage.identities || beginning.stage.notices !== 0) return { steps: 0 }
  let allowed = 0
  let first: (ServerTrace & { readonly last: number; readonly rejected: string }) | undefined
  for (const one of tracesOf(beginning, events)) {
    if (only !== undefined && one.server !== only) continue
    const { steps, rejected } = await validateTrace(one.trace)
    allowed += steps
    const last = one.at[steps] ?? 0
    if (rejected !== undefined && last < (first?.last ?? Number.POSITIVE_INFINITY)) first = { ...one, last, rejected }
  }
  if (first === undefined) return { steps: allowed }
  const { server, trace, last, rejected } = first
  const { action } = JSON.parse(rejected) as { readonly action: string }
  return { steps: allowed, rejected: { events: events.slice(0, last + 1), action, explain: () => explainRejection(trace), server } }
}

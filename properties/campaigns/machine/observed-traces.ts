/** Records the steps of Zab of another implementation, as its inputs and outputs show them. So it can hide its state. */
import type { Server as StateMachine, Step } from "../../../src/protocol/server/state.ts"
import { zabEvent, zabHeader, zabStart } from "../../../src/protocol/trace/zab-steps.ts"
import { isWithdrawn } from "../../../src/protocol/zookeeper/peer/roles.ts"
import {
  initial,
  type Input as ZabInput,
  type Output as ZabOutput,
  type State as ZabState,
  type StepResult,
} from "../../../src/protocol/zookeeper/zab/state.ts"
import { Recording } from "../../worlds/machine/recorder.ts"
import { observed } from "../../worlds/zab/hosting/observed.ts"
import type { Event } from "../../worlds/machine/events.ts"
import { asSpecified } from "../../worlds/machine/handover.ts"
import { roleInputOf, subjectInputOf, zabInputOf } from "../../worlds/machine/hosting.ts"
import { after } from "../../worlds/machine/running.ts"
import type { World } from "../../worlds/machine/world.ts"

/** Records one server. */
class Observer {
  readonly trace: Recording
  #zab: ZabState
  /** Outputs of steps that the specification does not have. The next event contains their packets. */
  #others: readonly ZabOutput[] = []

  constructor(zab: ZabState, trace: Recording) {
    this.#zab = zab
    this.trace = trace
    trace.lines.push(zabHeader(zab.settings.self))
  }

  start(zab: ZabState): void {
    this.#zab = zab
    this.#others = []
  }

  /** Records the steps of Zab that belong to a step of the server. Each output that begins or ends a role also begins a step. */
  take(given: Step["input"], outputs: Step["outputs"]): void {
    const specified = given?._tag === "Received" ? { ...given, packet: asSpecified(given.packet) } : given
    let input = zabInputOf(specified && subjectInputOf(specified, this.#zab), outputs)
    let ofZab: ZabOutput[] = []
    for (const output of outputs) {
      if (output._tag === "Zab")
        ofZab.push(output.output._tag === "Send" ? { ...output.output, packet: asSpecified(output.output.packet) } : output.output)
      if (roleInputOf(output, this.#zab) === undefined) continue
      this.#takeOne(input, ofZab)
      input = roleInputOf(output, this.#zab)
      ofZab = []
    }
    this.#takeOne(input, ofZab)
  }

  #takeOne(input: ZabInput | undefined, own: readonly ZabOutput[]): void {
    const before = this.#zab
    const outputs = [...this.#others, ...own]
    this.#others = outputs
    if (input === undefined) return
    const { state, action } = observed(before, input, own)
    this.#zab = state
    const event = zabEvent(before, input, { state, outputs, action } as StepResult)
    if (event === undefined) return
    this.#others = []
    this.trace.write(event)
  }
}

/** Repeats a run, and returns the traces of all servers that have started. */
export const observedTracesOf = (
  { stage, parts }: World,
  events: readonly Event[],
): readonly { readonly server: number; readonly zab: Recording }[] => {
  const observers = new Map<number, Observer>()
  const { machine } = stage
  let at = 0
  const recording: StateMachine = {
    start: (settings, recovered) => {
      const { self, ensemble } = settings.zab
      const zab = initial(settings.zab, recovered)
      const observer = observers.get(self) ?? new Observer(zab, new Recording(() => at))
      observers.set(self, observer)
      observer.start(zab)
      observer.trace.write(zabStart(self, ensemble, recovered))
      const result = machine.start(settings, recovered)
      observer.take(undefined, result.outputs)
      return result
    },
    step: (state, input) => {
      const result = machine.step(state, input)
      // A server that withdraws closes its connections, but Zab keeps its role until the disk has finished.
      const withdraws = isWithdrawn(result.state) && !isWithdrawn(state)
      const outputs = withdraws ? result.outputs.filter(({ _tag }) => _tag !== "Disconnect") : result.outputs
      observers.get(state.zab.settings.self)?.take(input, outputs)
      return result
    },
  }
  let world: World = { stage: { ...stage, machine: recording }, parts }
  for (const event of events) {
    ;({ world } = after(world, event))
    at += 1
  }
  return [...observers].map(([server, { trace }]) => ({ server, zab: trace }))
}

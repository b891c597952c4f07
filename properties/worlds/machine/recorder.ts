/** Lets the simulated server state machines write the traces that a process writes with `--trace-zab` and `--trace`. */
import * as Effect from "effect/Effect"
import type { Recovered, Server as StateMachine, Settings, Step } from "../../../src/protocol/server/state.ts"
import { traceLine } from "../../../src/protocol/trace/writing.ts"
import type { Zab } from "../../../src/protocol/zookeeper/zab/zab.ts"
import type { TraceFile } from "../../../src/server/tracing/trace-file.ts"
import { tracingOf, zabTracingOf } from "../../../src/server/tracing/tracing.ts"
import type { Comparison } from "../../engine/conformance.ts"
import { protocol, type Rules, type Stage, stageOf } from "./world.ts"
import { decorated } from "./mutants/all.ts"
import type { Machine } from "../zab/world/machine.ts"
import { validateTrace } from "../../traces/embedded.ts"
import { openTrace } from "../../traces/trace-file.ts"
import { explainRejection } from "../../traces/verdict.ts"
import { openServerTrace } from "../../traces/zab/server-trace.ts"

/** A trace in memory. `position` returns the index of the run's present event. */
export class Recording implements TraceFile {
  readonly lines: object[] = []
  /** The position in the run of each event of the trace. */
  readonly at: number[] = []
  /** The position from which the trace takes no more events. */
  endedAt = Number.POSITIVE_INFINITY
  readonly #position: () => number

  constructor(position = (): number => 0) {
    this.#position = position
  }

  get text(): string {
    return this.lines.map(traceLine).join("")
  }

  readonly end = (): void => void (this.endedAt = Math.min(this.endedAt, this.#position()))

  readonly begin: TraceFile["begin"] = (header, { first, again }) => {
    const isNew = this.lines.length === 0
    if (isNew) this.lines.push(header)
    for (const event of isNew ? first : again) this.write(event)
    return Effect.void
  }

  readonly write: TraceFile["write"] = (event) => {
    if (this.#position() >= this.endedAt) return
    this.lines.push(event)
    this.at.push(this.#position())
  }
}

export type Traces = { readonly zab: Recording; readonly election: Recording }

/** The state machine of one process, which continues these traces. `create` builds it around the given part of Zab. */
export const tracedProcess = (
  { zab, election }: Traces,
  { zab: { self, ensemble } }: Settings,
  files: Recovered,
  create: (around: (zab: Zab) => Zab) => StateMachine,
): StateMachine => {
  const [ofZab, ofElection] = [zabTracingOf(zab, self), tracingOf(election, self, () => ensemble, election.end)]
  Effect.runSync(Effect.andThen(ofZab.begin(files, ensemble), ofElection.begin(files)))
  const machine = create(ofZab.around)
  const recorded = (step: Step): Step => {
    // A trace of elections knows only the first members.
    if (step.input?._tag === "Notified" && !ensemble.positions.has(step.input.notification.from)) election.end()
    ofElection.record(step)
    ofZab.record(step)
    return step
  }
  return {
    start: (...given) => recorded({ ...machine.start(...given), before: undefined, input: undefined }),
    step: (before, input) => recorded({ ...machine.step(before, input), before, input }),
  }
}

export const rulesOf = (mutant: string | undefined): Rules => (mutant === undefined ? protocol : decorated(protocol, mutant))

type ServerTraces = Traces & { readonly server: number }

/** Records a run that is repeated with `machine`: all servers, or `only` one. */
export class Recorder {
  /** The index of the run's present event. */
  position = 0
  readonly traces: ServerTraces[] = []
  readonly machine: StateMachine
  readonly #open = new Map<number, Traces>()
  #hasOtherMembers = false

  constructor(stage: Stage, rules: Rules, only?: number) {
    const create = (around: (zab: Zab) => Zab): StateMachine =>
      stageOf(stage, { ...rules, aroundZab: (zab) => around(rules.aroundZab(zab) as Zab) as Machine }).machine
    const processes = new Map<number, StateMachine>()
    const machineOf = (self: number): StateMachine => processes.get(self) ?? stage.machine
    this.machine = {
      start: (settings, files) => {
        const { self } = settings.zab
        if (self === (only ?? self)) processes.set(self, tracedProcess(this.#tracesOf(self), settings, files, create))
        return machineOf(self).start(settings, files)
      },
      step: (state, input) => machineOf(state.zab.settings.self).step(state, input),
    }
  }

  /** Lets the next process of a server begin new traces, because the old ones cannot explain files that an operator has replaced. */
  beginAgain(server: number): void {
    this.#open.delete(server)
  }

  /** Ends all present and future traces of elections, because the members change. */
  endElections(): void {
    this.#hasOtherMembers = true
    for (const { election } of this.traces) election.end()
  }

  /** True if the server's trace of elections has ended. */
  hasEnded(server: number): boolean {
    return this.position >= (this.#open.get(server)?.election.endedAt ?? Number.POSITIVE_INFINITY)
  }

  #tracesOf(server: number): Traces {
    if (!this.#open.has(server)) {
      const position = (): number => this.position
      const traces = { server, zab: new Recording(position), election: new Recording(position) }
      if (this.#hasOtherMembers) traces.election.end()
      this.traces.push(traces)
      this.#open.set(server, traces)
    }
    return this.#open.get(server)!
  }
}

/** The first step in these traces of a run that the specification does not allow. */
export const rejectionIn = async <Event>(
  traces: readonly (Partial<Traces> & { readonly server: number })[],
  events: readonly Event[],
): Promise<Comparison<Event>["rejected"]> => {
  let first: Comparison<Event>["rejected"]
  for (const { server, zab, election } of traces)
    for (const [recording, open] of [
      [zab, openServerTrace],
      [election, openTrace],
    ] as const) {
      if (recording === undefined || recording.at.length === 0) continue
      const trace = open(`server-${server}.ndjson`, new TextEncoder().encode(recording.text))
      const { steps, rejected } = await validateTrace(trace)
      if (rejected === undefined || recording.at[steps]! + 1 >= (first?.events.length ?? Number.POSITIVE_INFINITY)) continue
      const { action } = JSON.parse(rejected) as { readonly action: string }
      first = { events: events.slice(0, recording.at[steps]! + 1), action, explain: () => explainRejection(trace), server }
    }
  return first
}

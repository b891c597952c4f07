/** The traces of a server: the steps of its elections, and those of Zab. (Format: spec/traces/README.md.) */
import { isDeepStrictEqual } from "node:util"
import type * as Effect from "effect/Effect"
import type { Ensemble, ServerId } from "../../base/ensemble.ts"
import type { Recovered, Step } from "../../protocol/server/state.ts"
import { changesElection, eventsOf, recoveredEvent } from "../../protocol/trace/steps.ts"
import { traceHeader } from "../../protocol/trace/writing.ts"
import {
  earlyCommitEvents,
  repairEvent,
  tracedMembers,
  zabEventIn,
  zabHeader,
  zabStart,
  type ZabStep,
} from "../../protocol/trace/zab-steps.ts"
import type { Zab } from "../../protocol/zookeeper/zab/zab.ts"
import type { Log } from "../log/log.ts"
import type { TraceFile, TraceFileError } from "./trace-file.ts"

type Tracing = {
  /** Writes the header and the recovered state. */
  readonly begin: (recovered: Recovered) => Effect.Effect<void, TraceFileError>
  readonly record: (step: Step) => void
}

/** Traces one server. The trace ends when the members change, because its header describes one fixed ensemble. */
export const tracingOf = (trace: TraceFile, self: ServerId, ensemble: () => Ensemble, log: Log): Tracing => {
  const traced = ensemble()
  let ended = false
  /** The last state of Zab that was written, as text. */
  let served = ""
  const write = (step: Step): void => {
    const result = eventsOf(self, step, served)
    served = result.served
    for (const event of result.events) trace.write(event)
  }
  return {
    // For the protocol, a server that was stopped is the same as one that has crashed.
    begin: (disk) =>
      trace.begin(traceHeader({ ensemble: traced, observed: self, disks: [{ id: self, disk }] }), {
        first: disk.loss === undefined ? [] : [recoveredEvent(self, disk)],
        again: [{ action: "Crash", server: self }, recoveredEvent(self, disk)],
      }),
    record: (step) => {
      if (ended) return
      const now = ensemble()
      // After the log was truncated or replaced, the members are read from the tree again. This creates a new object, even if the members
      // are the same.
      const haveChanged = now !== traced && !isDeepStrictEqual(now.members, traced.members)
      ended = haveChanged || changesElection(step)
      const reason = haveChanged ? "the members of the ensemble have changed" : "this server has skipped or restarted an election"
      if (ended) log("INFO", `the trace ends here, because ${reason}`)
      else write(step)
    },
  }
}

type ZabTracing = {
  /** Writes the header and the recovered state. */
  readonly begin: (recovered: Recovered, ensemble: Ensemble) => Effect.Effect<void, TraceFileError>
  /** The same state machine, which keeps its steps for `record`. */
  readonly around: (zab: Zab) => Zab
  /** Writes the steps of Zab within a step of the server. Must be called before its outputs are executed. */
  readonly record: (step: Step) => void
}

/** Traces Zab on one server. The trace continues when the members change. */
export const zabTracingOf = (trace: TraceFile, self: ServerId): ZabTracing => {
  let traced: Ensemble | undefined
  const steps: ZabStep[] = []
  const configure = (ensemble: Ensemble): void => {
    const members = tracedMembers(ensemble)
    if (traced === undefined || !isDeepStrictEqual(members, tracedMembers(traced)))
      trace.write({ action: "Configure", server: self, members })
    traced = ensemble
  }
  return {
    begin: (recovered, ensemble) => {
      traced = ensemble
      const start = [zabStart(self, ensemble, recovered)]
      return trace.begin(zabHeader(self), { first: start, again: start })
    },
    around: (zab) => (before, input) => {
      const result = zab(before, input)
      steps.push({ before, input, result })
      return result
    },
    record: (step) => {
      const change = repairEvent(step)
      if (change !== undefined) trace.write(change)
      for (const one of steps.splice(0)) {
        const event = zabEventIn(step, one)
        if (event === undefined) continue
        if (one.before.settings.ensemble !== traced) configure(one.before.settings.ensemble)
        trace.write(event)
      }
      for (const event of earlyCommitEvents(step)) {
        if (step.state.zab.settings.ensemble !== traced) configure(step.state.zab.settings.ensemble)
        trace.write(event)
      }
    },
  }
}

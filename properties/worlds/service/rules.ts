/** Lets module FailOverTrace follow the trace of a server, one line at a time. Each line is evaluated only once in each state. */
import { disabledOf, type FalseFormula } from "../../../packages/tla/report/evidence.ts"
import { loadFiles, type NativeState } from "../../../packages/tla/src/index.ts"
import { specFolder, specSearchPath } from "../../../src/cli/spec/files.ts"
import type { FailOverEvent } from "../../../src/server/tracing/failover-event.ts"
import { eventIn } from "../../traces/failover.ts"
import { hashOf } from "./fingerprint.ts"

/** A state of the module, with its known successors. A line that the module rejects has null. */
export type RuleState = { readonly values: NativeState; readonly next: Map<number, RuleState | null> }

/** A line that the module does not allow. `conditions` finds the false condition of the closest action, and its false parts. */
export type Rejected = { readonly line: string; readonly conditions: () => readonly FalseFormula[] }

export type Rules = {
  readonly initial: RuleState
  /** `rejected` is the first line that the module does not allow. */
  readonly follow: (from: RuleState, trace: readonly FailOverEvent[], nowMs: number) => { state: RuleState; rejected?: Rejected }
}

export const loadRules = async (): Promise<Rules> => {
  const spec = await loadFiles({
    module: `${specFolder}traces/FailOverSteps.tla`,
    config: `${specFolder}traces/failover-steps.cfg`,
    searchPath: specSearchPath(),
  })
  const { oracle, variables } = spec
  const states = new Map<string, RuleState>()
  const stateOf = (values: NativeState): RuleState => {
    const key = oracle.key(values).join(" ")
    return states.get(key) ?? states.set(key, { values, next: new Map() }).get(key)!
  }
  const initial = stateOf(oracle.initialStates()[0]!)
  const [blank, lineAt] = [oracle.plain(initial.values), variables.indexOf("line")]
  const lines = new Map<number, NativeState[number]>()

  const after = ({ values }: RuleState, line: FailOverEvent, hash: number): RuleState | null => {
    if (!lines.has(hash)) lines.set(hash, oracle.state({ ...blank, line: eventIn(line) })[lineAt]!)
    const [successor] = oracle.successors(values.with(lineAt, lines.get(hash)!))
    return successor === undefined ? null : stateOf(successor.state)
  }

  const rejectedIn = ({ values }: RuleState, line: FailOverEvent): Rejected => ({
    line: JSON.stringify(line),
    conditions: () => disabledOf(spec, { ...oracle.plain(values), line: eventIn(line) })[0]?.explain() ?? [],
  })

  return {
    initial,
    follow: (from, trace, nowMs) => {
      let state = from
      for (const traced of trace) {
        // The trace has the times that the service has read, which would hide a decision from an outdated time.
        const line = { ...traced, from: nowMs, to: nowMs }
        const hash = hashOf(line)
        if (!state.next.has(hash)) state.next.set(hash, after(state, line, hash))
        const next = state.next.get(hash)!
        if (next === null) return { state, rejected: rejectedIn(state, line) }
        state = next
      }
      return { state }
    },
  }
}

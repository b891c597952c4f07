/**
 * Lets a search branch although the service changes its state in place. The service is deterministic, so the sequence of its calls, its
 * *history*, stands for its state. The histories of a server form a tree that remembers each reaction. A new branch repeats the calls before
 * it in a new service.
 */
import { violation } from "../../engine/violation.ts"
import { hashOf } from "./fingerprint.ts"
import type { Call, Output } from "./messages.ts"
import type { Rules, RuleState } from "./rules.ts"
import type { Scenario } from "./script.ts"
import { type Server, startServer } from "./server.ts"
import type { Verdict } from "./verdict.ts"

export type History = {
  readonly key: number
  /** Undefined for the start of a process. */
  readonly before: History | undefined
  readonly call: Call
  /** The reaction to the last call. */
  readonly outputs: readonly Output[]
  readonly violation: Verdict | undefined
  readonly ruleState: RuleState
  next: Map<number, History> | undefined
  /** A service that has had exactly these calls. */
  server: Server | undefined
}

/** Returns the history of a server after one more call. */
export type Histories = (id: number, before: History | undefined, call: Call) => History

/** The number of recent services that are kept for their next call. */
const keptMax = 48

/** Creates the empty trees for the servers of a scenario. */
export const historiesOf = (scenario: Scenario, rules: Rules): Histories => {
  const starts = new Map<number, History>()
  const kept: History[] = []
  let count = 0

  const serverAfter = (id: number, history: History): Server => {
    const { server, before, call } = history
    history.server = undefined
    if (server !== undefined) return server
    const earlier = before === undefined ? startServer(id, scenario, call) : serverAfter(id, before)
    earlier(call)
    return earlier
  }

  const extended = (id: number, before: History | undefined, call: Call): History => {
    const history = { key: count++, before, call, next: undefined }
    const from = before?.ruleState ?? rules.initial
    const server = before === undefined ? startServer(id, scenario, call) : serverAfter(id, before)
    let reaction
    try {
      reaction = server(call)
    } catch (error) {
      const failure = violation("ServersKeepRunning", `The service of server ${id} throws ${String(error)}`)
      return { ...history, outputs: [], violation: failure, ruleState: from, server: undefined }
    }
    const { state, rejected } = rules.follow(from, reaction.trace, call.nowMs)
    const broken = rejected && {
      ...violation("FailOverTrace", `Module FailOverTrace does not allow this step of server ${id}: ${rejected.line}`),
      conditions: rejected.conditions,
    }
    return { ...history, outputs: reaction.outputs, violation: broken, ruleState: state, server }
  }

  return (id, before, call) => {
    const branches = before === undefined ? starts : (before.next ??= new Map())
    const hash = hashOf([id, call])
    const known = branches.get(hash)
    if (known !== undefined) return known
    const history = extended(id, before, call)
    branches.set(hash, history)
    if (kept.push(history) > keptMax) kept.shift()!.server = undefined
    return history
  }
}

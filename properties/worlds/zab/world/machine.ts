/**
 * The state machine of src/protocol/zookeeper/zab, as a simulated ensemble runs it. Apache's servers and mutants need a few inputs and outputs more than the
 * servers of src/.
 */
import type { ZabPartInput, ZabPartOutput } from "../../../../src/protocol/subject.ts"
import { type Action as ZabAction, type Input as ZabInput, lastOf, type State } from "../../../../src/protocol/zookeeper/zab/state.ts"

/** `Apply` applies one transaction of the commit queue: see `withCommitThread`. */
export type Input = ZabInput | ZabPartInput

export type Output = ZabPartOutput

export type Task = Extract<Output, { readonly _tag: "Do" }>["task"]

export type Action = ZabAction | "Flush" | "Apply"

export type StepResult = { readonly state: State; readonly outputs: readonly Output[]; readonly action: Action }

export type Machine = (state: State, input: Input) => StepResult

const apply = (state: State): StepResult => {
  const [txn, ...commitQueue] = state.commitQueue
  if (state.phase !== "BROADCAST" || txn === undefined) return { state, outputs: [], action: "Ignore" }
  // A leader's window contains each transaction since its commit.
  const window = state.role === "LEADING" ? state.window : lastOf([...state.window, txn], state.settings.windowSize)
  return {
    state: { ...state, commitQueue, processed: txn.zxid, window },
    outputs: [{ _tag: "Deliver", txn, isCommitted: true }],
    action: "Apply",
  }
}

/**
 * Makes committed transactions wait for `Apply` inputs, as they wait for the CommitProcessor of Apache's servers. (Spec: CommitThread.) The
 * servers of src/ apply them at once.
 */
export const withCommitThread =
  (machine: Machine): Machine =>
  (state, input) => {
    if (input._tag === "Apply") return apply(state)
    if (input._tag === "LeaveOffice") {
      // A server without a role has only applied transactions in its window. It applies the others when its role ends.
      const window = state.window.slice(0, state.window.length - state.commitQueue.length)
      return machine({ ...state, window }, input)
    }
    const result = machine(state, input)
    const { outputs, state: after } = result
    if (after.phase !== "BROADCAST" || !outputs.some(({ _tag }) => _tag === "Deliver")) return result
    const committed = outputs.flatMap((output) => (output._tag === "Deliver" ? [output.txn] : []))
    return {
      ...result,
      state: {
        ...after,
        commitQueue: [...after.commitQueue, ...committed],
        processed: state.processed,
        window: after.role === "LEADING" ? after.window : state.window,
      },
      outputs: outputs.filter(({ _tag }) => _tag !== "Deliver"),
    }
  }

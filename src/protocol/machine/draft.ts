/** A step while it is taken, and the small changes of which all steps consist. */
import { assert } from "../../base/assert.ts"
import type { ServerId } from "../../base/ensemble.ts"
import { type createElection, type Output as ElectionOutput, standing } from "../zookeeper/election/election.ts"
import type { Zab } from "../zookeeper/zab/zab.ts"
import { mayNotify, withNotification } from "./pacing.ts"
import * as Repair from "./repair.ts"
import { hasEnded, type RolePhase } from "./roles.ts"
import type { Rules } from "./rules.ts"
import type { Action, Change, ElectionMove, Output, State } from "./state.ts"
import * as Voting from "./voting.ts"

/** The decisions of the protocol, and the state machines of the election and of Zab. */
export type Parts = { readonly rules: Rules; readonly election: ReturnType<typeof createElection>; readonly zab: Zab }

/** `state` is replaced, and never changed in place. */
export type Draft = {
  readonly parts: Parts
  state: State
  readonly outputs: Output[]
  action: Action
  moves: ElectionMove[] | undefined
}

/** Replaces parts of the state. */
export const update = (step: Draft, changed: Partial<State>): void => {
  step.state = { ...step.state, ...changed }
}

/** Adopts the result of a decision. */
export const add = (step: Draft, { state, outputs }: Change): void => {
  step.state = state
  step.outputs.push(...outputs)
}

/** Gives the step the name of its first action. */
export const nameStep = (step: Draft, action: Action): void => {
  if (step.action === "Ignore") step.action = action
}

/**
 * True for a server whose notifications and connections are remembered. Only members are, because
 * strangers can connect with any number of ids, and would fill the memory.
 */
export const isRemembered = (state: State, id: ServerId): boolean =>
  (state.next ?? state.zab.settings).ensemble.positions.has(id)

/** Notes something about another server. */
export const remember = (step: Draft, id: ServerId, change: Partial<Voting.Peer>): void => {
  if (isRemembered(step.state, id)) update(step, { peers: Voting.withPeer(step.state.peers, id, change) })
}

/** Gives the disk a task for which the end of a role waits. */
export const submit = (step: Draft, task: Repair.RepairTask): void => {
  update(step, { unfinishedTasks: step.state.unfinishedTasks + 1 })
  step.outputs.push({ _tag: "Repair", task })
}

/** Counts the end of such a task. */
export const taskFinished = (step: Draft): void => {
  assert(step.state.unfinishedTasks > 0, "the disk finishes only tasks that it was given")
  update(step, { unfinishedTasks: step.state.unfinishedTasks - 1 })
}

/** Lets the disk record that the files are complete. */
export const clearLoss = (step: Draft): void => submit(step, { _tag: "ClearLoss" })

/** Keeps a decision with the present state, for the trace. */
export const record = (step: Draft, action: ElectionMove["action"], outputs: ElectionMove["outputs"] = []): void => {
  ;(step.moves ??= []).push({ action, state: step.state, received: undefined, outputs })
}

/** Moves a role towards its end. */
export const enter = (step: Draft, rolePhase: Exclude<RolePhase, { _tag: "Active" }>): void => {
  const { role } = step.state.zab
  if (rolePhase._tag === "AwaitingDisk") assert(role !== "LOOKING", "only a role can end")
  else {
    assert(!hasEnded(step.state), "a role that has ended does not return")
    assert(role === (rolePhase._tag === "Pausing" ? "FOLLOWING" : "LEADING"), "learners pause, and leaders hand over")
  }
  update(step, { rolePhase })
}

/** Sends a notification, within the limit of pacing.ts. */
export const notify = (step: Draft, output: Extract<ElectionOutput, { _tag: "Send" }>): void => {
  const { pacing } = step.state
  if (pacing === undefined || mayNotify(pacing, output.to)) step.outputs.push({ _tag: "Election", output })
  if (pacing !== undefined) update(step, { pacing: withNotification(pacing, output.to, output.notification) })
}

/** Sends the present vote to a server that the election itself does not answer. */
export const greet = (step: Draft, to: ServerId): void => {
  const output = { _tag: "Send", to, notification: standing(step.state.election) } as const
  notify(step, output)
  record(step, "Greet", [output])
}

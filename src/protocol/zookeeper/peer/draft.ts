/** A step in progress, and the hooks through which a larger server takes part in it. */
import { assert } from "../../../base/assert.ts"
import type { ServerId } from "../../../base/ensemble.ts"
import type { History } from "../../../base/history.ts"
import { createElection, type Input as ElectionInput, type Output as ElectionOutput } from "../election/election.ts"
import type { Notification } from "../election/notification.ts"
import type { LearnerInfo, Packet } from "../zab/packet.ts"
import type { Action as ZabAction, Output as ZabOutput, State as ZabState } from "../zab/state.ts"
import type { Zab } from "../zab/zab.ts"
import { hasEnded } from "./roles.ts"
import type { Rules } from "./rules.ts"
import type { Action, Output, ReceivedVote, RolePhase, State } from "./state.ts"

/** A step in progress. `state` is replaced, and never changed in place. */
export type Draft = {
  readonly parts: Parts
  state: State
  readonly outputs: { push(output: Output): void }
  action: Action
}

/** The decisions of the protocol, and the state machines of the election and of Zab. */
export type Parts = {
  readonly rules: Rules
  readonly election: ReturnType<typeof createElection>
  readonly zab: Zab
  readonly hooks: Hooks
}

/**
 * The questions that the peer asks in the middle of a step, and the events that it reports.
 * ZooKeeper's protocol needs none of them: see `noHooks`.
 */
export type Hooks<Step = Draft> = {
  /** The history in this server's vote for itself. */
  votedHistory(step: Step, own: History): History
  /** False drops an input of the election. */
  admitsElectionInput(step: Step, input: ElectionInput): boolean
  /** False drops a notification of this server. */
  maySendVote(step: Step, to: ServerId, notification: Notification): boolean
  /**
   * The length of the election's timer; undefined keeps the one that runs. `ignored` is the
   * notification that restarts the timer, if it has changed nothing else.
   */
  electionDelay(step: Step, usualMs: number, ignored?: Notification): number | undefined
  /** Further fields for FOLLOWERINFO or OBSERVERINFO. */
  learnerInfo(step: Step): Partial<LearnerInfo> | undefined
  /** False drops a packet before Zab gets it. */
  admitsPacket(step: Step, from: ServerId, packet: Packet): boolean
  /** False drops an output of Zab. */
  mayOutput(step: Step, output: ZabOutput): boolean
  /** False keeps clients away in an established epoch. */
  mayServe(step: Step): boolean

  /** An action of the election is complete. */
  moved?(step: Step, action: Action, outputs: readonly ElectionOutput[], received?: ReceivedVote): void
  roundStarted?(step: Step): void
  roleTaken?(step: Step): void
  /** Zab has taken a step. Its outputs follow. */
  zabStepped?(step: Step, before: ZabState, action: ZabAction): void
  established?(step: Step): void
  /** The role ends for this reason. The server leaves it now, or after a pause or its disk tasks. */
  roleEnds?(step: Step, reason: string): void
  /** The server has no role any more. The next round follows. */
  roleLeft?(step: Step, before: ZabState): void
}

/** Hooks that change nothing. */
export const noHooks: Hooks = {
  votedHistory: (_step, own) => own,
  admitsElectionInput: () => true,
  maySendVote: () => true,
  electionDelay: (_step, usualMs) => usualMs,
  learnerInfo: () => undefined,
  admitsPacket: () => true,
  mayOutput: () => true,
  mayServe: () => true,
}

/** Replaces parts of the state. */
export const update = (step: Draft, changed: Partial<State>): void => {
  step.state = { ...step.state, ...changed }
}

/** Gives the step the name of its first action. */
export const nameStep = (step: Draft, action: Action): void => {
  if (step.action === "Ignore") step.action = action
}

/** Moves a role towards its end. */
export const enter = (step: Draft, rolePhase: Exclude<RolePhase, { _tag: "Active" }>): void => {
  const { role } = step.state.zab
  if (rolePhase._tag === "AwaitingDisk") assert(role !== "LOOKING", "only a role can end")
  else {
    assert(!hasEnded(step.state), "a role that has ended does not return")
    assert(
      role === (rolePhase._tag === "Pausing" ? "FOLLOWING" : "LEADING"),
      "learners pause, and leaders name successors",
    )
  }
  update(step, { rolePhase })
}

/** Counts a disk task that does not come from Zab. The end of a role waits for it, too. */
export const taskGiven = (step: Draft): void => update(step, { unfinishedTasks: step.state.unfinishedTasks + 1 })

/** Counts the end of such a task. */
export const taskFinished = (step: Draft): void => {
  assert(step.state.unfinishedTasks > 0, "the disk finishes only tasks that it was given")
  update(step, { unfinishedTasks: step.state.unfinishedTasks - 1 })
}

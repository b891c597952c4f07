/**
 * Leases: lets a leader confirm that it still leads. It sends a numbered PING, which the learners
 * of every version echo. If a quorum does, no later epoch was established when the leader sent it.
 * This resembles Raft's ReadIndex. The service for clients needs it for `sync`, and for the leases
 * of sessions.
 *
 * Apache's leader answers `sync` and renews sessions without asking, also after it was deposed.
 *
 * This extension guards data. (Spec: BeginConfirmation and Echo in module Confirmation.)
 */
import { isQuorumOf, isVoter, type ServerId } from "../../../base/ensemble.ts"
import { leads } from "../../zookeeper/peer/roles.ts"
import { sendPacket } from "../../zookeeper/peer/state.ts"
import type { PeerView, SafetyStep, ViewOf } from "../border.ts"
import { extendedPing } from "../messages.ts"

/**
 * The number of the last confirmation, and the learners that have echoed it; undefined once they
 * are a quorum.
 */
export type Confirmation = { readonly counter: number; readonly echoed: readonly ServerId[] | undefined }

export type Own = {
  /** Missing until this server has confirmed that it leads. */
  readonly confirmation?: Confirmation | undefined
}

/**
 * The service must know that this server still leads. The answer is `LeadConfirmed`, unless the
 * role ends first.
 */
export type Input = { readonly _tag: "ConfirmationRequested" }

/** No later epoch was established at the time of the last `ConfirmationRequested`. */
export type Output = { readonly _tag: "LeadConfirmed" }

type Step = ViewOf<Own, "files"> & SafetyStep<Own, Output>

/**
 * Sends the PINGs of the open confirmation. A leader repeats them, because it can get new followers
 * while it waits.
 */
export const sendPings = (step: Step): void => {
  const { zab, confirmation } = step.state
  if (confirmation?.echoed === undefined || !leads(step.state)) return
  for (const [position, { id, role }] of zab.settings.ensemble.members.entries())
    if (role === "participant" && zab.learners[position]?.progress === "SERVING" && !confirmation.echoed.includes(id))
      step.peer.outputs.push(sendPacket(id, extendedPing("Confirmation", confirmation.counter)))
}

/**
 * True if the request of a client of this server needs no PING. A server forwards requests only in
 * its role, and a participant only while it is not under repair. So the request counts as its echo.
 * (Spec: IsQuorumWithHome.)
 */
export const isQuorumWith = ({ zab: { settings } }: PeerView, server: ServerId): boolean => {
  const { ensemble, self } = settings
  return isQuorumOf(ensemble, (id) => id === self || (id === server && isVoter(ensemble, id)))
}

const count = (step: Step, counter: number, echoed: readonly ServerId[]): void => {
  if (!leads(step.state)) return
  const { ensemble, self } = step.state.zab.settings
  const isConfirmed = isQuorumOf(ensemble, (id) => id === self || echoed.includes(id))
  step.set({ confirmation: { counter, echoed: isConfirmed ? undefined : echoed } })
  if (isConfirmed) step.emit({ _tag: "LeadConfirmed" })
}

/** Begins a confirmation, which replaces an open one. */
export const confirm = (step: Step): void => {
  count(step, ((step.state.confirmation?.counter ?? 0) + 1) >>> 0, [])
  sendPings(step)
}

/**
 * Counts the echoes of the open confirmation again, because the members have changed. They can be a
 * quorum now, and then no further echo comes.
 */
export const recount = (step: Step): void => {
  const { confirmation } = step.state
  if (confirmation?.echoed !== undefined) count(step, confirmation.counter, confirmation.echoed)
}

/** Handles a leader's PING, or a learner's echo. Returns true if this server must echo it. */
export const hear = (step: Step, from: ServerId, counter: number): boolean => {
  const { confirmation, zab } = step.state
  if (confirmation?.echoed !== undefined && confirmation.counter === counter)
    count(step, counter, [...confirmation.echoed, from])
  // A server under repair may have helped to establish a later epoch before it lost its files, so
  // it must not confirm this leader.
  return zab.role === "FOLLOWING" && step.files() !== "lost"
}

/** Gives up the open confirmation. */
export const roleLeft = (step: Step): void => {
  const { confirmation } = step.state
  if (confirmation !== undefined) step.set({ confirmation: { ...confirmation, echoed: undefined } })
}

/**
 * Lets a leader confirm that it still leads. It sends a numbered PING, which the learners of every
 * version echo. If a quorum does, no later epoch was established when the leader sent it. This
 * resembles Raft's ReadIndex. It protects syncs and the leases of sessions; see
 * src/store/service/confirming.ts. (Spec: BeginConfirmation and Echo in module Confirmation.)
 */
import { isQuorumOf, isVoter, type ServerId } from "../../base/ensemble.ts"
import { extendedPing } from "./extensions.ts"
import { type Change, type Output, sendPacket, type State } from "./state.ts"

/**
 * The number of the last confirmation, and the learners that have echoed it; undefined once they
 * are a quorum.
 */
export type Confirmation = { readonly counter: number; readonly echoed: readonly ServerId[] | undefined }

/**
 * The PINGs of the open confirmation. A leader repeats them, because it can get new followers while
 * it waits.
 */
export const pingsOf = ({ zab: { settings, learners }, confirmation }: State): readonly Output[] => {
  if (confirmation?.echoed === undefined) return []
  const { counter, echoed } = confirmation
  return settings.ensemble.members.flatMap(({ id, role }, position): readonly Output[] =>
    role === "participant" && learners[position]?.progress === "SERVING" && !echoed.includes(id)
      ? [sendPacket(id, extendedPing("Confirmation", counter))]
      : [],
  )
}

/**
 * True if the request of a client of this server needs no PING. A server forwards requests only in
 * its role, and a participant only while it is not under repair. So the request counts as its echo.
 * (Spec: IsQuorumWithHome.)
 */
export const isQuorumWith = ({ zab: { settings } }: State, server: ServerId): boolean => {
  const { ensemble, self } = settings
  return isQuorumOf(ensemble, (id) => id === self || (id === server && isVoter(ensemble, id)))
}

const withEchoes = (state: State, counter: number, echoed: readonly ServerId[]): Change => {
  const { ensemble, self } = state.zab.settings
  const isConfirmed = isQuorumOf(ensemble, (id) => id === self || echoed.includes(id))
  return {
    state: { ...state, confirmation: { counter, echoed: isConfirmed ? undefined : echoed } },
    outputs: isConfirmed ? [{ _tag: "LeadConfirmed" }] : [],
  }
}

/** Begins a confirmation, which replaces an open one. */
export const begun = (before: State): Change => {
  const { state, outputs } = withEchoes(before, ((before.confirmation?.counter ?? 0) + 1) >>> 0, [])
  return { state, outputs: [...outputs, ...pingsOf(state)] }
}

/**
 * Counts the echoes of the open confirmation again, because the members have changed. They can be a
 * quorum now, and then no further echo comes.
 */
export const recounted = (state: State): Change =>
  state.confirmation?.echoed === undefined
    ? { state, outputs: [] }
    : withEchoes(state, state.confirmation.counter, state.confirmation.echoed)

/** Counts a learner's echo. */
export const echoed = (state: State, learner: ServerId, counter: number): Change =>
  state.confirmation?.echoed === undefined || state.confirmation.counter !== counter
    ? { state, outputs: [] }
    : withEchoes(state, counter, [...state.confirmation.echoed, learner])

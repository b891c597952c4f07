/**
 * Lets a leader confirm that it still leads. It sends a numbered PING, which the learners of every
 * version echo. If a quorum does, no later epoch was established when the leader sent it. This
 * resembles Raft's ReadIndex, but it protects the leases of sessions instead of reads; see
 * src/store/service/gate.ts.
 */
import { isQuorumOf, type ServerId } from "../../base/ensemble.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { Change, Output, State } from "./state.ts"

/**
 * The number of the last confirmation, and the learners that have echoed it; undefined once they
 * are a quorum.
 */
export type Confirmation = { readonly counter: number; readonly echoed: readonly ServerId[] | undefined }

/**
 * The epoch in the zxid of a numbered PING. No transaction has it, and learners give no meaning to
 * the zxid of a PING, so they echo it like any other.
 */
const numberedEpoch = -2

/** True for the zxid of a numbered PING. */
export const isNumbered = ({ epoch }: Zxid): boolean => epoch === numberedEpoch

/**
 * The PINGs of the open confirmation. A leader repeats them, because it can get new followers while
 * it waits.
 */
export const pingsOf = ({ zab: { settings, learners }, confirmation }: State): readonly Output[] => {
  if (confirmation?.echoed === undefined) return []
  const { counter, echoed } = confirmation
  return settings.ensemble.members.flatMap(({ id, role }, position): readonly Output[] =>
    role === "participant" && learners[position]?.progress === "SERVING" && !echoed.includes(id)
      ? [
          {
            _tag: "Zab",
            output: { _tag: "Send", to: id, packet: { _tag: "PING", zxid: { epoch: numberedEpoch, counter } } },
          },
        ]
      : [],
  )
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
export const echoed = (state: State, learner: ServerId, { counter }: Zxid): Change =>
  state.confirmation?.echoed === undefined || state.confirmation.counter !== counter
    ? { state, outputs: [] }
    : withEchoes(state, counter, [...state.confirmation.echoed, learner])

// The counterexample of a temporal property.
import type { StateSet } from "../store/state-set.ts"

/**
 * A counterexample: the indexes of its states, and the position of the state that follows the last one. It never contains the same state
 * twice in succession, because stuttering steps are left out.
 */
export type Lasso = { readonly states: readonly number[]; readonly loopsTo: number }

/** A fair behaviour that violates a property. Its states are in `store`. */
export type LivenessViolation = Lasso & { readonly property: string; readonly store: StateSet }

/** A register with read, write and compare-and-set, as in many tests of Jepsen. */
import type { Model } from "./linearizability.ts"

/** Values are compared as texts. */
export type RegisterAction =
  | { readonly _tag: "read"; readonly value: string }
  | { readonly _tag: "write"; readonly value: string }
  | { readonly _tag: "compareAndSet"; readonly expected: string; readonly value: string }

/** The value; undefined as long as it is unknown. */
type RegisterState = string | undefined

const registerAfter = (state: RegisterState, action: RegisterAction): RegisterState | false => {
  if (action._tag === "write") return action.value
  const expected = "expected" in action ? action.expected : action.value
  return state === undefined || state === expected ? action.value : false
}

/** A register whose first value is unknown. */
export const register: Model<{ readonly value: RegisterState }, RegisterAction> = {
  initial: { value: undefined },
  apply: (state, action) => {
    const value = registerAfter(state.value, action)
    if (value === false) return undefined
    return value === state.value ? state : { value }
  },
  isRead: ({ _tag }) => _tag === "read",
  keyOf: ({ value }) => (value === undefined ? "?" : `=${value}`),
  effectOf: (action) => JSON.stringify(action),
}

// The type of the code that runs after an action.
import type { Block } from "./block.ts"

/** The variables that have a value at a point of an action. */
export type AssignedSet = ReadonlySet<number>

/** The code after an action: `run` generates it into a block. `isShort` means that it is small enough to be repeated. */
export type Continuation = { readonly run: (assigned: AssignedSet, block: Block) => void; readonly isShort: boolean }

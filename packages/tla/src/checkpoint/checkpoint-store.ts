// The interface of a search to the place of its checkpoints.
import type { Disk } from "../store/row-store.ts"

/** The place of the checkpoints of one search. */
export type CheckpointStore = {
  /** A disk on which the numbers of earlier checkpoints remain. */
  readonly disk: Disk
  /** Makes all numbers durable, and then replaces the description of the last checkpoint. */
  readonly commit: (description: string) => void
  /** The description of the checkpoint with which the search continues. Null for a new search. */
  readonly recovered: string | null
  /** The time between two checkpoints, in milliseconds. It is longer if checkpoints take long. */
  readonly everyMs: number
  /** If a new search ends early, it only writes a checkpoint after this time, in milliseconds. */
  readonly leastMs: number
  /** Called if a checkpoint cannot be written. The one before it remains valid, and the search continues. */
  readonly onFailure: (error: unknown) => void
}

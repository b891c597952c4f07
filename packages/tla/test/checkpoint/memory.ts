/** Checkpoints in the memory of a test. */
import type { CheckpointStore } from "../../src/checkpoint/checkpoint-store.ts"
import type { Disk } from "../../src/store/row-store.ts"

/** Returns a function that opens the same checkpoints again, as in another process. */
export const memory = () => {
  const numbers: number[] = []
  let description: string | null = null
  const disk: Disk = {
    write: (written) => {
      for (const number of written) numbers.push(number)
      return numbers.length - written.length
    },
    read: (position, into) => into.set(numbers.slice(position, position + into.length)),
  }
  const store = (everyMs: number): CheckpointStore => ({
    disk,
    everyMs,
    leastMs: 0,
    recovered: description,
    commit: (next) => void (description = next),
    onFailure: (error) => {
      throw error
    },
  })
  return store
}

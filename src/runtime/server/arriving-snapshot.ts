/**
 * Parses the leader's snapshot while it arrives, so that memory never contains both the received bytes and the tree. (Apache:
 * Learner.syncWithLeader, ZKDatabase.deserializeSnapshot.)
 */
import type { Zxid } from "../../base/zxid.ts"
import { type ReplayedTree, treeReplica } from "../../storage/replica.ts"
import { inputFrom } from "../../wire/input.ts"

/** The bytes that a leader sends after a snapshot to mark its end. (Apache: LearnerHandler, "BenWasHere".) */
export const signature = Uint8Array.from([0, 0, 0, 10, ...Array.from("BenWasHere", (one) => one.charCodeAt(0))])

export type ArrivingSnapshot = {
  /** Parses the next bytes. The caller must not change them afterwards. */
  readonly take: (piece: Uint8Array) => void
  /** Returns the complete tree, or the reason why the snapshot is invalid. `length` is the number of received bytes, with the signature. */
  readonly end: (length: number) => ReplayedTree | { readonly wrong: string }
}

const replica = treeReplica()

/** Creates the parser of one snapshot. `label` is the zxid in the SNAP packet. */
export const arrivingSnapshot = (label: Zxid): ArrivingSnapshot => {
  const input = inputFrom(() => undefined)
  const reading = replica.load(input, 0, label)
  let step = reading.next()
  return {
    take: (piece) => {
      if (step.done !== true) step = reading.next(piece)
    },
    end: (length) => {
      while (step.done !== true) step = reading.next(new Uint8Array(0))
      const { value } = step
      if (value._tag === "Defect") return { wrong: `at byte ${value.offset}, ${value.what}` }
      const [end, expected] = [input.offset + value.end, length - signature.length]
      return end === expected ? value.state : { wrong: `the tree ends at byte ${end}, but the snapshot has ${expected} bytes` }
    },
  }
}

/** Checks that a leader answers only the syncs and revalidations that its learner has sent. */
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { type Problem, problem } from "./violation.ts"

type Packet<Type extends WirePacket["_tag"]> = WirePacket & { readonly _tag: Type }

export type OpenRequests = {
  /** A request of the learner has arrived. */
  readonly asked: (packet: Packet<"REQUEST" | "REVALIDATE">) => void
  /** The leader sends an answer. */
  readonly answered: (packet: Packet<"SYNC" | "REVALIDATE">) => Problem | undefined
}

/** The operation code of a sync request (ZooDefs.OpCode.sync). */
const syncOpcode = 9

/** Creates the record of a connection without requests. */
export const openRequestsOf = (): OpenRequests => {
  let syncs = 0
  /** The number of unanswered requests for each session. A client can reconnect before the first answer. */
  const revalidations = new Map<bigint, number>()

  /** Changes the number of unanswered requests for a session, and returns it. */
  const revalidates = (session: bigint, change: number): number => {
    const count = (revalidations.get(session) ?? 0) + change
    if (count === 0) revalidations.delete(session)
    else revalidations.set(session, count)
    return count
  }

  return {
    asked: (packet) => {
      if (packet._tag === "REVALIDATE") revalidates(packet.body.sessionId, 1)
      else if (packet.body.opcode === syncOpcode) syncs += 1
    },
    answered: (packet) => {
      if (packet._tag === "SYNC") {
        syncs -= 1
        return syncs < 0 ? problem("answer-requested", "there is no sync request without an answer") : undefined
      }
      if (revalidates(packet.body.sessionId, -1) >= 0) return undefined
      return problem("answer-requested", `the learner has not asked for session 0x${packet.body.sessionId.toString(16)}`)
    },
  }
}

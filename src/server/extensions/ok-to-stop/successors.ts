/**
 * Tells a leader if its followers could continue without it. It asks them for the trials of a handover, but keeps its role, so the state
 * machine ignores their results.
 */
import type { ServerId } from "../../../base/ensemble.ts"
import type { Clock } from "../../../platform/clock.ts"
import { choiceMs, isReachedByQuorum, trialsOf } from "../../../protocol/extensions/handover/choice.ts"
import { extendedPing, extensionOf } from "../../../protocol/extensions/messages.ts"
import { viewOf } from "../../../protocol/server/facts.ts"
import type { State } from "../../../protocol/server/state.ts"
import type { WirePacket } from "../../../wire/quorum-packet-contents.ts"

export type SuccessorCheck = {
  /**
   * Returns a candidate if a quorum reaches none of them. Returns undefined if there is no candidate, as beside Apache's servers, because
   * nothing can be tried then.
   */
  readonly unreachable: () => Promise<ServerId | undefined>
  /** Must be called for each packet of a learner. */
  readonly received: (from: ServerId, packet: WirePacket) => void
}

type SuccessorCheckOptions = {
  readonly clock: Clock
  readonly state: () => State
  readonly send: (to: ServerId, packet: WirePacket) => void
  readonly pause: () => Promise<void>
}

/** Creates the check of a member. */
export const successorCheckOf = ({ clock, state, send, pause }: SuccessorCheckOptions): SuccessorCheck => {
  /** The followers that have reached each candidate, during a check. */
  let reaching: ReadonlyMap<ServerId, ServerId[]> = new Map()
  /** Questions that arrive during a check share its result. */
  let running: Promise<ServerId | undefined> | undefined

  const check = async (): Promise<ServerId | undefined> => {
    const view = viewOf(state())
    const trials = trialsOf(view)
    if (trials.length === 0) return undefined
    reaching = new Map(trials.map(({ successor }) => [successor, []]))
    for (const { successor, server } of trials) if (server !== successor) send(server, extendedPing("Trial", successor))
    for (const untilMs = clock.now() + choiceMs; clock.now() < untilMs; await pause())
      if ([...reaching].some(([id, servers]) => isReachedByQuorum(view, id, servers))) return undefined
    return trials.at(-1)?.successor
  }

  return {
    unreachable: () =>
      (running ??= check().finally(() => {
        running = undefined
        reaching = new Map()
      })),
    received: (from, packet) => {
      const result = packet._tag === "PING" && reaching.size > 0 ? extensionOf(packet.zxid) : undefined
      if (result?._tag === "Trial") reaching.get(result.value)?.push(from)
    },
  }
}

/**
 * Detects a connection whose messages are not answered. A firewall may have dropped it silently, and TCP reports that only after many
 * minutes, in which no leader could be elected. Any live server answers a notification, or sends notifications of its own while it looks
 * for a leader.
 */
import type { Heartbeat } from "../../protocol/extensions/messages.ts"
import type { Settings } from "./election-port.ts"

export type Unanswered = {
  /** Starts the wait for an answer. A new round does not restart it: the others can begin one every second while this server cannot hear them. */
  readonly notificationSent: () => void
  /** Ends that wait. Every received notification counts as an answer. */
  readonly forgetNotifications: () => void
  /** True if a notification has had no answer for too long. */
  readonly isOverdue: () => boolean
  /** Counts a heartbeat. Returns true if too many have had no answer for too long. */
  readonly countHeartbeat: (heartbeat: Heartbeat) => boolean
  /** True if this server has sent too many heartbeats without an answer, and the last one as a leader. */
  readonly isLeaderCutOff: () => boolean
  /** Must be called for each heartbeat of the peer, and for each new connection. */
  readonly forgetAll: () => void
}

/** The heartbeats and the time without an answer after which a connection is closed. The time alone would include pauses of this process. */
const unansweredMax = { count: 3, ms: 5000 }

/** Creates the record of a peer to which nothing was sent. */
export const unansweredOf = ({ system: { clock }, connectTimeoutMs }: Settings): Unanswered => {
  /** The time at which the oldest unanswered notification was sent; null if there is none. */
  let sinceMs: number | null = null
  /** The heartbeats since the last one of the peer. */
  let heartbeats: { readonly count: number; readonly sinceMs: number; readonly isLeading: boolean } | null = null

  return {
    notificationSent: () => {
      sinceMs ??= clock.now()
    },
    forgetNotifications: () => {
      sinceMs = null
    },
    isOverdue: () => sinceMs !== null && clock.now() - sinceMs >= connectTimeoutMs,
    countHeartbeat: ({ state }) => {
      const nowMs = clock.now()
      heartbeats = { count: (heartbeats?.count ?? 0) + 1, sinceMs: heartbeats?.sinceMs ?? nowMs, isLeading: state === "LEADING" }
      return heartbeats.count > unansweredMax.count && nowMs - heartbeats.sinceMs > unansweredMax.ms
    },
    isLeaderCutOff: () => heartbeats?.isLeading === true && heartbeats.count > unansweredMax.count,
    forgetAll: () => {
      sinceMs = null
      heartbeats = null
    },
  }
}

/**
 * Limits the messages of the election port between two beats, so that no cycle of answers can run
 * at the speed of the network.
 *
 * A notification or a heartbeat describes the sender's present state, and replaces all earlier
 * ones. So a server that has reached the limit leaves messages out, and its next beat sends the
 * state of that moment, if the receiver lacks it. The outdated messages that have driven the cycle
 * are gone by then. Other heartbeats need no limit: they come from a beat, or answer a question and
 * ask none. (Spec: a loss in module Links, and then Greet in module ElectionExtensions.)
 */
import type { ServerId } from "../../../base/ensemble.ts"
import type { Notification } from "../../zookeeper/election/notification.ts"
import { equal } from "../../zookeeper/election/vote.ts"

/** The most new statuses between two beats, and the most notifications to one server. */
export const burstMax = 32

/** The messages since the last beat. The numbers include those that were left out. */
export type Pacing = {
  readonly statuses: number
  readonly notifications: Readonly<Record<ServerId, { readonly count: number; readonly lastSent: Notification }>>
}

export const noMessages: Pacing = { statuses: 0, notifications: {} }

/** True if the server may send another notification to `to`. */
export const mayNotify = ({ notifications }: Pacing, to: ServerId): boolean =>
  (notifications[to]?.count ?? 0) < burstMax

/** Counts a notification. */
export const withNotification = (pacing: Pacing, to: ServerId, notification: Notification): Pacing => {
  const { count = 0, lastSent = notification } = pacing.notifications[to] ?? {}
  const counted = { count: count + 1, lastSent: mayNotify(pacing, to) ? notification : lastSent }
  return { ...pacing, notifications: { ...pacing.notifications, [to]: counted } }
}

const isSame = (one: Notification, other: Notification): boolean =>
  equal(one, other) &&
  one.state === other.state &&
  one.electionEpoch === other.electionEpoch &&
  one.configuration === other.configuration

/** The servers that lack the present notification because of the limit. */
export const uninformed = ({ notifications }: Pacing, present: Notification): readonly ServerId[] =>
  Object.entries(notifications).flatMap(([id, { count, lastSent }]) =>
    count > burstMax && !isSame(lastSent, present) ? Number(id) : [],
  )

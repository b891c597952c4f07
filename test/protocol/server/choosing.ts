/** Conversations of server 1 with servers that report their choices. */
import { type Heartbeat, heartbeatVersion, type Origin } from "../../../src/protocol/extensions/messages.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { says } from "../zookeeper/election/conversation.ts"
import { at, heartbeat, type Run } from "./leading.ts"

export const beat: Input = { _tag: "Beat", busyMs: 0 }

/** The status of a server that looks for a leader, and has the history of server 1. */
export const chooses = (from: number, choice: number, fields: Partial<Heartbeat> = {}): Input =>
  heartbeat(from, { state: "LOOKING", doubts: true, isFree: true, peerEpoch: 1, zxid: at(1, 7), availability: "intact", choice, ...fields })

/** The status of a server that leads. */
export const leads = (from: number, fields: Partial<Heartbeat> = {}): Input =>
  chooses(from, from, { state: "LEADING", doubts: false, isFree: false, ...fields })

/** A new connection, with the notification that announces heartbeats. */
export const connects = (from: number, fields: Partial<Notification> = {}, origin?: Origin): readonly Input[] => {
  const notification = { ...says("LOOKING", { leader: from, peerEpoch: 1, zxid: at(1, 7) }, 1), version: heartbeatVersion, ...fields }
  return [
    { _tag: "PeerConnected", peer: from },
    { _tag: "Notified", notification: { _tag: "Received", from, notification }, origin },
  ]
}

export const lastStatus = ({ outputs }: Run): Heartbeat | undefined => outputs.findLast((output) => output._tag === "Heartbeat")?.heartbeat

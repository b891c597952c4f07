/** The events and counters of an election port, for logs, metrics, traces and tests. The counters only grow. */
import type { ServerId } from "../../base/ensemble.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { type Refusal, refusals } from "../../wire/decoding.ts"

/** An event. Unknown callers can cause any number of `Rejected` events. */
export type ElectionPortEvent =
  /** This server could not listen on the port, and tries again. `why` is one line. */
  | { readonly _tag: "Retrying"; readonly why: string }
  /** The peer is connected. */
  | { readonly _tag: "Connected"; readonly peer: ServerId; readonly openedBy: "us" | "peer" }
  /** The connection to this peer has ended, and there is no newer one. */
  | { readonly _tag: "Disconnected"; readonly peer: ServerId }
  /** The last notification to this peer is sent again on a new connection. (Spec: Repeated.) */
  | { readonly _tag: "Repeated"; readonly peer: ServerId; readonly notification: Notification }
  /** A peer with a smaller id has connected. This server connects to the peer instead. */
  | { readonly _tag: "ConnectedBack"; readonly peer: ServerId }
  /** The peer could not be reached. `why` describes the failure of the last attempt. `isMistake` is true if its host name is unknown, or TLS or the login failed. */
  | { readonly _tag: "DialFailed"; readonly peer: ServerId; readonly why: string; readonly isMistake?: true }
  /** This server has closed a connection with `remote`. `peer` is undefined if no valid handshake has arrived. */
  | {
      readonly _tag: "Rejected"
      readonly reason: Rejection
      readonly detail: string
      readonly remote: string
      readonly peer: ServerId | undefined
    }

/** The reasons for which the port closes a connection, in addition to invalid data. */
const transportRejections = [
  /** The caller closed the connection without sending a byte, as a port scan does. */
  "handshake-missing",
  /** The connection ended within the handshake. */
  "handshake-truncated",
  /** The handshake was not complete within `handshakeTimeoutMs`. */
  "handshake-timeout",
  /** Too many connections had an incomplete handshake, and this one was the oldest. */
  "handshake-flood",
  /** The connection ended within a message. */
  "message-truncated",
  /** The caller claims to be this server. */
  "own-id",
  /** The caller claims the id of a server that is connected from another host, but has sent no notification. */
  "duplicate-id",
  /** A second connection from the host of a connected server has ended before its first notification. Healthy ensembles also have these. */
  "ended",
  /** The caller claims the id of a connected server, and belongs to another ensemble. */
  "other-ensemble",
  /** The caller has a smaller id, so this server must connect to it. But the caller is not a member, and its handshake has no address. */
  "no-address",
  /** Too many servers that are not members are connected. */
  "stranger-flood",
  /** The TLS handshake or the SASL login has failed, or the certificate is not valid for the caller. */
  "security",
] as const

/** The reason for closing a connection, as a word for counters and logs. */
export type Rejection = Refusal | (typeof transportRejections)[number]

/** All reasons. */
export const rejections: readonly Rejection[] = [...refusals, ...transportRejections]

/** Counters that the port updates. */
export type CountersInUse = {
  /** Incoming connections. */
  accepted: number
  /** Incoming connections that the operating system could not accept. */
  acceptFailed: number
  /** Attempts to connect to other servers. */
  dialed: number
  /** Failed attempts to connect to other servers. */
  dialFailed: number
  /** Connections from servers with a smaller id. This server has called back. */
  connectedBack: number
  /** Connections on which notifications could be exchanged. */
  connected: number
  /** Connections that a newer connection with the same server has replaced. */
  replaced: number
  /** Received notifications. */
  received: number
  /** Sent notifications. */
  sent: number
  /** Notifications that were sent again on a new connection. */
  repeated: number
  /** Notifications that were never sent, because a newer notification has replaced them. */
  overwritten: number
  /** Notifications to servers that are not members and not connected. */
  undeliverable: number
  /** Connections that this server has rejected, by reason. */
  rejected: Record<Rejection, number>
}

/** Read-only view of the counters. */
export type Counters = Readonly<Omit<CountersInUse, "rejected">> & { readonly rejected: Readonly<Record<Rejection, number>> }

/** Counters that start at zero. */
export const newCounters = (): CountersInUse => ({
  accepted: 0,
  acceptFailed: 0,
  dialed: 0,
  dialFailed: 0,
  connectedBack: 0,
  connected: 0,
  replaced: 0,
  received: 0,
  sent: 0,
  repeated: 0,
  overwritten: 0,
  undeliverable: 0,
  rejected: Object.fromEntries(rejections.map((reason) => [reason, 0])) as Record<Rejection, number>,
})

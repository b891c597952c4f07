/** The connection of a learner to its leader. Packets wait until the leader is reached. (Apache: Learner.connectToLeader.) */
import type { Socket } from "node:net"
import type { ServerId } from "../../base/ensemble.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { type Channel, channelOver } from "./channel.ts"
import type { ChannelCounters, Connection, ConnectionEvent, EndingReason } from "./connection.ts"
import { dialLeader } from "./leader-dialer.ts"
import type { Settings } from "./settings.ts"

export type LeaderConnectionOptions = {
  readonly leader: ServerId
  readonly address: Address
  /** Another address at which the leader may listen. Every second attempt uses it. */
  readonly alternative?: Address | undefined
  readonly settings: Settings
  readonly counters: ChannelCounters
  readonly id: number
  readonly on: (event: ConnectionEvent) => void
}

/** Connects to the leader. `on` is called only after this function has returned. */
export const connectToLeader = ({ leader, address, alternative, settings, counters, id, on }: LeaderConnectionOptions): Connection => {
  const { system } = settings
  let place = formatAddress(address)
  let over = false
  let channel: Channel | null = null
  let synchronized = false
  let pauses = 0
  let waiting: WirePacket[] = []

  const unreachable = (detail: string): void => {
    if (over) return
    over = true
    dialer.cancel()
    const reason: EndingReason = "unreachable"
    counters.ended[reason] += 1
    on({ _tag: "Disconnected", connection, ending: { reason, detail } })
  }

  const reached = (connected: Socket, at: Address): void => {
    place = formatAddress(at)
    channel = channelOver({
      system,
      socket: connected,
      from: "leader",
      limits: settings.limits,
      queueBytesMax: settings.queueBytesMax,
      treeBytes: settings.treeBytes,
      silenceMs: synchronized ? settings.syncLimitMs : settings.initLimitMs,
      counters,
      receive: (arrival) => {
        switch (arrival._tag) {
          case "Packet":
            return on({ _tag: "PacketReceived", connection, packet: arrival.packet })
          case "SnapshotPiece":
            return on({ _tag: "SnapshotPiece", connection, bytes: arrival.bytes })
          case "SnapshotEnd":
            return on({ _tag: "SnapshotEnd", connection, length: arrival.length })
        }
      },
      ended: (ending) => {
        if (over) return
        over = true
        on({ _tag: "Disconnected", connection, ending })
      },
    })
    for (let count = 0; count < pauses; count += 1) channel.pause()
    for (const packet of waiting) channel.send(packet)
    waiting = []
    on({ _tag: "Connected", connection })
  }

  const connection: Connection = {
    id,
    peer: leader,
    remote: () => place,
    traffic: () => channel?.traffic,
    send: (packet) => {
      if (over) return
      if (channel === null) waiting.push(packet)
      else channel.send(packet)
    },
    // Never called, because learners synchronize nobody. These functions exist because a leader uses the same type of connection.
    sendSnapshot: (pieces) => channel?.sendSnapshot(pieces),
    sendHistory: (txns) => channel?.sendHistory(txns),
    queued: () => channel?.queued() ?? 0,
    flush: () => channel?.flush(),
    synchronized: () => {
      synchronized = true
      channel?.synchronized(settings.syncLimitMs)
    },
    pause: () => {
      pauses += 1
      channel?.pause()
    },
    resume: () => {
      pauses = Math.max(pauses - 1, 0)
      channel?.resume()
    },
    close: (ending) => {
      if (over) return
      over = true
      if (channel !== null) return channel.close(ending)
      counters.ended[ending.reason] += 1
      dialer.cancel()
    },
  }
  const dialer = dialLeader({ address, alternative, settings, counters, reached, unreachable })
  return connection
}

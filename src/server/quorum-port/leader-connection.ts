/** The connection of a learner to its leader. Packets wait until the leader is reached. (Apache: Learner.connectToLeader.) */
import type { Socket } from "node:net"
import type { ServerId } from "../../base/ensemble.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import { findAddresses } from "../../platform/host-addresses.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { placeText } from "../election-port/dialing.ts"
import { type Channel, channelOver } from "./channel.ts"
import type { ChannelCounters, Connection, ConnectionEvent, EndingReason } from "./connection.ts"
import { type Settings, tcpOptions } from "./settings.ts"

export type LeaderConnectionOptions = {
  readonly leader: ServerId
  readonly address: Address
  readonly settings: Settings
  readonly counters: ChannelCounters
  readonly id: number
  readonly on: (event: ConnectionEvent) => void
}

/** The time after which the leader's name is looked up again while its address does not answer, in ms. */
const lookAgainMs = 1000

/** Connects to the leader. `on` is called only after this function has returned. */
export const connectToLeader = ({ leader, address, settings, counters, id, on }: LeaderConnectionOptions): Connection => {
  const { system } = settings
  const { clock, network } = system
  const place = formatAddress(address)
  let over = false
  let attempts = 0
  /** The IP address of the last attempt. */
  let tried: string | undefined
  let socket: Socket | null = null
  let channel: Channel | null = null
  let synchronized = false
  let pauses = 0
  let waiting: WirePacket[] = []
  let nextAttempt: NodeJS.Timeout | undefined
  let shareEnds: NodeJS.Timeout | undefined

  const stopDialing = (): void => {
    clock.clearTimeout(deadline)
    clock.clearTimeout(nextAttempt)
    clock.clearTimeout(shareEnds)
  }
  const unreachable = (detail: string): void => {
    if (over) return
    over = true
    stopDialing()
    socket?.destroy()
    const reason: EndingReason = "unreachable"
    counters.ended[reason] += 1
    on({ _tag: "Disconnected", connection, ending: { reason, detail } })
  }

  const reached = (connected: Socket): void => {
    stopDialing()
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

  const failed = (why: string): void => {
    counters.dialFailed += 1
    if (attempts >= settings.connectAttempts)
      return unreachable(`${placeText(address, tried)} cannot be reached in ${attempts} attempts (${why})`)
    nextAttempt = clock.setTimeout(attempt, settings.connectPauseMs)
  }
  /**
   * Tries the addresses of the leader's host. If there are several, each has a time limit, so that all attempts with all addresses take at most
   * `initLimit`. (By default, Node.js gives each 250 ms. Over a slow link, no connection would open in that time.)
   */
  const open = ([host, ...others]: readonly string[], reason: string, count = others.length + 1): void => {
    if (over) return
    if (host === undefined) return failed(reason)
    tried = host
    const dialed = network.connect({ host, port: address.port, ...tcpOptions(settings) })
    let why = "the connection was closed"
    socket = dialed
    const shareMs = settings.initLimitMs / settings.connectAttempts / count
    if (count > 1) shareEnds = clock.setTimeout(() => dialed.destroy(new Error(`no answer within ${Math.round(shareMs)} ms`)), shareMs)
    // An old address is often silent, and the name service may have the new one long before initLimit is over.
    const lookAgain = (): void => {
      shareEnds = clock.setTimeout(lookAgain, lookAgainMs)
      findAddresses(address.host, network.lookup, (now) => {
        if (dialed.connecting && now.length > 0 && !now.includes(host)) dialed.destroy(new Error(`${host} is its former address`))
      })
    }
    if (count === 1 && host !== address.host) shareEnds = clock.setTimeout(lookAgain, lookAgainMs)
    const noted = (error: NodeJS.ErrnoException): void => {
      why = error.code ?? error.message
    }
    const closed = (): void => {
      clock.clearTimeout(shareEnds)
      if (over) return
      if (others.length > 0) open(others, why, count)
      else failed(why)
    }
    dialed.on("error", noted)
    dialed.once("close", closed)
    const opened = (ready: Socket): void => {
      if (over) return
      dialed.off("close", closed)
      reached(ready)
      // The channel has its own error listener. With TLS, it listens to another socket, so this listener stays.
      if (ready === dialed) dialed.off("error", noted)
    }
    const { dial = null, logIn = null } = settings.security ?? {}
    // The socket is closed after a failure, and `closed` tries again.
    const secured = (ready: Socket | string): void => {
      if (typeof ready === "string") why = ready
      else if (logIn === null) opened(ready)
      else
        logIn(ready, address.host, settings.initLimitMs, (wrong) => {
          if (wrong === null) opened(ready)
          else why = wrong
        })
    }
    dialed.once("connect", () => {
      clock.clearTimeout(shareEnds)
      if (over) return
      if (dial === null) secured(dialed)
      else dial(dialed, address.host, secured)
    })
  }
  const attempt = (): void => {
    attempts += 1
    counters.dialed += 1
    findAddresses(address.host, network.lookup, (addresses, reason) => open(addresses, reason))
  }

  const deadline = clock.setTimeout(
    () => unreachable(`${placeText(address, tried)} did not answer within initLimit, ${settings.initLimitMs} ms`),
    settings.initLimitMs,
  )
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
      stopDialing()
      if (channel !== null) return channel.close(ending)
      counters.ended[ending.reason] += 1
      socket?.destroy()
    },
  }
  attempt()
  return connection
}

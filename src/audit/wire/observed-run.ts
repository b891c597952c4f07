/** Records the packets that matter for the specification, in the order in which they pass. */
import type { ServerId } from "../../base/ensemble.ts"
import type { PacketSender } from "../../wire/quorum-packet.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { nameOf, packetText } from "./observed-connection.ts"

/** A connection between a learner and a leader. */
export type RunConnection = { readonly leader: ServerId; learner: ServerId | undefined }

/** A packet that has passed, or the end of its connection. Transactions have no content here. */
export type Passed = {
  readonly connection: RunConnection
  readonly timeMs: number
  readonly packet: WirePacket | undefined
  readonly side: PacketSender
}

export type ObservedRun = {
  readonly passed: readonly Passed[]
  /** True if the run continued after the record, which was full, or lacked packets that could not be read. */
  readonly isCut: boolean
}

export type RunRecorder = {
  /** Begins with a new connection to the quorum port of `leader`. */
  readonly connects: (leader: ServerId) => {
    readonly passes: (side: PacketSender, packet: WirePacket, timeMs: number) => void
    readonly closes: () => void
  }
  /**
   * Ends the record, because some of the next packets cannot be read. The run is cut if `isCut`, or if it continues: with a new connection,
   * or for some time. Otherwise, this is the end of a capture, where the connections end at slightly different times.
   */
  readonly stop: (isCut?: boolean) => void
  readonly run: () => ObservedRun
}

/** The maximum number of recorded packets. It limits the duration of the comparison. */
const recordedMax = 20_000

/** The maximum time between the ends of connections at the end of a capture. Servers send each other PINGs more often. */
const endsWithinMs = 5000

const noBytes = new Uint8Array(0)

/** The packet without content; undefined if the specification has no such packet. */
const withoutContent = (packet: WirePacket): WirePacket | undefined => {
  switch (packet._tag) {
    case "REQUEST":
    case "PING":
    case "REVALIDATE":
    case "SYNC":
      return undefined
    case "PROPOSAL":
    case "INFORM":
      return { _tag: packet._tag, txn: { zxid: packet.txn.zxid, payload: noBytes } }
    case "NEWLEADER":
      return { ...packet, config: "" }
    default:
      return packet
  }
}

/** Creates an empty record. */
export const runRecorder = (max = recordedMax): RunRecorder => {
  const passed: Passed[] = []
  let isStopped = false
  let isCut = false
  let firstMissingMs: number | undefined
  const stop = (isCutNow = false): void => {
    isStopped = true
    if (isCutNow) isCut = true
  }
  const add = (one: Passed): void => {
    if (isStopped) {
      // The end of a connection has no time of its own.
      if (one.packet === undefined) return
      firstMissingMs ??= one.timeMs
      if (one.timeMs - firstMissingMs > endsWithinMs) isCut = true
      return
    }
    if (passed.length === max) stop(true)
    else passed.push(one)
  }
  return {
    connects: (leader) => {
      if (isStopped) isCut = true
      const connection: RunConnection = { leader, learner: undefined }
      let lastMs = 0
      return {
        passes: (side, packet, timeMs) => {
          lastMs = timeMs
          if (packet._tag === "FOLLOWERINFO" || packet._tag === "OBSERVERINFO") connection.learner = packet.serverId
          const kept = withoutContent(packet)
          if (kept !== undefined) add({ connection, timeMs, packet: kept, side })
        },
        closes: () => add({ connection, timeMs: lastMs, packet: undefined, side: "learner" }),
      }
    },
    stop,
    run: () => ({ passed, isCut }),
  }
}

export type Refusal = {
  /** The packet with its most important fields, and the names of its sender and receiver. */
  readonly packet: string
  readonly from: string
  readonly to: string
  readonly timeMs: number
  /** The last packets to or from the same leader, oldest first. */
  readonly before: readonly string[]
}

const endsOf = ({ connection: { leader, learner }, side }: Passed): readonly [from: string, to: string] =>
  side === "learner" ? [nameOf(learner), nameOf(leader)] : [nameOf(leader), nameOf(learner)]

const textOf = ({ packet }: Passed): string => (packet === undefined ? "end of the connection" : packetText(packet))

/** Describes the packet at which the specification stops. */
export const refusalOf = ({ packet, before }: { readonly packet: Passed; readonly before: readonly Passed[] }): Refusal => {
  const [from, to] = endsOf(packet)
  return {
    packet: textOf(packet),
    from,
    to,
    timeMs: packet.timeMs,
    before: before.map((one) => `${endsOf(one).join(" to ")}: ${textOf(one)}`),
  }
}

/** Plays one side of a quorum port's connection, packet by packet. */
import { expect } from "vitest"
import type { WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import type { OpenConnections } from "../server/quorum-port/connections-harness.ts"

/** The server that the test plays. */
export const self = 3

type Tag = WirePacket["_tag"]
export type With<T extends Tag, Packet = WirePacket> = Packet extends { readonly _tag: infer Tags }
  ? T extends Tags
    ? Packet
    : never
  : never

/** A connection of the played server. */
export type Talk = {
  readonly send: (...packets: readonly WirePacket[]) => void
  /** Waits for a packet of one of these types. Answers PING before it, and fails after any other packet. */
  readonly next: <T extends Tag>(...tags: readonly T[]) => Promise<With<T>>
}

/** Time limit for a packet that is not a PING. It only ends a failed test, and measures nothing. */
const receiveTimeoutMs = 60_000

/** The connection with a peer, from now on or after the first `after` received packets. */
export const talkOf = (port: OpenConnections, peer: number, after = port.all("PacketReceived").length): Talk => {
  let at = after
  const connection = port.with(peer) ?? expect.fail("no connection")
  const nextPacket = async (): Promise<WirePacket> => {
    await port.events.until(() => port.all("PacketReceived").length > at || port.all("Disconnected").length > 0)
    const event = port.all("PacketReceived")[at] ?? expect.fail(`the connection has ended: ${JSON.stringify(port.all("Disconnected"))}`)
    at += 1
    return event.packet
  }
  return {
    send: (...packets) => packets.forEach(connection.send),
    next: async <T extends Tag>(...tags: readonly T[]) => {
      const timer = setTimeout(() => {
        const received = port.events.entries.map((event) => (event._tag === "PacketReceived" ? event.packet._tag : event._tag))
        port.events.fail(
          new Error(`no ${tags.join(" or ")} from server ${peer} within ${receiveTimeoutMs} ms, after ${received.join(", ")}`),
        )
      }, receiveTimeoutMs)
      try {
        for (;;) {
          const packet = await nextPacket()
          if (tags.some((tag) => tag === packet._tag)) return packet as With<T>
          if (packet._tag !== "PING") expect.fail(`received ${packet._tag}, expected ${tags.join(" or ")}`)
          connection.send({ _tag: "PING", zxid: packet.zxid, body: [] })
        }
      } finally {
        clearTimeout(timer)
      }
    },
  }
}

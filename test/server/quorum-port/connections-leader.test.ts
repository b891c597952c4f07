/** The quorum port of a server that leads or looks for a leader: learners, and other connections. */
import { describe, expect, it } from "vitest"
import { type EndingReason, endingReasons } from "../../../src/server/quorum-port/connection.ts"
import { learnerVersion, protocolVersion } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { encodePacket, type WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import {
  ack,
  commit,
  followerInfo,
  leaderWithLearner,
  observerInfo,
  openConnections,
  proposal,
  rawLeader,
  rawLearner,
} from "./connections-harness.ts"

describe("the quorum port of a leader", () => {
  it("reports learners and their packets in order, and sends packets to them", async () => {
    const { leader, learner, connection } = await leaderWithLearner()
    expect(connection.peer).toBe(2)
    expect(leader.with(2)).toBe(connection)
    const observer = await rawLearner(leader, observerInfo(4), ack(1), ack(2))
    await leader.event("PacketReceived", 4)
    expect(leader.events.entries.map((event) => [event._tag, "packet" in event ? event.packet : null])).toEqual([
      ["Connected", null],
      ["PacketReceived", followerInfo(2)],
      ["Connected", null],
      ["PacketReceived", observerInfo(4)],
      ["PacketReceived", ack(1)],
      ["PacketReceived", ack(2)],
    ])
    connection.send({ _tag: "LEADERINFO", epoch: 2, protocolVersion: 0x1_0000 })
    leader.with(4)?.send(commit(7))
    connection.send(proposal(1))
    await learner.received.until((heard) => heard.length === 2)
    await observer.received.until((heard) => heard.length === 1)
    const received = (end: typeof learner): readonly unknown[] => end.received.entries.map((one) => ("packet" in one ? one.packet : one))
    expect(received(learner)).toEqual([{ _tag: "LEADERINFO", epoch: 2, protocolVersion: 0x1_0000 }, proposal(1)])
    expect(received(observer)).toEqual([commit(7)])
    expect(leader.counters).toMatchObject({ accepted: 2, introduced: 2, packetsReceived: 4, packetsSent: 3 })
    expect(leader.counters.bytesReceived).toBe(2 * encodePacket(followerInfo(2)).length + 40)
  })

  it.each([
    ["Apache's follower gets UPTODATE first", protocolVersion, ["UPTODATE", "COMMIT", "PROPOSAL"]],
    ["zoocheck's follower gets the packets in order", learnerVersion, ["COMMIT", "PROPOSAL", "UPTODATE"]],
  ])("commits a proposal from before NEWLEADER: %s", async (_, version, order) => {
    const leader = await openConnections(1)
    leader.lead()
    const { received } = await rawLearner(leader, followerInfo(2, version))
    const { connection } = await leader.event("PacketReceived")
    const newLeader: WirePacket = { _tag: "NEWLEADER", epoch: 1, config: "" }
    for (const packet of [proposal(1), newLeader, commit(1), proposal(2)]) connection.send(packet)
    await received.until((heard) => heard.length >= 2)
    connection.send({ _tag: "UPTODATE" })
    await received.until((heard) => heard.length === 5)
    expect(received.entries.map((one) => "packet" in one && one.packet._tag)).toEqual(["PROPOSAL", "NEWLEADER", ...order])
    expect(connection.queued()).toBe(0)
  })

  it("reports why a learner disconnected, and nothing more from it", async () => {
    const { leader, learner, connection } = await leaderWithLearner()
    learner.send(ack(1))
    learner.socket.end()
    const { connection: disconnected, ending } = await leader.event("Disconnected")
    expect(disconnected).toBe(connection)
    expect(ending.reason).toBe("ended")
    expect(leader.with(2)).toBeUndefined()
    connection.send(commit(1))
    expect(leader.events.entries.at(-2)).toMatchObject({ packet: ack(1) })
    expect(leader.ended()).toEqual({ ended: 1 })
  })

  it("closes its learners without events when the server no longer leads", async () => {
    const { leader, learner } = await leaderWithLearner()
    leader.look()
    await learner.closed
    expect(leader.with(2)).toBeUndefined()
    leader.lead()
    await rawLearner(leader, followerInfo(3))
    await leader.event("Connected", 2)
    expect(leader.all("Disconnected")).toEqual([])
    expect(leader.ended()).toEqual({ left: 1 })
  })

  it("reports learners that connected before the server led", async () => {
    const leader = await openConnections(1)
    await rawLearner(leader, followerInfo(3))
    const waiting = await rawLearner(leader, followerInfo(2))
    expect(leader.events.entries).toEqual([])
    leader.lead()
    await leader.event("Connected", 2)
    expect(new Set(leader.all("Connected").map(({ connection }) => connection.peer))).toEqual(new Set([2, 3]))
    leader.with(2)?.close({ reason: "protocol", detail: "its ACK is for nothing that was proposed" })
    await waiting.closed
    expect(leader.ended()).toEqual({ protocol: 1 })
    expect(leader.all("Disconnected")).toEqual([])
  })

  it("reports nothing more of a connection that was closed during an event", async () => {
    const leader = await openConnections(
      1,
      undefined,
      {},
      {
        on: (event) => {
          if (event._tag === "PacketReceived" && event.packet._tag === "ACK") event.connection.close({ reason: "protocol", detail: "no" })
        },
      },
    )
    leader.lead()
    const learner = await rawLearner(leader, followerInfo(2), ack(1), ack(2), ack(3))
    await learner.closed
    expect(leader.all("PacketReceived").length).toBe(2)
    expect(leader.ended()).toEqual({ protocol: 1 })
  })

  it("delivers no packets of a paused connection, and all of them after it resumes", async () => {
    const leader = await openConnections(
      1,
      undefined,
      {},
      {
        on: (event) => {
          if (event._tag === "PacketReceived" && event.packet._tag === "ACK") event.connection.pause()
        },
      },
    )
    leader.lead()
    const acks = Array.from({ length: 5 }, (_, index) => ack(index))
    const learner = await rawLearner(leader, followerInfo(2), ...acks)
    learner.socket.end()
    for (let count = 1; count <= 5; count += 1) {
      await leader.event("PacketReceived", 1 + count)
      // Other received packets are not delivered yet.
      await new Promise(setImmediate)
      expect(leader.all("PacketReceived").length).toBe(1 + count)
      leader.with(2)?.resume()
    }
    await leader.event("Disconnected")
    expect(leader.all("PacketReceived").map(({ packet }) => packet)).toEqual([followerInfo(2), ...acks])
    expect(leader.ended()).toEqual({ ended: 1 })
  })
})

const header = (type: number, length: number): Uint8Array => {
  const bytes = Buffer.alloc(16)
  bytes.writeInt32BE(type, 0)
  bytes.writeInt32BE(length, 12)
  return bytes
}
const bytesOf = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, "hex"))

/** Invalid introductions, and the reason for which the connection is closed. */
const badCallers: readonly { readonly what: string; readonly reason: EndingReason; readonly says: readonly (WirePacket | Uint8Array)[] }[] =
  [
    { what: "another protocol", reason: "packet-type", says: [Buffer.from("GET / HTTP/1.1\r\n\r\n")] },
    {
      what: "SASL authentication",
      reason: "packet-type",
      says: [bytesOf("5f2435013501edcc0000000000000000")],
    },
    { what: "a packet that only leaders send", reason: "packet-direction", says: [commit(1)] },
    { what: "a length of 2 GiB", reason: "data-length", says: [header(11, 2 ** 31 - 1)] },
    { what: "an introduction that is too long", reason: "data-length", says: [header(16, 300)] },
    { what: "an introduction without a server id", reason: "data-form", says: [header(11, 4), new Uint8Array(4), bytesOf("ffffffff")] },
    { what: "authentication data", reason: "authinfo", says: [header(11, 20), new Uint8Array(20), bytesOf("00000001")] },
    { what: "an ACK instead of an introduction", reason: "introduction", says: [ack(1)] },
    { what: "this server's id", reason: "own-id", says: [followerInfo(1)] },
    { what: "an unknown server id", reason: "stranger", says: [observerInfo(9)] },
    { what: "an ACK before their connection replaces an older one", reason: "introduction", says: [followerInfo(2), ack(1)] },
  ]

describe("connections that are not learners", () => {
  it.each(badCallers)("are closed and counted as $reason if they send $what, without effect on learners", async ({ reason, says }) => {
    const { leader, learner, connection } = await leaderWithLearner()
    const caller = await rawLearner(leader, ...says)
    const { localPort } = caller.socket
    await caller.closed
    const rejected = await leader.event("Rejected")
    expect(rejected.ending).toMatchObject({ reason, detail: expect.stringMatching(/\w+ .*\w/) })
    expect(rejected.remote).toBe(`127.0.0.1:${localPort}`)
    expect(leader.ended()).toEqual({ [reason]: 1 })
    learner.send(ack(5))
    await leader.event("PacketReceived", 2)
    connection.send(commit(5))
    await learner.received.until((heard) => heard.length === 1)
    expect(leader.all("Disconnected")).toEqual([])
  })

  it("end for reasons that are all tested here or in the other files of this folder", () => {
    const ofCallers: readonly EndingReason[] = ["unintroduced", "flood", "not-leading"]
    const ofConnections: readonly EndingReason[] = [
      "ended",
      "truncated",
      "broken",
      "silent",
      "slow",
      "snapshot-failed",
      "replaced",
      "duplicate-id",
      "protocol",
      "left",
      "security",
    ]
    const ofLeaders: readonly EndingReason[] = ["unreachable", "snapshot-count", "snapshot-length", "snapshot-signature"]
    const tested = new Set([...badCallers.map(({ reason }) => reason), ...ofCallers, ...ofConnections, ...ofLeaders])
    expect([...tested].sort()).toEqual([...endingReasons].sort())
  })

  it("are counted by their end if they close before a complete introduction", async () => {
    const leader = await openConnections(1)
    leader.lead()
    const silent = await rawLearner(leader)
    silent.socket.end()
    expect((await leader.event("Rejected")).ending.reason).toBe("ended")
    const short = await rawLearner(leader, encodePacket(followerInfo(2)).subarray(0, 30))
    short.socket.end()
    expect((await leader.event("Rejected", 2)).ending.reason).toBe("truncated")
    const broken = await rawLearner(leader, encodePacket(followerInfo(2)).subarray(0, 30))
    broken.socket.resetAndDestroy()
    expect((await leader.event("Rejected", 3)).ending).toMatchObject({ reason: "broken", detail: expect.stringContaining("ECONNRESET") })
  })

  it("are closed after initLimit without a complete introduction, even if they send single bytes", async () => {
    const leader = await openConnections(1, undefined, { initLimitMs: 40 })
    leader.lead()
    const caller = await rawLearner(leader)
    const introduction = encodePacket(followerInfo(2))
    let sent = 0
    // Sends all bytes except the last. The time limit is for the whole introduction.
    const sending = setInterval(() => {
      if (sent < introduction.length - 1) caller.socket.write(introduction.subarray(sent, sent + 1))
      sent += 1
    }, 1)
    await caller.closed
    clearInterval(sending)
    const { ending } = await leader.event("Rejected")
    expect(ending).toEqual({ reason: "unintroduced", detail: "no FOLLOWERINFO or OBSERVERINFO within initLimit, 40 ms" })
  })

  it("do not keep learners out: if there are too many, the oldest one is closed", async () => {
    const leader = await openConnections(1, undefined, { callersMax: 3 })
    leader.lead()
    const callers = [await rawLearner(leader), await rawLearner(leader), await rawLearner(leader)]
    await rawLearner(leader, followerInfo(2))
    await callers[0]?.closed
    await leader.event("Connected")
    expect(leader.ended()).toEqual({ flood: 1 })
  })

  it("are closed by a server that follows another one, or that does not become leader in time", async () => {
    const elsewhere = await rawLeader()
    const server = await openConnections(1, [0, elsewhere.port, 1, 1], { callerWaitMs: 30, firstCallerWaitMs: 20 })
    const early = await rawLearner(server, followerInfo(3))
    await early.closed
    expect((await server.event("Rejected")).ending.detail).toBe("this server did not become leader within 20 ms")
    server.follow(2)
    const late = await rawLearner(server, followerInfo(3))
    await late.closed
    expect((await server.event("Rejected", 2)).ending).toMatchObject({
      reason: "not-leading",
      detail: "this server follows another leader",
    })
    server.look()
    server.established()
    await (
      await rawLearner(server, followerInfo(3))
    ).closed
    expect((await server.event("Rejected", 3)).ending.detail).toBe("this server did not become leader within 30 ms")
  })

  it("may wait for a follower with acceptWhileFollowing, because it may be appointed leader before it knows", async () => {
    const elsewhere = await rawLeader()
    const server = await openConnections(1, [0, elsewhere.port, 1, 1], { acceptWhileFollowing: true })
    server.follow(2)
    await rawLearner(server, followerInfo(3))
    server.look()
    server.lead()
    await server.event("Connected")
    expect(server.ended()).toMatchObject({ left: 1 })
  })
})

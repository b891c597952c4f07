/** Sending packets and snapshots between two quorum ports, and to peers that do not read. */
import fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { deferred } from "../../../src/base/deferred.ts"
import { freeze } from "../../../src/store/tree/snapshot.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { type WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { isSentBy } from "../../../src/wire/quorum-packet.ts"
import { arbitraryPacket } from "../../wire/quorum-arbitrary.ts"
import { arbitrarySnapshot, snapshotBytes } from "../../wire/quorum-snapshots.ts"
import { cut } from "../../wire/arbitrary-messages.ts"
import {
  ack,
  commit,
  followerInfo,
  type Hooks,
  leaderWithLearner,
  rawLeader,
  rawLearner,
  type OpenConnections,
  openConnections,
  proposal,
  zxid,
} from "./connections-harness.ts"
import { learnerVersion } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { stopClock, withoutTimeouts } from "../clock.ts"

/** A leader and a learner over their ports, connected. */
const pair = async (
  given: Parameters<typeof openConnections>[2] = {},
): Promise<{ readonly leader: OpenConnections; readonly learner: OpenConnections }> => {
  const leader = await openConnections(1, [0, 1, 1, 1], given)
  leader.lead()
  const learner = await openConnections(2, [leader.address.port, 0, 1, 1], given)
  learner.follow(1)
  learner.with(1)?.send(followerInfo(2, learnerVersion))
  await leader.event("PacketReceived")
  return { leader, learner }
}

const large = {
  sessions: [7n],
  acls: [],
  nodes: Array.from({ length: 60 }, (_, index) => ({ path: `/n${index}`, data: new Uint8Array(50_000) })),
}

describe("two quorum ports", () => {
  it("write a packet within the present turn if they are flushed", async () => {
    const { leader, learner } = await pair()
    const connection = leader.with(2)
    connection?.send(commit(1))
    expect(connection?.queued()).toBeGreaterThan(0)
    connection?.flush()
    expect(connection?.queued()).toBe(0)
    connection?.send(commit(2))
    await learner.events.until(() => learner.all("PacketReceived").length === 2)
    expect(learner.all("PacketReceived").map(({ packet }) => packet)).toEqual([commit(1), commit(2)])
  })

  it("transmit packets completely and in order, in both directions", async () => {
    const { leader, learner } = await pair()
    const packetsOf = (by: "leader" | "learner"): fc.Arbitrary<readonly WirePacket[]> =>
      fc.array(
        arbitraryPacket.filter(({ _tag }) => _tag !== "SNAP" && isSentBy(by, _tag)),
        { maxLength: 30 },
      )
    let toLearner = 0
    let toLeader = 1
    await fc.assert(
      fc.asyncProperty(packetsOf("leader"), packetsOf("learner"), async (down, up) => {
        for (const packet of down) leader.with(2)?.send(packet)
        for (const packet of up) learner.with(1)?.send(packet)
        await learner.events.until(() => learner.all("PacketReceived").length === toLearner + down.length)
        await leader.events.until(() => leader.all("PacketReceived").length === toLeader + up.length)
        const received = (port: OpenConnections, from: number): readonly WirePacket[] =>
          port
            .all("PacketReceived")
            .slice(from)
            .map(({ packet }) => packet)
        expect(received(learner, toLearner)).toEqual(down)
        expect(received(leader, toLeader)).toEqual(up)
        toLearner += down.length
        toLeader += up.length
      }),
      { numRuns: 10 },
    )
    expect(leader.counters.bytesSent).toBe(learner.counters.bytesReceived)
    expect(learner.counters.bytesSent).toBe(leader.counters.bytesReceived)
  })

  it("transmit packets that are larger than all buffers", async () => {
    const { leader, learner } = await pair()
    const packets = [proposal(1, 2_000_000), proposal(2), proposal(3, 20_000), proposal(4, 1_500_000), commit(1)]
    for (const packet of packets) leader.with(2)?.send(packet)
    await learner.event("PacketReceived", packets.length)
    expect(learner.all("PacketReceived").map(({ packet }) => packet)).toEqual(packets)
  })

  it("transmit a snapshot in small pieces, and packets sent meanwhile after it", async () => {
    await fc.assert(
      fc.asyncProperty(arbitrarySnapshot, fc.array(fc.integer({ min: 1, max: 60 })), async (content, lengths) => {
        const { leader, learner } = await pair()
        const bytes = snapshotBytes(content)
        const pieces = async function* (): AsyncGenerator<Uint8Array> {
          for (const piece of cut(bytes, lengths)) {
            await new Promise(setImmediate)
            yield piece
          }
        }
        const connection = leader.with(2)
        connection?.send({ _tag: "SNAP", zxid: zxid(5) })
        connection?.sendSnapshot(pieces())
        connection?.send(proposal(6))
        connection?.send(commit(6))
        await learner.event("PacketReceived", 3)
        const kinds = learner.events.entries.map((event) => ("packet" in event ? event.packet._tag : event._tag))
        const unrepeated = kinds.filter((kind, index) => kind !== kinds[index - 1])
        expect(unrepeated).toEqual(["Connected", "SNAP", "SnapshotPiece", "SnapshotEnd", "PROPOSAL", "COMMIT"])
        expect(Buffer.concat(learner.all("SnapshotPiece").map((event) => event.bytes))).toEqual(Buffer.from(bytes))
      }),
      { numRuns: 8 },
    )
  })

  it("read a large snapshot only as fast as the other side receives it", async () => {
    const { leader, learner } = await pair()
    const bytes = snapshotBytes(large)
    const pieceBytes = 10_000
    let piecesRead = 0
    const pieces = function* (): Generator<Uint8Array> {
      for (let at = 0; at < bytes.length; at += pieceBytes) {
        piecesRead += 1
        yield bytes.subarray(at, at + pieceBytes)
      }
    }
    const atLearner = learner.with(1)
    atLearner?.pause()
    const connection = leader.with(2)
    let queuedMax = 0
    connection?.send({ _tag: "SNAP", zxid: zxid(5) })
    connection?.sendSnapshot(pieces())
    for (let round = 0; round < 300; round += 1) {
      await new Promise(setImmediate)
      queuedMax = Math.max(queuedMax, connection?.queued() ?? 0)
    }
    atLearner?.resume()
    await learner.event("SnapshotEnd")
    expect(piecesRead).toBe(Math.ceil(bytes.length / pieceBytes))
    expect(queuedMax).toBeLessThan(10 * pieceBytes)
    expect(learner.all("SnapshotEnd")[0]?.length).toBe(bytes.length)
  })
})

it("a large transaction that takes long ends the turn, and so does its COMMIT", async () => {
  let nowMs = 0
  const reading = vi.spyOn(performance, "now").mockImplementation(() => nowMs)
  onTestFinished(() => reading.mockRestore())
  const order: string[] = []
  const elsewhere = await rawLeader()
  const on: Hooks["on"] = (event) => {
    if (event._tag !== "PacketReceived") return
    nowMs += 100
    order.push(event.packet._tag)
    setImmediate(() => order.push("turn"))
  }
  const learner = await openConnections(1, [0, elsewhere.port, 1, 1], {}, { on })
  learner.follow(2)
  const leader = await elsewhere.call()
  leader.send(proposal(1, 5000), commit(1), proposal(2))
  await learner.event("PacketReceived", 3)
  expect(order.slice(0, 5)).toEqual(["PROPOSAL", "turn", "COMMIT", "turn", "PROPOSAL"])
})

describe("a peer that does not read", () => {
  it("is disconnected when its queue exceeds the limit", async () => {
    const { leader, learner, connection } = await leaderWithLearner({ queueBytesMax: () => 1_000_000 })
    learner.socket.pause()
    connection.send({ _tag: "NEWLEADER", epoch: 1, config: "" })
    connection.synchronized()
    const packet = proposal(1, 10_000)
    let sent = 0
    while (leader.counters.ended.slow === 0 && sent < 10_000) {
      connection.send(packet)
      sent += 1
      // Lets the system accept data into its buffers.
      if (sent % 50 === 0) await new Promise(setImmediate)
    }
    const { ending } = await leader.event("Disconnected")
    expect(ending).toEqual({ reason: "slow", detail: "more than 1000000 bytes wait to be sent" })
    expect(leader.with(2)).toBeUndefined()
    expect(connection.queued()).toBe(0)
    expect(leader.ended()).toEqual({ slow: 1 })
  })

  it("is disconnected if it has the most of too many small packets that are committed", async () => {
    const { leader, connection } = await leaderWithLearner({ allQueuesBytesMax: () => 1_000_000 })
    await rawLearner(leader, followerInfo(3))
    const { connection: slowest } = await leader.event("Connected", 2)
    for (const [one, count] of [
      [connection, 60],
      [slowest, 70],
    ] as const) {
      one.send({ _tag: "NEWLEADER", epoch: 1, config: "" })
      for (let sent = 0; sent < count; sent += 1) one.send(proposal(1, 10_000))
    }
    connection.send(proposal(2, 500_000))
    leader.limitQueues(200_000)
    expect(leader.ended()).toEqual({})
    leader.limitQueues(0)
    leader.limitQueues(0)
    expect((await leader.event("Disconnected")).connection).toBe(slowest)
    expect(leader.ended()).toEqual({ slow: 1 })
  })

  it("is disconnected if it accepts no piece of a snapshot within the time limit, and the snapshot is closed", async () => {
    const { leader, learner, connection } = await withoutTimeouts(() => leaderWithLearner({ initLimitMs: 200 }))
    learner.socket.pause()
    let closed = false
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      try {
        for (;;) yield new Uint8Array(100_000)
      } finally {
        closed = true
      }
    }
    connection.send({ _tag: "SNAP", zxid: zxid(5) })
    connection.sendSnapshot(pieces())
    connection.send(commit(1))
    const { ending } = await leader.event("Disconnected")
    expect(ending.reason).toBe("silent")
    await new Promise(setImmediate)
    expect(closed).toBe(true)
    expect(connection.queued()).toBe(0)
  })

  it("may have a longer queue after a snapshot, up to the length of the snapshot", async () => {
    const { leader, connection } = await leaderWithLearner({ queueBytesMax: () => 100_000 })
    const [sent, ended] = [deferred<void>(), deferred<void>()]
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield snapshotBytes({ sessions: [], acls: [], nodes: [{ path: "/a", data: new Uint8Array(400_000) }] }).subarray(0, 300_000)
      sent.resolve()
      await ended.promise
    }
    connection.send({ _tag: "SNAP", zxid: zxid(5) })
    connection.sendSnapshot(pieces())
    connection.send({ _tag: "NEWLEADER", epoch: 1, config: "" })
    await sent.promise
    for (let count = 0; count < 20; count += 1) connection.send(proposal(count + 1, 10_000))
    expect([connection.queued() > 200_000, leader.counters.ended.slow]).toEqual([true, 0])
    for (let count = 20; count < 60; count += 1) connection.send(proposal(count + 1, 10_000))
    expect(leader.counters.ended.slow).toBe(1)
    ended.resolve()
  })

  it("stays connected during a synchronization that exceeds the limit, which applies again afterwards", async () => {
    const { leader, learner, connection } = await leaderWithLearner({ queueBytesMax: () => 100_000 })
    learner.socket.pause()
    connection.send({ _tag: "DIFF", zxid: zxid(500) })
    // The buffers of the socket hold several megabytes.
    for (let count = 0; count < 1000; count += 1) connection.send(proposal(count + 1, 20_000))
    connection.send(commit(1000))
    connection.send({ _tag: "NEWLEADER", epoch: 1, config: "" })
    connection.send(proposal(1001, 50_000))
    expect([connection.queued() > 10_000_000, leader.counters.ended.slow]).toEqual([true, 0])

    learner.socket.resume()
    while (connection.queued() > 0) await new Promise(setImmediate)
    connection.synchronized()
    connection.send(proposal(1002))
    do await new Promise(setImmediate)
    while (connection.queued() > 0)
    learner.socket.pause()
    for (let count = 0; count < 1000; count += 1) connection.send(proposal(1003 + count, 20_000))
    expect(leader.counters.ended.slow).toBe(1)
  })

  it("may have a queue as long as the tree while it truncates its log, until it has caught up", async () => {
    const { leader, learner, connection } = await leaderWithLearner({ queueBytesMax: () => 100_000, treeBytes: () => 20_000_000 })
    learner.socket.pause()
    connection.send({ _tag: "TRUNC", zxid: zxid(500) })
    connection.send({ _tag: "NEWLEADER", epoch: 1, config: "" })
    for (let count = 0; count < 800; count += 1) connection.send(proposal(count + 1, 20_000))
    expect([connection.queued() > 10_000_000, leader.counters.ended.slow]).toEqual([true, 0])
    for (let count = 800; count < 2000; count += 1) connection.send(proposal(count + 1, 20_000))
    expect(leader.counters.ended.slow).toBe(1)
  })

  it("is disconnected before it has caught up if the leader has no memory for its queue", async () => {
    const limits = { queueBytesMax: () => 100_000, treeBytes: () => 20_000_000, catchUpBytesMax: () => 100_000 }
    const { leader, connection } = await leaderWithLearner(limits)
    const endsAfter = (count: number): number => {
      connection.send(proposal(count, 150_000))
      return leader.counters.ended.slow
    }
    expect([1, 2].map(endsAfter)).toEqual([0, 1])
  })

  it("is disconnected after syncLimit without a packet, but not while it still reads the packets of its synchronization", async () => {
    const { leader, learner, connection } = await leaderWithLearner({ syncLimitMs: 1000 })
    learner.socket.pause()
    for (let count = 0; count < 1000; count += 1) connection.send(proposal(count + 1, 20_000))
    stopClock()
    connection.synchronized()
    for (let round = 0; round < 5; round += 1) {
      vi.advanceTimersByTime(900)
      const waiting = connection.queued()
      learner.socket.resume()
      while (connection.queued() > waiting - 100_000) await new Promise(setImmediate)
      learner.socket.pause()
    }
    expect(leader.ended()).toEqual({})
    // The system's buffers still take data for a few turns.
    while (leader.with(2) !== undefined) {
      vi.advanceTimersByTime(1001)
      await new Promise(setImmediate)
    }
    expect((await leader.event("Disconnected")).ending).toEqual({
      reason: "silent",
      detail: "received nothing for 1000 ms",
      silentMs: 1000,
    })
  })

  it("is disconnected during its synchronization if it sends nothing, although the leader sends new transactions", async () => {
    const { leader, learner, connection } = await withoutTimeouts(() => leaderWithLearner({ initLimitMs: 100 }))
    learner.socket.pause()
    connection.send({ _tag: "NEWLEADER", epoch: 1, config: "" })
    // The system's buffers take each packet at once, also if the connection is broken.
    for (let round = 0; round < 100 && leader.with(2) !== undefined; round += 1) {
      connection.send(proposal(round + 1))
      await new Promise((resolve) => void setTimeout(resolve, 10))
    }
    expect(leader.ended()).toEqual({ silent: 1 })
  })

  it("has time to write a large snapshot to its disk before it answers", async () => {
    const { leader, learner, connection } = await leaderWithLearner({ initLimitMs: 1000 })
    stopClock()
    const received = learner.received.entries.length
    connection.send({ _tag: "SNAP", zxid: zxid(5) })
    const nodes = Array.from({ length: 50 }, (_, index) => ({ path: `/n${index}`, data: new Uint8Array(1_000_000) }))
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield snapshotBytes({ sessions: [], acls: [], nodes })
    }
    connection.sendSnapshot(pieces())
    while (connection.queued() > 0 || learner.received.entries.length === received) await new Promise(setImmediate)
    // 50 MB take 5 seconds.
    vi.advanceTimersByTime(5500)
    await new Promise(setImmediate)
    expect(leader.ended()).toEqual({})
    vi.advanceTimersByTime(600)
    expect((await leader.event("Disconnected")).ending.reason).toBe("silent")
  })

  it("is disconnected if the snapshot for it cannot be read", async () => {
    const { leader, learner, connection } = await leaderWithLearner()
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      yield new Uint8Array(8)
      throw new Error("snapshot.100000005 ends within a node")
    }
    connection.send({ _tag: "SNAP", zxid: zxid(5) })
    connection.sendSnapshot(pieces())
    await learner.closed
    const { ending } = await leader.event("Disconnected")
    expect(ending).toEqual({
      reason: "snapshot-failed",
      detail: "cannot read the snapshot to send: snapshot.100000005 ends within a node",
    })
  })
})

describe("a leader", () => {
  it("ends a snapshot for a connection that has just ended, so that later changes are not copied for it", async () => {
    const { connection } = await leaderWithLearner()
    const tree = emptyTree()
    const snapshot = freeze(tree, 1000)
    expect(tree.frozen.size).toBe(1)
    connection.close({ reason: "protocol", detail: "" })
    connection.sendSnapshot(snapshot)
    expect(tree.frozen.size).toBe(0)
  })

  it("cannot send a packet that only learners send", async () => {
    const { connection } = await leaderWithLearner()
    expect(() => connection.send(ack(1))).toThrow("a leader cannot send ACK")
  })
})

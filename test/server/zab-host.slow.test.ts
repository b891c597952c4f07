/** Time limits and data limits of leaders and learners. */
import fs from "node:fs"
import { setTimeout as pause } from "node:timers/promises"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { describe, expect, it, vi } from "vitest"
import { deferred } from "../../src/base/deferred.ts"
import { usualSizes } from "../../src/base/sizes.ts"
import type { Zxid } from "../../src/base/zxid.ts"
import { incomingOf } from "../../src/server/replication/incoming.ts"
import { signature } from "../../src/server/replication/incoming.ts"
import type { Connection } from "../../src/server/quorum-port/connection.ts"
import type { WirePacket } from "../../src/wire/quorum-packet-contents.ts"
import { stopClock } from "./clock.ts"
import { createOf, newFolder, openIn } from "./disk/folder.ts"
import { type RawEnd, rawLeader, rawLearner } from "./quorum-port/connections-harness.ts"
import { isLooking, serves, zabServer, type ZabServer } from "./zab-harness.ts"

const zxid = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const protocolVersion = 0x1_0000
const introduction: WirePacket = { _tag: "FOLLOWERINFO", acceptedEpoch: 0, serverId: 2, protocolVersion, configVersion: zxid(0, 0) }

const receives = (end: RawEnd, tag: WirePacket["_tag"], times = 1): Promise<void> =>
  end.received.until((arrivals) => arrivals.filter((one) => one._tag === "Packet" && one.packet._tag === tag).length >= times)

/** Lets the server lead epoch 1, with a learner that has acknowledged NEWLEADER. */
const led = (server: ZabServer): Promise<RawEnd> => {
  server.elect(1)
  return joined(server, 2)
}

const joined = async (server: ZabServer, serverId: number): Promise<RawEnd> => {
  const learner = await rawLearner(server.connections, { ...introduction, serverId })
  await receives(learner, "LEADERINFO")
  learner.send({ _tag: "ACKEPOCH", epoch: 0, lastZxid: zxid(0, 0) })
  await receives(learner, "NEWLEADER")
  learner.send({ _tag: "ACK", zxid: zxid(1, 0) })
  await receives(learner, "UPTODATE")
  return learner
}

describe("a leader", () => {
  it("sends PING to its learners repeatedly", async () => {
    const server = await zabServer(undefined, { tickTimeMs: 40, syncLimitMs: 60_000 })
    const learner = await led(server)
    await receives(learner, "PING", 3)
    expect(server.lost).toEqual([])
  })

  it("lets the service answer the waiting syncs before it sends a COMMIT", async () => {
    const committing = (): void => server.connections.with(2)?.send({ _tag: "SYNC", zxid: zxid(0, 0) })
    const server = await zabServer(undefined, { clients: { committing } })
    const learner = await led(server)
    server.feed({ _tag: "Propose", payload: createOf(zxid(1, 1), "/a").payload })
    await receives(learner, "PROPOSAL")
    learner.send({ _tag: "ACK", zxid: zxid(1, 1) })
    await receives(learner, "COMMIT")
    const tags = learner.received.entries.map((one) => one._tag === "Packet" && one.packet._tag)
    expect(tags[tags.indexOf("COMMIT") - 1]).toBe("SYNC")
  })

  it("commits without its slow disk, but waits for it while it is a send queue behind", async () => {
    const server = await zabServer(undefined, { queueBytesMax: () => 450_000 })
    const learners = [await led(server), await joined(server, 3)]
    const flush = deferred<void>()
    const { fdatasync } = fs
    const slow = vi.spyOn(fs, "fdatasync").mockImplementation((file, done) => void flush.promise.then(() => fdatasync(file, done)))
    try {
      for (const counter of [1, 2]) {
        server.feed({ _tag: "Propose", payload: createOf(zxid(1, counter), `/n${counter}`, new Uint8Array(300_000)).payload })
        for (const learner of learners) {
          await receives(learner, "PROPOSAL", counter)
          // The answer shows that the leader has read the ACK.
          learner.send(
            { _tag: "ACK", zxid: zxid(1, counter) },
            { _tag: "REVALIDATE", zxid: zxid(0, 0), body: { sessionId: 1n, timeoutMs: 1 } },
          )
          await receives(learner, "REVALIDATE", counter)
        }
        expect(server.state().zab.processed).toEqual(zxid(1, 1))
      }
    } finally {
      slow.mockRestore()
      flush.resolve()
    }
    await server.until(({ zab }) => zab.processed.counter === 2)
  })

  it("disconnects a learner that sends nothing for syncLimit, and stops leading without a quorum", async () => {
    const server = await zabServer(undefined, { syncLimitMs: 50 })
    const learner = await led(server)
    await server.until(isLooking)
    await learner.closed
    expect(server.lost).toEqual(["too few followers are connected"])
    expect(server.ended()).toEqual({ silent: 1 })
  })

  it("stops leading if no quorum forms within initLimit, in every phase before BROADCAST", async () => {
    const server = await zabServer(undefined, { initLimitMs: 150 })
    server.elect(1)
    await server.until(isLooking)
    expect(server.lost).toEqual(["no quorum formed within initLimit"])
    stopClock()
    server.elect(1)
    const learner = await rawLearner(server.connections, introduction)
    await receives(learner, "LEADERINFO")
    // Keeps sending, so that the learner is not disconnected as silent.
    const alive = setInterval(() => {
      learner.send({ _tag: "PING", zxid: zxid(0, 0), body: [] })
      vi.advanceTimersByTime(20)
    }, 20)
    await server.until(isLooking)
    clearInterval(alive)
    expect(server.lost).toEqual(["no quorum formed within initLimit", "no quorum formed within initLimit"])
  })
})

describe("a learner", () => {
  it("answers PING after synchronization, and leaves a leader that sends nothing for syncLimit", async () => {
    const elsewhere = await rawLeader()
    const server = await zabServer([1, elsewhere.port], { syncLimitMs: 50 })
    stopClock()
    server.elect(3)
    const leader = await elsewhere.call()
    await receives(leader, "FOLLOWERINFO")
    leader.send({ _tag: "LEADERINFO", epoch: 1, protocolVersion })
    await receives(leader, "ACKEPOCH")
    leader.send({ _tag: "DIFF", zxid: zxid(0, 0) }, { _tag: "NEWLEADER", epoch: 1, config: "" })
    await receives(leader, "ACK")
    leader.send({ _tag: "UPTODATE" }, { _tag: "PING", zxid: zxid(1, 0) })
    await receives(leader, "PING")
    expect(serves(server.state())).toBe(true)
    vi.advanceTimersByTime(50)
    await server.until(isLooking)
    expect(server.lost).toEqual(["received nothing for 50 ms"])
  })

  it("leaves an unreachable leader, and one that sends nothing for initLimit", async () => {
    const elsewhere = await rawLeader()
    elsewhere.close()
    const server = await zabServer([1, elsewhere.port], { initLimitMs: 200 })
    stopClock()
    server.elect(3)
    await server.until(isLooking)
    expect(server.lost).toEqual([`127.0.0.1:${elsewhere.port} cannot be reached in 1 attempts (ECONNREFUSED)`])
    const there = await rawLeader(elsewhere.port)
    server.elect(3)
    await there.call()
    await server.until(() => server.events.some(({ _tag }) => _tag === "Connected"))
    vi.advanceTimersByTime(200)
    await server.until(isLooking)
    expect(server.lost.at(-1)).toBe("received nothing for 200 ms")
  })

  it("stops reading from its leader while 32 MiB wait for the disk, and loses nothing", async () => {
    const elsewhere = await rawLeader()
    const server = await zabServer([1, elsewhere.port])
    server.elect(3)
    const leader = await elsewhere.call()
    leader.send({ _tag: "LEADERINFO", epoch: 1, protocolVersion })
    await receives(leader, "ACKEPOCH")
    leader.send({ _tag: "DIFF", zxid: zxid(0, 0) }, { _tag: "NEWLEADER", epoch: 1, config: "" })
    await receives(leader, "ACK")
    leader.send({ _tag: "UPTODATE" })
    const data = new Uint8Array(1_000_000)
    let waitingMax = 0
    for (let counter = 1; counter <= 80; counter += 1) {
      const txn = createOf(zxid(1, counter), `/n${counter}`, data) as { readonly zxid: Zxid; readonly payload: Uint8Array }
      leader.send({ _tag: "PROPOSAL", txn }, { _tag: "COMMIT", zxid: txn.zxid })
    }
    await server.until(({ zab }) => {
      waitingMax = Math.max(waitingMax, server.database.waitingBytes())
      // The last COMMIT can arrive later than its proposal.
      return zab.lastLogged.counter === 80 && zab.processed.counter === 80
    })
    // 32 MiB, and the packet that exceeded them.
    expect(waitingMax).toBeLessThan(34 * 1024 * 1024)
    expect(server.state().zab.processed).toEqual(zxid(1, 80))
    expect(server.lost).toEqual([])
  })
})

setFlagsFromString("--expose-gc")
const collectGarbage = runInNewContext("gc") as () => void

/** The size of all reachable buffers. They contain the nodes of a tree. */
const bufferBytes = (): number => {
  collectGarbage()
  return process.memoryUsage().arrayBuffers
}

describe("a learner whose leader fails between SNAP and NEWLEADER", () => {
  it("does not keep the received tree in memory while it looks for a leader", { timeout: 60_000 }, async () => {
    const source = await openIn(newFolder())
    const data = new Uint8Array(1_000_000)
    for (let counter = 1; counter <= 30; counter += 1) source.deliver(createOf(zxid(1, counter), `/n${counter}`, data), true)
    const elsewhere = await rawLeader()
    const server = await zabServer([1, elsewhere.port])
    const before = bufferBytes()
    server.elect(3)
    const leader = await elsewhere.call()
    leader.send({ _tag: "LEADERINFO", epoch: 1, protocolVersion })
    await receives(leader, "ACKEPOCH")
    leader.send({ _tag: "SNAP", zxid: zxid(1, 30) }, ...source.snapshot(signature))
    leader.socket.end()
    await server.until(isLooking)
    expect(server.lost).toEqual(["the other side closed the connection"])
    // Node.js frees the memory of collected buffers in the background.
    while (bufferBytes() - before >= 10_000_000) await pause(10)
  })
})

describe("a learner that cannot truncate its log as its leader requests", () => {
  it("reconnects and requests a snapshot", async () => {
    const source = await openIn(newFolder())
    for (let counter = 1; counter <= 5; counter += 1) source.deliver(createOf(zxid(1, counter), `/n${counter}`), true)
    const elsewhere = await rawLeader()
    const server = await zabServer([1, elsewhere.port])
    let calls = 0
    /** Accepts the next connection of the learner, up to its ACKEPOCH. */
    const next = async (epoch: number): Promise<RawEnd> => {
      server.elect(3)
      calls += 1
      await elsewhere.calls.until((ends) => ends.length >= calls)
      const leader = elsewhere.calls.entries[calls - 1] ?? expect.fail("there is no connection")
      leader.send({ _tag: "LEADERINFO", epoch, protocolVersion })
      await receives(leader, "ACKEPOCH")
      return leader
    }
    const promised = (leader: RawEnd): WirePacket | undefined =>
      leader.received.entries.flatMap((one) => (one._tag === "Packet" && one.packet._tag === "ACKEPOCH" ? [one.packet] : []))[0]
    const snapshot = (leader: RawEnd, label: Zxid, epoch: number): void =>
      leader.send({ _tag: "SNAP", zxid: label }, ...source.snapshot(signature), { _tag: "NEWLEADER", epoch, config: "" })

    const first = await next(1)
    snapshot(first, zxid(1, 5), 1)
    await server.until(({ zab }) => zab.currentEpoch === 1)
    first.socket.end()
    await server.until(isLooking)

    const second = await next(2)
    expect(promised(second)).toEqual({ _tag: "ACKEPOCH", epoch: 1, lastZxid: zxid(1, 5) })
    second.send({ _tag: "TRUNC", zxid: zxid(1, 3) })
    await server.until(() => server.lost.length === 2)
    expect(server.lost.at(-1)).toMatch(/the leader must send a snapshot$/)

    const third = await next(2)
    expect(promised(third)).toEqual({ _tag: "ACKEPOCH", epoch: -1, lastZxid: zxid(0, 0) })
    snapshot(third, zxid(1, 3), 2)
    await server.until(({ zab }) => zab.currentEpoch === 2)
    expect(server.state().zab).toMatchObject({ lastLogged: zxid(1, 3), processed: zxid(1, 3) })
    third.socket.end()
    await server.until(isLooking)

    const fourth = await next(2)
    expect(promised(fourth), "it needs no further snapshot").toEqual({ _tag: "ACKEPOCH", epoch: -1, lastZxid: zxid(1, 3) })
  })
})

describe("a leader that sends proposals without committing them", () => {
  it("is disconnected when the waiting transactions exceed the limit, which applies after UPTODATE", () => {
    const rejected: string[] = []
    let fed = 0
    let phase = "SYNCHRONIZATION"
    const incoming = incomingOf({
      sizes: usualSizes,
      database: { truncationProblem: async () => undefined },
      state: () => ({ zab: { role: "FOLLOWING", leader: 3, epoch: 1, phase } }) as never,
      feed: () => {
        fed += 1
      },
      refuse: (_connection, reason) => void rejected.push(reason),
      heldBytesMax: 1000,
    })
    const from = { peer: 3 } as Connection
    const propose = (counter: number): void => {
      const txn = createOf(zxid(1, counter), "/a", new Uint8Array(300)) as { readonly zxid: Zxid; readonly payload: Uint8Array }
      incoming.packet(from, { _tag: "PROPOSAL", txn })
    }
    for (let counter = 1; counter <= 10; counter += 1) propose(counter)
    expect([fed, rejected]).toEqual([10, []])
    phase = "BROADCAST"
    fed = 0
    propose(11)
    propose(12)
    expect([fed, rejected]).toEqual([2, []])
    propose(13)
    expect([fed, rejected]).toEqual([2, ["more than 1000 bytes of transactions wait to be committed"]])
    incoming.applied(500)
    propose(13)
    expect(fed).toBe(3)
  })
})
